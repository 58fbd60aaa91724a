//! The oracle: the partition that perfect knowledge of owners would reach.
//!
//! - A vertex is an identifier in the hands of one owner. An identifier with several owners has a
//!   vertex for each, so that it never links two persons.
//! - In a message, an identifier with one owner is that owner's. An identifier with several owners
//!   is the person's behind the message, if that is one of them.
//! - Two vertices of the same owner are linked if one message has both. Identifiers of a person
//!   that never meet stay apart, since no evidence joins them.
//! - A message belongs to the component of its person's strongest identifier. Without one it is a
//!   component of its own. So the oracle never mixes persons; only its recall is below 1.

use std::collections::BTreeSet;

use super::components::Components;
use super::owners::Owners;

/// The links between identifiers of one owner.
#[derive(Debug)]
pub(super) struct Oracle {
    pub(super) components: Components,
    /// Devices and browsers of a person, each with an identifier of another owner that a message of
    /// that person has beside it.
    pub(super) beside: BTreeSet<(u32, u32)>,
}

/// The vertex that a message belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// The strongest identifier of its person.
    Own(u32),
    /// The strongest identifier of all, as none is its person's.
    Foreign(u32),
}

impl Oracle {
    /// Without any links.
    pub(super) fn new(owners: &Owners) -> Self {
        Self { components: Components::new(owners.vertices()), beside: BTreeSet::new() }
    }

    /// Adds a message of a person with these identifiers, the strongest first. Returns its place;
    /// `None` without a known identifier.
    pub(super) fn observe(
        &mut self,
        owners: &Owners,
        person: Option<u32>,
        identifiers: &[u32],
    ) -> Option<Place> {
        let vertices: Vec<u32> =
            identifiers.iter().map(|identifier| owners.vertex(*identifier, person)).collect();
        for (index, a) in vertices.iter().enumerate() {
            for b in &vertices[index + 1..] {
                if owners.owner(*a).is_some() && owners.owner(*a) == owners.owner(*b) {
                    self.components.join(*a, *b);
                }
            }
        }
        let is_own = |vertex: &u32| person.is_some() && owners.owner(*vertex) == person;
        let Some(own) = vertices.iter().copied().find(is_own) else {
            return vertices.first().copied().map(Place::Foreign);
        };
        if !owners.describes_person(own) {
            let all = identifiers.iter().flat_map(|identifier| owners.vertices_of(*identifier));
            let others = all.filter(|vertex| !is_own(vertex) && owners.owner(*vertex).is_some());
            self.beside.extend(others.map(|other| (own, other)));
        }
        Some(Place::Own(own))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use super::super::owners::tests::{number, owners};
    use super::*;

    #[test]
    fn identifiers_of_one_owner_are_linked_by_any_message() {
        let owners = owners("ns,value,owners\nuser_id,a,p1\nuser_id,b,p1\nuser_id,c,p2\n");
        let [a, b, c] = ["a", "b", "c"].map(|value| number(&owners, "user_id", value));
        let person = owners.person("p2");
        let mut oracle = Oracle::new(&owners);
        let place = oracle.observe(&owners, person, &[a, b, c]);
        let [a, b, c] = [a, b, c].map(|identifier| owners.vertex(identifier, None));
        assert_eq!(place, Some(Place::Own(c)));
        assert_eq!(oracle.components.component(a), oracle.components.component(b));
        assert_ne!(oracle.components.component(a), oracle.components.component(c));
        assert_eq!(oracle.observe(&owners, person, &[]), None);
    }

    #[test]
    fn a_shared_identifier_links_the_own_messages_of_each_owner() {
        let owners = owners(
            "ns,value,owners\nuser_id,a,p1\nuser_id,b,p2\nemail,family@gmail.com,p1;p2\n\
             anonymous_id,x,p1\nanonymous_id,y,p2\n",
        );
        let family = number(&owners, "email", "family@gmail.com");
        let mut oracle = Oracle::new(&owners);
        let mut components = Vec::new();
        for (name, login, browser) in [("p1", "a", "x"), ("p2", "b", "y")] {
            let person = owners.person(name);
            let login = number(&owners, "user_id", login);
            let browser = number(&owners, "anonymous_id", browser);
            oracle.observe(&owners, person, &[login, family]).unwrap();
            oracle.observe(&owners, person, &[family, browser]).unwrap();
            let [login, browser] = [login, browser].map(|one| owners.vertex(one, person));
            let component = oracle.components.component(login);
            assert_eq!(component, oracle.components.component(browser));
            components.push(component);
        }
        assert_ne!(components[0], components[1]);
        // A third person uses the address: it is not theirs, and links nothing.
        let place = oracle.observe(&owners, owners.person("p3"), &[family]);
        assert!(matches!(place, Some(Place::Foreign(_))), "{place:?}");
    }
}
