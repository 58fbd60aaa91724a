//! The routes. `declared` has those of the table of operations. The others have a special header,
//! format or limit, and one file per resource.

mod agents;
mod audit;
mod changes;
mod cluster;
pub(crate) mod connectors;
pub(crate) mod console;
mod context;
mod customer_tokens;
mod declared;
mod docs;
mod explain;
mod export;
mod graph;
mod home;
mod identity;
mod lookup;
mod preferences;
mod profile_api;
mod profiles;
mod search;
mod segments;
pub(crate) mod service;
mod story;
mod subject;
mod timeline;
pub(crate) mod tracking;
pub(crate) mod undocumented;

use axum::Router;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::app::App;
use crate::route_table::Class;

#[cfg(test)]
pub(crate) use docs::ERROR_PAGES;
pub(crate) use docs::TRY_IT_OUT_PATHS;

/// The routes with a limit on concurrent requests.
pub(crate) fn bounded() -> OpenApiRouter<App> {
    declared::routes(Class::Bounded)
        .routes(routes!(profiles::profile))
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
        .routes(routes!(search::find, search::find_with_body))
        .routes(routes!(segments::members))
        .routes(routes!(graph::graph))
        .routes(routes!(explain::explain))
        .routes(routes!(identity::evidence))
        .routes(routes!(identity::doctor))
        .routes(routes!(export::export))
        .routes(routes!(subject::export_subject))
        .routes(routes!(audit::read))
}

/// The routes that other systems call, each with a proof of its own.
pub(crate) fn of_connectors() -> OpenApiRouter<App> {
    OpenApiRouter::new().routes(routes!(connectors::deliver, connectors::handshake))
}

/// The routes of administrators. They respond even if the node is overloaded or not ready.
pub(crate) fn administrative() -> OpenApiRouter<App> {
    declared::routes(Class::Administrative)
        .routes(routes!(changes::read))
        .routes(routes!(segments::transitions))
        .routes(routes!(cluster::init))
        .routes(routes!(cluster::join))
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
