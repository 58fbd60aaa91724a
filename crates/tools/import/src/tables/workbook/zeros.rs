//! The number formats that show a code with leading zeros, such as `00000` or `000\-00\-0000`.
//!
//! A format with a fraction, with separators of thousands or with a unit is that of a quantity.

/// The limit of a format in Excel.
const FORMAT_BYTES_MAX: usize = 255;

/// A number format with leading zeros.
pub(crate) struct ZeroFormat(Vec<Section>);

/// The part of a format between two semicolons.
#[derive(Default)]
struct Section {
    /// The largest number that it applies to, as in `[<=99999]`.
    number_max: Option<u64>,
    places: Vec<Place>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    /// `0`: a digit or a zero.
    Filled,
    /// `#`: a digit or nothing. To the right of a `0`, it is filled too.
    Optional,
    Literal(char),
}

impl ZeroFormat {
    /// `None` for any other format.
    pub(crate) fn parse(format: &str) -> Option<Self> {
        if format.len() > FORMAT_BYTES_MAX {
            return None;
        }
        let mut sections = Vec::new();
        for text in format.split(';') {
            let section = Section::parse(text)?;
            let takes_the_rest = section.number_max.is_none();
            sections.push(section);
            if takes_the_rest {
                break;
            }
        }
        sections.iter().any(Section::has_zeros).then_some(Self(sections))
    }

    /// The text that a spreadsheet shows for a whole number.
    pub(crate) fn show(&self, number: u64) -> String {
        let applies = |section: &&Section| section.number_max.is_none_or(|max| number <= max);
        self.0.iter().find(applies).map_or_else(|| number.to_string(), |one| one.show(number))
    }
}

impl Section {
    fn parse(text: &str) -> Option<Self> {
        let (mut section, mut characters) = (Self::default(), text.trim().chars());
        let places = &mut section.places;
        while let Some(character) = characters.next() {
            match character {
                '0' => places.push(Place::Filled),
                '#' if places.contains(&Place::Filled) => places.push(Place::Filled),
                '#' => places.push(Place::Optional),
                '-' | '+' | ' ' | '(' | ')' => places.push(Place::Literal(character)),
                '\\' => places.push(Place::Literal(characters.next()?)),
                // A gap as wide as the next character.
                '_' => _ = characters.next(),
                '"' => {
                    let quoted = characters.by_ref().take_while(|one| *one != '"');
                    places.extend(quoted.map(Place::Literal));
                }
                // A condition, a colour or a locale.
                '[' => {
                    let inner: String = characters.by_ref().take_while(|one| *one != ']').collect();
                    if inner.starts_with(['<', '>', '=']) {
                        section.number_max = Some(inner.strip_prefix("<=")?.parse().ok()?);
                    }
                }
                _ => return None,
            }
        }
        places.last()?.is_digit().then_some(section)
    }

    fn has_zeros(&self) -> bool {
        self.show(1).chars().find(char::is_ascii_digit) == Some('0')
    }

    fn show(&self, number: u64) -> String {
        let mut digits = number.to_string();
        let first = self.places.iter().position(|place| place.is_digit());
        let mut reversed = Vec::new();
        for (index, place) in self.places.iter().enumerate().rev() {
            reversed.extend(match place {
                Place::Filled => digits.pop().or(Some('0')),
                Place::Optional => digits.pop(),
                Place::Literal(character) => Some(*character),
            });
            // The first place takes all digits that are left.
            if Some(index) == first {
                reversed.extend(digits.chars().rev());
            }
        }
        reversed.iter().rev().collect()
    }
}

impl Place {
    fn is_digit(self) -> bool {
        !matches!(self, Self::Literal(_))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_shown_with_its_zeros_and_a_quantity_is_not() {
        for (format, number, expected) in [
            ("00000", 2_139, "02139"),
            ("000;[Red]\\-0.0;@", 12_345, "12345"),
            ("000\\-00\\-0000", 1_234_567, "001-23-4567"),
            ("[<=99999]00000;00000\\-0000", 2_139, "02139"),
            ("[<=99999]00000;00000\\-0000", 21_391_234, "02139-1234"),
            ("0#\" \"##\" \"##", 61_234, "06 12 34"),
            ("\"K-\"0000_)", 7, "K-0007"),
            ("\\0#", 171_555, "0171555"),
        ] {
            let shown = ZeroFormat::parse(format).map(|format| format.show(number));
            assert_eq!(shown.as_deref(), Some(expected), "{format}");
        }
        for format in ["General", "", "0", "#,##0", "00.00", "00%", "00\" kg\"", "##0", "@"] {
            assert!(ZeroFormat::parse(format).is_none(), "{format}");
        }
    }
}
