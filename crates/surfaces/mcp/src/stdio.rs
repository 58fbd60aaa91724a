//! MCP over standard input and output, for an agent on the same machine.

use std::sync::Arc;

use acquaint_api::Service;
use rmcp::ServiceExt;

use crate::server::Server;

/// The error that ends the conversation with an agent.
#[derive(Debug, thiserror::Error)]
pub enum StdioError {
    /// The agent did not begin with a valid request.
    #[error("cannot begin the conversation: {0}")]
    Beginning(String),
    /// The conversation ended with an error.
    #[error("the conversation ended: {0}")]
    End(String),
}

/// Serves one agent until it closes standard input.
///
/// # Errors
///
/// Fails if the agent does not follow the protocol.
pub async fn serve_stdio(service: Arc<dyn Service>) -> Result<(), StdioError> {
    let running = Server::new(service).serve(rmcp::transport::stdio()).await;
    let running = running.map_err(|error| StdioError::Beginning(error.to_string()))?;
    running.waiting().await.map_err(|error| StdioError::End(error.to_string()))?;
    Ok(())
}
