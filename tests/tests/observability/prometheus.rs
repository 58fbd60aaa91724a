//! A Prometheus with the rules of the project, in which a minute takes two seconds.

use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use acquaint_testing::{Host, Server, repository};
use serde_json::{Value, json};
use tempfile::TempDir;

/// The duration of one minute of the rules.
pub(crate) const MINUTE: Duration = Duration::from_secs(2);

/// The process ends with the test.
pub(crate) struct Prometheus {
    child: Child,
    url: String,
    _directory: TempDir,
}

impl Prometheus {
    pub(crate) async fn start(nodes: &[&Server]) -> Self {
        let directory = tempfile::tempdir().unwrap();
        let targets: Vec<String> = nodes.iter().map(|node| node.address().to_string()).collect();
        let config = json!({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": ["alerts.yml"],
            "scrape_configs": [{"job_name": "acquaint", "static_configs": [{"targets": targets}]}],
        });
        std::fs::write(directory.path().join("prometheus.yml"), config.to_string()).unwrap();
        std::fs::write(directory.path().join("alerts.yml"), fast_rules()).unwrap();
        let address = Host::loopback().address;
        let child = Command::new("prometheus")
            .args(["--config.file=prometheus.yml", "--storage.tsdb.path=data", "--log.level=error"])
            .arg(format!("--web.listen-address={address}"))
            .current_dir(&directory)
            .stdin(Stdio::null())
            .spawn()
            .unwrap();
        let prometheus = Self { child, url: format!("http://{address}"), _directory: directory };
        let begun = Instant::now();
        while !prometheus.try_query("up == 1").is_ok_and(|up| up.len() == nodes.len()) {
            assert!(begun.elapsed() < super::WITHIN, "Prometheus does not scrape the nodes");
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
        prometheus
    }

    /// The series of an expression.
    pub(crate) fn query(&self, expression: &str) -> Vec<Value> {
        self.try_query(expression).unwrap_or_else(|error| panic!("{expression}: {error}"))
    }

    fn try_query(&self, expression: &str) -> Result<Vec<Value>, String> {
        let arguments = ["query", "instant", "--format=json", &self.url, expression];
        let output = Command::new("promtool").args(arguments).output().unwrap();
        serde_json::from_slice(&output.stdout)
            .map_err(|_| String::from_utf8_lossy(&output.stderr).into_owned())
    }
}

impl Drop for Prometheus {
    fn drop(&mut self) {
        // It fails only if the process has ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The rules with shorter ranges and waits. Their thresholds are unchanged.
fn fast_rules() -> String {
    let mut rules =
        std::fs::read_to_string(repository().join("deploy/prometheus/alerts.yml")).unwrap();
    for minutes in 1..60 {
        // An election takes its real time, so an alert that waits must wait longer than that.
        for (start, seconds_min) in [("[", 0), ("for: ", 10)] {
            let seconds = (MINUTE * minutes).as_secs().max(seconds_min);
            rules = rules.replace(&format!("{start}{minutes}m"), &format!("{start}{seconds}s"));
        }
    }
    rules
}
