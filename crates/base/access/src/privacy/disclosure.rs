//! The visible data of the customers of a workspace, for one caller.

use std::sync::Arc;

use acquaint_api::ErrorCode;
use acquaint_api::profiles::{Section, WithheldReason};
use acquaint_profile::{Kind, Profile};

use super::Disclosed;
use super::purpose::Purpose;
use crate::Error;
use crate::caller::Caller;
use crate::clock::now;
use crate::workspace::Workspace;

/// The visible data of customers, for one request.
#[derive(Clone, Debug, Default)]
pub struct Disclosure {
    /// The purpose of the read. Without one, everything is visible.
    pub purpose: Option<Arc<Purpose>>,
    /// Whether identifiers are masked.
    pub(super) is_masked: bool,
    /// Whether the reader may see one customer only.
    is_confined: bool,
    /// Whether a key gives only the part of its profile that it reaches without a claim.
    stops_at_claims: bool,
    /// Whether the reader has demanded that, and so sees no links.
    demands_proof: bool,
}

impl Disclosure {
    /// Everything, for work of the node itself.
    pub fn everything() -> Self {
        Self::default()
    }

    /// Everything of the customers whom a caller may change, for the checks of a write.
    pub fn for_write(caller: &Caller) -> Self {
        Self { is_confined: caller.is_confined(), ..Self::default() }
    }

    /// Whether the reader may see one customer only.
    pub fn is_confined(&self) -> bool {
        self.is_confined
    }

    /// Whether a key gives the data of a customer whom only a page connects with it.
    pub fn follows_claims(&self) -> bool {
        !self.stops_at_claims
    }

    /// Whether the token or the request demands proof.
    pub fn demands_proof(&self) -> bool {
        self.demands_proof
    }

    /// The disclosure for a purpose of the configuration. Fails if the policy lacks it.
    pub fn for_purpose(name: Option<&str>, workspace: &Workspace) -> Result<Self, Error> {
        let found = name.map(|name| workspace.privacy.purpose(name).cloned()).transpose();
        let purpose = found.map_err(|text| Error::refused(ErrorCode::InvalidRequest, text))?;
        Ok(Self { purpose, ..Self::default() })
    }

    /// The disclosure to a caller. Fails if its purpose is unclear or unknown.
    pub fn to(caller: &Caller, workspace: &Workspace) -> Result<Self, Error> {
        let refused = |message| Error::refused(ErrorCode::InvalidRequest, message);
        let mut purposes = caller.purposes.iter();
        let purpose = match (purposes.next(), purposes.next()) {
            (None, _) => None,
            (Some(name), None) => {
                Some(Arc::clone(workspace.privacy.purpose(name).map_err(refused)?))
            }
            (Some(_), Some(_)) => {
                return Err(refused(format!(
                    "the token has several purposes: add the parameter `purpose` with one of {}",
                    caller.purpose_names()
                )));
            }
        };
        Ok(Self {
            purpose,
            is_masked: caller.is_masked(),
            is_confined: caller.is_confined(),
            stops_at_claims: !caller.follows_claims(workspace),
            demands_proof: caller.demands_proof(),
        })
    }

    /// Whether some entries of a section are visible.
    pub fn shows(&self, section: Section) -> bool {
        self.purpose.as_ref().is_none_or(|purpose| purpose.sections.contains_key(&section))
    }

    /// Whether new interactions can be visible, of which only one fact is known: whether a track
    /// message is among them.
    pub fn may_show_interactions(&self, has_events: bool) -> bool {
        let others = [Kind::Identify, Kind::Page, Kind::Screen, Kind::Group, Kind::Alias];
        self.purpose.as_ref().is_none_or(|purpose| {
            has_events && purpose.interactions.is_some()
                || others.into_iter().any(|kind| purpose.shows_interaction(kind, None))
        })
    }

    /// Whether some identifiers are masked or withheld.
    pub fn hides_identifiers(&self) -> bool {
        let purpose = self.purpose.as_ref();
        self.is_masked || purpose.is_some_and(|purpose| !purpose.shows_all(Section::Identifiers))
    }

    /// A number that distinguishes it from all others in the workspace. 0 is everything.
    pub fn id(&self) -> u64 {
        let purpose = self.purpose.as_ref().map_or(0, |purpose| purpose.id);
        let limits = (u64::from(self.is_confined) << 63)
            | (u64::from(self.demands_proof) << 62)
            | (u64::from(self.stops_at_claims) << 61);
        ((purpose << 1) | u64::from(self.is_masked)) ^ limits
    }

    /// The reason why some data is not visible. None if everything is.
    pub fn restriction(&self) -> Option<WithheldReason> {
        match &self.purpose {
            Some(_) => Some(WithheldReason::Purpose),
            None if self.is_masked => Some(WithheldReason::Masked),
            None => self.is_confined.then_some(WithheldReason::Internal),
        }
    }

    /// Fails if the caller does not see all of `what`, which cannot be shown in part.
    pub fn require_everything(&self, what: &str) -> Result<(), Error> {
        match self.restriction() {
            None => Ok(()),
            Some(_) => Err(self.forbidden(what)),
        }
    }

    /// Fails if the caller does not see links between the identifiers of any customer. `what`
    /// consists of them.
    pub fn require_links(&self, what: &str) -> Result<(), Error> {
        if self.shows_links() { Ok(()) } else { Err(self.forbidden(what)) }
    }

    /// Fails if the reader demands proof. `what` would name the customer whom a key claims.
    pub fn refuse_demand(&self, what: &str) -> Result<(), Error> {
        match self.demands_proof {
            true => Err(Error::refused(ErrorCode::Forbidden, unproved(what))),
            false => Ok(()),
        }
    }

    /// The refusal to show `what`.
    pub fn forbidden(&self, what: &str) -> Error {
        let message = match &self.purpose {
            Some(purpose) => format!("the purpose `{}` does not include {what}", purpose.name),
            None if !self.is_masked => unproved(what),
            None => format!("a token that sees masked identifiers cannot read {what}"),
        };
        Error::refused(ErrorCode::Forbidden, message)
    }

    /// Whether links between identifiers are visible for every customer. They show identifiers,
    /// first names and birth dates, also of other customers.
    pub fn shows_links(&self) -> bool {
        !self.is_confined
            && !self.demands_proof
            && self.purpose.as_ref().is_none_or(|purpose| {
                let is_whole = |section| purpose.shows_all(section);
                purpose.consent.is_none()
                    && is_whole(Section::Identifiers)
                    && is_whole(Section::Traits)
            })
    }

    /// Whether customers must have granted a consent.
    pub fn needs_consent(&self) -> bool {
        self.purpose.as_ref().is_some_and(|purpose| purpose.consent.is_some())
    }

    /// Whether a customer has granted the consent that the purpose needs, if it needs one. In an
    /// incomplete profile, a refusal can be missing. Such a customer has granted nothing.
    pub fn has_consent(&self, profile: &Profile, is_complete: bool) -> bool {
        let consent = self.purpose.as_ref().and_then(|purpose| purpose.consent.as_ref());
        consent.is_none_or(|consent| is_complete && profile.has_granted(consent, now()))
    }

    /// The disclosure of a customer with these identifiers.
    pub fn of_customer<'a, 'i>(
        &'a self,
        workspace: &'a Workspace,
        identifiers: impl IntoIterator<Item = &'i str>,
        has_consent: bool,
    ) -> Disclosed<'a> {
        Disclosed::new(workspace, self, has_consent, identifiers)
    }
}

fn unproved(what: &str) -> String {
    format!("a read that demands proof cannot show {what}")
}
