//! The messages that have an address or number of the person only in their texts.
//!
//! Only the key of the request and what a server has sent are searched for. Otherwise a web page
//! could claim the address of a stranger, and get their orders.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use acquaint_api::ProfileKey;
use acquaint_customer_view::{Attribution, Part, ReadContext, position_of};
use acquaint_error::Error;
use acquaint_identity::{KeyId, Reader, RowKey, RowValue, Trust};
use acquaint_mentions::{TextMention, TextScan};
use acquaint_profile::{Identifier, Timestamp};
use acquaint_storage::Key;

use super::person::{Person, check_count};
use crate::export::chunks::Chunks;

/// The result of the search.
#[derive(Default)]
pub(super) struct Elsewhere {
    /// The messages that the person has presumably sent as a guest, latest last.
    pub(super) as_guest: Vec<(Timestamp, Key)>,
    /// Whether messages of others have the person.
    pub(super) has_mentions: bool,
}

impl Elsewhere {
    /// `known` has the certain and the inferred parts of the person.
    pub(super) fn search(
        context: &ReadContext<'_>,
        chunks: &Chunks<'_>,
        (person, key): (&Person, &ProfileKey),
        known: &[Part],
    ) -> Result<Self, Error> {
        let mut found = Self::default();
        let wanted = proven(context, person, context.vertex(key)?)?;
        let is_wanted = |one: &Identifier| {
            context.place_in_graph(one).is_some_and(|(_, vertex)| wanted.contains(&vertex))
        };
        let whole = known.iter().filter(|part| part.days.is_none() && !part.is_thing);
        let whole: BTreeSet<_> = whole.map(|part| (part.anchor, part.strand)).collect();
        let (own, mut owners) =
            (person.view.as_ref().map(|view| view.canonical), Attribution::default());
        let mut visit = |mention: TextMention| -> Result<_, Error> {
            let ((anchor, strand), time) = (mention.place, mention.row.interaction.time);
            let position = position_of(&mention.key)?;
            if [None, Some(strand)].iter().any(|strand| whole.contains(&(anchor, *strand)))
                || known.iter().any(|one| one.is_thing && one.anchor == anchor && one.has(position))
                || own.is_some() && owners.of(context, anchor, strand, time.day())? == own
            {
                return Ok(ControlFlow::Continue(()));
            }
            match mention.found.sender {
                Some(_) => found.as_guest.push((time, mention.key)),
                None => found.has_mentions = true,
            }
            check_count("messages as a guest", found.as_guest.len()).map(ControlFlow::Continue)
        };
        let mut scan = TextScan::default();
        while !scan.is_done() {
            chunks.keep_alive()?;
            scan.advance(context, &is_wanted, &mut visit)?;
        }
        found.as_guest.sort();
        Ok(found)
    }
}

fn proven(
    context: &ReadContext<'_>,
    person: &Person,
    requested: KeyId,
) -> Result<BTreeSet<KeyId>, Error> {
    let mut proven = BTreeSet::from([requested]);
    for &vertex in &person.vertices {
        if let Some(RowValue::Vertex(row)) = context.rows().get(&RowKey::Vertex { vertex })?
            && row.trust() == Trust::Server
        {
            proven.insert(vertex);
        }
    }
    Ok(proven)
}
