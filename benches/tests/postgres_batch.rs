//! The parameters of a batch for PostgreSQL.

use acquaint_benches::peers::PeerMessage;
use acquaint_benches::peers::postgres::batch::{People, body};

fn message(id: &str, identifiers: &[(&str, &str)]) -> PeerMessage {
    let owned = |(a, b): &(&str, &str)| ((*a).to_owned(), (*b).to_owned());
    PeerMessage {
        message_id: id.to_owned(),
        identifiers: identifiers.iter().map(owned).collect(),
        ..PeerMessage::default()
    }
}

#[test]
fn messages_that_share_an_identifier_are_one_group() {
    let batch = [
        message("1", &[("user_id", "a")]),
        message("2", &[("user_id", "b"), ("email", "b@x")]),
        message("3", &[("email", "b@x"), ("user_id", "a")]),
        message("4", &[("user_id", "c")]),
        message("5", &[]),
    ];
    let people = People::of(&batch);
    assert_eq!(people.message_groups, [1, 1, 1, 2, 3]);
    let mut pairs: Vec<_> = people.groups.iter().zip(&people.names).collect();
    pairs.sort();
    let expected =
        [(1, "email:b@x"), (1, "user_id:a"), (1, "user_id:b"), (2, "user_id:c"), (3, "message:5")];
    assert!(pairs.iter().map(|(group, name)| (**group, name.as_str())).eq(expected));
}

#[test]
fn bodies_hold_what_is_there() {
    let mut message = message("1", &[]);
    assert_eq!(body(&message), "{}");
    message.traits = r#"{"a":1}"#.to_owned();
    assert_eq!(body(&message), r#"{"traits":{"a":1}}"#);
    message.properties = "{}".to_owned();
    assert_eq!(body(&message), r#"{"traits":{"a":1},"properties":{}}"#);
}
