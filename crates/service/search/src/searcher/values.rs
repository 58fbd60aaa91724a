//! The values of a found profile, with their terms.

use std::cell::OnceCell;

use super::ranking::Kind;
use crate::index::{ValueTerm, value_terms};
use crate::{Field, ProfileDocument, Visibility};

/// A value of a text field.
pub(super) struct FieldValue<'d> {
    pub(super) field: Field<'d>,
    pub(super) text: &'d str,
    terms: OnceCell<Vec<ValueTerm>>,
}

impl FieldValue<'_> {
    /// The terms that the index has for the value. They are computed on first use, because most
    /// values are not needed.
    pub(super) fn terms(&self) -> &[ValueTerm] {
        self.terms.get_or_init(|| value_terms(self.field, self.text))
    }
}

/// The visible values of a profile, in descending order of the weight of their fields.
pub(super) struct Values<'d> {
    pub(super) document: &'d ProfileDocument,
    pub(super) all: Vec<FieldValue<'d>>,
}

impl<'d> Values<'d> {
    pub(super) fn of(document: &'d ProfileDocument, id: &'d str, visibility: &Visibility) -> Self {
        let visible = document.values(id).filter(|(field, _)| visibility.sees(*field));
        let value = |(field, text)| FieldValue { field, text, terms: OnceCell::new() };
        Self { document, all: visible.map(value).collect() }
    }
}

/// A part of a value that matches a part of a query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Found {
    /// The text in the query.
    pub(super) word: String,
    /// The index of the value in [`Values::all`].
    pub(super) value: usize,
    /// The place in the value, in bytes.
    pub(super) start: usize,
    pub(super) end: usize,
    pub(super) kind: Kind,
    pub(super) points: u64,
}
