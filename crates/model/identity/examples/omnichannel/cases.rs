//! Small streams with the right answer: messages belong together exactly if their person is one.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use acquaint_identity::{KeyId, Resolver, Rules};

use crate::sample::{Message, message};
use crate::{Attribution, resolve};

/// Prints for each case whether its messages are divided as in the truth.
pub(crate) fn check(directory: &Path, rules: &Rules) {
    let mut names: Vec<String> = std::fs::read_dir(directory)
        .unwrap()
        .filter_map(|entry| {
            let name = entry.unwrap().file_name().into_string().unwrap();
            name.strip_suffix(".ndjson").map(str::to_owned)
        })
        .collect();
    names.sort();
    let mut wrong = 0;
    for name in names {
        let text = std::fs::read_to_string(directory.join(format!("{name}.ndjson"))).unwrap();
        let messages: Vec<Message> =
            text.lines().filter_map(|line| message(&serde_json::from_str(line).ok()?)).collect();
        let truth = directory.join(format!("{name}.truth.csv"));
        let truth = std::fs::read_to_string(truth).unwrap();
        let persons: BTreeMap<&str, &str> =
            truth.lines().skip(1).filter_map(|line| line.split_once(',')).collect();
        let faults = faults(&messages, &persons, rules);
        wrong += usize::from(!faults.is_empty());
        println!("{} {name}{faults}", if faults.is_empty() { "right" } else { "WRONG" });
    }
    println!("{wrong} wrong");
}

fn faults(messages: &[Message], persons: &BTreeMap<&str, &str>, rules: &Rules) -> String {
    let (memory, _) = resolve(messages, rules);
    let resolver = Resolver::new(&memory, rules);
    let attribution = Attribution::new(&resolver);
    let (mut people, mut profiles) =
        (BTreeMap::<KeyId, BTreeSet<&str>>::new(), BTreeMap::<&str, BTreeSet<KeyId>>::new());
    for message in messages {
        if let Some(person) = persons.get(message.id.as_str()) {
            let root = attribution.root_of(message);
            people.entry(root).or_default().insert(person);
            profiles.entry(person).or_default().insert(root);
        }
    }
    let glued = people.values().filter(|people| people.len() > 1);
    let glued: String = glued.map(|people| format!("  glued {people:?}")).collect();
    let torn = profiles.iter().filter(|(_, roots)| roots.len() > 1);
    let torn: String =
        torn.map(|(person, roots)| format!("  torn {person}: {}", roots.len())).collect();
    glued + &torn
}
