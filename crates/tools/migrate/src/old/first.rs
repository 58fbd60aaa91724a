//! The types of release 25b63bb whose version 1 has another form in the later releases.
//!
//! Parts that are computed again are tuples, or begin with an underscore.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{self as identity, EvidenceIdentifier, FactId, RevokedMessage, Source};
use acquaint_profile::{
    self as profile, Channel, Flags, IdentifierId, Identifiers, Kind, MessageId, Namespaces,
    Region, Sequence, StrandId, Timestamp, Value, WorkspaceId, WorkspaceSecret,
};
use acquaint_storage::row::{AccessKeyRow, AccessRight, OrderSources, WorkspaceRow};
use serde::Deserialize;

use super::identity::OldRules;
use super::value;
use crate::Error;

/// Decodes the row of a workspace.
pub(super) fn workspace(bytes: &[u8]) -> Result<WorkspaceRow, Error> {
    value::decode::<Workspace>("WorkspaceRow", bytes).map(WorkspaceRow::from)
}

#[derive(Deserialize)]
pub(super) struct Workspace(WorkspaceId, String, WorkspaceSecret, Region, Namespaces, u16);

impl From<Workspace> for WorkspaceRow {
    fn from(Workspace(id, name, secret, region, namespaces, identity_group): Workspace) -> Self {
        let order_sources = OrderSources::default();
        Self { id, name, secret, region, namespaces, identity_group, order_sources }
    }
}

#[derive(Deserialize)]
pub(super) enum Trust {
    Public,
    Server,
}

#[derive(Deserialize)]
enum Right {
    Write(Trust),
    Token(BTreeSet<String>),
}

#[derive(Deserialize)]
pub(super) struct AccessKey(WorkspaceId, String, Right);

impl From<AccessKey> for AccessKeyRow {
    fn from(AccessKey(workspace, name, right): AccessKey) -> Self {
        let right = match right {
            Right::Write(Trust::Public) => AccessRight::Write(identity::Trust::Public),
            Right::Write(Trust::Server) => AccessRight::Write(identity::Trust::Server),
            Right::Token(scopes) => AccessRight::Token(scopes),
        };
        Self::new(workspace, name, right)
    }
}

#[derive(Deserialize)]
pub(super) struct Interaction {
    message_id: MessageId,
    kind: Kind,
    event: Option<String>,
    channel: Channel,
    time: Timestamp,
    received: Timestamp,
    identifiers: Identifiers,
    traits: BTreeMap<String, Value>,
    properties: BTreeMap<String, Value>,
    context: BTreeMap<String, Value>,
    source: String,
    flags: u8,
}

impl Interaction {
    /// The living interaction, with the trust that its evidence had.
    pub(super) fn living(self, (trust, ..): Testimony) -> profile::Interaction {
        profile::Interaction {
            message_id: self.message_id,
            kind: self.kind,
            event: self.event,
            channel: self.channel,
            time: self.time,
            sequence: Sequence::NONE,
            received: self.received,
            identifiers: self.identifiers,
            traits: self.traits,
            properties: self.properties,
            context: self.context,
            source: self.source,
            trust: match trust {
                Trust::Public => profile::Trust::Public,
                Trust::Server => profile::Trust::Server,
            },
            flags: Flags(self.flags.into()),
        }
    }
}

/// Trust, alias, day, first name and birth date.
pub(super) type Testimony = (Trust, bool, u32, Option<String>, Option<String>);

pub(super) type InteractionRow = (Interaction, StrandId, Testimony, BTreeSet<FactId>);

pub(super) type IngestMessage =
    (Interaction, bool, StrandId, IdentifierId, Vec<Identifier>, Testimony);

/// An identifier with its vertex and its matching key.
type Identifier = (EvidenceIdentifier, [u8; 16], String);

#[derive(Deserialize)]
enum Statement {
    MustLink(Identifier, Identifier),
    NeverLink(Identifier, Identifier),
    Block(Identifier),
    RevokeMessage(String, Identifier, BTreeSet<(identity::IdentifierId, identity::StrandId)>),
    Split(Identifier),
    Revoke(Source),
}

/// A fact. A revoked message has the strand ids of this release.
#[derive(Deserialize)]
pub(super) struct Fact(FactId, Statement, String, String, i64);

impl From<Fact> for identity::Fact {
    fn from(Fact(id, statement, author, reason, at_ms): Fact) -> Self {
        use identity::Statement as Living;
        let statement = match statement {
            Statement::MustLink(a, b) => Living::MustLink(a.0, b.0),
            Statement::NeverLink(a, b) => Living::NeverLink(a.0, b.0),
            Statement::Block(one) => Living::Block(one.0),
            Statement::Split(one) => Living::Split(one.0),
            Statement::Revoke(source) => Living::Revoke(source),
            Statement::RevokeMessage(message_id, (identifier, ..), strands) => {
                Living::RevokeMessage(RevokedMessage { message_id, identifier, strands })
            }
        };
        Self { id, statement, author, reason, at_ms }
    }
}

type NamespaceRule =
    (String, bool, u8, u32, bool, u32, Vec<u32>, Vec<u8>, Vec<String>, Vec<String>);

/// The identity rules of an epoch.
#[derive(Deserialize)]
pub(super) struct Rules {
    _compiled: (Vec<NamespaceRule>, Vec<Vec<String>>, [u32; 10]),
    text: String,
    author: String,
    reason: String,
    at_ms: i64,
}

impl From<Rules> for OldRules {
    fn from(Rules { text, author, reason, at_ms, .. }: Rules) -> Self {
        Self { compiled: None, has_last_algorithm: false, text, author, reason, at_ms }
    }
}
