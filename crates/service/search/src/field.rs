//! The text fields of a profile, by which queries select and rank.
//!
//! | field | in queries | weight |
//! |---|---|---|
//! | names | `name` | 100 |
//! | identifiers | `email`, `phone`, any namespace; `id` is the profile id | 90 |
//! | references | `reference`, or the kind: `order`, `ticket`, `parcel` | 90 |
//! | groups | `company` | 50 |
//! | traits | the name of the trait, `city` or `traits.city` | 50 |
//! | preferences | `preference`, or the topic | 30 |
//! | notes | `note` | 30 |
//! | channels, events | `channel`, `event` | 20 |
//! | texts of interactions | `text` | 20 |
//! | products | `product` | 20 |
//! | scores, open matters | `nps`, `open`, `overdue` | filters only |

use std::borrow::Cow;
use std::fmt;

use crate::Period;

/// The separator of a word and its field in a term of the index.
pub(crate) const SEPARATOR: char = '\u{1f}';

/// The character in a path for a dot within the name of a trait or a topic. The trait `plan.note`
/// is no part of the trait `plan`.
const NAME_DOT: char = '\u{2024}';

/// The namespaces that have a letter of their own in terms. Their values are mostly unique, so the
/// dictionary handles the end of the term once for each of them. The letters are stored.
const SHORT_NAMESPACES: [(char, &str); 4] =
    [('A', "anonymous_id"), ('D', "device_id"), ('E', "email"), ('U', "user_id")];

/// A text field of a profile.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Field<'a> {
    /// The profile id.
    Id,
    /// A name of the customer.
    Name,
    /// An identifier of this namespace.
    Identifier(&'a str),
    /// The trait with this path, such as `address.city`.
    Trait(&'a str),
    /// A preference with this path, which is in force for a period.
    Preference(&'a str, Period),
    /// A note in an interaction of this type and event.
    Note(&'a str),
    /// The name of an event.
    Event(&'a str),
    /// A channel.
    Channel,
    /// A text in an interaction of this type and event.
    Text(&'a str),
    /// A reference of this kind, in an interaction of this type and event.
    Reference(&'a str, &'a str),
    /// A product in an interaction of this type and event.
    Product(&'a str),
    /// The name or id of a group.
    Company,
    /// The latest score with this name.
    Score(&'a str),
    /// The earliest due time of the open matters of this kind.
    Open(&'a str),
}

impl<'a> Field<'a> {
    /// The points for a word that matches exactly.
    pub(crate) fn weight(self) -> u32 {
        match self {
            Self::Name => 100,
            Self::Id | Self::Identifier(_) | Self::Reference(..) => 90,
            Self::Trait(_) | Self::Company => 50,
            Self::Preference(..) | Self::Note(_) => 30,
            Self::Event(_) | Self::Channel | Self::Text(_) | Self::Product(_) => 20,
            Self::Score(_) | Self::Open(_) => 0,
        }
    }

    /// Whether it has the name of a person or a company.
    pub(crate) fn is_name(self) -> bool {
        match self {
            Self::Name | Self::Company => true,
            Self::Trait(path) => {
                matches!(path, "company" | "company.name" | "company_name" | "companyName")
            }
            _ => false,
        }
    }

    /// The end of the terms of this field in the index. The letters are stored.
    pub(crate) fn encode(self) -> String {
        let mut text = String::new();
        self.append_to(&mut text);
        text
    }

    /// Appends the same text to a term.
    pub(crate) fn append_to(self, term: &mut String) {
        let (letter, detail) = match self {
            Self::Id => ('#', ""),
            Self::Name => ('n', ""),
            Self::Identifier(namespace) => {
                let short = SHORT_NAMESPACES.iter().find(|(_, name)| *name == namespace);
                short.map_or(('i', namespace), |(letter, _)| (*letter, ""))
            }
            Self::Trait(path) => ('t', path),
            Self::Preference(topic, Period::ALWAYS) => ('p', topic),
            Self::Preference(topic, _) => ('P', topic),
            Self::Note(event) => ('o', event),
            Self::Event(event) => ('e', event),
            Self::Channel => ('c', ""),
            Self::Text(event) => ('x', event),
            Self::Reference(kind, _) => ('r', kind),
            Self::Product(event) => ('u', event),
            Self::Company => ('g', ""),
            Self::Score(name) => ('s', name),
            Self::Open(kind) => ('m', kind),
        };
        term.push(letter);
        if let ('P', Self::Preference(_, period)) = (letter, self) {
            term.push_str(&period.encode());
        }
        term.extend(printable(detail));
        if let Self::Reference(_, event) = self {
            term.push(':');
            term.extend(printable(event));
        }
    }

    /// The field of a term in the index.
    pub(crate) fn decode(text: &'a str) -> Option<Self> {
        let mut letters = text.chars();
        let letter = letters.next()?;
        let detail = letters.as_str();
        Some(match letter {
            '#' => Self::Id,
            'n' => Self::Name,
            'i' => Self::Identifier(detail),
            't' => Self::Trait(detail),
            'p' => Self::Preference(detail, Period::ALWAYS),
            'P' => Period::decode(detail).map(|(period, path)| Self::Preference(path, period))?,
            'o' => Self::Note(detail),
            'e' => Self::Event(detail),
            'c' => Self::Channel,
            'x' => Self::Text(detail),
            'r' => detail.split_once(':').map(|(kind, event)| Self::Reference(kind, event))?,
            'u' => Self::Product(detail),
            'g' => Self::Company,
            's' => Self::Score(detail),
            'm' => Self::Open(detail),
            _ => Self::Identifier(SHORT_NAMESPACES.iter().find(|(own, _)| *own == letter)?.1),
        })
    }
}

/// The name in responses.
impl fmt::Display for Field<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Id => f.write_str("id"),
            Self::Name => f.write_str("name"),
            Self::Identifier(namespace) => f.write_str(namespace),
            Self::Trait(path) => write!(f, "traits.{}", with_dots(path)),
            Self::Preference(path, _) => write!(f, "preference.{}", with_dots(path)),
            Self::Note(_) => f.write_str("note"),
            Self::Event(_) => f.write_str("event"),
            Self::Channel => f.write_str("channel"),
            Self::Text(_) => f.write_str("text"),
            Self::Reference(name, _) | Self::Score(name) => f.write_str(name),
            Self::Product(_) => f.write_str("product"),
            Self::Company => f.write_str("company"),
            Self::Open(kind) => write!(f, "open.{kind}"),
        }
    }
}

/// The path of a trait or a topic.
pub(crate) fn root_path(name: &str) -> String {
    name.chars().map(|c| if c == '.' { NAME_DOT } else { c }).collect()
}

/// The name of the trait or the topic that a path belongs to.
pub fn path_root(path: &str) -> Cow<'_, str> {
    with_dots(path.split('.').next().unwrap_or_default())
}

fn with_dots(path: &str) -> Cow<'_, str> {
    if path.contains(NAME_DOT) { path.replace(NAME_DOT, ".").into() } else { path.into() }
}

/// The characters of a name in a term. Control characters separate terms. They are replaced, since
/// a hidden name without them could be a visible one.
pub(crate) fn printable(name: &str) -> impl Iterator<Item = char> {
    name.chars().map(|c| if c.is_control() { char::REPLACEMENT_CHARACTER } else { c })
}

/// The fields that a part of a query selects.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Selector {
    /// Every field.
    Any,
    /// The fields with this name, in the form of [`plain`].
    Named(String),
}

impl Selector {
    /// The selector of a field name in a query.
    pub(crate) fn new(name: Option<&str>) -> Self {
        name.map_or(Self::Any, |name| Self::Named(plain(name)))
    }

    /// Whether it selects the field.
    pub(crate) fn selects(&self, field: Field<'_>) -> bool {
        let Self::Named(name) = self else {
            return true;
        };
        match field {
            Field::Identifier(namespace) => plain(namespace) == *name,
            Field::Trait(path) => {
                is_path(path, "traits.", name) || name == "company" && field.is_name()
            }
            Field::Reference(kind, _) => {
                let thing =
                    ["id", "number"].iter().find_map(|end| name.strip_suffix(end)).unwrap_or(name);
                name == "reference"
                    || thing == plain(kind)
                    || (thing, kind) == ("tracking", "parcel")
            }
            Field::Preference(topic, _) => {
                name == "preference" || is_path(topic, "preference.", name)
            }
            field => field.to_string() == *name,
        }
    }
}

/// Whether the name is the path, its last member, or the path after its section.
fn is_path(path: &str, section: &str, name: &str) -> bool {
    let path = plain(path);
    let last = path.rsplit('.').next().unwrap_or_default();
    path == *name || last == name || name.strip_prefix(section) == Some(&path)
}

/// The name in lower case without underscores, hyphens and spaces, which senders use differently:
/// `postalCode` is `postal_code`.
pub(crate) fn plain(name: &str) -> String {
    let name = with_dots(name);
    let letters = name.chars().filter(|c| c.is_alphanumeric() || *c == '.');
    letters.flat_map(char::to_lowercase).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIELDS: [Field<'static>; 14] = [
        Field::Reference("order", "track:Order: Paid"),
        Field::Product("track:Order Completed"),
        Field::Company,
        Field::Score("nps"),
        Field::Open("ticket"),
        Field::Id,
        Field::Name,
        Field::Identifier("user_id"),
        Field::Trait("address.postalCode"),
        Field::Preference("diet", Period::ALWAYS),
        Field::Note("Note Added"),
        Field::Event("Order Completed"),
        Field::Channel,
        Field::Text("Chat Message"),
    ];

    #[test]
    fn a_field_survives_its_encoding() {
        let namespaces = SHORT_NAMESPACES.map(|(_, name)| name).into_iter().chain(["phone", "U"]);
        for field in FIELDS.into_iter().chain(namespaces.map(Field::Identifier)) {
            assert_eq!(Field::decode(&field.encode()), Some(field));
        }
        assert_eq!(Field::decode(""), None);
        assert_eq!(Field::decode("?x"), None);
    }

    #[test]
    fn names_select_fields() {
        for (name, expected) in [
            ("name", Some(Field::Name)),
            ("user_id", Some(Field::Identifier("user_id"))),
            ("userId", Some(Field::Identifier("user_id"))),
            ("postal_code", Some(Field::Trait("address.postalCode"))),
            ("address.postalcode", Some(Field::Trait("address.postalCode"))),
            ("traits.address.postalcode", Some(Field::Trait("address.postalCode"))),
            ("preference", Some(Field::Preference("diet", Period::ALWAYS))),
            ("diet", Some(Field::Preference("diet", Period::ALWAYS))),
            ("event", Some(Field::Event("Order Completed"))),
            ("text", Some(Field::Text("Chat Message"))),
            ("note", Some(Field::Note("Note Added"))),
            ("address", None),
            ("city", None),
        ] {
            let selector = Selector::new(Some(name));
            let selected: Vec<_> =
                FIELDS.into_iter().filter(|field| selector.selects(*field)).collect();
            assert_eq!(selected, Vec::from_iter(expected), "{name}");
        }
        assert!(FIELDS.into_iter().all(|field| Selector::new(None).selects(field)));
    }
}
