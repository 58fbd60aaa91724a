//! The phone numbers and cards that pass between customers, which make identity resolution hard.
//!
//! - The rates are estimates for a shop in the United States, and were set before any scoring.
//! - A customer depends only on earlier ones and on her household, so a larger shop keeps them.
//! - The showcase lives alone, and neither gives nor takes a number.

use crate::calendar::DAYS;
use crate::customer::{Customer, Phone};
use crate::rng::Rng;

/// The share of the households of several people that have a landline.
const LANDLINE_PERCENT: u64 = 25;
/// The share of these households in which all pay with the card of one member.
const FAMILY_CARD_PERCENT: u64 = 30;
/// The share of the mobile numbers that are given up during the year, and go to a stranger.
const GIVEN_UP_PERCENT: u64 = 5;
/// The days for which a carrier keeps a number unused.
const AGING_DAYS: (u64, u64) = (45, 90);
/// The share of the customers for whom somebody else makes some of the calls.
const HELPED_PERCENT: u64 = 10;

/// Gives the customers landlines, family cards, recycled numbers and helpers.
pub(crate) fn share(customers: &mut [Customer], seed: u64) {
    let [_showcase, others @ ..] = customers else { return };
    for members in others.chunk_by_mut(|one, next| one.household == next.household) {
        if members.len() > 1 {
            let mut rng = Rng::new(seed, "family", members[0].household);
            if rng.percent(LANDLINE_PERCENT) {
                share_landline(members);
            }
            if rng.percent(FAMILY_CARD_PERCENT) {
                share_card(members);
            }
        }
    }
    recycle_numbers(others, seed);
    assign_helpers(others, seed);
}

/// The number of one member becomes the landline, so that no further fictional number is needed.
fn share_landline(members: &mut [Customer]) {
    let take = |member: &mut Customer| member.phone.take_if(|phone| phone.is_permanent());
    let landline = members.iter_mut().find_map(take).map(|phone| phone.digits);
    for member in members {
        member.landline.clone_from(&landline);
    }
}

/// The first member with a card keeps it, and the others use it in place of their own.
fn share_card(members: &mut [Customer]) {
    let Some(holder) = members.iter().position(|member| member.loyalty_id.is_some()) else {
        return;
    };
    let card = members[holder].loyalty_id.clone();
    for (_, member) in members.iter_mut().enumerate().filter(|(index, _)| *index != holder) {
        member.loyalty_id = None;
        member.family_card.clone_from(&card);
    }
}

/// A number that is given up goes to the next customer of another household who has none.
fn recycle_numbers(customers: &mut [Customer], seed: u64) {
    let mut free: Vec<(u32, Phone)> = Vec::new();
    for customer in customers {
        let mut rng = Rng::new(seed, "recycled", customer.number);
        let Some(phone) = &mut customer.phone else {
            let taken = free.iter().position(|(household, _)| *household != customer.household);
            customer.phone = taken.map(|index| free.remove(index).1);
            continue;
        };
        if phone.is_permanent() && rng.percent(GIVEN_UP_PERCENT) {
            phone.to_day = rng.between(40, 180) as u32;
            let from_day = phone.to_day + rng.between(AGING_DAYS.0, AGING_DAYS.1) as u32;
            let next = Phone { digits: phone.digits.clone(), from_day, to_day: DAYS };
            free.push((customer.household, next));
        }
    }
}

/// A helper is the last customer with a mobile number: a partner, or a relative who lives
/// elsewhere.
fn assign_helpers(customers: &mut [Customer], seed: u64) {
    let mut helper: Option<String> = None;
    for customer in customers {
        if Rng::new(seed, "helped", customer.number).percent(HELPED_PERCENT) {
            customer.helper_phone.clone_from(&helper);
        }
        if let Some(phone) = customer.phone.as_ref().filter(|phone| phone.is_permanent()) {
            helper = Some(phone.digits.clone());
        }
    }
}
