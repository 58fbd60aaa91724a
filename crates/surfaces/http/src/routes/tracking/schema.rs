//! The bodies of the tracking API in the OpenAPI document, with an example for each.
//!
//! They describe what a sender should write. The server accepts more: `parse` reads the body itself
//! and tolerates the differences between the SDKs.

#![allow(dead_code, reason = "the types only describe bodies")]

use acquaint_api::tracking::MessageKind;
use serde_json::{Value, json};
use utoipa::ToSchema;
use utoipa::openapi::request_body::{RequestBody, RequestBodyBuilder};
use utoipa::openapi::schema::{Array, OneOfBuilder, Schema};
use utoipa::openapi::{Components, ComponentsBuilder, ContentBuilder, Ref, RefOr, Required};

use super::endpoints::Endpoint;

/// Declares the types of messages. They share most members. Generators support neither a nested
/// `allOf` nor inheritance equally, so each type lists all of its members.
macro_rules! messages {
    ($($(#[$about:meta])* $name:ident { $($own:tt)* })*) => {$(
        $(#[$about])*
        #[derive(ToSchema)]
        #[schema(rename_all = "camelCase")]
        struct $name {
            $($own)*
            /// The id of the customer in your systems. A message requires it or `anonymousId`.
            #[schema(nullable = false)]
            user_id: Option<String>,
            /// The id of the browser or device.
            #[schema(nullable = false)]
            anonymous_id: Option<String>,
            /// The id of the message. Messages with the same id count once.
            #[schema(nullable = false)]
            message_id: Option<String>,
            /// The time of the interaction, RFC 3339. The default is the time of receipt.
            #[schema(nullable = false)]
            timestamp: Option<String>,
            /// The circumstances, such as `channel`, `device`, `page` or `traits`.
            #[schema(nullable = false, value_type = Option<HashMap<String, Value>>)]
            context: Option<Value>,
            /// The write key, if the request has no `Authorization` header.
            #[schema(nullable = false)]
            write_key: Option<String>,
        }
    )*};
}

messages! {
    /// The traits of a customer.
    IdentifyMessage {
        /// The traits, such as `email`, `phone` or `firstName`.
        #[schema(nullable = false, value_type = Option<HashMap<String, Value>>)]
        traits: Option<Value>,
    }
    /// An event.
    TrackMessage {
        /// The name of the event.
        event: String,
        /// The properties of the event.
        #[schema(nullable = false, value_type = Option<HashMap<String, Value>>)]
        properties: Option<Value>,
    }
    /// A view of a page, or of a screen of an app.
    PageMessage {
        /// The name of the page or screen.
        #[schema(nullable = false)]
        name: Option<String>,
        /// The properties of the view.
        #[schema(nullable = false, value_type = Option<HashMap<String, Value>>)]
        properties: Option<Value>,
    }
    /// The group of a customer, such as a company.
    GroupMessage {
        /// The id of the group.
        group_id: String,
        /// The traits of the group.
        #[schema(nullable = false, value_type = Option<HashMap<String, Value>>)]
        traits: Option<Value>,
    }
    /// A link between two ids of a customer. It requires `userId`.
    AliasMessage {
        /// The other id.
        previous_id: String,
    }
    /// A message of any type, with the members of that type.
    BatchMessage {
        #[schema(inline)]
        r#type: MessageType,
        /// The name of the event of a `track` message.
        #[schema(nullable = false)]
        event: Option<String>,
        /// The name of the page or screen.
        #[schema(nullable = false)]
        name: Option<String>,
        /// The properties of an event or a view.
        #[schema(nullable = false, value_type = Option<HashMap<String, Value>>)]
        properties: Option<Value>,
        /// The traits of a customer or a group.
        #[schema(nullable = false, value_type = Option<HashMap<String, Value>>)]
        traits: Option<Value>,
        /// The id of the group of a `group` message.
        #[schema(nullable = false)]
        group_id: Option<String>,
        /// The other id of an `alias` message.
        #[schema(nullable = false)]
        previous_id: Option<String>,
    }
}

/// The type of a message.
#[derive(ToSchema)]
#[schema(rename_all = "lowercase")]
enum MessageType {
    Identify,
    Track,
    Page,
    Screen,
    Group,
    Alias,
}

/// Up to 2,500 messages.
#[derive(ToSchema)]
#[schema(rename_all = "camelCase")]
struct MessageBatch {
    /// The messages.
    batch: Vec<BatchMessage>,
    /// The `context` of all messages that have none.
    #[schema(nullable = false, value_type = Option<HashMap<String, Value>>)]
    context: Option<Value>,
    /// The time of the request by the clock of the sender, RFC 3339.
    #[schema(nullable = false)]
    sent_at: Option<String>,
    /// The write key, if the request has no `Authorization` header.
    #[schema(nullable = false)]
    write_key: Option<String>,
}

/// The metrics of an SDK about itself.
#[derive(ToSchema)]
struct SdkMetrics {
    /// The metrics, which the server ignores.
    #[schema(value_type = Vec<HashMap<String, Value>>)]
    series: Vec<Value>,
}

/// The answer to the metrics of an SDK.
#[derive(ToSchema)]
struct SdkMetricsAnswer {
    /// Always true.
    success: bool,
}

/// The schemas of all bodies.
pub(crate) fn components() -> Components {
    fn add<T: ToSchema>(builder: ComponentsBuilder) -> ComponentsBuilder {
        builder.schema(T::name(), T::schema())
    }
    let builder = add::<IdentifyMessage>(ComponentsBuilder::new());
    let builder = add::<GroupMessage>(add::<PageMessage>(add::<TrackMessage>(builder)));
    let builder = add::<MessageBatch>(add::<BatchMessage>(add::<AliasMessage>(builder)));
    add::<SdkMetricsAnswer>(add::<SdkMetrics>(builder)).build()
}

/// A schema cannot describe lines, and the server ignores the media type.
const BATCH_FORMS: &str = "An object with `batch`, a list of messages, or NDJSON: one message per \
    line, with a verdict for each line that is not blank. The content decides, not `Content-Type`. \
    Only the object with `batch` can have the write key in the body.";

impl Endpoint {
    /// The body in the document.
    pub(super) fn request_body(self) -> RequestBody {
        let (name, example) = self.body();
        let named = Ref::from_schema_name(name);
        let (schema, description) = match self {
            Self::Batch => {
                let list = Schema::Array(Array::new(Ref::from_schema_name(BatchMessage::name())));
                let forms = OneOfBuilder::new().item(named).item(list).build();
                (RefOr::T(Schema::OneOf(forms)), Some(BATCH_FORMS))
            }
            Self::Single(_) | Self::SdkMetrics => (RefOr::Ref(named), None),
        };
        let json = ContentBuilder::new().schema(Some(schema)).example(Some(example)).build();
        RequestBodyBuilder::new()
            .description(description)
            .content("application/json", json)
            .required(Some(Required::True))
            .build()
    }

    /// The name of the schema of the body, and an example.
    pub(super) fn body(self) -> (&'static str, Value) {
        let Self::Single(kind) = self else {
            return match self {
                Self::SdkMetrics => ("SdkMetrics", json!({"series": []})),
                _ => (
                    "MessageBatch",
                    json!({"batch": [
                        {"type": "identify", "userId": "ada", "traits": {"firstName": "Ada"}},
                        {"type": "track", "userId": "ada", "event": "Newsletter Opened"},
                    ]}),
                ),
            };
        };
        match kind {
            MessageKind::Identify => (
                "IdentifyMessage",
                json!({
                    "userId": "ada",
                    "anonymousId": "browser-1",
                    "traits": {"firstName": "Ada", "email": "ada@example.com"},
                }),
            ),
            MessageKind::Track => (
                "TrackMessage",
                json!({
                    "userId": "ada",
                    "event": "Order Completed",
                    "properties": {"order_id": "o-1", "revenue": 25.5, "currency": "EUR"},
                }),
            ),
            MessageKind::Page => {
                ("PageMessage", json!({"anonymousId": "browser-1", "name": "Home"}))
            }
            MessageKind::Screen => {
                ("PageMessage", json!({"anonymousId": "phone-1", "name": "Basket"}))
            }
            MessageKind::Group => (
                "GroupMessage",
                json!({
                    "userId": "ada",
                    "groupId": "engines",
                    "traits": {"name": "Analytical Engines"},
                }),
            ),
            MessageKind::Alias => {
                ("AliasMessage", json!({"userId": "ada", "previousId": "browser-1"}))
            }
        }
    }
}
