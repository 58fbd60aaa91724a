//! The identity doctor: finds doubtful merges, and senders and identifiers that keep customers
//! apart.
//!
//! ```text
//! counts of the sources ─┐
//! evidence by source ────┼─► DataSurvey ─► findings, each with a remedy
//! identity graph ────────┘
//! ```
//!
//! - [`survey`] reads bounded pages of one view, and [`findings`] decides without reading.
//! - Evidence and vertices are in the order of their hashes. The part of a large workspace that is
//!   read is therefore a random sample.

mod doubts;
mod findings;
mod survey;
mod things;

use std::collections::BTreeMap;

use acquaint_api::profiles::DoctorBody;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_storage::row::SourceTotals;

use crate::{Reports, sources};

/// Bytes that one check reads, at most. It keeps little of them, so this is more than other
/// reads have.
pub(crate) const BYTES_MAX: u64 = 256 << 20;
/// Samples of one finding, at most.
const SAMPLES_MAX: usize = 3;

/// Identifiers with the same problem.
#[derive(Debug, Default)]
struct Affected {
    count: u64,
    /// Some of them, as `namespace:value`.
    samples: Vec<String>,
}

/// The kind of a namespace, on which a remedy depends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Holder {
    /// Each value is the login of one person.
    Login,
    /// Each value reaches people: an address, a phone number, a card.
    Contact,
    /// Each value is a browser or a device.
    Device,
}

/// A namespace with its kind.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Namespace {
    holder: Holder,
    name: String,
}

/// The data that the findings depend on.
#[derive(Debug, Default)]
struct DataSurvey {
    /// The messages by source.
    totals: BTreeMap<String, SourceTotals>,
    /// By source: namespaces in which no value was ever linked to a person.
    unlinked: BTreeMap<(String, Namespace), Affected>,
    /// By source: links of public keys that have no effect.
    claimed: BTreeMap<String, Affected>,
    /// Addresses that servers know, and that only a page connects with a login.
    unproved: BTreeMap<Namespace, Affected>,
    /// Logins and addresses that only a page connects with their customer.
    left_out: BTreeMap<Namespace, Affected>,
    /// Identifiers with more customers than one household has.
    shared: BTreeMap<Namespace, Affected>,
    /// Addresses of several logins or people who remain separate customers.
    shared_addresses: BTreeMap<Namespace, Affected>,
    /// Identifiers that are blocked.
    blocked: BTreeMap<Namespace, Affected>,
    /// Examined identifiers.
    identifiers: u64,
    /// Whether all of them were examined.
    is_complete: bool,
}

/// Examines the workspace of a context.
pub(crate) fn examine(
    reports: &Reports,
    context: &ReadContext<'_>,
    now: Timestamp,
) -> Result<DoctorBody, Error> {
    context.disclosure().require_links("the findings of the identity doctor")?;
    let (totals, _) = sources::totals(reports, context)?;
    let survey = survey::survey(context, totals)?;
    let (mut findings, has_all_doubts) = doubts::findings(context)?;
    findings.extend(findings::findings(&survey, now));
    Ok(DoctorBody {
        findings,
        identifiers: survey.identifiers,
        complete: survey.is_complete && has_all_doubts,
        warnings: things::warnings(context)?,
    })
}
