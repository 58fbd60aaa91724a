//! Tables of spellings. Each row is one kind of difference between two sources.

mod variants;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

fn name(first: &str, last: &str) -> Option<PersonName> {
    NameRules::standard().read(&NameFields { first: Some(first), last: Some(last), full: None })
}

/// Reads `first|last`, or only a first name.
fn written(text: &str) -> PersonName {
    let (first, last) = text.split_once('|').unwrap_or((text, ""));
    name(first, last).unwrap_or_else(|| panic!("{text} is a name"))
}

/// The texts are keys of stored rows. A changed text needs a rebuild of the identity graph.
#[test]
fn the_texts_of_names_are_frozen() {
    for (first, last, expected) in [
        ("Zoe\u{308}", "", "zoe"),
        ("Anna-Maria", "Kowalska", "anna maria|kowalska"),
        ("Dr. Omar", "O’Neil", "omar|oneil"),
        ("JÜRGEN", "Groß", "jurgen|gross"),
        ("JÜRGEN", "GROẞ", "jurgen|gross"),
        ("Пётр", "", "петр"),
        ("Андрей", "", "андрей"),
        ("İBRAHİM", "Yıldız", "ibrahim|yildiz"),
        ("J.", "Fenley", "j|fenley"),
        ("Mary Holt", "", "mary|holt"),
        ("Mary Holt", "Holt", "mary|holt"),
        ("Mary", "Mary Holt", "mary|holt"),
        ("Sorley, Edith", "", "edith|sorley"),
        ("प्रिया", "", "प्रिया"),
        ("\u{ff21}nn\u{200b}a", "", "anna"),
        ("", "Holt", "|holt"),
        ("Łukasz", "Ørsted", "lukasz|orsted"),
    ] {
        assert_eq!(name(first, last).unwrap().as_str(), expected, "{first} {last}");
    }
}

#[test]
fn a_full_name_is_split() {
    let full = |text| {
        NameRules::standard().read(&NameFields { full: Some(text), ..NameFields::default() })
    };
    for (text, expected) in [
        ("Mary Holt", "mary|holt"),
        ("Anna Maria Kowalska", "anna maria|kowalska"),
        ("Prof. Dr. med. Karin Beck", "karin|beck"),
        ("Holt, Mary", "mary|holt"),
        ("Omar", "omar"),
        ("Jan van der Berg", "jan|van der berg"),
        ("Smith, Jr.", ""),
        ("Hale Tools Ltd", ""),
        ("山田 太郎", "太郎|山田"),
        ("Mr and Mrs", ""),
        ("John Doe", ""),
    ] {
        let read = full(text).map(|name| name.as_str().to_owned()).unwrap_or_default();
        assert_eq!(read, expected, "{text}");
    }
}

#[test]
fn spellings_of_one_name_are_the_same() {
    for names in [
        // Unicode forms, letter case, accents, invisible characters, full-width letters.
        &[
            "Renée",
            "Rene\u{301}e",
            "RENEE",
            "renee ",
            "Ren\u{ad}ée",
            "\u{200b}Renee",
            "\u{ff32}enee",
        ][..],
        &["Günter", "Guenter", "Gunter", "GÜNTER", "Gu\u{308}nter"],
        &["Søren", "Soeren", "Soren", "SØREN"],
        &["Åse", "Aase", "Ase"],
        &["Weiß-Anna", "WEISS ANNA", "Weiss Anna"],
        &["Семён", "Семен", "СЕМЁН"],
        &["Işıl", "ISIL", "Isil", "ışıl"],
        &["Ελένη", "ΕΛΕΝΗ", "Ελενη"],
        &["Νίκος", "ΝΙΚΟΣ"],
        &["D’Arcy", "D'Arcy", "Darcy", "D`Arcy", "D´Arcy"],
        &["Marie-Claire", "Marie Claire", "Marieclaire", "Marie–Claire"],
        &["محمّد", "محمد"],
        &["أحمد", "احمد"],
        &["علی", "علي", "على"],
        &["さくら", "サクラ", "さくら様", "さくらさん"],
        &["지우", "\u{110c}\u{1175}\u{110b}\u{116e}"],
        // Titles and suffixes.
        &[
            "Karin",
            "Dr. Karin",
            "Frau Karin",
            "Karin, PhD",
            "Prof.Karin",
            "Dipl.-Ing. Karin",
            "Mrs Karin",
        ],
        &["Paolo", "Sig. Paolo", "Dott. Paolo", "Paolo Jr."],
        // More or fewer names.
        &["Clara", "Clara Louise", "Clara-Louise", "Clara L.", "Clara|Winter", "Clara Winter"],
        &["Tom|Hale", "Hale|Tom", "Hale, Tom", "Tom Hale", "Thomas|Hale"],
        // Short forms.
        &["Katherine", "Kate", "Katie", "Kathy"],
        &["Susan", "Sue", "Susie"],
        &["Abigail", "Abby", "Abbie"],
        &["Nicholas", "Nick", "Nicky"],
        &["Samantha", "Sam", "Sammy"],
        &["Francisco", "Paco", "Pancho"],
        &["Giuseppe", "Beppe", "Pino"],
        &["Muhammad", "Mohammed", "Mohamed"],
        &["Aleksandr", "Sasha", "Alexander"],
        &["Екатерина", "Катя"],
        &["Małgorzata", "Gosia"],
        &["Johannes", "Hans", "Hannes"],
        &["Erzsébet", "Erzsi"],
    ] {
        for a in names {
            for b in names {
                let agreement = NameRules::standard().compare(&written(a), &written(b));
                assert_eq!(agreement, Agreement::Same, "{a} and {b}");
            }
        }
    }
}

#[test]
fn less_or_ambiguous_names_are_compatible() {
    for (a, b) in [
        ("J.", "James"),
        ("J.|Fenley", "James|Fenley"),
        ("B.", "Robert"),
        ("JP", "Jean-Paul"),
        ("Maria", "Anna Maria"),
        ("Luc", "Jean-Luc"),
        ("Anna|Holt", "Anna|Berger"),
        ("Holt", "Anna|Holt"),
        ("|Holt", "Anna|Holt"),
        ("R. James", "James"),
        ("山田太郎", "太郎"),
        ("김지우", "지우"),
    ] {
        assert_eq!(
            NameRules::standard().compare(&written(a), &written(b)),
            Agreement::Compatible,
            "{a} and {b}"
        );
    }
    for (a, b) in
        [("Anna|Adler", "Anna|Adler-Holt"), ("Ann|de la Cruz", "Ann|Cruz"), ("Ann|H.", "Ann|Holt")]
    {
        assert_eq!(
            NameRules::standard().compare(&written(a), &written(b)),
            Agreement::Same,
            "{a} and {b}"
        );
    }
}

#[test]
fn names_of_two_people_are_different() {
    for (a, b) in [
        ("Anna", "Nora"),
        ("Samuel", "Samantha"),
        ("Alexander", "Alexandra"),
        ("Joe", "Ann"),
        ("J.", "Robert"),
        ("Jean-Luc", "Jean-Pierre"),
        ("Mary Ann", "Mary Jane"),
        ("Michael", "Michaela"),
        ("Daniel", "Daniela"),
        ("Peter|Thomas", "Thomas|Miller"),
        ("Иван", "Пётр"),
        ("太郎", "花子"),
        ("Robert", "William"),
        ("Frances", "Francis"),
    ] {
        assert_eq!(
            NameRules::standard().compare(&written(a), &written(b)),
            Agreement::Different,
            "{a} and {b}"
        );
    }
}

#[test]
fn stand_ins_are_no_names() {
    for text in [
        "Guest",
        "GUEST 12",
        "Walk-in",
        "walk in customer",
        "Valued Customer",
        "n/a",
        "N.A.",
        "-",
        "--",
        "?",
        "...",
        "Unknown",
        "unknown unknown",
        "Test",
        "Test User",
        "xxx",
        "X",
        "Kein Name",
        "Laufkundschaft",
        "Gast",
        "Kasse 3",
        "Kundin",
        "Client de passage",
        "Sans nom",
        "Consumidor final",
        "Sin nombre",
        "Cliente",
        "Ospite",
        "Convidado",
        "Klant",
        "Klient",
        "Müşteri",
        "Гость",
        "Клиент",
        "ゲスト",
        "匿名",
        "고객",
        "Cashier",
        "Front Desk",
        "null",
        "undefined",
        "No Name",
        "First Name",
        "Mr.",
        "Frau",
        "Dr.",
        "4711",
        "anna@shop.example",
        "asdf",
        "",
        " ",
    ] {
        assert_eq!(name(text, ""), None, "{text}");
    }
    assert_eq!(name("Guest", "Holt").unwrap().as_str(), "|holt");
    assert_eq!(name("Judith", "Guest").unwrap().as_str(), "judith");
    assert_eq!(name("Max", "Mustermann"), None);
}

#[test]
fn default_birth_dates_are_none() {
    for date in ["0001-01-01", "1900-01-01", "1901-01-01", "1970-01-01", "2000-01-01", "1899-12-30"]
    {
        assert!(!NameRules::standard().is_birth_date(date), "{date}");
    }
    for date in ["1984-01-01", "1970-01-02", "2000-02-29"] {
        assert!(NameRules::standard().is_birth_date(date), "{date}");
    }
}

#[test]
fn an_address_can_contain_a_name() {
    for (person, mailbox, expected) in [
        ("Deborah", "deborah.ington", MailboxName::This),
        ("Deborah|Ington", "debbie_ington77", MailboxName::This),
        ("Deborah|Ington", "deborahington", MailboxName::This),
        ("Deborah|Ington", "ingtondeborah", MailboxName::This),
        ("Jürgen", "juergen.beck", MailboxName::This),
        ("Ruth", "peter.marlow", MailboxName::Other),
        ("Ruth|Marlow", "peter", MailboxName::Other),
        ("Ruth", "peter", MailboxName::Unknown),
        ("Ruth|Peter", "peter.shop", MailboxName::Unknown),
        ("Ruth", "marlow77", MailboxName::Unknown),
        ("Ruth", "info", MailboxName::Unknown),
        ("Anna", "annabelle", MailboxName::Unknown),
        ("J.", "peter.marlow", MailboxName::Unknown),
        ("Deborah", "ingtond230", MailboxName::Unknown),
    ] {
        assert_eq!(
            NameRules::standard().mailbox_name(&written(person), mailbox),
            expected,
            "{person} {mailbox}"
        );
    }
}

#[test]
fn two_first_names_are_no_typing_error() {
    for (a, b) in
        [("anna", "hanna"), ("maria", "marta"), ("jan", "jana"), ("tim", "tom"), ("lea", "lena")]
    {
        assert!(NameRules::standard().are_two_first_names(a, b), "{a} {b}");
    }
    for (a, b) in [("anna", "annna"), ("peter", "peterr"), ("kate", "katie"), ("xyzzy", "xyzzz")] {
        assert!(!NameRules::standard().are_two_first_names(a, b), "{a} {b}");
    }
}

#[test]
fn a_hyphenated_first_name_is_spelled_as_one_word() {
    // The last letter is Latin in the first name, and Greek in the second.
    assert_eq!(name("Άm-a", ""), name("Άμα", ""));
    assert!(name("Άμα", "").is_some());
}

fn any_name() -> impl Strategy<Value = String> {
    let words = prop::sample::select(vec![
        "Anna", "Maria", "Holt", "Dr.", "J.", "guest", "Jean-Luc", "Zoë", "van", "der", "O'Neil",
        "太郎", "山田", "Sam", "Mary", "x", "Пётр", "Ph.D.", "walk", "in", ",", "James", "unknown",
        "İbo", "\u{345}", "ß", "ŉ",
    ]);
    let known = prop::collection::vec(words, 0..5).prop_map(|words| words.join(" "));
    prop_oneof![known, ".{0,12}"]
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::with_cases(3_000) })]

    #[test]
    fn reading_is_idempotent(first in any_name(), last in any_name(), full in any_name()) {
        let fields = NameFields { first: Some(&first), last: Some(&last), full: Some(&full) };
        if let Some(name) = NameRules::standard().read(&fields) {
            let own = NameFields { first: Some(name.first()), last: Some(name.last()), full: None };
            let again = NameRules::standard().read(&own);
            prop_assert_eq!(again, Some(name));
        }
    }

    #[test]
    fn comparing_is_symmetric(a in any_name(), b in any_name(), c in any_name(), d in any_name()) {
        if let (Some(a), Some(b)) = (name(&a, &b), name(&c, &d)) {
            prop_assert_eq!(NameRules::standard().compare(&a, &b), NameRules::standard().compare(&b, &a));
            let are_two = |a: &PersonName, b: &PersonName| {
                NameRules::standard().have_two_last_names(a.as_str(), b.as_str())
            };
            prop_assert_eq!(are_two(&a, &b), are_two(&b, &a));
            prop_assert!(!are_two(&a, &a));
            prop_assert_ne!(NameRules::standard().compare(&a, &a), Agreement::Different);
        }
    }
}

/// Random texts rarely contain the few characters with irregular cases.
#[test]
fn every_character_is_spelled_like_its_lower_case_and_its_own_spelling() {
    for letter in '\0'..=char::MAX {
        let text = format!("a{letter}b");
        let words = spelling::words(&text);
        assert_eq!(spelling::words(&text.to_lowercase()), words, "{letter:?}");
        assert_eq!(spelling::words(&words.join(" ")), words, "{letter:?}");
    }
}

#[test]
fn a_first_name_leads_to_its_other_forms() {
    let rules = NameRules::standard();
    let forms = rules.other_forms("Bob");
    assert!(forms.contains("robert") && !forms.contains("bob"), "{forms:?}");
    assert!(rules.other_forms("Samantha").contains("sam"));
    assert!(rules.other_forms("Zzyzx").is_empty());
    let own = NameRules {
        nicknames: vec![["judith", "gitti"].map(str::to_owned).into()],
        ..NameRules::default()
    };
    assert_eq!(own.other_forms("Gitti"), ["judith".to_owned()].into());
    assert!(own.other_forms("Bob").is_empty());
}
