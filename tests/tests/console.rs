//! The console in a real browser. This file starts the nodes, and `tests/console` has the scripts.
//!
//! `make console` installs the tools and runs all tests; without the tools they are skipped.
//! `make test` runs only those of the module `short`.

#![allow(clippy::unwrap_used)]

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use acquaint_testing::{
    Host, Server, ServerOptions, TOKEN, binary, form_cluster, free_address, repository,
    run_command, skip,
};

const OPTIONS: ServerOptions = ServerOptions {
    anchors_groups: 2,
    cache_bytes: 128 << 20,
    disk_free_bytes_min: 64 << 20,
    sections: "",
    workspace: "audit = { reads = 1.0 }",
};

/// Webhooks to the scripts, and a second workspace without data.
const SECTIONS: &str = r#"
[changes]
private_webhooks = true

[[workspace]]
name = "empty"
secret = "ffeeddccbbaa99887766554433221100ffeeddccbbaa99887766554433221100"

[[workspace.token]]
token = "token-of-the-empty-workspace"
name = "newcomer"
scopes = ["ingest", "profiles:read", "facts:read", "export", "erase", "admin", "keys:admin"]
"#;

/// The size of the sample for the walks through all pages.
const CUSTOMERS: u32 = 300;
/// As many as in the demo.
const INTERACTIONS_PER_CUSTOMER: u32 = 30;

/// Chromium with its driver.
struct Browser {
    tools: PathBuf,
    chromium: &'static str,
}

impl Browser {
    fn find(test: &str) -> Option<Self> {
        let cache = std::env::var_os("ACQUAINT_TEST_SDK_DIR").map(PathBuf::from);
        let home = PathBuf::from(std::env::var_os("HOME").unwrap_or_default());
        let tools = cache.unwrap_or(home.join(".cache/acquaint/sdk")).join("console");
        let mut programs = ["/usr/bin/chromium", "/usr/bin/google-chrome"].into_iter();
        match programs.find(|program| Path::new(program).is_file()) {
            Some(chromium) if tools.join("installed").is_file() => Some(Self { tools, chromium }),
            _ => {
                skip(test, "Chromium or its driver is not installed; run `make console`");
                None
            }
        }
    }

    /// Runs scripts against these nodes, one after the other, also after a failure.
    fn run(&self, scripts: &[&str], nodes: &[Server]) {
        let failed = Vec::from_iter(scripts.iter().filter(|script| !self.passes(script, nodes)));
        assert!(failed.is_empty(), "these scripts have failed: {failed:?}");
        nodes.iter().for_each(Server::assert_no_panic);
    }

    /// Runs a script, and prints its output.
    fn passes(&self, script: &str, nodes: &[Server]) -> bool {
        let addresses: Vec<String> = nodes.iter().map(|node| node.url("")).collect();
        let output = Command::new("node")
            .arg("--test-reporter=spec")
            .arg(repository().join("tests/console").join(script))
            .env("CONSOLE_NODES", addresses.join(" "))
            .env("CONSOLE_TOKEN", TOKEN)
            .env("CONSOLE_PROGRAM", binary())
            .env("CONSOLE_TOOLS", &self.tools)
            .env("CONSOLE_CHROMIUM", self.chromium)
            .current_dir(repository().join("docs/pictures/console"))
            .stdin(Stdio::null())
            .output()
            .unwrap();
        println!("{}", String::from_utf8_lossy(&output.stdout));
        eprint!("{}", String::from_utf8_lossy(&output.stderr));
        output.status.success()
    }
}

/// Imports a sample.
fn load(node: &Server, customers: u32) {
    let file = node.dir().join("sample.ndjson");
    let file = file.to_str().unwrap();
    let generated = Command::new(binary())
        .args(["generate", "--until", "now", "--out", file])
        .args(["--customers", &customers.to_string()])
        .args(["--interactions", &(customers * INTERACTIONS_PER_CUSTOMER).to_string()])
        .output();
    assert!(generated.unwrap().status.success());
    run_command(node, &["import", file]).unwrap();
}

async fn empty_node() -> Server {
    Server::start(&ServerOptions { sections: SECTIONS, ..OPTIONS }).await
}

/// The two running nodes of three. The one that founded the cluster is killed.
async fn cluster_with_a_node_down() -> [Server; 2] {
    let mut nodes = [(); 3].map(|()| Server::prepare_at(Host::loopback_with_peers(), &OPTIONS));
    form_cluster(&mut nodes.each_mut()).await.unwrap();
    let [mut founder, running @ ..] = nodes;
    // The killed node would lose its latest counts of sources.
    load(&running[1], CUSTOMERS);
    founder.kill_nine();
    for node in &running {
        // It succeeds once every group has a leader again.
        node.export_strong().await;
    }
    running
}

/// One page of each kind, one job, and the attacks, which the long tests include. Also the example
/// of the guide to personalization.
mod short {
    use acquaint_testing::{sdk_cache, skip};

    use super::{Browser, empty_node, load};

    async fn run_on_a_small_sample(test: &str, script: &str) {
        let Some(browser) = Browser::find(test) else { return };
        let node = empty_node().await;
        load(&node, 100);
        browser.run(&[script], &[node]);
    }

    #[tokio::test]
    async fn one_page_of_each_kind_is_usable() {
        run_on_a_small_sample("kinds of pages in the console", "kinds.test.mjs").await;
    }

    #[tokio::test]
    async fn a_weak_token_sees_only_its_part() {
        run_on_a_small_sample("tokens in the console", "attacks.test.mjs").await;
    }

    #[tokio::test]
    async fn hostile_text_and_other_pages_do_no_harm() {
        let Some(browser) = Browser::find("hostile text in the console") else { return };
        browser.run(&["hostile.test.mjs"], &[empty_node().await]);
    }

    #[tokio::test]
    async fn a_service_lead_works_the_queues() {
        let Some(browser) = Browser::find("a job in the console") else { return };
        browser.run(&["jobs/queue.test.mjs"], &[empty_node().await]);
    }

    #[tokio::test]
    async fn the_guide_leads_to_a_personalized_page() {
        let Some(browser) = Browser::find("personalization") else { return };
        if !sdk_cache().join("vendors.installed").is_file() {
            skip("personalization", "the tracking SDK is not installed; run `make sdk`");
            return;
        }
        browser.run(&["personalization.test.mjs"], &[empty_node().await]);
    }
}

#[tokio::test]
async fn the_console_serves_its_users_and_resists_attacks() {
    let Some(browser) = Browser::find("console") else { return };
    let node = empty_node().await;
    load(&node, CUSTOMERS);
    // Later scripts leave stranger data behind.
    let scripts = [
        "pages.test.mjs",
        "demo.test.mjs",
        "experience.test.mjs",
        "hostile.test.mjs",
        "attacks.test.mjs",
    ];
    browser.run(&scripts, &[node]);
}

/// Each job sends its own customers. They are few, so the catalog counts them all within its time,
/// even on a busy machine.
#[tokio::test]
async fn a_service_lead_does_each_job_alone() {
    let Some(browser) = Browser::find("jobs in the console") else { return };
    let jobs = std::fs::read_dir(repository().join("tests/console/jobs")).unwrap();
    let mut scripts = Vec::from_iter(
        jobs.map(|job| format!("jobs/{}", job.unwrap().file_name().to_str().unwrap())),
    );
    scripts.sort();
    browser.run(&Vec::from_iter(scripts.iter().map(String::as_str)), &[empty_node().await]);
}

#[tokio::test]
async fn the_console_works_with_one_node_of_three_down() {
    let Some(browser) = Browser::find("console on a cluster") else { return };
    browser.run(&["cluster.test.mjs"], &cluster_with_a_node_down().await);
}

#[tokio::test]
async fn a_page_of_an_allowed_origin_uses_the_tools() {
    let Some(browser) = Browser::find("tools in a page") else { return };
    let sections = format!("[http]\ncors_origins = [\"http://{}\"]", free_address()).leak();
    let node = Server::start(&ServerOptions { sections, ..OPTIONS }).await;
    browser.run(&["tools.test.mjs"], &[node]);
}

#[tokio::test]
#[ignore = "writes into docs: make console-pictures"]
async fn pictures() {
    let browser = Browser::find("pictures").unwrap();
    browser.run(&["screenshots.mjs"], &cluster_with_a_node_down().await);
}
