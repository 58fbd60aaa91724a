//! The customers and their identifiers.

use crate::calendar::DAYS;
use crate::catalog::{PRODUCTS, STORES};
use crate::names::Names;
use crate::options::Options;
use crate::rng::Rng;
use crate::showcase::Showcase;
use crate::{names, spelling};

/// The share of the households of several people that use one address.
const FAMILY_EMAIL_PERCENT: u64 = 10;
/// One of so many customers gets the former phone number of another one.
const RECYCLED_ONE_IN: u32 = 40;
/// The last day of a recycled number with its first owner, and its first day with the next one.
const RECYCLED_DAYS: (u32, u32) = (150, 190);

pub(crate) struct Customer {
    pub(crate) number: u32,
    pub(crate) household: u32,
    pub(crate) first: String,
    pub(crate) last: String,
    pub(crate) birth_date: Option<String>,
    pub(crate) user_id: Option<String>,
    pub(crate) email: String,
    /// The later address, with its first day.
    pub(crate) new_email: Option<(u32, String)>,
    pub(crate) phone: Option<Phone>,
    /// The number that the household shares.
    pub(crate) landline: Option<String>,
    /// The number of another customer, who makes some calls for this one.
    pub(crate) helper_phone: Option<String>,
    pub(crate) loyalty_id: Option<String>,
    /// The card of another member of the household, with which this one pays.
    pub(crate) family_card: Option<String>,
    pub(crate) social: Option<String>,
    /// The cookies with their first days, in order.
    pub(crate) browsers: Vec<(u32, String)>,
    pub(crate) app: Option<App>,
    /// The tablet that the household shares.
    pub(crate) tablet: Option<Tablet>,
    pub(crate) store: &'static str,
    pub(crate) euro: bool,
    /// The mean sentiment, from -60 to 80, in hundredths.
    pub(crate) mood: i64,
    pub(crate) favourite: &'static str,
}

pub(crate) struct Phone {
    pub(crate) digits: String,
    pub(crate) from_day: u32,
    pub(crate) to_day: u32,
}

impl Phone {
    /// Whether its customer has it all year.
    pub(crate) fn is_permanent(&self) -> bool {
        self.from_day == 0 && self.to_day == DAYS
    }
}

pub(crate) struct App {
    pub(crate) device_id: String,
    pub(crate) advertising_id: Option<String>,
    pub(crate) anonymous_id: String,
}

#[derive(Clone)]
pub(crate) struct Tablet {
    pub(crate) device_id: String,
    pub(crate) anonymous_id: String,
}

impl Customer {
    /// Whether this is the customer of the demo, which shares no identifier.
    pub(crate) fn is_showcase(&self) -> bool {
        self.number == 0
    }

    pub(crate) fn email_on(&self, day: u32) -> &str {
        match &self.new_email {
            Some((from, email)) if day >= *from => email,
            _ => &self.email,
        }
    }

    /// The mobile number, or else the landline.
    pub(crate) fn phone_on(&self, day: u32) -> Option<&str> {
        let mobile = self.phone.as_ref().filter(|one| (one.from_day..one.to_day).contains(&day));
        mobile.map(|phone| phone.digits.as_str()).or(self.landline.as_deref())
    }

    pub(crate) fn browser_on(&self, day: u32) -> &str {
        let current = self.browsers.iter().rev().find(|(from, _)| day >= *from);
        current.map_or(self.browsers[0].1.as_str(), |(_, cookie)| cookie)
    }

    pub(crate) fn currency(&self) -> &'static str {
        if self.euro { "EUR" } else { "USD" }
    }
}

struct Household {
    number: u32,
    last: String,
    members: u64,
    tablet: Option<Tablet>,
    /// The address that all members use.
    email: Option<String>,
}

impl Household {
    fn new(seed: u64, number: u32, kind: Names) -> Self {
        let mut rng = Rng::new(seed, "household", number);
        let members = rng.pick(&[1, 1, 1, 2, 2, 3, 4]);
        let tablet = Tablet { device_id: format!("tab-{}", rng.uuid()), anonymous_id: rng.uuid() };
        let last = kind.family(&mut rng, number);
        let is_family = members > 1 && number > 0;
        let tablet = (is_family && rng.percent(60)).then_some(tablet);
        let email = names::family_email(&mut rng, &last, number);
        Self {
            number,
            members: if number == 0 { 1 } else { members },
            tablet,
            email: (is_family && rng.percent(FAMILY_EMAIL_PERCENT)).then_some(email),
            last,
        }
    }
}

pub(crate) struct Population {
    pub(crate) customers: Vec<Customer>,
    seed: u64,
}

impl Population {
    pub(crate) fn new(options: &Options, kind: Names) -> Self {
        let mut customers = Vec::with_capacity(options.customers as usize);
        let mut household = Household::new(options.seed, 0, kind);
        let mut members = 0;
        for number in 0..options.customers {
            if members == household.members {
                household = Household::new(options.seed, household.number + 1, kind);
                members = 0;
            }
            members += 1;
            customers.push(customer(options.seed, number, &household, kind));
        }
        Self { customers, seed: options.seed }
    }

    /// The number of interactions of each customer. A few have many, and the sum is exact.
    pub(crate) fn budgets(&self, interactions: u32, showcase_weight: u64) -> Vec<u32> {
        let weights: Vec<u64> = self
            .customers
            .iter()
            .map(|customer| match customer.number {
                0 => showcase_weight,
                number => {
                    let mut rng = Rng::new(self.seed, "budget", number);
                    let low = rng.between(5, 100);
                    low * rng.between(1, 4)
                }
            })
            .collect();
        let total: u64 = weights.iter().sum();
        let spare = u64::from(interactions) - weights.len() as u64;
        let mut given = 0;
        let mut before = 0;
        weights
            .iter()
            .map(|weight| {
                before += weight;
                let upto = spare * before / total;
                let share = upto - given;
                given = upto;
                1 + share as u32
            })
            .collect()
    }

    pub(crate) fn showcase(&self) -> Showcase {
        let customer = &self.customers[0];
        let user_id = customer.user_id.iter().map(|id| format!("user_id:{id}"));
        let email = format!("email:{}", customer.email.to_uppercase());
        let phone = customer.phone.iter().map(|phone| {
            let (area, rest) = phone.digits.split_at(3);
            let (exchange, line) = rest.split_at(3);
            format!("phone:+1 ({area}) {exchange} {line}")
        });
        let loyalty = customer.loyalty_id.iter().map(|id| format!("loyalty_id:{id}"));
        Showcase {
            name: format!("{} {}", customer.first, customer.last),
            keys: user_id.chain([email]).chain(phone).chain(loyalty).collect(),
        }
    }
}

fn customer(seed: u64, number: u32, household: &Household, kind: Names) -> Customer {
    let mut rng = Rng::new(seed, "customer", number);
    let rng = &mut rng;
    let showcase = number == 0;
    let first = kind.first(rng);
    let last = household.last.clone();
    let email = names::email(rng, &first, &last, number);
    let user_id = format!("u-{:06}-{:04x}", number + 1, rng.below(0x1_0000));
    let loyalty_id = format!("FH{:08}", 10_000_000 + u64::from(number) * 7);
    let moved = names::email(rng, &last, &first, number);
    let move_day = rng.between(60, 280) as u32;
    Customer {
        number,
        household: household.number,
        birth_date: rng.percent(40).then(|| birth_date(rng)),
        user_id: (showcase || rng.percent(85)).then_some(user_id),
        new_email: (!showcase && rng.percent(8)).then_some((move_day, moved)),
        phone: phone(rng, number),
        landline: None,
        helper_phone: None,
        loyalty_id: (showcase || rng.percent(55)).then_some(loyalty_id),
        family_card: None,
        social: (showcase || rng.percent(15)).then(|| names::social_handle(rng, &first, number)),
        browsers: browsers(rng),
        app: (showcase || rng.percent(40)).then(|| App {
            device_id: format!("dev-{}", rng.uuid()),
            advertising_id: rng.percent(60).then(|| rng.uuid()),
            anonymous_id: rng.uuid(),
        }),
        tablet: household.tablet.clone(),
        store: rng.pick(&STORES),
        euro: household.number % 3 == 1,
        mood: rng.between(0, 140) as i64 - 60,
        favourite: PRODUCTS[rng.below(PRODUCTS.len() as u64) as usize].category,
        first,
        last,
        email: household.email.clone().unwrap_or(email),
    }
}

fn birth_date(rng: &mut Rng) -> String {
    format!("{}-{:02}-{:02}", rng.between(1948, 2006), rng.between(1, 12), rng.between(1, 28))
}

/// A permanent number, one that is given up, or the one that the previous customer gave up.
fn phone(rng: &mut Rng, number: u32) -> Option<Phone> {
    let (given_up, taken_over) = RECYCLED_DAYS;
    let (index, from_day, to_day) = match number % RECYCLED_ONE_IN {
        7 => (number, 0, given_up),
        8 => (number - 1, taken_over, DAYS),
        _ if number == 0 || rng.percent(75) => (number, 0, DAYS),
        _ => return None,
    };
    Some(Phone { digits: spelling::phone_digits(index), from_day, to_day })
}

fn browsers(rng: &mut Rng) -> Vec<(u32, String)> {
    let mut browsers = vec![(0, rng.uuid())];
    let mut day = rng.between(60, 200) as u32;
    while day < DAYS {
        browsers.push((day, rng.uuid()));
        day += rng.between(60, 200) as u32;
    }
    browsers
}
