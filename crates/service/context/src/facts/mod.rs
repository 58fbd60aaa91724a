//! The facts of a profile, each a line of a card.

mod accounts;
mod contacts;
mod customer;
mod events;
mod fact;
mod feelings;
mod line;
mod matters;
mod measures;
mod opt_outs;
mod orders;
mod passages;
mod statements;
mod subscriptions;
mod words;

use acquaint_api::profiles::ProfileBody;

use crate::calendar::Calendar;

pub(crate) use accounts::open_matters as open_matters_of_others;
pub use customer::claims_text;
pub use customer::name;
pub(crate) use customer::{claimants, claims, today};
pub(crate) use fact::{Fact, Found, Origin, Rank};
pub(crate) use orders::{PRODUCTS_MAX, named as order_fact};
pub(crate) use passages::{change_text as change_line, passage_fact};
use words::named_channel;
pub(crate) use words::{counted, trait_value, value_text, words_of};

/// The facts of a customer with a few orders and conversations.
const USUAL_FACTS: usize = 32;

/// All facts of a profile that was read with `verbose` and its story.
pub(crate) fn facts(profile: &ProfileBody, calendar: &Calendar) -> Vec<Fact> {
    // A fact is large, so each growth of the list would copy much.
    let mut facts = Vec::with_capacity(USUAL_FACTS);
    customer::add(profile, calendar, &mut facts);
    accounts::add(profile, calendar, &mut facts);
    statements::add(profile, calendar, &mut facts);
    feelings::add(profile, calendar, &mut facts);
    facts.extend(measures::fact(profile));
    facts.extend(measures::computed(profile));
    if let Some(story) = &profile.story {
        opt_outs::add(story, &mut facts);
        let ticket = contacts::last_ticket(story);
        matters::add(&story.matters, ticket, calendar, &mut facts);
        subscriptions::add(&story.subscriptions, calendar, &mut facts);
        orders::add(&story.orders, calendar, &mut facts);
        contacts::add(&story.conversations, ticket.is_none(), calendar, &mut facts);
        events::add(profile, &story.events, calendar, &mut facts);
    }
    facts
}
