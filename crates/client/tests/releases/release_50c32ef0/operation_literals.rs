//! The literals of clusters, access, and the lifecycle of data.

use std::collections::BTreeMap;
use std::path::PathBuf;

use acquaint_api::ReadOptions;
use acquaint_api::audit::{AuditLine, AuditQuery};
use acquaint_api::cluster::{
    AdmissionBody, AdmitBody, ApplyLayoutBody, BackupBody, BaseProgressBody, ClusterBody,
    ComparisonBody, ComparisonsBody, DigestBody, DrainBody, FollowerBody, LayoutBody,
    LayoutGroupBody, LayoutNodeBody, LayoutsBody, MoveBody, MoveStep, NodeBody, NodeRole,
    PlanLayoutBody, ProcessBody, QuotasBody, ReloadBody, ReplicaBody, SettingBody, SettingChange,
    TakesEffect, TransferBody, WorkerBody, WorkerErrorBody, WorkerState, WorkersBody,
    WorkspaceBody, WorkspacesBody,
};
use acquaint_api::erasure::{
    ErasedIdentifierBody, ErasureBody, ErasureCounts, ErasureMode, ErasureNodeBody,
    ErasurePreviewBody, ErasureRequest, ErasureStatus, ErasureStepBody, ErasuresBody,
    ErasuresQuery,
};
use acquaint_api::imports::{
    ImportPage, ImportReport, ImportRunError, ImportUndoBody, ImportUndoRequest, KeptRefusalBody,
    KeptRefusalsBody, KeptRefusalsQuery,
};
use acquaint_api::keys::{
    KeyBody, KeyKind, KeySecretBody, KeyState, KeysBody, NewKeyBody, RotateKeyBody,
};
use acquaint_api::privacy::{PolicyBody, PolicyRequest};
use acquaint_api::profiles::SafeguardBody;
use acquaint_api::retention::{
    RetentionBody, RetentionCounts, RetentionPolicy, RetentionPreviewBody,
};
use acquaint_api::scrub::{ScrubBody, ScrubNodeBody};
use acquaint_api::tracking::Report;
use acquaint_client::ClientCertificates;

use super::any;

literals! {
    AuditLine {
        time: String, key: String, action: String, object: Option<String>, customers: Vec<String>,
        all_customers: bool, reason: Option<String>, outcome: String, position: u64,
    }
    AuditQuery {
        customer: Option<String>, key: Option<String>, action: Option<String>, from: Option<String>,
        to: Option<String>, at: ReadOptions,
    }
    AdmissionBody {
        cluster: String, generation: u32, node: u64, anchors_groups: u16,
        identity_groups: Option<u16>, commands: u16, open: bool, token: String,
        peers: BTreeMap<u64, String>,
    }
    AdmitBody { peer_address: String, http_address: String }
    ApplyLayoutBody { id: String, bytes_per_second_max: Option<u64> }
    BackupBody {
        url: String, key_file: String, paused: bool, time: String, restore_point: Option<String>,
        base: Option<String>, writing: Option<BaseProgressBody>, base_error: Option<String>,
        problem: Option<String>, restarted: Option<String>, versioned: bool,
    }
    BaseProgressBody { rows: u64, bytes: u64 }
    ClusterBody {
        cluster: Option<String>, node: Option<u64>, peer_address: Option<String>,
        http_address: Option<String>, program: String, formed: bool, ready: bool, commands: u16,
        read_replica: bool, layout: Option<u64>, problems: Vec<String>, nodes: Vec<NodeBody>,
        groups: Vec<ReplicaBody>,
    }
    ComparisonBody {
        group: String, index: u64, agrees: bool, digests: BTreeMap<u64, Option<DigestBody>>,
        diverged: Vec<u64>,
    }
    ComparisonsBody { groups: Vec<ComparisonBody> }
    DigestBody { index: u64, hash: String, rows: u64 }
    DrainBody { draining: bool }
    FollowerBody { node: u64, matched: Option<u64>, lag_entries: u64, silent_ms: Option<u64> }
    LayoutBody {
        id: String, version: u64, replicas: Option<u16>, bytes_per_second_max: u64, settled: bool,
        move_bytes: u64, nodes: Vec<LayoutNodeBody>, groups: Vec<LayoutGroupBody>,
        moves: Vec<MoveBody>, warnings: Vec<String>,
    }
    LayoutGroupBody { group: String, bytes: Option<u64>, voters: Vec<u64>, learners: Vec<u64> }
    LayoutNodeBody {
        node: u64, zone: String, capacity_bytes: u64, read_replica: bool, anchors_groups: u32,
        bytes: u64,
    }
    LayoutsBody { current: LayoutBody, plan: Option<LayoutBody>, outdated: Option<String> }
    MoveBody { group: String, node: u64, step: MoveStep, copied_bytes: Option<u64> }
    NodeBody {
        node: u64, peer_address: String, http_address: String, program: String, role: NodeRole,
        read_replica: bool, zone: Option<String>, draining: bool, leads: u32,
        caught_up: Option<bool>, silent_ms: Option<u64>,
    }
    PlanLayoutBody { replicas: Option<u16>, full: bool }
    ProcessBody {
        version: String, commit: String, platform: String, settings: Vec<SettingBody>,
        recent_problems: Vec<String>,
    }
    QuotasBody { messages_per_second: u32, lookups_per_second: u32, stored_bytes: u64 }
    ReloadBody { changes: Vec<SettingChange> }
    ReplicaBody {
        group: String, role: String, leader: Option<u64>, term: u64, last_log: Option<u64>,
        committed: Option<u64>, applied: Option<u64>, purged: Option<u64>, voters: Vec<u64>,
        learners: Vec<u64>, in_flight_bytes: u64, followers: Vec<FollowerBody>,
        digest: Option<DigestBody>,
    }
    SettingBody { key: String, value: String, origin: String }
    SettingChange { key: String, from: String, to: String, takes_effect: TakesEffect }
    TransferBody { to: u64 }
    WorkerBody {
        name: String, state: WorkerState, since: String, errors: u64,
        last_error: Option<WorkerErrorBody>,
    }
    WorkerErrorBody { message: String, time: String }
    WorkersBody { workers: Vec<WorkerBody> }
    WorkspaceBody { name: String, stored_bytes: u64, quotas: QuotasBody, identity_group: String }
    WorkspacesBody { workspaces: Vec<WorkspaceBody> }
    ErasedIdentifierBody { key: String, mode: Option<ErasureMode>, has_fact: bool }
    ErasureBody {
        id: String, workspace: String, mode: ErasureMode, status: ErasureStatus, overdue: bool,
        requested: String, lifted: Option<String>, counts: ErasureCounts, answers: ErasureStepBody,
        files: ErasureStepBody, backups: ErasureStepBody, nodes: Vec<ErasureNodeBody>,
        exceptions: Vec<String>, signature: String,
    }
    ErasureCounts { profiles: u64, identifiers: u64, shared_identifiers: u64, interactions: u64 }
    ErasureNodeBody { node: u64, scrubbed: Option<String>, removed: bool }
    ErasurePreviewBody {
        profiles: Vec<String>, identifiers: Vec<ErasedIdentifierBody>, unknown: Vec<String>,
        counts: ErasureCounts, exceptions: Vec<String>, safeguards: Vec<SafeguardBody>,
    }
    ErasureRequest { keys: Vec<String>, mode: ErasureMode }
    ErasureStepBody { due: String, done: Option<String> }
    ErasuresBody { erasures: Vec<ErasureBody>, next: Option<String>, public_key: String }
    ErasuresQuery { page: Option<String>, status: Option<ErasureStatus>, limit: Option<usize> }
    ImportPage { query: u32, anchor: [u8; 16], time: i64, row: [u8; 16] }
    ImportReport { report: Report, marked: bool }
    ImportUndoBody { messages: u64, refusing: u64, next: Option<String> }
    ImportUndoRequest { dry_run: bool, page: Option<String> }
    KeptRefusalBody { key: Option<String>, purpose: String, time: String }
    KeptRefusalsBody { refusals: Vec<KeptRefusalBody>, next: Option<String> }
    KeptRefusalsQuery { page: Option<String> }
    KeyBody {
        id: String, name: String, kind: KeyKind, state: KeyState, trust: String,
        scopes: Vec<String>, purposes: Vec<String>, messages_per_second: u32, secrets: usize,
        created: Option<String>, expires: Option<String>, revoked: Option<String>,
        last_used: Option<String>,
    }
    KeySecretBody { key: KeyBody, secret: String }
    KeysBody { keys: Vec<KeyBody> }
    NewKeyBody {
        kind: KeyKind, name: String, id: Option<String>, server: bool, scopes: Vec<String>,
        purposes: Vec<String>, messages_per_second: u32, valid_seconds: Option<u32>,
        secret: Option<String>,
    }
    RotateKeyBody { overlap_seconds: u32 }
    PolicyBody { version: u32, policy: String }
    PolicyRequest { policy: String }
    RetentionBody {
        policy: RetentionPolicy, as_of: Option<String>, sweeping: bool, paused: bool,
        counts: RetentionCounts,
    }
    RetentionCounts { removed: u64, reduced: u64, anonymous: u64, links: u64 }
    RetentionPolicy {
        interactions_days: Option<u32>, orders_days: Option<u32>, anonymous_days: Option<u32>,
    }
    RetentionPreviewBody { counts: RetentionCounts, estimated: bool }
    ScrubBody { round: u64, started: Option<String>, complete: bool, nodes: Vec<ScrubNodeBody> }
    ScrubNodeBody { node: u64, round: u64, scrubbed: Option<String>, activity: Option<String> }
    ClientCertificates {
        ca_file: Option<PathBuf>, certificate_file: Option<PathBuf>, key_file: Option<PathBuf>,
    }
}

const _: ImportRunError = ImportRunError;
