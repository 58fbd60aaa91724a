//! A connector of the configuration, compiled.

use acquaint_api::tracking::{ConnectorBody, ConnectorEventsBody};
use acquaint_config::{Config, ConnectorConfig, Secret};
use acquaint_connector::{Converter, Error as ConnectorError, Mapping, Protocol, Verifier};
use acquaint_error::Error;

/// A compiled connector.
pub struct Connector {
    /// The name of its workspace.
    pub workspace: String,
    /// Its configuration.
    pub config: ConnectorConfig,
    /// Its mapping.
    pub converter: Converter,
    pub(crate) verifier: Verifier,
}

impl Connector {
    /// Compiles all connectors of a configuration.
    pub fn all(config: &Config) -> Result<Vec<Self>, Error> {
        let mut connectors = Vec::new();
        for workspace in &config.workspaces {
            for configured in &workspace.connectors {
                let (workspace, name) = (&workspace.name, &configured.name);
                let invalid = |error| {
                    let message = format!("connector `{name}` of workspace `{workspace}`: {error}");
                    Error::Configuration(message)
                };
                connectors.push(Self::new(workspace, configured).map_err(invalid)?);
            }
        }
        Ok(connectors)
    }

    fn new(workspace: &str, config: &ConnectorConfig) -> Result<Self, ConnectorError> {
        let invalid = |reason: &str| ConnectorError::Definition(reason.to_owned());
        let protocol = Protocol::new(config.preset.as_deref(), &config.protocol)?;
        match (protocol.answers(), &config.purpose) {
            (true, None) => return Err(invalid("missing `purpose`: the reply has a context")),
            (false, Some(_)) => return Err(invalid("`purpose` needs `answer` in the protocol")),
            _ => {}
        }
        let mapping = match (&config.mapping, &config.preset) {
            (Some(file), _) => Mapping::parse(&file.text)
                .map_err(|error| invalid(&format!("{}: {error}", file.path.display())))?,
            (None, Some(preset)) => Mapping::preset(preset)?,
            (None, None) => return Err(invalid("missing `preset` or `mapping`")),
        };
        let secrets = std::iter::once(&config.secret).chain(&config.previous_secrets);
        let secrets: Vec<_> = secrets.map(Secret::expose).collect();
        let verify_token = config.verify_token.as_ref().map(Secret::expose);
        Ok(Self {
            workspace: workspace.to_owned(),
            config: config.clone(),
            converter: Converter::new(&config.name, &protocol, mapping, &config.options)?,
            verifier: Verifier::new(&protocol, &secrets, config.url.as_deref(), verify_token)?,
        })
    }

    /// The configured URL without secrets, or else the path.
    pub fn url(&self) -> String {
        let path = || format!("/v1/connectors/{}/{}", self.workspace, self.config.name);
        self.verifier.url().map_or_else(path, str::to_owned)
    }

    pub(super) fn body(&self, events: Vec<ConnectorEventsBody>) -> ConnectorBody {
        ConnectorBody { preset: self.config.preset.clone(), url: self.url(), events }
    }
}
