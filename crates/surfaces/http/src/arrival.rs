//! Receives the body of a request before the request takes a permit.
//!
//! ```text
//! head ─► credential ─► body, a permit for each kibibyte that has arrived ─► permit of the request
//! ```
//!
//! - A slow body holds the memory that it has used and nothing else.
//! - The body of a read without a valid credential is not received: its handler refuses it.
//! - The write key of a message can be in its body. The body of a tracking call is therefore always
//!   received, within the share of callers without a credential.

use axum::body::Body;
use axum::extract::Request;
use axum::http::header::CONTENT_ENCODING;
use bytes::Bytes;

use crate::app::App;
use crate::clients::{Rank, Work};
use crate::failure::Failure;
use crate::request::body::{self, Encoding};
use crate::request::permits::Taken;

/// A request whose body has arrived, with the permits for its memory.
pub(crate) struct Arrived {
    pub(crate) request: Request,
    pub(crate) memory: Taken,
}

impl Arrived {
    /// A request whose body is not received here.
    pub(crate) fn without_body(request: Request) -> Self {
        Self { request, memory: Taken::default() }
    }
}

/// Receives and decompresses the body of a request, which may then have `bytes_max` bytes.
pub(crate) async fn receive(
    app: &App,
    rank: Rank,
    request: Request,
    bytes_max: usize,
    work: &Work<'_>,
) -> Result<Arrived, Failure> {
    let mut memory = Taken::default();
    let (mut head, body) = request.into_parts();
    let encoding = Encoding::of(&head.headers)?;
    let reserve = |bytes| app.reserve_body(rank, &mut memory, bytes);
    let received = body::receive(encoding, body, bytes_max, app.options.body_time_max, reserve);
    let bytes: Bytes = work.pause(received).await?;
    if encoding == Encoding::Gzip {
        head.headers.remove(CONTENT_ENCODING);
    }
    Ok(Arrived { request: Request::from_parts(head, Body::from(bytes)), memory })
}
