//! The profiles of an old identity graph, as the identifiers and strands that each had.
//!
//! ```text
//! row    group, g, workspace, epoch | table | vertex | rest
//! pack   group, g, workspace, epoch | vertex              from format 2 on: its small tables
//! ```
//!
//! The graph is no primary data. It is read only to find what an earlier release had joined.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{Class, FactId, KeyId, MemberRow, Placement, ProfileRow, Rank, Scope};
use acquaint_profile::{IdentifierId, StrandId, WorkspaceId};
use acquaint_storage::GroupId;

use super::files::OldRow;
use super::keys::{self, Fields};
use super::{OldStore, value};
use crate::Error;

const ROW: &str = "row of an identity graph";

/// The letters of the tables.
const VERTEX: u8 = b'd';
const PROFILE: u8 = b'h';
const MEMBER: u8 = b'i';

/// The strand in the key of a member that has all strands of its identifier.
const ALL_STRANDS: [u8; 16] = [0; 16];
/// The rows of one table of a vertex that are read. A customer has far fewer.
const ROWS_MAX: usize = 65_536;

/// The numbers of neighbours per namespace.
type Counts = BTreeMap<Rank, u32>;
/// The holders of a vertex, which end its row.
type Holders = BTreeMap<KeyId, Scope>;
/// The marks of a vertex: its traits, candidates, blocks, splits, facts, people and kiosks.
type Marks = (u32, u32, bool, u32, u32, BTreeSet<FactId>, BTreeSet<KeyId>, u32);

/// The row of a vertex: its rank, id and references, its neighbours, its marks, and the decisions.
type VertexRow = (
    (Rank, IdentifierId, u32, u32, u32),
    (Counts, Counts, Counts, Counts),
    Marks,
    (u32, Option<String>, u32, Class, Placement),
    Holders,
);

/// The same in release 25b63bb. Its classes and placements are the first ones of today.
type FirstVertexRow = ((Rank, IdentifierId, u32), Counts, Marks, (u32, Class, Placement), Holders);

/// A profile of the old graph.
pub(crate) struct OldProfile {
    pub(crate) id: IdentifierId,
    pub(crate) parts: Vec<OldPart>,
}

/// Some interactions under an identifier.
pub(crate) struct OldPart {
    pub(crate) identifier: IdentifierId,
    /// The only strand, if the part is limited to one.
    pub(crate) strand: Option<StrandId>,
    pub(crate) days: Scope,
}

/// The serving graph of a workspace.
pub(crate) struct OldGraph<'a> {
    store: &'a OldStore,
    /// The start of its keys.
    scope: Vec<u8>,
}

impl<'a> OldGraph<'a> {
    /// The graph of a workspace, if it has one.
    pub(crate) fn of(
        store: &'a OldStore,
        group: GroupId,
        workspace: WorkspaceId,
    ) -> Result<Option<Self>, Error> {
        let Some(epochs) = store.epochs(group, workspace)? else { return Ok(None) };
        let start = keys::of_group(group, b'g');
        let scope =
            [&start[..], &workspace.0.to_be_bytes(), &epochs.serving.to_be_bytes()].concat();
        Ok(Some(Self { store, scope }))
    }

    /// All profiles. A reader must stop at the first error.
    pub(crate) fn profiles(
        &self,
    ) -> Result<impl Iterator<Item = Result<OldProfile, Error>> + Send + use<'_, 'a>, Error> {
        let packed = self.store.packed_rows(&self.scope, PROFILE)?;
        let loose = self.store.rows(&[&self.scope[..], &[PROFILE]].concat(), &[])?;
        Ok(packed.chain(loose).map(|row| self.profile(value::fields(ROW, &row?.1)?)))
    }

    fn profile(&self, row: ProfileRow) -> Result<OldProfile, Error> {
        let mut parts = Vec::new();
        for holder in row.vertices {
            // The days on which nobody else had the holder itself are in the row of its vertex.
            let mut own_days = None;
            for (_, bytes) in self.table(holder, VERTEX)? {
                own_days = self.holders(&bytes)?.remove(&holder);
            }
            for (rest, bytes) in self.table(holder, MEMBER)? {
                let mut fields = Fields(&rest);
                let is_holder = fields.array()? == holder.0;
                let identifier = IdentifierId(fields.array()?);
                let strand = Some(fields.array()?).filter(|strand| *strand != ALL_STRANDS);
                let member: MemberRow = value::fields(ROW, &bytes)?;
                let days = own_days.clone().filter(|_| is_holder && strand.is_none());
                let days = days.unwrap_or(member.scope);
                parts.push(OldPart { identifier, strand: strand.map(StrandId), days });
            }
        }
        Ok(OldProfile { id: IdentifierId(row.canonical.0), parts })
    }

    fn holders(&self, vertex: &[u8]) -> Result<Holders, Error> {
        Ok(match self.store.is_first_release() {
            true => value::fields::<FirstVertexRow>(ROW, vertex)?.4,
            false => value::fields::<VertexRow>(ROW, vertex)?.4,
        })
    }

    /// The rows of a vertex in one table, each with the end of its key. They are either all in its
    /// pack, or all loose.
    fn table(&self, vertex: KeyId, table: u8) -> Result<Vec<OldRow>, Error> {
        let pack = [&self.scope[..], &vertex.0].concat();
        let packed = self.store.packed_rows(&pack, table)?.collect::<Result<Vec<_>, _>>()?;
        if !packed.is_empty() {
            return Ok(packed);
        }
        let prefix = [&self.scope[..], &[table], &vertex.0].concat();
        let loose = self.store.rows(&prefix, &[])?.take(ROWS_MAX);
        loose.map(|row| row.map(|(mut key, value)| (key.split_off(prefix.len()), value))).collect()
    }
}
