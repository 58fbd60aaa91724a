//! `acquaint cluster recover`: a new cluster from the survivor of a lost majority.

use std::path::PathBuf;

use acquaint_backup::{BEFORE_RECOVERY, Reapplied, Survivor};
use clap::Args;
use data_encoding::HEXLOWER;

use crate::commands::backup::restore::ledger_report;
use crate::commands::backup::source::Place;
use crate::exit::{Exit, InvalidArguments};
use crate::terminal::{self, grouped, printable, program, table};

#[derive(Debug, Args)]
pub(super) struct Recover {
    /// Data directory of the stopped survivor
    #[arg(long, value_name = "DIR")]
    data_dir: PathBuf,
    /// Recover the node; without this flag, only show what it has and what may be lost
    #[arg(long)]
    accept_data_loss: bool,
    /// Do not read the erasures and revocations of keys that the backup has and the node may lack
    #[arg(long, conflicts_with_all = ["from", "key_file"])]
    without_ledger: bool,
    #[command(flatten)]
    backup: Place,
}

pub(super) async fn recover(arguments: &Recover) -> anyhow::Result<Exit> {
    acquaint_migrate::check_converted(&arguments.data_dir)?;
    let mut survivor = Survivor::open(&arguments.data_dir)?;
    terminal::print(&report(&survivor))?;
    let unread = match arguments.without_ledger {
        true => vec!["--without-ledger".to_owned()],
        false => read_ledgers(&mut survivor, &arguments.backup).await?,
    };
    if unread.is_empty() {
        terminal::print(
            "the erasures and revocations of keys in the backup's ledger stay in force\n",
        )?;
    }
    terminal::print(&ledger_report(&Reapplied { unread, ..Reapplied::default() }))?;
    if !arguments.accept_data_loss {
        let message = "nothing was changed: to recover this node, add --accept-data-loss";
        return Err(InvalidArguments(message.to_owned()).into());
    }
    let (cluster, reapplied) = survivor.recover()?;
    terminal::print(&ledger_report(&Reapplied { unread: Vec::new(), ..reapplied }))?;
    terminal::print(&format!(
        "recovered: this is node 1 of the new cluster {cluster}\n\
         next: start it, join empty nodes, and run `{} backup create` if it has a backup\n\
         the old store is in {}: delete it when the cluster works, or the next scrub will\n",
        program(),
        arguments.data_dir.join(BEFORE_RECOVERY).display()
    ))?;
    Ok(Exit::Success)
}

/// Reads the backup of the flags, of the configuration, or of the survivor's registry. Returns what
/// was not read. A target can be lost with the nodes, so only one that a flag names must work.
async fn read_ledgers(survivor: &mut Survivor, place: &Place) -> anyhow::Result<Vec<String>> {
    let read = async {
        let (config, _) = place.settings.layers(Vec::new()).load()?;
        let (url, key_file) = match survivor.backup.clone() {
            Some(recorded) if !config.backup.is_enabled() => (recorded.url, recorded.key_file),
            _ => (config.backup.url, config.backup.key_file),
        };
        anyhow::Ok(survivor.read_ledgers(place.target(url, key_file)?).await?)
    };
    match read.await {
        Err(error) if place.from.is_none() && place.key_file.is_none() => {
            Ok(vec![format!("{error:#}")])
        }
        read => read,
    }
}

fn report(Survivor { node, others, groups, last_message, .. }: &Survivor) -> String {
    let mut text = format!("node {} of cluster {}\n", node.node, HEXLOWER.encode(&node.cluster));
    let rows = groups
        .iter()
        .map(|one| [one.group.to_string(), grouped(one.last), grouped(one.last - one.applied)]);
    text += &table(["group", "last entry", "not yet applied"], rows);
    if let Some(time) = last_message {
        text += &format!("its last counted message arrived at {time}\n");
    }
    text += "! writes that the other nodes acknowledged after these entries may be lost:\n  \
             messages, changes of consent, facts, rules, erasures, and revocations of keys\n\
             ! all entries are applied, so a write that got no response may appear\n";
    for (id, address) in others {
        text +=
            &format!("! node {id} ({}) must not start again with its data\n", printable(address));
    }
    text
}
