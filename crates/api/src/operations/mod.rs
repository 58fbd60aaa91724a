//! The table of the plain operations: those that take and return JSON, and need no special header.
//!
//! ```text
//!                      ┌─► api      a method of `Service`
//! declaration ─► entry ┼─► client   a method of `Client`, and that of `Service`
//!                      ├─► node     the method of `Service`, which checks the scope
//!                      └─► http     the route, its class, and its entry in the OpenAPI document
//! ```
//!
//! Each file has the declarations of one subject. Their lines stand in this order:
//!
//! | line | count | meaning |
//! |---|---|---|
//! | `route: GET "/v1/keys/{id}"` | one | The method and the path. |
//! | `id: "read_key"` | optional | The id in the OpenAPI document, if it is not the name. |
//! | `scope: KeysAdmin` | one | The scope, as a type of `acquaint_node::scopes`. |
//! | `path: id: &str = "…"` | any | A variable segment, in the order of the path. |
//! | `query: KeysQuery` | optional | The query string. |
//! | `body: NewKeyBody` | optional | The body of the request. |
//! | `example: …` | after each `path` and `body` | JSON that works on the data of the demo. |
//! | `read: Untagged` | optional | It takes the options of a read. `Tagged` adds an `ETag`. |
//! | `response: 200 KeyBody = "…"` | one | The status and the body of a success. |
//! | `error: 404 = "…"` | any | An error besides those that all operations have. |
//!
//! The arguments of a method are the segments, the query, the body and the options of a read. The
//! use case in `node` has the same name and arguments, and is a method of a caller with the scope.

mod cluster;
mod customers;
mod erasure;
mod identity;
mod measures;
mod segments;
mod workspace;

use serde::{Deserialize, Deserializer};

/// The types that declarations name. Import all of them where the table is expanded.
pub mod bodies {
    pub use crate::ReadOptions;
    pub use crate::accounts::*;
    pub use crate::changes::*;
    pub use crate::cluster::*;
    pub use crate::erasure::*;
    pub use crate::experience::*;
    pub use crate::imports::*;
    pub use crate::keys::*;
    pub use crate::privacy::*;
    pub use crate::profiles::*;
    pub use crate::retention::*;
    pub use crate::review::duplicates::*;
    pub use crate::review::wrong_merge::*;
    pub use crate::review::*;
    pub use crate::scrub::*;
    pub use crate::search::*;
    pub use crate::story::*;
    pub use crate::tracking::{Report, SourcesBody};
}

/// Calls the macro `$each` with the entry of each [plain operation](crate::operations).
///
/// An entry begins with the signature, whose references have the lifetime `'a`. The macro can
/// match as much of the rest as it needs: see `declare_operations!`.
#[macro_export]
macro_rules! for_each_operation {
    ($each:ident) => {
        $crate::cluster_operations!($each);
        $crate::customers_operations!($each);
        $crate::erasure_operations!($each);
        $crate::identity_operations!($each);
        $crate::measures_operations!($each);
        $crate::segments_operations!($each);
        $crate::workspace_operations!($each);
    };
}

/// Turns the declarations of one tag and one class of routes into entries.
#[doc(hidden)]
#[macro_export]
macro_rules! declare_operations {
    (
        $each:ident, tag: $tag:literal, class: $class:ident;
        $(
            $(#[doc = $doc:literal])+
            $name:ident {
                route: $method:ident $path:literal,
                $(id: $id:literal,)?
                scope: $scope:ident,
                $(
                    path: $segment:ident: $(&$text:ident)? $($value:ident)? = $meaning:literal,
                    example: $segment_example:literal,
                )*
                $(query: $query:ty,)?
                $(body: $body:ty, example: $body_example:tt,)?
                $(read: $tagging:ident,)?
                response: $status:literal $response:ty = $success:literal,
                $(error: $error:literal = $cause:literal,)*
            }
        )+
    ) => {$(
        $each! {
            $(#[doc = $doc])+
            fn $name(
                $($segment: $(&'a $text)? $($value)?,)*
                $(query: &'a $query,)?
                $(request: &'a $body,)?
            ) -> $response;
            read [$(at $tagging)?]
            scope $scope
            route [$method $path $status]
            segments [$($segment: $(&$text)? $($value)? = [$meaning, $segment_example],)*]
            query [$(query: $query)?]
            body [$(request: $body = $body_example)?]
            class $class
            document [$tag, $($id)?, $success, $($error = $cause,)*]
        }
    )+};
}

/// Parses a boolean of a query string: `verbose`, `verbose=true`, `verbose=1`, `verbose=false`,
/// `verbose=0`.
pub fn boolean<'de, D: Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
    match String::deserialize(deserializer)?.as_str() {
        "" | "1" | "true" => Ok(true),
        "0" | "false" => Ok(false),
        _ => Err(serde::de::Error::custom("expected `true` or `false`")),
    }
}
