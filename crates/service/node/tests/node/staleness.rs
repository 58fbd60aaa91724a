//! A node that is cut off serves no default read, since it can lack an erasure or an opt-out.

use std::time::Duration;

use acquaint_api::context::ContextQuery;
use acquaint_api::profiles::LookupRequest;
use acquaint_api::search::SearchRequest;
use acquaint_api::{ErrorCode, ProfileQuery, ReadOptions, Service};
use acquaint_config::Config;
use acquaint_node::scopes::{Ingest, ReadOne};
use acquaint_node::{Authorized, LookupOptions, Node, NodeService, ReadGuarantee};

use super::cluster::Cluster;
use super::support::{caller, config, ingest, track, until};

const KEY: &str = "user_id:ann";

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_is_cut_off_answers_only_callers_who_accept_old_data() {
    assert_eq!(Config::default().read.staleness_ms_max, 60_000);
    let cluster = Cluster::start_configured(1, |config| config.read.staleness_ms_max = 1_500).await;
    let node = &cluster.nodes[2];
    ingest(node, &[track("m1", "ann", "Seen")]).await;
    let service = NodeService::new(node.clone(), caller(node));
    let (query, at) = (ProfileQuery::default(), ReadOptions::default());
    service.profile(KEY, &query).await.unwrap();

    cluster.nodes[0].shutdown().await;
    cluster.nodes[1].shutdown().await;
    let consensus = node.local.replica().consensus();
    until("the end of the contact", || {
        consensus
            .groups()
            .all(|group| consensus.unconfirmed_for(group.id()) > Some(Duration::from_secs(3)))
    })
    .await;
    let batch = LookupRequest { keys: vec![KEY.to_owned()], ..LookupRequest::default() };
    let sender = Authorized::<Ingest>::new(node, caller(node)).unwrap();
    let (search, options) = (SearchRequest::default(), LookupOptions::default());
    let (profile, batch, found, export, doctor, own) = tokio::join!(
        service.profile(KEY, &query),
        service.profiles(&batch),
        service.search(&search, &at),
        service.export(&at),
        service.doctor(),
        sender.own_profile("ann", "hash", &options),
    );
    for error in [profile.err(), batch.err(), found.err(), export.err(), doctor.err()] {
        let error = error.unwrap();
        assert_eq!(error.code(), ErrorCode::Unavailable);
        assert!(error.to_string().contains("read.staleness_ms_max"), "{error}");
    }
    assert_eq!(own.unwrap_err().code(), ErrorCode::Unavailable);

    let max_staleness_ms = Some(3_600_000);
    let lenient = ProfileQuery { at: ReadOptions { max_staleness_ms, ..at }, ..query };
    service.profile(KEY, &lenient).await.unwrap();
    let reader = Authorized::<ReadOne>::new(node, caller(node)).unwrap();
    let lenient = ReadGuarantee { max_staleness_ms, ..ReadGuarantee::default() };
    let query = ContextQuery::default();
    reader.context(KEY, &query, &lenient).await.unwrap().outcome.unwrap();
    node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_single_node_and_a_whole_cluster_are_never_too_old() {
    let directory = tempfile::tempdir().unwrap();
    let mut single = config(directory.path(), 1);
    single.read.staleness_ms_max = 1;
    let single = Node::open(single).await.unwrap();
    let cluster = Cluster::start_configured(1, |config| config.read.staleness_ms_max = 1).await;
    for node in cluster.nodes.iter().chain([&single]) {
        node.local.ensure_fresh(&ReadGuarantee::default()).await.unwrap();
    }
    single.shutdown().await;
    cluster.shutdown().await;
}
