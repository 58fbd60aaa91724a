//! Profiles, timelines, explanations, facts, findings and identity rules.

mod doctor;
mod evidence;
mod explanation;
mod export;
mod fact;
mod graph;
mod health;
mod interaction;
mod key_link;
mod lookup;
mod preferences;
mod profile;
mod query;
mod rebuild;
mod recall;
mod rules;
mod safeguard;
mod score;
mod subject;
mod summary;
mod trait_rule;
mod withheld;

pub use doctor::{DoctorBody, FindingBody, FindingCode};
pub use evidence::{EvidenceLine, PartitionBody};
pub use explanation::{
    ExplanationBody, ExplanationVerdict, LinkBody, RefusalBody, SinceBody, UnknownMessage,
};
pub use export::{ExportLine, ExportedLine};
pub use fact::{FactBody, FactRequest, FactStatement, FactsBody, RevocationBody};
pub use graph::{GraphBody, GraphNodeBody, OmittedBody, Share};
pub use health::{DiskBody, GroupBody, HealthBody};
pub use interaction::{AnnotationBody, InteractionBody, TimelinePage};
pub use key_link::KeyLink;
pub use lookup::{LookupAnswer, LookupBody, LookupRequest};
pub use preferences::{
    ConsentPurposesBody, ConsentPurposesQuery, ConsentRequest, PreferenceRequest, PreferencesBody,
    PreferencesQuery, StatedBody, StatementRequest,
};
pub use profile::{
    ClaimedConsent, ClaimedPreference, ConsentBody, IdentifierBody, IdentifiersBody,
    PreferenceBody, ProfileBody, Section, SourcedTrait, TraitBody,
};
pub use query::{ProfileQuery, TimelineQuery};
pub use rebuild::{RebuildBody, RebuildRequest};
pub use recall::{HitBody, PassageBody, TraitChangeBody, TraitHistoryBody, TraitHistoryQuery};
pub use rules::{BuildingBody, EpochBody, RulesBody, RulesRequest, RulesTextBody};
pub use safeguard::{KeptPeriodBody, SafeguardBody, SafeguardEffect};
pub use score::Thousandths;
pub use subject::{
    SubjectAccessBody, SubjectBody, SubjectFactBody, SubjectFormat, SubjectQuery,
    SubjectSourceBody, SubjectSummaryBody, SubjectTransitionBody,
};
pub use summary::{
    ActiveDaysBody, MoneyBody, SeenBody, SentimentBody, SentimentPoint, SpanBody, SurveyBody,
};
pub use trait_rule::TraitRuleBody;
pub use withheld::{WithheldBody, WithheldReason};
