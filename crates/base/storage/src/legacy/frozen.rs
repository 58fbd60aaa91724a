//! The rows and commands of release 25b63bb whose version 1 has another form today.
//!
//! - The encoding has no names, so only the order of fields and variants matters. It never changes.
//! - Parts that are computed again are tuples, or begin with an underscore.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_identity::{self as identity, EvidenceIdentifier, FactId, Source, Undo};
use acquaint_profile::{
    self as profile, Channel, Flags, Identifiers, Kind, MessageId, Namespaces, Region, StrandId,
    Timestamp, Value, WorkspaceId, WorkspaceSecret,
};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::row::{AccessKeyRow, AccessRight, OrderSources, WorkspaceRow};
use crate::{Error, codec};

/// Variants of the commands of the registry.
pub(super) const DEFINE_WORKSPACE: u8 = 0;
pub(super) const SET_ACCESS_KEYS: u8 = 1;
/// A variant of the commands of an anchors group.
pub(super) const INGEST: u8 = 0;
/// A variant of the commands of the identity group.
pub(super) const OBSERVE: u8 = 1;

type Id = [u8; 16];

/// Decodes a value. All had version 1.
pub(super) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Error> {
    const NAME: &str = "a value of release 25b63bb";
    let [1, 0, body @ ..] = bytes else {
        let version = bytes.first().copied().unwrap_or(0);
        let message = "expected version 1 without encryption".to_owned();
        return Err(Error::Decode { name: NAME, version, message });
    };
    codec::decode_body(NAME, 1, body)
}

/// Decodes the fields of an enum whose variant is known.
pub(super) fn fields<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Error> {
    decode(bytes).map(|(_variant, fields): (u32, T)| fields)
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
    pub(super) fn current(self, (trust, ..): Testimony) -> profile::Interaction {
        profile::Interaction {
            message_id: self.message_id,
            kind: self.kind,
            event: self.event,
            channel: self.channel,
            time: self.time,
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
    (Interaction, bool, StrandId, profile::IdentifierId, Vec<Identifier>, Testimony);

/// An identifier with its vertex and its matching key.
type Identifier = (EvidenceIdentifier, Id, String);

#[derive(Deserialize)]
enum Statement {
    MustLink(Identifier, Identifier),
    NeverLink(Identifier, Identifier),
    Block(Identifier),
    RevokeMessage(String, Identifier, BTreeSet<(identity::IdentifierId, identity::StrandId)>),
    Split(Identifier),
    Revoke(Source),
}

#[derive(Deserialize)]
pub(super) struct Fact(FactId, Statement, String, String, i64);

impl From<Fact> for identity::Fact {
    fn from(Fact(id, statement, author, reason, at_ms): Fact) -> Self {
        use identity::{RevokedMessage, Statement as Current};
        let statement = match statement {
            Statement::MustLink(a, b) => Current::MustLink(a.0, b.0),
            Statement::NeverLink(a, b) => Current::NeverLink(a.0, b.0),
            Statement::Block(one) => Current::Block(one.0),
            Statement::Split(one) => Current::Split(one.0),
            Statement::Revoke(source) => Current::Revoke(source),
            Statement::RevokeMessage(message_id, (identifier, ..), strands) => {
                Current::RevokeMessage(RevokedMessage { message_id, identifier, strands })
            }
        };
        Self { id, statement, author, reason, at_ms }
    }
}

type NamespaceRule =
    (String, bool, u8, u32, bool, u32, Vec<u32>, Vec<u8>, Vec<String>, Vec<String>);

/// The identity rules of an epoch.
#[derive(Deserialize)]
pub struct LegacyRules {
    _compiled: (Vec<NamespaceRule>, Vec<Vec<String>>, [u32; 10]),
    /// The text of the file.
    pub text: String,
    /// The author.
    pub author: String,
    /// The reason.
    pub reason: String,
    /// The time, in milliseconds since 1970.
    pub at_ms: i64,
}

#[derive(Deserialize)]
pub(super) enum BuildCursor {
    Evidence { _after: Option<(Id, Id)> },
    Facts { _after: Option<Id> },
    All,
}

/// The epoch that serves, is being built, is being removed, and the last one.
pub(super) type EpochsRow = (u32, Option<(u32, BuildCursor)>, Option<(u32, bool)>, u32);

#[derive(Deserialize)]
pub(super) enum IdentityCommand {
    DefineWorkspace(WorkspaceId, LegacyRules),
    /// Never decoded: evidence follows from the interactions.
    Observe,
    State(WorkspaceId, Fact),
    UndoFact(WorkspaceId, FactId, Undo),
    Step {
        _workspace: WorkspaceId,
    },
    BuildRules(WorkspaceId, LegacyRules),
    SwitchRules(WorkspaceId, u32),
    CancelRules(WorkspaceId, u32),
}
