//! A backup in a real S3 server: SeaweedFS on loopback.

use std::net::SocketAddr;
use std::process::Stdio;

use acquaint_testing::{client_builder, free_address, repository, skip};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;

use super::*;

/// More than the 1,000 names of one page of a listing.
const STRAY_OBJECTS: usize = 1_010;

/// The server with the bucket `backups`. It ends with the test.
struct Seaweed {
    _process: tokio::process::Child,
    s3: SocketAddr,
    /// The URL of the bucket in the file API, which needs no signature.
    files: String,
}

impl Seaweed {
    async fn start(program: &str, target: &Target) -> Self {
        let credentials = json!([{"accessKey": "test-id", "secretKey": "test-secret"}]);
        let identity = json!({"name": "test", "credentials": credentials, "actions": ["Read", "Write", "List"]});
        std::fs::write(target.path("s3.json"), json!({"identities": [identity]}).to_string())
            .unwrap();
        let mut command = tokio::process::Command::new(program);
        let flags = "-logtostderr server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 \
            -master.telemetry=false -master.peers=none -master.volumeSizeLimitMB=64 -volume.max=32 \
            -s3 -s3.config=s3.json -s3.port.iceberg=0 -s3.localSocket=s3.sock \
            -filer.localSocket=filer.sock";
        command.args(flags.split(' '));
        let [_, _, filer, s3] = ["master", "volume", "filer", "s3"].map(|part| {
            let address = free_address();
            command.arg(format!("-{part}.port={}", address.port()));
            command.arg(format!("-{part}.port.grpc={}", free_address().port()));
            address
        });
        let log = std::fs::File::create(target.path("weed.log")).unwrap();
        command.current_dir(&target.dir).stdout(Stdio::null()).stderr(log).kill_on_drop(true);
        let files = format!("http://{filer}/buckets/backups");
        let server = Self { _process: command.spawn().unwrap(), s3, files };
        let (http, begun) = (client_builder().build().unwrap(), Instant::now());
        while TcpStream::connect(s3).await.is_err() || !server.put(&http, "readme").await {
            assert!(
                begun.elapsed() < WITHIN,
                "{:?}",
                std::fs::read_to_string(target.path("weed.log"))
            );
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
        server
    }

    async fn put(&self, http: &reqwest::Client, name: &str) -> bool {
        let sent = http.put(format!("{}/{name}", self.files)).body("stray").send().await;
        sent.is_ok_and(|response| response.status().is_success())
    }

    /// Forwards connections to the server. Dropping the result cuts them all.
    async fn link(&self, address: SocketAddr) -> JoinSet<()> {
        let (listener, s3) = (TcpListener::bind(address).await.unwrap(), self.s3);
        JoinSet::from_iter([async move {
            let mut connections = JoinSet::new();
            while let Ok((mut client, _)) = listener.accept().await {
                connections.spawn(async move {
                    let mut server = TcpStream::connect(s3).await?;
                    tokio::io::copy_bidirectional(&mut client, &mut server).await
                });
            }
        }])
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bucket_with_long_listings_and_an_outage() {
    let installed =
        Command::new("sh").arg(repository().join("tests/seaweedfs.sh")).output().unwrap();
    if !installed.status.success() {
        return skip("backup-s3", "cannot install seaweedfs: it needs micromamba");
    }
    let (mut target, endpoint) = (Target::new(), free_address());
    let seaweed = Seaweed::start(String::from_utf8_lossy(&installed.stdout).trim(), &target).await;
    let link = seaweed.link(endpoint).await;
    target.set("ACQUAINT_BACKUP__URL", "s3://backups/shop");
    target.set("ACQUAINT_BACKUP__KEEP_S", 1);
    // It precedes any other endpoint in the environment of the test.
    target.set("AWS_ENDPOINT_URL_S3", format!("http://{endpoint}"));
    target.set("AWS_ACCESS_KEY_ID", "test-id");
    target.set("AWS_SECRET_ACCESS_KEY", "test-secret");
    let server = target.start().await;
    let first = target.bases().remove(0);
    let folder = format!("shop/0-{}", first["cluster"].as_str().unwrap());
    // Their names come first, so every base is on the second page.
    for number in 0..STRAY_OBJECTS {
        assert!(seaweed.put(server.http(), &format!("{folder}/bases/-{number}")).await);
    }
    send(&server, 0..20).await;
    succeeds(at(&server, "backup create"));

    drop(link);
    until_failing(&server).await;
    let point = metric(&server, "acquaint_backup_point_timestamp_seconds").await;
    send(&server, 20..40).await;
    assert_eq!(metric(&server, "acquaint_backup_point_timestamp_seconds").await, point);
    let _link = seaweed.link(endpoint).await;
    next_point(&server).await;
    assert_eq!(metric(&server, "acquaint_backup_gaps_total").await, 0.0);

    let rows =
        format!("{}/{folder}/rows/{:012}-000000", seaweed.files, first["base"].as_u64().unwrap());
    let is_pruned = async || server.http().get(&rows).send().await.unwrap().status() == 404;
    until(&server, "the pruning", is_pruned).await;
    assert_eq!(target.bases().len(), 1);
    succeeds(target.command("backup verify"));
    target.assert_restores(&server, "").await;
    target.set("AWS_SECRET_ACCESS_KEY", "another-secret");
    fails(target.command("backup list"), "403");
}
