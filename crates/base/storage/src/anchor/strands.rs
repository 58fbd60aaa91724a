//! The strands of an anchor, with their evidence.

use acquaint_profile::StrandId;

use super::table::Table;
use crate::row::{Head, StrandRow};
use crate::{Anchor, Batch, Error, Key, KeyRange, Order, Read, View, codec};

/// The encoded size beyond which the strands of a head spill.
const STRANDS_BYTES_MAX: usize = 2_048;
/// The heads in one read of a range.
const PAGE_HEADS: usize = 64;

const STRANDS: Table<StrandId, StrandRow> = Table {
    has_spilled: |spilled| &mut spilled.strands,
    rows: |head| &mut head.strands,
    key: Anchor::strand_key,
    is_too_large: |rows| codec::body_bytes(rows) > STRANDS_BYTES_MAX,
};

impl Anchor {
    /// The key that a strand has if it is loose.
    pub fn strand_key(self, strand: StrandId) -> Key {
        Key::Strand { slot: self.slot(), workspace: self.workspace, anchor: self.id, strand }
    }

    /// The anchor and the strand in such a key.
    pub fn of_strand_key(key: &Key) -> Option<(Self, StrandId)> {
        let Key::Strand { workspace, anchor, strand, .. } = *key else { return None };
        Some((Self::new(workspace, anchor), strand))
    }

    /// A strand.
    pub fn strand(self, strand: StrandId, rows: &impl Read) -> Result<Option<StrandRow>, Error> {
        let head = rows.head(self)?;
        match head.spilled.strands {
            true => rows.get(&self.strand_key(strand)),
            false => Ok(head.strands.get(&strand).cloned()),
        }
    }

    /// The first strands after one of them, in order of id.
    pub fn strands(
        self,
        after: Option<StrandId>,
        limit: usize,
        rows: &impl Read,
    ) -> Result<Vec<(StrandId, StrandRow)>, Error> {
        self.strands_of(&*rows.head(self)?, after, limit, rows)
    }

    /// The first strands under a range of heads, after one of them.
    pub fn strands_in(
        heads: KeyRange,
        after: Option<(Self, StrandId)>,
        limit: usize,
        rows: &impl Read,
    ) -> Result<Vec<(Self, StrandId, StrandRow)>, Error> {
        let mut found = Vec::new();
        let mut next = Some(heads);
        if let Some((anchor, strand)) = after {
            let rest = anchor.strands(Some(strand), limit, rows)?.into_iter();
            found.extend(rest.map(|(strand, row)| (anchor, strand, row)));
            next = next.map(|heads| heads.after(&anchor.head_key()));
        }
        while let Some(heads) = next.take().filter(|_| found.len() < limit) {
            let wanted = PAGE_HEADS.min(limit - found.len());
            let page = Self::heads_in(&heads, wanted, rows)?;
            next = page.get(wanted - 1).map(|(last, _)| heads.after(&last.head_key()));
            for (anchor, head) in page {
                let own = anchor.strands_of(&head, None, limit - found.len(), rows)?;
                found.extend(own.into_iter().map(|(strand, row)| (anchor, strand, row)));
            }
        }
        Ok(found)
    }

    /// Calls `read` with each of these strands that exists. Remote ones take two rounds together.
    pub fn read_strands<T>(
        strands: &[(Self, StrandId)],
        view: &View<'_>,
        read: impl Fn(&StrandRow) -> T,
    ) -> Result<Vec<Option<T>>, Error> {
        let of_anchors = || strands.chunk_by(|(one, _), (other, _)| one == other);
        let keys = Vec::from_iter(of_anchors().map(|own| own[0].0.head_key()));
        let heads = view.multi_get_bytes(&keys, |bytes| {
            view.glance(bytes).map(|head: Head| (head.spilled.strands, head.strands))
        })?;
        let mut found = Vec::with_capacity(strands.len());
        let (mut places, mut loose) = (Vec::new(), Vec::new());
        for (own, head) in of_anchors().zip(heads) {
            let (has_spilled, rows) = head.unwrap_or_default();
            for (anchor, strand) in own {
                if has_spilled {
                    places.push(found.len());
                    loose.push(anchor.strand_key(*strand));
                }
                found.push(rows.get(strand).map(&read));
            }
        }
        let rows = view.multi_get_bytes(&loose, |bytes| Ok(read(&view.glance(bytes)?)))?;
        places.into_iter().zip(rows).for_each(|(place, row)| found[place] = row);
        Ok(found)
    }

    fn strands_of(
        self,
        head: &Head,
        after: Option<StrandId>,
        limit: usize,
        rows: &impl Read,
    ) -> Result<Vec<(StrandId, StrandRow)>, Error> {
        if !head.spilled.strands {
            let later = head.strands.iter().filter(|(strand, _)| Some(**strand) > after);
            return Ok(later.take(limit).map(|(strand, row)| (*strand, row.clone())).collect());
        }
        let mut range = KeyRange::strands(self.workspace, &self.id);
        if let Some(after) = after {
            range = range.after(&self.strand_key(after));
        }
        let with_id = |(key, row)| match key {
            Key::Strand { strand, .. } => Some((strand, row)),
            _ => None,
        };
        Ok(rows.scan(&range, Order::Ascending, limit)?.into_iter().filter_map(with_id).collect())
    }

    /// Writes a strand.
    pub fn put_strand(
        self,
        strand: StrandId,
        row: StrandRow,
        batch: &mut Batch<'_>,
    ) -> Result<(), Error> {
        STRANDS.put(self, strand, row, batch)
    }

    /// Deletes a strand.
    pub fn delete_strand(self, strand: StrandId, batch: &mut Batch<'_>) -> Result<(), Error> {
        STRANDS.delete(self, strand, batch)
    }
}
