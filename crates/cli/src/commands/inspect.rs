//! `acquaint inspect`: the keys and values of a store in readable form.
//!
//! - The store is opened read-only and may belong to a running node; nothing is repaired or
//!   written.

use std::ops::ControlFlow;
use std::path::PathBuf;

use acquaint_storage::{Family, Key, StateMeta, Store, StoreOptions, describe};
use anyhow::Context;
use clap::{Args, ValueEnum};

use crate::config_source::ConfigSource;
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{self, grouped, printable};

/// The arguments of an inspection.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    source: ConfigSource,
    /// Directory of the store; overrides the key `data_dir`
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Only keys of this column family
    #[arg(long, value_enum)]
    family: Option<FamilyName>,
    /// Only keys with this prefix, in hexadecimal
    #[arg(long, value_name = "HEX", default_value = "")]
    prefix: String,
    /// Only keys whose readable form contains this text
    #[arg(long, value_name = "TEXT", default_value = "")]
    contains: String,
    /// Maximum number of rows per column family
    #[arg(long, default_value_t = 100, value_name = "NUMBER")]
    limit: u64,
    /// Count the rows instead of printing them
    #[arg(long)]
    count: bool,
    /// Only count the records in which RocksDB holds the rows
    #[arg(long, conflicts_with_all = ["family", "prefix", "contains", "count"])]
    records: bool,
    /// Print one JSON object per row
    #[arg(long)]
    json: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum FamilyName {
    Data,
    Log,
    Meta,
}

impl From<FamilyName> for Family {
    fn from(name: FamilyName) -> Self {
        match name {
            FamilyName::Data => Self::Data,
            FamilyName::Log => Self::Log,
            FamilyName::Meta => Self::Meta,
        }
    }
}

pub(crate) fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let data_dir = match &arguments.data_dir {
        Some(path) => path.clone(),
        None => arguments.source.layers(Vec::new()).load()?.0.data_dir,
    };
    let prefix =
        data_encoding::HEXLOWER_PERMISSIVE.decode(arguments.prefix.as_bytes()).map_err(|_| {
            InvalidArguments(format!(
                "invalid --prefix `{}`: expected hexadecimal digits",
                arguments.prefix
            ))
        })?;
    acquaint_migrate::check_converted(&data_dir)?;
    let store = Store::open(&StoreOptions::new(&data_dir).read_only())
        .with_context(|| format!("cannot open the store in {}", data_dir.display()))?;
    warn_of_absent_groups(&store);
    if arguments.records {
        terminal::print(&format!("{}\n", store.count_records()?))?;
        return Ok(Exit::Success);
    }
    let families = match arguments.family {
        Some(family) => vec![family.into()],
        None => Family::ALL.to_vec(),
    };
    for family in families {
        rows(&store, family, &prefix, &arguments)?;
    }
    Ok(Exit::Success)
}

/// A damaged store gets no warning, so that it can still be inspected.
fn warn_of_absent_groups(store: &Store) {
    let Ok(Some(node)) = store.node() else { return };
    let mut absent = node.slot_map.groups();
    absent.retain(|group| matches!(store.state_meta(*group, StateMeta::Applied), Ok(None)));
    if !absent.is_empty() {
        let absent = Vec::from_iter(absent.iter().map(ToString::to_string)).join(", ");
        eprintln!("! this node does not hold {absent}: their rows are on other nodes");
    }
}

fn rows(store: &Store, family: Family, prefix: &[u8], arguments: &Arguments) -> anyhow::Result<()> {
    let mut found = 0;
    let mut printed = Ok(());
    store.inspect(family, prefix, |key, value| {
        let (described, row) = describe(family, key, value);
        if !described.contains(&arguments.contains) {
            return ControlFlow::Continue(());
        }
        found += 1;
        if arguments.count {
            return ControlFlow::Continue(());
        }
        if found > arguments.limit {
            return ControlFlow::Break(());
        }
        printed = terminal::print(&line(family, key, &described, &row, arguments.json));
        match printed.is_ok() {
            true => ControlFlow::Continue(()),
            false => ControlFlow::Break(()),
        }
    })?;
    printed?;
    if arguments.count {
        terminal::print(&format!("{:<5} {}\n", family.name(), grouped(found)))?;
    } else if found > arguments.limit {
        eprintln!(
            "{}: stopped after {} rows; --limit raises the maximum",
            family.name(),
            arguments.limit
        );
    }
    Ok(())
}

fn line(family: Family, encoded: &[u8], key: &str, value: &str, json: bool) -> String {
    match json {
        true => {
            let mut row =
                serde_json::json!({ "family": family.name(), "key": key, "value": value });
            if let (Family::Data, Ok(key)) = (family, Key::decode(encoded)) {
                row["erasure"] = serde_json::json!(key.treatment());
            }
            format!("{row}\n")
        }
        false => format!("{:<5} {}\n      {}\n", family.name(), printable(key), printable(value)),
    }
}
