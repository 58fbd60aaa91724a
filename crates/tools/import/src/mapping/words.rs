//! The words of consents, states and totals, from `config/import/words.toml`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use acquaint_profile::reading::Side;
use regex::Regex;
use serde::Deserialize;

use super::column_names::comparable;
use super::orders::Outcome;
use super::steps::subscriptions::State;

pub(crate) static WORDS: LazyLock<Words> = LazyLock::new(|| {
    toml::from_str(include_str!("../../../../../config/import/words.toml"))
        .expect("the words are valid")
});

/// The content of the file, which explains the members.
#[derive(Deserialize)]
pub(crate) struct Words {
    pub(crate) granted: List,
    pub(crate) refused: List,
    pub(crate) undecided: List,
    pub(crate) subscriptions: List,
    pub(crate) cancelled: List,
    pub(crate) refunded: List,
    pub(crate) unpaid: List,
    pub(crate) general: List,
    pub(crate) guests: List,
    pub(crate) listed: List,
    pub(crate) opt_outs: List,
    pub(crate) names: List,
    outcomes: BTreeMap<Outcome, List>,
    pub(crate) tickets: Tickets,
    pub(crate) plans: BTreeMap<State, List>,
    sides: BTreeMap<String, List>,
    mailings: BTreeMap<String, List>,
    named_mailings: Vec<String>,
    pub(crate) surveys: BTreeMap<String, Pattern>,
    pub(crate) units: BTreeMap<String, Pattern>,
    pub(crate) patterns: Patterns,
    pub(crate) purposes: BTreeMap<String, List>,
}

impl Words {
    /// The outcome of a value that `order.status` reads without a translation.
    pub(crate) fn status(&self, text: &str) -> Option<Outcome> {
        let lists = [
            (Outcome::Unpaid, &self.unpaid),
            (Outcome::Cancelled, &self.cancelled),
            (Outcome::Refunded, &self.refunded),
        ];
        lists.into_iter().find(|(_, list)| list.has(text)).map(|(outcome, _)| outcome)
    }

    /// The side of a conversation that a value names.
    pub(crate) fn side(&self, text: &str) -> Option<Side> {
        let further = || self.sides.iter().find(|(_, list)| list.has(text));
        Side::parse(text).or_else(|| Side::parse(further()?.0))
    }

    /// The event of a mailer that a value such as `open` or `Opened Email` names.
    pub(crate) fn mailing(&self, text: &str) -> Option<&str> {
        let word = self.patterns.mail.removed(text);
        let event = |word: &str| self.mailings.iter().find(|(_, list)| list.has(word));
        let first = || event(word.split(' ').next()?);
        let named = || first().filter(|(event, _)| self.named_mailings.contains(event));
        event(&word).or_else(named).map(|(event, _)| event.as_str())
    }

    /// The outcome of any known status.
    pub(crate) fn outcome(&self, text: &str) -> Option<Outcome> {
        let further = || self.outcomes.iter().find(|(_, list)| list.has(text));
        self.status(text).or_else(|| further().map(|(outcome, _)| *outcome))
    }
}

#[derive(Deserialize)]
pub(crate) struct Tickets {
    pub(crate) open: List,
    /// Those of the open ones in which the customer has to answer.
    pub(crate) waiting: List,
    pub(crate) solved: List,
}

#[derive(Deserialize)]
pub(crate) struct Patterns {
    pub(crate) secret: Pattern,
    pub(crate) about_secret: Pattern,
    pub(crate) stranger: Pattern,
    pub(crate) person: Pattern,
    pub(crate) id: Pattern,
    pub(crate) time_of_person: Pattern,
    pub(crate) calling_code: Pattern,
    pub(crate) country: Pattern,
    pub(crate) reply: Pattern,
    pub(crate) about_reply: Pattern,
    pub(crate) account_id: Pattern,
    pub(crate) account_name: Pattern,
    pub(crate) status: Pattern,
    pub(crate) payment: Pattern,
    pub(crate) parcel: Pattern,
    pub(crate) refund_id: Pattern,
    pub(crate) credit_id: Pattern,
    pub(crate) loss: Pattern,
    pub(crate) discount: Pattern,
    pub(crate) quantity: Pattern,
    pub(crate) partial_refund: Pattern,
    pub(crate) money: Pattern,
    pub(crate) plan: Pattern,
    pub(crate) refusals: Pattern,
    pub(crate) consent: Pattern,
    pub(crate) refusal: Pattern,
    pub(crate) negation: Pattern,
    pub(crate) detail: Pattern,
    pub(crate) filler: Pattern,
    pub(crate) total: Pattern,
    pub(crate) footer: Pattern,
    pub(crate) mail: Pattern,
    pub(crate) churn: Pattern,
}

/// Words with spaces between them.
#[derive(Deserialize)]
pub(crate) struct List(String);

impl List {
    pub(crate) fn has(&self, text: &str) -> bool {
        let text = comparable(text);
        self.0.split_ascii_whitespace().any(|word| word == text)
    }
}

/// A regular expression for the words of a text.
#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Pattern(Regex);

impl TryFrom<String> for Pattern {
    type Error = regex::Error;

    fn try_from(text: String) -> Result<Self, regex::Error> {
        Regex::new(&text).map(Self)
    }
}

impl Pattern {
    pub(crate) fn is_in(&self, text: &str) -> bool {
        self.0.is_match(&words(text))
    }

    /// The words of a text without the matches.
    pub(crate) fn removed(&self, text: &str) -> String {
        self.0.replace_all(&words(text), " ").trim().to_owned()
    }
}

/// Lower-case ASCII words. A capital after a small letter begins one.
fn words(text: &str) -> String {
    let (mut words, mut previous) = (String::with_capacity(text.len()), ' ');
    for character in any_ascii::any_ascii(text).chars() {
        if character.is_alphanumeric() {
            let is_start =
                !previous.is_alphanumeric() || previous.is_lowercase() && character.is_uppercase();
            if is_start && !words.is_empty() {
                words.push(' ');
            }
            words.push(character.to_ascii_lowercase());
        }
        previous = character;
    }
    words
}
