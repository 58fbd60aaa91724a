//! The literals of accounts, stories, measures and segments.

use std::collections::BTreeMap;

use acquaint_api::accounts::{
    AccountBody, AccountMatterBody, AccountMemberBody, AccountNpsBody, AccountQuery,
    AccountTraitOriginBody, AccountsBody, AccountsQuery,
};
use acquaint_api::experience::{
    AnnotationCounts, AnnotationHistoryBody, AnnotationHistoryRequest, AnnotationPreviewBody,
    AnnotationStatusBody, BadExperienceBody, CatalogBody, CatalogNameBody, CatalogValueBody,
    CommentBody, CommentsBody, ComputedTraitBody, ComputedTraitRequest, ComputedTraitsBody,
    ConditionBody, CountBody, CustomerMeasuresBody, EmotionBody, EvaluationBound, ExperienceBody,
    FieldCoverageBody, ForecastBody, ForecastRequest, HoldoutBody, IntervalBody, JourneyBody,
    JourneyStageBody, JourneyStepBody, LastScoreBody, LifetimeValueBody, MeasureBody,
    MeasureGroupBody, MeasureQuery, MeasuresBody, MembersBody, MembersQuery, MembershipBody,
    PersonaBody, PointsBody, PointsReasonBody, PopulationQuery, PreviousBody, QueueEntryBody,
    QueueName, QueueSizeBody, QueuesBody, QueuesQuery, RankedCustomerBody, RankingBody,
    SegmentBody, SegmentMemberBody, SegmentRequest, SegmentState, SegmentsBody, StageBody,
    SubscriptionRequest, TaskKind, TouchpointBody, TransitionBody, TransitionCause, TransitionKind,
    TransitionReason, TransitionsBody, TransitionsQuery, TriggerBody,
};
use acquaint_api::profiles::{IdentifierBody, MoneyBody, Thousandths, WithheldBody};
use acquaint_api::story::{
    ConversationBody, ConversationsPage, MatterBody, MatterKind, MatterState, MattersPage,
    OrderBody, OrderState, OrderStepBody, OrdersPage, ParcelBody, PeakEndBody, ProductBody, Side,
    StoryBody, StoryEventBody, StoryEventKind, StoryQuery, WordsBody,
};
use acquaint_api::{PageToken, Position, ReadOptions};
use serde_json::{Number, Value};

use super::any;

literals! {
    AccountBody {
        id: String, name: Option<String>, kind: String, traits: BTreeMap<String, Value>,
        origins: BTreeMap<String, AccountTraitOriginBody>, member_count: u64,
        open_matters: Option<u64>, orders: Option<BTreeMap<String, MoneyBody>>,
        nps: Option<AccountNpsBody>, members: Vec<AccountMemberBody>, next: Option<String>,
        truncated: Vec<String>, withheld: Vec<WithheldBody>, pending: bool,
    }
    AccountMatterBody {
        id: String, kind: MatterKind, subject: Option<String>, priority: Option<String>,
        overdue: bool, updated_at: String,
    }
    AccountMemberBody {
        id: String, name: Option<String>, identifiers: Vec<IdentifierBody>, since: String,
        open_matters: Vec<AccountMatterBody>, matters_left_out: u64,
    }
    AccountNpsBody { score: Number, promoters: u64, passives: u64, detractors: u64 }
    AccountQuery { open: bool, limit: Option<usize>, page: Option<String> }
    AccountTraitOriginBody { source: String, time: String }
    AccountsBody { accounts: Vec<AccountBody>, next: Option<String>, pending: bool }
    AccountsQuery {
        q: Option<String>, kind: Option<String>, limit: Option<usize>, page: Option<String>,
    }
    AnnotationCounts { annotated: u64, dropped: u64, withheld: u64 }
    AnnotationHistoryBody {
        requested: String, running: bool, percent: u32, counts: AnnotationCounts,
    }
    AnnotationHistoryRequest { days: Option<u32> }
    AnnotationPreviewBody { texts: u64, withheld: u64, tokens: u64, seconds: u64, estimated: bool }
    AnnotationStatusBody {
        model: Option<String>, lag_seconds: u64, problem: Option<String>, tokens_today: u64,
        tokens_per_day: u64, counts: AnnotationCounts, history: Option<AnnotationHistoryBody>,
    }
    BadExperienceBody { time: String, cause: String, inferred: bool }
    CatalogBody {
        names: Vec<CatalogNameBody>, total: u64, sample: u64, truncated: bool,
        building: Option<u16>,
    }
    CatalogNameBody {
        kind: String, event: Option<String>, name: String, customers: u64,
        values: Vec<CatalogValueBody>,
    }
    CatalogValueBody { value: Value, customers: u64 }
    CommentBody {
        customer: SegmentMemberBody, time: String, survey: String, score: Option<Number>,
        text: String, touchpoint: String,
    }
    CommentsBody { comments: Vec<CommentBody>, building: Option<u16>, warnings: Vec<String> }
    ComputedTraitBody {
        name: String, of: Value, op: String, property: Option<String>, limit: Option<u32>,
        says: Option<String>, context: bool, segments: Vec<String>,
    }
    ComputedTraitRequest {
        of: Value, op: String, property: Option<String>, limit: Option<u32>, says: Option<String>,
        context: bool,
    }
    ComputedTraitsBody { traits: Vec<ComputedTraitBody> }
    ConditionBody {
        pointer: String, condition: Value, holds: bool, decides: bool, value: Value,
        since: Option<String>, inferred: bool,
    }
    CountBody { name: String, count: u64 }
    CustomerMeasuresBody {
        nps: Option<LastScoreBody>, csat: Option<LastScoreBody>, ces: Option<LastScoreBody>,
        last_asked: Option<String>, orders: Option<u64>, clv: Vec<LifetimeValueBody>,
        expected_orders: Option<Number>, days_since_order: Option<u32>,
        mean_gap_days: Option<Number>, next_order_at: Option<String>, rfm: Option<String>,
        categories: Vec<CountBody>, preferred_channel: Option<String>,
        counts: BTreeMap<String, u64>, friction: Option<PointsBody>,
        bad_experiences: Option<Vec<BadExperienceBody>>, risk: Option<PointsBody>,
    }
    EmotionBody {
        n: u64, last: Option<Number>, mean: Option<Number>, trend: Option<Number>,
        peak: Option<Number>, end: Option<Number>, peak_end: Option<Number>, label: Option<String>,
        labels: Vec<CountBody>, inferred: Option<u64>, inferred_labels: Option<u64>,
    }
    ExperienceBody { settings: Value, forecast: Option<ForecastBody> }
    FieldCoverageBody {
        pointer: String, kind: String, name: String, evaluated: u64, customers: u64,
        not_compared: u64, nearest: Option<String>,
    }
    ForecastBody {
        parameters: BTreeMap<String, Number>, customers: u64, until: String,
        holdout: Option<HoldoutBody>, at_bounds: Vec<String>, warnings: Vec<String>,
    }
    ForecastRequest { until: Option<String>, holdout_days: Option<u32> }
    HoldoutBody {
        days: u32, customers: u64, parameters: BTreeMap<String, Number>, mae: Option<Number>,
        predicted: Option<Number>, actual: u64,
    }
    IntervalBody { low: Number, high: Number }
    JourneyBody {
        stages: Vec<JourneyStageBody>, transitions: Vec<JourneyStepBody>,
        touchpoints: Vec<TouchpointBody>, building: Option<u16>, warnings: Vec<String>,
    }
    JourneyStageBody { name: String, customers: u64 }
    JourneyStepBody { from: String, to: String, count: u64 }
    LastScoreBody { score: Option<Number>, scale: String, class: String, time: String }
    LifetimeValueBody {
        currency: String, orders: u64, historic: String, aov: Option<String>,
        predicted: Option<String>,
    }
    MeasureBody {
        name: String, says: String, unit: String, from: Option<String>, to: String,
        value: Option<Number>, n: u64, customers: u64, num: Option<Number>, den: u64,
        classes: BTreeMap<String, u64>, groups: Vec<MeasureGroupBody>, measured_in: Option<String>,
        also_in: Vec<String>, hidden_groups: u64, left_out: u64, truncated: bool,
        building: Option<u16>, interval: Option<IntervalBody>, previous: Option<PreviousBody>,
        time_zone: Option<String>, warnings: Vec<String>, inferred: Option<u64>,
    }
    MeasureGroupBody {
        key: String, value: Option<Number>, n: u64, customers: u64, num: Option<Number>, den: u64,
        classes: BTreeMap<String, u64>, interval: Option<IntervalBody>, inferred: Option<u64>,
    }
    MeasureQuery {
        segment: Option<String>, from: Option<String>, to: Option<String>, within: Option<String>,
        by: Option<String>, basis: Option<String>, currency: Option<String>, scale: Option<String>,
        group: Option<String>, class: Option<String>, limit: Option<usize>, page: Option<String>,
    }
    MeasuresBody { measures: Vec<MeasureBody> }
    MembersBody {
        members: Vec<SegmentMemberBody>, total: u64, next: Option<String>, building: Option<u16>,
        sampled: bool, truncated: bool, bounds: Vec<EvaluationBound>, position: Option<Position>,
        fields: Vec<FieldCoverageBody>, warnings: Vec<String>,
    }
    MembersQuery { limit: Option<usize>, page: Option<String> }
    MembershipBody {
        id: String, segment: String, member: bool, conditions: Vec<ConditionBody>,
        next_change: Option<String>, truncated: bool, bounds: Vec<EvaluationBound>,
    }
    PersonaBody {
        segment: String, says: String, total: u64, sample: u64, channels: Vec<CountBody>,
        categories: Vec<CountBody>, friction: Vec<CountBody>, answers: Vec<CountBody>,
        building: Option<u16>,
    }
    PointsBody { score: u32, reasons: Vec<PointsReasonBody> }
    PointsReasonBody { name: String, points: u32, says: String, inferred: bool }
    PopulationQuery {
        segment: Option<String>, from: Option<String>, to: Option<String>, within: Option<String>,
    }
    PreviousBody {
        from: String, to: String, value: Option<Number>, n: u64, interval: Option<IntervalBody>,
    }
    QueueEntryBody {
        customer: SegmentMemberBody, tasks: u64, since: String, kind: TaskKind, id: Option<String>,
        channel: String, subject: Option<String>, text: Option<String>, agent: Option<String>,
        score: Option<Number>, claimed: bool,
    }
    QueueSizeBody { name: QueueName, customers: u64, tasks: u64, lapsed: u64 }
    QueuesBody {
        queues: Vec<QueueSizeBody>, entries: Vec<QueueEntryBody>, next: Option<String>,
        building: Option<u16>, truncated: bool,
    }
    QueuesQuery { name: Option<QueueName>, limit: Option<usize>, page: Option<String> }
    RankedCustomerBody {
        customer: SegmentMemberBody, value: Option<Number>, measured_in: Option<String>, n: u64,
        day: String, result: Option<String>, comment: Option<String>, inferred: bool,
    }
    RankingBody {
        customers: Vec<RankedCustomerBody>, total: u64, values: String, unit: String,
        when: Option<Value>, next: Option<String>, building: Option<u16>, warnings: Vec<String>,
    }
    SegmentBody {
        name: String, says: String, when: Value, trigger: TriggerBody, version: u32,
        state: SegmentState, total: u64, building: Option<u16>, bounds: Vec<EvaluationBound>,
    }
    SegmentMemberBody {
        id: String, user_id: Option<String>, email: Option<String>, name: Option<String>,
        since: Option<String>,
    }
    SegmentRequest {
        name: Option<String>, says: Option<String>, when: Option<Value>, enabled: Option<bool>,
        trigger: Option<TriggerBody>,
    }
    SegmentsBody { segments: Vec<SegmentBody> }
    StageBody { name: String, since: String }
    SubscriptionRequest { url: String, segments: Vec<String> }
    TouchpointBody {
        name: String, moment_of_truth: bool, measures: BTreeMap<String, MeasureGroupBody>,
    }
    TransitionBody {
        id: String, segment: String, kind: TransitionKind, profile_id: String,
        previous_ids: Vec<String>, since: String, cause: TransitionCause, fired: bool,
        reason: Option<TransitionReason>, audience_only: bool, position: Position,
    }
    TransitionsBody { changes: Vec<TransitionBody>, cursor: String, more: bool }
    TransitionsQuery {
        cursor: Option<String>, segment: Option<String>, fired: Option<bool>, limit: Option<usize>,
        wait: Option<u64>,
    }
    TriggerBody { purpose: Option<String>, cooldown: Option<String>, once: bool, backfill: bool }
    ConversationBody {
        id: Option<String>, channel: String, event: String, source: String, subject: Option<String>,
        started_at: String, updated_at: String, ended_at: Option<String>,
        messages: BTreeMap<String, u64>, first_response_seconds: Option<u64>, agents: Vec<String>,
        handovers: u64, words: Vec<WordsBody>, words_left_out: u64, sentiment: Option<PeakEndBody>,
        details: BTreeMap<String, String>, waiting_since: Option<String>,
        inferred_topic: Option<String>,
    }
    ConversationsPage {
        id: String, conversations: Vec<ConversationBody>, total: usize, next: Option<PageToken>,
        truncated: bool, withheld: Vec<WithheldBody>, pending: bool,
    }
    MatterBody {
        id: String, kind: MatterKind, state: MatterState, subject: Option<String>,
        text: Option<String>, update: Option<String>, last_step: String, due_at: Option<String>,
        overdue: bool, opened_at: Option<String>, updated_at: String, closed_at: Option<String>,
        reopened: u64, agent: Option<String>, channel: String, source: String, claimed: bool,
        details: BTreeMap<String, String>, words: Vec<WordsBody>, words_left_out: u64,
        waiting_since: Option<String>, inferred_topic: Option<String>,
    }
    MattersPage {
        id: String, matters: Vec<MatterBody>, total: usize, next: Option<PageToken>,
        truncated: bool, withheld: Vec<WithheldBody>, pending: bool,
    }
    OrderBody {
        id: Option<String>, state: OrderState, amount: Option<String>, refunded: Option<String>,
        currency: Option<String>, counted: bool, claimed: bool, placed_at: Option<String>,
        updated_at: String, channel: String, source: String, products: Vec<ProductBody>,
        parcels: Vec<ParcelBody>, steps: Vec<OrderStepBody>, unpaid: bool, note: Option<String>,
    }
    OrderStepBody {
        state: OrderState, time: String, reason: Option<String>, products: Vec<ProductBody>,
        details: BTreeMap<String, String>,
    }
    OrdersPage {
        id: String, orders: Vec<OrderBody>, total: usize, next: Option<PageToken>, truncated: bool,
        withheld: Vec<WithheldBody>, pending: bool,
    }
    ParcelBody { number: String, carrier: Option<String> }
    PeakEndBody { peak: Thousandths, end: Thousandths, peak_end: Thousandths, inferred: bool }
    ProductBody {
        id: Option<String>, name: Option<String>, variant: Option<String>, category: Option<String>,
        quantity: Option<String>, price: Option<String>,
    }
    StoryBody {
        orders: Vec<OrderBody>, matters: Vec<MatterBody>, conversations: Vec<ConversationBody>,
        events: Vec<StoryEventBody>, more: BTreeMap<String, usize>, truncated: bool,
    }
    StoryEventBody {
        kind: StoryEventKind, event: String, time: String, channel: String, source: String,
        claimed: bool, text: Option<String>, reason: Option<String>,
        details: BTreeMap<String, String>,
    }
    StoryQuery {
        id: Option<String>, state: Option<String>, limit: Option<usize>, page: Option<PageToken>,
        at: ReadOptions,
    }
    WordsBody {
        time: String, event: String, side: Side, agent: Option<String>, text: String,
        source: String, claimed: bool, reported: bool,
    }
}
