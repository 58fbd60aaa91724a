//! Fuzz targets: identifiers of every namespace, and the values of messages.

use acquaint_fuzz::Target;

use crate::value::Amount;
use crate::{
    AsJson, Currency, Identifier, MessageId, Money, NamespaceSpec, Namespaces, ProfileId, Region,
    Thousandths, Timestamp, Value,
};

#[test]
fn identifiers() {
    // Logins have two forms.
    let exact = Namespaces::builtin().with_exact_logins();
    let namespaces = Namespaces::builtin();
    let specs: Vec<&NamespaceSpec> = namespaces.iter().chain(exact.iter().take(1)).collect();
    let values = [
        ("user_id", "U 42"),
        ("user_id", "Ann@x.example"),
        ("email", "Ann Roe <mailto:Ann+tag@M\u{fc}nchen.example?subject=Hi>"),
        ("email", "\"ann@example.com\""),
        ("email", "b@xn--mnchen-3ya.example"),
        ("social", "@RaymondJas58ff"),
        ("phone", "Tel.: (+44) 020/7946\u{a0}0958 ext. 12"),
        ("phone", "030 1234567 / 030 7654321"),
        ("phone", "5215512345678@s.whatsapp.net"),
        ("loyalty_id", "L734BC7DFA.0"),
        ("device_id", "{5E9E923F-1638-4142-A700-46750184CEB1}"),
        ("anonymous_id", "Zoe\u{308}\u{1f469}\u{200d}\u{1f4bb}"),
    ];
    let corpus = values.map(|(name, value)| {
        let index = specs.iter().position(|spec| spec.name.as_str() == name);
        let index = index.expect("the namespace is built in") as u8;
        [&[index][..], value.as_bytes()].concat()
    });
    let regions = ["US", "DE", "BR"].map(|region| region.parse::<Region>().expect("a region"));
    Target::new("identifiers", corpus, 20_000).test(|input| {
        let Some((index, value)) = input.split_first() else { return false };
        let (spec, value) =
            (specs[usize::from(*index) % specs.len()], String::from_utf8_lossy(value));
        Identifier::is_login_address(spec, &value);
        let values = Identifier::values(spec, &value);
        let identifiers = values.iter().filter_map(|value| Identifier::parse(spec, value).ok());
        let identifiers: Vec<Identifier> = identifiers.collect();
        for identifier in &identifiers {
            let again = Identifier::parse(spec, &identifier.value);
            assert_eq!(again.as_ref(), Ok(identifier), "from {value:?}");
            assert_eq!(identifier.to_string().parse::<Identifier>().as_ref(), Ok(identifier));
            for region in &regions {
                assert!(!identifier.matching_key(spec, region).value.is_empty());
            }
        }
        !identifiers.is_empty()
    });
}

#[test]
fn values() {
    let corpus = [
        r#"{"a":[1,-2.5,true,null,"x",18446744073709551615,1e300],"b":{"c":{}}}"#,
        r#""2026-01-31T12:00:00.123+02:00""#,
        r#""1.234,50 €""#,
        r#""-$5""#,
        r#""₹12,34,567.00 INR""#,
        "49.90",
        "1e-7",
    ];
    Target::new("values", corpus, 50_000).test(|input| {
        let json = serde_json::from_slice::<serde_json::Value>(input);
        let Some(Ok(value)) = json.ok().map(Value::from_json) else { return false };
        let json = value.to_json();
        assert_eq!(serde_json::to_value(AsJson(&value)).ok().as_ref(), Some(&json));
        assert_eq!(Value::from_json(json).as_ref(), Ok(&value));
        if let Some(Amount { money, .. }) = Amount::parse(&value) {
            assert_eq!(Money::parse(&Value::Decimal(money.to_string())), Some(money));
        }
        if let Some(number) = Thousandths::parse(&value) {
            assert_eq!(Thousandths::parse(&number.to_value()), Some(number));
        }
        let text = value.as_str().unwrap_or_default();
        if let Ok(time) = Timestamp::parse_rfc3339(text) {
            assert_eq!(Timestamp::parse_rfc3339(&time.to_string()), Ok(time));
        }
        if let Ok(id) = text.parse::<MessageId>() {
            assert_eq!(id.as_str().parse::<MessageId>().as_ref(), Ok(&id));
        }
        if let Ok(id) = text.parse::<ProfileId>() {
            assert_eq!(id.to_string(), text);
        }
        Currency::parse(text);
        true
    });
}
