//! The sizes at which the tables of a vertex spill. They are a part of the stored format, because
//! replicas must spill alike.

use super::{Bond, Bonds, Table, Vertex};
use crate::model::{Evidence, IdentifierRow, MemberRow, Scope, SortedMap};

/// The size beyond which a table spills.
const TABLE_BYTES_MAX: usize = 1_024;
/// The same for members, which have the text of an identifier.
const MEMBERS_BYTES_MAX: usize = 2_048;
/// The approximate sizes of an id with a few small numbers, and of a day with its count.
const ID_BYTES: usize = 18;
const DAY_BYTES: usize = 4;

impl Vertex {
    pub(super) fn is_too_large(&self, table: Table) -> bool {
        let of_bonds = |bonds: &Bonds| -> usize { bonds.values().map(Bond::bytes).sum() };
        let bytes = match table {
            Table::Members => {
                let members = self.members.values();
                return members.map(|row| member_bytes(row)).sum::<usize>() > MEMBERS_BYTES_MAX;
            }
            Table::Identifiers => self.identifiers.values().map(|row| row.bytes()).sum(),
            Table::Evidence => self.evidence.values().map(|row| evidence_bytes(row)).sum(),
            Table::Index => self.index.len() * 2 * ID_BYTES,
            Table::Links => of_bonds(&self.links),
            Table::Mails => of_bonds(&self.mails),
            Table::Claims => of_bonds(&self.claims),
            Table::Traits => {
                let traits = self.traits.values();
                let traits = traits.map(|row| ID_BYTES + row.value.len() + days_bytes(&row.days));
                traits.chain(self.login.iter().map(|row| days_bytes(&row.days))).sum()
            }
            Table::CoOccurrences => self.co_occurrences.len() * ID_BYTES,
            // The caps of the rules bound the last three.
            Table::Candidates | Table::Row | Table::Profile | Table::Extent => 0,
        };
        bytes > TABLE_BYTES_MAX
    }
}

fn days_bytes<K, V>(days: &SortedMap<K, V>) -> usize {
    days.len() * DAY_BYTES
}

fn member_bytes(row: &MemberRow) -> usize {
    let days = match &row.scope {
        Scope::Days(ranges) | Scope::Except(ranges) => 2 * ranges.len(),
        Scope::All | Scope::Strands => 0,
    };
    3 * ID_BYTES + row.canonical.len() + row.key.as_ref().map_or(0, String::len) + days * DAY_BYTES
}

fn evidence_bytes(row: &Evidence) -> usize {
    let identifiers = row.identifiers.iter().map(|one| ID_BYTES + one.canonical.len());
    let traits = row.first_names.iter().chain(&row.birth_dates);
    let traits = traits.map(|(value, days)| value.len() + days.len() * DAY_BYTES);
    ID_BYTES + row.days.len() * DAY_BYTES + identifiers.chain(traits).sum::<usize>()
}

impl IdentifierRow {
    fn bytes(&self) -> usize {
        ID_BYTES + self.canonical.len() + self.key.as_ref().map_or(0, String::len)
    }
}

impl Bond {
    fn bytes(&self) -> usize {
        match self {
            Self::Days(link) => ID_BYTES + days_bytes(&link.days),
            Self::Back | Self::RecurringBack => ID_BYTES,
        }
    }
}
