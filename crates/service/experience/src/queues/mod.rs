//! Queues: the customers with a task, in the order of their oldest ones.
//!
//! - The evaluator keeps the order and the sizes, in every workspace and without any definition.
//! - A page evaluates its own customers again, so it never shows a task that is done.

mod entry;
mod opt_outs;
mod paging;

use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::experience::{QueueName, QueueSizeBody, QueuesBody, QueuesQuery};
use acquaint_api::limits::{QUEUE_PAGE_DEFAULT, QUEUE_PAGE_MAX};
use acquaint_customer_view::page_size;
use acquaint_error::Error;
use acquaint_experience_rows::queues::{Queue, QueueSizes};
use acquaint_profile::reading::Data;

use self::paging::Cursor;
use crate::Segments;
use crate::population::Population;

impl Segments {
    /// The sizes of the queues, and a page of one of them.
    pub async fn queues(
        self: &Arc<Self>,
        caller: &Caller,
        query: &QueuesQuery,
    ) -> Result<QueuesBody, Error> {
        let name = query.name;
        let limit = page_size(query.limit, QUEUE_PAGE_DEFAULT, QUEUE_PAGE_MAX)?;
        let parse = |page| Cursor::parse(page, name.map(Queue::Named));
        let cursor = query.page.as_deref().map(parse).transpose()?;
        let segments = Arc::clone(self);
        let read = move |population: &Population<'_>| {
            let mut body = QueuesBody {
                queues: population.queue_sizes()?,
                building: population.building(),
                truncated: population.progress.truncated > 0,
                ..QueuesBody::default()
            };
            let Some(queue) = name else { return Ok(body) };
            let disclosure = population.context.disclosure();
            disclosure.require_data(population.shows_queue(queue), "this queue")?;
            let pages = &segments.results.pages;
            let (ids, next) = population.queue_page(pages, Queue::Named(queue), cursor, limit)?;
            for id in ids {
                body.entries.extend(population.queue_entry(queue, id)?);
            }
            body.next = next;
            Ok(body)
        };
        let action = match name {
            Some(name) => Action::ReadMembers.on(&format!("queue {}", name.as_str())),
            None => Action::ReadMeasures.into(),
        };
        self.read_population(caller, action, None, read).await
    }
}

impl Population<'_> {
    /// A queue needs the same data as its measure in a condition.
    fn shows_queue(&self, queue: QueueName) -> bool {
        let disclosure = self.context.disclosure();
        disclosure.shows_data(&[Data::Interactions])
            && (queue != QueueName::Detractors || disclosure.shows_data(&[Data::Surveys]))
    }

    fn queue_sizes(&self) -> Result<Vec<QueueSizeBody>, Error> {
        let visible =
            Vec::from_iter(QueueName::ALL.into_iter().filter(|one| self.shows_queue(*one)));
        if visible.is_empty() {
            return Ok(Vec::new());
        }
        let sizes = self.visible_sizes()?;
        let body = |name| QueueSizeBody {
            name,
            customers: sizes.customers[name as usize],
            tasks: sizes.tasks[name as usize],
            lapsed: if name == QueueName::Waiting { sizes.lapsed } else { 0 },
        };
        Ok(visible.into_iter().map(body).collect())
    }

    /// The sizes without the customers who lack the consent that the purpose needs.
    fn visible_sizes(&self) -> Result<QueueSizes, Error> {
        if !self.context.disclosure().needs_consent() {
            return Ok(self.progress.queues.clone());
        }
        let mut sizes = QueueSizes::default();
        self.for_each(None, |_, encoded| {
            sizes.count(&encoded.row()?.queued, 1);
            Ok(true)
        })?;
        Ok(sizes)
    }
}
