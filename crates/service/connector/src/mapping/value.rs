//! The immutable JSON values of a mapping.
//!
//! Copies share their memory, so `[., .]` in a loop makes a huge value at no cost. Each list and
//! object therefore knows its size without sharing, and its depth. Both have a limit.

use std::cmp::Ordering;
use std::sync::Arc;

use super::budget::{Budget, Stop};

/// The deepest nesting of lists and objects.
pub(super) const DEPTH_MAX: usize = 64;
/// The largest size of one value.
const VALUE_BYTES_MAX: usize = 32 << 20;
/// The size of a value without its content.
const OWN_BYTES: usize = size_of::<Value>();

/// A key with its value.
pub(crate) type Member = (Arc<str>, Value);

/// A JSON value.
#[derive(Clone, Debug, Default)]
pub(crate) enum Value {
    #[default]
    Null,
    Bool(bool),
    Integer(i128),
    /// Always finite.
    Float(f64),
    Text(Arc<str>),
    List(Arc<Nested<Value>>),
    /// The members are in order of their distinct keys.
    Object(Arc<Nested<Member>>),
}

/// The content of a list or an object.
#[derive(Debug)]
pub(crate) struct Nested<T> {
    pub(super) items: Vec<T>,
    bytes: usize,
    depth: usize,
}

impl<T> Nested<T> {
    fn new(items: Vec<T>, bytes: usize, depth: usize, budget: &Budget) -> Result<Arc<Self>, Stop> {
        budget.allocate(size_of::<Self>() + OWN_BYTES + items.capacity() * size_of::<T>())?;
        if depth > DEPTH_MAX {
            return Err(Stop::Limit("depth of a value", DEPTH_MAX));
        }
        check_size(bytes)?;
        Ok(Arc::new(Self { items, bytes, depth }))
    }
}

fn check_size(bytes: usize) -> Result<(), Stop> {
    if bytes > VALUE_BYTES_MAX {
        return Err(Stop::Limit("size of a value in bytes", VALUE_BYTES_MAX));
    }
    Ok(())
}

impl Value {
    /// A number. A whole one becomes an integer, so that it is written without a fraction.
    pub(super) fn number(number: f64) -> Result<Self, Stop> {
        const EXACT_MAX: f64 = (1_u64 << f64::MANTISSA_DIGITS) as f64;
        if !number.is_finite() {
            return Err(Stop::Fault("the result is no finite number".to_owned()));
        }
        let is_whole = number.fract() == 0.0 && number.abs() <= EXACT_MAX;
        Ok(if is_whole { Self::Integer(number as i128) } else { Self::Float(number) })
    }

    pub(super) fn parse_number(text: &str) -> Result<Self, Stop> {
        if let Ok(integer) = text.parse() {
            return Ok(Self::Integer(integer));
        }
        Self::number(text.parse().map_err(|_| Stop::Fault("the string is no number".to_owned()))?)
    }

    pub(super) fn count(count: usize) -> Self {
        Self::Integer(count as i128)
    }

    pub(crate) fn text(text: &str, budget: &Budget) -> Result<Self, Stop> {
        check_size(text.len())?;
        budget.allocate(OWN_BYTES + text.len())?;
        Ok(Self::Text(text.into()))
    }

    pub(super) fn list(items: Vec<Self>, budget: &Budget) -> Result<Self, Stop> {
        let bytes = items.iter().map(Self::bytes).sum();
        let depth = items.iter().map(Self::depth).max().unwrap_or(0) + 1;
        Nested::new(items, bytes, depth, budget).map(Self::List)
    }

    /// An object. The last of the members with the same key counts.
    pub(crate) fn object(mut members: Vec<Member>, budget: &Budget) -> Result<Self, Stop> {
        budget.sort(members.len(), members.iter().map(|(key, _)| key.len()).sum())?;
        members.sort_by(|(left, _), (right, _)| left.cmp(right));
        members.dedup_by(|(later_key, later), (key, kept)| {
            let is_repeated = later_key == key;
            if is_repeated {
                std::mem::swap(later, kept);
            }
            is_repeated
        });
        let bytes = members.iter().map(|(key, value)| key.len() + value.bytes()).sum();
        let depth = members.iter().map(|(_, value)| value.depth()).max().unwrap_or(0) + 1;
        Nested::new(members, bytes, depth, budget).map(Self::Object)
    }

    /// The size, as if nothing were shared.
    pub(super) fn bytes(&self) -> usize {
        let content = match self {
            Self::Text(text) => text.len(),
            Self::List(list) => list.bytes,
            Self::Object(object) => object.bytes,
            _ => 0,
        };
        OWN_BYTES + content
    }

    fn depth(&self) -> usize {
        match self {
            Self::List(list) => list.depth,
            Self::Object(object) => object.depth,
            _ => 0,
        }
    }

    pub(super) fn is_true(&self) -> bool {
        !matches!(self, Self::Null | Self::Bool(false))
    }

    /// The name of the type.
    pub(super) fn kind(&self) -> &'static str {
        ["null", "boolean", "number", "string", "array", "object"][self.rank()]
    }

    fn rank(&self) -> usize {
        match self {
            Self::Null => 0,
            Self::Bool(_) => 1,
            Self::Integer(_) | Self::Float(_) => 2,
            Self::Text(_) => 3,
            Self::List(_) => 4,
            Self::Object(_) => 5,
        }
    }

    pub(crate) fn is_not(&self, expected: &str) -> Stop {
        Stop::Fault(format!("expected {expected}, found {}", self.kind()))
    }

    pub(super) fn as_number(&self) -> Result<f64, Stop> {
        match self {
            Self::Integer(integer) => Ok(*integer as f64),
            Self::Float(float) => Ok(*float),
            _ => Err(self.is_not("a number")),
        }
    }

    pub(crate) fn as_text(&self) -> Result<&Arc<str>, Stop> {
        let Self::Text(text) = self else { return Err(self.is_not("a string")) };
        Ok(text)
    }

    pub(super) fn as_list(&self) -> Result<&[Self], Stop> {
        let Self::List(list) = self else { return Err(self.is_not("an array")) };
        Ok(&list.items)
    }

    pub(crate) fn as_object(&self) -> Result<&[Member], Stop> {
        let Self::Object(object) = self else { return Err(self.is_not("an object")) };
        Ok(&object.items)
    }

    pub(crate) fn member(&self, key: &str) -> Option<&Self> {
        let Self::Object(object) = self else { return None };
        let place = object.items.binary_search_by(|(other, _)| (**other).cmp(key)).ok()?;
        object.items.get(place).map(|(_, value)| value)
    }

    /// Compares two values, and pays for it.
    pub(super) fn compare(&self, other: &Self, budget: &Budget) -> Result<Ordering, Stop> {
        budget.read(self.bytes().min(other.bytes()))?;
        Ok(self.cmp(other))
    }
}

/// The order of jq. Objects are compared by their keys first.
impl Ord for Value {
    fn cmp(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Self::Bool(left), Self::Bool(right)) => left.cmp(right),
            (Self::Integer(left), Self::Integer(right)) => left.cmp(right),
            (Self::Float(left), Self::Float(right)) => left.total_cmp(right),
            // Several long integers round to the same float.
            (Self::Integer(left), Self::Float(right)) => {
                (*left as f64).total_cmp(right).then(left.cmp(&(*right as i128)))
            }
            (Self::Float(_), Self::Integer(_)) => other.cmp(self).reverse(),
            (Self::Text(left), Self::Text(right)) => left.cmp(right),
            (Self::List(left), Self::List(right)) => left.items.cmp(&right.items),
            (Self::Object(left), Self::Object(right)) => {
                let [left_keys, right_keys] =
                    [left, right].map(|object| object.items.iter().map(|(key, _)| key));
                left_keys.cmp(right_keys).then_with(|| left.items.cmp(&right.items))
            }
            _ => self.rank().cmp(&other.rank()),
        }
    }
}

impl PartialOrd for Value {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Value {}
