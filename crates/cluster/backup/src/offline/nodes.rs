//! The rows of the registry that describe the nodes of a cluster and their layout.

use std::collections::BTreeMap;

use acquaint_replica::members;
use acquaint_replica::version::PROGRAM;
use acquaint_storage::command::COMMANDS;
use acquaint_storage::row::{
    LayoutPlanRow, LayoutRow, MemberRow, PeerProofRow, SettingRow, SiteRow,
};
use acquaint_storage::{GroupId, Key, Read};

use super::Offline;
use crate::Error;

/// The rows about the nodes of a cluster. A single node needs none.
#[derive(Clone, Debug, Default)]
pub struct NodeRows {
    members: BTreeMap<u64, MemberRow>,
    /// The layout, its plan, and the site and the proof of each node, by their names.
    settings: BTreeMap<String, SettingRow>,
}

impl NodeRows {
    /// The rows of a new cluster with a layout.
    pub(super) fn of_layout(addresses: &BTreeMap<u64, String>, layout: LayoutRow) -> Self {
        // It counts as started, because it has data and owes its scrubs.
        let member = |address: &String| MemberRow {
            peer_address: address.clone(),
            http_address: String::new(),
            program: PROGRAM.to_owned(),
            commands: COMMANDS,
            draining: false,
        };
        Self {
            members: addresses.iter().map(|(node, address)| (*node, member(address))).collect(),
            settings: [(LayoutRow::SETTING.to_owned(), SettingRow::Layout(layout))].into(),
        }
    }
}

impl Offline {
    /// Deletes the rows about nodes, and returns them.
    pub fn take_nodes(&self) -> Result<NodeRows, Error> {
        let mut batch = self.store.batch(GroupId::Registry);
        let mut taken = NodeRows::default();
        let mut names = vec![LayoutRow::SETTING.to_owned(), LayoutPlanRow::SETTING.to_owned()];
        for (node, member) in members::members(&batch)? {
            batch.delete(&Key::Node { node: node.0 });
            names.extend([PeerProofRow::setting(node.0), SiteRow::setting(node.0)]);
            taken.members.insert(node.0, member);
        }
        for name in names {
            let key = Key::Setting { name: name.clone() };
            if let Some(row) = batch.get::<SettingRow>(&key)? {
                batch.delete(&key);
                taken.settings.insert(name, row);
            }
        }
        batch.commit()?;
        Ok(taken)
    }

    /// Writes the rows about nodes that all start with this program.
    pub fn put_nodes(&self, rows: NodeRows) -> Result<(), Error> {
        let mut batch = self.store.batch(GroupId::Registry);
        for (node, mut member) in rows.members {
            // A node that was admitted and never started has no version.
            if member.commands > 0 {
                member.commands = COMMANDS;
                PROGRAM.clone_into(&mut member.program);
            }
            batch.put(&Key::Node { node }, &member);
        }
        for (name, row) in rows.settings {
            batch.put(&Key::Setting { name }, &row);
        }
        let allowed = Key::Setting { name: members::COMMANDS.to_owned() };
        batch.put(&allowed, &SettingRow::Commands(COMMANDS));
        Ok(batch.commit()?)
    }
}
