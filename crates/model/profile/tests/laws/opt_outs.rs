//! The consent of a customer follows from the set of decisions, whoever has sent them.

use std::collections::{BTreeMap, BTreeSet};

use acquaint_profile::rollup::{BROWSER_PURPOSES_MAX, BROWSERS_MAX, CONSENTS_MAX, Consent};
use acquaint_profile::{
    Browser, ConsentSum, Flags, Identifier, Identifiers, Interaction, Kind, Monoid, Namespaces,
    Place, Rollup, Sequence, Timestamp, Trust, Value, fold,
};
use proptest::prelude::*;

/// The only browser that is proved to be the customer's.
const OWN: usize = 0;

#[derive(Debug, Clone)]
struct Decision {
    time: i64,
    is_grant: bool,
    is_public: bool,
    has_login: bool,
    browser: usize,
    purpose: String,
}

fn identifier(text: &str) -> Identifier {
    text.parse().unwrap()
}

fn browser(number: usize) -> Identifier {
    identifier(&format!("anonymous_id:b{number}"))
}

impl Decision {
    fn of_page(time: i64, is_grant: bool, browser: usize) -> Self {
        Self { time, is_grant, is_public: true, has_login: true, browser, purpose: "ads".into() }
    }

    fn is_proved(&self) -> bool {
        !self.is_public && (self.has_login || self.browser == OWN)
    }

    fn lifts(&self, opt_out: &Self) -> bool {
        let is_same_sender = self.browser == opt_out.browser
            && !opt_out.is_proved()
            && (opt_out.is_public || !self.is_public);
        self.is_grant && self.time > opt_out.time && (self.is_proved() || is_same_sender)
    }

    fn interaction(&self) -> Interaction {
        let login = self.has_login.then(|| identifier("user_id:ann"));
        let identifiers = login.into_iter().chain([browser(self.browser)]).collect();
        Interaction {
            message_id: format!("m{}", self.browser).parse().unwrap(),
            kind: Kind::Track,
            event: Some("Consent Updated".to_owned()),
            channel: "web".parse().unwrap(),
            time: Timestamp(self.time),
            sequence: Sequence::NONE,
            received: Timestamp(self.time),
            identifiers: Identifiers::new(&Namespaces::builtin(), identifiers).unwrap(),
            traits: BTreeMap::new(),
            properties: BTreeMap::from([
                ("purpose".to_owned(), Value::String(self.purpose.clone())),
                ("granted".to_owned(), Value::Bool(self.is_grant)),
            ]),
            context: BTreeMap::new(),
            source: "shop".to_owned(),
            trust: if self.is_public { Trust::Public } else { Trust::Server },
            flags: Flags::NONE,
        }
    }
}

/// The decision on `ads` by the rules of the manual.
fn expected(all: &[Decision]) -> Option<bool> {
    let mut opt_outs = all.iter().filter(|one| !one.is_grant);
    if opt_outs.any(|opt_out| !all.iter().any(|one| one.lifts(opt_out))) {
        return Some(false);
    }
    all.iter().any(|one| one.is_grant && (one.is_proved() || one.browser == OWN)).then_some(true)
}

/// The same by the rollups of the anchors, which get the decisions in this order.
fn folded(all: &[Decision]) -> Option<bool> {
    let mut rollups = BTreeMap::new();
    for interaction in all.iter().map(Decision::interaction) {
        let sum = rollups.entry(interaction.identifiers.anchor().clone());
        sum.or_insert_with(Rollup::empty)
            .merge(&Rollup::of(&interaction).with_decisions(&interaction));
    }
    let mut sum = ConsentSum::new(false);
    for (anchor, rollup) in &rollups {
        let is_browser = Browser::of(anchor).is_some();
        let id = Browser::named(anchor.namespace.as_str(), &anchor.value);
        let place = Place { id, is_browser, is_claimed: is_browser && *anchor != browser(OWN) };
        sum.add(place, &rollup.consents, &rollup.decisions);
    }
    let mut profile = fold([]);
    profile.rollup.consents =
        sum.finish(&BTreeSet::from_iter(Browser::of(&browser(OWN))), &profile.purposes);
    let held = profile.consents().find(|held| held.subject == "ads");
    held.map(|held| held.entry.value != Consent::Refused)
}

fn decisions() -> impl Strategy<Value = Vec<Decision>> {
    let one = (0..6_i64, any::<[bool; 3]>(), 0..3_usize);
    let one = one.prop_map(|(time, [is_grant, is_public, has_login], browser)| Decision {
        is_public,
        has_login,
        ..Decision::of_page(time, is_grant, browser)
    });
    prop::collection::vec(one, 0..8)
}

proptest! {
    #![proptest_config(super::seeded(512))]

    #[test]
    fn every_order_of_decisions_gives_the_consent_of_the_manual(
        (all, shuffled) in decisions().prop_flat_map(|all| (Just(all.clone()), Just(all).prop_shuffle()))
    ) {
        prop_assert_eq!(folded(&all), expected(&all));
        prop_assert_eq!(folded(&shuffled), expected(&all));
    }
}

#[test]
fn no_flood_of_browsers_or_purposes_displaces_an_opt_out() {
    let granted = Decision { is_public: false, ..Decision::of_page(1, true, OWN) };
    let both_ways =
        |number| [Decision::of_page(3, false, number), Decision::of_page(4, true, number)];
    let browsers = Vec::from_iter((2..4 * BROWSERS_MAX).flat_map(both_ways));
    let junk = |number| Decision { purpose: format!("p{number}"), ..Decision::of_page(3, true, 2) };
    let purposes = Vec::from_iter((0..8 * CONSENTS_MAX.max(BROWSER_PURPOSES_MAX)).map(junk));
    for flood in [browsers, purposes] {
        let mut all = [vec![granted.clone(), Decision::of_page(2, false, 1)], flood].concat();
        assert_eq!(folded(&all), Some(false));
        all.reverse();
        assert_eq!(folded(&all), Some(false));
        all.push(Decision { time: 5, ..granted.clone() });
        assert_eq!(folded(&all), Some(true));
    }
}
