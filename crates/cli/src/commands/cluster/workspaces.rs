//! `acquaint cluster workspaces` and `set-quotas`: the sizes and the quotas of the workspaces.

use acquaint_api::cluster::WorkspacesBody;
use anyhow::bail;
use clap::{ArgGroup, Args};

use crate::connect::Connection;
use crate::exit::Exit;
use crate::terminal::{self, grouped, printable, table};

#[derive(Debug, Args)]
pub(super) struct Workspaces {
    #[command(flatten)]
    connection: Connection,
    /// Print the response of the API as JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("quotas").required(true).multiple(true))]
pub(super) struct SetQuotas {
    /// Name of the workspace
    workspace: String,
    /// Average number of messages per second in the whole cluster; 0 is no limit
    #[arg(long, group = "quotas", value_name = "NUMBER")]
    messages_per_second: Option<u32>,
    /// Average number of looked-up customers per second in the whole cluster; 0 is no limit
    #[arg(long, group = "quotas", value_name = "NUMBER")]
    lookups_per_second: Option<u32>,
    /// Size of all interactions before compression; 0 is no limit
    #[arg(long, group = "quotas", value_name = "BYTES")]
    stored_bytes: Option<u64>,
    #[command(flatten)]
    connection: Connection,
}

pub(super) async fn workspaces(arguments: Workspaces) -> anyhow::Result<Exit> {
    let workspaces = arguments.connection.client()?.workspaces().await?;
    match arguments.json {
        true => terminal::print_json(&workspaces)?,
        false => terminal::print(&text(&workspaces))?,
    }
    Ok(Exit::Success)
}

/// Changes the given quotas, and keeps the others.
pub(super) async fn set_quotas(arguments: SetQuotas) -> anyhow::Result<Exit> {
    let SetQuotas { workspace, messages_per_second, lookups_per_second, stored_bytes, connection } =
        arguments;
    let client = connection.client()?;
    let known = client.workspaces().await?.workspaces;
    let Some(mut quotas) = known.iter().find(|one| one.name == workspace).map(|one| one.quotas)
    else {
        let names: Vec<&str> = known.iter().map(|one| one.name.as_str()).collect();
        bail!("unknown workspace `{workspace}`: expected {}", names.join(", "));
    };
    quotas.messages_per_second = messages_per_second.unwrap_or(quotas.messages_per_second);
    quotas.lookups_per_second = lookups_per_second.unwrap_or(quotas.lookups_per_second);
    quotas.stored_bytes = stored_bytes.unwrap_or(quotas.stored_bytes);
    client.set_quotas(&workspace, &quotas).await?;
    terminal::print(&text(&client.workspaces().await?))?;
    Ok(Exit::Success)
}

fn text(body: &WorkspacesBody) -> String {
    let quota = |number: u64| if number == 0 { "no limit".to_owned() } else { grouped(number) };
    let heading = [
        "workspace",
        "stored bytes",
        "quota",
        "messages per second",
        "lookups per second",
        "group",
    ];
    let rows = body.workspaces.iter().map(|workspace| {
        [
            printable(&workspace.name),
            grouped(workspace.stored_bytes),
            quota(workspace.quotas.stored_bytes),
            quota(workspace.quotas.messages_per_second.into()),
            quota(workspace.quotas.lookups_per_second.into()),
            printable(&workspace.identity_group),
        ]
    });
    table(heading, rows)
}

#[cfg(test)]
mod tests {
    use acquaint_api::cluster::{QuotasBody, WorkspaceBody};

    use super::*;

    #[test]
    fn a_row_shows_the_size_beside_the_quotas() {
        let quotas = QuotasBody { messages_per_second: 1_000, ..QuotasBody::default() };
        let workspace = WorkspaceBody {
            name: "shop".to_owned(),
            stored_bytes: 4_096,
            quotas,
            identity_group: "identity-1".to_owned(),
        };
        let expected = "\
workspace  stored bytes  quota     messages per second  lookups per second  group
shop       4,096         no limit  1,000                no limit            identity-1
";
        assert_eq!(text(&WorkspacesBody { workspaces: vec![workspace] }), expected);
    }
}
