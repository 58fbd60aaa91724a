//! The authentication of the console. No other route accepts its cookie.

use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_api::audit::Surface;
use acquaint_console::{Login, Session, Viewer};
use acquaint_node::config::Scope;
use acquaint_node::{Caller, NOT_READY, NodeService};
use axum::http::HeaderMap;

use super::{NodeAccess, reason};
use crate::clients::Rank;
use crate::failure::Failure;

impl NodeAccess {
    /// The rank of the login of a request.
    pub(crate) fn console_rank(&self, headers: &HeaderMap) -> Rank {
        let holder = self.holder(&Login::of_cookie(headers));
        holder.filter(|caller| !caller.is_confined()).map_or(Rank::Unknown, |_| Rank::Trusted)
    }

    /// The session of a login. The service checks the scopes.
    pub(crate) fn console_session(&self, login: &Login) -> Result<Session, Failure> {
        if !self.is_ready() {
            return Err(Failure::new(ErrorCode::Unavailable, NOT_READY));
        }
        let invalid = || Failure::new(ErrorCode::Unauthorized, "missing or invalid token");
        let mut caller =
            self.holder(login).ok_or_else(invalid)?.for_purpose(login.purpose.as_deref())?;
        caller.require_unconfined()?;
        if caller.purposes.len() > 1 {
            let names = Vec::from_iter(caller.purposes.iter().map(String::as_str)).join(", ");
            let message = format!("missing purpose: expected one of {names}");
            return Err(Failure::new(ErrorCode::InvalidRequest, message));
        }
        caller.reason = reason::checked("reason", login.reason().as_bytes())?;
        caller.surface = Surface::Console;
        let scopes = Scope::ALL.into_iter().filter(|scope| caller.may(*scope));
        let viewer = Viewer {
            name: caller.source.clone(),
            workspace: caller.workspace.0,
            zone: self.node.query.zone(&caller)?,
            scopes: scopes.map(Scope::as_str).collect(),
            purpose: caller.purposes.first().cloned(),
            is_masked: caller.is_masked(),
            is_anonymous: self.is_open() && login.token.is_none(),
        };
        // Staff see claims, marked as such. A token that demands proof still follows none.
        caller.proof = Some(false);
        let service = Arc::new(NodeService::new(Arc::clone(&self.node), caller));
        Ok(Session { service, viewer })
    }

    fn holder(&self, login: &Login) -> Option<Caller> {
        let holder = login.token.as_deref().and_then(|token| self.node.authenticate_token(token));
        holder.or_else(|| self.node.anonymous())
    }
}
