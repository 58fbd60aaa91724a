//! The name of a customer in a list.

use acquaint_access::{Disclosed, Workspace};
use acquaint_api::profiles::Section;
use acquaint_profile::rollup::Entry;
use acquaint_profile::{FIRST_NAME_TRAITS, FULL_NAME_TRAITS, LAST_NAME_TRAITS, Profile, Value};

const NAME_CHARACTERS_MAX: usize = 200;

/// The name from the visible traits.
pub fn customer_name(profile: &Profile, disclosed: &Disclosed<'_>) -> Option<String> {
    name_in(profile.traits(), disclosed)
}

/// The same from the traits that servers have stated, for an answer about another customer.
pub(crate) fn stated_name(
    workspace: &Workspace,
    profile: &Profile,
    disclosed: &Disclosed<'_>,
) -> Option<String> {
    // The key of an entry does not tell a proven login from a server.
    let stated =
        profile.rollup.traits.entries.iter().filter(|(key, entry)| {
            !key.public && !workspace.public_sources.contains(&entry.source)
        });
    name_in(stated.map(|(key, entry)| (key.subject.as_str(), entry)), disclosed)
}

fn name_in<'t>(
    traits: impl Iterator<Item = (&'t str, &'t Entry<Value>)>,
    disclosed: &Disclosed<'_>,
) -> Option<String> {
    let visible = disclosed.names(Section::Traits)?;
    let mut texts = [None; 3];
    for (name, entry) in traits {
        let lists = [&FIRST_NAME_TRAITS[..], &LAST_NAME_TRAITS, &FULL_NAME_TRAITS];
        if let Some(part) = lists.iter().position(|names| names.contains(&name)) {
            texts[part] = texts[part].or(entry.value.as_str().filter(|_| visible.include(name)));
        }
    }
    let [first, last, full] = texts.map(Option::unwrap_or_default);
    let parts = [first, last].join(" ");
    let name = [full, parts.trim()].into_iter().find(|name| !name.is_empty())?;
    Some(disclosed.text(name).chars().take(NAME_CHARACTERS_MAX).collect())
}
