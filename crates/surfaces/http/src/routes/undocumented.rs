//! The routes that are not in the OpenAPI document: the tools for agents, whose protocol describes
//! itself, the preferences of a customer who proves a login, which no example can do, and Segment's
//! Profile API, which is for existing programs.

use axum::Router;
use axum::routing::{get, post};

use super::{agents, console, preferences, profile_api};
use crate::app::App;

/// The paths. They have a limit on concurrent requests.
pub(crate) const PATHS: [&str; 3] = ["/mcp", "/v1/preference-center", profile_api::PATH];

/// The paths of the OAuth metadata, which is public.
pub(crate) const OAUTH_PATHS: [&str; 2] =
    ["/.well-known/oauth-protected-resource", "/.well-known/oauth-protected-resource/{*path}"];

/// The router of all these paths, and of the console, which is for people.
pub(crate) fn router() -> Router<App> {
    let [tools, center, profiles] = PATHS;
    let [of_host, of_path] = OAUTH_PATHS;
    console::router()
        .route(of_host, get(agents::resource_metadata))
        .route(of_path, get(agents::resource_metadata))
        .route(tools, post(agents::respond))
        .route(center, get(preferences::center))
        .route(profiles, get(profile_api::read))
}
