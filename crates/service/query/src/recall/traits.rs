//! The changes of traits, replayed from stored messages by the rules of a profile.
//!
//! - A repeated value is no change.
//! - A public key changes nothing that a server has stated before.
//! - A statement that the rule for its trait rejects is no change.

use std::collections::{BTreeMap, VecDeque};

use acquaint_access::Disclosed;
use acquaint_api::ProfileKey;
use acquaint_api::profiles::{Section, TraitChangeBody, TraitHistoryBody};
use acquaint_customer_view::{Part, ReadContext, TimelineOptions, profile_id, unwritten};
use acquaint_error::Error;
use acquaint_profile::rollup::{
    Entry, StatementKey, TRAITS_MAX, TraitRules, same_trait, standard_trait,
};
use acquaint_profile::{
    AsJson, Flags, Interaction, Kind, MessageId, Rollup, Sequence, Timestamp, Value,
};
use bytes::Bytes;

use super::window::{BUDGET, Window};
use crate::parsed::page_weight;
use crate::render;

/// The latest changes of one trait that a replay keeps, and those in one response.
const CHANGES_MAX: usize = 1_000;
/// The changes from which a replay keeps few of each trait, and this number.
const KEPT_MAX: usize = 10_000;
const FEW_CHANGES: usize = 8;
/// The names that a replay follows. Public keys have half of them.
const NAMES_MAX: usize = 8 * TRAITS_MAX;
/// The name in `truncated` if retention has removed statements.
pub(super) const RETENTION: &str = "retention";

/// A change, with its name and its values as the caller sees them.
pub(super) struct Change {
    pub(super) name: String,
    pub(super) entry: Entry<Value>,
    pub(super) before: Option<Value>,
    shows_message: bool,
    is_reduced: bool,
}

/// The changes of a window, latest first.
#[derive(Default)]
pub(super) struct Replay {
    pub(super) changes: Vec<Change>,
    /// Whether a limit has left some out.
    pub(super) truncated: bool,
}

/// The rows of a window that state traits.
#[derive(Default)]
pub(super) struct Statements {
    rows: Vec<(Timestamp, Sequence, MessageId, usize)>,
    /// Whether retention has reduced a row. It then has removed the equal ones before it.
    has_reduced: bool,
}

/// A trait during a replay.
struct Followed {
    /// The statement in force, as it was sent.
    held: Option<Entry<Value>>,
    shown: Value,
    is_trusted: bool,
    changes: VecDeque<Change>,
}

impl Followed {
    const UNKNOWN: Self =
        Self { held: None, shown: Value::Null, is_trusted: false, changes: VecDeque::new() };

    /// Whether a statement comes into force.
    fn yields_to(&self, key: &StatementKey<String>, entry: &Entry<Value>) -> bool {
        let is_trusted = !key.public;
        if is_trusted != self.is_trusted {
            return is_trusted;
        }
        self.held.as_ref().is_none_or(|held| entry.outranks(held))
    }

    /// Takes the next statement, and returns its change.
    fn take(
        &mut self,
        key: &StatementKey<String>,
        entry: Entry<Value>,
        disclosed: &Disclosed<'_>,
        interaction: &Interaction,
    ) -> Option<Change> {
        if !self.yields_to(key, &entry) {
            return None;
        }
        self.is_trusted = !key.public;
        let replaced = self.held.take().map_or(Value::Null, |held| held.value);
        let entry = self.held.insert(entry);
        if entry.value == replaced {
            return None;
        }
        let disclosed = disclosed.within(interaction);
        let value = disclosed.value(&key.subject, &entry.value).into_value().into_owned();
        let before = std::mem::replace(&mut self.shown, value.clone());
        Some(Change {
            name: disclosed.text(&key.subject).into_owned(),
            entry: Entry { value, ..entry.clone() },
            before: Some(before).filter(|before| *before != Value::Null),
            shows_message: disclosed.shows(interaction),
            is_reduced: interaction.flags.contains(Flags::REDUCED),
        })
    }
}

impl Statements {
    pub(super) fn of(window: &Window) -> Result<Self, Error> {
        let mut statements = Self::default();
        for row in 0..window.len() {
            statements.note(row, &window.interaction(row)?);
        }
        Ok(statements)
    }

    pub(super) fn note(&mut self, row: usize, interaction: &Interaction) {
        self.has_reduced |= interaction.flags.contains(Flags::REDUCED);
        if has_traits(interaction) {
            let id = interaction.message_id.clone();
            self.rows.push((interaction.time, interaction.sequence, id, row));
        }
    }

    /// The wanted changes of the visible traits.
    pub(super) fn replay(
        mut self,
        window: &Window,
        disclosed: &Disclosed<'_>,
        rules: &TraitRules,
        is_wanted: impl Fn(&Change) -> bool,
    ) -> Result<Replay, Error> {
        let Some(visible) = disclosed.names(Section::Traits) else { return Ok(Replay::default()) };
        let mut traits: BTreeMap<String, Followed> = BTreeMap::new();
        let (mut wanted, mut truncated) = (0, false);
        self.rows.sort_unstable();
        for (.., row) in self.rows {
            let interaction = window.interaction(row)?;
            let mut rollup = Rollup::of(&interaction);
            rollup.apply_trait_rules(rules);
            let stated = rollup.traits.entries.into_iter();
            for (key, entry) in stated.filter(|(key, _)| visible.include(&key.subject)) {
                let names_max = if key.public { NAMES_MAX / 2 } else { NAMES_MAX };
                let name = standard_trait(&key.subject).unwrap_or(&key.subject);
                if traits.len() >= names_max && !traits.contains_key(name) {
                    truncated = true;
                    continue;
                }
                let followed = traits.entry(name.to_owned()).or_insert(Followed::UNKNOWN);
                let change = followed.take(&key, entry, disclosed, &interaction);
                let Some(change) = change.filter(&is_wanted) else { continue };
                wanted += 1;
                if followed.changes.len()
                    >= if wanted > KEPT_MAX { FEW_CHANGES } else { CHANGES_MAX }
                {
                    followed.changes.pop_back();
                    truncated = true;
                }
                followed.changes.push_front(change);
            }
        }
        let mut changes = Vec::from_iter(traits.into_values().flat_map(|one| one.changes));
        changes.sort_by_key(|change| std::cmp::Reverse(change.entry.moment()));
        Ok(Replay { changes, truncated })
    }
}

pub(super) fn has_traits(interaction: &Interaction) -> bool {
    !interaction.traits.is_empty() && interaction.kind != Kind::Group
        || interaction.context.contains_key("traits")
}

/// The first changes, as many as a response has room for.
pub(super) fn bodies(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    changes: &[Change],
) -> Vec<TraitChangeBody> {
    let weight = |value| page_weight(&serde_json::to_vec(&AsJson(value)).unwrap_or_default());
    let (mut bodies, mut bytes) = (Vec::new(), 0);
    for Change { name, entry, before, shows_message, is_reduced } in
        changes.iter().take(CHANGES_MAX)
    {
        bodies.push(TraitChangeBody {
            name: name.clone(),
            value: entry.value.to_json(),
            before: before.as_ref().map(Value::to_json),
            time: entry.time.to_string(),
            reduced: *is_reduced,
            source: entry.source.clone(),
            message_id: shows_message
                .then(|| disclosed.message_id(entry.message_id.as_str()).into()),
        });
        bytes += weight(&entry.value) + before.as_ref().map_or(0, weight);
        if bytes >= context.part_bytes_max / 2 {
            break;
        }
    }
    bodies
}

/// The history of a trait as JSON.
pub(super) fn history(
    context: &ReadContext<'_>,
    key: &ProfileKey,
    name: &str,
    to: Option<Timestamp>,
) -> Result<Bytes, Error> {
    let view = context.profile(key)?;
    let folded = context.fold(&view)?;
    let disclosed = context.disclosed_of(&view, &folded);
    let mut body = TraitHistoryBody {
        id: profile_id(view.canonical),
        withheld: disclosed.withheld(|section| section == Section::Traits, false),
        pending: view.pending,
        own_messages_only: context.is_own_only(&view),
        claims: context.claim_ids(&view),
        ..TraitHistoryBody::default()
    };
    if disclosed.names(Section::Traits).is_some_and(|names| names.include(name)) {
        let parts = context.extent(&view)?;
        let is_expired = to.map_or(Ok(false), |to| has_expired(context, &parts, to))?;
        let period = TimelineOptions { to, ..TimelineOptions::default() };
        let window = Window::read(context, &parts, &period)?;
        let statements = Statements::of(&window)?;
        let has_reduced = is_expired || statements.has_reduced;
        let rules = &context.workspace.trait_rules;
        let mut replay = statements
            .replay(&window, &disclosed, rules, |change| same_trait(&change.name, name))?;
        let current = folded.profile.traits().find(|(own, _)| disclosed.text(own) == name);
        if let Some((own, entry)) = current.filter(|_| window.truncated)
            && entry.time < window.position(window.len() - 1).0
        {
            // No statement in the window has had an effect.
            let value = disclosed.value(own, &entry.value).into_value().into_owned();
            let entry = Entry { value, ..entry.clone() };
            replay.changes = vec![Change {
                name: name.into(),
                entry,
                before: None,
                shows_message: false,
                is_reduced: false,
            }];
        }
        body.rule = render::trait_rules::of_trait(context.workspace, name);
        body.history = bodies(context, &disclosed, &replay.changes);
        let is_cut = replay.truncated || body.history.len() < replay.changes.len();
        body.truncated
            .extend((is_cut || window.truncated || view.truncated).then(|| BUDGET.into()));
        body.truncated.extend(has_reduced.then(|| RETENTION.into()));
    }
    Ok(serde_json::to_vec(&body).map_err(unwritten)?.into())
}

/// Whether retention can have removed a statement of this time, also under an earlier policy.
pub(super) fn has_expired(
    context: &ReadContext<'_>,
    parts: &[Part],
    at: Timestamp,
) -> Result<bool, Error> {
    let Some(retention) = &context.workspace.retention else { return Ok(false) };
    if at < retention.horizon(retention.interactions_days) {
        return Ok(true);
    }
    let later = TimelineOptions { from: Some(at), ..TimelineOptions::default() };
    let window = Window::read(context, parts, &later)?;
    Ok(window.truncated || Statements::of(&window)?.has_reduced)
}
