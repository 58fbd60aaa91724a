//! The literals of messages, changes, contexts, reviews, searches and errors.

use std::collections::BTreeMap;

use acquaint_api::changes::{
    ChangeBody, ChangeCause, ChangeCursor, ChangeKind, ChangesBody, ChangesQuery, DeadLetterBody,
    DeadLettersBody, DeliveriesBody, DeliveryBody, NewWebhookBody, WebhookBody, WebhookSecretBody,
    WebhooksBody,
};
use acquaint_api::cluster::Consistency;
use acquaint_api::context::{
    CandidateBody, ContextBody, ContextFact, ContextFormat, ContextPosition, ContextQuery,
};
use acquaint_api::profiles::{RefusalBody, SafeguardBody, Section, WithheldBody};
use acquaint_api::review::duplicates::{
    BulkMergeBody, BulkMergeRequest, BulkMergeStep, ComparedProfileBody, DuplicateBody,
    DuplicatesBody, DuplicatesQuery, MatchBody, MatchPartBody, MatchRequest, MatchesBody,
    MergeHoldBody, MergeRunBody, MergeRunsBody,
};
use acquaint_api::review::{
    HubBody, HubsBody, MergeBody, MergeCandidateBody, MergeCandidatesBody, MergedProfileBody,
    MergesBody, PreviewBody, PreviewedProfileBody, ReviewQuery,
};
use acquaint_api::search::{
    CustomerMatch, FacetValue, Fragment, Highlight, Matching, ScoreExplanation, SearchBody,
    SearchPage, SearchRequest, WordMatch,
};
use acquaint_api::tracking::json::ReadJson;
use acquaint_api::tracking::{
    ConnectorBody, ConnectorEventsBody, Message, MessageKind, Note, Recorded, RejectReason,
    Rejection, RemarkBody, Report, SampleBody, SourceBody, SourcesBody, Verdict, VerdictKind,
};
use acquaint_api::{
    ErrorBody, ErrorCode, ErrorDetail, PageToken, Position, ReadOptions, SafeguardFactBody,
    SafeguardKind, Successors, TokenOrigin,
};
use serde_json::{Map, Value};

use super::any;

literals! {
    ErrorBody { error: ErrorDetail, request_id: Option<String> }
    ErrorDetail { code: ErrorCode, message: String, docs: String, successors: Option<Successors> }
    PageToken { query: u32, time: i64, row: [u8; 16] }
    Position { origin: TokenOrigin, slot_map: u64, identified: bool, groups: BTreeMap<u16, u64> }
    ReadOptions {
        consistency: Option<Consistency>, after: Option<Position>, max_staleness_ms: Option<u64>,
        purpose: Option<String>,
    }
    SafeguardFactBody {
        id: String, kind: SafeguardKind, safeguard: SafeguardBody, author: String, reason: String,
        time: String,
    }
    Successors { profiles: Vec<String>, more: bool }
    TokenOrigin { cluster: [u8; 6], generation: u32 }
    ChangeBody {
        kind: ChangeKind, old: Vec<String>, new: Vec<String>, sections: Vec<Section>,
        cause: Option<ChangeCause>, fact: Option<String>, sample_message_ids: Vec<String>,
    }
    ChangeCursor { origin: TokenOrigin, groups: BTreeMap<u16, u64> }
    ChangesBody { changes: Vec<ChangeBody>, cursor: ChangeCursor, position: Position, more: bool }
    ChangesQuery {
        cursor: Option<ChangeCursor>, limit: Option<usize>, wait_seconds: u64,
        purpose: Option<String>,
    }
    DeadLetterBody { id: String, time: String, error: String, body: Value }
    DeadLettersBody { dead_letters: Vec<DeadLetterBody> }
    DeliveriesBody { deliveries: Vec<DeliveryBody> }
    DeliveryBody { id: String, time: String, kind: String, changes: u64, error: Option<String> }
    NewWebhookBody { url: String }
    WebhookBody {
        id: String, url: String, created: String, failing_since: Option<String>,
        last_error: Option<String>, dead_letters: usize, disabled: bool, segments: Vec<String>,
    }
    WebhookSecretBody { webhook: WebhookBody, secret: String }
    WebhooksBody { webhooks: Vec<WebhookBody> }
    CandidateBody {
        id: String, name: Option<String>, traits: BTreeMap<String, String>,
        last_seen: Option<String>,
    }
    ContextBody {
        id: Option<String>, text: Option<String>, facts: Option<Vec<ContextFact>>, tokens: usize,
        as_of: String, replaced: Vec<String>, left_out: BTreeMap<String, usize>,
        candidates: Vec<CandidateBody>, question: Option<String>, pending: bool,
    }
    ContextFact { section: String, text: String, day: Option<String>, source: Option<String> }
    ContextPosition { latest_ms: u64, digests: Vec<u32> }
    ContextQuery {
        budget: Option<usize>, topic: Option<String>, since: Option<String>, format: ContextFormat,
        at: ReadOptions,
    }
    HubBody { key: String, id: String, namespace: String, neighbours: u32, limit: u32 }
    HubsBody { hubs: Vec<HubBody>, next: Option<String> }
    MergeBody {
        kind: ChangeKind, cause: ChangeCause, fact: Option<String>, old: Vec<MergedProfileBody>,
        new: Vec<MergedProfileBody>, truncated: bool,
    }
    MergeCandidateBody { profiles: [String; 2], refusal: RefusalBody }
    MergeCandidatesBody { candidates: Vec<MergeCandidateBody>, next: Option<String> }
    MergedProfileBody { id: String, key: Option<String> }
    MergesBody { merges: Vec<MergeBody>, next: Option<String> }
    PreviewBody {
        before: Vec<PreviewedProfileBody>, after: Vec<PreviewedProfileBody>, complete: bool,
    }
    PreviewedProfileBody { id: String, identifiers: Vec<String>, truncated: bool }
    ReviewQuery { limit: Option<usize>, page: Option<String>, at: ReadOptions }
    BulkMergeBody {
        run: Option<String>, merged: Vec<DuplicateBody>, held: Vec<DuplicateBody>,
        next: Option<String>,
    }
    BulkMergeRequest { above: Option<f64>, page: Option<String> }
    BulkMergeStep { above: Option<f64>, accept: Vec<String>, page: Option<String> }
    ComparedProfileBody { id: String, key: String, values: BTreeMap<String, String> }
    DuplicateBody {
        profiles: [ComparedProfileBody; 2], score: f64, parts: Vec<MatchPartBody>,
        hold: Option<MergeHoldBody>, reasons: Vec<String>,
    }
    DuplicatesBody {
        pairs: Vec<DuplicateBody>, fields: BTreeMap<String, u32>, pending: bool,
        next: Option<String>,
    }
    DuplicatesQuery { above: Option<f64>, limit: Option<usize>, page: Option<String> }
    MatchBody {
        profile: ComparedProfileBody, score: f64, parts: Vec<MatchPartBody>,
        hold: Option<MergeHoldBody>,
    }
    MatchPartBody { field: String, level: Option<String>, weight: f64 }
    MatchRequest { traits: BTreeMap<String, Value>, above: Option<f64>, limit: Option<usize> }
    MatchesBody { matches: Vec<MatchBody>, ignored: Vec<String>, withheld: Vec<WithheldBody> }
    MergeHoldBody { reason: String, detail: String }
    MergeRunBody { id: String, time: String, author: String, links: u64, undone: u64 }
    MergeRunsBody { runs: Vec<MergeRunBody>, truncated: bool }
    CustomerMatch {
        id: String, names: Vec<String>, identifiers: Vec<String>, last_seen: Option<String>,
        orders: Option<u64>, revenue: Option<String>, currency: Option<String>,
        unmatched: Vec<String>, highlights: Vec<Highlight>, explanation: Option<ScoreExplanation>,
    }
    FacetValue { value: String, count: u64 }
    Fragment { text: String, matches: bool }
    Highlight { field: String, fragments: Vec<Fragment> }
    ScoreExplanation { score: u64, recency: u64, words: Vec<WordMatch> }
    SearchBody {
        customers: Vec<CustomerMatch>, position: Option<Position>, total: u64, matching: Matching,
        notes: Vec<String>, facets: BTreeMap<String, Vec<FacetValue>>, next: Option<SearchPage>,
    }
    SearchPage { query: u32, matching: Matching, time: i64, key: u64, tie: u64 }
    SearchRequest {
        query: String, limit: Option<usize>, page: Option<String>, sort: Option<String>,
        facets: Vec<String>, complete: bool, explain: bool, after: Option<String>,
    }
    WordMatch { word: String, field: String, text: String, kind: String, points: u64 }
    ConnectorBody { preset: Option<String>, url: String, events: Vec<ConnectorEventsBody> }
    ConnectorEventsBody { outcome: String, count: u64, last_seen: String, failure: Option<String> }
    Message {
        kind: MessageKind, message_id: Option<String>, user_id: Option<String>,
        anonymous_id: Option<String>, previous_id: Option<String>, group_id: Option<String>,
        event: Option<String>, name: Option<String>, category: Option<String>,
        channel: Option<String>, traits: Map<String, Value>, properties: Map<String, Value>,
        context: Map<String, Value>, identity_hash: Option<String>, timestamp: Option<String>,
        original_timestamp: Option<String>, sent_at: Option<String>, notes: Vec<Note>,
        recorded: Option<Box<Recorded>>,
    }
    Recorded {
        identifiers: Vec<String>, source: String, trust: String, received_on: Option<String>,
        order_source: Option<bool>,
    }
    Rejection { message_id: Option<String>, reason: RejectReason, detail: String }
    RemarkBody { kind: String, messages: u64, latest: Vec<SampleBody> }
    Report { verdicts: Vec<Verdict>, position: Position }
    SampleBody { message_id: Option<String>, received: String, detail: Option<String> }
    SourceBody {
        name: String, trust: String, accepted: u64, duplicate: u64, rejected: u64,
        reasons: Vec<RemarkBody>, notes: Vec<RemarkBody>, first_seen: Option<String>,
        last_seen: Option<String>, connector: Option<ConnectorBody>,
    }
    SourcesBody { sources: Vec<SourceBody>, truncated: bool }
    Verdict {
        message_id: Option<String>, verdict: VerdictKind, reason: Option<RejectReason>,
        detail: Option<String>, notes: Vec<Note>, matter_id: Option<String>,
    }
    ReadJson { value: Value, is_repaired: bool }
}
