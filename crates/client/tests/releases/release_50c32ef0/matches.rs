//! The enums. A closed one is matched without a wildcard, and an open one keeps its variants.

use std::error::Error;
use std::path::PathBuf;
use std::time::Duration;

use acquaint_api::changes::{ChangeCause, ChangeKind};
use acquaint_api::cluster::{
    Consistency, ContradictoryRead, MoveStep, NodeRole, TakesEffect, WorkerState,
};
use acquaint_api::context::ContextFormat;
use acquaint_api::erasure::{ErasureMode, ErasureStatus};
use acquaint_api::experience::{
    EvaluationBound, QueueName, SegmentState, TaskKind, TransitionCause, TransitionKind,
    TransitionReason,
};
use acquaint_api::keys::{KeyKind, KeyState};
use acquaint_api::profiles::{
    EvidenceLine, ExplanationVerdict, ExportLine, ExportedLine, FactBody, FactStatement,
    FindingCode, InteractionBody, PartitionBody, ProfileBody, RevocationBody, SafeguardEffect,
    Section, Share, SourcedTrait, SubjectFormat, TraitBody, WithheldReason,
};
use acquaint_api::search::Matching;
use acquaint_api::story::{MatterKind, MatterState, OrderState, Side, StoryEventKind};
use acquaint_api::tracking::{MessageKind, Note, RejectReason, VerdictKind};
use acquaint_api::{
    ErrorCode, ExportedFact, ProfileKey, ProfileKeyError, SafeguardFactBody, SafeguardKind,
    ServiceError, Successors, TokenError,
};
use acquaint_client::ClientError;
use serde_json::Value;

use super::any;

/// Matches each variant with all its fields, and builds it again.
macro_rules! closed {
    ($($name:ident {
        $($variant:ident $(($inner:ty))? $({ $($field:ident: $type:ty),* $(,)? })?),* $(,)?
    })*) => {$(
        const _: fn($name) -> $name = |value| match value {$(
            $name::$variant $((ignored!($inner)))? $({ $($field: _),* })? => {
                $name::$variant $((any::<$inner>()))? $({ $($field: any::<$type>()),* })?
            }
        )*};
    )*};
}

/// The pattern for an unnamed field of a type.
macro_rules! ignored {
    ($type:ty) => {
        _
    };
}

/// Names each variant.
macro_rules! open {
    ($($name:ident { $($variant:ident),* $(,)? })*) => {$(
        const _: &[$name] = &[$($name::$variant),*];
    )*};
}

closed! {
    ErrorCode {
        InvalidRequest, InvalidJson, InvalidEncoding, InvalidMessage, TooLarge, InvalidKey,
        InvalidToken, TokenMismatch, InvalidRules, InvalidQuery, InvalidSegment, Unauthorized,
        Forbidden, NotFound, ProfileNotFound, FactNotFound, KeyNotFound, WebhookNotFound,
        SegmentNotFound, NodeNotFound, MethodNotAllowed, Timeout, IdentifierShared,
        IdentifierBlocked, RulesConflict, ClusterConflict, CursorExpired, RateLimited, StorageQuota,
        Overloaded, Unavailable, AuditUnavailable, DiskLow, Internal, ErasureNotFound,
        ErasureConflict, InvalidComputedTrait, ComputedTraitNotFound,
    }
    ExportedFact { Operator(FactBody), Safeguard(SafeguardFactBody) }
    ProfileKey { Identifier { namespace: String, value: String }, Profile(String) }
    ProfileKeyError { Form, TooLong }
    SafeguardKind { Safeguard }
    ServiceError {
        Refused {
            code: ErrorCode, message: String, retry_after: Option<Duration>,
            successors: Option<Successors>,
        },
        NoResponse { message: String, source: Box<dyn Error + Send + Sync> }, Unreadable(String),
    }
    TokenError { Damaged, OtherKind, Version(u8) }
    ChangeCause { Message, Retraction, Fact, Undo, Step, Rules, OrderSources, TooMany, Missed }
    ChangeKind { Created, Updated, Renamed, Merged, Split, Regrouped, Gone, Everything }
    Consistency { Strong, Session, Local }
    ContradictoryRead { SessionWithoutAfter, LocalWithAfter, StrongAndStale }
    MoveStep { Copy, CatchUp, Promote, Demote, Drop }
    NodeRole { Admitted, Learner, Voter }
    TakesEffect { Reload, Restart, Never }
    WorkerState { Working, Idle, Standby, Retrying, Stopped }
    ContextFormat { Text, Json }
    ErasureMode { Forget, Suppress }
    ErasureStatus { Pending, InProgress, Completed }
    QueueName { Waiting, Overdue, Detractors }
    SegmentState { Disabled, Building, Ready }
    TaskKind { Ticket, Conversation, Promise, Survey }
    TransitionCause { Message, Time, Identity, Definition, Import, Rebuild }
    TransitionKind { Entered, Exited, Inherited, Ended }
    KeyKind { Write, Token, Identity }
    KeyState { Valid, Expired, Revoked }
    EvidenceLine {
        Rules(Value), Fact { fact: Value, keys: Value }, Evidence { evidence: Value, keys: Value },
        Partition(PartitionBody),
    }
    ExplanationVerdict { SameProfile, Refused, Unconnected, Unknown, Withheld }
    ExportLine {
        Profile(Box<ProfileBody>),
        Interaction { profile_id: Option<String>, interaction: Box<InteractionBody> },
        Fact(Box<FactBody>),
    }
    ExportedLine { Profile, Interaction(&[u8]), Fact(&[u8]) }
    FactStatement {
        MustLink { a: String, b: String }, NeverLink { a: String, b: String },
        Block { key: String }, Split { key: String }, Revoke { source: String },
        RevokeMessage { key: String, message: String },
        RevokeStatements { source: String, effect: Option<RevocationBody> },
    }
    FindingCode {
        MissingIdentifier, AnonymousOnly, LoginAlone, NeverLinked, PlaceholderDropped, WrongClock,
        UnreadableTime, InvalidIdentityHash, ClaimedLink, ClaimedFact, SharedIdentifier,
        SharedAddress, BlockedIdentifier,
    }
    Section {
        Identifiers, Traits, Preferences, Consents, Seen, Channels, Events, Kinds, Groups, Orders,
        Surveys, Sentiment, ActiveDays,
    }
    Share { All, Days, Strands, None }
    SubjectFormat { Json, Html }
    TraitBody { Sourced(SourcedTrait), Plain(Value) }
    WithheldReason { Purpose, Consent, Masked }
    Matching { Exact, Similar, Partial }
    MatterKind { Promise, Ticket, Feedback }
    MatterState { Open, Closed }
    OrderState { Placed, Updated, Shipped, Delivered, PartiallyRefunded, Refunded, Cancelled }
    Side { Customer, Agent, Bot, Unknown }
    StoryEventKind { Note, Answer, Failure, Notable, Routine }
    MessageKind { Identify, Track, Page, Screen, Group, Alias }
    Note {
        TimeClamped, TimeDropped, ValueDropped, FactNotTaken, IdDerived, IdReused,
        PlaceholderDropped, IdentityUnverified, NoOp, KeptApart, TimeCorrected, TimeDoubtful,
        Revoked, Reduced,
    }
    RejectReason {
        InvalidJson, NotAnObject, TooLarge, UnknownType, InvalidMember, MissingEvent,
        MissingIdentifier, InvalidMessageId, InvalidIdentifier, TooManyIdentifiers, ValueOverBound,
        InvalidTime, NotAllowed, Erased, Expired,
    }
    VerdictKind { Accepted, Duplicate, Rejected }
    ClientError {
        Address(String), Certificate { path: PathBuf, reason: String }, Setup(reqwest::Error),
        Connection { url: String, source: reqwest::Error },
        Refused {
            status: u16, code: Option<ErrorCode>, message: String, retry_after: Option<Duration>,
            successors: Option<Successors>,
        },
        Unreadable { url: String, detail: String, quote: String },
    }
}

open! {
    EvaluationBound { CustomerInteractions, CustomerWork, WorkspaceTurn, Sample }
    TransitionReason {
        NoConsent, Cooldown, Once, NoBackfill, Maintenance, Disabled, NoEntry, IdChanged,
    }
    SafeguardEffect { Apart, Together, Foreign, Shared, Hub, Owners, Anonymous, Strand }
}
