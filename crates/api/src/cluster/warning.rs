//! Warnings for the operator, and the responses that have them.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::cluster::ReloadBody;
use crate::profiles::DoctorBody;

/// A problem that does not stop a node, and its remedy.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct WarningBody {
    /// The stable code, such as `published_secret`. Later releases can have further ones.
    pub code: String,
    /// The problem in words.
    pub message: String,
    /// The remedy.
    pub advice: String,
}

impl WarningBody {
    /// Creates a warning.
    pub fn new(code: &str, message: impl Into<String>, advice: impl Into<String>) -> Self {
        Self { code: code.to_owned(), message: message.into(), advice: advice.into() }
    }
}

/// The findings of a check, with the warnings about the workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct DoctorReport {
    /// The findings.
    #[serde(flatten)]
    pub check: DoctorBody,
    /// The problems that have no code of a finding.
    #[serde(default)]
    pub warnings: Vec<WarningBody>,
}

impl DoctorReport {
    /// Creates a report.
    pub fn new(check: DoctorBody, warnings: Vec<WarningBody>) -> Self {
        Self { check, warnings }
    }
}

/// The result of a reload, with the warnings about the file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[non_exhaustive]
pub struct ReloadReport {
    /// The differences.
    #[serde(flatten)]
    pub reload: ReloadBody,
    /// The secrets that are published, or differ between the file and the cluster.
    #[serde(default)]
    pub warnings: Vec<WarningBody>,
}

impl ReloadReport {
    /// Creates a report.
    pub fn new(reload: ReloadBody, warnings: Vec<WarningBody>) -> Self {
        Self { reload, warnings }
    }
}
