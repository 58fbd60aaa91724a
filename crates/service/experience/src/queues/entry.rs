//! A customer in a queue, as the caller may see them.

use acquaint_api::experience::{QueueEntryBody, QueueName, TaskKind};
use acquaint_customer_view::{Depth, Told};
use acquaint_error::Error;
use acquaint_experience_model::{About, Thread};
use acquaint_experience_rows::HasExperience;
use acquaint_experience_rows::queues::tasks;
use acquaint_identity::IdentifierId;
use acquaint_profile::Timestamp;
use acquaint_profile::reading::{Shelf, Side};
use acquaint_query::{json_number, recorded_past};

use crate::population::Population;

/// The texts of a task.
#[derive(Default)]
struct Words {
    subject: Option<String>,
    text: Option<String>,
    agent: Option<String>,
}

impl Population<'_> {
    /// None if the customer has just left the queue, or has withdrawn the consent.
    pub(super) fn queue_entry(
        &self,
        queue: QueueName,
        id: IdentifierId,
    ) -> Result<Option<QueueEntryBody>, Error> {
        let context = self.context;
        let Some((member, view)) = self.member(id)?.zip(context.customer(id)?) else {
            return Ok(None);
        };
        let folded = context.fold(&view)?;
        let definitions = &context.workspace.experience().definitions;
        let past = recorded_past(context, &view, &folded, definitions, Depth::Notable)?;
        let customer = past.customer();
        let moment = customer.at(self.at);
        let all = tasks(&moment, queue);
        let Some(oldest) = all.iter().min_by_key(|task| task.since) else { return Ok(None) };

        let (kind, key, channel, sender) = match oldest.about {
            About::Ticket(one) => (TaskKind::Ticket, Some(&one.key), &one.channel, &one.sender),
            About::Promise(one) => (TaskKind::Promise, Some(&one.key), &one.channel, &one.sender),
            About::Conversation(one) => {
                let key = one.id.as_ref().and(one.keys.first());
                (TaskKind::Conversation, key, &one.channel, &one.sender)
            }
            About::Survey(one, _) => (TaskKind::Survey, None, &one.channel, &one.sender),
        };
        let (shelf, score) = match oldest.about {
            About::Ticket(_) | About::Promise(_) => (Shelf::Matters, None),
            About::Conversation(_) => (Shelf::Contacts, None),
            About::Survey(_, score) => (Shelf::Remarks, json_number(score)),
        };
        // The task has all data. Its texts come from the story that the caller sees elsewhere.
        let disclosed = context.disclosed_of(&view, &folded);
        let told = context.story(&view, &folded, &disclosed, Depth::Shelf(shelf))?;
        let Words { subject, text, agent } = words(told, oldest.about).unwrap_or_default();
        Ok(Some(QueueEntryBody {
            customer: member,
            tasks: all.len() as u64,
            since: oldest.since.to_string(),
            kind,
            id: key.map(|key| disclosed.message_id(key).into_owned()),
            channel: disclosed.text(channel.as_str()).into_owned(),
            subject,
            text,
            agent,
            score,
            claimed: sender.public,
        }))
    }
}

fn words(Told { story, .. }: Told, about: About<'_>) -> Option<Words> {
    Some(match about {
        About::Ticket(own) | About::Promise(own) => {
            let shown = story.matters.into_iter().find(|one| one.origin == own.origin)?;
            let is_later = own.waiting > own.opened;
            let text = request(shown.thread, own.waiting).filter(|_| is_later).or(shown.text);
            Words { subject: shown.subject, text, agent: shown.agent }
        }
        About::Conversation(own) => {
            let shown = story.conversations.into_iter().find(|one| one.origin == own.origin)?;
            let text = request(shown.thread, own.waiting);
            // A missed call has only its name.
            let subject = shown.subject.or(text.is_none().then_some(shown.event));
            Words { subject, text, agent: None }
        }
        About::Survey(own, _) => {
            let shown = story.events.into_iter().find(|one| one.message_id == own.message_id)?;
            Words { text: shown.text.or(shown.reason), ..Words::default() }
        }
    })
}

/// The customer's first words since the start of the wait.
fn request(thread: Thread, since: Option<Timestamp>) -> Option<String> {
    let mut words = thread.words.into_iter().filter(|one| Some(one.time) >= since);
    words.find(|one| matches!(one.side, Some(Side::Customer) | None)).map(|one| one.text)
}
