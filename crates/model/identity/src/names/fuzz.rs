//! Fuzz target: names of people.

use acquaint_fuzz::Target;

use super::{NameFields, NameRules, PersonName};

/// The name in three lines: first name, last name, full name.
fn read(rules: &NameRules, lines: &[&str]) -> Option<PersonName> {
    let field = |index: usize| lines.get(index).copied();
    rules.read(&NameFields { first: field(0), last: field(1), full: field(2) })
}

#[test]
fn names() {
    let corpus = [
        "Ann\nRoe\n\nAnna Maria\nRoe\n",
        "J.\nvon der Leyen\n\nJames\nLeyen\n",
        "\n\nDr. Jean-Luc Picard\nJL\nPicard\n",
        "Kowalska, Anna\n\n\nKowalska\nAnna\n",
        "山田 太郎様\n\n\n太郎\n山田\n",
        "Olivia\nO'Neil-Smith\n\nLiv\nSmith\n",
    ];
    let rules = NameRules::standard();
    Target::new("names", corpus, 20_000).test(|input| {
        let text = String::from_utf8_lossy(input);
        let lines: Vec<&str> = text.split('\n').collect();
        let (first, second) = lines.split_at(lines.len().min(3));
        let (Some(a), Some(b)) = (read(rules, first), read(rules, second)) else { return false };
        // Evidence arrives in any order.
        assert_eq!(rules.compare(&a, &b), rules.compare(&b, &a), "{a} and {b}");
        let _ = rules.mailbox_name(&a, b.as_str());
        true
    });
}
