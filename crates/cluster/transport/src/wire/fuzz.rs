//! Fuzz targets: the bytes of a peer, before and after its handshake.
//!
//! Most changes are detected by a checksum. Each input is therefore read a second time with
//! checksums that fit it, as a faulty or hostile peer would send it.

use std::mem::take;

use acquaint_fuzz::Target;
use bytes::{Buf, Bytes};
use futures::FutureExt;

use super::claim::{Claim, read_verdict, write_verdict};
use super::frame::{Frame, FrameError, FrameReader, FrameWriter, HEADER_BYTES, Kind};
use super::handshake::{
    AllowedNodes, Hello, LocalNode, Opening, Refusal, RefusalCode, VERSIONS, Welcome, admit,
    read_opening, read_reply, write_hello, write_reply,
};
use crate::cluster_id::ClusterId;
use crate::node_id::NodeId;

const FRAME_BYTES_MAX: u32 = 100_000;

/// The bytes of a handshake before and after its body: magic and length, and the checksum.
const HANDSHAKE_HEAD: usize = 10;
const HANDSHAKE_TAIL: usize = 4;

fn written(frames: &[Frame]) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut writer = FrameWriter::new(&mut bytes);
    frames.iter().for_each(|frame| writer.push(frame.clone()));
    while !writer.is_empty() {
        writer.write_some().now_or_never().expect("memory is ready").expect("memory is writable");
    }
    bytes
}

/// The frames of a stream, up to its end or an error.
fn read(bytes: &[u8]) -> (Vec<Frame>, Result<(), FrameError>) {
    let mut reader = FrameReader::new(bytes, FRAME_BYTES_MAX);
    let mut frames = Vec::new();
    loop {
        match reader.next() {
            Ok(Some(frame)) => frames.push(frame),
            Ok(None) => match reader.fill().now_or_never().expect("memory is ready") {
                Ok(0) => return (frames, Ok(())),
                more => drop(more.expect("memory is readable")),
            },
            Err(error) => return (frames, Err(error)),
        }
    }
}

/// The frames with checksums that fit their content.
fn with_checksums(frames: &[u8]) -> Vec<u8> {
    let mut bytes = frames.to_vec();
    let mut rest = bytes.as_mut_slice();
    while let Some((header, after)) = take(&mut rest).split_at_mut_checked(HEADER_BYTES) {
        let length = (&header[..4]).get_u32() as usize;
        let (payload, after) = after.split_at_mut(length.min(after.len()));
        header[20..24].copy_from_slice(&crc32fast::hash(payload).to_be_bytes());
        let checksum = crc32fast::hash(&header[..24]);
        header[24..].copy_from_slice(&checksum.to_be_bytes());
        rest = after;
    }
    bytes
}

#[test]
fn frames() {
    let frame = |kind, bytes: &'static [u8]| Frame::new(kind, 7, Bytes::from_static(bytes));
    let request = Frame { within_ms: 250, ..frame(Kind::Request, b"ask") };
    let large = Frame::new(Kind::Answer, u64::MAX, vec![7; 20_000].into());
    let corpus = [
        written(&[request.clone(), frame(Kind::Answer, b"answer"), frame(Kind::NoAnswer, b"no")]),
        written(&[frame(Kind::Alive, b""), frame(Kind::Close, b"the node stops")]),
        written(&[request, large]),
    ];
    Target::new("peer frames", corpus, 20_000).test(|input| {
        let _ = read(input);
        let (frames, end) = read(&with_checksums(input));
        let again = read(&written(&frames));
        assert_eq!(again, (frames.clone(), Ok(())));
        end.is_ok() && !frames.is_empty()
    });
}

/// The handshake with a length and a checksum that fit its body.
fn with_checksum(handshake: &[u8]) -> Option<Vec<u8>> {
    let body = handshake.get(HANDSHAKE_HEAD..handshake.len().checked_sub(HANDSHAKE_TAIL)?)?;
    let length = u16::try_from(body.len()).ok()?.to_be_bytes();
    let checksum = crc32fast::hash(body).to_be_bytes();
    Some([&handshake[..8], &length, body, &checksum].concat())
}

/// Reads the handshake in both roles. Returns whether it is valid in one of them.
fn is_handshake(mut bytes: &[u8]) -> bool {
    let reply = read_reply(&mut &*bytes).now_or_never().expect("memory is ready").is_ok();
    let verdict = read_verdict(&mut &*bytes).now_or_never().expect("memory is ready").is_ok();
    let opening = match read_opening(&mut bytes).now_or_never().expect("memory is ready") {
        Ok(Opening::Hello(hello)) => {
            let me = LocalNode { versions: VERSIONS, cluster: hello.cluster, node: hello.to };
            let _ = admit(&hello, &me, &AllowedNodes::default());
            true
        }
        Ok(Opening::Claim(_)) => true,
        Err(_) => false,
    };
    reply || verdict || opening
}

#[test]
fn handshakes() {
    let (cluster, node) = (ClusterId([7; 16]), NodeId(2));
    let hello = Hello {
        versions: VERSIONS,
        cluster,
        from: NodeId(1),
        to: node,
        lane: 3,
        frame_bytes_max: 1 << 20,
        alive_ms: 1_250,
        program: "0.1.0".to_owned(),
        advertise: "node-1.internal:7400".to_owned(),
    };
    let program = "0.1.0".to_owned();
    let welcome = Ok(Welcome { version: *VERSIONS.end(), node, frame_bytes_max: 1 << 20, program });
    let reason = "node 1 is not a member of the cluster".to_owned();
    let refusal = Err(Refusal { code: RefusalCode::NotMember, reason });
    let mut corpus: [Vec<u8>; 6] = Default::default();
    let [one, two, three, four, five, six] = &mut corpus;
    let all = async {
        write_hello(one, &hello).await?;
        write_reply(two, &welcome).await?;
        write_reply(three, &refusal).await?;
        Claim { cluster, node, proof: [9; 32] }.write(four).await?;
        write_verdict(five, Some(&[9; 32])).await?;
        write_verdict(six, None).await
    };
    all.now_or_never().expect("memory is ready").expect("memory is writable");
    Target::new("peer handshakes", corpus, 20_000).test(|input| {
        let is_valid = is_handshake(input);
        with_checksum(input).is_some_and(|input| is_handshake(&input)) || is_valid
    });
}
