//! The identifiers of a profile, strongest namespace first, then by value.

use acquaint_access::{Disclosed, Names};
use acquaint_api::profiles::{IdentifierBody, Section};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_identity::{IdentifierId, Member, ProfileView, Rank};
use acquaint_profile::ProfileId;
use serde::ser::{Serialize, SerializeMap, Serializer};

/// An identifier, borrowed from the profile view.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Listed<'a> {
    rank: Rank,
    namespace: &'a str,
    value: &'a str,
    id: IdentifierId,
    is_anchor: bool,
    /// The matching key, if it differs from the value.
    matching_key: Option<&'a str>,
}

impl<'a> Listed<'a> {
    /// The visible identifiers of a profile.
    pub(super) fn of(
        context: &'a ReadContext<'_>,
        disclosed: &Disclosed<'_>,
        names: &Names,
        view: &'a ProfileView,
    ) -> Vec<Self> {
        let mut listed = Vec::with_capacity(view.members.len());
        let is_visible = |member: &&Member| names.include(context.namespace(member.rank.0));
        for member in view.members.iter().filter(is_visible) {
            for identifier in &member.identifiers {
                listed.push(Self {
                    rank: member.rank,
                    namespace: context.namespace(member.rank.0),
                    value: &identifier.canonical,
                    id: identifier.id,
                    is_anchor: identifier.is_anchor,
                    matching_key: (member.key != identifier.canonical).then_some(&member.key),
                });
            }
        }
        listed.sort_unstable();
        // An asset that several members held in turn is listed under each of them.
        listed.dedup();
        if disclosed.is_masked() {
            // The order of the values would reveal a part of them.
            listed.sort_by_key(|one| (one.rank, one.id));
        }
        listed
    }

    /// The JSON of the identifier. `verbose` adds its details.
    pub(super) fn json(&self, disclosed: &'a Disclosed<'a>, verbose: bool) -> ListedJson<'_> {
        ListedJson { listed: self, disclosed, verbose }
    }
}

/// The serialized form of an identifier: see [`IdentifierBody`].
pub(super) struct ListedJson<'a> {
    listed: &'a Listed<'a>,
    disclosed: &'a Disclosed<'a>,
    verbose: bool,
}

impl Serialize for ListedJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { listed, disclosed, .. } = self;
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("namespace", listed.namespace)?;
        map.serialize_entry("value", &disclosed.identifier(listed.namespace, listed.value))?;
        if self.verbose {
            map.serialize_entry("profileId", &profile_id(listed.id))?;
            map.serialize_entry("anchor", &listed.is_anchor)?;
            if let Some(key) = listed.matching_key {
                let key = disclosed.identifier(listed.namespace, key);
                map.serialize_entry("matchingKey", &key)?;
            }
        }
        map.end()
    }
}

/// All visible identifiers with their details.
pub(crate) fn identifiers(
    context: &ReadContext<'_>,
    disclosed: &Disclosed<'_>,
    view: &ProfileView,
) -> Vec<IdentifierBody> {
    let Some(names) = disclosed.names(Section::Identifiers) else {
        return Vec::new();
    };
    let shown = |listed: &Listed<'_>, value: &str| {
        disclosed.identifier(listed.namespace, value).into_owned()
    };
    let body = |listed: &Listed<'_>| IdentifierBody {
        namespace: listed.namespace.to_owned(),
        value: shown(listed, listed.value),
        profile_id: Some(ProfileId(acquaint_profile::IdentifierId(listed.id.0)).to_string()),
        anchor: Some(listed.is_anchor),
        matching_key: listed.matching_key.map(|key| shown(listed, key)),
    };
    Listed::of(context, disclosed, names, view).iter().map(body).collect()
}
