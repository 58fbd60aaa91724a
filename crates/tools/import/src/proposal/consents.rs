//! The columns that are consents, by their names and values.
//!
//! A column that looks like a consent and gets no such target has a warning.

use super::Planner;
use super::sample::{Column, is_date};
use crate::mapping::consents::Answer;
use crate::mapping::{WORDS, comparable, member};
use crate::warnings::excerpt;

/// The purpose of a subscription that names none.
const MAILING: &str = "email_marketing";

impl Planner<'_> {
    /// Maps consents, then opt-outs, then times: each can take its purpose from those before it.
    pub(super) fn map_consents(&mut self) {
        for step in [Self::consent, Self::opt_out, Self::time] {
            for (index, column) in self.unmapped() {
                if let Some(target) = step(self, column) {
                    self.assign(index, &target);
                }
            }
        }
    }

    fn consent(&self, column: &Column) -> Option<String> {
        let name = &column.name;
        if is_refusal(name) || WORDS.patterns.detail.is_in(name) {
            return None;
        }
        if WORDS.patterns.consent.is_in(name) && has_answers(column) {
            let bare = if comparable(name).contains("subscri") {
                MAILING.to_owned()
            } else {
                member(name)
            };
            return Some(format!("consent.{}", purpose(name).unwrap_or(bare)));
        }
        (has_subscriptions(column) && has_answers(column))
            .then(|| format!("consent.{}", purpose(name).as_deref().unwrap_or(MAILING)))
    }

    fn opt_out(&self, column: &Column) -> Option<String> {
        let (name, patterns) = (&column.name, &WORDS.patterns);
        // `Not unsubscribed` is left to the user.
        let is_double = patterns.refusal.is_in(name)
            && patterns.negation.is_in(&patterns.refusal.removed(name));
        let kind = match is_refusal(name) && !is_double {
            true if column.mostly(is_date) => ":time",
            true if !patterns.detail.is_in(name) && has_answers(column) => "",
            _ => return None,
        };
        let purpose = self.purpose_or_only(name);
        Some(format!("optout.{}{kind}", purpose.as_deref().unwrap_or(MAILING)))
    }

    fn time(&self, column: &Column) -> Option<String> {
        let name = comparable(&column.name);
        // `Last newsletter sent` is no time of a decision.
        let root = match name.contains("consent") && name.contains("updated") {
            true => "consent_time",
            false
                if ["optin", "optedin", "consent", "subscribed", "einwillig"]
                    .iter()
                    .any(|word| name.contains(word)) =>
            {
                "optin_time"
            }
            false => return None,
        };
        let purpose = self.purpose_or_only(&column.name)?;
        let has_consent = self.purposes().any(|one| one == purpose);
        (has_consent && !is_refusal(&column.name) && column.mostly(is_date))
            .then(|| format!("{root}.{purpose}"))
    }

    fn purposes(&self) -> impl Iterator<Item = &str> {
        self.all_targets().filter_map(|target| target.strip_prefix("consent."))
    }

    /// The purpose in a name, or that of the only consent of the file.
    fn purpose_or_only(&self, name: &str) -> Option<String> {
        let only = self.purposes().next().filter(|_| self.purposes().count() == 1);
        purpose(name).or(only.map(str::to_owned))
    }

    /// Adds the consent that only the name of the file shows.
    pub(super) fn grant_by_file(&mut self, file: &str) {
        let Some(grant) = &self.layouts.first().grant else { return };
        let target = format!("consent.{}", grant.purpose);
        let is_other = |column: &Column| grant.unless.position(&comparable(&column.name)).is_some();
        if self.has(&target) {
            return;
        }
        if comparable(file).starts_with(&grant.file) {
            self.constant(&target, "yes");
        } else if !self.sample.columns.iter().any(is_other) {
            self.warnings.add(&format!(
                "no consent is granted, since the name of the file does not begin with `{}`; if all \
                 rows have it, add --constant {target}=yes",
                grant.file
            ));
        }
    }

    /// Warns if a column that has become a trait or property looks like a consent.
    pub(super) fn warn_of_consent(&self, column: &Column, target: &str) {
        let name = &column.name;
        let looks =
            WORDS.patterns.consent.is_in(name) || is_refusal(name) || has_subscriptions(column);
        if looks && !(column.cells.is_empty() && self.sample.is_whole) {
            let odd = column.values().find(|value| Answer::of(value).is_err());
            let odd = odd.map(|value| format!(" has values such as `{}`, and", excerpt(value)));
            self.warnings.add(&format!(
                "`{name}` looks like a consent, but{} becomes {target}; if it is one, map it to \
                 consent.<purpose> or optout.<purpose>",
                odd.unwrap_or_default()
            ));
        }
    }
}

fn is_refusal(name: &str) -> bool {
    let patterns = &WORDS.patterns;
    // Such a hint names no polarity.
    let name = name.replace(" / ", "/");
    let name = ["yes/no", "Yes/No", "YES/NO", "oui/non"]
        .iter()
        .fold(name, |name, hint| name.replace(hint, ""));
    patterns.refusal.is_in(&name) || patterns.consent.is_in(&name) && patterns.negation.is_in(&name)
}

fn has_subscriptions(column: &Column) -> bool {
    column.values().any(|value| WORDS.subscriptions.has(value))
}

/// Whether at least half of the values are answers, and none is a count.
fn has_answers(column: &Column) -> bool {
    let odd: Vec<&str> = column.values().filter(|value| Answer::of(value).is_err()).collect();
    2 * odd.len() <= column.values().count()
        && !odd.iter().any(|value| value.parse::<u64>().is_ok())
}

fn purpose(name: &str) -> Option<String> {
    let rest = WORDS.patterns.filler.removed(name);
    let known = WORDS.purposes.iter().find(|(_, names)| names.has(&rest));
    (!rest.is_empty()).then(|| known.map_or_else(|| member(&rest), |(purpose, _)| purpose.clone()))
}
