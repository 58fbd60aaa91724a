//! Tokens for one customer.

use acquaint_api::ErrorBody;
use acquaint_api::keys::customer_tokens::{CustomerTokenBody, CustomerTokenRequest};
use acquaint_node::Authorized;
use acquaint_node::scopes::ProfilesRead;
use axum::Json;
use axum::http::{HeaderMap, StatusCode};

use crate::access::bearer;
use crate::failure::Failure;
use crate::request::{JsonBody, NoParameters, Parameters};

/// Exchange your token for a short-lived one that reads and changes one customer, and nobody else.
/// With it, the key of this customer can be `me`. It ends at the latest with your token.
#[utoipa::path(
    post,
    path = "/v1/customer-tokens",
    operation_id = "create_customer_token",
    tag = "keys",
    request_body = CustomerTokenRequest,
    responses(
        (status = 201, description = "The token. Every node accepts it.", body = CustomerTokenBody),
        (status = 400, description = "A member of the body is invalid.", body = ErrorBody),
        (status = 409, description = "The identifier is a placeholder.", body = ErrorBody),
    ),
)]
pub(crate) async fn create(
    caller: Authorized<ProfilesRead>,
    Parameters(NoParameters {}): Parameters<NoParameters>,
    headers: HeaderMap,
    JsonBody(request): JsonBody<CustomerTokenRequest>,
) -> Result<(StatusCode, Json<CustomerTokenBody>), Failure> {
    let token = caller.create_customer_token(bearer(&headers), &request).await?;
    Ok((StatusCode::CREATED, Json(token)))
}
