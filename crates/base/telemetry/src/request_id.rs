//! The id of a request, and the header `traceparent` of W3C Trace Context.

use std::fmt;

/// The id of a request: 32 hexadecimal digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestId(pub u128);

/// The span of the caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceParent {
    /// The trace id.
    pub id: RequestId,
    pub(crate) span: u64,
    pub(crate) is_sampled: bool,
}

impl RequestId {
    /// A new id.
    pub fn random() -> Self {
        Self(rand::random())
    }

    /// Reads 32 hexadecimal digits or a UUID, as proxies send them.
    pub fn parse(text: &str) -> Option<Self> {
        number(&text.replace('-', ""), 32).filter(|id| *id != 0).map(Self)
    }

    /// The text, without an allocation.
    pub fn digits(self) -> [u8; 32] {
        let bytes = self.0.to_be_bytes();
        let digit = |index: usize| (bytes[index / 2] >> (4 - index % 2 * 4)) & 0xF;
        std::array::from_fn(|index| b"0123456789abcdef"[usize::from(digit(index))])
    }
}

impl fmt::Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", self.0)
    }
}

impl TraceParent {
    /// Reads the header. The specification requires that an invalid one is ignored.
    pub fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split('-');
        let mut next = |digits| number(parts.next()?, digits);
        let (version, id, span, flags) = (next(2)?, next(32)?, next(16)?, next(2)?);
        // Later versions may have more parts.
        let is_valid = version != 0xFF && (version > 0 || parts.next().is_none());
        let parent = Self { id: RequestId(id), span: span as u64, is_sampled: flags & 1 == 1 };
        (is_valid && id != 0 && span != 0).then_some(parent)
    }
}

fn number(text: &str, digits: usize) -> Option<u128> {
    let is_valid = text.len() == digits && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    u128::from_str_radix(text, 16).ok().filter(|_| is_valid)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_valid_parents_count() {
        let (id, span) = ("0123456789abcdef0123456789abcdef", "00000000000000a1");
        for (text, sampled) in [
            (format!("00-{id}-{span}-01"), Some(true)),
            (format!("00-{id}-{span}-02"), Some(false)),
            (format!("01-{id}-{span}-01-more"), Some(true)),
            (format!("00-{id}-{span}-01-more"), None),
            (format!("ff-{id}-{span}-01"), None),
            (format!("00-{id}-{span}-+1"), None),
            (format!("00-{:032}-{span}-01", 0), None),
            (format!("00-{id}-{:016}-01", 0), None),
            (format!("00-{id}"), None),
        ] {
            let parent = TraceParent::parse(&text);
            assert_eq!(parent.map(|parent| parent.is_sampled), sampled, "{text}");
            assert!(parent.is_none_or(|parent| parent.id.digits() == id.as_bytes()));
        }
    }
}
