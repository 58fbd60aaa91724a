//! `acquaint key import`: the keys of a configuration file, for a cluster that has its own.

use std::collections::BTreeSet;

use acquaint_api::keys::{KeyKind, NewKeyBody};
use acquaint_node::config::{Scope, Secret, TrustClass, WorkspaceConfig};
use anyhow::bail;
use clap::Args;

use crate::config_source::ConfigSource;
use crate::connect::Connection;
use crate::terminal::{self, counted};

#[derive(Debug, Args)]
pub(super) struct Import {
    #[command(flatten)]
    source: ConfigSource,
    /// Name of the workspace in the file, if it has several
    #[arg(long, value_name = "NAME")]
    workspace: Option<String>,
    #[command(flatten)]
    connection: Connection,
}

/// Creates the keys whose ids the cluster does not have. The others stay as they are, also if they
/// were revoked.
pub(super) async fn run(arguments: &Import) -> anyhow::Result<()> {
    let config = arguments.source.layers(Vec::new()).load()?.0;
    let names: Vec<&str> = config.workspaces.iter().map(|one| one.name.as_str()).collect();
    let chosen = match &arguments.workspace {
        Some(name) => config.workspaces.iter().find(|one| one.name == *name),
        None if config.workspaces.len() == 1 => config.workspaces.first(),
        None => None,
    };
    let Some(workspace) = chosen else {
        bail!("--workspace: expected one of the workspaces of the file: {}", names.join(", "));
    };
    let mut client = arguments.connection.client()?;
    let known: BTreeSet<String> = client.keys().await?.keys.into_iter().map(|key| key.id).collect();
    let (mut created, mut skipped) = (0, 0);
    for key in keys(workspace) {
        if key.id.as_ref().is_some_and(|id| known.contains(id)) {
            skipped += 1;
            continue;
        }
        let was_anonymous = known.is_empty() && created == 0;
        let new = client.create_key(&key).await?;
        super::print_administrator(&new);
        // The first key closes the cluster, so the others need a token.
        if let Some(administrator) = new.administrator {
            client = client.with_token(Some(administrator.secret));
        } else if was_anonymous
            && key.scopes.iter().any(|scope| scope == Scope::ClusterAdmin.as_str())
        {
            client = client.with_token(Some(new.secret));
        }
        created += 1;
    }
    terminal::print(&format!(
        "created {}; {} existed already\n",
        counted(created, "key"),
        counted(skipped, "key")
    ))?;
    Ok(())
}

fn keys(workspace: &WorkspaceConfig) -> impl Iterator<Item = NewKeyBody> {
    let key = |kind, id: String, secret: &Secret| NewKeyBody {
        kind,
        name: id.clone(),
        id: Some(id),
        server: false,
        scopes: Vec::new(),
        purposes: Vec::new(),
        messages_per_second: 0,
        valid_seconds: None,
        secret: Some(secret.expose().to_owned()),
    };
    let write_keys = workspace.write_keys.iter().map(move |entry| NewKeyBody {
        server: entry.trust == TrustClass::Server,
        ..key(KeyKind::Write, entry.name.clone(), &entry.key)
    });
    let tokens = workspace.tokens.iter().map(move |entry| NewKeyBody {
        scopes: entry.scopes.iter().map(|scope| scope.as_str().to_owned()).collect(),
        purposes: entry.purposes.iter().cloned().collect(),
        ..key(KeyKind::Token, entry.author(), &entry.token)
    });
    write_keys.chain(tokens)
}
