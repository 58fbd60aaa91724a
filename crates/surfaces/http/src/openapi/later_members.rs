//! The members of responses that their released Rust types cannot gain. A schema of their own would
//! rename these responses in generated clients.

use acquaint_api::changes::{DerivedChange, DerivedChangesBody};
use acquaint_api::profiles::{Assurance, ClaimedProfileBody, KeyLink};
use acquaint_api::story::{TallyBody, TallyKindBody};
use utoipa::openapi::{ArrayBuilder, Components, ObjectBuilder, Ref, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

const PAGES: [&str; 4] = ["TimelinePage", "OrdersPage", "MattersPage", "ConversationsPage"];

/// Adds the members, and the schemas that they and the descriptions refer to.
pub(super) fn add(components: &mut Components) {
    fn named<T: ToSchema>() -> (String, RefOr<Schema>) {
        (T::name().into(), T::schema())
    }
    components.schemas.extend([
        named::<TallyBody>(),
        named::<TallyKindBody>(),
        named::<KeyLink>(),
        named::<DerivedChangesBody>(),
        named::<DerivedChange>(),
    ]);
    let mut add = |schema: &str, name: &str, member: RefOr<Schema>| {
        if let Some(RefOr::T(Schema::Object(object))) = components.schemas.get_mut(schema) {
            object.properties.insert(name.to_owned(), member);
        }
    };
    let claimants =
        "The ids of the profiles that only a page connects with the address in the key.";
    add("ProfileBody", ClaimedProfileBody::CLAIMED_BY, texts(claimants));
    add("ProfileBody", "timeZone", zone("the story"));
    for page in PAGES {
        add(page, "tally", Ref::from_schema_name(TallyBody::name()).into());
        add(page, "timeZone", zone("`tally`"));
    }
    if let RefOr::T(Schema::Object(assurance)) = Assurance::schema() {
        for (name, member) in assurance.properties {
            add("ProfileBody", &name, member.clone());
            add("PreferencesBody", &name, member);
        }
    }
    let warnings = "After a `PUT`, the reasons why it reads nothing in a sample of the customers.";
    add("ComputedTraitBody", "warnings", texts(warnings));
}

fn texts(description: &str) -> RefOr<Schema> {
    ArrayBuilder::new().items(String::schema()).description(Some(description)).build().into()
}

fn zone(with: &str) -> RefOr<Schema> {
    let description = format!("With {with}, the time zone of the workspace, unless it is UTC.");
    ObjectBuilder::new().schema_type(Type::String).description(Some(description)).into()
}
