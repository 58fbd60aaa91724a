//! Runs a workload against nodes.

use std::sync::Arc;

use serde_json::Value;

use crate::client::{HttpOperation, HttpSession, Target};
use crate::driver::{Mirror, Plan, Session, drive};
use crate::error::BenchError;
use crate::population::{Customer, Population};
use crate::results::Report;
use crate::settings::Settings;
use crate::workloads::{Common, Generator, Keys, Workload, talkers_of};

/// Runs a workload to its end.
///
/// # Errors
/// A setting is invalid, the store does not hold the customers, or no node answers. Refusals
/// during the run are counted in the report.
pub async fn run(target: &Target, settings: &Settings) -> Result<Report, BenchError> {
    settings.check()?;
    run_with(target, settings, keys(target, settings).await?).await
}

/// Runs a workload against two stores, which receive each request at the same time. They need the
/// same population and credentials. The report counts an operation once, with the later answer.
///
/// # Errors
/// The same as for [`run()`].
pub async fn run_mirrored(
    [first, second]: [&Target; 2],
    settings: &Settings,
) -> Result<Report, BenchError> {
    settings.check()?;
    let keys = keys(first, settings).await?;
    let pairs = connect(first, settings).await?.into_iter().zip(connect(second, settings).await?);
    run_on(pairs.map(|pair| Mirror(pair.into())).collect(), first, settings, keys).await
}

/// Runs a workload against a server that is not asked for its customers, such as a floor.
///
/// # Errors
/// A setting is invalid, or the server does not answer.
pub async fn run_with(
    target: &Target,
    settings: &Settings,
    keys: Keys,
) -> Result<Report, BenchError> {
    settings.check()?;
    run_on(connect(target, settings).await?, target, settings, keys).await
}

/// Opens the connections of a run, spread over the nodes.
async fn connect(target: &Target, settings: &Settings) -> Result<Vec<HttpSession>, BenchError> {
    let mut sessions = Vec::with_capacity(settings.connections);
    for connection in 0..settings.connections {
        sessions.push(HttpSession::connect(target.node_of(connection)).await?);
    }
    Ok(sessions)
}

/// Runs a workload on open connections.
async fn run_on(
    sessions: Vec<impl Session<Operation = HttpOperation>>,
    target: &Target,
    settings: &Settings,
    keys: Keys,
) -> Result<Report, BenchError> {
    let workload = settings.workload;
    let talkers = keys.talkers;
    let profiles = if workload.needs_regulars() { keys.regulars } else { keys.customers };
    let common = Common {
        workload,
        target: Arc::new(target.clone()),
        keys,
        batch: settings.batch,
        seed: settings.seed,
        run: settings.run,
        connections: settings.connections,
    };
    let mut connections = Vec::new();
    for (connection, session) in sessions.into_iter().enumerate() {
        let mut generator = Generator::new(&common, connection);
        connections.push((session, move || generator.work()));
    }
    let plan = Plan {
        pace: settings.pace,
        warm_up: settings.warm_up,
        time: settings.time,
        wave: match workload.needs_talkers() {
            // The same for all connections: that of the last one, which has the fewest.
            true => talkers_of(talkers, settings.connections, settings.connections - 1),
            false => 0,
        },
    };
    let measured = drive(connections, &plan).await?;
    Ok(Report::new(settings, target.nodes().len(), profiles, &measured))
}

/// The customers of the workload, which have to exist.
async fn keys(target: &Target, settings: &Settings) -> Result<Keys, BenchError> {
    let workload = settings.workload;
    if !workload.needs_customers() && !workload.needs_talkers() && !workload.needs_regulars() {
        return Ok(Keys::default());
    }
    let refused = |reason: String| BenchError::Population { workload: workload.name(), reason };
    let session = &mut HttpSession::connect(target.node_of(0)).await?;
    let found = Population::find(session, target).await?;
    let found = found.ok_or_else(|| refused("the store holds no population".into()))?;
    let customers = settings.profiles.unwrap_or(found.profiles);
    if customers == 0 && workload.needs_customers() {
        return Err(refused("no customers to refer to".into()));
    }
    if customers > found.profiles {
        return Err(refused(format!("the store holds {} profiles of {customers}", found.profiles)));
    }
    if workload.needs_talkers() && found.talkers < settings.connections {
        return Err(refused(format!(
            "{} connections need a customer with nine anchors each, and the store holds {}",
            settings.connections, found.talkers
        )));
    }
    if workload.needs_regulars() && found.regulars < settings.connections {
        return Err(refused(format!(
            "{} connections need a customer with a history each, and the store holds {} \
             (--regulars)",
            settings.connections, found.regulars
        )));
    }
    let Population { talkers, regulars, .. } = found;
    let mut keys = Keys { customers, talkers, regulars, profile_ids: Arc::default() };
    if workload == Workload::LookupProfileId {
        let ids = profile_ids(session, target, keys.hot()).await?;
        keys.profile_ids = Arc::new(ids);
    }
    Ok(keys)
}

/// Profile ids of the first customers.
async fn profile_ids(
    session: &mut HttpSession,
    target: &Target,
    customers: usize,
) -> Result<Vec<String>, BenchError> {
    let keys: Vec<String> = (0..customers).map(|number| Customer { number }.key()).collect();
    let body = session.send(&target.lookup_many(&keys)).await?;
    let answer: Value = serde_json::from_slice(&body).unwrap_or_default();
    let answers = answer["answers"].as_array().cloned().unwrap_or_default();
    let id = |answer: &Value| Some(answer["profile"]["id"].as_str()?.to_owned());
    let ids: Option<Vec<String>> = answers.iter().map(id).collect();
    let ids = ids.filter(|ids| ids.len() == customers);
    ids.ok_or_else(|| BenchError::Population {
        workload: Workload::LookupProfileId.name(),
        reason: "some of the customers are missing".into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn bad_settings_are_refused_before_anything_is_sent() {
        let nobody = std::net::SocketAddr::from(([127, 0, 0, 1], 1));
        let target = Target::new(vec![nobody], None, None);
        let check = |workload, connections, batch| {
            let settings = Settings { connections, batch, ..Settings::new(workload, 1) };
            let target = target.clone();
            async move { run(&target, &settings).await.map_err(|error| error.to_string()) }
        };
        for (workload, connections, batch, expected) in [
            (Workload::LookupHot, 0, 1, "invalid number of connections 0"),
            (Workload::LookupHot, 1, 2, "lookup-hot has no batches"),
            (Workload::IngestNew, 1, 1_001, "invalid batch 1001"),
            (Workload::IngestNew, 1, 1, "cannot connect to 127.0.0.1:1"),
        ] {
            let message = check(workload, connections, batch).await.err().unwrap_or_default();
            assert!(message.starts_with(expected), "{message}");
        }
    }
}
