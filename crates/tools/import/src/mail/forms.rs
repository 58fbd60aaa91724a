//! The question whether a sender is a contact form. Its visitors would all be one customer.

use std::hash::{BuildHasher, RandomState};
use std::io;

use acquaint_mail::{Company, Mail};

use crate::disk_map::DiskMap;
use crate::proposal::Question;
use crate::settings::Settings;

/// The senders that are asked about at once. The next attempt asks about the others.
const ASKED_MAX: usize = 20;

/// The senders whose mails have different strangers in `Reply-To`.
#[derive(Default)]
pub(super) struct Forms {
    /// For each sender, a hash of the last such address.
    last_visitors: DiskMap,
    hasher: RandomState,
    senders: Vec<String>,
}

impl Forms {
    pub(super) fn add(
        &mut self,
        mail: &Mail,
        company: &Company,
        settings: &Settings,
    ) -> io::Result<()> {
        let Some((sender, visitor)) = mail.other_reply_address(company) else { return Ok(()) };
        let mut known = self.senders.iter().chain(&settings.customers);
        if self.senders.len() == ASKED_MAX || known.any(|one| one.eq_ignore_ascii_case(sender)) {
            return Ok(());
        }
        // The value 0 is that of an unknown sender.
        let visitor = self.hasher.hash_one(visitor) | 1;
        let last = self.last_visitors.update(sender, |_| visitor)?;
        if last != 0 && last != visitor {
            self.senders.push(sender.to_owned());
        }
        Ok(())
    }

    /// `company` has the entries so far, which an answer replaces.
    pub(super) fn questions(self, company: &[String]) -> Vec<Question> {
        let question = |sender: String| {
            let with_form = format!("{},{sender}", company.join(","));
            Question::new(format!("the mails of {sender} have different people in `Reply-To`"))
                .or("it is a form, and each of them is a customer", [("--company", with_form)])
                .or("it is one customer", [("--customer", sender)])
        };
        self.senders.into_iter().map(question).collect()
    }
}
