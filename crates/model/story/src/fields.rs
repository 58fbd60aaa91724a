//! The properties of an interaction as bounded texts. Each is taken once, so none stands twice.

use std::collections::BTreeMap;

use acquaint_profile::Value;
use acquaint_profile::reading::{
    Property, Reading, SIDES, Side, WORDS, is_internal_name, plain_name, readable,
};
use serde::{Deserialize, Serialize};

use crate::text::clipped;

/// The longest text of what somebody said.
pub(crate) const WORDS_CHARS_MAX: usize = 1_200;
/// The longest text of any other value.
const VALUE_CHARS_MAX: usize = 300;
/// The longest name of a property.
const NAME_CHARS_MAX: usize = 64;
/// The maximum number of details, products and parcels of one entry of a story.
pub(crate) const LIST_MAX: usize = 24;
/// The name of the detail, and of the product, that stands for those beyond the limit.
const MORE: &str = "…";

/// The start of a text that is not for the customer.
const INTERNAL: &str = "(internal) ";

const PARCELS: &[&str] = &[
    "tracking_number",
    "tracking_numbers",
    "tracking_id",
    "tracking_code",
    "tracking_no",
    "parcel_number",
    "parcel_id",
];
const CARRIERS: &[&str] = &["carrier", "tracking_company", "shipping_carrier"];

/// The properties without a place of their own, by their plain names.
pub type Details = BTreeMap<String, String>;

/// A product of an order.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the members are those of the message")]
pub struct Product {
    pub id: Option<String>,
    pub name: Option<String>,
    pub variant: Option<String>,
    pub category: Option<String>,
    pub quantity: Option<String>,
    pub price: Option<String>,
}

/// A parcel of an order.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Parcel {
    /// The tracking number.
    pub number: String,
    /// The carrier.
    pub carrier: Option<String>,
}

/// The properties that are not taken yet.
pub(crate) struct Fields<'a>(Vec<Property<'a>>);

impl<'a> Fields<'a> {
    pub(crate) fn of(reading: &Reading<'a>) -> Self {
        Self(reading.properties.clone())
    }

    /// Takes the first of these properties.
    pub(crate) fn take(&mut self, names: &[&str]) -> Option<&'a Value> {
        let index = names.iter().find_map(|name| self.0.iter().position(|one| one.name == *name));
        Some(self.0.remove(index?).value)
    }

    /// Takes the first of these properties as a short text.
    pub(crate) fn text(&mut self, names: &[&str]) -> Option<String> {
        short(self.take(names)?)
    }

    /// Takes the first of these properties as what somebody said, in its whole length.
    pub(crate) fn words(&mut self, names: &[&str]) -> Option<String> {
        let words = readable(&spoken(self.take(names)?));
        // A mail often has the same words as text and as HTML.
        self.0.retain(|one| !one.name.contains("html"));
        (!words.is_empty()).then_some(words)
    }

    /// Takes the reason of a failure or a change.
    pub(crate) fn reason(&mut self) -> Option<String> {
        match self.0.iter().position(|one| one.name.ends_with("reason")) {
            Some(index) => {
                let Property { name, value, .. } = self.0.remove(index);
                let reason = short(value)?;
                Some(if is_internal_name(&name) { marked_internal(reason) } else { reason })
            }
            None => self.text(&["error_message", "error", "cause", "resolution"]),
        }
    }

    /// Takes the properties that name a side.
    pub(crate) fn take_sides(&mut self) {
        self.0.retain(|one| {
            !SIDES.contains(&&*one.name) || one.value.as_str().and_then(Side::parse).is_none()
        });
    }

    /// Takes the products: a list, or a single one among the properties.
    pub(crate) fn products(&mut self) -> Vec<Product> {
        let products = match self.take(&["products", "items", "line_items", "product"]) {
            Some(Value::List(list)) => list,
            other => return other.map(product).into_iter().collect(),
        };
        let mut products = products.iter();
        let mut kept: Vec<_> = products.by_ref().take(LIST_MAX).map(|one| product(&one)).collect();
        if let more @ 1.. = products.count() {
            kept.push(Product { name: Some(format!("{MORE} {more} more")), ..Product::default() });
        }
        kept
    }

    /// Takes the parcels, also those within an object or a list of objects.
    pub(crate) fn parcels(&mut self) -> Vec<Parcel> {
        if let Some(numbers) = self.take(PARCELS) {
            let carrier = self.text(CARRIERS);
            let numbers = each(numbers).into_iter().filter_map(|number| short(&number));
            return numbers.map(|number| Parcel { number, carrier: carrier.clone() }).collect();
        }
        let nested = self.0.iter().flat_map(|property| {
            let is_named = matches!(&*property.name, "tracking" | "parcel" | "parcels");
            each(property.value).into_iter().filter_map(move |one| {
                let number = member(&one, PARCELS);
                let number = number.or_else(|| member(&one, &["number"]).filter(|_| is_named))?;
                Some(Parcel { number, carrier: member(&one, CARRIERS) })
            })
        });
        nested.take(LIST_MAX).collect()
    }

    /// All remaining properties.
    pub(crate) fn details(self) -> Details {
        let mut details = Details::new();
        let named = self.0.iter().filter_map(|one| {
            let text = short(one.value)?;
            let text = if matches!(one.value, Value::Map(_)) { format!("({text})") } else { text };
            Some((clipped(plain_name(one.given).into_owned(), NAME_CHARS_MAX), text))
        });
        extend(&mut details, named);
        details
    }
}

/// A text with the mark that it is not for the customer.
pub(crate) fn marked_internal(text: String) -> String {
    if text.starts_with(INTERNAL) { text } else { format!("{INTERNAL}{text}") }
}

/// Adds later details to earlier ones, within the limit.
pub(crate) fn extend(details: &mut Details, later: impl IntoIterator<Item = (String, String)>) {
    for (name, value) in later {
        match details.len() < LIST_MAX || details.contains_key(&name) {
            true => details.insert(name, value),
            false => details.insert(MORE.to_owned(), "more".to_owned()),
        };
    }
}

fn each(value: &Value) -> Vec<Value> {
    match value {
        Value::List(list) => list.iter().take(LIST_MAX).collect(),
        one => vec![one.clone()],
    }
}

fn product(value: &Value) -> Product {
    let id = member(value, &["sku", "product_id", "id", "item_id"]);
    let name = member(value, &["name", "title", "product_name", "item_name"]);
    if id.is_none() && name.is_none() {
        return Product { name: short(value), ..Product::default() };
    }
    let variants = ["variant", "variant_title", "color", "colour", "size"];
    let variants: Vec<String> = variants.iter().filter_map(|name| member(value, &[name])).collect();
    Product {
        id,
        name,
        variant: (!variants.is_empty()).then(|| variants.join(" ")),
        category: member(value, &["category"]),
        quantity: member(value, &["quantity", "qty"]),
        price: member(value, &["price", "unit_price"]),
    }
}

fn member_value(object: &Value, names: &[&str]) -> Option<Value> {
    let Value::Map(members) = object else { return None };
    let ranked =
        members.iter().filter(|(_, value)| *value != Value::Null).filter_map(|(name, value)| {
            let name = plain_name(name);
            Some((names.iter().position(|known| *known == name)?, value))
        });
    ranked.min().map(|(_, value)| value)
}

fn member(object: &Value, names: &[&str]) -> Option<String> {
    short(&member_value(object, names)?)
}

/// The words in a text, in an object with a text, or in the turns of a transcript.
fn spoken(value: &Value) -> String {
    match (value, member_value(value, WORDS)) {
        (Value::String(text), _) => text.clone(),
        (Value::List(turns), _) => turns.iter().map(|turn| spoken(&turn) + "\n").collect(),
        (_, Some(words)) => match member(value, SIDES) {
            Some(side) => format!("{side}: {}", spoken(&words)),
            None => spoken(&words),
        },
        (_, None) => short(value).unwrap_or_default(),
    }
}

pub(crate) fn short(value: &Value) -> Option<String> {
    let joined = |parts: &mut dyn Iterator<Item = String>| {
        parts.take(VALUE_CHARS_MAX).collect::<Vec<_>>().join(", ")
    };
    let text = match value {
        Value::Null => return None,
        Value::Bool(value) => value.to_string(),
        Value::Int(value) => value.to_string(),
        Value::Decimal(text) => text.clone(),
        Value::String(text) if text.contains(['<', '&', '\n']) => readable(text),
        Value::String(text) => text.trim().to_owned(),
        Value::List(items) => joined(&mut items.iter().filter_map(|item| short(&item))),
        Value::Map(members) => joined(
            &mut members.iter().filter_map(|(name, one)| Some(format!("{name} {}", short(&one)?))),
        ),
    };
    (!text.is_empty()).then(|| clipped(text, VALUE_CHARS_MAX))
}
