//! The columns that are consents, by their names and values.
//!
//! A column that looks like a consent and gets no such target is a question.

use acquaint_profile::MARKETING;

use super::question::{Question, constant, map, translation};
use super::sample::{Column, FEW, is_date};
use super::statuses::{question_on_values, unknown_question};
use super::{Planner, path};
use crate::mapping::consents::{Answer, is_opt_out_word};
use crate::mapping::{Kind, WORDS, comparable, is_code, member};
use crate::values::cells::{is_missing, list};

/// The purpose of a subscription that names none.
pub(crate) const MAILING: &str = "email_marketing";
/// The purposes that `Do not contact` refuses, beside those of the file.
const CHANNELS: [&str; 4] = [MAILING, "sms_marketing", "phone_marketing", MARKETING];

impl<'a> Planner<'a> {
    /// Maps consents, then opt-outs, then times: each can take its purpose from those before it.
    pub(super) fn map_consents(&mut self, file: &str) {
        for step in [Self::consent, Self::opt_out, Self::status, Self::time] {
            for (index, column) in self.unmapped() {
                if let Some(target) = step(self, column) {
                    self.assign(index, &target);
                }
            }
        }
        for (index, column) in self.sample.columns.iter().enumerate() {
            if let Some(target) = self.targets[index].clone().filter(|_| !self.is_given[index])
                && purposes_of(&target).next().is_some()
            {
                self.check_consent(column, &target);
            }
        }
        self.ask_for_tags();
        self.grant_by_file(file);
        self.refuse_by_file(file);
    }

    /// A status among whose values is a refusal, such as `blocklisted`.
    fn status(&self, column: &Column) -> Option<String> {
        let name = &column.name;
        if !WORDS.patterns.status.is_in(name)
            || is_refusal(name)
            || !column.values().any(is_opt_out_word)
        {
            return None;
        }
        let is_general = column.values().any(|value| comparable(value) == "donotcontact");
        Some(if is_general { self.all_channels() } else { format!("optout.{}", channel(name)) })
    }

    fn all_channels(&self) -> String {
        let own = self.purposes().filter(|purpose| !CHANNELS.contains(purpose));
        format!("optout.{}:each", Vec::from_iter(CHANNELS.into_iter().chain(own)).join(","))
    }

    /// Asks where the name or a value of a column leaves its consent in doubt.
    fn check_consent(&mut self, column: &'a Column, target: &str) {
        let name = &column.name;
        if WORDS.patterns.plan.is_in(name) && !column.cells.is_empty() && !has_subscriptions(column)
        {
            let question = Question::new(format!("`{name}` can be a consent or a paid plan"))
                .or("it is no consent", [self.as_plain(column)])
                .or(
                    "it is the consent to marketing by email",
                    [map(column, &format!("consent.{MAILING}"))],
                );
            return self.questions.push(question);
        }
        if target.ends_with(":time")
            || target.ends_with(":any")
            || !WORDS.patterns.status.is_in(name) && !is_refusal(name)
        {
            return;
        }
        let mut unknown = self.untranslated(column);
        unknown.retain(|value| Answer::of(value).is_err() && !is_missing(value));
        for value in unknown.extract_if(.., |value| WORDS.listed.has(value) && !is_refusal(name)) {
            self.translate(column, value, "");
            self.warnings.add(&format!(
                "`{value}` in `{name}` is no consent; if it is one, map the column to \
                 consent.<purpose>, and add --value '{}:{value}=yes'",
                column.key
            ));
        }
        self.ask_for_values(column, &unknown, |value| {
            unknown_question(column, value)
                .or("it is neither a grant nor a refusal", [translation(column, value, "")])
                .or("it is a refusal", [translation(column, value, "refused")])
        });
    }

    /// Shops and mail tools without a column of consents mark an opt-out with a tag.
    fn ask_for_tags(&mut self) {
        let Some(tags) = self.guessed("traits.tags") else { return };
        let Some(tag) = tags.values().flat_map(list).find(|tag| is_opt_out_word(tag)) else {
            return;
        };
        let question =
            Question::new(format!("the tag `{tag}` in `{}` can be an opt-out", tags.name))
                .or("it refuses marketing by email", [map(tags, &format!("optout.{MAILING}:list"))])
                .or("it refuses nothing", [map(tags, "traits.tags:list")]);
        self.questions.push(question);
    }

    /// Many mail tools export their opt-outs as a file with nothing but addresses.
    fn refuse_by_file(&mut self, file: &str) {
        let has_decisions = self.has("consent.") || self.has("optout.");
        if self.kind == Kind::Contacts && !has_decisions && WORDS.patterns.refusals.is_in(file) {
            let refuses = |answer| [constant(&format!("optout.{MAILING}"), answer)];
            let question =
                Question::new("the name of the file suggests opt-outs, but no column does")
                    .or("all rows refuse marketing by email", refuses("yes"))
                    .or("they refuse nothing", refuses("no"));
            self.questions.push(question);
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
                member(name.split(" (").next().unwrap_or(name))
            };
            // A box that is left empty in an order withdraws nothing.
            let root = if self.kind.has_money() { "optin" } else { "consent" };
            return Some(format!("{root}.{}", purpose(name).unwrap_or(bare)));
        }
        (column.several(|value| WORDS.subscriptions.has(value)) && has_answers(column))
            .then(|| format!("consent.{}", purpose(name).as_deref().unwrap_or(MAILING)))
    }

    fn opt_out(&self, column: &Column) -> Option<String> {
        let (name, patterns) = (&column.name, &WORDS.patterns);
        // `Not unsubscribed` is left to the user. `No emails (opt-out)` says one thing twice.
        let is_double = name.split('(').any(|part| {
            patterns.refusal.is_in(part) && patterns.negation.is_in(&patterns.refusal.removed(part))
        });
        let kind = match is_refusal(name) && !is_double {
            true if column.mostly(is_date) => ":time",
            // `check_consent` asks for a few unknown values.
            true if !patterns.detail.is_in(name)
                && (has_answers(column) || column.distinct().len() <= FEW) =>
            {
                ""
            }
            _ => return None,
        };
        let purpose = self.purpose_or_only(name);
        if purpose.as_deref().is_some_and(|one| WORDS.general.has(one)) && kind.is_empty() {
            return Some(self.all_channels());
        }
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
    fn grant_by_file(&mut self, file: &str) {
        let Some(grant) = &self.layouts.first().grant else { return };
        let target = format!("consent.{}", grant.purpose);
        let is_other = |column: &Column| grant.unless.position(&comparable(&column.name)).is_some();
        let grants_only = format!("optin.{}", grant.purpose);
        if self.has(&target) || self.has(&grants_only) {
            return;
        }
        if comparable(file).starts_with(&grant.file) {
            self.constant(&target, "yes");
        } else if !self.sample.columns.iter().any(is_other) {
            let reason = format!("the name of the file does not begin with `{}`", grant.file);
            let question = Question::new(reason)
                .or(format!("all rows have granted {}", grant.purpose), [constant(&target, "yes")])
                .or("the file grants nothing", [constant(&grants_only, "no")]);
            self.questions.push(question);
        }
    }

    /// Asks about a column with the name of an address, which has yes and no.
    pub(super) fn ask_about_channel(&mut self, column: &Column, is_phone: bool) {
        let named = purpose(&column.name).filter(|one| one == "whatsapp_marketing");
        let purposes = match &named {
            Some(purpose) => vec![purpose.as_str()],
            None if is_phone => vec!["sms_marketing", "phone_marketing"],
            None => vec![MAILING],
        };
        let mut question = Question::new(format!("`{}` has yes and no", column.name));
        for purpose in purposes {
            let flag = map(column, &format!("consent.{purpose}"));
            question = question.or(format!("it is the consent to {purpose}"), [flag]);
        }
        self.questions.push(question.or("it is no consent", [self.as_plain(column)]));
    }

    /// Asks if a column that has become a trait or a property can be a consent.
    pub(super) fn ask_about_consent(&mut self, index: usize, column: &'a Column) {
        let (name, patterns) = (&column.name, &WORDS.patterns);
        let is_id = is_code(name) || patterns.id.is_in(name);
        let looks = patterns.consent.is_in(name) || is_refusal(name) || has_subscriptions(column);
        let is_empty = column.values().next().is_none();
        if !looks || is_empty && self.sample.is_whole || self.is_asked(column) {
            return;
        }
        let question = match is_refusal(name) {
            _ if is_empty => None,
            true => self.opt_out_question(column, is_id),
            false if is_id => None,
            false => self.consent_question(column),
        };
        match question {
            Some(one) => self.questions.push(one.or("it is no consent", self.as_it_is(index))),
            None if is_id => {}
            None => self.warnings.add(&format!("`{name}` is about a consent, and decides none")),
        }
    }

    fn opt_out_question(&self, column: &Column, is_id: bool) -> Option<Question> {
        let name = &column.name;
        // The reason of an opt-out is its only trace, unless another column decides.
        let is_detail = WORDS.patterns.detail.is_in(name) || is_id && !column.is_category();
        let has_decisions =
            self.has("consent.") || self.has("optout.") || self.kind == Kind::Mailings;
        let flag = map(column, &format!("optout.{}:any", channel(name)));
        (!is_detail || !has_decisions).then(|| {
            Question::new(format!("`{name}` looks like an opt-out, but cannot be read as one"))
                .or("each value but no is a refusal", [flag])
        })
    }

    /// `None` for a column that describes a consent, or that has plans, amounts or free texts.
    fn consent_question(&self, column: &'a Column) -> Option<Question> {
        let name = &column.name;
        let is_plan = ["subscri", "abonn"].iter().any(|word| comparable(name).contains(word))
            && column.values().all(|value| Answer::of(value).is_err());
        let is_other =
            WORDS.patterns.detail.is_in(name) || column.has_dates() || column.has_amounts();
        if is_plan || is_other || !column.is_category() {
            return None;
        }
        let mut unknown = self.untranslated(column);
        unknown.retain(|value| Answer::of(value).is_err() && !is_missing(value));
        let purpose = purpose(name).unwrap_or_else(|| MAILING.to_owned());
        let target = map(column, &format!("consent.{purpose}"));
        let meanings = [("grants", "yes"), ("refuses", "refused"), ("says nothing about", "")];
        let question = question_on_values(column, &unknown, |value| {
            meanings.iter().fold(unknown_question(column, value), |question, (verb, new)| {
                let flags = [target.clone(), translation(column, value, new)];
                question.or(format!("it {verb} {purpose}"), flags)
            })
        })?;
        let reason = format!("`{name}` looks like a consent, but {}", question.reason);
        Some(Question { reason, ..question })
    }
}

/// The purposes on which a target decides.
fn purposes_of(target: &str) -> impl Iterator<Item = &str> {
    let list =
        ["consent.", "optin.", "optout."].iter().find_map(|root| path(target).strip_prefix(root));
    list.into_iter().flat_map(|list| list.split(','))
}

/// The standard purpose that a name has, by default that of mails.
fn channel(name: &str) -> String {
    purpose(name).filter(|one| WORDS.purposes.contains_key(one)).unwrap_or(MAILING.to_owned())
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

/// Whether at least half of the values are answers, and the others are no counts.
fn has_answers(column: &Column) -> bool {
    let is_odd = |value: &str| Answer::of(value).is_err();
    2 * column.values().filter(|value| is_odd(value)).count() <= column.values().count()
        && !column.several(|value| is_odd(value) && value.parse::<u64>().is_ok())
}

fn purpose(name: &str) -> Option<String> {
    let rest = WORDS.patterns.filler.removed(name);
    let known = WORDS.purposes.iter().find(|(_, names)| names.has(&rest));
    (!rest.is_empty()).then(|| known.map_or_else(|| member(&rest), |(purpose, _)| purpose.clone()))
}
