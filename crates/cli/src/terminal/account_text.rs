//! Accounts as text: a table of many, the rows of one, and their part of a profile.

use acquaint_api::accounts::{AccountBody, AccountMatterBody, AccountMemberBody, AccountsBody};
use acquaint_api::profiles::ProfileBody;

use super::profile_text::{ProfileText, withheld_text};
use super::table::table;
use super::text::{printable, truncated};
use super::values::{day, plain};
use super::width::fitted;
use super::{counted, grouped};

const NAME_WIDTH_MAX: usize = 40;
const PENDING: &str = "the node is still deriving accounts; this may change shortly";

/// A page of accounts.
pub(crate) fn accounts_text(page: &AccountsBody) -> String {
    let heading = ["id", "name", "kind", "members", "open matters", "revenue", "nps"];
    let mut text = match page.accounts.is_empty() {
        true => "no matching accounts\n".to_owned(),
        false => table(heading, page.accounts.iter().map(cells)),
    };
    if page.pending {
        text += &format!("{PENDING}\n");
    }
    text + &continuation(page.next.as_deref())
}

fn cells(account: &AccountBody) -> [String; 7] {
    let orders = account.orders.iter().flatten();
    let revenues = orders.map(|(currency, money)| format!("{} {currency}", money.revenue));
    [
        printable(&account.id),
        truncated(&printable(account.name.as_deref().unwrap_or_default()), NAME_WIDTH_MAX),
        truncated(&printable(&account.kind), NAME_WIDTH_MAX),
        grouped(account.member_count),
        account.open_matters.map(grouped).unwrap_or_default(),
        printable(&Vec::from_iter(revenues).join(", ")),
        account.nps.as_ref().map(|nps| nps.score.to_string()).unwrap_or_default(),
    ]
}

/// An account with a page of its members.
pub(crate) fn account_text(account: &AccountBody) -> String {
    let mut text = ProfileText::default();
    add_account(&mut text, account, "Members");
    if !account.withheld.is_empty() {
        text.row("Note", &withheld_text(&account.withheld));
    }
    fitted(&text.finish()) + &continuation(account.next.as_deref())
}

fn continuation(next: Option<&str>) -> String {
    next.map(|next| format!("continue with --page {}\n", printable(next))).unwrap_or_default()
}

/// Adds the accounts of a customer, if they were requested.
pub(super) fn add_accounts(text: &mut ProfileText, profile: &ProfileBody) {
    let Some(accounts) = &profile.accounts else { return };
    if accounts.is_empty() {
        text.row("Accounts", "none");
    }
    for account in accounts {
        add_account(text, account, "Others");
    }
    if !profile.claimed_groups.is_empty() {
        let ids = printable(&profile.claimed_groups.join(", "));
        text.row("Note", &format!("only a public key claims a membership of: {ids}"));
    }
}

fn add_account(text: &mut ProfileText, account: &AccountBody, members_label: &str) {
    let mut facts =
        vec![account.id.clone(), account.kind.clone(), counted(account.member_count, "member")];
    facts.extend(account.open_matters.map(|count| counted(count, "open matter")));
    text.row("Account", &printable(&facts.join(" · ")));
    for (index, (name, value)) in account.traits.iter().enumerate() {
        let mut line = plain(value);
        if let Some(origin) = account.origins.get(name) {
            line += &format!("  ({}, {})", printable(&origin.source), day(&origin.time));
        }
        text.entry("  Traits", index, name, &line);
    }
    text.orders("  Orders", account.orders.as_ref());
    if let Some(nps) = &account.nps {
        let classes = [
            counted(nps.promoters, "promoter"),
            counted(nps.passives, "passive"),
            counted(nps.detractors, "detractor"),
        ];
        text.row("  NPS", &format!("{}  ({})", nps.score, classes.join(", ")));
    }
    for (index, line) in account.members.iter().flat_map(member_lines).enumerate() {
        let label = if index == 0 { members_label } else { "" };
        text.row(&format!("  {label}"), &printable(&line));
    }
    if !account.truncated.is_empty() {
        text.row("  Note", &format!("incomplete, limit reached: {}", account.truncated.join(", ")));
    }
    if account.pending {
        text.row("  Note", PENDING);
    }
}

/// A member with a key for a lookup, and below it the open matters.
fn member_lines(member: &AccountMemberBody) -> Vec<String> {
    let mut facts = Vec::from_iter(member.name.clone());
    facts.extend(member.identifiers.first().map(|one| format!("{}:{}", one.namespace, one.value)));
    facts.extend([member.id.clone(), format!("since {}", day(&member.since))]);
    let mut lines = vec![facts.join(" · ")];
    lines.extend(member.open_matters.iter().map(matter_line));
    if member.matters_left_out > 0 {
        lines.push(format!("  and {}", counted(member.matters_left_out, "more open matter")));
    }
    lines
}

fn matter_line(matter: &AccountMatterBody) -> String {
    let state = if matter.overdue { "overdue" } else { "open" };
    let mut facts = vec![format!("  {state} {} {}", matter.kind.as_str(), matter.id)];
    facts.extend(matter.subject.clone());
    facts.extend(matter.priority.as_ref().map(|priority| format!("priority {priority}")));
    facts.push(day(&matter.updated_at));
    facts.join(" · ")
}
