//! One name from two keyboards, with and without gaps, and the forms of a last name.

use unicode_normalization::UnicodeNormalization;

use super::{name, written};
use crate::names::{Agreement, NameRules, spelling};

#[test]
fn one_name_from_two_keyboards_is_the_same() {
    for (a, b) in [
        ("كيان", "کیان"),
        ("أمل", "امل"),
        ("هبة", "هبه"),
        ("فاطمة", "فاطمہ"),
        ("مهدي", "مہدی"),
        ("محـــمد", "ﻣﺤﻤﺪ"),
        ("ג'ורג'", "ג׳ורג׳"),
        ("サクラ", "ｻｸﾗ"),
        ("キョウコ", "ｷﾖｳｺ"),
        ("めぐみ", "メク゛ミ"),
        ("奈々", "奈奈"),
        ("志伟", "志偉"),
        ("花子|高橋", "花子|髙橋"),
        ("花子|葛西", "花子|葛\u{e0100}西"),
        ("Сергей", "Cергей"),
        ("Олена", "Oлeна"),
        ("Martin", "Mаrtin"),
        ("Νίκος", "NIKOΣ"),
        ("Đức", "Duc"),
        ("Ɗanjuma", "Danjuma"),
        ("ज़ोया", "जोया"),
        ("आनन्द", "आनंद"),
        ("അർജുൻ", "അര്\u{200d}ജുന്\u{200d}"),
        ("แก้ว", "เเก้ว"),
    ] {
        let agreement = NameRules::standard().compare(&written(a), &written(b));
        assert_eq!(agreement, Agreement::Same, "{a} and {b}");
    }
}

#[test]
fn gaps_do_not_count() {
    for names in [
        &["عبد الله", "عبدالله", "عبد\u{200c}الله", "عبدالله|حسن", "عبد الله حسن"][..],
        &["علی رضا", "علیرضا"],
        &["Xiao Ming", "Xiaoming", "Xiao-Ming", "Xiaoming|Wang", "Xiao Ming Wang"],
        &["Jian Guo", "Jianguo", "Jian Guo|Li", "Jian Guo Li", "Jianguo|Li"],
        &["Ji-ho", "Jiho", "Ji Ho", "Ji-ho|Kim", "Jiho|Kim"],
        &["山田太郎", "山田 太郎", "山田\u{3000}太郎", "太郎|山田"],
        &["Min-a", "Mina"],
        &["Mary Ann", "Maryann", "Mary\u{a0}Ann"],
        &["Abd al-Rahman", "Abdalrahman"],
        &["בן ציון", "בנציון"],
        &["Jan|van der Berg", "Jan|Vanderberg", "Jan|van der Berg-Holt"],
    ] {
        for (a, b) in names.iter().flat_map(|a| names.iter().map(move |b| (a, b))) {
            let agreement = NameRules::standard().compare(&written(a), &written(b));
            assert_eq!(agreement, Agreement::Same, "{a} and {b}");
        }
    }
}

#[test]
fn similar_spellings_of_two_names_are_different() {
    for (a, b) in [
        ("Ji-ho", "Ji-min"),
        ("Xiao Ming", "Xiao Hong"),
        ("عبد الله", "عبد الرحمن"),
        ("Abd al-Rahman", "Abd al-Aziz"),
        ("Maria de Lourdes|Silva", "Maria de Fátima|Silva"),
        ("Thị Lan", "Thị Mai"),
        ("Daniel A.", "Daniela"),
        ("Daniel|A.", "Daniela"),
        ("ユーカ", "ユカ"),
        ("カナ", "ガナ"),
        ("حسن", "حسين"),
        ("कमल", "कमला"),
        ("Вера", "Bepa"),
    ] {
        let agreement = NameRules::standard().compare(&written(a), &written(b));
        assert_eq!(agreement, Agreement::Different, "{a} and {b}");
    }
}

fn have_two_last_names(a: &str, b: &str) -> bool {
    let (a, b) = (written(a), written(b));
    NameRules::standard().have_two_last_names(a.as_str(), b.as_str())
}

#[test]
fn forms_of_one_last_name_are_not_two() {
    for (a, b) in [
        ("Anna|Holt", "Anna"),
        ("|Holt", "Holt|Edith"),
        ("Jian Guo", "Jianguo|Li"),
        ("|Lee-Kim", "|Kim"),
        ("|García y López", "|Garcia"),
        ("|van der Berg", "|Berg"),
        ("|Al-Hassan", "|Alhassan"),
        ("|الحسن", "|حسن"),
        ("|Adlerholt", "|Holt"),
        ("|Ivanov", "|Ivanova"),
        ("|Kowalski", "|Kowalska"),
        ("|Чайковский", "|Чайковская"),
        ("|Tolstoy", "|Tolstaya"),
        ("|Novák", "|Nováková"),
        ("|Svoboda", "|Svobodová"),
        ("|Kazlauskas", "|Kazlauskienė"),
        ("|Παππάς", "|Παππά"),
        ("|Papadopoulos", "|Papadopoulou"),
        ("|Holt", "|Hotl"),
        ("|Kowalski", "|Cowalski"),
        ("|Müller", "|Mueller"),
        ("|H.", "|Holt"),
        ("|Ivanov", "|Иванов"),
        ("|山田", "|やまだ"),
    ] {
        assert!(!have_two_last_names(a, b) && !have_two_last_names(b, a), "{a} and {b}");
    }
}

#[test]
fn two_last_names_corroborate_nothing() {
    let compare = |a, b| {
        let [a, b] = [a, b].map(|last| name("Sasha", last).unwrap());
        NameRules::standard().compare(&a, &b)
    };
    for (a, b) in [
        ("Holt", "Berger"),
        ("Holt", "Holm"),
        ("Li", "Lu"),
        ("della Rosa", "della Valle"),
        ("van der Berg", "van der Meer"),
        ("García y López", "Young"),
        ("Ivanov", "Petrova"),
        ("山田", "山本"),
    ] {
        assert!(have_two_last_names(&format!("|{a}"), &format!("Sasha|{b}")), "{a} and {b}");
        assert_eq!(compare(a, b), Agreement::Compatible, "{a} and {b}");
    }
    // They can be a couple.
    assert_eq!(compare("Ivanov", "Ivanova"), Agreement::Compatible);
}

/// The regular expressions bring Unicode's own tables.
#[test]
fn ignorable_characters_and_compatible_forms_change_no_spelling() {
    let ignorable = regex::Regex::new(r"\p{Default_Ignorable_Code_Point}").unwrap();
    let all: String = ('\0'..=char::MAX).collect();
    for found in ignorable.find_iter(&all) {
        assert_eq!(spelling::words(&format!("an{}na", found.as_str())), ["anna"], "{found:?}");
    }
    for found in regex::Regex::new(r"\p{Letter}").unwrap().find_iter(&all) {
        let (letter, form) = (found.as_str(), found.as_str().nfkc().collect::<String>());
        assert_eq!(spelling::words(letter), spelling::words(&form), "{letter:?}");
    }
}
