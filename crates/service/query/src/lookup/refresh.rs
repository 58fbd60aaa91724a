//! Lookups without a caller, which refresh the cache of responses: see [`super::conversations`].
//!
//! - A refresh is a small read from memory, like a lookup on the thread of its request.
//! - It has no audit record and takes no quota. The lookup that receives the response has both.

use acquaint_access::{Disclosure, Workspace};
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_replica::Error;
use acquaint_storage::Error as StorageError;

use super::answer_cache::Answer;
use crate::context::ReadContext;
use crate::fold::extent::extent;
use crate::lookup::conversations::Conversation;
use crate::options::LookupOptions;
use crate::{Query, lookup};

impl Query {
    /// Watches the customer of a response that a lookup has found stale.
    pub(crate) fn watch_conversation(
        &self,
        workspace: &Workspace,
        disclosure: Disclosure,
        key: &ProfileKey,
        options: &LookupOptions,
        stale: &Answer,
    ) {
        let conversation =
            Conversation::new(workspace.id, disclosure, key.clone(), options.clone());
        let anchors = extent(&workspace.namespaces, &stale.view).into_iter();
        self.conversations.watch(conversation, anchors.map(|part| part.anchor));
    }

    /// Replaces the stale response of a conversation. It fails only for a fault of the node.
    pub fn refresh_answer(&self, conversation: &Conversation) -> Result<(), Error> {
        let Conversation { workspace, disclosure, key, options, .. } = conversation;
        let (workspace, kept) = (self.local.workspace(*workspace)?, self.answers());
        let last = kept.last(&workspace, disclosure, key, options);
        if last.as_ref().is_some_and(|last| last.is_current(self.local.store())) {
            return Ok(());
        }
        let Some(refreshes) = last.as_ref().and_then(|last| last.begin_refresh()) else {
            conversation.end();
            return Ok(());
        };
        let context = ReadContext::inline(&self.local, &workspace, disclosure.clone());
        match context.and_then(|context| lookup::compute(&context, last, key, options)) {
            Ok((_, Some(answer))) => {
                let answer = Answer { refreshes: refreshes.into(), ..answer };
                kept.keep(&workspace, disclosure, key, options, answer);
                self.local.counters().answer_cache_refreshes.inc();
            }
            Ok((_, None)) | Err(Error::Storage(StorageError::NotInMemory)) => {}
            // Lookups in the pool would allow further refreshes, which would all fail.
            Err(Error::ReadTooLarge { .. }) => conversation.end(),
            Err(error) if error.code() == ErrorCode::Internal => return Err(error),
            // The customer is gone or is not applied yet. The next lookup reports this.
            Err(_) => {}
        }
        Ok(())
    }
}
