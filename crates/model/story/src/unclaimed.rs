//! The matters and conversations of servers alone, in a story to which public keys add.
//!
//! Anybody has a public key. Its replies, links and backdated messages join the story, but end no
//! wait that servers have reported.

use std::collections::BTreeMap;

use acquaint_profile::reading::Role;

use crate::{Report, Story};

/// A story without the messages of public keys, and the places of its parts in the whole story.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unclaimed {
    /// The matters and conversations.
    pub story: Story,
    /// The index of each of its matters in the whole story.
    pub matters: Vec<Option<usize>>,
    /// The same for the conversation that has its request.
    pub conversations: Vec<Option<usize>>,
}

impl Unclaimed {
    /// The matters and contacts of servers among these reports, if public keys have some too.
    pub(crate) fn reports(all: &[Report]) -> Option<Vec<Report>> {
        let parts =
            || all.iter().filter(|one| matches!(one.role, Role::Matter(..) | Role::Contact(_)));
        let of_servers = parts().filter(|one| !one.sender.public);
        let is_mixed = parts().any(|one| one.sender.public) && of_servers.clone().next().is_some();
        is_mixed.then(|| of_servers.cloned().collect())
    }

    /// Finds the parts of the servers' story in the whole one, where they then wait too.
    pub(crate) fn within(whole: &mut Story, story: Story) -> Self {
        let places =
            whole.matters.iter().zip(0..).map(|(one, place)| ((one.kind, &one.key), place));
        let places: BTreeMap<_, usize> = places.collect();
        let matters = story.matters.iter().map(|one| places.get(&(one.kind, &one.key)).copied());
        let matters = Vec::from_iter(matters);

        // A claim can join or split conversations without an id, so the time finds the part.
        let places = whole.conversations.iter().zip(0..);
        let places: BTreeMap<_, usize> =
            places.map(|(one, place)| ((&one.joined_by, one.started), place)).collect();
        let conversations = Vec::from_iter(story.conversations.iter().map(|one| {
            let asked = one.waiting.or(one.asked).unwrap_or(one.started);
            let mut begun = places.range(..=(&one.joined_by, asked));
            begun.next_back().filter(|((by, _), _)| **by == one.joined_by).map(|(_, place)| *place)
        }));

        for (own, place) in story.matters.iter().zip(&matters) {
            if let Some(place) = place.filter(|_| own.waiting.is_some()) {
                let one = &mut whole.matters[place];
                (one.waiting, one.turns) = (own.waiting, own.turns.clone());
            }
        }
        for (own, place) in story.conversations.iter().zip(&conversations) {
            if let Some(place) = place.filter(|_| own.waiting.is_some()) {
                let one = &mut whole.conversations[place];
                (one.waiting, one.turns) = (own.waiting, own.turns.clone());
                (one.responded, one.first_response_ms) = (own.responded, own.first_response_ms);
            }
        }
        Self { story, matters, conversations }
    }
}
