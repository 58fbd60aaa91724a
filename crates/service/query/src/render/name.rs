//! The name of a customer in a list.

use acquaint_access::Disclosed;
use acquaint_api::profiles::Section;
use acquaint_profile::{FIRST_NAME_TRAITS, FULL_NAME_TRAITS, LAST_NAME_TRAITS, Profile};

const NAME_CHARACTERS_MAX: usize = 200;

/// The name from the visible traits.
pub fn customer_name(profile: &Profile, disclosed: &Disclosed<'_>) -> Option<String> {
    let visible = disclosed.names(Section::Traits)?;
    let text = |names: &[&str]| {
        let mut traits =
            profile.traits().filter(|(name, _)| names.contains(name) && visible.include(name));
        traits.find_map(|(_, entry)| entry.value.as_str()).unwrap_or_default()
    };
    let parts = [text(&FIRST_NAME_TRAITS), text(&LAST_NAME_TRAITS)].join(" ");
    let name = [text(&FULL_NAME_TRAITS), parts.trim()].into_iter().find(|name| !name.is_empty())?;
    Some(disclosed.text(name).chars().take(NAME_CHARACTERS_MAX).collect())
}
