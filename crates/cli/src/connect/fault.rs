//! The reason why a node gave no response, and the advice for it.
//!
//! The libraries of HTTP and TLS wrap their errors in private types, so most faults are known by
//! their text. `tests/production/test_connections.py` provokes them with real nodes.

use std::error::Error;
use std::io::{self, ErrorKind};

use crate::terminal::program;

/// The reason of a request without a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    NotListening,
    UnknownHost,
    TimedOut,
    /// An `http` address of a port with TLS.
    NeedsTls,
    /// An `https` address of a port without TLS.
    HasNoTls,
    UnknownAuthority,
    WrongName,
    OutOfDate,
    NeedsClientCertificate,
    /// The end of a connection after its TLS handshake, without a reason.
    ClosedAfterHandshake,
    Other,
}

/// A part of the text of an error, and its meaning.
const TEXTS: [(&str, Fault); 12] = [
    ("dns error", Fault::UnknownHost),
    // The client has read the alert of TLS as a response.
    ("invalid HTTP version", Fault::NeedsTls),
    // The client has read the response `400` as a record of TLS.
    ("InvalidContentType", Fault::HasNoTls),
    ("UnknownIssuer", Fault::UnknownAuthority),
    // The authority of another cluster can have the same name.
    ("BadSignature", Fault::UnknownAuthority),
    ("No CA certificates", Fault::UnknownAuthority),
    ("not valid for name", Fault::WrongName),
    ("certificate expired", Fault::OutOfDate),
    ("certificate not valid yet", Fault::OutOfDate),
    ("alert: CertificateRequired", Fault::NeedsClientCertificate),
    ("alert: UnknownCA", Fault::NeedsClientCertificate),
    ("alert: DecryptError", Fault::NeedsClientCertificate),
];

impl Fault {
    pub(crate) fn of(error: &reqwest::Error) -> Self {
        // The text of the error itself has the URL, and with it text of the user.
        for cause in std::iter::successors(error.source(), |&cause| cause.source()) {
            let kind = cause.downcast_ref::<io::Error>().map(io::Error::kind);
            if kind == Some(ErrorKind::ConnectionRefused) {
                return Self::NotListening;
            }
            let text = cause.to_string();
            if let Some((_, fault)) = TEXTS.iter().find(|(part, _)| text.contains(part)) {
                return *fault;
            }
        }
        if error.is_timeout() {
            return Self::TimedOut;
        }
        // In TLS 1.3 a node refuses a client's certificate after the handshake. If its alert
        // arrives before the request is written, the HTTP library drops it.
        let has_tls = error.url().is_some_and(|url| url.scheme() == "https");
        let is_after_handshake = has_tls && error.is_request() && !error.is_connect();
        if is_after_handshake { Self::ClosedAfterHandshake } else { Self::Other }
    }

    pub(crate) fn advice(self) -> String {
        let program = program();
        match self {
            Self::NotListening => format!(
                "no node is running at this address: start it (`systemctl start acquaint` or \
                 `{program} serve`), or correct --url or ACQUAINT_URL"
            ),
            Self::UnknownHost => "the name of the host is unknown: check it in the address".into(),
            Self::TimedOut => {
                "the host does not respond: check that it is up, and that no firewall blocks the port"
                    .into()
            }
            Self::NeedsTls => "this port uses TLS: begin the address with https://".into(),
            Self::HasNoTls => "this port does not use TLS: begin the address with http://".into(),
            Self::UnknownAuthority => {
                "the authority of the node's certificate is unknown: set ACQUAINT_CA_FILE or \
                 --ca-file to the ca.crt of this cluster"
                    .into()
            }
            Self::WrongName => format!(
                "the node's certificate does not name this host: use a host that it names, or \
                 issue another one with `{program} cert create-node`"
            ),
            Self::OutOfDate => format!(
                "the node's certificate is not valid at this time: check the clock, or renew it \
                 with `{program} cert create-node`"
            ),
            Self::NeedsClientCertificate => {
                "the node requires a client certificate of its authority: set \
                 ACQUAINT_CLIENT_CERTIFICATE_FILE and ACQUAINT_CLIENT_KEY_FILE"
                    .into()
            }
            Self::ClosedAfterHandshake => {
                "the connection ended without a response: look in the node's log, or, if it \
                 requires a client certificate, set ACQUAINT_CLIENT_CERTIFICATE_FILE and \
                 ACQUAINT_CLIENT_KEY_FILE"
                    .into()
            }
            Self::Other => {
                "check that the node is still running, and the scheme, host and port in --url or \
                 ACQUAINT_URL"
                    .into()
            }
        }
    }
}
