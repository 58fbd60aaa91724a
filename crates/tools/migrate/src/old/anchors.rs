//! The primary data of an old anchors group: interactions, tombstones, the fence and the revoked
//! sources.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{Contribution, Day, EvidenceIdentifier, FactId};
use acquaint_profile::{IdentifierId, Interaction, StrandId, Timestamp, WorkspaceId};
use acquaint_storage::command::{AnchorsCommand, Annotate, RevokeMessage, RevokeStatements};
use acquaint_storage::row::{FenceRow, Revocation, SeenRow};
use acquaint_storage::{GroupId, MessageHash, SlotMap};
use serde::Deserialize;

use super::interaction::{OldContribution, OldInteraction, OldInteractionRow, OldRevise};
use super::keys::{self, Fields, Place};
use super::{OldStore, Release, first, value};
use crate::Error;

const COMMAND: &str = "command of an anchors group";

/// The variant of the command with messages.
const INGEST: u8 = 0;

/// The variants that set the rules of reading. The registry has the latest ones.
const READINGS: [u8; 4] = [7, 10, 11, 12];

/// The time in the dedup mark of an erased message.
const ERASED: Timestamp = Timestamp(0);

/// A stored or logged interaction.
#[derive(Debug)]
pub(crate) struct OldMessage {
    pub(crate) workspace: WorkspaceId,
    pub(crate) anchor: IdentifierId,
    pub(crate) strand: StrandId,
    pub(crate) interaction: Interaction,
    /// `None` in the first release, whose evidence had another form.
    pub(crate) contribution: Option<Contribution>,
    pub(crate) revoked_by: BTreeSet<FactId>,
}

/// The key of an interaction, the size of its row, and its content.
type StoredMessage = (Vec<u8>, usize, OldMessage);

/// The dedup mark of a message whose interaction is gone.
pub(crate) struct Tombstone {
    pub(crate) place: Place,
    pub(crate) message: MessageHash,
    pub(crate) row: SeenRow,
}

/// A source whose statements are revoked.
#[derive(Debug)]
pub(crate) struct RevokedSource {
    pub(crate) workspace: WorkspaceId,
    pub(crate) source: String,
    pub(crate) revocation: Revocation,
    /// Whether its sweep has ended, so that its counts are complete.
    pub(crate) is_swept: bool,
}

/// A command that can change primary data.
#[derive(Debug)]
pub(crate) enum OldAnchorsCommand {
    Ingest(Vec<OldMessage>),
    /// One that has the same meaning today.
    Living(AnchorsCommand),
}

/// An interaction, whether it has daily rollups, its strand, anchor and evidence.
type IngestMessage =
    (OldInteraction, bool, StrandId, IdentifierId, Vec<EvidenceIdentifier>, OldContribution);

/// A position in an outbox.
type Position = (u64, u32);

/// All commands. Those that set the rules of reading are never decoded.
#[derive(Deserialize)]
enum Command {
    Ingest(WorkspaceId, Vec<IngestMessage>),
    TrimOutbox { _applied: Position },
    TrimChanges { _through: Position },
    Revoke(RevokeMessage),
    Reemit { _page: (WorkspaceId, u16, u16, Option<(IdentifierId, StrandId)>) },
    SetSlots(SlotMap),
    Refold(Option<RevokeStatements>),
    IndexStories,
    Fence(FenceRow),
    Revise(OldRevise),
    ReadOptOuts,
    ReadByEdition,
    RankTraits,
    Annotate(Annotate),
    RevokeAnnotations(RevokeStatements),
    IngestEach(BTreeMap<WorkspaceId, Vec<IngestMessage>>),
}

/// Decodes a command. `None` if it changes only what is computed again.
pub(crate) fn command(release: Release, bytes: &[u8]) -> Result<Option<OldAnchorsCommand>, Error> {
    match (value::variant(COMMAND, bytes)?, release) {
        (INGEST, Release::First) => return first_ingest(bytes).map(Some),
        (variant, _) if READINGS.contains(&variant) => return Ok(None),
        _ => {}
    }
    Ok(Some(OldAnchorsCommand::Living(match value::command::<Command>(COMMAND, bytes)? {
        Command::Ingest(workspace, messages) => return Ok(Some(ingest([(workspace, messages)]))),
        Command::IngestEach(each) => return Ok(Some(ingest(each))),
        // It names an old strand. Its fact revokes the message at the end of the build.
        Command::Revoke(_) if release == Release::First => return Ok(None),
        Command::Revoke(message) => AnchorsCommand::Revoke(message),
        Command::SetSlots(map) => AnchorsCommand::SetSlots(map),
        Command::Refold(change) => AnchorsCommand::Refold(change),
        Command::RevokeAnnotations(change) => AnchorsCommand::Refold(Some(change)),
        Command::Fence(marks) => AnchorsCommand::Fence(marks),
        Command::Revise(revise) => AnchorsCommand::Revise(revise.into()),
        Command::Annotate(annotate) => AnchorsCommand::Annotate(annotate),
        Command::TrimOutbox { .. }
        | Command::TrimChanges { .. }
        | Command::Reemit { .. }
        | Command::IndexStories
        | Command::ReadOptOuts
        | Command::ReadByEdition
        | Command::RankTraits => return Ok(None),
    })))
}

fn ingest(each: impl IntoIterator<Item = (WorkspaceId, Vec<IngestMessage>)>) -> OldAnchorsCommand {
    let messages = each.into_iter().flat_map(|(workspace, messages)| {
        messages.into_iter().map(move |(interaction, _, strand, anchor, _, contribution)| {
            let interaction = interaction.into();
            let contribution = Some(contribution.living(&interaction));
            let revoked_by = BTreeSet::new();
            OldMessage { workspace, anchor, strand, interaction, contribution, revoked_by }
        })
    });
    OldAnchorsCommand::Ingest(messages.collect())
}

fn first_ingest(bytes: &[u8]) -> Result<OldAnchorsCommand, Error> {
    let (workspace, messages): (WorkspaceId, Vec<first::IngestMessage>) =
        value::fields(COMMAND, bytes)?;
    let messages = messages.into_iter().map(|(interaction, _, strand, anchor, _, testimony)| {
        let interaction = interaction.living(testimony);
        let revoked_by = BTreeSet::new();
        OldMessage { workspace, anchor, strand, interaction, contribution: None, revoked_by }
    });
    Ok(OldAnchorsCommand::Ingest(messages.collect()))
}

/// Decodes the row of an interaction.
pub(super) fn message(release: Release, place: Place, bytes: &[u8]) -> Result<OldMessage, Error> {
    const NAME: &str = "InteractionRow";
    let Place { workspace, anchor, .. } = place;
    if release == Release::First {
        let (interaction, strand, testimony, revoked_by): first::InteractionRow =
            value::decode(NAME, bytes)?;
        let interaction = interaction.living(testimony);
        let contribution = None;
        return Ok(OldMessage { workspace, anchor, strand, interaction, contribution, revoked_by });
    }
    let (interaction, strand, contribution, revoked_by): OldInteractionRow =
        value::decode(NAME, bytes)?;
    let interaction = interaction.into();
    let contribution = Some(contribution.living(&interaction));
    Ok(OldMessage { workspace, anchor, strand, interaction, contribution, revoked_by })
}

/// The names or birth dates of evidence, with their days.
type Traits = BTreeMap<String, BTreeSet<Day>>;

/// Evidence: its strand, source, revision, trust, anchor, identifiers, marks, days and traits.
type Evidence = (
    (StrandId, String, u32, acquaint_identity::Trust, IdentifierId, Vec<EvidenceIdentifier>),
    (bool, bool, BTreeSet<Day>, Traits, Traits),
);

#[derive(Deserialize)]
enum Selection {
    DoubtfulGrants,
    Source(String),
    Stories,
    RevisedAnchor,
    RevisedStrand { _strand: StrandId, _sums: BTreeMap<String, Evidence> },
    OptOuts,
    Annotations(String),
}

/// A workspace, the anchors to refold, and the progress.
type Sweep = (WorkspaceId, Selection, u16, Option<Vec<u8>>, Option<IdentifierId>);

/// Decodes the row of refolds. The build does the work of all other sweeps.
pub(super) fn revoked_sources(bytes: &[u8]) -> Result<Vec<RevokedSource>, Error> {
    let (revoked, sweeps): (BTreeMap<WorkspaceId, BTreeMap<String, Revocation>>, Vec<Sweep>) =
        value::decode("RefoldsRow", bytes)?;
    let mut all = Vec::new();
    for (workspace, sources) in revoked {
        for (source, revocation) in sources {
            let is_swept = !sweeps.iter().any(|(of, selection, ..)| match selection {
                Selection::Source(own) | Selection::Annotations(own) => {
                    *of == workspace && *own == source
                }
                _ => false,
            });
            all.push(RevokedSource { workspace, source, revocation, is_swept });
        }
    }
    Ok(all)
}

/// The start of the key of an interaction, which all those of its anchor share.
pub(crate) fn anchor_of(key: &[u8]) -> &[u8] {
    key.get(..keys::ANCHOR_BYTES).unwrap_or_default()
}

impl OldStore {
    /// The interactions of a slot after a key.
    pub(crate) fn interactions(
        &self,
        slot: u16,
        after: &[u8],
    ) -> Result<impl Iterator<Item = Result<StoredMessage, Error>> + use<'_>, Error> {
        let rows = self.history_rows(&keys::of_slot(slot, keys::INTERACTION), after)?;
        Ok(rows.map(|row| {
            let (key, row) = row?;
            let message = message(self.release(), keys::place(&key)?.0, &row)?;
            Ok((key, row.len(), message))
        }))
    }

    /// Calls `visit` with the tombstones of a slot. Of one message id, the first mark comes first.
    pub(crate) fn tombstones(
        &self,
        slot: u16,
        mut visit: impl FnMut(Tombstone) -> Result<(), Error>,
    ) -> Result<(), Error> {
        // The first release deletes no interaction, and its marks have another form.
        if self.is_first_release() {
            return Ok(());
        }
        self.dedup_marks(slot, |(key, row)| {
            let row: SeenRow = value::decode("SeenRow", &row)?;
            if row.time != ERASED {
                return Ok(());
            }
            let (place, rest) = keys::place(&key)?;
            // A message can have this time too.
            if self.history_row(&keys::of_interaction(&place, row.time, row.row))?.is_some() {
                return Ok(());
            }
            visit(Tombstone { place, message: MessageHash(Fields(rest).array()?), row })
        })
    }

    /// The slot map that a group has applied.
    pub(crate) fn slots(&self, group: GroupId) -> Result<Option<SlotMap>, Error> {
        let row = self.row(&keys::of_group(group, keys::SLOTS))?;
        row.map(|row| value::decode("SlotMap", &row)).transpose()
    }

    /// The latest marks of erased identifiers in a group.
    pub(crate) fn fence(&self, group: GroupId) -> Result<Option<FenceRow>, Error> {
        let row = self.row(&keys::of_group(group, keys::FENCE))?;
        row.map(|row| value::decode("FenceRow", &row)).transpose()
    }

    /// The sources whose statements a group has revoked.
    pub(crate) fn revoked_sources(&self, group: GroupId) -> Result<Vec<RevokedSource>, Error> {
        let row = self.row(&keys::of_group(group, keys::REFOLDS))?;
        row.map_or(Ok(Vec::new()), |row| revoked_sources(&row))
    }
}
