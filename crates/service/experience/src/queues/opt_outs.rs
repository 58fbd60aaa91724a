//! The queue of possible opt-outs, which has a route of its own.

use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::experience::{OptOutEntryBody, OptOutsBody, OptOutsQuery};
use acquaint_api::limits::{QUEUE_PAGE_DEFAULT, QUEUE_PAGE_MAX};
use acquaint_customer_view::{Depth, page_size};
use acquaint_error::Error;
use acquaint_experience_rows::queues::Queue;
use acquaint_identity::IdentifierId;
use acquaint_profile::reading::Data;

use super::paging::Cursor;
use crate::Segments;
use crate::population::Population;

const QUEUE: Queue = Queue::OptOuts;

impl Segments {
    /// The size of the queue of opt-outs, and a page of it.
    pub async fn opt_outs(
        self: &Arc<Self>,
        caller: &Caller,
        query: &OptOutsQuery,
    ) -> Result<OptOutsBody, Error> {
        let limit = match query.limit {
            Some(0) => 0,
            limit => page_size(limit, QUEUE_PAGE_DEFAULT, QUEUE_PAGE_MAX)?,
        };
        let parse = |page| Cursor::parse(page, Some(QUEUE));
        let cursor = query.page.as_deref().map(parse).transpose()?;
        let segments = Arc::clone(self);
        let read = move |population: &Population<'_>| {
            let disclosure = population.context.disclosure();
            // The words can be the comment of a score, and a consent ends the wait.
            let is_visible = disclosure.shows_data(&[Data::Interactions, Data::Surveys]);
            disclosure.require_data(is_visible && disclosure.shows_consents(), "this queue")?;
            let (sizes, mut body) = (population.visible_sizes()?, OptOutsBody::default());
            body.customers = sizes.customers[QUEUE.index()];
            body.tasks = sizes.tasks[QUEUE.index()];
            body.building = population.building();
            body.truncated = population.progress.truncated > 0;
            if limit > 0 {
                let pages = &segments.results.pages;
                let (ids, next) = population.queue_page(pages, QUEUE, cursor, limit)?;
                for id in ids {
                    body.entries.extend(population.opt_out_entry(id)?);
                }
                body.next = next;
            }
            Ok(body)
        };
        let action = if limit > 0 { Action::ReadMembers } else { Action::ReadMeasures };
        self.read_population(caller, action.on("queue opt-outs"), None, read).await
    }
}

impl Population<'_> {
    /// None if the customer has just left the queue, or has withdrawn the consent.
    fn opt_out_entry(&self, id: IdentifierId) -> Result<Option<OptOutEntryBody>, Error> {
        let context = self.context;
        let Some((member, view)) = self.member(id)?.zip(context.customer(id)?) else {
            return Ok(None);
        };
        let folded = context.fold(&view)?;
        let disclosed = context.disclosed_of(&view, &folded);
        let open = context.story(&view, &folded, &disclosed, Depth::Notable)?.story.opt_outs;
        let tasks = open.len() as u64;
        Ok(open.into_iter().next().map(|oldest| {
            let channel = disclosed.text(oldest.channel.as_str()).into_owned();
            let since = oldest.time.to_string();
            let purposes = oldest.purposes(&folded.profile, &context.workspace.opt_outs);
            let mut entry = OptOutEntryBody::new(member, since, channel, oldest.wording.words);
            (entry.tasks, entry.claimed) = (tasks, oldest.sender.public);
            entry.purposes = purposes.into_iter().map(str::to_owned).collect();
            entry
        }))
    }
}
