//! Every surface has the same totals and states, whatever happens to the messages.
//!
//! The expected figures come from the stored messages alone. Steps name their customer or only
//! their order or ticket, and arrive in any order. The rating of a ticket can be replaced.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use acquaint_api::changes::{ChangeCursor, ChangeKind, ChangesQuery};
use acquaint_api::context::ContextQuery;
use acquaint_api::imports::ImportRun;
use acquaint_api::search::SearchRequest;
use acquaint_api::{ProfileQuery, Service, ServiceError, TimelineQuery};
use acquaint_ingest::IngestOptions;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

use super::{AT, HOUR, Shop, event, identify, now, typed};
use crate::support::{caller, export, try_ingest};

const USERS: [&str; 3] = ["ada", "bob", "cleo"];
const DAY: i64 = 24 * HOUR;
/// The amount of each order, and of each refund.
const PRICE: i64 = 40;
const REFUND: i64 = 10;
const RATED: &str = "Survey Answered";

/// The figures of a customer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Totals {
    orders: i64,
    revenue: i64,
    refunded: i64,
    /// The ratings that count, and the sum of their scores.
    ratings: (i64, i64),
}

impl Totals {
    fn of_profile(profile: &Value) -> Self {
        let money = &profile["orders"]["EUR"];
        let rated = &profile["surveys"]["csat"];
        Self {
            ratings: ratings(&rated["count"], &rated["mean"]),
            orders: whole(&money["orders"]),
            revenue: whole(&money["revenue"]),
            refunded: whole(&money["refunded"]),
        }
    }

    fn of_story(story: &Value) -> Self {
        let mut sum = Self::default();
        for order in list(&story["orders"]).filter(|order| order["state"] != "cancelled") {
            sum.orders += i64::from(order["counted"] == true);
            sum.revenue += whole(&order["amount"]);
            sum.refunded += whole(&order["refunded"]);
        }
        sum
    }

    fn net(self) -> i64 {
        self.revenue - self.refunded
    }
}

/// The figures of a customer according to the stored messages.
#[derive(Default)]
struct Expected {
    totals: Totals,
    open_tickets: usize,
    has_solved_ticket: bool,
    /// The time and the score of the last rating.
    last_rating: Option<(String, i64)>,
    message_ids: BTreeSet<String>,
}

/// A number or an amount without cents. A missing one is 0.
fn whole(value: &Value) -> i64 {
    let amount = value.as_str().map(|text| text.parse::<f64>().unwrap());
    amount.or(value.as_f64()).unwrap_or_default() as i64
}

/// The number of ratings and their sum, from this number and their mean.
fn ratings(count: &Value, mean: &Value) -> (i64, i64) {
    let sum = mean.as_f64().unwrap_or_default() * count.as_f64().unwrap_or_default();
    (whole(count), sum.round() as i64)
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn text(value: &Value) -> String {
    value.as_str().unwrap().to_owned()
}

fn compare<T: PartialEq + std::fmt::Debug>(
    what: &str,
    found: T,
    expected: T,
) -> Result<(), String> {
    if found == expected { Ok(()) } else { Err(format!("{what}: {found:?}, not {expected:?}")) }
}

/// The messages of twelve orders and four tickets, in a random order.
fn messages(rng: &mut StdRng) -> Vec<Value> {
    let mut all = Vec::new();
    for number in 0..16 {
        let user = *USERS.choose(rng).unwrap();
        let mut time = now() - rng.random_range(10..30) * DAY + number;
        let order = |total: i64| json!({"order_id": number, "total": total, "currency": "EUR"});
        let steps = if number < 12 {
            vec![
                ("Order Completed", order(PRICE), 1.0),
                ("Order Refunded", order(REFUND), 0.6),
                ("Refund Failed", order(REFUND), 0.3),
                ("Order Cancelled", json!({"order_id": number}), 0.25),
            ]
        } else {
            let ticket = json!({"ticket_id": number});
            let rating =
                |score: i64| json!({"ticket_id": number, "survey": "csat", "score": score});
            vec![
                ("Ticket Opened", ticket.clone(), 1.0),
                ("Ticket Solved", ticket, 0.6),
                (RATED, rating(rng.random_range(1..=2)), 0.9),
                (RATED, rating(rng.random_range(3..=5)), 0.7),
            ]
        };
        for (place, (name, properties, chance)) in steps.into_iter().enumerate() {
            time += 2 * DAY;
            let mut message = event(user, name, time, properties);
            message["messageId"] = format!("m-{number}-{place}").into();
            // A failure alone gives its customer no order, so it always comes by the id here.
            if name == "Refund Failed" || place > 0 && name != RATED && rng.random_bool(0.6) {
                message.as_object_mut().unwrap().remove("userId");
            }
            all.extend(rng.random_bool(chance).then_some(message));
        }
    }
    all.shuffle(rng);
    all
}

/// The customers by their profile ids, from the messages in the lines of an export.
fn expected(lines: &[Value]) -> BTreeMap<String, Expected> {
    let mut things: BTreeMap<i64, Vec<&Value>> = BTreeMap::new();
    for message in lines.iter().map(|line| &line["interaction"]) {
        let properties = &message["properties"];
        if let Some(number) = properties["order_id"].as_i64().or(properties["ticket_id"].as_i64()) {
            things.entry(number).or_default().push(message);
        }
    }
    let ids = lines.iter().filter_map(|line| line["profile"]["id"].as_str());
    let mut customers = BTreeMap::from_iter(ids.map(|id| (id.to_owned(), Expected::default())));
    for steps in things.values_mut() {
        // A rating names its customer, and gives them no step of its ticket.
        let ratings = Vec::from_iter(steps.extract_if(.., |one| one["event"] == RATED));
        if let Some(last) = ratings.iter().max_by_key(|one| text(&one["time"])) {
            let customer = customers.get_mut(&text(&last["profileId"])).unwrap();
            let score = whole(&last["properties"]["score"]);
            customer.totals.ratings.0 += 1;
            customer.totals.ratings.1 += score;
            let rating = Some((text(&last["time"]), score));
            customer.last_rating = customer.last_rating.take().max(rating);
            customer.message_ids.extend(ratings.iter().map(|one| text(&one["messageId"])));
        }
        let names_user = |one: &&&Value| text(&one["identifiers"][0]).starts_with("user_id:");
        let Some(own) = steps.iter().find(names_user) else { continue };
        let customer = customers.get_mut(&text(&own["profileId"])).unwrap();
        let has = |name: &str| steps.iter().any(|one| one["event"] == name);
        if has("Order Completed") && !has("Order Cancelled") {
            customer.totals.orders += 1;
            customer.totals.revenue += PRICE;
        }
        if has("Order Refunded") && !has("Refund Failed") && !has("Order Cancelled") {
            customer.totals.refunded += REFUND;
        }
        customer.open_tickets += usize::from(has("Ticket Opened") && !has("Ticket Solved"));
        customer.has_solved_ticket |= has("Ticket Solved");
        customer.message_ids.extend(steps.iter().map(|one| text(&one["messageId"])));
    }
    customers
}

/// The totals in another system, which reads a customer only when the feed names it.
struct Follower {
    cursor: ChangeCursor,
    totals: BTreeMap<String, Totals>,
}

impl Follower {
    async fn follow(&mut self, shop: &Shop, customers: &[String]) {
        loop {
            let query = ChangesQuery { cursor: Some(self.cursor.clone()), ..Default::default() };
            let page = shop.service.changes(&query).await.unwrap();
            for change in &page.changes {
                self.totals.retain(|id, _| !change.old.contains(id));
                let is_everything = change.kind == ChangeKind::Everything;
                for id in if is_everything { customers } else { &change.new[..] } {
                    let Ok(profile) = shop.service.profile(id, &Default::default()).await else {
                        continue;
                    };
                    self.totals.insert(id.clone(), Totals::of_profile(&json!(profile)));
                }
            }
            self.cursor = page.cursor;
            if !page.more {
                return;
            }
        }
    }
}

/// Compares the surfaces that show one customer.
async fn check_customer(shop: &Shop, id: &str, expected: &Expected) -> Result<(), String> {
    let (service, totals) = (&shop.service, expected.totals);
    let failed = |error: ServiceError| format!("{error:?}");
    let plain = json!(service.profile(id, &Default::default()).await.map_err(failed)?);
    compare("profile", Totals::of_profile(&plain), totals)?;

    let fields = vec!["story".to_owned(), "measures".to_owned()];
    let query = ProfileQuery { fields, ..Default::default() };
    let profile = json!(service.profile(id, &query).await.map_err(failed)?);
    let of_orders = Totals { ratings: (0, 0), ..totals };
    compare("story", Totals::of_story(&profile["story"]), of_orders)?;
    let open = list(&profile["story"]["matters"]).filter(|matter| matter["state"] != "closed");
    compare("open tickets", open.count(), expected.open_tickets)?;
    let page = json!(service.orders(id, &Default::default()).await.map_err(failed)?);
    compare("page of orders", Totals::of_story(&page), of_orders)?;
    compare("measure orders", whole(&profile["measures"]["orders"]), totals.orders)?;
    compare("measure clv", whole(&profile["measures"]["clv"][0]["historic"]), totals.net())?;

    let last = expected.last_rating.as_ref().map_or(0, |(_, score)| *score);
    compare("last rating", whole(&plain["surveys"]["csat"]["last"]), last)?;
    compare("measure csat", whole(&profile["measures"]["csat"]["score"]), last)?;

    let query = TimelineQuery { limit: Some(100), ..Default::default() };
    let timeline = service.timeline(id, &query).await.map_err(failed)?.interactions;
    let tracked = timeline.into_iter().filter(|one| one.event.is_some());
    compare(
        "timeline",
        &BTreeSet::from_iter(tracked.map(|one| one.message_id)),
        &expected.message_ids,
    )?;

    let query = ContextQuery { budget: Some(8_000), ..Default::default() };
    let context = acquaint_context::context(service, id, &query, jiff::Timestamp::now()).await;
    let context = context.map_err(failed)?.text.unwrap_or_default();
    let mut wanted = Vec::new();
    wanted.extend((totals.orders > 0).then(|| format!(", {}.00 EUR", totals.revenue)));
    wanted.extend((totals.refunded > 0).then(|| format!(", {}.00 EUR", totals.refunded)));
    wanted.extend((totals.ratings.0 > 1).then(|| format!(" of {} answers", totals.ratings.0)));
    compare(&context, wanted.iter().all(|figure| context.contains(figure.as_str())), true)
}

/// Compares the surfaces that show all customers.
async fn check_population(shop: &Shop, all: &BTreeMap<String, Expected>) -> Result<(), String> {
    let those = |holds: fn(&Expected) -> bool| {
        BTreeSet::from_iter(all.iter().filter(|(_, one)| holds(one)).map(|(id, _)| id.clone()))
    };
    compare("valuable", shop.members("valuable").await, those(|one| one.totals.net() >= 70))?;
    compare("helped", shop.members("helped").await, those(|one| one.has_solved_ticket))?;
    compare("raters", shop.members("raters").await, those(|one| one.totals.ratings.0 >= 2))?;

    let request = SearchRequest { query: "orders:>=1".to_owned(), ..Default::default() };
    let found = shop.service.search(&request, AT).await.unwrap().customers.into_iter();
    let found = BTreeMap::from_iter(found.map(|one| (one.id, whole(&json!(one.revenue)))));
    let buyers = all.iter().filter(|(_, one)| one.totals.orders > 0);
    let revenues = buyers.map(|(id, one)| (id.clone(), one.totals.revenue));
    compare("search", found, revenues.collect())?;

    let sum = |figure: fn(Totals) -> i64| all.values().map(|one| figure(one.totals)).sum::<i64>();
    for (name, expected) in [
        ("orders", sum(|one| one.orders)),
        ("revenue", sum(|one| one.revenue)),
        ("revenue.net", sum(Totals::net)),
    ] {
        let measure = shop.service.measure(name, &typed(json!({"within": "90d"})), AT).await;
        compare(name, whole(&json!(measure.unwrap().value)), expected)?;
    }
    let mean = shop.service.measure("csat.mean", &typed(json!({"within": "90d"})), AT).await;
    let mean = json!(mean.unwrap());
    let expected = (sum(|one| one.ratings.0), sum(|one| one.ratings.1));
    compare("csat.mean", ratings(&mean["n"], &mean["value"]), expected)
}

async fn check_once(shop: &Shop, follower: &mut Follower) -> Result<(), String> {
    shop.settle().await;
    let export = export(&shop.node).await;
    let lines = export.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let lines = Vec::from_iter(lines);
    let all = expected(&lines);
    follower.follow(shop, &Vec::from_iter(all.keys().cloned())).await;
    for profile in lines.iter().filter_map(|line| line.get("profile")) {
        let id = text(&profile["id"]);
        let expected = &all[&id];
        compare("export", Totals::of_profile(profile), expected.totals)?;
        compare("feed", follower.totals.get(&id), Some(&expected.totals))?;
        Box::pin(check_customer(shop, &id, expected)).await?;
    }
    Box::pin(check_population(shop, &all)).await
}

/// Waits until all surfaces agree. Search, segments and the feed follow in the background.
async fn check(shop: &Shop, follower: &mut Follower, when: &str) {
    let begun = Instant::now();
    while let Err(difference) = Box::pin(check_once(shop, follower)).await {
        assert!(begun.elapsed() < Duration::from_secs(30), "{when}: {difference}");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

async fn expire(shop: &Shop, days: i64) {
    let (lifecycle, caller) = (&shop.node.lifecycle, caller(&shop.node));
    let policy = json!({"interactionsDays": days, "ordersDays": days});
    lifecycle.set_retention(&caller, typed(policy)).await.unwrap();
    while lifecycle.retention(&caller).await.unwrap().sweeping {
        shop.settle().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn all_surfaces_agree_through_merges_undo_retention_and_erasure() {
    for seed in 0..3 {
        let (shop, rng) = (Shop::new().await, &mut StdRng::seed_from_u64(seed));
        shop.put("valuable", json!({"when": {"measure": "clv", "at_least": 70}})).await.unwrap();
        shop.put("helped", json!({"when": {"did": "Ticket Solved"}})).await.unwrap();
        let raters = json!({"when": {"did": RATED, "times": {"at_least": 2}}});
        shop.put("raters", raters).await.unwrap();
        let cursor = shop.service.changes(&ChangesQuery::default()).await.unwrap().cursor;
        let mut follower = Follower { cursor, totals: BTreeMap::new() };
        let messages = messages(rng);
        let mut batches = messages.chunks(messages.len().div_ceil(4));
        let run = ImportRun::random();
        let mut link = String::new();
        let steps =
            ["send", "import", "merge", "send", "unmerge", "undo", "send", "expire", "erase"];
        for (number, step) in steps.into_iter().enumerate() {
            match step {
                "send" => shop.send(batches.next().unwrap()).await,
                "import" => {
                    let options = IngestOptions { import_run: Some(run), ..Default::default() };
                    try_ingest(&shop.node, batches.next().unwrap(), &options).await.unwrap();
                }
                "merge" => {
                    // A fact needs both customers, and a seed may have given one no message yet.
                    shop.send(&USERS.map(|user| identify(user, json!({"plan": "free"})))).await;
                    link = shop.link("ada", USERS[1 + seed as usize % 2]).await.unwrap();
                }
                "unmerge" => shop.service.undo_fact(&link).await.unwrap(),
                "undo" => shop.undo_import(run).await,
                "expire" => expire(&shop, 15).await,
                _ => shop.erase(&[USERS[seed as usize]]).await,
            }
            check(&shop, &mut follower, &format!("seed {seed}, step {number}, {step}")).await;
        }
        shop.node.shutdown().await;
    }
}
