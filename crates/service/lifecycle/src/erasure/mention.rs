//! Takes the identifiers of an erased person out of another customer's message. Otherwise they
//! would join that customer.

use std::collections::BTreeMap;

use acquaint_access::Workspace;
use acquaint_profile::{
    Identifier, IdentifierId, Identifiers, MessageId, Strength, Value, strand_id,
};
use acquaint_storage::command::IngestMessage;
use acquaint_storage::row::InteractionRow;

/// The length from which on a value is also replaced within longer texts. A shorter one, such as
/// the login `42`, occurs by chance.
const DISTINCTIVE_BYTES: usize = 6;
const ERASED: &str = "[erased]";

/// The message without these identifiers and all equal values. `None` if it has no others.
pub(super) fn without(
    workspace: &Workspace,
    row: &InteractionRow,
    erased: &[&Identifier],
) -> Option<IngestMessage> {
    let mut interaction = row.interaction.clone();
    let others = interaction.identifiers.iter().filter(|one| !erased.contains(one)).cloned();
    interaction.identifiers = Identifiers::new(&workspace.namespaces, others.collect()).ok()?;
    let filter = Filter { workspace, erased };
    for map in [&mut interaction.traits, &mut interaction.properties, &mut interaction.context] {
        *map = filter.map(std::mem::take(map));
    }
    interaction.event = interaction.event.map(|event| filter.text(event));
    let id = interaction.message_id.as_str();
    if filter.text(id.to_owned()) != id {
        interaction.message_id = MessageId::derived(workspace.secret.pseudonym(id).as_bytes());
    }
    let identifiers = workspace.evidence_identifiers(&interaction);
    let ids: Vec<_> = identifiers.iter().map(|one| IdentifierId(one.id.0)).collect();
    Some(IngestMessage {
        by_day: has_weak_anchor(workspace, &interaction.identifiers),
        strand: strand_id(&ids, interaction.trust, interaction.is_from_mail()),
        anchor: *ids.first()?,
        identifiers,
        contribution: row.contribution.clone(),
        interaction,
    })
}

pub(super) fn has_weak_anchor(workspace: &Workspace, identifiers: &Identifiers) -> bool {
    let spec = workspace.namespaces.get(identifiers.anchor().namespace.as_str());
    spec.is_some_and(|(_, spec)| spec.strength == Strength::Weak)
}

struct Filter<'a> {
    workspace: &'a Workspace,
    erased: &'a [&'a Identifier],
}

impl Filter<'_> {
    fn map(&self, map: BTreeMap<String, Value>) -> BTreeMap<String, Value> {
        map.into_iter()
            .filter_map(|(name, value)| Some((self.text(name), self.value(value)?)))
            .collect()
    }

    fn value(&self, value: Value) -> Option<Value> {
        match value {
            Value::String(text) => self.field(text).map(|text| Value::String(self.text(text))),
            Value::Int(number) if number.to_string().len() >= DISTINCTIVE_BYTES => {
                self.field(number.to_string()).map(|_| value)
            }
            Value::List(list) => {
                Some(Value::List(list.iter().filter_map(|item| self.value(item)).collect()))
            }
            Value::Map(map) => Some(Value::Map(self.map(map.unpack()).into())),
            other => Some(other),
        }
    }

    /// A text without the values that ingest reads as an erased identifier, in any spelling. `None`
    /// if it is one such value.
    fn field(&self, mut text: String) -> Option<String> {
        let Workspace { namespaces, region, .. } = self.workspace;
        for erased in self.erased {
            let Some((_, spec)) = namespaces.get(erased.namespace.as_str()) else { continue };
            for raw in Identifier::values(spec, &text) {
                let key = Identifier::parse(spec, &raw).map(|one| one.matching_key(spec, region));
                if key.is_ok_and(|key| key == erased.matching_key(spec, region)) {
                    text = (raw.trim() != text.trim()).then(|| text.replace(&raw, ERASED))?;
                }
            }
        }
        Some(text)
    }

    /// Replaces the identifiers within a text, in any letter case.
    fn text(&self, mut text: String) -> String {
        for erased in self.erased.iter().filter(|one| one.value.len() >= DISTINCTIVE_BYTES) {
            let (lower, value) = (text.to_ascii_lowercase(), erased.value.to_ascii_lowercase());
            for (start, found) in lower.rmatch_indices(&value) {
                text.replace_range(start..start + found.len(), ERASED);
            }
        }
        text
    }
}
