//! The statements that keep the opt-outs of a deleted message in force.
//!
//! - Each has one identifier, so it links nothing. Any identifier of the message can be the wrong
//!   one, so each gets a statement. A device gets one only as the anchor: it changes hands.
//! - Its id follows from the message, so a repeated step adds none.
//! - It has the mark of the run, by which it is listed.

use std::collections::BTreeMap;

use acquaint_api::imports::{ImportRun, KeptRefusalBody};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::{Flags, Identifier, Identifiers, Interaction, Kind, MessageId, Value};
use acquaint_replica::rollups::rollup_in;

/// The statements for the opt-outs of a message.
pub(super) fn statements(
    context: &ReadContext<'_>,
    run: ImportRun,
    message: &Interaction,
) -> Result<Vec<Interaction>, Error> {
    let is_receiver = |one: &&Identifier| {
        *one == message.identifiers.anchor()
            || context.place_in_graph(one).is_some_and(|(rank, _)| !context.is_device(rank))
    };
    let mut statements = Vec::new();
    for purpose in rollup_in(context.workspace, message).refused() {
        for receiver in message.identifiers.iter().filter(is_receiver) {
            let alone = Identifiers::new(&context.workspace.namespaces, vec![receiver.clone()]);
            let alone = alone.map_err(|error| {
                Error::Inconsistent(format!("cannot use a stored identifier: {error}"))
            })?;
            statements.push(statement(run, message, purpose, alone));
        }
    }
    Ok(statements)
}

fn statement(
    run: ImportRun,
    message: &Interaction,
    purpose: &str,
    identifiers: Identifiers,
) -> Interaction {
    let origin = format!("{run}\n{}\n{}\n{purpose}", message.message_id, message.time);
    // Under its anchor, it takes the place of the message, which holds for all customers there.
    let is_for_all =
        identifiers.anchor() == message.identifiers.anchor() && !message.is_opt_out_copy();
    let prefix = if is_for_all { MessageId::ADDRESS_COPY } else { MessageId::COPY };
    let mut statement = Interaction {
        message_id: MessageId::derived_as(prefix, origin.as_bytes()),
        kind: Kind::Track,
        event: Some("Consent Updated".to_owned()),
        channel: message.channel.clone(),
        time: message.time,
        sequence: message.sequence,
        received: message.received,
        identifiers,
        traits: BTreeMap::new(),
        properties: properties(purpose),
        context: BTreeMap::new(),
        source: message.source.clone(),
        trust: message.trust,
        flags: Flags::NONE,
    };
    statement.set_import_run(Some(run.number()));
    statement
}

fn properties(purpose: &str) -> BTreeMap<String, Value> {
    BTreeMap::from([
        ("purpose".to_owned(), Value::String(purpose.to_owned())),
        ("granted".to_owned(), Value::Bool(false)),
    ])
}

/// The opt-out of such a statement. The copy that ingest makes for a customer of a shared address
/// is one too.
pub(super) fn kept(interaction: &Interaction) -> Option<KeptRefusalBody> {
    let purpose = interaction.properties.get("purpose")?.as_str()?;
    let is_statement = interaction.message_id.is(MessageId::COPY)
        && interaction.is_refusal()
        && interaction.identifiers.len() == 1
        && interaction.properties == properties(purpose)
        && interaction.traits.is_empty()
        && interaction.sent_context().next().is_none();
    is_statement.then(|| KeptRefusalBody {
        key: Some(interaction.identifiers.anchor().to_string()),
        purpose: purpose.to_owned(),
        time: interaction.time.to_string(),
    })
}
