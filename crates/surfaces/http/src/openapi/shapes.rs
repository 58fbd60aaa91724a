//! Rewrites the schemas that client generators cannot read into equal ones.
//!
//! - An `allOf` with a `oneOf` becomes a `oneOf` whose variants have all members.
//! - An object within a variant becomes a schema with its own name. Generators otherwise derive the
//!   same name for several of them.

use std::collections::BTreeMap;

use utoipa::openapi::schema::{AllOf, Object, OneOf};
use utoipa::openapi::{OneOfBuilder, Ref, RefOr, Schema};

type Schemas = BTreeMap<String, RefOr<Schema>>;

/// Rewrites all schemas.
pub(super) fn rewrite(schemas: &mut Schemas) {
    let distributed: Vec<(String, OneOf)> = schemas
        .iter()
        .filter_map(|(name, schema)| match schema {
            RefOr::T(Schema::AllOf(all)) => Some((name.clone(), distribute(schemas, all)?)),
            _ => None,
        })
        .collect();
    schemas.extend(distributed.into_iter().map(|(name, one)| (name, Schema::OneOf(one).into())));
    let mut named = Schemas::new();
    for (name, schema) in schemas.iter_mut() {
        if let RefOr::T(Schema::OneOf(one)) = schema {
            name_objects(name, one, &mut named);
        }
    }
    schemas.extend(named);
}

/// The variants of the `oneOf` in an `allOf`, each with the members of the other parts. `None` if
/// there is no `oneOf`.
fn distribute(schemas: &Schemas, all: &AllOf) -> Option<OneOf> {
    let (mut choices, mut common) = (Vec::new(), Vec::new());
    for part in &all.items {
        match resolve(schemas, part)? {
            Schema::OneOf(one) => choices.push(one),
            Schema::Object(object) => common.push(object),
            _ => return None,
        }
    }
    let [choice] = choices.as_slice() else { return None };
    let mut variants = OneOfBuilder::new().description(all.description.clone());
    for variant in &choice.items {
        let Schema::Object(variant) = resolve(schemas, variant)? else { return None };
        variants = variants.item(common.iter().fold(variant.clone(), with_members));
    }
    Some(variants.build())
}

fn with_members(mut object: Object, other: &&Object) -> Object {
    object.required.extend(other.required.iter().cloned());
    object.properties.extend(other.properties.clone());
    object
}

fn resolve<'a>(schemas: &'a Schemas, schema: &'a RefOr<Schema>) -> Option<&'a Schema> {
    match schema {
        RefOr::T(schema) => Some(schema),
        RefOr::Ref(reference) => match schemas.get(reference.ref_location.rsplit('/').next()?)? {
            RefOr::T(schema) => Some(schema),
            RefOr::Ref(_) => None,
        },
    }
}

/// Replaces the objects within the variants by references to named schemas.
fn name_objects(name: &str, one: &mut OneOf, named: &mut Schemas) {
    for variant in &mut one.items {
        let RefOr::T(Schema::Object(variant)) = variant else { continue };
        for (member, schema) in &mut variant.properties {
            let is_nested = match schema {
                RefOr::T(Schema::Object(object)) => !object.properties.is_empty(),
                RefOr::T(Schema::AllOf(_)) => true,
                _ => false,
            };
            if is_nested {
                let (initial, rest) = member.split_at(1);
                let own_name = format!("{name}{}{rest}", initial.to_uppercase());
                let reference = Ref::from_schema_name(&own_name);
                named.insert(own_name, std::mem::replace(schema, reference.into()));
            }
        }
    }
}
