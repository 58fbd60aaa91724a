//! The mails of a file or a folder, as the messages of conversations.
//!
//! All mails are read first, and kept without their attachments in a temporary file. Then the
//! company's side can be asked for, and a reply finds its thread wherever the earlier mails are.

mod folder;
pub(crate) mod mbox;
mod sides;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Seek, Write};

use acquaint_api::tracking::RejectReason;
use acquaint_mail::{Company, Mail, Skip};
use acquaint_profile::MessageId;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tempfile::SpooledTempFile;

use self::mbox::RawMails;
use self::sides::Sides;
use crate::disk_map::{DiskMap, of_spool, spool};
use crate::error::Error;
use crate::mapping::Draft;
use crate::messages::{Entries, Reject};
use crate::proposal::Question;
use crate::settings::has_ending;
use crate::text::Source;
use crate::warnings::Warnings;

/// The references that are followed to the first mail of a thread.
const THREAD_STEPS_MAX: usize = 100;

/// A line of the temporary file.
#[derive(Serialize, Deserialize)]
struct Kept {
    /// The file and the line.
    place: String,
    mail: Result<Mail, String>,
}

/// The mails of an import.
pub(crate) struct Mailbox {
    kept: BufReader<SpooledTempFile>,
    /// For the key of each mail, that of the earliest one to which it refers.
    threads: DiskMap,
    company: Company,
    /// The doubt about the company's side. With it, there is no message.
    pub(crate) question: Option<Question>,
    /// The number of the mail that was taken last.
    number: u64,
    skipped: BTreeMap<Skip, u64>,
    pub(crate) warnings: Warnings,
}

impl Mailbox {
    pub(crate) fn new() -> Self {
        Self {
            kept: BufReader::new(spool()),
            threads: DiskMap::default(),
            company: Company::default(),
            question: None,
            number: 0,
            skipped: BTreeMap::new(),
            warnings: Warnings::default(),
        }
    }

    /// Adds one mail, or those of an mbox.
    pub(crate) fn add_file(&mut self, name: &str, source: Source) -> io::Result<()> {
        let mut mails = RawMails::new(source, has_ending(name.as_ref(), ".mbox"));
        let mut is_empty = true;
        while let Some(raw) = mails.next()? {
            is_empty = false;
            let place = format!("{name}, line {}", raw.line);
            if raw.is_cut {
                let max = mbox::MAIL_BYTES_MAX;
                self.warnings.add(&format!("{place}: only {max} bytes of the mail are read"));
            }
            let mail = Mail::parse(&raw.bytes).map_err(|error| error.to_string());
            if let Ok(mail) = &mail {
                self.threads.update(&mail.key.to_string(), |_| mail.thread)?;
            }
            let line = serde_json::to_string(&Kept { place, mail })? + "\n";
            self.kept.get_mut().write_all(line.as_bytes()).map_err(of_spool)?;
        }
        if is_empty {
            self.warnings.add(&format!("{name} has no mail with lines that end in LF or CRLF"));
        }
        Ok(())
    }

    /// Sets the company's side, after the last file. If no mail has it, there is a question.
    pub(crate) fn set_company(&mut self, entries: &[String]) -> Result<(), Error> {
        if !entries.is_empty() {
            self.company =
                Company::new(entries).map_err(|error| Error::Invalid(error.to_string()))?;
        }
        self.kept.rewind()?;
        self.question = self.doubt(entries)?;
        Ok(self.kept.rewind()?)
    }

    fn doubt(&mut self, entries: &[String]) -> io::Result<Option<Question>> {
        let mut sides = Sides::default();
        while let Some(kept) = self.next_kept()? {
            let Ok(mail) = kept.mail else { continue };
            if mail.addresses().any(|address| self.company.has(address)) {
                return Ok(None);
            }
            sides.add(&mail);
        }
        Ok(sides.question(entries))
    }

    fn next_kept(&mut self) -> io::Result<Option<Kept>> {
        let mut line = String::new();
        match self.kept.read_line(&mut line).map_err(of_spool)? {
            0 => Ok(None),
            _ => Ok(Some(serde_json::from_str(&line)?)),
        }
    }

    /// Adds the entry of the next mail that is not skipped. At the end, it reports the others.
    pub(crate) fn read(&mut self, entries: &mut Entries) -> io::Result<()> {
        while self.question.is_none() && entries.ready.is_empty() {
            let Some(kept) = self.next_kept()? else {
                for (reason, count) in std::mem::take(&mut self.skipped) {
                    let mails = if count == 1 { "mail is" } else { "mails are" };
                    self.warnings.add(&format!("{count} {mails} left out: {reason}"));
                }
                break;
            };
            self.number += 1;
            self.take(kept, entries)?;
        }
        Ok(())
    }

    fn take(&mut self, Kept { place, mail }: Kept, entries: &mut Entries) -> io::Result<()> {
        let number = self.number;
        let mut reject = |reason: &str| {
            let detail = format!("{place}: {reason}");
            entries.ready.push_back(Err(Reject::new(
                number,
                RejectReason::InvalidMember,
                detail,
                "",
            )));
            Ok(())
        };
        let mut mail = match mail {
            Ok(mail) => mail,
            Err(reason) => return reject(&reason),
        };
        mail.thread = self.first_of(mail.thread)?;
        match mail.message(&self.company) {
            Err(reason) => {
                *self.skipped.entry(reason).or_default() += 1;
                Ok(())
            }
            // With the time of the import, an old request would wait for an answer.
            Ok(_) if mail.time.is_none() => reject("the mail has no valid `Date`"),
            Ok(mut message) => {
                // The node tells history from news by the prefix.
                message["messageId"] = Value::from(format!("{}{}", MessageId::LINE, mail.id));
                let message = serde_json::from_value(message)?;
                entries.add(number, Draft { message, ..Draft::default() }, &place)
            }
        }
    }

    /// The first mail of a thread. Some programs refer only to the mail that they answer.
    fn first_of(&mut self, mut key: u64) -> io::Result<u64> {
        for _ in 0..THREAD_STEPS_MAX {
            let earlier = self.threads.update(&key.to_string(), |known| known)?;
            if earlier == 0 || earlier == key {
                break;
            }
            key = earlier;
        }
        Ok(key)
    }
}
