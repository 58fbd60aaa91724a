//! The use cases, as the audit log names them.

use std::fmt;

/// Declares the actions with their names.
macro_rules! actions {
    ($($action:ident = $name:literal,)*) => {
        /// A use case in the audit log.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Action {
            $(#[doc = concat!("`", $name, "`")] $action,)*
        }

        impl Action {
            /// All actions, in the order of the documentation.
            pub const ALL: &[Self] = &[$(Self::$action,)*];

            /// The stable name.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$action => $name,)*
                }
            }
        }
    };
}

actions! {
    ReadProfile = "read_profile",
    ReadProfiles = "read_profiles",
    Search = "search",
    ReadTimeline = "read_timeline",
    ReadStory = "read_story",
    ReadIdentifiers = "read_identifiers",
    ReadGraph = "read_graph",
    ExplainIdentity = "explain_identity",
    ExamineIdentity = "examine_identity",
    ListCandidates = "list_candidates",
    ListHubs = "list_hubs",
    ListMerges = "list_merges",
    PreviewFact = "preview_fact",
    MatchPerson = "match_person",
    ListDuplicates = "list_duplicates",
    PreviewDuplicates = "preview_duplicates",
    ListMergeRuns = "list_merge_runs",
    ReadChanges = "read_changes",
    ReadSegments = "read_segments",
    ReadComputedTraits = "read_computed_traits",
    ReadMembers = "read_members",
    ExplainMembership = "explain_membership",
    ReadTransitions = "read_transitions",
    ReadMeasures = "read_measures",
    ReadAccounts = "read_accounts",
    ListFacts = "list_facts",
    ListSources = "list_sources",
    ReadRules = "read_rules",
    ListKeys = "list_keys",
    CreateCustomerToken = "create_customer_token",
    ReadPrivacyPolicy = "read_privacy_policy",
    ListWebhooks = "list_webhooks",
    ReadDeadLetters = "read_dead_letters",
    ListDeliveries = "list_deliveries",
    ReadCluster = "read_cluster",
    ReadNode = "read_node",
    ListWorkers = "list_workers",
    ListWorkspaces = "list_workspaces",
    ExportCustomers = "export_customers",
    ExportSubject = "export_subject",
    ExportEvidence = "export_evidence",
    ReportWrongMerge = "report_wrong_merge",
    ReadAudit = "read_audit",
    StateFact = "state_fact",
    RestoreFact = "restore_fact",
    MergeDuplicates = "merge_duplicates",
    UndoMergeRun = "undo_merge_run",
    UndoFact = "undo_fact",
    RestoreMessages = "restore_messages",
    RebuildIdentity = "rebuild_identity",
    BuildRules = "build_rules",
    SwitchRules = "switch_rules",
    CancelRules = "cancel_rules",
    CreateKey = "create_key",
    RotateKey = "rotate_key",
    RevokeKey = "revoke_key",
    SetPrivacyPolicy = "set_privacy_policy",
    CreateWebhook = "create_webhook",
    DeleteWebhook = "delete_webhook",
    ReplayWebhook = "replay_webhook",
    TestWebhook = "test_webhook",
    RotateWebhook = "rotate_webhook",
    PutSegment = "put_segment",
    DeleteSegment = "delete_segment",
    PutComputedTrait = "put_computed_trait",
    DeleteComputedTrait = "delete_computed_trait",
    SetExperience = "set_experience",
    FitForecast = "fit_forecast",
    ReadAnnotation = "read_annotation",
    AnnotateHistory = "annotate_history",
    CancelAnnotationHistory = "cancel_annotation_history",
    PreviewErasure = "preview_erasure",
    Erase = "erase",
    ReadErasures = "read_erasures",
    LiftSuppression = "lift_suppression",
    DismissClaimants = "dismiss_claimants",
    ReadRetention = "read_retention",
    SetRetention = "set_retention",
    PreviewImportUndo = "preview_import_undo",
    UndoImport = "undo_import",
    ListKeptRefusals = "list_kept_refusals",
    ListImports = "list_imports",
    ReadImportSnapshot = "read_import_snapshot",
    AdmitNode = "admit_node",
    AddLearner = "add_learner",
    PromoteNode = "promote_node",
    DrainNode = "drain_node",
    RemoveNode = "remove_node",
    TransferLeader = "transfer_leader",
    CompareStates = "compare_states",
    BeginScrub = "begin_scrub",
    SetQuotas = "set_quotas",
    ReloadConfiguration = "reload_configuration",
    CreateBackup = "create_backup",
    ForgetBackup = "forget_backup",
    AddReadReplica = "add_read_replica",
    PlanLayout = "plan_layout",
    ApplyLayout = "apply_layout",
    DropRecords = "drop_records",
}

impl Action {
    /// The action with this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|action| action.as_str() == name)
    }

    /// Whether it lists customers. Such a read is recorded for every caller.
    pub fn is_list(self) -> bool {
        matches!(
            self,
            Self::Search
                | Self::ListCandidates
                | Self::ListHubs
                | Self::ListMerges
                | Self::MatchPerson
                | Self::ListDuplicates
                | Self::PreviewDuplicates
                | Self::ReadMembers
                | Self::ReadAccounts
        )
    }

    /// Whether it is an everyday read, which is neither a change nor an export.
    pub fn is_routine(self) -> bool {
        matches!(
            self,
            Self::ReadProfile
                | Self::ReadProfiles
                | Self::Search
                | Self::ReadTimeline
                | Self::ReadStory
                | Self::ReadIdentifiers
                | Self::ReadGraph
                | Self::ExplainIdentity
                | Self::ExamineIdentity
                | Self::ListCandidates
                | Self::ListHubs
                | Self::ListMerges
                | Self::PreviewFact
                | Self::MatchPerson
                | Self::ListDuplicates
                | Self::PreviewDuplicates
                | Self::ListMergeRuns
                | Self::ReadChanges
                | Self::ReadSegments
                | Self::ReadComputedTraits
                | Self::ReadMembers
                | Self::ExplainMembership
                | Self::ReadTransitions
                | Self::ReadMeasures
                | Self::ReadAccounts
                | Self::ListFacts
                | Self::ListSources
                | Self::ReadRules
                | Self::ListKeys
                | Self::CreateCustomerToken
                | Self::ReadPrivacyPolicy
                | Self::ListWebhooks
                | Self::ReadDeadLetters
                | Self::ListDeliveries
                | Self::ReadAnnotation
                | Self::ReadErasures
                | Self::ReadRetention
                | Self::PreviewImportUndo
                | Self::ListImports
                | Self::ReadCluster
                | Self::ReadNode
                | Self::ListWorkers
                | Self::ListWorkspaces
        )
    }

    /// Whether it shows the state of the cluster. Its answer never waits for a record, because
    /// operators need it when the registry accepts none.
    pub fn is_status(self) -> bool {
        matches!(
            self,
            Self::ReadCluster | Self::ReadNode | Self::ListWorkers | Self::ListWorkspaces
        )
    }

    /// Whether it shows or changes any customer of the workspace, unless it names some.
    pub(crate) fn concerns_all_customers(self) -> bool {
        matches!(
            self,
            Self::ExamineIdentity
                | Self::ListFacts
                | Self::ExportCustomers
                | Self::ExportEvidence
                | Self::AnnotateHistory
                | Self::RestoreMessages
                | Self::UndoImport
                | Self::ListKeptRefusals
                | Self::ReadImportSnapshot
                | Self::RebuildIdentity
                | Self::SwitchRules
        )
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}
