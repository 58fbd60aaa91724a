//! Passes prepared terms to tantivy.
//!
//! Documents and queries must have the same terms, so this crate makes them itself. Tantivy
//! receives them as one text, which this tokenizer splits.

use acquaint_priority::yield_to_lookups;
use tantivy::tokenizer::{Token, TokenStream, Tokenizer};

/// The end of each term.
pub(super) const TERM_END: char = '\n';
/// The mark before a term that has the position of the one before it.
pub(super) const SAME_PLACE: char = '\r';
/// The mark between two values, so that no phrase spans both.
pub(super) const BREAK: char = '\t';

/// The name of the tokenizer in the schema.
pub(super) const NAME: &str = "terms";

/// The tokenizer of prepared terms.
#[derive(Clone, Default)]
pub(super) struct TermsTokenizer {
    token: Token,
}

/// The terms of one text.
pub(super) struct TermsStream<'a> {
    rest: &'a str,
    token: &'a mut Token,
}

impl Tokenizer for TermsTokenizer {
    type TokenStream<'a> = TermsStream<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> TermsStream<'a> {
        // This is our only code on the threads that write the index.
        yield_to_lookups();
        self.token.reset();
        TermsStream { rest: text, token: &mut self.token }
    }
}

impl TokenStream for TermsStream<'_> {
    fn advance(&mut self) -> bool {
        // The position of a new token is one before zero.
        while let Some(rest) = self.rest.strip_prefix(BREAK) {
            self.token.position = self.token.position.wrapping_add(1);
            self.rest = rest;
        }
        match self.rest.strip_prefix(SAME_PLACE) {
            Some(rest) => self.rest = rest,
            None => self.token.position = self.token.position.wrapping_add(1),
        }
        let Some((term, rest)) = self.rest.split_once(TERM_END) else {
            return false;
        };
        self.token.text.clear();
        self.token.text.push_str(term);
        self.rest = rest;
        true
    }

    fn token(&self) -> &Token {
        self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        self.token
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terms_have_positions() {
        let mut tokenizer = TermsTokenizer::default();
        let mut stream = tokenizer.token_stream("a\n\rb\nc\n\td\n\t");
        let mut found = Vec::new();
        while stream.advance() {
            found.push((stream.token().text.clone(), stream.token().position));
        }
        let expected = [("a", 0), ("b", 0), ("c", 1), ("d", 3)];
        assert_eq!(found, expected.map(|(text, position)| (text.to_owned(), position)));
    }
}
