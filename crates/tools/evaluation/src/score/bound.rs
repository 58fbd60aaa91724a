//! The bound: the partition of a resolver that makes no avoidable error.
//!
//! It knows the owners of the identifiers that describe people: logins, addresses, numbers, cards.
//! The user of a device or browser is only known from what is seen on it.
//!
//! - A message with any evidence for its person goes where it belongs, which is where the oracle
//!   has it. The evidence is an identifier that describes the person, in the same component: in the
//!   message itself, or in another message of the person that is linked with it.
//! - Devices and browsers without such evidence stay where the stream puts them. If the identifiers
//!   beside them lead to one other person, their messages are with that person. An example is a
//!   forwarded mail, opened in a browser that is never seen with its user's own address. If they
//!   lead to several persons or to none, their messages stay in a component of their own.
//! - A message without any identifier of its person stays with its strongest identifier. So all
//!   messages of a kiosk that have no other identifier are together.
//!
//! The last two rules mix persons, and no knowledge of owners avoids it. Names and birth dates can,
//! so a better score is possible, but not by much.

use std::collections::{BTreeMap, BTreeSet};

use super::components::Components;
use super::oracle::Oracle;
use super::owners::Owners;

/// The components of the bound, once the oracle has all messages.
pub(super) fn bound_components(oracle: &Oracle, owners: &Owners) -> Components {
    let mut components = oracle.components.clone();
    let described: BTreeSet<u32> = (0..components.len())
        .filter(|vertex| owners.describes_person(*vertex))
        .map(|vertex| components.component(vertex))
        .collect();
    let mut leads: BTreeMap<u32, BTreeSet<u32>> = BTreeMap::new();
    for (device, other) in &oracle.beside {
        let (device, other) = (components.component(*device), components.component(*other));
        if !described.contains(&device) && described.contains(&other) {
            leads.entry(device).or_default().insert(other);
        }
    }
    for (device, others) in leads {
        if let [other] = others.into_iter().collect::<Vec<_>>()[..] {
            components.join(device, other);
        }
    }
    components
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use acquaint_profile::Region;
    use serde_json::Value;

    use super::super::owners::tests::owners;
    use super::super::report::ScoreReport;
    use super::super::tally::Tally;
    use super::super::tests::line;
    use super::super::truth::tests::truth;

    /// Two persons with a login each, who share an address and a browser.
    const OWNERS: &str = "ns,value,owners\nuser_id,a,p1\nuser_id,b,p2\nemail,a@gmail.com,p1\n\
        email,family@gmail.com,p1;p2\nanonymous_id,x,p1\nanonymous_id,y,p2\n\
        anonymous_id,sofa,p1;p2\nanonymous_id,kiosk,\n";

    /// A person, and the identifiers of a message.
    type Message<'a> = (&'a str, &'a [&'a str]);

    /// The name of a case, its messages, and the bound.
    type Case<'a> = (&'a str, &'a [Message<'a>], (u64, u64, u64));

    /// The pairs that are right in the bound, all its pairs, and the mixed persons.
    fn bound_of(messages: &[Message<'_>]) -> (u64, u64, u64) {
        let mut rows = String::from("messageId,person_id\n");
        for (index, (person, _)) in messages.iter().enumerate() {
            rows.push_str(&format!("m{index},{person}\n"));
        }
        let (truth, owners) = (truth(&rows), owners(OWNERS));
        let mut tally = Tally::new(&truth, &owners, Region::default()).unwrap();
        for (index, (_, identifiers)) in messages.iter().enumerate() {
            let line = line(&format!("m{index}"), None, identifiers, &Value::Null);
            tally.line(line.as_bytes()).unwrap();
        }
        let bound = ScoreReport::new(tally, 0).bound.unwrap();
        (bound.pairs_right, bound.pairs_claimed, bound.mixed)
    }

    #[test]
    fn messages_without_evidence_for_their_person_stay_where_they_are() {
        let a = ("p1", &["user_id:a", "email:a@gmail.com"][..]);
        let cases: [Case<'_>; 8] = [
            (
                "a shared address is evidence for each owner",
                &[
                    ("p1", &["user_id:a", "email:family@gmail.com"]),
                    ("p1", &["email:family@gmail.com"]),
                    ("p2", &["email:family@gmail.com", "anonymous_id:y"]),
                    ("p2", &["anonymous_id:y"]),
                ],
                (2, 2, 0),
            ),
            (
                "a kiosk has the messages without another identifier",
                &[
                    ("p1", &["user_id:a", "anonymous_id:kiosk"]),
                    ("p1", &["anonymous_id:kiosk"]),
                    ("p2", &["anonymous_id:kiosk"]),
                ],
                (0, 1, 2),
            ),
            (
                "a message without a known identifier is alone",
                &[a, ("p1", &["anonymous_id:new"]), ("p2", &["anonymous_id:new"])],
                (0, 0, 0),
            ),
            (
                "a forwarded mail in an otherwise unknown browser",
                &[a, ("p2", &["email:a@gmail.com", "anonymous_id:y"]), ("p2", &["anonymous_id:y"])],
                (1, 3, 2),
            ),
            (
                "a forwarded mail in a browser with a login on another day",
                &[
                    a,
                    ("p2", &["email:a@gmail.com", "anonymous_id:y"]),
                    ("p2", &["user_id:b", "anonymous_id:y"]),
                ],
                (1, 1, 0),
            ),
            (
                "a shared browser in which one person logs in",
                &[
                    ("p1", &["user_id:a", "anonymous_id:sofa"]),
                    ("p1", &["anonymous_id:sofa"]),
                    ("p2", &["anonymous_id:sofa"]),
                ],
                (1, 3, 2),
            ),
            (
                "a shared browser in which both persons log in",
                &[
                    ("p1", &["user_id:a", "anonymous_id:sofa"]),
                    ("p1", &["anonymous_id:sofa"]),
                    ("p2", &["anonymous_id:sofa"]),
                    ("p2", &["user_id:b", "anonymous_id:sofa"]),
                ],
                (2, 2, 0),
            ),
            (
                "another person's login without an identifier of the own",
                &[a, ("p2", &["user_id:a"])],
                (0, 1, 2),
            ),
        ];
        for (name, messages, expected) in cases {
            assert_eq!(bound_of(messages), expected, "{name}");
        }
    }
}
