//! The sections of a profile that are derived from messages: segments, computed traits and accounts.

use std::str::FromStr;

/// The derived parts of a profile whose changes a reader wants.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct DerivedSections {
    /// The segments.
    pub segments: bool,
    /// The computed traits.
    pub computed: bool,
    /// The accounts, with their traits, totals and other members.
    pub accounts: bool,
}

impl DerivedSections {
    /// All of them.
    pub const ALL: Self = Self { segments: true, computed: true, accounts: true };

    /// Whether it has none.
    pub fn is_empty(self) -> bool {
        self == Self::default()
    }

    /// Their names, as in `sections`.
    pub fn names(self) -> impl Iterator<Item = &'static str> {
        let all =
            [("segments", self.segments), ("computed", self.computed), ("accounts", self.accounts)];
        all.into_iter().filter_map(|(name, has)| has.then_some(name))
    }
}

impl FromStr for DerivedSections {
    type Err = String;

    /// Parses names with commas between them, or `true` for all.
    fn from_str(text: &str) -> Result<Self, String> {
        let mut sections = Self::default();
        for name in text.split(',').map(str::trim) {
            match name {
                "true" => sections = Self::ALL,
                "false" => {}
                "segments" => sections.segments = true,
                "computed" => sections.computed = true,
                "accounts" => sections.accounts = true,
                _ => {
                    let expected = "true, or some of segments, computed and accounts";
                    return Err(format!("unknown section `{name}`: expected {expected}"));
                }
            }
        }
        Ok(sections)
    }
}
