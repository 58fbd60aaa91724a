//! Small numbers for names, in the order of their first use.

use std::collections::BTreeMap;

/// Names and their numbers.
#[derive(Clone, Debug, Default)]
pub(super) struct Numbering {
    numbers: BTreeMap<String, u32>,
    names: Vec<String>,
}

impl Numbering {
    /// The number of a name; a new name gets the next one.
    pub(super) fn number(&mut self, name: &str) -> u32 {
        if let Some(number) = self.find(name) {
            return number;
        }
        let number = self.len();
        self.numbers.insert(name.to_owned(), number);
        self.names.push(name.to_owned());
        number
    }

    /// The number of a name that was used before.
    pub(super) fn find(&self, name: &str) -> Option<u32> {
        self.numbers.get(name).copied()
    }

    /// The name of a number.
    pub(super) fn name(&self, number: u32) -> Option<&str> {
        self.names.get(number as usize).map(String::as_str)
    }

    /// The number of names, and so the first unused number.
    pub(super) fn len(&self) -> u32 {
        u32::try_from(self.names.len()).expect("four billion names do not fit into memory")
    }
}
