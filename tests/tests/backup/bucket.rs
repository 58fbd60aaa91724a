//! A backup in a stand-in for S3 that can fail. Its bucket has Object Lock and versions.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use acquaint_testing::free_address;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

use super::*;

#[derive(Default)]
struct State {
    objects: BTreeMap<String, Vec<u8>>,
    /// Whether every request gets 503.
    is_overloaded: bool,
    /// Whether writes are refused until something is deleted.
    is_full: bool,
    /// The writes of erasures that get 409, and store nothing.
    conflicts: usize,
    /// The delay of each read of entries.
    delay: Duration,
    /// The number of these reads in progress, and its maximum.
    reads: (usize, usize),
}

struct Bucket {
    state: Arc<Mutex<State>>,
    _server: JoinSet<()>,
}

impl Bucket {
    async fn start(target: &mut Target) -> Self {
        let (address, state) = (free_address(), Arc::<Mutex<State>>::default());
        let (listener, shared) = (TcpListener::bind(address).await.unwrap(), Arc::clone(&state));
        target.set("ACQUAINT_BACKUP__URL", "s3://backups/shop");
        // It precedes any other endpoint in the environment of the test.
        target.set("AWS_ENDPOINT_URL_S3", format!("http://{address}"));
        target.set("AWS_ACCESS_KEY_ID", "test-id");
        target.set("AWS_SECRET_ACCESS_KEY", "test-secret");
        let server = async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(serve(client, Arc::clone(&shared)));
            }
        };
        Self { state, _server: JoinSet::from_iter([server]) }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    fn count(&self, kind: &str) -> usize {
        self.state().objects.keys().filter(|name| name.contains(&format!("/{kind}/"))).count()
    }

    /// Runs a command during an overload, which ends when the command has reported it.
    async fn outlasts_overload(&self, command: Command) {
        self.state().is_overloaded = true;
        let mut command = tokio::process::Command::from(command);
        command.stdout(std::process::Stdio::null()).stderr(std::process::Stdio::piped());
        let mut child = command.kill_on_drop(true).spawn().unwrap();
        let (mut lines, mut text) =
            (BufReader::new(child.stderr.take().unwrap()).lines(), String::new());
        while let Some(line) = lines.next_line().await.unwrap() {
            self.state().is_overloaded &= !(line.contains("SlowDown") && line.contains("retrying"));
            text += &line;
        }
        assert!(child.wait().await.unwrap().success() && text.contains("retrying"), "{text}");
    }
}

/// Answers one request.
async fn serve(client: TcpStream, state: Arc<Mutex<State>>) -> std::io::Result<()> {
    let (mut client, mut head) = (BufReader::new(client), String::new());
    while !head.ends_with("\r\n\r\n") {
        if client.read_line(&mut head).await? == 0 {
            return Ok(());
        }
    }
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
    let mut body = vec![0; length.map_or(0, |length| length.parse().unwrap())];
    client.read_exact(&mut body).await?;
    if head.starts_with("GET") && head.contains("/entries/") {
        let delay = {
            let State { reads: (now, most), delay, .. } = &mut *state.lock().unwrap();
            (*now, *most) = (*now + 1, (*now + 1).max(*most));
            *delay
        };
        tokio::time::sleep(delay).await;
        state.lock().unwrap().reads.0 -= 1;
    }
    let (status, body) = state.lock().unwrap().answer(&head, body);
    let head = format!(
        "HTTP/1.1 {status} -\r\nconnection: close\r\ncontent-length: {}\r\netag: \"1\"\r\n\
         last-modified: Thu, 01 Jan 2026 00:00:00 GMT\r\nx-amz-version-id: 1\r\n\r\n",
        body.len()
    );
    client.write_all(&[head.into_bytes(), body].concat()).await
}

impl State {
    fn answer(&mut self, head: &str, body: Vec<u8>) -> (u16, Vec<u8>) {
        let [method, path] = [0, 1].map(|place| head.split(' ').nth(place).unwrap());
        let url = reqwest::Url::parse(&format!("http://bucket{path}")).unwrap();
        let query = BTreeMap::from_iter(url.query_pairs().into_owned());
        let name = url.path().strip_prefix("/backups/").unwrap_or_default().to_owned();
        let error = |status, code| (status, format!("<Error><Code>{code}</Code></Error>").into());
        match method {
            _ if self.is_overloaded => error(503, "SlowDown"),
            _ if !head.contains("user-agent: acquaint/") => error(403, "AccessDenied"),
            "GET" if name.is_empty() => (200, self.list(&query).into()),
            "GET" => {
                self.objects.get(&name).map_or(error(404, "NoSuchKey"), |one| (200, one.clone()))
            }
            "POST" => (200, self.delete(&String::from_utf8(body).unwrap()).into()),
            _ if !head.contains("x-amz-checksum-sha256") => error(400, "InvalidRequest"),
            _ if self.is_full => error(403, "QuotaExceeded"),
            _ if name.contains("/erasures/") && self.conflicts > 0 => {
                self.conflicts -= 1;
                error(409, "ConditionalRequestConflict")
            }
            _ if head.contains("if-none-match") && self.objects.contains_key(&name) => {
                error(412, "PreconditionFailed")
            }
            _ => {
                self.objects.insert(name, body);
                (200, Vec::new())
            }
        }
    }

    fn list(&self, query: &BTreeMap<String, String>) -> String {
        let (prefix, mut items) = (&query["prefix"], Vec::new());
        for (name, content) in &self.objects {
            let Some(rest) = name.strip_prefix(prefix) else { continue };
            items.push(match rest.split_once('/').filter(|_| query.contains_key("delimiter")) {
                Some((folder, _)) => {
                    format!("<CommonPrefixes><Prefix>{prefix}{folder}/</Prefix></CommonPrefixes>")
                }
                None => format!(
                    "<Contents><Key>{name}</Key><Size>{}</Size>\
                     <LastModified>2026-01-01T00:00:00Z</LastModified></Contents>",
                    content.len()
                ),
            });
        }
        items.sort();
        items.dedup();
        format!("<ListBucketResult>{}</ListBucketResult>", items.concat())
    }

    fn delete(&mut self, request: &str) -> String {
        let mut deleted = String::new();
        for (name, _) in request.split("<Key>").filter_map(|part| part.split_once("</Key>")) {
            self.is_full &= self.objects.remove(name).is_none();
            deleted += &format!("<Deleted><Key>{name}</Key></Deleted>");
        }
        format!("<DeleteResult>{deleted}</DeleteResult>")
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn commands_outlast_an_overload_and_a_conflict_skips_no_number() {
    let mut target = Target::new();
    let bucket = Bucket::start(&mut target).await;
    let mut server = target.start().await;
    for number in 0..4 {
        send(&server, number..number + 1).await;
        next_point(&server).await;
    }
    let before = next_point(&server).await;
    bucket.state().conflicts = 1;
    erase(&server, 0).await;
    until(&server, "the ledger", async || bucket.count("erasures") > 0).await;
    assert!(bucket.state().objects.keys().any(|name| name.ends_with("erasures/000000000001")));
    assert_eq!(metric(&server, "acquaint_backup_losses_total").await, 0.0);
    assert_eq!(status(&server).await["versioned"], true);
    bucket.outlasts_overload(at(&server, "backup create")).await;
    server.stop().await;

    bucket
        .outlasts_overload(target.command(&format!("restore --data-dir new --at {before}")))
        .await;
    bucket.state().delay = Duration::from_millis(500);
    bucket.state().reads = (0, 0);
    succeeds(target.command("backup verify"));
    assert!(bucket.state().reads.1 > 1, "verify reads the entries of several points at once");
    bucket.state().is_overloaded = true;
    fails(target.command("backup list --retry-for 1"), "gave up after 1 s");
    target.set("AWS_CA_BUNDLE", target.path("backup.key").display());
    fails(target.command("backup list"), "AWS_CA_BUNDLE");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_target_is_pruned_although_a_base_is_due() {
    let mut target = Target::new();
    let bucket = Bucket::start(&mut target).await;
    let mut server = target.start().await;
    succeeds(at(&server, "backup create"));
    server.stop().await;
    bucket.state().is_full = true;
    target.set("ACQUAINT_BACKUP__BASE_INTERVAL_S", 1);
    target.set("ACQUAINT_BACKUP__KEEP_S", 1);
    server.set_environment(target.variables.clone());
    tokio::time::sleep(Duration::from_secs(1)).await;
    server.restart().await;
    next_point(&server).await;
    assert!(!bucket.state().is_full);
}
