//! The routes: one file per resource.

mod accounts;
mod agents;
mod annotation;
mod audit;
mod backup;
mod changes;
mod cluster;
mod computed;
pub(crate) mod connectors;
pub(crate) mod console;
mod context;
mod customer_tokens;
mod docs;
mod duplicates;
mod erasures;
mod explain;
mod export;
mod facts;
mod graph;
mod home;
mod identity;
mod imports;
mod keys;
mod layout;
mod lookup;
mod measures;
mod node;
mod preferences;
mod privacy;
mod profile_api;
mod profiles;
mod retention;
mod review;
mod rules;
mod scrub;
mod search;
mod segments;
pub(crate) mod service;
mod sources;
mod story;
mod subject;
mod timeline;
pub(crate) mod tracking;
pub(crate) mod undocumented;
mod webhooks;

use axum::Router;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;

#[cfg(test)]
pub(crate) use docs::ERROR_PAGES;
pub(crate) use docs::TRY_IT_OUT_PATHS;

/// The routes with a limit on concurrent requests.
pub(crate) fn bounded() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(profiles::profile))
        .routes(routes!(profiles::identifiers))
        .routes(routes!(preferences::read))
        .routes(routes!(preferences::state, preferences::remove))
        .routes(routes!(preferences::consent))
        .routes(routes!(preferences::consent_purposes))
        .routes(routes!(preferences::event))
        .routes(routes!(context::read))
        .routes(routes!(customer_tokens::create))
        .routes(routes!(lookup::lookup))
        .routes(routes!(timeline::timeline))
        .routes(routes!(profiles::trait_history))
        .routes(routes!(story::orders))
        .routes(routes!(story::matters))
        .routes(routes!(story::conversations))
        .routes(routes!(accounts::accounts))
        .routes(routes!(accounts::account))
        .routes(routes!(search::find, search::find_with_body))
        .routes(routes!(computed::list))
        .routes(routes!(computed::read, computed::put, computed::delete))
        .routes(routes!(segments::segments))
        .routes(routes!(segments::segment, segments::put_segment, segments::delete_segment))
        .routes(routes!(segments::catalog))
        .routes(routes!(segments::preview_segment))
        .routes(routes!(segments::members))
        .routes(routes!(segments::persona))
        .routes(routes!(segments::explain_membership))
        .routes(routes!(measures::measures))
        .routes(routes!(measures::measure))
        .routes(routes!(measures::measure_customers))
        .routes(routes!(measures::measure_ranking))
        .routes(routes!(measures::journey))
        .routes(routes!(measures::comments))
        .routes(routes!(measures::queues))
        .routes(routes!(measures::opt_outs))
        .routes(routes!(measures::experience))
        .routes(routes!(measures::set_experience))
        .routes(routes!(measures::fit_forecast))
        .routes(routes!(graph::graph))
        .routes(routes!(explain::explain))
        .routes(routes!(sources::list))
        .routes(routes!(facts::list, facts::state))
        .routes(routes!(facts::restore, facts::undo))
        .routes(routes!(identity::rebuild))
        .routes(routes!(rules::list, rules::build))
        .routes(routes!(rules::text, rules::cancel))
        .routes(routes!(rules::switch))
        .routes(routes!(identity::evidence))
        .routes(routes!(identity::doctor))
        .routes(routes!(duplicates::match_person))
        .routes(routes!(duplicates::list_duplicates))
        .routes(routes!(duplicates::preview_duplicates))
        .routes(routes!(duplicates::list_merge_runs, duplicates::merge_duplicates))
        .routes(routes!(duplicates::undo_merge_run))
        .routes(routes!(review::list_candidates))
        .routes(routes!(review::list_hubs))
        .routes(routes!(review::list_merges))
        .routes(routes!(review::preview_fact))
        .routes(routes!(export::export))
        .routes(routes!(subject::export_subject))
        .routes(routes!(audit::read))
        .routes(routes!(erasures::list_erasures))
        .routes(routes!(erasures::preview_erasure))
        .routes(routes!(erasures::erase, erasures::erasure))
        .routes(routes!(erasures::lift_suppression))
        .routes(routes!(erasures::dismiss_claimants))
        .routes(routes!(annotation::annotation))
        .routes(routes!(annotation::annotate_history, annotation::cancel_annotation_history))
        .routes(routes!(annotation::preview_annotation_history))
        .routes(routes!(retention::retention, retention::set_retention))
        .routes(routes!(retention::preview_retention))
        .routes(routes!(imports::undo_import))
        .routes(routes!(imports::kept_refusals))
        .routes(routes!(imports::import_runs))
        .routes(routes!(imports::import_snapshot))
}

/// The routes that other systems call, each with a proof of its own.
pub(crate) fn of_connectors() -> OpenApiRouter<App> {
    OpenApiRouter::new().routes(routes!(connectors::deliver, connectors::handshake))
}

/// The routes of administrators. They respond even if the node is overloaded or not ready.
pub(crate) fn administrative() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(keys::list, keys::create))
        .routes(routes!(keys::rotate, keys::revoke))
        .routes(routes!(privacy::policy, privacy::replace))
        .routes(routes!(changes::read))
        .routes(routes!(segments::transitions))
        .routes(routes!(identity::changes))
        .routes(routes!(webhooks::list, webhooks::create))
        .routes(routes!(webhooks::rotate, webhooks::delete))
        .routes(routes!(webhooks::dead_letters))
        .routes(routes!(webhooks::replay))
        .routes(routes!(webhooks::deliveries))
        .routes(routes!(webhooks::test))
        .routes(routes!(node::report))
        .routes(routes!(node::reload))
        .routes(routes!(cluster::see))
        .routes(routes!(cluster::workers))
        .routes(routes!(cluster::init))
        .routes(routes!(cluster::join))
        .routes(routes!(cluster::admit))
        .routes(routes!(cluster::add_learner))
        .routes(routes!(cluster::add_read_replica))
        .routes(routes!(cluster::promote))
        .routes(routes!(cluster::drain))
        .routes(routes!(cluster::remove))
        .routes(routes!(cluster::transfer_leader))
        .routes(routes!(cluster::compare))
        .routes(routes!(layout::read_layout))
        .routes(routes!(layout::plan_layout))
        .routes(routes!(layout::apply_layout))
        .routes(routes!(backup::read, backup::create, backup::forget))
        .routes(routes!(scrub::read_scrub, scrub::begin_scrub))
        .routes(routes!(cluster::workspaces))
        .routes(routes!(cluster::set_quotas))
}

/// The routes that work without a node.
pub(crate) fn without_node<S: Clone + Send + Sync + 'static>() -> Router<S> {
    let router = OpenApiRouter::new()
        .routes(routes!(home::home))
        .routes(routes!(service::live))
        .routes(routes!(docs::error_page));
    Router::from(router)
}

/// The public routes. They respond even if the node is overloaded.
pub(crate) fn public() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .routes(routes!(home::home))
        .routes(routes!(service::live))
        .routes(routes!(service::startup))
        .routes(routes!(service::ready))
        .routes(routes!(service::metrics))
        .routes(routes!(docs::error_page))
}
