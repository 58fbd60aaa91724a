//! The accounts of a customer, and the other members with their open matters.

use std::collections::BTreeMap;

use acquaint_api::accounts::{AccountBody, AccountMatterBody, HOUSEHOLD};
use acquaint_api::profiles::ProfileBody;
use serde_json::Value;

use super::line::Line;
use super::{Fact, counted, value_text};
use crate::calendar::Calendar;
use crate::section::Section;

pub(super) fn add(profile: &ProfileBody, calendar: &Calendar, facts: &mut Vec<Fact>) {
    for (rank, account) in (1..).zip(profile.accounts.iter().flatten()) {
        let title = if account.kind == HOUSEHOLD { HOUSEHOLD } else { "company or group" };
        facts.push(headline(title, &account.id, &account.traits).weighing(50 / rank));
        add_members(account, calendar, facts);
        facts.extend(totals(account));
    }
    let is_claimed = |id| profile.accounts.is_none() || profile.claimed_groups.contains(id);
    let claimed = profile.groups.iter().flatten().filter(|(id, _)| is_claimed(*id));
    for (rank, (id, traits)) in (1..).zip(claimed) {
        facts.push(headline("unverified company or group", id, traits).weighing(40 / rank));
    }
}

fn headline(title: &str, id: &str, traits: &BTreeMap<String, Value>) -> Fact {
    let traits = traits.iter().filter_map(|(name, one)| Some((name.clone(), value_text(one)?)));
    let mut traits: BTreeMap<String, String> = traits.collect();
    traits.retain(|name, value| name != "kind" || !title.contains(&value.to_lowercase()));
    let name = traits.remove("name");
    let mut line = Line::new(format!("{title}: {}", name.as_deref().unwrap_or(id)));
    line.properties(&traits, true);
    line.detail(", id ", name.map(|_| id));
    line.fact(Section::Customer)
}

fn name_of(account: &AccountBody) -> &str {
    account.name.as_ref().unwrap_or(&account.id)
}

fn relation(account: &AccountBody) -> &'static str {
    if account.kind == HOUSEHOLD { "relative" } else { "colleague" }
}

/// The open matters of the listed members.
pub(crate) fn open_matters(account: &AccountBody, calendar: &Calendar) -> Vec<Fact> {
    let mut facts = Vec::new();
    for member in &account.members {
        let who = format!("{} {}", relation(account), member.name.as_ref().unwrap_or(&member.id));
        for (rank, matter) in (1..).zip(&member.open_matters) {
            let mut line = open_matter(&who, matter);
            line.detail(", customer ", member.name.as_ref().map(|_| &member.id));
            let fact = line.fact(Section::Account).of(&matter.updated_at, "");
            facts.push(fact.weighing((100 + calendar.recency(&matter.updated_at)) / rank));
        }
    }
    facts
}

fn add_members(account: &AccountBody, calendar: &Calendar, facts: &mut Vec<Fact>) {
    let relation = relation(account);
    facts.extend(open_matters(account, calendar));
    if account.member_count > 1 {
        let others = account.member_count - 1;
        let names = Vec::from_iter(account.members.iter().filter_map(|one| one.name.as_deref()));
        let mut line = Line::new(format!("{} in {}", counted(others, relation), name_of(account)));
        let before = if names.len() as u64 == others { ": " } else { ", among them " };
        line.text(before, (!names.is_empty()).then(|| names.join(", ")).as_ref());
        facts.push(line.fact(Section::Account).weighing(60));
    }
}

fn open_matter(who: &str, matter: &AccountMatterBody) -> Line {
    let state = if matter.overdue { "overdue" } else { "open" };
    let mut line = Line::new(format!("{state} {} of {who}", matter.kind.as_str()));
    line.text(": ", matter.subject.as_ref());
    line.add(", priority ", matter.priority.as_ref());
    line.add(", id ", Some(&matter.id));
    line
}

/// The figures of all members. Those of a single one would repeat the card.
fn totals(account: &AccountBody) -> Option<Fact> {
    let open = account.open_matters.filter(|open| *open > 0);
    let mut parts = Vec::from_iter(open.map(|open| counted(open, "open matter")));
    for (currency, money) in account.orders.iter().flatten() {
        let unit = if currency == "XXX" { String::new() } else { format!(" {currency}") };
        parts.push(format!("{}, {}{unit}", counted(money.orders, "order"), money.revenue));
    }
    parts.extend(account.nps.as_ref().map(|nps| {
        let answers = counted(nps.promoters + nps.passives + nps.detractors, "answer");
        format!("NPS {} from {answers}", nps.score)
    }));
    let is_whole = account.truncated.iter().all(|part| part != "totals");
    let line = Line::new(format!("all of {}: {}", name_of(account), parts.join("; ")));
    (is_whole && account.member_count > 1 && !parts.is_empty())
        .then(|| line.fact(Section::Account).weighing(40))
}
