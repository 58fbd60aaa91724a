//! Repair: a link is added to a profile, and the whole profile is computed again.

use acquaint_identity::{Evidence, Memory, Resolver, Rules};

use super::median::median_us;
use super::resolve::finish;
use super::stream::{Stream, evidence};
use crate::results::row::Row;

/// Nodes of the profile, including the login.
const NODES: [usize; 5] = [4, 16, 64, 256, 1_024];

/// Rules that allow any number of email addresses per login.
fn without_caps() -> Rules {
    let mut rules = Stream::rules();
    rules.profile_vertices_max = u32::MAX;
    for namespace in &mut rules.namespaces {
        namespace.per_profile_max = u32::MAX;
        namespace.neighbours_max.fill(u32::MAX);
    }
    rules
}

fn mailbox(number: usize) -> Evidence {
    let email = format!("mail{number}@example.com");
    evidence(&[("user_id", "ada"), ("email", &email)], 20_000)
}

fn observe(memory: &mut Memory, evidence: &Evidence, rules: &Rules) {
    let Ok(effects) = Resolver::new(&*memory, rules).observe(std::slice::from_ref(evidence));
    finish(memory, effects, rules);
}

fn profile(nodes: usize, rules: &Rules) -> Memory {
    let mut memory = Memory::default();
    for number in 1..nodes {
        observe(&mut memory, &mailbox(number), rules);
    }
    memory
}

pub(super) fn rows() -> impl Iterator<Item = Row> {
    let rules = without_caps();
    NODES.into_iter().map(move |nodes| {
        let mailbox = mailbox(nodes);
        let took = median_us(&profile(nodes, &rules), |memory| observe(memory, &mailbox, &rules));
        let title = format!("a mailbox joins a profile of {nodes} vertices, in memory");
        Row::new(&format!("repair/{nodes}"), &title, "µs", took)
    })
}
