//! The traits and totals of an account, as a caller may see them.

use std::collections::BTreeSet;

use acquaint_access::Disclosed;
use acquaint_api::accounts::{AccountBody, AccountNpsBody, AccountTraitOriginBody};
use acquaint_api::profiles::{MoneyBody, WithheldBody, WithheldReason};
use acquaint_customer_view::{ReadContext, identifiers};
use acquaint_error::Error;
use acquaint_experience_model::account::{OrderTotals, Totals};
use acquaint_experience_rows::accounts::{AccountRow, AccountRows, Table};
use acquaint_identity::IdentifierId;
use acquaint_profile::Value;
use acquaint_profile::reading::Data;
use serde_json::Number;

use super::masks::identifying_words;
use super::member::Members;

/// The kind of an account without the trait.
const KIND_DEFAULT: &str = "company";

/// An account without its members. A purpose with a consent adds up at most `rows_max` of them.
pub(super) fn body(
    context: &ReadContext<'_>,
    rows: Option<AccountRows<'_>>,
    id: &str,
    row: &AccountRow,
    rows_max: usize,
) -> Result<AccountBody, Error> {
    let is_built = rows.map(|rows| rows.is_built()).transpose()? == Some(true);
    let mut body = AccountBody { pending: !is_built || row.customers == 0, ..Default::default() };
    let known = identifiers_within(context, id, row)?;
    let known = known.iter().map(String::as_str);
    let disclosed = context.disclosure.of_customer(context.workspace, known, true);
    body.id = match disclosed.text(id) == id {
        true => id.to_owned(),
        false => context.workspace.masked_id(id),
    };
    add_traits(&mut body, row, &disclosed);
    let Some(rows) = rows.filter(|_| context.disclosure.needs_consent()) else {
        let others =
            rows.map(|rows| rows.get(Table::NonMembers, &rows.pseudonym(id))).transpose()?;
        let mut totals: Totals = others.flatten().unwrap_or_default();
        totals.add(&row.totals, 1);
        add_totals(&mut body, &totals, false, context);
        return Ok(body);
    };
    let mut totals = Totals::default();
    let members = Members { account: id, is_open: false, start: &[], rows_max };
    let rest = members.for_each(context, rows, |_, member| {
        totals.add(&member.share.totals, 1);
        Ok(true)
    })?;
    body.withheld.push(WithheldBody { field: "members".into(), reason: WithheldReason::Consent });
    add_totals(&mut body, &totals, rest.is_some(), context);
    Ok(body)
}

/// The kind of an account with this value of the trait.
pub(super) fn kind(stated: Option<&str>) -> String {
    stated.map(str::trim).filter(|kind| !kind.is_empty()).unwrap_or(KIND_DEFAULT).to_lowercase()
}

/// The identifiers that a mask removes beside addresses and numbers: those of the customers whose
/// messages have the traits, and each word that identifies anybody, such as the id of an owner.
fn identifiers_within(
    context: &ReadContext<'_>,
    id: &str,
    row: &AccountRow,
) -> Result<Vec<String>, Error> {
    let mut known = Vec::new();
    if !context.disclosure.hides_identifiers() {
        return Ok(known);
    }
    let authors: BTreeSet<IdentifierId> = row.traits.values().map(|one| one.author).collect();
    for author in authors {
        let view = context.apart(|| context.customer(author))?;
        known.extend(view.iter().flat_map(identifiers).map(str::to_owned));
    }
    known.extend(context.apart(|| context.is_identifier(id))?.then(|| id.to_owned()));
    let (id, values) = (Value::String(id.to_owned()), row.traits.values());
    known.extend(identifying_words(
        context,
        values.map(|one| &one.stated.entry.value).chain([&id]),
    )?);
    Ok(known)
}

fn add_traits(body: &mut AccountBody, row: &AccountRow, disclosed: &Disclosed<'_>) {
    let entries = row.traits.iter().map(|(name, one)| (name, &one.stated.entry));
    for (name, entry) in entries.filter(|(_, entry)| entry.value != Value::Null) {
        let value = disclosed.value(name, &entry.value).into_value().to_json();
        let (source, time) = (entry.source.clone(), entry.time.to_string());
        let name = disclosed.text(name).into_owned();
        body.origins.insert(name.clone(), AccountTraitOriginBody { source, time });
        body.traits.insert(name, value);
    }
    let text = |name: &str| body.traits.get(name)?.as_str().filter(|text| !text.trim().is_empty());
    (body.name, body.kind) = (text("name").map(str::to_owned), kind(text("kind")));
    if row.has_more_traits || row.truncated_customers > 0 {
        body.truncated.push("traits".to_owned());
    }
}

fn add_totals(
    body: &mut AccountBody,
    totals: &Totals,
    lacks_members: bool,
    context: &ReadContext<'_>,
) {
    if lacks_members || totals.truncated_customers > 0 {
        body.truncated.push("totals".to_owned());
    }
    let mut shows = |field: &str, data| {
        let is_shown = context.disclosure.shows_data(&[data]);
        let withheld = WithheldBody { field: field.to_owned(), reason: WithheldReason::Purpose };
        body.withheld.extend((!is_shown).then_some(withheld));
        is_shown
    };
    body.member_count = totals.members;
    body.open_matters = shows("openMatters", Data::Interactions).then_some(totals.open_matters);
    let orders = totals.orders.iter().map(|(currency, sum)| (currency.to_string(), money(sum)));
    body.orders = shows("orders", Data::Orders).then(|| orders.collect());
    body.nps = shows("nps", Data::Surveys).then(|| nps(totals)).flatten();
}

fn money(sum: &OrderTotals) -> MoneyBody {
    MoneyBody {
        orders: sum.orders,
        revenue: sum.revenue.to_string(),
        refunds: sum.refunds,
        refunded: sum.refunded.to_string(),
        claimed: 0,
        cancelled: sum.cancelled,
    }
}

fn nps(totals: &Totals) -> Option<AccountNpsBody> {
    let score = match totals.nps_tenths()? {
        tenths if tenths % 10 == 0 => Number::from(tenths / 10),
        tenths => Number::from_f64(tenths as f64 / 10.0)?,
    };
    let &Totals { promoters, passives, detractors, .. } = totals;
    Some(AccountNpsBody { score, promoters, passives, detractors })
}
