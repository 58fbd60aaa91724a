//! Threads: the texts of a conversation or a ticket, with their sides and times.

use acquaint_profile::Timestamp;
use acquaint_profile::reading::Side;
use acquaint_profile::rollup::Sender;

use crate::Report;
use crate::waiting::{Courtesy, takes_leave};

/// The texts that a thread keeps.
const WORDS_MAX: usize = 12;

/// A thread.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Thread {
    /// The first text of the customer and the latest texts, oldest first.
    pub words: Vec<Words>,
    /// The number of other texts.
    pub left_out: u64,
}

/// A text in a thread.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Words {
    /// The time.
    pub time: Timestamp,
    /// The name of the event.
    pub event: String,
    /// The side that speaks.
    pub side: Option<Side>,
    /// The agent, unless the customer speaks.
    pub agent: Option<String>,
    /// The text.
    pub text: String,
    /// Whether it is a summary, a note or a transcript.
    pub is_reported: bool,
    /// The sender.
    pub sender: Sender,
}

impl Thread {
    /// Whether a later request only ends the exchange.
    pub(crate) fn is_closed_by(&self, request: &Report) -> bool {
        let has_left = || {
            let last = self.words.iter().rfind(|one| one.side != Some(Side::Customer));
            last.is_some_and(|last| last.side == Some(Side::Agent) && takes_leave(&last.text))
        };
        request.courtesy.is_some_and(|one| one == Courtesy::Thanks || has_left())
    }

    /// Adds the text of a later report, if it has one.
    pub(crate) fn add(&mut self, report: &Report, side: Option<Side>) {
        self.words.extend(report.text.clone().map(|text| Words {
            time: report.time,
            event: report.event.clone().unwrap_or_default(),
            side,
            agent: report.agent.clone().filter(|_| side != Some(Side::Customer)),
            text,
            is_reported: report.is_reported,
            sender: report.sender.clone(),
        }));
        if self.words.len() > WORDS_MAX {
            let is_request = matches!(self.words[0].side, Some(Side::Customer) | None);
            self.words.remove(usize::from(is_request));
            self.left_out += 1;
        }
    }
}
