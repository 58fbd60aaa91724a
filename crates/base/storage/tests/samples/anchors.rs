//! The rows and the commands of the anchors groups, and their outcomes.

use std::collections::BTreeMap;

use acquaint_identity::FactId;
use acquaint_profile::reading::{Fingerprint, Reading, ThingEntry, Tie};
use acquaint_profile::rollup::Consent;
use acquaint_profile::{
    Annotation, IdentifierId, Inference, Kind, Rollup, Thousandths, Timestamp, Trust, Value,
};
use acquaint_storage::command::*;
use acquaint_storage::row::*;
use acquaint_storage::{Key, MessageHash, Slot, SlotMap};
use serde_json::json;

use super::settings::reading;
use super::{POSITION, ROW, STRAND, TIME, WORKSPACE};
use crate::frozen::Frozen;

const ANCHOR: IdentifierId = IdentifierId([0x11; 16]);
const PLACE: StrandPlace = StrandPlace { anchor: ANCHOR, strand: STRAND };
const FACT: FactId = FactId([0xFA; 16]);

pub(crate) fn add_to(frozen: &mut Frozen) {
    let mut imported = super::identified();
    imported.set_import_run(Some(0xC0FF_EE00_C0DE));
    let revoked = InteractionRow { interaction: imported, revoked_by: [FACT].into(), ..stored() };
    frozen.add([("track", stored()), ("identify", revoked)]);
    frozen.add([("seen", SeenRow { strand: STRAND, reused: true, time: TIME, row: ROW })]);
    let sources = BTreeMap::from([("web-key".to_owned(), super::evidence())]);
    frozen.add([("known", StrandRow { sources, last_outbox: Some(POSITION) })]);
    frozen.add([("index", StrandInteractionRow)]);
    let fingerprint = Fingerprint { event: [0xE1; 4], message: Some([0xE2; 4]) };
    let entry = ThingEntry { name: "order/shop/1001".to_owned(), tie: Tie::Places, fingerprint };
    frozen.add([("index", NotableRow { things: vec![entry] })]);
    frozen.add([("index", OfThingRow(fingerprint))]);
    let causes = Causes::LIVE.with(Causes::IMPORT);
    let row = OutboxRow { workspace: WORKSPACE, evidence: super::evidence(), causes };
    frozen.add([("outbox", OutboxRecord(vec![(POSITION, row)]))]);
    frozen.add([("small", crate::anchor::sample_head())]);
    frozen.add([("position", POSITION)]);
    frozen.add([("bytes", StoredBytesRow { bytes: 1 << 33 })]);
    frozen.add([("rules", reading())]);
    frozen.add([("fence", fence())]);
    frozen.add([("refolds", refolds())]);
    frozen.add(rollups().map(|(name, rollup)| (name, RollupRow::new(rollup, true))));
    let mut day = super::rollup();
    day.consents.entries.first_entry().unwrap().get_mut().value = Consent::Doubtful(Some(TIME));
    let last = Some((TIME, ROW, STRAND));
    frozen
        .add([("sums", RefoldSumsRow { last, total: (super::rollup(), true), day: (day, false) })]);
    frozen.add(commands());
    frozen.add(outcomes());
}

pub(crate) fn message(causes: Causes) -> IngestMessage {
    IngestMessage {
        interaction: super::tracked(),
        by_day: true,
        strand: STRAND,
        anchor: ANCHOR,
        identifiers: super::evidence().identifiers,
        contribution: super::contribution(),
        causes,
    }
}

pub(crate) fn annotation() -> Annotation {
    let inference = Inference {
        sentiment: Some(Thousandths(-500)),
        emotion: Some("angry".into()),
        topic: Some("delivery".into()),
        leaving: true,
    };
    let source = Annotation::source_of("small");
    Annotation { source, received: Timestamp(7), is_history: true, is_revoked: true, inference }
}

/// Rollups with the parts that a sum of plain interactions lacks.
pub(crate) fn rollups() -> [(&'static str, Rollup); 4] {
    let rules = reading();
    let properties = json!({"no": 7, "total": "5 EUR", "products": [{"sku": "k", "price": 5}]});
    let order = super::interaction(Kind::Track, "Sale", "{}", &properties.to_string());
    let story = Rollup::of(&order).with_story(&Reading::of(&order, &rules.aliases));

    let mut banner = super::tracked();
    banner.trust = Trust::Public;
    let context = json!({"consent": {"categoryPreferences": {"ads": false, "analytics": true}}});
    banner.context = Value::map_from_json("", context).unwrap();
    let decisions = Rollup::of(&banner).with_decisions(&banner);

    let mut ranked = Rollup::of(&super::identified());
    ranked.apply_trait_rules(&rules.trait_rules);
    [("sum", super::rollup()), ("story", story), ("decisions", decisions), ("ranked", ranked)]
}

fn stored() -> InteractionRow {
    InteractionRow {
        interaction: super::tracked(),
        strand: STRAND,
        contribution: super::contribution(),
        revoked_by: [].into(),
    }
}

fn fence() -> FenceRow {
    let mark = Tombstone { time: TIME, suppressions: 2, is_device: true };
    FenceRow([((WORKSPACE, ANCHOR), (300, mark))].into())
}

fn scope() -> RevokedScope {
    RevokedScope::Statements("bot".to_owned())
}

fn refolds() -> RefoldsRow {
    let selections = [
        Selection::Source(RevokedScope::OptOuts { source: "bot".to_owned(), from: TIME, to: TIME }),
        Selection::Stories,
        Selection::RevisedAnchor,
        Selection::RevisedStrand(STRAND, [("web".to_owned(), super::evidence())].into()),
        Selection::OptOuts,
        Selection::Annotations(scope()),
        Selection::Held(Hold { renewed: Some(TIME), strands: [STRAND].into() }),
    ];
    let sweeps = selections.map(|selection| Sweep {
        workspace: WORKSPACE,
        selection,
        slot: 300,
        after: Some(vec![1, 2]),
        anchor: Some(ANCHOR),
    });
    let revocation = Revocation { facts: [FACT].into(), interactions: 300, refusals: 2 };
    let revoked = [(WORKSPACE, [(scope(), revocation)].into())].into();
    RefoldsRow { revoked, sweeps: sweeps.into() }
}

pub(crate) fn commands() -> Vec<(&'static str, AnchorsCommand)> {
    let workspace = WORKSPACE;
    let revoke = RevokeMessage {
        workspace: WORKSPACE,
        anchor: ANCHOR,
        strand: STRAND,
        message: MessageHash([0xB2; 16]),
        fact: FACT,
        revoked: true,
    };
    let reemit = ReemitStrands {
        workspace: WORKSPACE,
        first: Slot::new(0x0400).unwrap(),
        last: Slot::new(0x07FF).unwrap(),
        after: Some(PLACE),
    };
    let batch = IngestBatch { workspace, messages: vec![message(Causes::LIVE)] };
    let statements = RevokeStatements { workspace, scope: scope(), fact: FACT, revoked: true };
    let edits = [
        Edit::Erase,
        Edit::Expire,
        Edit::Replace(Box::new(stored())),
        Edit::Withdraw,
        Edit::Unmark(7),
    ];
    let revisions = edits.map(|edit| Revision { anchor: ANCHOR, time: TIME, row: ROW, edit });
    let revise = Revise { workspace, revisions: revisions.into(), retracted: vec![PLACE] };
    let slot = Slot::of(&ANCHOR);
    let key = Key::Interaction { slot, workspace, anchor: ANCHOR, time: TIME, row: ROW };
    let annotations = vec![(Original::of(&key, &super::tracked()).unwrap(), annotation())];
    let hold = |change| AnchorsCommand::Hold(ChangeHold { workspace, anchor: ANCHOR, change });
    vec![
        ("ingest", AnchorsCommand::Ingest(vec![batch])),
        ("trim-outbox", AnchorsCommand::TrimOutbox { applied: POSITION }),
        ("revoke", AnchorsCommand::Revoke(revoke)),
        ("reemit", AnchorsCommand::Reemit(reemit)),
        ("set-slots", AnchorsCommand::SetSlots(SlotMap::new(16))),
        ("refold", AnchorsCommand::Refold(Some(statements))),
        ("set-reading", AnchorsCommand::SetReading { workspace, rules: reading() }),
        ("fence", AnchorsCommand::Fence(fence())),
        ("revise", AnchorsCommand::Revise(revise)),
        ("annotate", AnchorsCommand::Annotate(Annotate { workspace, annotations })),
        ("hold", hold(HoldChange::Begin(TIME))),
        ("vacate", hold(HoldChange::Vacate)),
        ("release", hold(HoldChange::Release)),
        ("release-vacated", hold(HoldChange::ReleaseVacated)),
    ]
}

fn outcomes() -> Vec<(&'static str, AnchorsOutcome)> {
    let outbox = Some(POSITION);
    let message = MessageOutcome { duplicate: true, id_reused: false, kept_apart: true, outbox };
    let refused = AnchorsOutcome::NotRevoked(NotRevoked::TooManyFacts);
    let reemitted = AnchorsOutcome::Reemitted { strands: 1_000, outbox, next: Some(PLACE) };
    vec![
        ("ingested", AnchorsOutcome::Ingested(vec![MessageOutcome::default(), message])),
        ("trimmed", AnchorsOutcome::Trimmed),
        ("revoked", AnchorsOutcome::Revoked { outbox }),
        ("not-revoked", refused),
        ("reemitted", reemitted),
        ("slots-set", AnchorsOutcome::SlotsSet),
        ("not-owner", AnchorsOutcome::NotOwner { version: 300 }),
        ("refolded", AnchorsOutcome::Refolded),
        ("too-many", AnchorsOutcome::TooManyRevocations),
        ("fenced", AnchorsOutcome::Fenced),
        ("annotated", AnchorsOutcome::Annotated(2)),
    ]
}
