//! The routes of the [plain operations](acquaint_api::operations).
//!
//! - All share one handler. An operation adds only its data, and a function that reads its
//!   arguments and calls its use case. A handler of its own would copy much of the framework.
//! - The caller is checked first, so a request without a credential learns nothing about its other
//!   errors.

mod call;
mod operation;

use acquaint_api::operations::bodies::*;
use acquaint_node::scopes::{self, ScopeMarker};
use axum::extract::{Request, State};
use axum::http::Method;
use axum::routing::{MethodFilter, on};
use serde_json::json;
use utoipa::IntoParams;
use utoipa_axum::router::OpenApiRouter;

use self::call::Call;
use self::operation::{Operation, PathParameter, Tagging, describe};
use crate::app::App;
use crate::request::extract::FromSegment;
use crate::route_table::Class;

/// The routes of a class, with their entries in the OpenAPI document.
pub(super) fn routes(class: Class) -> OpenApiRouter<App> {
    let mut router = OpenApiRouter::new();
    for operation in operations().into_iter().filter(|operation| operation.class == class) {
        let (schemas, paths) = operation.document();
        let method = MethodFilter::try_from(operation.method.clone());
        let method = method.expect("a declaration has a standard method");
        let handler = move |State(app): State<App>, request: Request| {
            let (head, body) = request.into_parts();
            (operation.run)(Call::new(app, head, operation), body)
        };
        router = router.routes((schemas, paths, on(method, handler)));
    }
    router
}

/// `Some` of the value, or `None` without one.
macro_rules! optional {
    () => {
        None
    };
    ($value:expr) => {
        Some($value)
    };
}

/// Writes the result of a use case. That of a read has its guarantees.
macro_rules! respond {
    ($call:ident, $result:ident) => {
        $call.respond(&$result)
    };
    ($call:ident, $result:ident, $at:ident) => {
        $call.respond_to_read($result)
    };
}

/// All plain operations.
fn operations() -> Vec<&'static Operation> {
    let mut operations = Vec::new();
    macro_rules! add {
        (
            $(#[doc = $doc:literal])+
            fn $name:ident($($argument:ident: $type:ty,)*) -> $response:ty;
            read [$($at:ident $tagging:ident)?]
            scope $scope:ident
            route [$method:ident $path:literal $status:literal]
            segments [$($segment:ident: $segment_type:ty = [$meaning:literal, $sample:literal],)*]
            query [$($query:ident: $query_type:ty)?]
            body [$($body:ident: $body_type:ty = $example:tt)?]
            class $class:ident
            document [
                $tag:literal, $($id:literal)?, $success:literal,
                $($error:literal = $cause:literal,)*
            ]
        ) => {{
            static OPERATION: Operation = Operation {
                method: Method::$method,
                path: $path,
                class: Class::$class,
                name: stringify!($name),
                id: optional!($($id)?),
                tag: $tag,
                doc: &[$($doc),+],
                segments: &[$(PathParameter {
                    name: stringify!($segment),
                    meaning: $meaning,
                    example: || json!($sample),
                    schema: <$segment_type as FromSegment>::schema,
                }),*],
                query: optional!($(|| <$query_type>::into_params(|| None))?),
                body: optional!($((describe::<$body_type>, || json!($example)))?),
                read: optional!($(Tagging::$tagging)?),
                status: $status,
                success: $success,
                response: describe::<$response>,
                errors: &[$(($error, $cause)),*],
                run: |mut call, _body| Box::pin(async move {
                    let caller: <scopes::$scope as ScopeMarker>::Access = call.caller().await?;
                    let _path = call.path().await?;
                    $(let $query: &$query_type = &call.query()?;)?
                    $(let $at = &call.guarantee()?;)?
                    $(let $body: &$body_type = &call.json(_body).await?;)?
                    $(let $segment: $segment_type = call::segment(&_path, stringify!($segment))?;)*
                    let result = caller.$name($($argument,)* $($at)?).await?;
                    Ok(respond!(call, result $(, $at)?))
                }),
            };
            operations.push(&OPERATION);
        }};
    }
    acquaint_api::for_each_operation!(add);
    operations
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The client fills the segments in their order, and the route reads them by their names.
    #[test]
    fn a_declaration_has_the_segments_of_its_path_in_order() {
        for Operation { path, segments, .. } in operations() {
            let variable =
                path.split('/').filter_map(|one| one.strip_prefix('{')?.strip_suffix('}'));
            assert!(variable.eq(segments.iter().map(|segment| segment.name)), "{path}");
        }
    }
}
