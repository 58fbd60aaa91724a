//! The stored encoding of what this crate defines.
//!
//! `docs/internals/formats.md` has the rules for a change of these bytes.

use std::collections::BTreeMap;
use std::fmt::Debug;

use acquaint_profile::{
    Flags, Identifiers, Interaction, Kind, Namespaces, Rollup, Sequence, Timestamp, Trust, Value,
};
use serde::{Serialize, de::DeserializeOwned};

use super::parse;

fn check<T: Serialize + DeserializeOwned + PartialEq + Debug>(value: &T, expected: &str) {
    let bytes = bincode::serde::encode_to_vec(value, bincode::config::standard()).unwrap();
    assert_eq!(data_encoding::HEXLOWER.encode(&bytes), expected);
    let (read, length): (T, usize) =
        bincode::serde::decode_from_slice(&bytes, bincode::config::standard()).unwrap();
    assert_eq!((&read, length), (value, bytes.len()));
}

fn interaction() -> Interaction {
    let identifiers =
        vec![parse("email", "ada@example.com").unwrap(), parse("user_id", "u1").unwrap()];
    let text = |text: &str| Value::String(text.into());
    Interaction {
        message_id: "m1".parse().unwrap(),
        kind: Kind::Track,
        event: Some("Order Completed".into()),
        channel: "web".parse().unwrap(),
        time: Timestamp(1_735_689_743_218),
        sequence: Sequence::new(Some(400), 1_735_689_743_299_007),
        received: Timestamp(1_735_689_743_299),
        identifiers: Identifiers::new(&Namespaces::builtin(), identifiers).unwrap(),
        traits: BTreeMap::from([
            ("vip".into(), Value::Bool(true)),
            ("preferences".into(), Value::Map(BTreeMap::from([("size".into(), text("m"))]).into())),
        ]),
        properties: BTreeMap::from([
            ("revenue".into(), Value::Decimal("49.9".into())),
            ("currency".into(), text("EUR")),
            ("sentiment".into(), Value::Decimal("-0.25".into())),
            ("items".into(), Value::List(vec![Value::Int(-3), Value::Null].into())),
        ]),
        context: BTreeMap::from([(
            "consent".into(),
            Value::Map(
                BTreeMap::from([(
                    "categoryPreferences".into(),
                    Value::Map(BTreeMap::from([("ads".into(), Value::Bool(false))]).into()),
                )])
                .into(),
            ),
        )]),
        source: "shop".into(),
        trust: Trust::Server,
        flags: Flags::TIME_CLAMPED,
    }
}

#[test]
fn an_interaction_is_frozen() {
    check(
        &interaction(),
        "026d3101010f4f7264657220436f6d706c6574656403776562fde456573e28030000378905686026\
         f1bffd8657573e280300000207757365725f696402753105656d61696c0f616461406578616d706c\
         652e636f6d020b707265666572656e63657306010473697a6504016d037669700101040863757272\
         656e63790403455552056974656d73050202050007726576656e7565030434392e390973656e7469\
         6d656e7403052d302e32350107636f6e73656e7406011363617465676f7279507265666572656e63\
         657306010361647301000473686f700201",
    );
}

#[test]
fn a_rollup_is_frozen() {
    check(
        &Rollup::of(&interaction()),
        "0101fde456573e2803000001fde456573e2803000001037765620101fde456573e2803000001fde4\
         56573e280300000001010101fde456573e2803000001fde456573e2803000000010f4f7264657220\
         436f6d706c657465640101fde456573e2803000001fde456573e2803000000010376697000fde456\
         573e28030000378905686026f1bf026d3101010473686f700000010473697a65000000fde456573e\
         28030000378905686026f1bf026d3104016dfbd00700000473686f7000010361647300fde456573e\
         28030000378905686026f1bf026d31010473686f700000000145555201fcc0d3f2050000fcc0d3f2\
         0501fde456573e2803000001fde456573e28030000000000000001fbf30101fde456573e28030000\
         378905686026f1bf026d31fbf3010473686f7001fde456573e28030000378905686026f1bf026d31\
         fbf3010473686f7001fde456573e28030000378905686026f1bf026d31fbf3010473686f7001fb73\
         02fc000000020100000000000000000000000000",
    );
}

#[test]
fn namespaces_are_frozen() {
    check(
        &Namespaces::builtin(),
        "0807757365725f696400050105656d61696c00010006736f6369616c0003000570686f6e65010200\
         0a6c6f79616c74795f6964010300096465766963655f69640104000e6164766572746973696e675f\
         69640104000c616e6f6e796d6f75735f6964010400",
    );
}
