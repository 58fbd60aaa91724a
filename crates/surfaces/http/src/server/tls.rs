//! The stream of a connection: plain, or encrypted if the server has a certificate.

use std::io;

use acquaint_tls::{ServerTls, TlsStream};
use tokio::net::TcpStream;
use tokio_util::either::Either;

/// The bytes that HTTP reads and writes.
pub(super) type HttpStream = Either<TcpStream, Box<TlsStream<TcpStream>>>;

/// Encrypts an accepted connection. The caller limits the time.
pub(super) async fn encrypt(stream: TcpStream, tls: Option<&ServerTls>) -> io::Result<HttpStream> {
    match tls {
        Some(tls) => Ok(Either::Right(Box::new(tls.accept(stream).await?))),
        None => Ok(Either::Left(stream)),
    }
}
