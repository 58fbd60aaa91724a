//! The search for the anchors of a workspace that need a refold, in the order of their keys.

use acquaint_profile::StrandId;
use acquaint_profile::reading::Aliases;
use acquaint_storage::row::{Head, RollupRow, Selection, Sweep};
use acquaint_storage::{Anchor, Batch, Error, Key, KeyRange, Slot, codec};

use super::page::Page;

/// The group's state for the workspace of a sweep.
pub(super) struct Known<'a> {
    pub(super) aliases: &'a Aliases,
    /// Whether the statements of a source are revoked.
    pub(super) has_revoked: bool,
}

impl Known<'_> {
    /// Whether the interactions of a rollup may include an opt-out. A rollup has no event of a
    /// revoked interaction, whose refusal still counts.
    fn may_have_opt_out(&self, row: &RollupRow) -> bool {
        let events = &row.rollup.events;
        let is_opt_out = |name: &String| self.aliases.is_opt_out(name);
        self.has_revoked || events.truncated || events.entries.keys().any(is_opt_out)
    }
}

/// Examines the next rows of a slot. The sweep then has an anchor to refold, or has advanced.
pub(super) fn search(
    sweep: &mut Sweep,
    slot: Slot,
    known: &Known<'_>,
    page: &mut Page,
    batch: &Batch<'_>,
) -> Result<(), Error> {
    let heads = KeyRange::heads(slot, sweep.workspace);
    let after = sweep.after.take().map(|after| Key::decode(&after)).transpose()?;
    let examined = match &sweep.selection {
        Selection::Source(scope) => by_source(scope.source(), heads, after, page, batch)?,
        selection => {
            let is_selected = |total: &RollupRow| {
                *selection != Selection::OptOuts || known.may_have_opt_out(total)
            };
            by_total(is_selected, heads, after, page, batch)?
        }
    };
    match examined {
        Some(Examined { last, selected }) => {
            sweep.anchor = selected.map(|anchor| anchor.id);
            sweep.after = Some(last.encode());
        }
        None => sweep.slot += 1,
    }
    Ok(())
}

/// The end of one step of a search.
struct Examined {
    /// The key after which the search goes on.
    last: Key,
    /// The anchor at which it has stopped.
    selected: Option<Anchor>,
}

/// Looks for a strand with evidence of a source. There is no result at the end of the slot.
fn by_source(
    source: &str,
    heads: KeyRange,
    after: Option<Key>,
    page: &mut Page,
    batch: &Batch<'_>,
) -> Result<Option<Examined>, Error> {
    let after = after.as_ref().and_then(Anchor::of_strand_key);
    let strands = page.take(|limit| Anchor::strands_in(heads, after, limit, batch))?;
    Ok(match strands.iter().find(|(.., row)| row.sources.contains_key(source)) {
        // A selected anchor has the last key that it can have, so it is refolded once.
        Some(&(anchor, ..)) => Some(Examined {
            last: anchor.strand_key(StrandId([u8::MAX; 16])),
            selected: Some(anchor),
        }),
        None => strands.last().map(|(anchor, strand, _)| Examined {
            last: anchor.strand_key(*strand),
            selected: None,
        }),
    })
}

/// The same for a total of some kind.
fn by_total(
    is_selected: impl Fn(&RollupRow) -> bool,
    heads: KeyRange,
    after: Option<Key>,
    page: &mut Page,
    batch: &Batch<'_>,
) -> Result<Option<Examined>, Error> {
    let mut examined = None;
    for (key, head) in page.scan(&after.iter().fold(heads, KeyRange::after), batch)? {
        let Key::Head { workspace, anchor, .. } = key else { continue };
        if codec::decode::<Head>(&head)?.total().is_some_and(&is_selected) {
            return Ok(Some(Examined {
                last: key,
                selected: Some(Anchor::new(workspace, anchor)),
            }));
        }
        examined = Some(Examined { last: key, selected: None });
    }
    Ok(examined)
}
