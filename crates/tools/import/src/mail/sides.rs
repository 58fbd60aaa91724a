//! The question which side of a mailbox is the company's. A wrong guess would make customers of its
//! staff.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use acquaint_mail::{Mail, is_at_provider};

use crate::proposal::Question;

/// The addresses and domains that are counted, and those that are offered.
const COUNTED_MAX: usize = 100_000;
const OFFERED_MAX: usize = 4;

/// The number of mails with each address and domain.
#[derive(Default)]
pub(super) struct Sides {
    counts: BTreeMap<String, u64>,
    mails: u64,
}

impl Sides {
    pub(super) fn add(&mut self, mail: &Mail) {
        self.mails += 1;
        let sides: BTreeSet<&str> = mail.addresses().map(side).collect();
        for side in sides {
            if self.counts.len() < COUNTED_MAX || self.counts.contains_key(side) {
                *self.counts.entry(side.to_owned()).or_default() += 1;
            }
        }
    }

    /// The question, if there is any mail. None of them has the `given` addresses.
    pub(super) fn question(self, given: &[String]) -> Option<Question> {
        let mut question = Question::new(match given {
            [] => "the mails do not say which side is the company's".to_owned(),
            _ => format!("no mail is from or to {}", given.join(" or ")),
        });
        let mut counts = Vec::from_iter(self.counts);
        counts.sort_by_key(|(_, count)| Reverse(*count));
        for (side, count) in counts.into_iter().take(OFFERED_MAX) {
            let label = format!("{side}, in {count} of {} mails", self.mails);
            question = question.or(label, [("--company", side)]);
        }
        (self.mails > 0).then(|| question.or_text("--company", "", "ADDRESS"))
    }
}

/// The domain of an address, or at a public provider the address itself.
fn side(address: &str) -> &str {
    let domain = address.rsplit('@').next().unwrap_or(address);
    if is_at_provider(address) { address } else { domain }
}
