//! Repair: a link is added to a profile, and the whole profile is computed again.

use acquaint_identity::{Evidence, Memory, Resolver, Rules};

use super::median::median;
use super::{Stream, evidence, finish};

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

pub(crate) fn run() {
    let rules = without_caps();
    for nodes in NODES {
        let mailbox = mailbox(nodes);
        let took = median(&profile(nodes, &rules), |memory| observe(memory, &mailbox, &rules));
        println!("a mailbox joins a profile of {nodes} vertices: median {took:.1?}");
    }
}
