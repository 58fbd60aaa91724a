//! A caller whose scope is checked.

use std::marker::PhantomData;
use std::ops::Deref;
use std::sync::Arc;

use acquaint_access::{Caller, Error as AccessError, Scope};
use acquaint_api::ProfileKey;
use acquaint_api::audit::Surface;
use acquaint_api::keys::customer_tokens::OWN_KEY;
use acquaint_customer_view::profile_key;
use acquaint_error::Error;
use acquaint_replica::{Freshness, ReadGuarantee};
use futures::future::BoxFuture;

use super::scopes::ScopeMarker;
use super::{NodeService, Reached, Read};
use crate::Node;

/// A use case in progress.
pub(super) type Running<'a, T> = BoxFuture<'a, Result<T, Error>>;
/// A read in progress. It fails if the node cannot give its guarantee.
pub(super) type Reading<'a, T> = Running<'a, Read<T>>;

/// A caller who has the scope `S`, with the use cases of this scope.
pub struct Authorized<S> {
    pub(super) node: Arc<Node>,
    pub(super) caller: Caller,
    scope: PhantomData<fn() -> S>,
}

impl<S: ScopeMarker> Authorized<S> {
    /// Checks the scope of a caller.
    pub fn new(node: &Arc<Node>, mut caller: Caller) -> Result<Self, AccessError> {
        if !S::ADMITS_CONFINED {
            caller.require_unconfined()?;
        }
        caller.require(S::SCOPE)?;
        // Facts, exports and the audit log are about whole profiles.
        if !matches!(S::SCOPE, Scope::ProfilesRead | Scope::Ingest) {
            caller.drop_proof();
        }
        Ok(Self { node: Arc::clone(node), caller, scope: PhantomData })
    }

    /// The same caller with the parameter `proof` of its request. Only reads of profiles have one.
    pub fn with_proof(self, proof: Option<bool>) -> Result<Self, AccessError> {
        if S::SCOPE != Scope::ProfilesRead {
            return Ok(self);
        }
        Ok(Self { caller: self.caller.with_proof(proof)?, ..self })
    }
}

impl<S> Authorized<S> {
    /// The same caller for one purpose, if the request has one.
    pub fn for_purpose(self, purpose: Option<&str>) -> Result<Self, AccessError> {
        Ok(Self { caller: self.caller.for_purpose(purpose)?, ..self })
    }

    /// The same caller with the reason of the request, for the audit log.
    #[must_use]
    pub fn with_reason(mut self, reason: String) -> Self {
        self.caller.reason = reason;
        self
    }

    /// The same caller on another surface, for the audit log.
    #[must_use]
    pub fn through(mut self, surface: Surface) -> Self {
        self.caller.surface = surface;
        self
    }

    /// The use cases of all scopes for this caller. Each checks its own.
    pub fn service(&self) -> NodeService {
        NodeService::new(Arc::clone(&self.node), self.caller.clone())
    }

    /// Parses a key. With a token for one customer, it can be `me`.
    pub fn key(&self, text: &str) -> Result<ProfileKey, Error> {
        match &self.caller.confinement {
            Some(own) if text == OWN_KEY => Ok(own.key.clone()),
            _ => profile_key(text),
        }
    }

    /// The key with which a use case reads or writes. That of a token for one customer is always
    /// its own, so no change of identity after this check can lead to another.
    pub(super) async fn own<'a>(&'a self, key: &'a ProfileKey) -> Result<&'a ProfileKey, Error> {
        let Some(own) = &self.caller.confinement else { return Ok(key) };
        if own.key != *key {
            Box::pin(self.node.reads.check_own_key(&self.caller, own.key.clone(), key.clone()))
                .await?;
        }
        Ok(&own.key)
    }

    /// Runs a read as soon as the node can give the guarantee.
    pub(super) fn read<'a, T: Send + 'a, E: Send + 'a>(
        &'a self,
        at: &'a ReadGuarantee,
        read: impl Future<Output = Result<T, E>> + Send + 'a,
    ) -> Running<'a, Read<T, E>> {
        Box::pin(async move {
            let freshness = self.node.local.ensure_fresh(at).await?;
            Ok(self.finish(freshness, read.await))
        })
    }

    /// Runs a read that takes no guarantee, unless the data of the node is too old for any read.
    pub(super) fn recent<'a, T: Send + 'a>(
        &'a self,
        read: impl Future<Output = Result<T, Error>> + Send + 'a,
    ) -> Running<'a, T> {
        Box::pin(async move {
            self.node.local.ensure_fresh(&ReadGuarantee::default()).await?;
            read.await
        })
    }

    /// The result of a read that has just ended.
    pub(super) fn finish<T, E>(&self, freshness: Freshness, outcome: Result<T, E>) -> Read<T, E> {
        Read { reached: Reached { freshness, position: self.node.local.position() }, outcome }
    }
}

impl<S> Deref for Authorized<S> {
    type Target = Caller;

    fn deref(&self) -> &Caller {
        &self.caller
    }
}
