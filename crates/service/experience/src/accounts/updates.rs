//! Updates: the evaluation of all members of a changed account, a page in each step.
//!
//! Accounts take turns, so a large one does not delay the others until its end.

use acquaint_error::Error;
use acquaint_experience_model::account::Ties;
use acquaint_experience_rows::accounts::{Table, member_of};
use acquaint_experience_rows::{decode, encode};
use acquaint_identity::IdentifierId;
use acquaint_storage::row::MembershipCause;
use serde::{Deserialize, Serialize};

use super::AccountChanges;

/// The progress of an update.
#[derive(Serialize, Deserialize)]
struct Update {
    /// The next member. It is empty before the first page.
    next: Vec<u8>,
    /// Whether the account has changed again after the first page.
    is_repeated: bool,
    /// The cause of its last change.
    cause: MembershipCause,
}

impl AccountChanges<'_> {
    pub(super) fn begin_update(&mut self, id: &str, cause: MembershipCause) -> Result<(), Error> {
        let key = self.rows.key(Table::Updates, &self.rows.pseudonym(id));
        let running: Option<Update> = match self.writes.get(&key) {
            Some(written) => written.as_deref().map(decode).transpose()?,
            None => self.rows.get(Table::Updates, &self.rows.pseudonym(id))?,
        };
        self.progress.updates += u64::from(running.is_none());
        let next = running.map(|running| running.next).unwrap_or_default();
        let update = Update { is_repeated: !next.is_empty(), next, cause };
        self.writes.insert(key, Some(encode(&update)?));
        Ok(())
    }

    /// The next members to evaluate. The step must evaluate all of them.
    pub(crate) fn take_members(&mut self, limit: usize) -> Result<Vec<IdentifierId>, Error> {
        let (rows, mut members, mut accounts) = (self.rows, Vec::new(), 0);
        if self.progress.updates == 0 {
            return Ok(members);
        }
        let start = std::mem::take(&mut self.progress.next_update);
        let rest = rows.scan(&rows.key(Table::Updates, &[]), &start, |pseudonym, update| {
            if members.len().max(accounts) == limit {
                return Ok(false);
            }
            accounts += 1;
            members.extend(self.advance(pseudonym, decode(update)?, limit - members.len())?);
            Ok(true)
        })?;
        self.progress.next_update = rest.unwrap_or_default();
        Ok(members)
    }

    /// The next page of an update.
    fn advance(
        &mut self,
        pseudonym: &[u8],
        update: Update,
        limit: usize,
    ) -> Result<Vec<IdentifierId>, Error> {
        let (prefix, mut page) = (self.rows.key(Table::Members, pseudonym), Vec::new());
        let rest = self.rows.scan(&prefix, &update.next, |key, _| {
            page.push(member_of(key)?);
            Ok(page.len() <= limit)
        })?;
        page.truncate(limit);
        let rest = match rest {
            Some(next) => Some(Update { next, ..update }),
            None if update.is_repeated => {
                Some(Update { next: Vec::new(), is_repeated: false, ..update })
            }
            None => None,
        };
        self.progress.updates -= u64::from(rest.is_none());
        let key = self.rows.key(Table::Updates, pseudonym);
        self.writes.insert(key, rest.as_ref().map(encode).transpose()?);
        Ok(page)
    }

    /// The news in the accounts of a customer whose members are being updated.
    pub(crate) fn news_of(&self, ties: &Ties) -> Result<Option<MembershipCause>, Error> {
        let mut news = None;
        if self.progress.updating_since.is_none() {
            return Ok(news);
        }
        for (id, _) in ties.accounts.iter().filter(|(_, tie)| tie.since.is_some()) {
            let update: Option<Update> = self.rows.get(Table::Updates, &self.rows.pseudonym(id))?;
            match update.map(|update| update.cause) {
                cause @ Some(MembershipCause::Message) => return Ok(cause),
                cause @ Some(MembershipCause::Import) => news = cause,
                _ => {}
            }
        }
        Ok(news)
    }
}
