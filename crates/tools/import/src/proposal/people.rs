//! The columns that say who the customer is.
//!
//! A bare `id` numbers the rows of some system, and is a login only if the user says so.

use std::collections::{HashMap, HashSet};

use super::Planner;
use super::question::Question;
use super::sample::Column;
use crate::mapping::{Kind, Target, WORDS, boolean, is_code};
use crate::tables::is_address;
use crate::values::cells::whole;
use crate::warnings::excerpt;

/// The different values up to which a column can have tiers in place of ids.
const TIERS_MAX: usize = 12;

impl<'a> Planner<'a> {
    pub(super) fn map_people(&mut self) {
        for (index, column) in self.named("customer") {
            self.map_customer(index, column);
        }
        if let Some(login) = self.guessed("userId") {
            self.check_login(login);
        } else if let [(_, id), ..] = self.named("id")[..]
            && self.kind == Kind::Contacts
            && !self.has("userId")
            && self.has_any(Target::is_identifier)
        {
            self.warnings.add(&format!(
                "`{}` is no login, and becomes a trait; if your other data has these ids as \
                 userId, map it to userId",
                id.name
            ));
        }
    }

    /// Takes the identifier from a column that has only its name, such as a card with `Gold`.
    pub(super) fn release_categories(&mut self) {
        for (index, column) in self.sample.columns.iter().enumerate() {
            let is_word =
                |one: &str| one.starts_with(char::is_alphabetic) && boolean(one).is_some();
            let is_category = match self.targets[index].as_deref() {
                _ if self.is_given[index] => false,
                Some("userId") => column.values().all(is_word),
                Some(target) => target.starts_with("id.") && self.has_tiers(column),
                None => false,
            };
            if let Some(value) = column.values().next().filter(|_| is_category) {
                self.warnings.add(&format!(
                    "`{}` has few values, such as `{}`, and identifies nobody",
                    column.name,
                    excerpt(value)
                ));
                self.assign_other(index, column.kind());
            }
        }
    }

    /// Whether a column has few values, which are words or digits, or which customers share.
    fn has_tiers(&self, column: &Column) -> bool {
        let words = column.values().filter(|value| !value.contains(char::is_numeric)).count();
        let is_digit = |value: &str| whole(value).len() == 1;
        let mut owners = ["userId", "traits.email"].into_iter().filter_map(|one| self.column(one));
        let different = column.distinct().len();
        different <= TIERS_MAX
            && (2 * words > column.values().count()
                || different < column.cells.len() && column.values().all(is_digit)
                || owners.any(|owners| is_shared(column, owners)))
    }

    /// Says how contacts become members. It does not guess: members see each other's tickets, and
    /// such a column can also have the customers' own numbers, or one id for all private ones.
    pub(super) fn advise_on_accounts(&self) {
        let named = |is_in: fn(&str) -> bool| {
            let mut columns = self.sample.columns.iter().enumerate().filter(|(index, column)| {
                let is_trait =
                    self.targets[*index].as_ref().is_none_or(|one| one.starts_with("traits."));
                is_trait && !self.is_given[*index] && column.values().next().is_some()
            });
            columns.find_map(|(_, column)| is_in(&column.name).then_some(&column.name))
        };
        let id = named(|name| WORDS.patterns.account_id.is_in(name));
        let Some(id) = id.filter(|_| self.kind == Kind::Contacts && !self.has("groupId")) else {
            return;
        };
        let name = named(|name| WORDS.patterns.account_name.is_in(name));
        let name = name.map(|name| format!(", and `{name}` to account.name")).unwrap_or_default();
        self.warnings.add(&format!(
            "`{id}` becomes a trait; to make the contacts members of accounts, map it to \
             groupId{name}"
        ));
    }

    /// A column such as `Customer` has addresses or names. Its numbers can be of any system.
    fn map_customer(&mut self, index: usize, column: &Column) {
        if column.mostly(is_address) {
            if !self.has("traits.email") {
                self.assign(index, "traits.email");
            }
        } else if column.mostly(|value| value.contains(' ')) && self.has_any(Target::is_identifier)
        {
            self.assign(index, "traits.name");
        }
    }

    pub(super) fn is_name_of_customer(&self, column: &Column) -> bool {
        let is_beside_contact = self.expects("traits.email") || self.expects("traits.phone");
        // Beside a column with the plan, it is not the plan's name.
        let is_of_subscriber = self.expects("properties.plan")
            && self.kind == Kind::Subscriptions
            && column.mostly(|value| value.contains(' '));
        self.kind == Kind::Contacts || is_of_subscriber || is_beside_contact && !self.varies(column)
    }

    fn check_login(&mut self, login: &'a Column) {
        for guest in login.distinct().into_iter().filter(|one| is_guest(one)) {
            self.warnings.add(&format!("`{guest}` in `{}` is a guest, and no login", login.name));
            self.translate(login, guest, "");
        }
        let mut rivals = self.named("userId");
        rivals.retain(|(_, other)| !other.cells.is_empty() && other.cells != login.cells);
        if !rivals.is_empty() {
            rivals.splice(..0, self.index("userId").map(|index| (index, login)));
            let question = Question::new("several columns can be the customer's login");
            self.questions.push(question.or_columns(&rivals, "userId"));
        } else if self.column("traits.email").is_some_and(|emails| is_shared(login, emails)) {
            let reason = format!("the rows of one `{}` have many email addresses", login.name);
            self.questions.push(Question::of_login(reason, &login.key));
        }
    }

    pub(super) fn identifier_question(&self) -> Question {
        let is_candidate = |column: &Column| {
            let is_of_row =
                self.kind == Kind::Contacts && is_code(&column.name) && column.is_unique();
            // `Channel of the customer` has the name of a person, and a few words.
            let has_words = !column.has_ids() && column.distinct().len() < column.cells.len() / 4;
            let is_of_person = WORDS.patterns.person.is_in(&column.name) && !has_words;
            (is_of_row || is_of_person) && column.mostly(|value| !value.contains([' ', '@']))
        };
        // Secrets and mapped columns are not offered.
        let free = self.sample.columns.iter().enumerate().filter(|(index, _)| {
            let target = self.targets[*index].as_deref().and_then(|one| one.parse::<Target>().ok());
            !self.is_given[*index] && target.is_some_and(|target| target.is_free())
        });
        let (addresses, mut logins): (Vec<_>, Vec<_>) =
            free.partition(|(_, column)| column.mostly(is_address));
        // Without a known name, the shape shows the ids. That of an order or a ticket is no login.
        let by_shape = !logins.iter().any(|(_, column)| is_candidate(column));
        logins.retain(|(_, column)| match by_shape {
            true if self.kind == Kind::Contacts => {
                column.has_row_ids() || column.has_ids() && WORDS.patterns.id.is_in(&column.name)
            }
            true => column.has_ids() && self.layouts.known(&column.name).is_none(),
            false => is_candidate(column),
        });
        if logins.is_empty() && addresses.is_empty() {
            return Question::new(format!(
                "an identifier: --map a column of the header in line {} to userId, traits.email, \
                 traits.phone or id.<namespace>, or choose another --header-line",
                self.sample.header_line
            ));
        }
        let question = Question::new(
            "no column is certain to be an identifier of the customer; rows with a userId join \
             the customer who has this login",
        )
        .or_columns(&addresses, "traits.email")
        .or_columns(&logins, "userId");
        match logins.first() {
            Some((_, column)) => question.or_vendor_id(column),
            None => question,
        }
    }
}

fn is_guest(login: &str) -> bool {
    ["0", "0.0", "-1"].contains(&login) || WORDS.guests.has(login)
}

/// Whether the logins have two addresses on average, as the ids of employees or companies do.
fn is_shared(logins: &Column, emails: &Column) -> bool {
    let mut addresses: HashMap<&str, HashSet<String>> = HashMap::new();
    for (line, login) in logins.cells.iter().filter(|(_, login)| !is_guest(login)) {
        if let Some(email) = emails.at(*line) {
            addresses.entry(login).or_default().insert(email.to_lowercase());
        }
    }
    let count: usize = addresses.values().map(HashSet::len).sum();
    count > 2 && count >= 2 * addresses.len()
}
