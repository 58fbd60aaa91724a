//! Reads a query.

use super::plain_text::SCHEMES;
use super::{Clause, End, Node, QueryError, Value};

/// The limit of the length of a query, in characters.
const CHARS_MAX: usize = 500;
/// The limit of the clauses of a query.
pub(super) const CLAUSES_MAX: usize = 32;
/// The limit of brackets within brackets, and of `-` before `-`.
const DEPTH_MAX: usize = 8;

/// Reads a query. `is_typing` is whether its last word may be incomplete.
pub(crate) fn parse(text: &str, is_typing: bool) -> Result<Node, QueryError> {
    let letters: Vec<char> = text.chars().collect();
    if letters.len() > CHARS_MAX {
        let message = format!("the query exceeds the limit of {CHARS_MAX} characters");
        return Err(QueryError::new(CHARS_MAX + 1, message));
    }
    let mut parser = Parser { letters: &letters, at: 0, clauses: 0, is_typing };
    let query = parser.any(0)?;
    match parser.peek() {
        Some(_) => Err(parser.error("unexpected `)`: there is no `(` before it")),
        None => Ok(query),
    }
}

struct Parser<'q> {
    letters: &'q [char],
    /// The index of the next character.
    at: usize,
    clauses: usize,
    is_typing: bool,
}

impl Parser<'_> {
    fn peek(&self) -> Option<char> {
        self.letters.get(self.at).copied()
    }

    fn rest(&self) -> &[char] {
        &self.letters[self.at..]
    }

    fn error(&self, message: impl Into<String>) -> QueryError {
        QueryError::new(self.at + 1, message)
    }

    fn skip_spaces(&mut self) {
        self.at += self.rest().iter().take_while(|letter| letter.is_whitespace()).count();
    }

    /// Whether the next word is `OR`.
    fn is_at_or(&self) -> bool {
        matches!(self.rest(), ['O', 'R', next, ..] if next.is_whitespace() || matches!(next, '(' | ')'))
            || self.rest() == ['O', 'R']
    }

    /// Parts that are separated by `OR`.
    fn any(&mut self, depth: usize) -> Result<Node, QueryError> {
        let mut parts = vec![self.all(depth)?];
        while self.is_at_or() {
            if parts.last().is_some_and(is_empty) {
                return Err(self.error("expected a word before `OR`"));
            }
            self.at += 2;
            parts.push(self.all(depth)?);
            if parts.last().is_some_and(is_empty) {
                return Err(self.error("expected a word after `OR`"));
            }
        }
        Ok(if parts.len() > 1 { Node::Any(parts) } else { parts.remove(0) })
    }

    /// Parts that are separated by spaces.
    fn all(&mut self, depth: usize) -> Result<Node, QueryError> {
        let mut parts = Vec::new();
        loop {
            self.skip_spaces();
            if self.is_at_or() || matches!(self.peek(), None | Some(')')) {
                return Ok(Node::All(parts));
            }
            parts.extend(self.item(depth)?);
        }
    }

    /// One part. None for punctuation without a meaning.
    fn item(&mut self, depth: usize) -> Result<Option<Node>, QueryError> {
        if depth > DEPTH_MAX {
            return Err(self.error(format!("the query exceeds the limit of {DEPTH_MAX} levels")));
        }
        match self.rest() {
            ['-', next, ..] if !next.is_whitespace() => {
                self.at += 1;
                Ok(self.item(depth + 1)?.map(|part| Node::Not(Box::new(part))))
            }
            ['(', ..] if !self.is_at_digits_in_brackets() => {
                let opened = self.at + 1;
                self.at += 1;
                let part = self.any(depth + 1)?;
                if self.peek().is_none() {
                    return Err(QueryError::new(opened, "expected `)`: the bracket is not closed"));
                }
                self.at += 1;
                Ok((!is_empty(&part)).then_some(part))
            }
            _ => self.clause(),
        }
    }

    /// Whether the bracket belongs to a phone number, as in `(030) 1234`.
    fn is_at_digits_in_brackets(&self) -> bool {
        let inside = self.rest().iter().skip(1).take_while(|letter| letter.is_ascii_digit());
        let length = inside.count();
        length > 0 && self.rest().get(length + 1) == Some(&')')
    }

    fn clause(&mut self) -> Result<Option<Node>, QueryError> {
        self.clauses += 1;
        if self.clauses > CLAUSES_MAX {
            return Err(self.error(format!("the query exceeds the limit of {CLAUSES_MAX} words")));
        }
        let is_scheme =
            |name: &String| SCHEMES.contains(&format!("{}:", name.to_lowercase()).as_str());
        let field = self.field();
        let column = self.at + 1;
        let value = match (self.peek(), &field) {
            (None, Some(field)) => {
                return Err(self.error(format!("expected a value after `{field}:`")));
            }
            (Some(letter), Some(field)) if letter.is_whitespace() => {
                return Err(self.error(format!("expected a value after `{field}:`")));
            }
            (Some('"'), _) => Some(self.phrase()?),
            (Some('<' | '>'), Some(_)) => Some(self.comparison()?),
            _ => self.word(field.is_some())?,
        };
        let field = field.filter(|name| !is_scheme(name));
        Ok(value.map(|value| Node::Clause(Clause { field, value, column })))
    }

    /// The name of a field and its colon.
    fn field(&mut self) -> Option<String> {
        let is_of_name =
            |letter: &char| letter.is_alphanumeric() || matches!(letter, '_' | '.' | '-');
        let length = self.rest().iter().take_while(|letter| is_of_name(letter)).count();
        let (name, rest) = self.rest().split_at(length);
        // A time such as 10:30 has no field, and neither has an address such as https://….
        let is_field = name.first().is_some_and(|letter| letter.is_alphabetic())
            && rest.first() == Some(&':')
            && rest.get(1) != Some(&'/');
        let name = is_field.then(|| name.iter().collect())?;
        self.at += length + 1;
        Some(name)
    }

    /// The text between two quotes.
    fn phrase(&mut self) -> Result<Value, QueryError> {
        let opened = self.at + 1;
        let length = self.letters[opened..].iter().take_while(|letter| **letter != '"').count();
        if opened + length == self.letters.len() {
            return Err(QueryError::new(opened, "expected `\"`: the quotation is not closed"));
        }
        let text: String = self.letters[opened..opened + length].iter().collect();
        if !text.contains(char::is_alphanumeric) {
            return Err(QueryError::new(opened, "expected words between the quotation marks"));
        }
        self.at = opened + length + 1;
        Ok(Value::Phrase(text))
    }

    /// A range with one end, such as `>=10`.
    fn comparison(&mut self) -> Result<Value, QueryError> {
        let is_lower = self.peek() == Some('>');
        self.at += 1;
        let is_included = self.peek() == Some('=');
        self.at += usize::from(is_included);
        let text = self.text();
        if text.is_empty() {
            return Err(self.error("expected a number or a time"));
        }
        let end = Some(End { text, is_included });
        Ok(match is_lower {
            true => Value::Range { from: end, to: None },
            false => Value::Range { from: None, to: end },
        })
    }

    /// A word, or a range with two ends in a field. None for punctuation.
    fn word(&mut self, has_field: bool) -> Result<Option<Value>, QueryError> {
        let start = self.at;
        let text = self.text();
        if has_field && let Some((from, to)) = text.split_once("..") {
            let end = |text: &str| {
                (!text.is_empty()).then(|| End { text: text.to_owned(), is_included: true })
            };
            if from.is_empty() && to.is_empty() {
                return Err(QueryError::new(start + 1, "expected a number or a time beside `..`"));
            }
            return Ok(Some(Value::Range { from: end(from), to: end(to) }));
        }
        if !text.contains(char::is_alphanumeric) {
            if has_field {
                return Err(QueryError::new(start + 1, "expected letters or digits"));
            }
            return Ok(None);
        }
        let is_last = self.at == self.letters.len();
        let is_prefix = text.ends_with('*') || self.is_typing && is_last;
        Ok(Some(Value::Word { text: text.trim_end_matches('*').to_owned(), is_prefix }))
    }

    /// The text up to a space, a quotation mark or a closing bracket. Brackets around digits belong
    /// to it.
    fn text(&mut self) -> String {
        let start = self.at;
        while let Some(letter) = self.peek() {
            if letter == '(' && self.is_at_digits_in_brackets() {
                self.at += self.rest().iter().take_while(|letter| **letter != ')').count() + 1;
            } else if letter.is_whitespace() || matches!(letter, '"' | ')') {
                break;
            } else {
                self.at += 1;
            }
        }
        self.letters[start..self.at].iter().collect()
    }
}

/// Whether the part has no words.
fn is_empty(part: &Node) -> bool {
    matches!(part, Node::All(parts) if parts.is_empty())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use proptest::prelude::*;

    use super::*;

    /// The query in a short form: brackets around all and any, `~` after a prefix.
    fn show(node: &Node) -> String {
        let joined = |parts: &[Node], mark: &str| {
            format!("({})", parts.iter().map(show).collect::<Vec<_>>().join(mark))
        };
        match node {
            Node::All(parts) => joined(parts, " "),
            Node::Any(parts) => joined(parts, "|"),
            Node::Not(part) => format!("-{}", show(part)),
            Node::Clause(Clause { field, value, .. }) => {
                let field = field.as_ref().map_or_else(String::new, |field| format!("{field}:"));
                let end = |end: &Option<End>| {
                    end.as_ref().map_or_else(String::new, |end| {
                        format!("{}{}", end.text, if end.is_included { "=" } else { "" })
                    })
                };
                let value = match value {
                    Value::Word { text, is_prefix } => {
                        format!("{text}{}", if *is_prefix { "~" } else { "" })
                    }
                    Value::Phrase(text) => format!("'{text}'"),
                    Value::Range { from, to } => format!("[{},{}]", end(from), end(to)),
                };
                format!("{field}{value}")
            }
        }
    }

    #[test]
    fn queries_are_read() {
        for (text, expected) in [
            ("", "()"),
            ("  anna   vogt ", "(anna vogt)"),
            ("anna vo", "(anna vo~)"),
            ("ann* vogt ", "(ann~ vogt)"),
            ("\"broken lamp\" x ", "('broken lamp' x)"),
            ("city:Berlin -channel:chat ", "(city:Berlin -channel:chat)"),
            ("city:\"New York\"", "(city:'New York')"),
            ("a OR b c OR (d e) ", "((a)|(b c)|((d e)))"),
            ("orders:>=3 revenue:<10.5 ", "(orders:[3=,] revenue:[,10.5])"),
            ("last_seen:2026-01..2026-03 x:5.. ", "(last_seen:[2026-01=,2026-03=] x:[5=,])"),
            ("last_seen:>2026-01-01T10:30:00Z ", "(last_seen:[2026-01-01T10:30:00Z,])"),
            ("+49 (0)30 1234 (030)5 (020) 1 ", "(+49 (0)30 1234 (030)5 (020) 1)"),
            ("at 10:30 https://a.example/b ", "(at 10:30 https://a.example/b)"),
            ("Vogt & Co - ORwell OR1 ", "(Vogt Co ORwell OR1)"),
            ("email:a.b@c.example ", "(email:a.b@c.example)"),
            ("() x ", "(x)"),
        ] {
            assert_eq!(show(&parse(text, true).unwrap()), expected, "{text}");
        }
        assert_eq!(show(&parse("anna vo", false).unwrap()), "(anna vo)");
    }

    #[test]
    fn errors_name_the_character() {
        let long = "a ".repeat(CLAUSES_MAX + 1);
        let deep = "(".repeat(DEPTH_MAX + 2);
        for (text, column, part) in [
            ("anna city:", 11, "after `city:`"),
            ("city: berlin", 6, "after `city:`"),
            ("anna \"vogt", 6, "not closed"),
            ("x \"\"", 3, "between"),
            ("(anna vogt", 1, "not closed"),
            ("anna) vogt", 5, "no `(`"),
            ("OR anna", 1, "before `OR`"),
            ("anna OR ", 9, "after `OR`"),
            ("ä orders:> 5", 11, "a number"),
            ("orders:..", 8, "beside `..`"),
            ("city:&", 6, "letters or digits"),
            (&long, 2 * CLAUSES_MAX + 1, "limit of 32 words"),
            (&deep, DEPTH_MAX + 2, "limit of 8 levels"),
            (&"a".repeat(CHARS_MAX + 1), CHARS_MAX + 1, "limit of 500 characters"),
        ] {
            let error = parse(text, true).unwrap_err();
            assert_eq!(error.column, column, "{text}: {error}");
            assert!(error.message.contains(part), "{text}: {error}");
        }
    }

    proptest! {
        /// Any text gives a query or an error with a place in it.
        #[test]
        fn every_text_has_an_answer(text in "[a-c0-9 :*()\"<>=.\\-ORäß山\u{0}]{0,60}", typing: bool) {
            if let Err(error) = parse(&text, typing) {
                prop_assert!((1..=text.chars().count() + 1).contains(&error.column), "{error}");
            }
        }

        /// A mistake is reported where it is, whatever is before it.
        #[test]
        fn the_place_of_a_mistake_is_right(words in "([a-c山]{1,4} ){0,10}") {
            let start = words.chars().count();
            for (mistake, offset) in [("city: x", 6), ("\"x", 1), (")", 1), ("(x", 1), ("a:>", 4)] {
                let error = parse(&format!("{words}{mistake}"), true).unwrap_err();
                prop_assert_eq!(error.column, start + offset, "{}", error);
            }
        }
    }
}
