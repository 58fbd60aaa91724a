//! The holders of things, by which a message without a customer finds those to evaluate.
//!
//! | key, after its letter and the workspace | value |
//! |---|---|
//! | `i` anchor of a thing, profile id | nothing |
//! | `j` profile id, anchor of a thing | nothing |
//!
//! Only a workspace with such messages has these rows.

use std::collections::BTreeSet;

use acquaint_error::Error;
use acquaint_identity::IdentifierId;

use crate::customers::{Rows, flow};
use crate::{Write, damaged};

const BY_THING: u8 = b'i';
const BY_HOLDER: u8 = b'j';

impl Rows<'_> {
    /// The first profile ids that hold a thing.
    pub fn holders(
        &self,
        thing: IdentifierId,
        max: usize,
    ) -> Result<BTreeSet<IdentifierId>, Error> {
        self.partners(BY_THING, thing, max)
    }

    /// The writes after which a profile id holds exactly these things.
    pub fn hold(
        &self,
        id: IdentifierId,
        things: &BTreeSet<IdentifierId>,
    ) -> Result<Vec<Write>, Error> {
        let (stored, mut writes) = (self.partners(BY_HOLDER, id, usize::MAX)?, Vec::new());
        for thing in stored.symmetric_difference(things) {
            let value = things.contains(thing).then(Vec::new);
            writes.push((self.key(BY_THING, &[thing.0, id.0].concat()), value.clone()));
            writes.push((self.key(BY_HOLDER, &[id.0, thing.0].concat()), value));
        }
        Ok(writes)
    }

    fn partners(
        &self,
        table: u8,
        id: IdentifierId,
        max: usize,
    ) -> Result<BTreeSet<IdentifierId>, Error> {
        let mut found = BTreeSet::new();
        self.view.for_each(&self.key(table, &id.0), &[], |key, _| {
            found.insert(IdentifierId(key.try_into().map_err(damaged)?));
            Ok::<_, Error>(flow(found.len() < max))
        })?;
        Ok(found)
    }
}
