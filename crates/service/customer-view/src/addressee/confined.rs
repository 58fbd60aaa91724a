//! The customer of a token for one customer.
//!
//! - Every read and write uses the identifier of the token, whichever key the request has.
//! - Anybody can make a page claim that an own address or browser belongs to another's login. Such
//!   a claim must not lead a token to this customer.

use acquaint_access::Caller;
use acquaint_api::profiles::KeyLink;
use acquaint_api::{ErrorCode, ProfileKey};
use acquaint_error::Error;
use acquaint_identity::{KeyId, Lookup, ProfileView};

use crate::{ReadContext, Reads};

impl Reads {
    /// Fails unless a key names the same customer as the identifier of the caller's token. The
    /// error is the same for an unknown key and for that of another.
    pub async fn check_own_key(
        &self,
        caller: &Caller,
        own: ProfileKey,
        key: ProfileKey,
    ) -> Result<(), Error> {
        self.read_for_write(caller, move |context| {
            let (own_vertex, vertex) = (context.vertex(&own)?, context.vertex(&key).ok());
            // Another spelling of the identifier needs no profile.
            if vertex == Some(own_vertex) {
                return Ok(());
            }
            let root = |vertex: KeyId| match context.resolve(|resolver| resolver.lookup(vertex))? {
                Lookup::Profile(view) => Ok::<_, Error>(Some(view.root)),
                _ => Ok(None),
            };
            match (root(own_vertex)?, vertex.map(root).transpose()?.flatten()) {
                (Some(own), Some(named)) if own == named => Ok(()),
                _ => {
                    let message =
                        "the token is for another customer: name none, or use the key `me`";
                    Err(Error::refused(ErrorCode::Forbidden, message))
                }
            }
        })
        .await
    }
}

impl ReadContext<'_> {
    /// Fails if only a claim may connect the identifier of a token with the rest of its profile.
    pub(crate) fn check_proof(&self, own: KeyId, view: &ProfileView) -> Result<(), Error> {
        let mut is_alone = true;
        for other in self.persons(view).filter(|member| member.vertex != own) {
            is_alone = is_alone
                && self.is_like_browser(other.rank, self.vertex_row(other.vertex)?.trust());
        }
        if is_alone {
            return Ok(());
        }
        // A browser can pass to another person while the token lives, even a proved one.
        let row = self.vertex_row(own)?;
        if !self.is_device(row.rank) && self.link(own, view)? > KeyLink::Claimed {
            return Ok(());
        }
        let message = "nothing proves that the identifier of the token belongs to its profile: \
            request the token for a login or an address that one of your servers has sent";
        Err(Error::refused(ErrorCode::Forbidden, message))
    }
}
