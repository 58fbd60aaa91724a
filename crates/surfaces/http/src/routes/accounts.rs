//! Accounts: companies, households and other groups of customers.

use acquaint_api::ErrorBody;
use acquaint_api::accounts::{AccountBody, AccountQuery, AccountsBody, AccountsQuery};
use acquaint_node::Authorized;
use acquaint_node::scopes::ProfilesRead;
use axum::response::Response;
use serde::Deserialize;
use utoipa::IntoParams;

use crate::entity_tag::IfNoneMatch;
use crate::failure::Failure;
use crate::request::{ReadParameters, ReadQuery, Segment, extract, respond};

/// The parameters of a page of accounts.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct AccountsParameters {
    /// Words that the id or the texts among the traits contain, in any letter case.
    q: Option<String>,
    /// The only kind, such as `company` or `household`.
    kind: Option<String>,
    /// The number of accounts, 1 to 200; by default 50.
    limit: Option<usize>,
    /// The `next` token of the previous page.
    page: Option<String>,
}

/// The parameters of an account.
#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(deny_unknown_fields)]
pub(crate) struct AccountParameters {
    /// Whether to list only members with an open matter, the latest matter first.
    #[serde(default, deserialize_with = "extract::boolean")]
    open: bool,
    /// The number of members, 1 to 200; by default 50.
    limit: Option<usize>,
    /// The `next` token of the previous page.
    page: Option<String>,
}

/// List or search the accounts.
#[utoipa::path(
    get,
    path = "/v1/accounts",
    tag = "profiles",
    params(AccountsParameters, ReadParameters),
    responses(
        (status = 200, description = "The page, with an `ETag`.", body = AccountsBody),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "A parameter is invalid.", body = ErrorBody),
    ),
)]
pub(crate) async fn accounts(
    caller: Authorized<ProfilesRead>,
    ReadQuery { parameters, at }: ReadQuery<AccountsParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let AccountsParameters { q, kind, limit, page } = parameters;
    let body = caller.accounts(&AccountsQuery { q, kind, limit, page }, &at).await?;
    Ok(respond(body, |body| known.json(&body)))
}

/// Get an account with a page of its members.
#[utoipa::path(
    get,
    path = "/v1/accounts/{id}",
    tag = "profiles",
    params(
        ("id" = String, Path, description = "The `groupId`, percent-encoded."),
        AccountParameters,
        ReadParameters,
    ),
    responses(
        (status = 200, description = "The account, with an `ETag`.", body = AccountBody),
        (status = 304, description = "The client has the response: it still has the tag in `If-None-Match`."),
        (status = 400, description = "A parameter is invalid.", body = ErrorBody),
        (status = 404, description = "No account has this id.", body = ErrorBody),
    ),
)]
pub(crate) async fn account(
    caller: Authorized<ProfilesRead>,
    Segment(id): Segment,
    ReadQuery { parameters, at }: ReadQuery<AccountParameters>,
    known: IfNoneMatch,
) -> Result<Response, Failure> {
    let AccountParameters { open, limit, page } = parameters;
    let body = caller.account(&id, &AccountQuery { open, limit, page }, &at).await?;
    Ok(respond(body, |body| known.json(&body)))
}
