//! The measured node and its HTTP floor.

use std::path::Path;
use std::time::{Duration, Instant};

use acquaint_bench::{
    Customer, HttpSession, Keys, Loaded, Population, Report, Session, Settings, Talker, Target,
    load, run, run_with,
};
use acquaint_testing::{Server, ServerOptions, TOKEN, WRITE_KEY_SERVER};
use serde_json::Value;
use tokio::task::JoinSet;

use super::backlog::{self, Reading, drained};
use super::counts::Counts;
use super::disk::bytes_below;
use super::floor::FloorServer;
use super::nodes::{self, options};
use crate::harness::contender::{Contender, Sample, reason};
use crate::results::row::NODE;

/// Environment variables that are passed on to the node.
const TEST_VARIABLES: &str = "ACQUAINT_TEST_";
/// The number of responses whose mean length sets the size of a floor's response.
const ANSWERS: usize = 32;

const ONLY_CORE: &str = "[search]\nenabled = false\n[experience]\nenabled = false\n";
const SECOND_WORKSPACE: &str = r#"
[[workspace]]
name = "idle"
secret = "ffeeddccbbaa99887766554433221100ffeeddccbbaa99887766554433221100"
"#;

/// A node with a process and a directory of its own.
pub(crate) struct Node {
    pub(crate) server: Server,
    pub(crate) target: Target,
    /// Whether it keeps a search index and measures.
    derives: bool,
}

impl Node {
    pub(crate) async fn start(program: &Path, cache_bytes: u64) -> Result<Self, String> {
        Self::start_with(program, &options(cache_bytes)).await
    }

    /// A node with a second workspace, which receives no requests.
    pub(crate) async fn start_shared(program: &Path, cache_bytes: u64) -> Result<Self, String> {
        let options = ServerOptions { sections: SECOND_WORKSPACE, ..options(cache_bytes) };
        Self::start_with(program, &options).await
    }

    /// A node without search and measures.
    pub(crate) async fn start_core(program: &Path, cache_bytes: u64) -> Result<Self, String> {
        let options = ServerOptions { sections: ONLY_CORE, ..options(cache_bytes) };
        Ok(Self { derives: false, ..Self::start_with(program, &options).await? })
    }

    pub(crate) async fn start_with(
        program: &Path,
        options: &ServerOptions,
    ) -> Result<Self, String> {
        let mut server = Server::prepare(options);
        use_program(&mut server, program);
        server.try_restart().await?;
        let target = target_of(&[&server]);
        Ok(Self { server, target, derives: true })
    }

    pub(crate) async fn stop(&mut self) -> Result<(), String> {
        let ended = self.server.stop().await;
        if !ended.success() {
            return Err(format!("the node ended with {ended}:\n{}", self.server.log()));
        }
        Ok(())
    }

    /// Restarts the node on the same store.
    pub(crate) async fn restart(&mut self, cache_bytes: u64) -> Result<(), String> {
        self.restart_with(&options(cache_bytes)).await
    }

    /// The same with any options.
    pub(crate) async fn restart_with(&mut self, options: &ServerOptions) -> Result<(), String> {
        self.stop().await?;
        self.server.configure(options);
        self.server.try_restart().await
    }

    /// Loads the population into the store, and waits for search and measures.
    pub(crate) async fn load(&self, population: Population) -> Result<Loaded, String> {
        let loaded = self.send_population(population).await?;
        drained(&self.target).await?;
        Ok(loaded)
    }

    /// The same until the last answer.
    pub(crate) async fn send_population(&self, population: Population) -> Result<Loaded, String> {
        load(&self.target, population).await.map_err(reason)
    }

    /// Reads some contexts, because the first one loads the tokenizer.
    pub(crate) async fn load_tokenizer(&self) -> Result<(), String> {
        self.answer_bytes(&self.customer_lookups("/context")).await.map(drop)
    }

    /// Runs a workload without a warm-up, so that the report counts every operation. None may fail.
    pub(crate) async fn counted(&self, settings: Settings) -> Result<Report, String> {
        let settings = Settings { warm_up: Duration::ZERO, ..settings };
        let report = run(&self.target, &settings).await.map_err(reason)?;
        Sample::from(report.clone()).without_errors()?;
        Ok(report)
    }

    /// A contender whose time has all requests of a workload, and ends when this node is idle.
    pub(crate) fn runs_until_idle(&self, settings: Settings) -> Contender<'_> {
        Contender::new(NODE, move |number| {
            let settings = Settings { run: number, ..settings.clone() };
            async move {
                let (begun, time) = (Instant::now(), settings.time);
                let report = self.counted(settings).await?;
                let took = self.idle(time).await?.at - begun;
                let value = report.items as f64 / took.as_secs_f64();
                Ok(Sample { value, ..Sample::from(report) })
            }
        })
    }

    /// A contender that runs a workload against this node.
    pub(crate) fn runs(&self, settings: Settings) -> Contender<'_> {
        runs(NODE, &self.target, settings)
    }

    pub(crate) async fn counts(&self) -> Result<Counts, String> {
        Counts::of(&self.target).await
    }

    pub(crate) fn bytes_on_disk(&self) -> u64 {
        bytes_below(&self.server.data_dir())
    }

    /// Waits for search, measures and compactions after a load of this length. Returns their end.
    pub(crate) async fn idle(&self, time: Duration) -> Result<Reading, String> {
        if self.derives {
            backlog::caught_up(&self.target).await?;
        }
        backlog::quiet(self.server.pid(), time).await
    }

    /// The linkage of RocksDB in the process: `static`, `shared`, or `unknown` without `/proc`.
    pub(crate) fn rocksdb_linkage(&self) -> &'static str {
        // The program can be a script, so its file does not show the libraries.
        match std::fs::read_to_string(format!("/proc/{}/maps", self.server.pid())) {
            Ok(mappings) if mappings.contains("/librocksdb.so") => "shared",
            Ok(_) => "static",
            Err(_) => "unknown",
        }
    }

    /// The mean length of responses.
    pub(crate) async fn answer_bytes(&self, requests: &[Vec<u8>]) -> Result<usize, String> {
        let mut session = HttpSession::new(self.target.node_of(0));
        let mut bytes = 0;
        for request in requests {
            bytes += session.send(request).await.map_err(reason)?.len();
        }
        Ok(bytes / requests.len().max(1))
    }

    /// Lookups of the first customers.
    pub(crate) fn customer_lookups(&self, rest: &str) -> Vec<Vec<u8>> {
        let one = |number| format!("/v1/profiles/{}{rest}", Customer { number }.key());
        (0..ANSWERS).map(|number| self.target.get(&one(number))).collect()
    }

    /// Lookups of the first customers with nine anchors.
    pub(crate) fn talker_lookups(&self) -> Vec<Vec<u8>> {
        let one = |number| format!("/v1/profiles/{}", Talker { number }.key());
        (0..ANSWERS).map(|number| self.target.get(&one(number))).collect()
    }
}

/// Three nodes of a program with these options, and with a population.
pub(crate) async fn loaded_cluster(
    program: &Path,
    options: &ServerOptions,
    profiles: usize,
) -> Result<([Server; 3], Target), String> {
    cluster_of(program, options, Population { profiles, ..Population::EMPTY }).await
}

/// The same with any population.
pub(crate) async fn cluster_of(
    program: &Path,
    options: &ServerOptions,
    population: Population,
) -> Result<([Server; 3], Target), String> {
    let adjust = |server: &mut Server| {
        use_program(server, program);
        server.configure(options);
    };
    let servers = nodes::three_with(adjust).await;
    let target = target_of(&servers.each_ref());
    load(&target, population).await.map_err(reason)?;
    drained(&target).await?;
    Ok((servers, target))
}

/// Sends each list of operations on its session, and returns the sessions.
pub(crate) async fn call_all<S: Session>(
    shares: impl IntoIterator<Item = (S, Vec<S::Operation>)>,
) -> Result<Vec<S>, String> {
    let mut connections = JoinSet::new();
    for (mut session, operations) in shares {
        connections.spawn(async move {
            for operation in &operations {
                session.call(operation).await.map_err(reason)?;
            }
            Ok(session)
        });
    }
    connections.join_all().await.into_iter().collect()
}

/// The test switches of this process, for the node.
pub(crate) fn test_environment() -> Vec<(String, String)> {
    std::env::vars().filter(|(name, _)| name.starts_with(TEST_VARIABLES)).collect()
}

/// Makes a server run this program, with the test switches of this process.
fn use_program(server: &mut Server, program: &Path) {
    server.set_program(program.to_owned());
    server.set_environment(test_environment());
}

pub(crate) fn target_of(servers: &[&Server]) -> Target {
    let nodes = servers.iter().map(|server| server.address()).collect();
    Target::new(nodes, Some(TOKEN.into()), Some(WRITE_KEY_SERVER.into()))
}

/// A size in the status of a process, such as `VmRSS`. `None` without `/proc`.
pub(crate) fn memory_bytes(pid: u32, name: &str) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status.lines().find(|line| line.starts_with(name))?;
    Some(line.split_whitespace().nth(1)?.parse::<u64>().ok()? << 10)
}

/// A contender that runs a workload.
pub(crate) fn runs<'a>(name: &str, target: &'a Target, settings: Settings) -> Contender<'a> {
    Contender::new(name, move |number| {
        let settings = Settings { run: number, ..settings.clone() };
        async move { turn(target, &settings).await }
    })
}

/// Runs a workload, and waits for search and measures.
pub(crate) async fn turn(target: &Target, settings: &Settings) -> Result<Sample, String> {
    let report = run(target, settings).await.map_err(reason)?;
    drained(target).await?;
    Ok(Sample::from(report))
}

/// The response to a request that must succeed. An empty one is `null`.
pub(crate) async fn send(
    server: &Server,
    method: &str,
    path: &str,
    body: &Value,
) -> Result<Value, String> {
    let failed = |reason: &dyn std::fmt::Display| format!("{method} {path}: {reason}");
    let verb = method.parse().map_err(|_| failed(&"unknown method"))?;
    let request = server.http().request(verb, server.url(path)).bearer_auth(TOKEN).json(body);
    let response = request.send().await.map_err(|error| failed(&error))?;
    let is_success = response.status().is_success();
    let answer: Value = response.json().await.unwrap_or_default();
    if is_success { Ok(answer) } else { Err(failed(&answer)) }
}

/// An axum server that returns constant bytes of the same length for the same requests.
pub(crate) struct Floor {
    _server: FloorServer,
    target: Target,
    profiles: usize,
}

impl Floor {
    pub(crate) fn start(bytes: usize, profiles: usize) -> Self {
        let server = FloorServer::start(bytes);
        Self {
            target: Target::new(vec![server.address], Some(TOKEN.into()), None),
            _server: server,
            profiles,
        }
    }

    pub(crate) fn runs(&self, settings: Settings) -> Contender<'_> {
        Contender::new("constant bytes", move |number| {
            let settings = Settings { run: number, ..settings.clone() };
            async move { self.run(&settings).await.map(Sample::from) }
        })
    }

    pub(crate) async fn run(&self, settings: &Settings) -> Result<Report, String> {
        let keys = Keys {
            customers: self.profiles,
            talkers: settings.connections,
            regulars: self.profiles,
            profile_ids: std::sync::Arc::new(vec!["pf_aaaaaaaaaaaaaaaaaaaaaaaaaa".into()]),
        };
        run_with(&self.target, settings, keys).await.map_err(reason)
    }
}
