//! Fuzz targets: identifiers of every namespace, the values of messages, and texts with markup.

use acquaint_fuzz::Target;

use crate::reading::readable;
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

/// Texts with their right reading.
const TEXTS: [(&str, &str); 10] = [
    ("<p>It&#39;s <b>bro</b>ken</p><p>Ann&nbsp;Roe</p>", "It's broken Ann Roe"),
    ("<head><style>p {}</style></head>No<br/>lid<blockquote>Hello</blockquote>", "No lid"),
    ("Still broken\r\n\r\nOn 3 May, Lou <lou@example.com> wrote:\r\n> Try it", "Still broken"),
    ("> Which size?\nM\n> Colour?\nRed", "M Red"),
    ("Danke\nAm 3.5. schrieb Lou:\nGuten Tag", "Danke"),
    ("Hi\nOn Monday you wrote:\nsoon", "Hi On Monday you wrote: soon"),
    ("> only a quote", "> only a quote"),
    ("size <m> if 3 < 4 & R&D; &amp;", "size <m> if 3 < 4 & R&D; &"),
    ("<p>ask <lou@example.com> if 1 < 2</p>", "ask <lou@example.com> if 1 < 2"),
    ("<script>alert(1)</script>", "<script>alert(1)</script>"),
];

#[test]
fn texts() {
    for (text, expected) in TEXTS {
        assert_eq!(readable(text), expected);
    }
    let corpus = TEXTS.map(|(text, _)| text.as_bytes().to_vec());
    Target::new("texts", corpus, 20_000).test(|input| {
        let text = String::from_utf8_lossy(input);
        let read = readable(&text);
        assert!(read.len() <= text.len() && !read.contains('\n'), "{read:?}");
        !read.is_empty()
    });
}
