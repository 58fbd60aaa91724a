//! Spellings, and the matching key that they share.

use acquaint_profile::{Identifier, MatchingKey, Namespaces, Region};
use proptest::prelude::*;

use super::{parse, spec};

fn key(namespace: &str, raw: &str, region: &str) -> String {
    let key: MatchingKey =
        parse(namespace, raw).unwrap().matching_key(&spec(namespace), &region.parse().unwrap());
    assert_eq!(key.to_string(), format!("{namespace}:{}", key.value));
    key.value
}

/// Region, the spellings, their key.
const PHONES: [(&str, &[&str], &str); 32] = [
    (
        "US",
        &[
            "+1 205 522 8041",
            "(205) 522-8041",
            "2055228041",
            "12055228041",
            "1 205 522 8041",
            "011 1 205 522 8041",
        ],
        "+12055228041",
    ),
    // Possible, not valid: no such area code, or an exchange that starts with 0 or 1.
    ("US", &["18209954820", "+18209954820", "820-995-4820"], "+18209954820"),
    ("US", &["2370038792", "+12370038792", "1-237-003-8792", "(237) 003 8792"], "+12370038792"),
    ("US", &["1234567890", "+11234567890"], "+11234567890"),
    ("US", &["8005553535"], "+18005553535"),
    ("US", &["1111111111"], "+11111111111"),
    ("RU", &["800 555 35 35"], "+78005553535"),
    ("US", &["+44 20 7946 0958", "011442079460958", "+44 (0)20 7946 0958"], "+442079460958"),
    ("US", &["+86 138 1234 5678"], "+8613812345678"),
    ("US", &["+852 1234 5678"], "+85212345678"),
    ("US", &["+39 06 698 12345"], "+390669812345"),
    ("GB", &["020 7946 0958", "+442079460958", "0044 20 7946 0958"], "+442079460958"),
    ("GB", &["07700 900123", "447700900123", "+44 7700 900123"], "+447700900123"),
    ("GB", &["+1 205 522 8041", "0012055228041"], "+12055228041"),
    ("DE", &["030 123456", "+4930123456", "0049 30 123456"], "+4930123456"),
    ("DE", &["0151 23456789", "+49 151 23456789"], "+4915123456789"),
    ("RU", &["8 916 123-45-67", "+7 916 123 45 67", "9161234567"], "+79161234567"),
    ("IT", &["06 698 12345", "+39 06 698 12345"], "+390669812345"),
    ("IN", &["09876543210", "98765 43210", "+91 98765 43210"], "+919876543210"),
    // With the country code, but without a plus, or after the prefix of another region.
    ("US", &["919876543210", "00 91 98765 43210", "whatsapp:+919876543210"], "+919876543210"),
    ("US", &["447700900123", "0044 7700 900123", "+44 7700 900123"], "+447700900123"),
    ("DE", &["12055228041", "011 1 205 522 8041", "12055228041@c.us"], "+12055228041"),
    ("DE", &["4915123456789", "+49 151 23456789", "0151 23456789"], "+4915123456789"),
    ("ES", &["612 345 678", "34612345678", "+34 612 345 678"], "+34612345678"),
    ("US", &["205 522 8041 ext. 12", "2055228041.0", "'2055228041"], "+12055228041"),
    // Both spellings of mobile numbers in Mexico and Brazil.
    ("US", &["+52 1 55 1234 5678", "+52 55 1234 5678", "5215512345678"], "+525512345678"),
    ("MX", &["55 1234 5678", "+52 1 55 1234 5678"], "+525512345678"),
    ("US", &["+55 11 98765 4321", "+55 11 8765 4321", "551187654321"], "+5511987654321"),
    ("BR", &["(11) 98765-4321", "(11) 8765-4321", "011 98765-4321"], "+5511987654321"),
    // A landline in Brazil.
    ("BR", &["(11) 3876-5432", "+55 11 3876 5432"], "+551138765432"),
    // No possible length anywhere: it matches only itself.
    ("US", &["112"], "112"),
    ("US", &["+999 12345678"], "+99912345678"),
];

#[test]
fn spellings_of_a_phone_share_its_key() {
    for (region, spellings, expected) in PHONES {
        for raw in spellings {
            assert_eq!(key("phone", raw, region), expected, "{region} {raw}");
        }
    }
}

#[test]
fn spellings_of_a_mailbox_share_its_key() {
    let table = [
        ("Lisa.Yorson+shop@Gmail.com", "lisayorson@gmail.com"),
        ("l.i.s.a.yorson@googlemail.com", "lisayorson@gmail.com"),
        ("lisa.yorson+a+b@icloud.com", "lisa.yorson@icloud.com"),
        ("lisa.yorson@icloud.com", "lisa.yorson@icloud.com"),
        ("+@example.com", "+@example.com"),
        ("+tag@example.com", "+tag@example.com"),
        ("..@gmail.com", "..@gmail.com"),
        ("\u{c9}mile@example.com", "\u{e9}mile@example.com"),
        ("ann@m\u{fc}nchen.example", "ann@m\u{fc}nchen.example"),
        ("ann@M\u{dc}NCHEN.example", "ann@m\u{fc}nchen.example"),
        ("ann@mu\u{308}nchen.example", "ann@m\u{fc}nchen.example"),
        ("ann@xn--mnchen-3ya.example", "ann@m\u{fc}nchen.example"),
        ("ann@XN--MNCHEN-3YA.example", "ann@m\u{fc}nchen.example"),
        (
            "ann@xn--e1afmkfd.xn--p1ai",
            "ann@\u{43f}\u{440}\u{438}\u{43c}\u{435}\u{440}.\u{440}\u{444}",
        ),
        ("ann@xn--wgv71a119e.jp", "ann@\u{65e5}\u{672c}\u{8a9e}.jp"),
        ("ann@xn--a.example", "ann@xn--a.example"),
    ];
    for (raw, expected) in table {
        assert_eq!(key("email", raw, "US"), expected, "{raw}");
    }
}

#[test]
fn spellings_of_other_identifiers() {
    assert_eq!(key("social", "@RaymondJas", "US"), key("social", "raymondjas", "US"));
    assert_eq!(key("social", "@@", "US"), "@@");
    assert_eq!(key("loyalty_id", "L734BC7DFA", "US"), "l734bc7dfa");
    assert_ne!(key("user_id", "Ada", "US"), key("user_id", "ada", "US"));
}

#[test]
fn spellings_of_an_id_share_its_key() {
    for (raw, expected) in [
        ("4711.0", "4711"),
        ("4711.00", "4711"),
        ("'4711", "4711"),
        ("\"4711\"", "4711"),
        ("=\"4711\"", "4711"),
        ("%22u42%22", "u42"),
        ("%27u42%27", "u42"),
        ("\\\"u42\\\"", "u42"),
        ("\u{201c}u42\u{201d}", "u42"),
        ("&quot;u42&quot;", "u42"),
        ("Optional(\"u42\")", "u42"),
        ("ObjectId(\"u42\")", "u42"),
        ("[\"u42\"]", "u42"),
        ("b'u42'", "u42"),
        ("5E9E923F-1638-4142-A700-46750184CEB1", "5e9e923f-1638-4142-a700-46750184ceb1"),
        ("{5E9E923F-1638-4142-A700-46750184CEB1}", "5e9e923f-1638-4142-a700-46750184ceb1"),
        // These are ids of their own.
        ("4711.5", "4711.5"),
        ("1.2.0", "1.2.0"),
        ("007", "007"),
        ("o'neil'", "o'neil'"),
        ("U42", "U42"),
    ] {
        for namespace in ["user_id", "anonymous_id"] {
            assert_eq!(key(namespace, raw, "US"), expected, "{namespace} {raw}");
        }
    }
}

/// The text with the digits of the script that has this zero.
fn in_script(text: &str, zero: char) -> String {
    let digit = |one: char| char::from_u32(u32::from(zero) + one.to_digit(10)?);
    text.chars().map(|one| digit(one).unwrap_or(one)).collect()
}

#[test]
fn a_number_has_one_key_in_the_digits_of_every_script() {
    for zero in "0٠۰०০੦૦௦౦೦൦๐໐༠၀០０𝟎𞥐".chars() {
        for (namespace, raw, expected) in [
            ("phone", "+1 (205) 522-8041 ext. 96", "+12055228041"),
            ("loyalty_id", "L 47 110 8", "l471108"),
            ("loyalty_id", "6011-0009-9013-9424", "6011000990139424"),
            ("loyalty_id", "6011\u{a0}0009 9013", "601100099013"),
            ("user_id", "12 345 678", "12345678"),
            ("anonymous_id", "4711", "4711"),
        ] {
            let raw = in_script(raw, zero);
            assert_eq!(key(namespace, &raw, "US"), expected, "{raw}");
        }
    }
    assert_eq!(key("phone", "（０９０）１２３４ー５６７８", "JP"), "+819012345678");
    assert_eq!(key("loyalty_id", "Ｌ－４７１１", "US"), "l-4711");
}

#[test]
fn other_numbers_keep_their_keys_and_all_keep_their_canonical_forms() {
    for (namespace, raw) in [
        ("user_id", "1 23"),
        ("user_id", "1 2345"),
        ("user_id", "12-345"),
        ("user_id", "u ٤٢"),
        ("user_id", "4²"),
        ("loyalty_id", "123-45"),
        ("social", "علي١"),
    ] {
        assert_eq!(key(namespace, raw, "US"), raw);
    }
    // Stored messages stay under their identifiers.
    assert_eq!(parse("loyalty_id", "٤٧١١ ٠٨١٥").unwrap().value, "٤٧١١ ٠٨١٥");
}

#[test]
fn only_numerals_and_full_width_forms_become_ascii() {
    for one in ('\u{80}'..=char::MAX).filter(|one| !('！'..='～').contains(one)) {
        let text = one.to_string();
        assert!(one.is_numeric() || acquaint_profile::ascii_digits(&text) == text, "{one:?}");
    }
}

#[test]
fn a_login_that_is_an_address_matches_in_any_case() {
    for (raw, expected) in [
        ("Jane.Roe@Example.com", "jane.roe@example.com"),
        ("JANE.ROE@EXAMPLE.COM", "jane.roe@example.com"),
        ("\"Jane.Roe@example.com\"", "jane.roe@example.com"),
        ("Jane%40Example.com", "jane@example.com"),
        ("jane@xn--mnchen-3ya.example", "jane@m\u{fc}nchen.example"),
        // Mailboxes with tags can have an account for each tag.
        ("Jane+Shop@gmail.com", "jane+shop@gmail.com"),
        ("@Jane", "@Jane"),
        ("Jane@home", "Jane@home"),
        ("Jane Roe@example.com", "Jane Roe@example.com"),
    ] {
        assert_eq!(key("user_id", raw, "US"), expected, "{raw}");
        let exact = Namespaces::builtin().with_exact_logins();
        let (_, spec) = exact.get("user_id").unwrap();
        let identifier = Identifier::parse(spec, "Jane@Example.com").unwrap();
        assert_eq!(identifier.matching_key(spec, &Region::default()).value, "Jane@Example.com");
    }
}

#[test]
fn a_field_can_have_several_values() {
    for (namespace, field, expected) in [
        ("email", "ann@x.example, bob@x.example", &["ann@x.example", "bob@x.example"][..]),
        ("email", "Ann <ann@x.example>; Bob <bob@x.example>", &["ann@x.example", "bob@x.example"]),
        ("email", "ann@x.example bob@x.example", &["ann@x.example", "bob@x.example"]),
        ("email", "ann@x.example/bob@x.example", &["ann@x.example", "bob@x.example"]),
        ("email", "Roe, Ann <ann@x.example>", &["ann@x.example"]),
        ("email", "ann 7@x.example, bob@x.example", &["bob@x.example"]),
        ("phone", "205 522 8041 / 205 522 8042", &["2055228041", "2055228042"]),
        ("phone", "205-522-8041; 205-522-8042", &["2055228041", "2055228042"]),
        ("phone", "+49 30 1234567 oder 0171 1234567", &["+49301234567", "01711234567"]),
        ("phone", "030/1234567", &["0301234567"]),
        ("phone", "+49 (0)171/123 45 67", &["+4901711234567"]),
        ("user_id", "a@x.example, b@x.example", &["a@x.example, b@x.example"]),
    ] {
        let fields = Identifier::values(&spec(namespace), field);
        let values = fields.iter().filter_map(|value| parse(namespace, value).ok());
        let values: Vec<String> = values.map(|identifier| identifier.value).collect();
        assert_eq!(values, expected, "{field}");
    }
}

#[test]
fn regions_are_countries() {
    assert_eq!(" gb ".parse::<Region>().unwrap().as_str(), "GB");
    assert_eq!(Region::default().to_string(), "US");
    for text in ["", "U", "USA", "ZZ", "\u{fc}", "001"] {
        assert!(text.parse::<Region>().is_err(), "{text}");
    }
}

proptest! {
    /// The library is asked with every region and any digits: it must always answer.
    #[test]
    fn any_number_has_a_key(raw in "[+]?[0-9]{3,32}", region in "[A-Z]{2}") {
        if let (Ok(region), Ok(phone)) = (region.parse::<Region>(), parse("phone", &raw)) {
            let key = phone.matching_key(&spec("phone"), &region);
            prop_assert!(!key.value.is_empty());
        }
    }
}
