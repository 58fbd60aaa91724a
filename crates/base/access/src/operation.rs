//! An action with its objects.

use std::collections::BTreeSet;

use acquaint_profile::IdentifierId;
use acquaint_storage::AuditClass;
use acquaint_storage::command::AuditRecord;
use acquaint_storage::row::{ALL_CUSTOMERS, AuditRow};
use rand::RngExt;

use crate::action::Action;
use crate::caller::Caller;
use crate::clock::now;

/// The longest id of an object in a record.
const OBJECT_CHARACTERS_MAX: usize = 200;

/// An action, and the objects and customers that it concerns.
#[derive(Clone, Debug)]
pub struct Operation {
    /// The action.
    pub action: Action,
    object: String,
    customers: BTreeSet<IdentifierId>,
}

impl From<Action> for Operation {
    fn from(action: Action) -> Self {
        Self { action, object: String::new(), customers: BTreeSet::new() }
    }
}

impl Action {
    /// The action on the fact, access key, node or other object with this id.
    pub fn on(self, object: &str) -> Operation {
        let object = object.chars().take(OBJECT_CHARACTERS_MAX).collect();
        Operation { object, ..self.into() }
    }
}

impl Operation {
    /// The operation on this object, unless it has one.
    pub fn or_on(self, object: &str) -> Self {
        if !self.object.is_empty() {
            return self;
        }
        Self { customers: self.customers, ..self.action.on(object) }
    }

    /// The operation on these customers.
    pub fn about(self, customers: impl IntoIterator<Item = IdentifierId>) -> Self {
        Self { customers: customers.into_iter().collect(), ..self }
    }

    /// The record of the operation, whose outcome is unknown.
    pub fn into_record(self, caller: &Caller, class: AuditClass) -> AuditRecord {
        let Self { action, object, mut customers } = self;
        // No use case of such a token has an object of its own.
        let object = caller.confinement.as_ref().map_or(object, |own| own.token_id.clone());
        if customers.is_empty() && action.concerns_all_customers() {
            customers.insert(ALL_CUSTOMERS);
        }
        AuditRecord {
            workspace: caller.workspace,
            class,
            time: now(),
            id: rand::rng().random(),
            row: AuditRow {
                source: caller.source.clone(),
                surface: caller.surface.as_str().to_owned(),
                action: action.as_str().to_owned(),
                object,
                customers,
                reason: caller.reason.clone(),
                ..AuditRow::default()
            },
        }
    }
}
