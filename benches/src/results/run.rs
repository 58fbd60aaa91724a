//! The results of one run with their conditions, and their files.

use std::io::Write;
use std::path::Path;

use acquaint_bench::Machine;
use serde::{Deserialize, Serialize};

use super::row::Row;

/// A run of `bench`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Run {
    #[serde(flatten)]
    pub conditions: Conditions,
    pub rows: Vec<Row>,
}

/// The facts on which the rows of a run depend.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Conditions {
    pub date: String,
    pub commit: String,
    pub command: String,
    /// The version of the workloads and of their measurement.
    pub method: u32,
    /// The Cargo profile of the measured program.
    pub cargo_profile: String,
    pub machine: Machine,
    /// The file system and the disk of the stores.
    pub disk: String,
    /// The versions of programs.
    pub versions: Vec<(String, String)>,
    /// Settings of node and peers that affect the speed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<(String, String)>,
    /// Test switches of the node, except paths of the machine.
    pub switches: Vec<(String, String)>,
    pub profiles: usize,
    pub rounds: usize,
    pub seconds: f64,
    /// The total duration.
    pub minutes: f64,
}

impl Run {
    pub fn read(path: &Path) -> Result<Self, String> {
        let failed = |reason: String| format!("cannot read {}: {reason}", path.display());
        let text = std::fs::read_to_string(path).map_err(|error| failed(error.to_string()))?;
        serde_json::from_str(&text).map_err(|error| failed(error.to_string()))
    }

    /// Writes the run as JSON, with the conditions and each row on one line.
    pub fn write(&self, path: &Path) -> Result<(), String> {
        let conditions = json(&self.conditions);
        let members = conditions.strip_suffix('}').expect("a struct is an object");
        let rows: Vec<String> = self.rows.iter().map(json).collect();
        std::fs::write(path, format!("{members},\"rows\":[\n{}\n]}}\n", rows.join(",\n")))
            .map_err(|error| format!("cannot write {}: {error}", path.display()))
    }

    /// Appends the run as one line, without the parts that only a report shows.
    pub fn append(&self, path: &Path) -> Result<(), String> {
        let mut short = self.clone();
        short.conditions.settings.clear();
        let figures = short.rows.iter_mut().flat_map(|row| &mut row.figures);
        for latency in figures.filter_map(|figure| figure.latency.as_mut()) {
            latency.points.clear();
        }
        let file = std::fs::OpenOptions::new().create(true).append(true).open(path);
        file.and_then(|mut file| writeln!(file, "{}", json(&short)))
            .map_err(|error| format!("cannot append to {}: {error}", path.display()))
    }

    /// The row with this id.
    pub fn row(&self, id: &str) -> Option<&Row> {
        self.rows.iter().find(|row| row.id == id)
    }
}

fn json<T: Serialize>(value: &T) -> String {
    serde_json::to_string(value).expect("texts and numbers can be written as JSON")
}
