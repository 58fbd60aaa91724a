//! The promises of a card hold for any facts.

#![allow(clippy::unwrap_used)]

use proptest::prelude::*;

use super::*;
use crate::facts::Found;
use crate::fence::clean;

fn any_fact() -> impl Strategy<Value = Fact> {
    let source = prop::option::of("web|[a-z]{1,12}");
    (0..Section::ALL.len() + 4, "\\PC{1,400}", 1_u64..100, source).prop_map(
        |(section, text, weight, source)| {
            let own = Section::ALL.get(section).copied();
            let found = Found {
                section: if weight % 3 == 0 { Section::Near } else { Section::Topic },
                weight,
                matches: Vec::new(),
                thread: Default::default(),
                time: String::new(),
            };
            Fact {
                brief: (weight % 2 == 0).then(|| clean(&text, 60)),
                time: source.as_ref().map(|_| "2026-01-31T00:00:00Z".to_owned()),
                source,
                found: own.is_none().then_some(found),
                ..Fact::new(own.unwrap_or(Section::Topic), clean(&text, 1_200)).weighing(weight)
            }
        },
    )
}

fn calendar() -> Calendar {
    Calendar::new("2026-02-01T00:00:00Z".parse().unwrap(), None)
}

fn room<'a>(budget: usize, facts: &[Fact], calendar: &'a Calendar) -> Room<'a> {
    let (format, replaced) = (ContextFormat::Text, BTreeSet::new());
    let mut room = Room { budget, format, calendar, replaced, usual: None };
    room.set_usual_source(facts);
    room
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(600))]

    #[test]
    fn a_card_is_never_larger_than_its_budget(
        facts in prop::collection::vec(any_fact(), 0..40),
        budget in prop_oneof![100_usize..300, 100_usize..4_000],
        seed in any::<u64>(),
    ) {
        let (calendar, relevant) = (calendar(), BTreeSet::new());
        let replaced = Section::ALL.into_iter().take(seed as usize % 12).collect();
        let room = Room { replaced, ..room(budget, &facts, &calendar) };
        let card = choose(facts.clone(), &relevant, &room);
        let text = card.text(&room);
        prop_assert_eq!(tokens::count(&text), tokens::of_lines(&text));
        prop_assert!(tokens::count(&text) <= budget, "{} > {budget}\n{text}", tokens::count(&text));
        let left_out: usize = card.left_out.values().sum();
        prop_assert_eq!(card.facts.len() + left_out, facts.len());

        // The order of the facts has no effect.
        let mut others = facts;
        let length = others.len().max(1);
        others.rotate_left(seed as usize % length);
        if others.iter().filter(|fact| fact.section.is_required()).count() <= 1 {
            prop_assert_eq!(choose(others, &relevant, &room).text(&room), text);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]

    #[test]
    fn results_never_displace_what_is_open(
        facts in prop::collection::vec(any_fact(), 0..40),
        budget in 100_usize..2_000,
    ) {
        let (results, mut usual): (Vec<_>, Vec<_>) = facts.into_iter().partition(|fact| fact.found.is_some());
        let calendar = calendar();
        let room = room(budget, &usual, &calendar);
        let open = |card: Card| {
            let open = card.facts.into_iter().filter(|fact| fact.section == Section::Open);
            BTreeSet::from_iter(open.map(|fact| (fact.weight, fact.source)))
        };
        let without = open(choose(usual.clone(), &BTreeSet::new(), &room));
        pin_what_is_open(&mut usual, &room);
        usual.extend(results);
        let relevant = (0..usual.len()).step_by(2).collect();
        prop_assert!(without.is_subset(&open(choose(usual, &relevant, &room))));
    }

    #[test]
    fn a_question_is_never_shown_without_its_reply(
        lengths in prop::collection::vec((1_usize..60, 1_usize..60, 1_u64..100), 1..20),
        budget in 100_usize..1_000,
    ) {
        let mut facts = Vec::new();
        for (number, (asked, answered, weight)) in lengths.into_iter().enumerate() {
            let text = |side: &str, words: usize| format!("{side} {number}:{}", " word".repeat(words));
            let mut reply = Fact::new(Section::Contacts, text("reply", answered)).weighing(1);
            let question = Fact::new(Section::Contacts, text("question", asked)).weighing(weight);
            let question = Fact { needs: Some(reply.key()), ..question };
            // A search changes the text of a fact that others need already.
            if number % 2 == 0 {
                reply.reword(text("found reply", answered), None);
            }
            facts.extend([question, reply]);
        }
        let calendar = calendar();
        let card = choose(facts.clone(), &BTreeSet::new(), &room(budget, &facts, &calendar));
        for needed in card.facts.iter().filter_map(|fact| fact.needs.as_ref()) {
            prop_assert!(card.facts.iter().any(|fact| fact.key() == *needed));
        }
    }
}

#[test]
fn a_long_text_waits_for_all_other_facts() {
    let mail = "The door does not close. ".repeat(48);
    let mut facts =
        vec![Fact { brief: Some(clean(&mail, 220)), ..Fact::new(Section::LastContact, mail) }];
    let chat =
        |number| Fact::new(Section::Contacts, format!("chat {number}{}", " word".repeat(30)));
    facts.extend((0..10).map(|number| chat(number).weighing(1)));
    let calendar = calendar();
    let card = choose(facts.clone(), &BTreeSet::new(), &room(600, &facts, &calendar));
    assert!(card.left_out.is_empty(), "{:?}", card.left_out);
}
