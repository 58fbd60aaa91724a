//! The literals of profiles, timelines and identity.

use std::collections::BTreeMap;

use acquaint_api::accounts::AccountBody;
use acquaint_api::changes::{ChangeCause, ChangeKind};
use acquaint_api::experience::{CustomerMeasuresBody, EmotionBody, StageBody};
use acquaint_api::profiles::{
    ActiveDaysBody, AnnotationBody, BuildingBody, ClaimedConsent, ClaimedPreference, ConsentBody,
    ConsentRequest, DiskBody, DoctorBody, EpochBody, ExplanationBody, ExplanationVerdict, FactBody,
    FactRequest, FactStatement, FactsBody, FindingBody, FindingCode, GraphBody, GraphNodeBody,
    GroupBody, HealthBody, HitBody, IdentifierBody, IdentifiersBody, InteractionBody,
    KeptPeriodBody, LinkBody, LookupAnswer, LookupBody, LookupRequest, MoneyBody, OmittedBody,
    PartitionBody, PassageBody, PreferenceBody, PreferenceRequest, PreferencesBody, ProfileBody,
    ProfileChangeBody, ProfileChangeCursor, ProfileChangesBody, RebuildBody, RebuildRequest,
    RecallQuery, RefusalBody, RevocationBody, RulesBody, RulesRequest, RulesTextBody,
    SafeguardBody, SafeguardEffect, SeenBody, SentimentBody, SentimentPoint, Share, SourcedTrait,
    SpanBody, StatedBody, StatementRequest, SubjectAccessBody, SubjectBody, SubjectFactBody,
    SubjectFormat, SubjectQuery, SubjectSourceBody, SubjectSummaryBody, SubjectTransitionBody,
    SurveyBody, Thousandths, TimelinePage, TraitBody, TraitChangeBody, TraitHistoryBody,
    TraitHistoryQuery, TraitRuleBody, WithheldBody, WithheldReason,
};
use acquaint_api::story::{Side, StoryBody};
use acquaint_api::tracking::Note;
use acquaint_api::{ErrorDetail, PageToken, Position, ProfileQuery, ReadOptions, TimelineQuery};
use serde_json::Value;

use super::any;

literals! {
    ActiveDaysBody { count: u64, first: Option<String>, last: Option<String> }
    AnnotationBody {
        message_id: String, source: String, received: Option<String>,
        sentiment: Option<Thousandths>, emotion: Option<String>, topic: Option<String>,
        leaving: bool, revoked: bool,
    }
    BuildingBody { rules: EpochBody, per_mille: u32, ready: bool }
    ClaimedConsent { granted: bool, source: String, time: String }
    ClaimedPreference { value: Value, source: String, time: String }
    ConsentBody {
        purpose: String, granted: bool, expires_at: Option<String>, source: String, time: String,
        claimed: Option<ClaimedConsent>,
    }
    ConsentRequest { granted: bool, expires_at: Option<String> }
    DiskBody { free_bytes: u64, free_bytes_min: u64 }
    DoctorBody { findings: Vec<FindingBody>, identifiers: u64, complete: bool }
    EpochBody { epoch: u32, algorithm: Option<u32>, author: String, reason: String, time: String }
    ExplanationBody {
        a: String, b: String, verdict: ExplanationVerdict, summary: String, path: Vec<LinkBody>,
        refusals: Vec<RefusalBody>, withheld: Vec<WithheldBody>, pending: bool,
    }
    FactBody { id: String, statement: FactStatement, author: String, reason: String, time: String }
    FactRequest { statement: FactStatement, author: String, reason: String }
    FactsBody { facts: Vec<FactBody>, truncated: bool }
    FindingBody {
        code: FindingCode, source: Option<String>, namespace: Option<String>, count: u64,
        message: String, advice: String, sample_identifiers: Vec<String>,
        sample_message_ids: Vec<String>,
    }
    GraphBody {
        id: String, nodes: Vec<GraphNodeBody>, links: Vec<LinkBody>, refusals: Vec<RefusalBody>,
        omitted: Vec<OmittedBody>, refusals_omitted: u64, truncated: bool,
        withheld: Vec<WithheldBody>, pending: bool,
    }
    GraphNodeBody { key: String, namespace: String, value: String, layer: u8, share: Share }
    GroupBody { group: String, leader: Option<u64>, applied: u64 }
    HealthBody {
        ready: bool, writable: bool, node_id: u64, problems: Vec<String>, groups: Vec<GroupBody>,
        disk: DiskBody,
    }
    HitBody { score: u32, passage: PassageBody, related: Vec<PassageBody> }
    IdentifierBody {
        namespace: String, value: String, profile_id: Option<String>, anchor: Option<bool>,
        matching_key: Option<String>,
    }
    IdentifiersBody {
        id: String, identifiers: Vec<IdentifierBody>, withheld: Vec<WithheldBody>, pending: bool,
    }
    InteractionBody {
        message_id: String, kind: String, event: Option<String>, channel: String, time: String,
        received: Option<String>, received_on: Option<String>, identifiers: Vec<String>,
        traits: BTreeMap<String, Value>, properties: BTreeMap<String, Value>,
        context: BTreeMap<String, Value>, source: String, trust: String, order_source: Option<bool>,
        notes: Vec<Note>, withheld: Vec<WithheldBody>, annotation: Option<AnnotationBody>,
    }
    KeptPeriodBody { owner: String, first: Option<String>, last: Option<String> }
    LinkBody {
        a: String, b: String, rule: String, days: u64, first_day: Option<String>,
        last_day: Option<String>, sources: Vec<String>, sample_message_ids: Vec<String>,
        through: Option<String>, fact: Option<String>, weakest: bool,
    }
    LookupAnswer {
        key: String, profile: Option<ProfileBody>, error: Option<ErrorDetail>,
        defaults: BTreeMap<String, Value>,
    }
    LookupBody { answers: Vec<LookupAnswer> }
    LookupRequest {
        keys: Vec<String>, fields: Option<Vec<String>>, verbose: bool, interactions: usize,
        topic: Option<String>, scope: Option<String>, after: Option<String>,
        purpose: Option<String>,
    }
    MoneyBody {
        orders: u64, revenue: String, refunds: u64, refunded: String, claimed: u64, cancelled: u64,
    }
    OmittedBody { namespace: String, layer: u8, count: u64 }
    PartitionBody { digest: String, nodes: u64, profiles: u64, pending: bool }
    PassageBody {
        message_id: String, time: String, event: String, channel: String, source: String,
        claimed: bool, internal: bool, speaker: Option<Side>, agent: Option<String>,
        conversation: Option<String>, text: Option<String>, details: BTreeMap<String, String>,
        matched: Vec<String>,
    }
    PreferenceBody {
        topic: String, value: Value, stated: bool, several: bool, scope: Option<String>,
        confidence: Option<Thousandths>, expires_at: Option<String>, source: String, time: String,
        claimed: Option<ClaimedPreference>,
    }
    PreferenceRequest {
        value: Value, scope: Option<String>, inferred: bool, several: bool,
        confidence: Option<Thousandths>, expires_at: Option<String>,
    }
    PreferencesBody {
        id: Option<String>, preferences: Vec<PreferenceBody>, consents: Vec<ConsentBody>,
        segments: Option<Vec<String>>, computed: Option<BTreeMap<String, Value>>,
        defaults: BTreeMap<String, Value>, truncated: Vec<String>, withheld: Vec<WithheldBody>,
        pending: bool,
    }
    ProfileBody {
        id: String, aliases: Vec<String>, identifiers: Option<Vec<IdentifierBody>>,
        traits: Option<BTreeMap<String, TraitBody>>, trait_rules: BTreeMap<String, TraitRuleBody>,
        preferences: Option<Vec<PreferenceBody>>, consents: Option<Vec<ConsentBody>>,
        seen: Option<SeenBody>, channels: Option<BTreeMap<String, u64>>,
        events: Option<BTreeMap<String, u64>>, kinds: Option<BTreeMap<String, u64>>,
        groups: Option<BTreeMap<String, BTreeMap<String, Value>>>,
        orders: Option<BTreeMap<String, MoneyBody>>, surveys: Option<BTreeMap<String, SurveyBody>>,
        sentiment: Option<SentimentBody>, active_days: Option<ActiveDaysBody>,
        story: Option<StoryBody>, segments: Option<Vec<String>>,
        measures: Option<CustomerMeasuresBody>, stage: Option<StageBody>,
        emotion: Option<EmotionBody>, computed: Option<BTreeMap<String, Value>>,
        accounts: Option<Vec<AccountBody>>, claimed_groups: Vec<String>,
        interactions: Option<Vec<InteractionBody>>, as_of: Option<String>, truncated: Vec<String>,
        withheld: Vec<WithheldBody>, expires_at: Option<String>, pending: bool,
    }
    ProfileChangeBody {
        kind: ChangeKind, old: Vec<String>, new: Vec<String>, cause: ChangeCause,
        fact: Option<String>, sample_message_ids: Vec<String>,
    }
    ProfileChangeCursor { index: u64, seq: u32 }
    ProfileChangesBody { changes: Vec<ProfileChangeBody>, cursor: ProfileChangeCursor, more: bool }
    ProfileQuery { fields: Vec<String>, verbose: bool, interactions: usize, at: ReadOptions }
    RebuildBody { strands: u64, cursor: Option<String> }
    RebuildRequest { cursor: Option<String> }
    RecallQuery { q: Option<String>, timeline: TimelineQuery }
    RefusalBody {
        a: String, b: String, rule: String, detail: String, values: Option<[String; 2]>, days: u64,
        first_day: Option<String>, last_day: Option<String>, sources: Vec<String>,
        sample_message_ids: Vec<String>, through: Option<String>, fact: Option<String>,
    }
    RevocationBody { interactions: u64, refusals_kept: u64, pending: bool }
    RulesBody {
        serving: EpochBody, building: Option<BuildingBody>, leaving: Option<u32>,
        earlier: Vec<EpochBody>,
    }
    RulesRequest { rules: Option<String>, epoch: Option<u32>, author: String, reason: String }
    RulesTextBody { epoch: EpochBody, rules: String }
    SafeguardBody {
        effect: SafeguardEffect, keys: Vec<String>, until: Option<String>,
        periods: Vec<KeptPeriodBody>, follows: Option<String>,
    }
    SeenBody {
        first: Option<String>, last: Option<String>, by_channel: BTreeMap<String, SpanBody>,
        interactions: u64,
    }
    SentimentBody {
        count: u64, mean: Thousandths, most_negative: SentimentPoint, most_positive: SentimentPoint,
        last: SentimentPoint,
    }
    SentimentPoint { score: Thousandths, time: String, message_id: String }
    SourcedTrait { value: Value, source: String, time: String }
    SpanBody { first: String, last: String }
    StatedBody {
        message_id: String, position: Position, effective: bool, detail: Option<String>,
        notes: Vec<Note>, created: bool, customers: Option<u32>, replaced: Vec<PreferenceBody>,
        matter_id: Option<String>,
    }
    StatementRequest {
        event: String, properties: BTreeMap<String, Value>, channel: Option<String>, create: bool,
    }
    SubjectAccessBody { time: String, action: String, reason: Option<String> }
    SubjectBody {
        time: String, profile: Option<ProfileBody>, interactions: Vec<InteractionBody>,
        sources: Vec<SubjectSourceBody>, facts: Vec<SubjectFactBody>,
        transitions: Vec<SubjectTransitionBody>, accesses: Vec<SubjectAccessBody>,
        summary: SubjectSummaryBody,
    }
    SubjectFactBody { time: String, statement: FactStatement, reason: Option<String>, undone: bool }
    SubjectQuery { format: SubjectFormat, inferred: bool }
    SubjectSourceBody { name: String, interactions: u64 }
    SubjectSummaryBody { interactions: u64, inferred_left_out: u64, omissions: Vec<String> }
    SubjectTransitionBody { time: String, segment: Option<String>, member: bool }
    SurveyBody {
        count: u64, mean: Thousandths, min: Thousandths, max: Thousandths, last: Thousandths,
        last_time: String,
    }
    TimelinePage {
        id: String, interactions: Vec<InteractionBody>, hits: Vec<HitBody>,
        changes: Vec<TraitChangeBody>, truncated: bool, older: Option<PageToken>,
        next: Option<PageToken>, withheld: Vec<WithheldBody>, pending: bool,
    }
    TimelineQuery {
        channel: Option<String>, event: Option<String>, from: Option<String>, to: Option<String>,
        limit: Option<usize>, page: Option<PageToken>, at: ReadOptions,
    }
    TraitChangeBody {
        name: String, value: Value, before: Option<Value>, time: String, reduced: bool,
        source: String, message_id: Option<String>,
    }
    TraitHistoryBody {
        id: String, history: Vec<TraitChangeBody>, rule: Option<TraitRuleBody>,
        truncated: Vec<String>, withheld: Vec<WithheldBody>, pending: bool,
    }
    TraitHistoryQuery { to: Option<String>, at: ReadOptions }
    TraitRuleBody { sources: Vec<String>, keep: String, ignore_empty: bool }
    WithheldBody { field: String, reason: WithheldReason }
}

const _: Thousandths = Thousandths(800_i64);
