//! The promises, each as a check of what a user can see.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use acquaint_testing::Server;
use rand::seq::SliceRandom;
use serde_json::Value;

use super::Step;
use super::people::PURPOSE;
use super::run::Run;
use crate::backup::{at, succeeds, until};

/// The longest wait for a trigger.
const WITHIN: Duration = Duration::from_secs(90);

/// The profile of a key, or null if there is none.
pub(super) async fn profile(server: &Server, key: &str) -> Value {
    let (status, body) = server.get(&format!("/v1/profiles/{key}?consistency=strong")).await;
    assert!([200, 404].contains(&status), "{key}: {body}");
    if status == 200 { body } else { Value::Null }
}

/// The logins of a profile.
pub(super) fn logins(profile: &Value) -> BTreeSet<String> {
    let identifiers = profile["identifiers"].as_array().into_iter().flatten();
    let logins = identifiers.filter(|one| one["namespace"] == "user_id");
    logins.map(|one| one["value"].as_str().unwrap().to_owned()).collect()
}

/// A customer as a lookup shows them.
#[derive(Debug, PartialEq)]
struct Customer {
    logins: BTreeSet<String>,
    has_granted: bool,
    is_member: bool,
    interactions: u64,
    orders: u64,
}

impl Customer {
    fn of(profile: &Value) -> Self {
        let mut consents = profile["consents"].as_array().into_iter().flatten();
        Self {
            logins: logins(profile),
            has_granted: consents.any(|one| one["purpose"] == PURPOSE && one["granted"] == true),
            is_member: profile["traits"]["member"] == true,
            interactions: profile["seen"]["interactions"].as_u64().unwrap_or(0),
            orders: profile["orders"]["EUR"]["orders"].as_u64().unwrap_or(0),
        }
    }
}

/// Whether a profile is that of a member who has granted.
pub(super) fn is_in_audience(profile: &Value) -> bool {
    let customer = Customer::of(profile);
    customer.is_member && customer.has_granted
}

/// The state between two steps.
pub(super) struct Observed {
    /// The people who are not erased, by their logins.
    customers: BTreeMap<String, Customer>,
    /// The ids of all transitions so far.
    transitions: BTreeSet<String>,
}

impl Observed {
    pub(super) async fn of(run: &Run) -> Self {
        let mut customers = BTreeMap::new();
        for person in run.people.all.iter().filter(|person| !person.is_erased) {
            let profile = profile(&run.server, &format!("user_id:{}", person.login)).await;
            customers.insert(person.login.clone(), Customer::of(&profile));
        }
        // The delivery of an entry can be later than its step.
        let known = transitions(run).await.into_iter().chain(triggers(run));
        Self { customers, transitions: known.map(|one| one["id"].to_string()).collect() }
    }
}

/// The transitions that the node has recorded for all acknowledged messages.
pub(super) async fn transitions(run: &Run) -> Vec<Value> {
    let path = "/v1/segments/changes?cursor=start&limit=1000&consistency=strong";
    let mut page = Value::Null;
    until(&run.server, "the transitions", async || {
        page = run.server.get(path).await.1;
        page["changes"].is_array()
    })
    .await;
    page["changes"].as_array().unwrap().clone()
}

/// The triggers that the receiver has got, in their order and each once.
pub(super) fn triggers(run: &Run) -> Vec<Value> {
    let messages = run.receiver.recorded().into_iter().map(|request| request.json());
    let lists = messages.filter_map(|message| message["data"]["changes"].as_array().cloned());
    let mut seen = BTreeSet::new();
    lists.flatten().filter(|one| seen.insert(one["id"].to_string())).collect()
}

/// The ids of the received entries that a restore leaves without an exit. The receiver got the
/// first `before_point` triggers before the restore point.
pub(super) async fn lost_entries(run: &Run, before_point: usize) -> Vec<String> {
    let fired = transitions(run).await.into_iter().filter(|one| one["fired"] == true);
    let latest: BTreeMap<_, _> = fired.map(|one| (one["profileId"].to_string(), one)).collect();
    let entries = triggers(run).into_iter().enumerate().filter(|(_, one)| one["kind"] == "entered");
    let lost = entries.filter(|(number, one)| match latest.get(&one["profileId"].to_string()) {
        // An exit is not delivered if it fires while the webhook is disabled.
        Some(known) => known["kind"] != "entered",
        // An entry from before the point must get its exit, even if the node has forgotten it.
        None => *number >= before_point,
    });
    lost.map(|(_, one)| one["id"].to_string()).collect()
}

/// Invariant: the stored messages and facts alone give the profiles, in every order.
pub(super) async fn the_data_decides_the_profiles(run: &mut Run) {
    let export = String::from_utf8(run.server.export_settled().await).unwrap();
    let of_kind = |export: &str, kind: &str| -> Vec<String> {
        let start = format!("{{\"{kind}\"");
        export.lines().filter(|line| line.starts_with(&start)).map(str::to_owned).collect()
    };
    let mut lines = of_kind(&export, "interaction");
    lines.shuffle(&mut run.random);
    lines.extend(of_kind(&export, "fact"));
    let reference = run.empty_node().await;
    let file = reference.dir().join("shuffled.ndjson");
    std::fs::write(&file, lines.join("\n")).unwrap();
    succeeds(at(&reference, &format!("import {}", file.display())));

    let again = String::from_utf8(reference.export_settled().await).unwrap();
    let [own, expected] = [&export, &again].map(|one| BTreeSet::from_iter(of_kind(one, "profile")));
    assert!(!own.is_empty());
    assert_eq!((own.difference(&expected).next(), expected.difference(&own).next()), (None, None));
}

/// Invariant: nothing that was an erased person's own is in an answer.
pub(super) async fn the_erased_stay_erased(run: &Run) {
    let export = String::from_utf8(run.server.export_strong().await).unwrap();
    let facts = run.server.get("/v1/facts").await.1.to_string();
    for person in run.people.all.iter().filter(|person| person.is_erased) {
        let login = &person.login;
        assert_eq!(export.lines().chain([&*facts]).find(|line| line.contains(login)), None);
        assert_eq!(profile(&run.server, &format!("user_id:{login}")).await, Value::Null);
    }
}

/// Law: a figure of the population is the sum of the figures in the profiles.
pub(super) async fn the_figures_add_up(run: &Run) {
    let export = String::from_utf8(run.server.export_settled().await).unwrap();
    let lines = export.lines().map(|line| line.parse::<Value>().unwrap());
    let orders: u64 = lines.map(|line| Customer::of(&line["profile"]).orders).sum();
    until(&run.server, "the orders of all profiles", async || {
        let (_, revenue) = run.server.get("/v1/measures/revenue").await;
        revenue["n"] == orders && revenue["value"] == 5 * orders
    })
    .await;
}

/// Invariant: only a later grant with a certain time lifts a refusal.
pub(super) fn doubt_grants_nothing(run: &Run, now: &Observed) {
    for person in run.people.all.iter().filter(|person| !person.is_erased) {
        let Some(refused) = person.refused else { continue };
        let mut grants = run.people.grants.iter();
        let is_lifted = grants.any(|(home, time)| *home == person.household && *time > refused);
        assert!(is_lifted || !now.customers[&person.login].has_granted, "{person:?}");
    }
}

/// Invariant: maintenance grants nothing, merges nobody, and takes nothing within its period.
pub(super) fn maintenance_is_no_news(step: Step, before: &Observed, after: &Observed) {
    for (login, new) in &after.customers {
        let old = &before.customers[login];
        let change = format!("{step:?} has changed {login} from {old:?} to {new:?}");
        assert!(old.has_granted || !new.has_granted, "{change}");
        assert!(new.logins.is_subset(&old.logins), "{change}");
        assert!(new.logins != old.logins || new.orders == old.orders, "{change}");
        match step {
            Step::Expire | Step::Restore | Step::Replay => {}
            _ => assert_eq!(new, old, "{step:?} has changed {login}"),
        }
    }
}

/// Invariant: maintenance fires no entry.
pub(super) fn no_entry_has_fired(run: &Run, before: &Observed) {
    let mut entries = triggers(run).into_iter().filter(|one| one["kind"] == "entered");
    assert_eq!(entries.find(|one| !before.transitions.contains(&one["id"].to_string())), None);
}

/// Invariant: the receiver's audience has only members who have granted, and lacks none of them
/// unless maintenance has admitted them, or a restore has told the receiver to read them again.
pub(super) async fn the_audience_is_true(run: &Run, now: &Observed) {
    let members = now.customers.values().filter(|one| one.is_member && one.has_granted);
    let expected: BTreeSet<_> = members.map(|one| one.logins.clone()).collect();
    let begun = Instant::now();
    loop {
        let mut entered = BTreeSet::new();
        let is_kept = |one: &Value| !run.lost_entries.contains(&one["id"].to_string());
        for trigger in triggers(run).into_iter().filter(is_kept) {
            let id = trigger["profileId"].as_str().unwrap().to_owned();
            let _ =
                if trigger["kind"] == "entered" { entered.insert(id) } else { entered.remove(&id) };
        }
        let transitions = transitions(run).await;
        let quiet = transitions.iter().filter(|one| one["reason"] == "maintenance");
        let quiet = quiet.map(|one| one["profileId"].as_str().unwrap().to_owned());
        let quiet = quiet.chain(run.restored_audience.clone()).collect();

        let (found, explained) = (customers(run, entered).await, customers(run, quiet).await);
        if found.is_subset(&expected)
            && expected.difference(&found).all(|one| explained.contains(one))
        {
            return;
        }
        if begun.elapsed() > WITHIN {
            for one in triggers(run) {
                println!("received {} {}: {}", one["id"], one["profileId"], one["kind"]);
            }
            for one in transitions {
                let id = one["profileId"].as_str().unwrap();
                let now = logins(&profile(&run.server, id).await);
                println!("{id} {now:?}: {} by {}, {}", one["kind"], one["cause"], one["reason"]);
            }
            panic!("the audience is {found:?} instead of {expected:?}");
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// The present logins of each of these profile ids. An erased customer has none.
async fn customers(run: &Run, ids: BTreeSet<String>) -> BTreeSet<BTreeSet<String>> {
    let mut customers = BTreeSet::new();
    for id in ids {
        customers.insert(logins(&profile(&run.server, &id).await));
    }
    customers
}
