//! The mails of a file or a folder, as the messages of conversations.
//!
//! All mails are read first, and kept without their attachments in a temporary file. Then the
//! company's side can be asked for, and a reply finds its thread wherever the earlier mails are.

mod folder;
mod forms;
pub(crate) mod mbox;
mod sides;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Seek, Write};

use acquaint_api::tracking::RejectReason;
use acquaint_mail::{Company, Mail, Skip, names_customer};
use acquaint_profile::MessageId;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tempfile::SpooledTempFile;

use self::forms::Forms;
use self::mbox::RawMails;
use self::sides::Sides;
use crate::disk_map::{DiskMap, of_spool, spool};
use crate::error::Error;
use crate::mapping::Draft;
use crate::messages::{Entries, Reject};
use crate::proposal::Question;
use crate::settings::{Settings, has_ending};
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
    /// The doubts about the company's side. With one, there is no message.
    pub(crate) questions: Vec<Question>,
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
            questions: Vec::new(),
            number: 0,
            skipped: BTreeMap::new(),
            warnings: Warnings::default(),
        }
    }

    /// Adds one mail, or those of an mbox.
    pub(crate) fn add_file(&mut self, name: &str, source: Source) -> io::Result<()> {
        self.add_mails(name, source, false)
    }

    /// The same for mails that can be drafts or spam by their place.
    fn add_mails(&mut self, name: &str, source: Source, is_put_aside: bool) -> io::Result<()> {
        let mut mails = RawMails::new(source, has_ending(name.as_ref(), ".mbox"));
        let mut is_empty = true;
        while let Some(raw) = mails.next()? {
            is_empty = false;
            let place = format!("{name}, line {}", raw.line);
            if raw.is_cut {
                let max = mbox::MAIL_BYTES_MAX;
                self.warnings.add(&format!("{place}: only {max} bytes of the mail are read"));
            }
            let mut mail = Mail::parse(&raw.bytes).map_err(|error| error.to_string());
            if let Ok(mail) = &mut mail {
                mail.is_put_aside = is_put_aside;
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

    /// Sets the company's side, after the last file. If no mail has it, or a form may belong to it,
    /// there is a question.
    pub(crate) fn set_company(&mut self, settings: &Settings) -> Result<(), Error> {
        if !settings.company.is_empty() {
            self.company = Company::new(&settings.company)
                .map_err(|error| Error::Invalid(error.to_string()))?;
        }
        self.kept.rewind()?;
        self.questions = self.doubts(settings)?;
        Ok(self.kept.rewind()?)
    }

    fn doubts(&mut self, settings: &Settings) -> io::Result<Vec<Question>> {
        let mut sides = Sides::default();
        let mut forms = Forms::default();
        let mut has_company = false;
        while let Some(kept) = self.next_kept()? {
            let Ok(mail) = kept.mail else { continue };
            has_company |= mail.addresses().any(|address| self.company.has(address));
            match has_company {
                true => forms.add(&mail, &self.company, settings)?,
                false => sides.add(&mail),
            }
        }
        Ok(match has_company {
            true => forms.questions(&settings.company),
            false => Vec::from_iter(sides.question(&settings.company)),
        })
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
        while self.questions.is_empty() && entries.ready.is_empty() {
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
        mail.has_known_thread = mail.thread != mail.key
            && self.threads.update(&mail.thread.to_string(), |known| known)? != 0;
        mail.thread = self.first_of(mail.thread)?;
        match mail.messages(&self.company) {
            Err(reason) => {
                *self.skipped.entry(reason).or_default() += 1;
                Ok(())
            }
            // With the time of the import, an old request would wait for an answer.
            Ok(_) if mail.time.is_none() => reject("the mail has no valid `Date`"),
            Ok(messages) => {
                for (rank, mut message) in messages.into_iter().enumerate() {
                    // The node tells history from news by the prefix.
                    let id = message["messageId"].as_str().unwrap_or_default();
                    message["messageId"] = Value::from(id.replacen("mail-", MessageId::LINE, 1));
                    if names_customer(&message) {
                        let message = serde_json::from_value(message)?;
                        entries.add(number, Draft { message, ..Draft::default() }, &place)?;
                    } else {
                        entries.add_further(number, message.to_string());
                    }
                    if let Some(Ok(entry)) = entries.ready.back_mut() {
                        entry.is_further = rank > 0;
                    }
                }
                Ok(())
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
