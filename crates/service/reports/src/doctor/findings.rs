//! Decides on findings, and says what to do about each.
//!
//! - Counts of messages are totals since the first message, so a problem that was solved stays in
//!   them. A finding about messages therefore needs a recent one.
//! - Texts address the owner of a source, who knows the own shop but not this program.

use std::collections::BTreeMap;

use acquaint_api::profiles::{FindingBody, FindingCode};
use acquaint_api::tracking::{Note, RejectReason};
use acquaint_identity::Trust;
use acquaint_profile::Timestamp;
use acquaint_profile::readable::counted;
use acquaint_storage::row::{RemarkRow, SourceSample, SourceTotals};

use super::{Affected, DataSurvey, Holder, Namespace, SAMPLES_MAX};

/// The age at which the last message with a problem no longer counts, in milliseconds: a week.
const RECENT_MS: i64 = 7 * 24 * 60 * 60 * 1_000;
/// One in so many messages may have a problem. Every large stream has some of them.
const MESSAGES_PER_PROBLEM: u64 = 1_000;

pub(super) fn findings(survey: &DataSurvey, now: Timestamp) -> Vec<FindingBody> {
    let mut findings = Vec::new();
    for (source, totals) in &survey.totals {
        of_messages(source, totals, now, &mut findings);
    }
    for ((source, namespace), unlinked) in &survey.unlinked {
        findings.push(never_linked(source, namespace, unlinked));
    }
    for (source, claimed) in &survey.claimed {
        findings.push(claimed_link(source, claimed));
    }
    // The findings of a source stay together, in the order of their codes.
    findings.sort_by(|one, other| (&one.source, one.code).cmp(&(&other.source, other.code)));
    for (of_kind, finding) in [
        (&survey.unproved, unproved as fn(&Namespace, u64) -> Texts),
        (&survey.left_out, left_out),
        (&survey.shared, shared),
        (&survey.shared_addresses, shared_address),
        (&survey.blocked, blocked),
    ] {
        findings.extend(of_kind.iter().map(|(namespace, affected)| {
            of_identifiers(finding(namespace, affected.count), None, namespace, affected)
        }));
    }
    findings
}

/// A code with the finding and the remedy in words.
type Texts = (FindingCode, String, &'static str);

/// The findings about the messages of a source.
fn of_messages(
    source: &str,
    totals: &SourceTotals,
    now: Timestamp,
    findings: &mut Vec<FindingBody>,
) {
    let reasons = [
        RejectReason::MissingIdentifier,
        RejectReason::InvalidIdentifier,
        RejectReason::TooManyIdentifiers,
    ];
    let rejected = sum(&totals.reasons, &reasons.map(RejectReason::as_str));
    let noted = |note: Note| sum(&totals.notes, &[note.as_str()]);
    let mut add = |remark: RemarkRow, (code, what, advice): (FindingCode, &str, &str)| {
        let last = remark.samples.first().map(|sample| sample.received);
        let is_recent = last.is_some_and(|last| now.0.saturating_sub(last.0) <= RECENT_MS);
        let is_rare = remark.messages.saturating_mul(MESSAGES_PER_PROBLEM) < totals.messages();
        if !is_recent || is_rare {
            return;
        }
        let ids = remark.samples.into_iter().filter_map(|sample| sample.message_id);
        findings.push(FindingBody {
            code,
            source: Some(source.to_owned()),
            namespace: None,
            count: remark.messages,
            message: format!("{} from `{source}` {what}", counted(remark.messages, "message")),
            advice: advice.to_owned(),
            sample_identifiers: Vec::new(),
            sample_message_ids: ids.take(SAMPLES_MAX).collect(),
            merges: Vec::new(),
        });
    };
    add(
        rejected,
        (
            FindingCode::MissingIdentifier,
            "had no valid identifier. Such messages are rejected and not stored.",
            "Send `userId` or `anonymousId` with every message. Then send the rejected ones again.",
        ),
    );
    add(
        noted(Note::PlaceholderDropped),
        (
            FindingCode::PlaceholderDropped,
            "had a placeholder such as `null` in place of an identifier. It was ignored.",
            "Leave a member out if its value is unknown. The messages show which code fills it.",
        ),
    );
    add(
        noted(Note::TimeClamped),
        (
            FindingCode::WrongClock,
            "had a time in the future. Such messages count at their time of receipt.",
            "Correct the clock of the sender, and send `timestamp` with its offset, such as \
         `2026-01-31T12:00:00+01:00`: a local time that ends with `Z` is hours wrong.",
        ),
    );
    add(
        noted(Note::TimeDropped),
        (
            FindingCode::UnreadableTime,
            "had no usable time. Such messages count at their time of receipt.",
            "Send `timestamp` in the format `2026-01-31T12:00:00Z`.",
        ),
    );
    add(
        noted(Note::IdentityUnverified),
        (
            FindingCode::InvalidIdentityHash,
            "had an `identityHash` that does not prove the `userId`. Such messages count as public.",
            "Compare the hash with `acquaint identity hash --user ID`, and `identity_secrets` in the \
         configuration with the secret of your backend.",
        ),
    );
    // The orders of other servers can be kept apart on purpose.
    if totals.trust == Trust::Public {
        add(
            noted(Note::KeptApart),
            (
                FindingCode::ClaimedFact,
                "stated attributes, consents or orders that your servers state, too. Your servers take \
             precedence.",
                "Orders need no change. If customers edit their data on the page, let your backend \
             prove their login with `context.identityHash`.",
            ),
        );
    }
}

/// The messages with any of these reasons or notes.
fn sum(remarks: &BTreeMap<String, RemarkRow>, kinds: &[&str]) -> RemarkRow {
    let mut sum = RemarkRow::default();
    for remark in kinds.iter().filter_map(|kind| remarks.get(*kind)) {
        sum.messages += remark.messages;
        sum.samples.extend(remark.samples.iter().cloned());
    }
    sum.samples.sort_by(|one: &SourceSample, other| other.cmp(one));
    sum
}

fn never_linked(source: &str, namespace: &Namespace, unlinked: &Affected) -> FindingBody {
    let values = values(namespace, unlinked.count);
    let (code, what, advice) = match namespace.holder {
        Holder::Device => (
            FindingCode::AnonymousOnly,
            "None of them belongs to a known customer",
            "Call `identify` with the `userId` when a visitor logs in or orders. The earlier \
             visits then belong to this customer.",
        ),
        Holder::Login => (
            FindingCode::LoginAlone,
            "None of them was ever seen with an email address, a phone number or a card",
            "Send `traits.email` or `traits.phone` once for each customer, for example at the \
             registration. Until then newsletters, calls and purchases in a store are other \
             customers.",
        ),
        Holder::Contact => (
            FindingCode::NeverLinked,
            "None of them was ever seen with another identifier of a customer",
            "Send the `userId` in the same message, at least once for each customer, or import a \
             list that has both.",
        ),
    };
    let message = format!("`{source}` sends {values}. {what}.");
    of_identifiers((code, message, advice), Some(source), namespace, unlinked)
}

fn claimed_link(source: &str, claimed: &Affected) -> FindingBody {
    let links = counted(claimed.count, "link");
    FindingBody {
        code: FindingCode::ClaimedLink,
        source: Some(source.to_owned()),
        namespace: None,
        count: claimed.count,
        message: format!(
            "{links} between identifiers from `{source}` have no effect: its key is public, and \
             your servers already describe these customers."
        ),
        advice: "Send both identifiers once from a server. For an address that no server knows, \
                 a login with `context.identityHash` is enough. `acquaint explain` shows the \
                 refused links."
            .to_owned(),
        sample_identifiers: claimed.samples.clone(),
        sample_message_ids: Vec::new(),
        merges: Vec::new(),
    }
}

fn unproved(namespace: &Namespace, count: u64) -> Texts {
    let message = format!(
        "{} known to a server or connector, but only claimed for a customer by a page. Mails, \
         texts and tickets of such an address are in a profile of their own. Its refusals reach \
         the customer too.",
        are(namespace, count)
    );
    let advice = "Prove each address: send `identify` with the `userId` and the address from your \
                  server, for example when the customer confirms it, or import a list that has \
                  both. `context.identityHash` proves only the login.";
    (FindingCode::ClaimedLink, message, advice)
}

fn left_out(namespace: &Namespace, count: u64) -> Texts {
    let message = format!(
        "{} connected with a customer only by a page. Such a key reads, exports and erases only \
         its own messages. Lists, files and search results do not give it as the customer's.",
        are(namespace, count)
    );
    let advice = "Prove each one: send `identify` with the `userId` and the address from your \
                  server, or import a list that has both. If nobody can send false data through \
                  your pages, set `trust_pages = true` for the workspace.";
    (FindingCode::ClaimedLink, message, advice)
}

fn shared(namespace: &Namespace, count: u64) -> Texts {
    let advice = match namespace.holder {
        Holder::Device => {
            "Kiosks and tills need no change. On a customer's own device, call `reset` at the \
             logout, so that the next visitor gets a new id."
        }
        Holder::Login => {
            "Check whether a sender uses one `userId` for all visitors, such as `webshop`. Send no \
             `userId` before the login. Logins of staff need no change."
        }
        Holder::Contact => {
            "Mailboxes and telephones of families or offices need no change. Check whether a form \
             or a till enters one value for everybody, and leave the field empty instead."
        }
    };
    let message = format!(
        "{} shared by more people than one household has. Such values identify no customer.",
        are(namespace, count)
    );
    (FindingCode::SharedIdentifier, message, advice)
}

fn shared_address(namespace: &Namespace, count: u64) -> Texts {
    let message = format!(
        "{} used by several logins or people, who remain separate customers.",
        are(namespace, count)
    );
    let advice = "Families, offices and front desks need no change. If they are one person, join \
                  them with `acquaint facts add must-link`, or send an `alias` from a server.";
    (FindingCode::SharedAddress, message, advice)
}

fn blocked(namespace: &Namespace, count: u64) -> Texts {
    let message = format!(
        "{} blocked by the identity rules or an operator. Such values identify no customer.",
        are(namespace, count)
    );
    let advice = "Correct the form or import that sends them. If one belongs to a customer, see \
                  `acquaint facts list` and `acquaint identity rules`.";
    (FindingCode::BlockedIdentifier, message, advice)
}

fn of_identifiers(
    (code, message, advice): Texts,
    source: Option<&str>,
    namespace: &Namespace,
    affected: &Affected,
) -> FindingBody {
    FindingBody {
        code,
        source: source.map(str::to_owned),
        namespace: Some(namespace.name.clone()),
        count: affected.count,
        message,
        advice: advice.to_owned(),
        sample_identifiers: affected.samples.clone(),
        sample_message_ids: Vec::new(),
        merges: Vec::new(),
    }
}

/// `1 value of email`, `2 values of email`.
fn values(namespace: &Namespace, count: u64) -> String {
    format!("{} of `{}`", counted(count, "value"), namespace.name)
}

fn are(namespace: &Namespace, count: u64) -> String {
    format!("{} {}", values(namespace, count), if count == 1 { "is" } else { "are" })
}
