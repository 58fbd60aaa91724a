//! The tally and the time zone, which the released Rust types of pages and profiles cannot gain.

use acquaint_api::story::{TallyBody, TallyKindBody};
use utoipa::openapi::{Components, ObjectBuilder, Ref, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

const PAGES: [&str; 4] = ["TimelinePage", "OrdersPage", "MattersPage", "ConversationsPage"];

/// Adds the members. A schema of their own would rename the pages in generated clients.
pub(super) fn add(components: &mut Components) {
    components.schemas.insert(TallyBody::name().into(), TallyBody::schema());
    components.schemas.insert(TallyKindBody::name().into(), TallyKindBody::schema());
    let mut add = |schema: &str, name: &str, member: RefOr<Schema>| {
        if let Some(RefOr::T(Schema::Object(object))) = components.schemas.get_mut(schema) {
            object.properties.insert(name.to_owned(), member);
        }
    };
    let zone = |with: &str| -> RefOr<Schema> {
        let description = format!("With {with}, the time zone of the workspace, unless it is UTC.");
        ObjectBuilder::new().schema_type(Type::String).description(Some(description)).into()
    };
    add("ProfileBody", "timeZone", zone("the story"));
    for page in PAGES {
        add(page, "tally", Ref::from_schema_name(TallyBody::name()).into());
        add(page, "timeZone", zone("`tally`"));
    }
}
