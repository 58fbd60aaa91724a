//! Different systems write one person in different ways.

use acquaint_identity::NameRules;

use super::record;
use crate::comparison::Comparison;
use crate::{Field, Level, Record, Role};

#[test]
fn spellings_give_one_record() {
    let values = |form| Field::ALL.map(|field| record(form).get(field).to_owned());
    for forms in [
        &[
            "phone=0170 1234567;dob=1984-05-06;zip=10115",
            "phone=٠١٧٠ ١٢٣٤٥٦٧;dob=۱۹۸۴/۰۵/۰۶;zip=१०११५",
            "phone=０１７０－１２３４５６７;dob=১৯৮৪ - ০৫ - ০৬;zip=๑๐๑ ๑๕",
        ][..],
        &[
            "name=Dr. Anna Müller",
            "Vorname=ANNA;Name=Mueller",
            "full_name=Müller, Anna",
            "prénom=Anna;nom=Muller",
        ],
        &[
            "name=Robert Holt Jr.",
            "name=Holt Jr., Robert",
            "first=Robert;last=Holt, Jr",
            "name=Robert Holt;suffix=JR",
        ],
        &[
            "name=Zorvan Quell",
            "name.first=Zorvan;name.last=Quell",
            "voter_first_name=Zorvan;VoterLastName=Quell",
        ],
        &[
            "name=Robert Holt;suffix=I",
            "name=Robert Holt I",
            "name=Robert Holt, I",
            "name=Holt I, Robert",
            "first=Robert;last=Holt I",
            "name=Robert Holt 1st",
        ],
        &[
            "first=Robert;middle_name=I;last=Holt",
            "name=Robert I Holt",
            "name=Robert I. Holt",
            "name=Holt, Robert I",
            "first=Robert I;last=Holt",
        ],
        &["name=Jane Doe", "given_name=Jane;surname=Doe"],
        &["姓名=王小明", "姓=王;名=小明"],
        &[
            "dob=1984-05-06T00:00:00Z",
            "dob=19840506",
            "dob=6.5.1984",
            "dob=05/06/84",
            "dob=May 6th, 1984",
            "dob=6 de mayo de 1984",
            "dob=1984年5月6日",
        ],
        &["dob=1984-05-19", "dob=19/05/1984", "dob=19051984"],
        &[
            "address=12 Elm Street Apt 4, Ithaca, NY 14850",
            "billingAddress.line1=12 Elm St.;address2=#4;town=Ithaca;state=ny;ZIP=14850",
        ],
        &["Anschrift=Hauptstraße 5, 50667 Köln", "strasse=Haupt-Str.;hausnr=5;plz=50667;ort=Koeln"],
        &["phone=+49 170 1234567", "work_phone=0170/1234567"],
    ] {
        assert_ne!(record(forms[0]), Record::default(), "{forms:?}");
        forms.iter().for_each(|form| assert_eq!(values(form), values(forms[0]), "{form}"));
    }
    assert_eq!(record("name=Amartya Sen").get(Field::LastName), "sen");
    for name in [
        "Sr. Juan Ortega",
        "Robert I",
        "I Holt",
        "de Vries, I",
        "Jordi Puig i Serra",
        "Petrov Ivan I.",
    ] {
        assert!(!record(&format!("name={name}")).has(Field::Suffix), "{name}");
    }
}

#[test]
fn one_changed_letter_of_a_last_name_is_a_typing_error() {
    let level = |a: &str, b: &str| {
        let [a, b] = [a, b].map(|last| record(&format!("first=Ada;last={last}")));
        Comparison::of(&a, &b, NameRules::standard()).level(Field::LastName).unwrap()
    };
    assert_eq!(level("Bayer", "Bauer"), Level::Typo);
    assert_eq!(level("Beyer", "Beoer"), Level::Typo);
    assert_eq!(level("Müller", "Mueller"), Level::Equal);
    assert_eq!(level("Beyer", "Bauer"), Level::Different);
    assert_eq!(level("Li", "Lu"), Level::Different);
    for name in ["bauer", "beyer", "mueller", "goethe", "baer", "neuenhauer"] {
        for (at, letter) in (0..name.len()).flat_map(|at| ('a'..='z').map(move |one| (at, one))) {
            let changed = format!("{}{letter}{}", &name[..at], &name[at + 1..]);
            assert!(level(name, &changed).agrees(), "{name} {changed}");
        }
    }
}

#[test]
fn placeholders_and_traits_of_others_are_not_read() {
    let text =
        "name=Walk-in Customer;dob=1900-01-01;born=0000-00-00;city=N/A;ssn=000-00-0000;email=no";
    assert_eq!(record(text), Record::default());
    for path in [
        "spouse.firstName",
        "company.address.city",
        "ip_address",
        "userName",
        "emergency_phone",
        "plan",
    ] {
        assert_eq!(Role::of(path), Role::Ignored, "{path}");
    }
}

#[test]
fn a_name_or_an_address_alone_is_too_little() {
    for text in [
        "",
        "name=Ada Holt",
        "dob=1984-05-06",
        "address=1 Elm St, 14850 Ithaca",
        "name=Ada Holt;state=NY",
    ] {
        assert!(!record(text).is_sufficient(), "{text}");
    }
    for text in
        ["name=Ada Holt;city=Ithaca", "surname=Holt;dob=1984-05-06", "email=ada@example.com"]
    {
        assert!(record(text).is_sufficient(), "{text}");
    }
}
