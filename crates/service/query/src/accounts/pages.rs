//! A page of an account's members, and a page of the accounts.

use std::collections::BTreeSet;

use acquaint_api::ErrorCode;
use acquaint_api::accounts::{AccountBody, AccountQuery, AccountsBody, AccountsQuery};
use acquaint_customer_view::{ReadContext, page_size, unwritten};
use acquaint_error::Error;
use acquaint_experience_rows::accounts::{AccountRow, AccountRows, Table};
use acquaint_experience_rows::decode;
use acquaint_profile::reading::Data;
use data_encoding::HEXLOWER;
use serde::Serialize;

use super::member::Members;
use super::record;

const PAGE_DEFAULT: usize = 50;
const PAGE_MAX: usize = 200;
/// The members whose rows a request reads.
const ROWS_MAX: usize = 200_000;
/// The same for the members of each account in a list or a profile.
pub(super) const FEW_ROWS_MAX: usize = 1_000;
/// The members or accounts that are rendered for one page, whether or not it then has them.
const RENDERED_MAX: usize = 400;
const SEARCH_BYTES_MAX: usize = 256;

/// The list of a page.
#[derive(Clone, Copy)]
#[repr(u8)]
enum List {
    Accounts,
    Members,
    OpenMembers,
}

impl List {
    fn token(self, start: &[u8]) -> String {
        HEXLOWER.encode(&[&[self as u8][..], start].concat())
    }

    /// The start of the page with a token.
    fn start(self, token: Option<&str>) -> Result<Vec<u8>, Error> {
        let Some(token) = token else { return Ok(Vec::new()) };
        let bytes = HEXLOWER.decode(token.as_bytes()).unwrap_or_default();
        bytes.strip_prefix(&[self as u8]).map(<[u8]>::to_vec).ok_or_else(Error::unknown_page)
    }
}

/// A page that is being filled.
struct Page<T> {
    items: Vec<T>,
    limit: usize,
    rendered: usize,
    bytes_left: usize,
}

impl<T: Serialize> Page<T> {
    fn new(context: &ReadContext<'_>, limit: Option<usize>) -> Result<Self, Error> {
        let limit = page_size(limit, PAGE_DEFAULT, PAGE_MAX)?;
        Ok(Self { items: Vec::new(), limit, rendered: 0, bytes_left: context.part_bytes_max })
    }

    /// Renders an item, and adds it if it is visible. Returns false if the page has no room.
    fn add(&mut self, render: impl FnOnce() -> Result<Option<T>, Error>) -> Result<bool, Error> {
        if self.rendered == RENDERED_MAX {
            return Ok(false);
        }
        self.rendered += 1;
        // A full page ends at a visible item, so that its token reveals no other.
        let Some(item) = render()? else { return Ok(true) };
        if self.items.len() == self.limit || self.bytes_left == 0 {
            return Ok(false);
        }
        let bytes = serde_json::to_vec(&item).map_err(unwritten)?.len();
        self.bytes_left = self.bytes_left.saturating_sub(bytes);
        self.items.push(item);
        Ok(true)
    }
}

/// Whether an account has a member with the consent that the purpose needs.
fn is_visible(context: &ReadContext<'_>, account: &AccountBody) -> bool {
    !context.disclosure.needs_consent() || account.member_count > 0
}

pub(super) fn one(
    context: &ReadContext<'_>,
    rows: AccountRows<'_>,
    name: &str,
    query: &AccountQuery,
) -> Result<AccountBody, Error> {
    let list = if query.open { List::OpenMembers } else { List::Members };
    let (mut page, start) = (Page::new(context, query.limit)?, list.start(query.page.as_deref())?);
    if query.open {
        let is_shown = context.disclosure.shows_data(&[Data::Interactions]);
        context.disclosure.require_data(is_shown, "open matters")?;
    }
    let row: Option<AccountRow> = match rows.get(Table::Accounts, &rows.pseudonym(name))? {
        // The name can be a pseudonym itself.
        None => rows.get(Table::Accounts, name.as_bytes())?,
        found => found,
    };
    let id = row.as_ref().map(|row| row.id.clone()).unwrap_or_default();
    let body = row.map(|row| record::body(context, Some(rows), &id, &row, ROWS_MAX)).transpose()?;
    let Some(body) = body.filter(|body| is_visible(context, body)) else {
        let message = "unknown account: no `group` message of a server has this id";
        return Err(Error::refused(ErrorCode::NotFound, message));
    };
    let members = Members { account: &id, is_open: query.open, start: &start, rows_max: ROWS_MAX };
    let rest = members.for_each(context, rows, |id, _| page.add(|| members.body(context, id)))?;
    let time_zone = crate::render::time_zone::time_zone(context).map(str::to_owned);
    Ok(AccountBody {
        time_zone,
        members: page.items,
        next: rest.map(|rest| list.token(&rest)),
        ..body
    })
}

pub(super) fn list(
    context: &ReadContext<'_>,
    rows: AccountRows<'_>,
    query: &AccountsQuery,
) -> Result<AccountsBody, Error> {
    let (filter, mut page) = (Filter::new(query)?, Page::new(context, query.limit)?);
    // The token of a caller with a purpose or a mask has a pseudonym.
    let is_restricted = context.disclosure.restriction().is_some();
    let mut start = List::Accounts.start(query.page.as_deref())?;
    if is_restricted && !start.is_empty() {
        let row: Option<AccountRow> = rows.get(Table::Accounts, &start)?;
        start = row.ok_or_else(Error::unknown_page)?.id.into_bytes();
    }
    let mut rest = None;
    for id in first_ids(context, rows, &filter, &start)? {
        let has_room = page.add(|| {
            let Some(row) = rows.get(Table::Accounts, &rows.pseudonym(&id))? else {
                return Ok(None);
            };
            let body = record::body(context, Some(rows), &id, &row, FEW_ROWS_MAX)?;
            Ok(is_visible(context, &body).then_some(body))
        })?;
        if !has_room {
            rest = Some(if is_restricted { rows.pseudonym(&id) } else { id.into_bytes() });
            break;
        }
    }
    let next = rest.map(|rest| List::Accounts.token(&rest));
    Ok(AccountsBody { accounts: page.items, next, pending: !rows.is_built()? })
}

/// The first matching ids from `start` on: one more than a page can render. It reads all accounts,
/// because their keys have another order.
fn first_ids(
    context: &ReadContext<'_>,
    rows: AccountRows<'_>,
    filter: &Filter,
    start: &[u8],
) -> Result<BTreeSet<String>, Error> {
    let mut ids = BTreeSet::new();
    rows.scan(&rows.key(Table::Accounts, &[]), &[], |_, row| {
        // The read ends here if its caller has gone.
        context.view.spend(0)?;
        let (id, is_full): (String, _) = (decode(row)?, ids.len() > RENDERED_MAX);
        let is_in_range = id.as_bytes() >= start && (!is_full || Some(&id) < ids.last());
        if is_in_range && filter.finds(context, &id, row)? {
            ids.insert(id);
            if is_full {
                ids.pop_last();
            }
        }
        Ok(true)
    })?;
    Ok(ids)
}

/// The search in a list. It must match the stored account and the shown one, so it finds nothing
/// behind a mask.
struct Filter {
    words: Vec<String>,
    kind: Option<String>,
}

impl Filter {
    fn new(query: &AccountsQuery) -> Result<Self, Error> {
        let text = query.q.as_deref().unwrap_or_default();
        if text.len() > SEARCH_BYTES_MAX {
            let message = format!("`q` exceeds the limit of {SEARCH_BYTES_MAX} bytes");
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        let kind = query.kind.as_deref().map(str::trim).filter(|kind| !kind.is_empty());
        let words = text.split_whitespace().map(str::to_lowercase).collect();
        Ok(Self { words, kind: kind.map(str::to_lowercase) })
    }

    fn finds(&self, context: &ReadContext<'_>, id: &str, row: &[u8]) -> Result<bool, Error> {
        if self.words.is_empty() && self.kind.is_none() {
            return Ok(true);
        }
        let row = decode(row)?;
        if !self.has_stored(id, &row) {
            return Ok(false);
        }
        // Before a page is filled, so that its `next` does not tell of hidden matches.
        let is_restricted = context.disclosure.restriction().is_some();
        Ok(!is_restricted || self.has_shown(&record::body(context, None, id, &row, 0)?))
    }

    fn has_stored(&self, id: &str, row: &AccountRow) -> bool {
        let kind = row.traits.get("kind").and_then(|one| one.stated.entry.value.as_str());
        let texts = row.traits.values().filter_map(|one| one.stated.entry.value.as_str());
        self.has(&record::kind(kind), texts.chain([id]))
    }

    fn has_shown(&self, body: &AccountBody) -> bool {
        let texts = body.traits.values().filter_map(|value| value.as_str());
        self.has(&body.kind, texts.chain([body.id.as_str()]))
    }

    fn has<'t>(&self, kind: &str, texts: impl Iterator<Item = &'t str>) -> bool {
        let text = Vec::from_iter(texts).join("\n").to_lowercase();
        self.kind.as_ref().is_none_or(|wanted| wanted == kind)
            && self.words.iter().all(|word| text.contains(word))
    }
}
