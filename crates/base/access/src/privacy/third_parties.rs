//! Removes the identifiers of other people from the texts of one person.

use std::ops::Range;

use super::known::{KnownIdentifiers, decoded_signs};
use super::redactor::{PUNCTUATION, REMOVED, find_addresses, find_numbers, joined};

/// A part of a text that can be an identifier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mention {
    /// An email address.
    Address,
    /// A number as long as a phone number.
    Number,
    /// The whole text, if it is one word and no number.
    Word,
}

/// The known identifiers of a person and of others.
pub struct ThirdParties {
    own: KnownIdentifiers,
    others: KnownIdentifiers,
}

impl ThirdParties {
    /// The replacement of an identifier.
    pub const REMOVED: &str = REMOVED;

    /// The identifiers that stay, and those that are removed.
    pub fn new<'a>(
        own: impl IntoIterator<Item = &'a str>,
        others: impl IntoIterator<Item = &'a str>,
    ) -> Self {
        Self { own: KnownIdentifiers::new(own), others: KnownIdentifiers::new(others) }
    }

    /// The text without the known identifiers of others, and without the further ones that
    /// `is_other` confirms. None if it has neither.
    pub fn remove<E>(
        &self,
        text: &str,
        mut is_other: impl FnMut(Mention, &str) -> Result<bool, E>,
    ) -> Result<Option<String>, E> {
        let text = decoded_signs(text);
        let [mut own, mut places, mut addresses, mut numbers] = [(); 4].map(|()| Vec::new());
        self.own.find(&text, &mut own);
        let own = joined(own);
        let is_own = |place: &Range<usize>| {
            let around = own.get(own.partition_point(|own| own.end < place.end));
            around.is_some_and(|own| own.start <= place.start)
        };
        self.others.find(&text, &mut places);
        places.retain(|place| !is_own(place));
        find_addresses(&text, &mut addresses);
        find_numbers(&text, &mut numbers);
        let is_word = !text.contains(char::is_whitespace) && text.contains(char::is_alphabetic);
        let mentions = (addresses.into_iter().map(|place| (Mention::Address, place)))
            .chain(numbers.into_iter().map(|place| (Mention::Number, place)))
            .chain(is_word.then_some((Mention::Word, 0..text.len())));
        for (mention, place) in mentions {
            let rest = text[place.clone()].trim_start_matches(PUNCTUATION);
            let (start, value) = (place.end - rest.len(), rest.trim_end_matches(PUNCTUATION));
            let place = start..start + value.len();
            if !is_own(&place) && is_other(mention, value)? {
                places.push(place);
            }
        }
        places.sort_by_key(|place| place.end);
        let (mut result, mut copied) = (String::new(), 0);
        for place in joined(places) {
            result.extend([&text[copied..place.start], REMOVED]);
            copied = place.end;
        }
        Ok((copied > 0).then(|| result + &text[copied..]))
    }
}
