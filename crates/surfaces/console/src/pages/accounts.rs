//! The list of accounts, an account with its members, and the accounts of a customer.

use acquaint_api::accounts::{ACCOUNTS_FIELD, AccountQuery, AccountsQuery, HOUSEHOLD};
use acquaint_api::profiles::ProfileBody;
use acquaint_api::{ProfileQuery, ReadOptions, Service, ServiceError};
use maud::{Markup, html};

use crate::layout::{Area, Page};
use crate::request::Fields;
use crate::view::{
    Url, account, counted, empty, heading, incomplete, limited, more, options, problem, tabs, text,
};

const KINDS: [(&str, &str); 3] = [("", "All"), ("company", "Companies"), (HOUSEHOLD, "Households")];
const ALL_MEMBERS: &str = "All members";
const WITH_MATTERS: &str = "With open matters";

pub(super) async fn list(service: &dyn Service, fields: &Fields) -> Result<Page, ServiceError> {
    let query = AccountsQuery {
        q: fields.text("q"),
        kind: fields.text("kind"),
        page: fields.text("page"),
        limit: None,
    };
    let found = service.accounts(&query, &ReadOptions::default()).await?;
    let url = Url::of("/accounts");
    let content = html! {
        (heading("Accounts", "Companies, households and other groups of customers."))
        form.controls action=(url) data-updates="results" {
            label.wide {
                "Search"
                input type="search" name="q" value=[&query.q] placeholder="Name, id or trait";
            }
            label { "Kind" select name="kind" { (options(KINDS, fields.get("kind"))) } }
            button { "Filter" }
        }
        #results .stack {
            p.quiet {
                @if found.next.is_some() { "At least " }
                (counted(found.accounts.len() as u64, "account"))
                @if found.accounts.is_empty() && query == AccountsQuery::default() {
                    ". They appear when one of your systems sends a " code { "group" } " message."
                }
            }
            (account::pending(found.pending))
            ul #items .card.rows.found { @for one in &found.accounts { (account::entry(one)) } }
            (more(url.keeping(fields, &["q", "kind"]), found.next))
        }
    };
    Ok(Area::Accounts.page("Accounts", content))
}

pub(super) async fn page(
    service: &dyn Service,
    id: &str,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let open = fields.optional("open")?.unwrap_or(false);
    let query = AccountQuery { open, page: fields.text("page"), limit: None };
    let found = service.account(id, &query, &ReadOptions::default()).await?;
    let url = Url::account(&found.id);
    let mut lists = vec![(ALL_MEMBERS, url.clone())];
    if found.open_matters.is_some() {
        lists.push((WITH_MATTERS, url.clone().with("open", "true")));
    }
    let content = html! {
        (heading(account::name(&found), html! { (text(&found.kind)) " · " (text(&found.id)) }))
        (incomplete(&found.withheld, false)) (account::pending(found.pending))
        (limited(&found.truncated))
        (account::figures(&found))
        // The traits come first, because the list of members grows while the viewer scrolls.
        .columns {
            (account::traits(&found))
            .stack.wide {
                (tabs(if open { WITH_MATTERS } else { ALL_MEMBERS }, &lists))
                @if found.members.is_empty() && found.next.is_none() { (empty("There are none.")) }
                ul #items .card.rows.story { @for one in &found.members { (account::member(one)) } }
                (more(url.keeping(fields, &["open"]), found.next))
            }
        }
    };
    Ok(Area::Accounts.page("Account", content))
}

/// The card of a customer's accounts. A failure leaves the rest of the profile readable.
pub(super) async fn of_customer(
    service: &dyn Service,
    profile: &ProfileBody,
    at: ReadOptions,
) -> Markup {
    if profile.groups.as_ref().is_none_or(|groups| groups.is_empty()) {
        return html! {};
    }
    let query = ProfileQuery { fields: vec![ACCOUNTS_FIELD.into()], at, ..ProfileQuery::default() };
    service.profile(&profile.id, &query).await.as_ref().map_or_else(problem, account::memberships)
}
