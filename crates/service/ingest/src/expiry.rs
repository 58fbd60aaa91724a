//! The effect of retention on one interaction. Ingest and the sweep use the same rule.

use std::collections::BTreeMap;

use acquaint_access::Workspace;
use acquaint_api::imports::SNAPSHOT_MEMBER;
use acquaint_profile::reading::{ACCOUNT_IDS, ACCOUNT_IN_CONTEXT, LIST_NAMES, Reading, Role};
use acquaint_profile::rollup::LastAlias;
use acquaint_profile::{Browser, FactEvent, Flags, Interaction, Kind, Value};
use acquaint_storage::row::RetentionRow;

/// The properties of the events that state a preference or a consent.
const STATED: [&str; 9] = [
    "topic",
    "scope",
    "value",
    "confidence",
    "several",
    "removed",
    "purpose",
    "granted",
    "expires_at",
];

/// Whether an interaction is older than its period.
pub fn is_expired(
    workspace: &Workspace,
    retention: &RetentionRow,
    interaction: &Interaction,
) -> bool {
    let is_before = |days| interaction.time < retention.horizon(days);
    let (as_order, as_other) =
        (is_before(retention.orders_days), is_before(retention.interactions_days));
    if as_order == as_other {
        return as_order;
    }
    if is_about_order(workspace, interaction) { as_order } else { as_other }
}

/// Whether an interaction has the period of orders.
pub fn is_about_order(workspace: &Workspace, interaction: &Interaction) -> bool {
    let role = Reading::of(interaction, &workspace.story.aliases).role;
    matches!(role, Role::Order(_)) || interaction.is_purchase()
}

/// Removes all but the identifiers and the statements: traits, preferences, consents, an opt-out, a
/// group, a removal from one, or an alias. Returns whether there are statements. A second call
/// changes nothing.
pub fn reduce(workspace: &Workspace, interaction: &mut Interaction) -> bool {
    // In a reduced message, the traits of the context count as cached.
    if interaction.states_in_context()
        && let Some(Value::Map(stated)) = interaction.context.remove("traits")
    {
        interaction.traits = stated.unpack();
    }
    let is_stated = interaction.fact_event().is_some_and(FactEvent::is_statement);
    let aliases = &workspace.story.aliases;
    let is_opt_out = interaction.tracked_event().is_some_and(|event| aliases.is_opt_out(event));
    let is_removal = interaction.tracked_event().is_some_and(|event| aliases.is_removal(event));
    interaction.properties.retain(|name, _| {
        is_stated && STATED.contains(&name.as_str())
            || is_opt_out && LIST_NAMES.contains(&&*aliases.property(name))
            || is_removal && ACCOUNT_IDS.contains(&&*aliases.property(name))
    });
    let keeps_event = is_stated || is_opt_out || is_removal;
    if !keeps_event && !matches!(interaction.kind, Kind::Group | Kind::Alias) {
        (interaction.kind, interaction.event) = (Kind::Identify, None);
    }
    let has_members =
        |value: &Value| matches!(value, Value::Map(map) if map.iter().next().is_some());
    interaction.set_annotation(None);
    let import_mark = interaction.import_mark();
    let is_alias = interaction.kind == Kind::Alias;
    let context = &mut interaction.context;
    // Without it, a snapshot could no longer clear the traits that stay.
    let snapshot = context.remove_entry(SNAPSHOT_MEMBER);
    let categories = context.get("consent").and_then(|consent| consent.get("categoryPreferences"));
    context.retain(|name, value| {
        name == "traits" && has_members(value)
            || name == Browser::MEMBER
            || is_alias && name == LastAlias::PREVIOUS_MEMBER
            || is_removal && name == ACCOUNT_IN_CONTEXT
    });
    if let Some(categories) = categories.filter(has_members) {
        let consent = BTreeMap::from([("categoryPreferences".to_owned(), categories)]);
        context.insert("consent".to_owned(), Value::Map(consent.into()));
    }
    let has_context = !context.is_empty();
    context.extend(snapshot);
    interaction.set_import_mark(&import_mark);
    interaction.flags |= Flags::REDUCED;
    interaction.kind != Kind::Identify || !interaction.traits.is_empty() || has_context
}
