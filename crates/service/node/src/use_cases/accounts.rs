//! The use cases that read accounts.

use acquaint_api::accounts::{AccountBody, AccountQuery, AccountsBody, AccountsQuery};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_error::Error;
use acquaint_query::profile_api;
use acquaint_replica::ReadGuarantee;

use super::authorized::{Reading, Running};
use super::scopes::ProfilesRead;
use super::{Authorized, Read};

impl Authorized<ProfilesRead> {
    /// A page of the accounts.
    pub fn accounts<'a>(
        &'a self,
        query: &'a AccountsQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, AccountsBody> {
        let read = self.node.query.accounts(&self.caller, query.clone());
        self.read_accounts(at, read, |page| page.pending = true)
    }

    /// An account with a page of its members.
    pub fn account<'a>(
        &'a self,
        id: &'a str,
        query: &'a AccountQuery,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, AccountBody> {
        let read = self.node.query.account(&self.caller, id.to_owned(), query.clone());
        self.read_accounts(at, read, |account| account.pending = true)
    }

    /// A resource of an account in Segment's Profile API.
    pub fn account_api<'a>(
        &'a self,
        id: &'a str,
        resource: &'a str,
        asked: profile_api::Parameters,
        at: &'a ReadGuarantee,
    ) -> Reading<'a, profile_api::Answer> {
        let read = self.node.query.account_api(&self.caller, id, resource, asked);
        self.read_accounts(at, read, |_| ())
    }

    /// Runs a read when the accounts are current. One without a guarantee waits only a moment.
    fn read_accounts<'a, T: Send + 'a>(
        &'a self,
        at: &'a ReadGuarantee,
        read: impl Future<Output = Result<T, Error>> + Send + 'a,
        mark_pending: fn(&mut T),
    ) -> Reading<'a, T> {
        Box::pin(async move {
            let freshness = self.node.local.ensure_fresh(at).await?;
            let (segments, workspace) = (&self.node.segments, self.caller.workspace);
            let is_current = match *at == ReadGuarantee::default() {
                true => segments.catch_up_accounts(workspace).await?,
                false => segments.ensure_accounts(workspace).await.map(|()| true)?,
            };
            let mut outcome = read.await;
            match &mut outcome {
                _ if is_current => {}
                Ok(body) => mark_pending(body),
                Err(error) if error.code() == ErrorCode::NotFound => {
                    let message = "this node has not derived all accounts yet".to_owned();
                    return Err(Error::Unavailable { message });
                }
                Err(_) => {}
            }
            Ok(self.finish(freshness, outcome))
        })
    }
}

impl<S> Authorized<S> {
    /// Runs a read as soon as the node and the accounts of these customers give the guarantee. A
    /// customer without a group waits for no account.
    pub(super) fn read_members<'a, T: Send + 'a, E: Send + 'a>(
        &'a self,
        keys: Vec<ProfileKey>,
        at: &'a ReadGuarantee,
        read: impl Future<Output = Result<T, E>> + Send + 'a,
    ) -> Running<'a, Read<T, E>> {
        Box::pin(async move {
            let freshness = self.node.local.ensure_fresh(at).await?;
            if *at != ReadGuarantee::default()
                && !keys.is_empty()
                && self.node.local.config().experience.enabled
                && self.node.query.has_members(&self.caller, keys).await?
            {
                self.node.segments.ensure_accounts(self.caller.workspace).await?;
            }
            Ok(self.finish(freshness, read.await))
        })
    }
}
