//! The mails that are no part of a conversation with a customer.

use std::fmt;

use mail_parser::Message;
use serde::{Deserialize, Serialize};

use crate::company::parts;

/// The starts of the subjects of automatic replies that lack the header of RFC 3834.
const AUTOMATIC_SUBJECTS: &str = "automatic reply:|auto-reply:|autoreply:|auto reply:|\
    out of office:|out of office autoreply:|automatische antwort:|abwesenheitsnotiz|\
    réponse automatique|respuesta automática:|risposta automatica:|automatisch antwoord:";

/// The headers of a mail that a rule of a mailbox has passed on.
const REDIRECTED: [&str; 4] =
    ["resent-from", "resent-to", "x-ms-exchange-inbox-rules-loop", "x-ms-exchange-forwardingloop"];
/// The names of the addresses from which forms write, without punctuation.
const FORM_NAMES: [&str; 9] = [
    "form",
    "forms",
    "webform",
    "contactform",
    "formresponses",
    "formsubmission",
    "formsubmissions",
    "submissions",
    "wordpress",
];

/// The reason why a mail gives no message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Skip {
    /// An automatic reply or notification.
    Automatic,
    /// A report on the delivery or the reading of another mail.
    Bounce,
    /// A newsletter, or a mail of another's list.
    Bulk,
    /// A draft, or a mail that the mailbox has marked as spam.
    DraftOrSpam,
    /// A mail of a hosted form that does not say who has filled it in.
    Form,
    /// A mail from the company to nobody else.
    Internal,
    /// A mail that is neither from the company nor to it.
    Unrelated,
}

impl fmt::Display for Skip {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Automatic => "automatic reply or notification",
            Self::Bounce => "bounce or receipt",
            Self::Bulk => "newsletter or mailing list",
            Self::DraftOrSpam => "draft or spam",
            Self::Form => "form without the visitor's address in `Reply-To`",
            Self::Internal => "within the company",
            Self::Unrelated => "neither from nor to the company",
        })
    }
}

impl Skip {
    /// The reason that the headers show without the company's addresses.
    pub(crate) fn of(headers: &Message<'_>) -> Option<Self> {
        let has = |name: &str| header(headers, name).is_some();
        let submitted = header(headers, "auto-submitted").unwrap_or_default();
        // Microsoft 365 marks a person's mail as generated when a rule passes it on.
        let is_generated =
            submitted.starts_with("auto-generated") && !REDIRECTED.into_iter().any(has);
        match Self::of_form(headers) {
            Some(Self::Bounce) => Some(Self::Bounce),
            _ if is_generated => Some(Self::Automatic),
            other => other,
        }
    }

    /// The same if a form has sent the mail, which is then generated.
    pub(crate) fn of_form(headers: &Message<'_>) -> Option<Self> {
        let value = |name: &str| header(headers, name).unwrap_or_default();
        let has = |name: &str| header(headers, name).is_some();
        let is_report = headers.content_type().is_some_and(|one| one.subtype() == Some("report"));
        let is_daemon =
            value("from").contains("mailer-daemon") || value("from").contains("postmaster@");
        if is_report || is_daemon || has("x-failed-recipients") {
            return Some(Self::Bounce);
        }
        let subject = headers.subject().unwrap_or_default().to_lowercase();
        let submitted = value("auto-submitted");
        let has_person =
            ["auto-generated", "auto-forwarded"].iter().any(|one| submitted.starts_with(one));
        if submitted.starts_with("auto") && !has_person
            || has("x-autoreply")
            || has("x-autorespond")
            || value("precedence") == "auto_reply"
            || value("return-path") == "<>"
            || AUTOMATIC_SUBJECTS.split('|').any(|start| subject.starts_with(start))
        {
            return Some(Self::Automatic);
        }
        let is_put_aside = |label: &str| matches!(label.trim(), "draft" | "drafts" | "spam");
        let is_marked = value("x-gmail-labels").split(',').any(is_put_aside)
            || value("x-unsent") == "1"
            || has("x-mozilla-draft-info")
            || value("x-spam-flag") == "yes";
        if is_marked {
            return Some(Self::DraftOrSpam);
        }
        let is_bulk = matches!(value("precedence").as_str(), "bulk" | "list" | "junk");
        (is_bulk || has("list-id") || has("list-unsubscribe")).then_some(Self::Bulk)
    }
}

/// The first value of a header, in lower case.
pub(crate) fn header(headers: &Message<'_>, name: &str) -> Option<String> {
    let value = headers.headers().all(name).find_map(|one| str::from_utf8(one.raw_value()).ok())?;
    Some(value.trim().to_lowercase())
}

/// Whether an address is that of a program, which reads no reply.
pub(crate) fn is_robot(address: &str) -> bool {
    let name = parts(address).0.replace(['-', '_', '.'], "");
    name.contains("noreply")
        || is_form(address)
        || name.contains("donotreply")
        || matches!(name.as_str(), "mailer" | "notification" | "notifications")
}

/// Whether an address is that of a form, such as `form-submission@squarespace.info`.
pub(crate) fn is_form(address: &str) -> bool {
    FORM_NAMES.contains(&parts(address).0.replace(['-', '_', '.'], "").as_str())
}
