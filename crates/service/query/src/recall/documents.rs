//! The visible interactions of a window as documents, with the ids that join them.
//!
//! Texts are those that the caller sees. Ids are joined as they were sent, so a mask joins nothing.

use std::borrow::Cow;
use std::collections::BTreeMap;

use acquaint_access::Disclosed;
use acquaint_customer_view::{Part, ReadContext, TimelineOptions, timeline};
use acquaint_error::Error;
use acquaint_profile::reading::{
    Aliases, SIDES, Side, WORDS, id_of, is_reference, plain_name, readable,
};
use acquaint_profile::{Channel, Interaction, Timestamp, Value};
use acquaint_recall::Corpus;
use acquaint_story::longest_pause_ms;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use super::traits::Statements;
use super::window::Window;
use crate::render;

/// The ids of one interaction that join it with others.
const LINKS_MAX: usize = 8;
/// The last words of the names of ids.
const ID_WORDS: [&str; 6] = ["id", "number", "no", "ref", "reference", "code"];
const CONVERSATION: &str = "conversation";
const TICKET: &str = "ticket";

/// A visible interaction.
pub(super) struct Document {
    /// Its number in the window.
    pub(super) row: usize,
    /// Whether it passes the filters. Another one can still be related to a hit.
    pub(super) is_wanted: bool,
}

/// The documents of a window, latest first.
#[derive(Default)]
pub(super) struct Documents {
    pub(super) corpus: Corpus,
    pub(super) all: Vec<Document>,
    pub(super) statements: Statements,
    /// The hashes of ids, each with its document.
    links: Vec<(u64, usize)>,
    /// The conversation without an id on each channel, with its earliest time so far.
    unnamed: BTreeMap<Channel, (u64, Timestamp)>,
}

impl Documents {
    /// Reads a window, and ends it early if it has too many words.
    pub(super) fn of(
        context: &ReadContext<'_>,
        disclosed: &Disclosed<'_>,
        parts: &[Part],
        window: &mut Window,
        filters: &TimelineOptions,
    ) -> Result<Self, Error> {
        let (mut documents, aliases) = (Self::default(), &context.workspace.story.aliases);
        for row in 0..window.len() {
            if documents.corpus.is_full() {
                window.end_before(row);
                break;
            }
            let interaction = window.interaction(row)?;
            documents.statements.note(row, &interaction);
            if disclosed.shows(&interaction) && !interaction.is_taken_back() {
                documents.add(&disclosed.within(&interaction), aliases, &interaction);
                let is_wanted = timeline::matches(disclosed, &interaction, filters)
                    && !timeline::is_repeated(context, disclosed, parts, filters, &interaction)?;
                documents.all.push(Document { row, is_wanted });
            }
        }
        Ok(documents)
    }

    fn add(&mut self, disclosed: &Disclosed<'_>, aliases: &Aliases, interaction: &Interaction) {
        let event = disclosed.event(interaction).unwrap_or_default();
        self.corpus.add_text(&disclosed.text(event));
        for (name, value) in render::traits(disclosed, interaction) {
            self.add_member(&disclosed.text(name), &disclosed.value(name, value).into_value());
        }
        let (mut thread, mut has_words, links_max) = (None, false, self.links.len() + LINKS_MAX);
        for (given, sent) in disclosed.properties(interaction) {
            let (name, shown) =
                (aliases.property(given), disclosed.value(given, sent).into_value());
            if WORDS.contains(&&*name) {
                has_words = true;
                self.add_value(&shown);
            } else if let Some(thing) = named_thing(&name, event, aliases)
                && let Some(id) = id_of(sent)
            {
                let link = xxh3_64_with_seed(id.as_bytes(), xxh3_64(thing.as_bytes()));
                if thing == CONVERSATION || thing == TICKET && thread.is_none() {
                    thread = Some(link);
                }
                self.links.push((link, self.all.len()));
                self.add_value(&shown);
            } else if !names_side(&name, sent) {
                self.add_member(&disclosed.text(given), &shown);
            }
        }
        self.links.truncate(links_max);
        let thread = thread.or_else(|| has_words.then(|| self.unnamed_thread(interaction)));
        self.corpus.end_document(thread);
    }

    fn add_member(&mut self, name: &str, value: &Value) {
        self.corpus.add_text(&plain_name(name));
        self.add_value(value);
    }

    fn add_value(&mut self, value: &Value) {
        match value {
            Value::Null | Value::Bool(_) => {}
            Value::Int(number) => self.corpus.add_text(&number.to_string()),
            Value::Decimal(text) | Value::String(text) => self.corpus.add_text(&as_read(text)),
            Value::List(items) => items.iter().for_each(|item| self.add_value(&item)),
            Value::Map(all) => all.iter().for_each(|(name, one)| self.add_member(name, &one)),
        }
    }

    /// The thread of a text without an id: the texts on its channel without a long pause.
    fn unnamed_thread(&mut self, interaction: &Interaction) -> u64 {
        let (own, time) = (self.all.len() as u64, interaction.time);
        let (thread, next) = self.unnamed.entry(interaction.channel.clone()).or_insert((own, time));
        if next.0 - time.0 > longest_pause_ms(&interaction.channel) {
            *thread = own;
        }
        *next = time;
        *thread
    }

    /// The documents that share an id with this one, latest first. One can come more than once.
    pub(super) fn sharing_an_id(&self, document: usize) -> impl Iterator<Item = usize> {
        let start = self.links.partition_point(|(_, other)| *other < document);
        let end = self.links.partition_point(|(_, other)| *other <= document);
        let own = &self.links[start..end];
        let shared = self.links.iter().filter(|(link, _)| own.iter().any(|(one, _)| one == link));
        shared.map(|(_, other)| *other)
    }
}

/// A text without markup and quoted mails.
pub(super) fn as_read(text: &str) -> Cow<'_, str> {
    let is_plain = !text.bytes().any(|byte| matches!(byte, b'<' | b'&' | b'\n'));
    if is_plain { Cow::Borrowed(text) } else { Cow::Owned(readable(text)) }
}

pub(super) fn names_side(name: &str, value: &Value) -> bool {
    SIDES.contains(&name) && value.as_str().and_then(Side::parse).is_some()
}

/// The thing whose id a property has: a known one, or that of the event, as in `Repair Booked` with
/// `repair_id`. Order 17 is not ticket 17, and the id of a shop or an agent joins nothing.
fn named_thing<'a>(name: &'a str, event: &str, aliases: &Aliases) -> Option<Cow<'a, str>> {
    let thing = if name == "id" {
        Cow::Owned(aliases.event(event).rsplit('_').nth(1)?.to_owned())
    } else {
        let (thing, _) = name.rsplit_once('_').filter(|(_, last)| ID_WORDS.contains(last))?;
        Cow::Borrowed(thing)
    };
    match &*thing {
        CONVERSATION | "chat" | "call" | "thread" => Some(CONVERSATION.into()),
        TICKET | "case" => Some(TICKET.into()),
        "agent" | "user" | "customer" | "account" | "message" | "phone" => None,
        _ => (is_reference(name) || aliases.event(event).contains(&*thing)).then_some(thing),
    }
}
