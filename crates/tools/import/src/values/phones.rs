//! Phone numbers whose country is in another cell.

use std::collections::{BTreeMap, HashMap};
use std::sync::LazyLock;

use acquaint_profile::{Identifier, NamespaceSpec, Region, ascii_digits};

use super::cells::{NAMESPACES, whole};

/// The regions by their names in lower-case ASCII letters.
static NAMES: LazyLock<HashMap<String, Region>> = LazyLock::new(|| {
    let text = include_str!("../../../../../config/import/countries.toml");
    let all: BTreeMap<String, String> = toml::from_str(text).expect("the countries are valid");
    let mut regions = HashMap::new();
    for (code, names) in all {
        let Ok(region) = code.parse::<Region>() else { continue };
        regions.extend(names.split(' ').map(|name| (name.to_owned(), region)));
    }
    regions
});

/// The country of a phone number.
pub(crate) enum Country {
    /// The digits of a calling code.
    Code(String),
    Region(Region),
}

impl Country {
    /// Reads `+44`, `0044`, `44`, `44.0`, `GB`, `GBR` or `United Kingdom`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let text = ascii_digits(text);
        let text = whole(&text);
        let code = text.strip_prefix('+').or(text.strip_prefix("00")).unwrap_or(text);
        if matches!(code.as_bytes(), [b'1'..=b'9', rest @ ..]
            if rest.len() < 3 && rest.iter().all(u8::is_ascii_digit))
        {
            return Some(Self::Code(code.to_owned()));
        }
        let letters = if text.eq_ignore_ascii_case("UK") { "GB" } else { text };
        let by_name = || {
            let mut name = any_ascii::any_ascii(text).replace('&', "and").to_ascii_lowercase();
            name.retain(|character| character.is_ascii_alphanumeric());
            NAMES.get(&name).copied()
        };
        letters.parse().ok().or_else(by_name).map(Self::Region)
    }

    /// Whether a national number fits the numbering plan of the country, and not only its lengths.
    pub(crate) fn has(&self, number: &str) -> bool {
        let whole = self.complete(number).unwrap_or_default();
        let digits = whole.split(' ').next().unwrap_or_default();
        phonenumber::parse(None, digits).is_ok_and(|parsed| parsed.is_valid())
    }

    /// A national number with the calling code; none if the country cannot have it.
    pub(crate) fn complete(&self, number: &str) -> Option<String> {
        let canonical = Identifier::parse(spec()?, number).ok()?.value;
        let (digits, extension) = canonical.split_once('x').unwrap_or((&canonical, ""));
        let whole = match self {
            Self::Region(region) => e164(digits, region)?,
            Self::Code(code) => {
                // Some rows have the code in both cells, without a plus sign.
                let own = e164(digits, &Region::default())?;
                match digits.starts_with(code) && own.strip_prefix('+') == Some(digits) {
                    true => own,
                    false => e164(&format!("+{code}{digits}"), &Region::default())?,
                }
            }
        };
        let mark = if extension.is_empty() { "" } else { " x" };
        whole.starts_with('+').then(|| format!("{whole}{mark}{extension}"))
    }
}

/// Whether a text is a phone number that does not name its country.
pub(crate) fn is_national(text: &str) -> bool {
    let phone = spec().and_then(|spec| Identifier::parse(spec, text).ok());
    phone.is_some_and(|phone| !phone.value.starts_with('+') && !phone.value.starts_with("00"))
}

fn spec() -> Option<&'static NamespaceSpec> {
    NAMESPACES.get("phone").map(|(_, spec)| spec)
}

fn e164(number: &str, region: &Region) -> Option<String> {
    let spec = spec()?;
    Some(Identifier::parse(spec, number).ok()?.matching_key(spec, region).value)
}
