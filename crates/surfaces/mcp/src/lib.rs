//! Tools for agents in the Model Context Protocol (MCP), over any
//! [`Service`](acquaint_api::Service).
//!
//! ```text
//! agent ── HTTP ───► http::respond ─┐
//! agent ── stdio ──► stdio::serve ──┴─► Server ─► tools ─► Service
//! ```
//!
//! - The service holds the caller, so no tool has an argument for a workspace, a purpose or a
//!   token.
//! - There are no sessions: every request can go to another node.
//! - The text and the structured content of a result each have the facts and the positions.
//! - An error of a tool is a result that says what to do. An error of the protocol is a wrong
//!   method or tool name.
//!
//! Source: the specification, revision 2026-07-28, <https://modelcontextprotocol.io/specification>.

mod http;
mod prompts;
mod server;
mod stdio;
mod tools;

pub use self::http::{refuse_write, respond};
pub use stdio::{StdioError, serve_stdio};
