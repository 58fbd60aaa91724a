//! The messages of the import for a reader who has a form, and knows no flag and no target.

use std::sync::LazyLock;

use acquaint_api::tracking::{Note, RejectReason};
use regex::{Captures, Regex};

use crate::Reject;
use crate::mapping::{Kind, member};

/// Advice for the command line, and the same for the form.
const PHRASES: [(&str, &str); 26] = [
    ("without --date-order dmy or --date-order mdy", "until you set the order of day and month"),
    ("is --date-order missing, dmy or mdy?", "set the order of day and month"),
    ("without --timezone, for example --timezone Europe/Berlin", "until you set a time zone"),
    ("is --timezone missing, for example Europe/Berlin?", "set one"),
    ("no offset", "no time zone"),
    ("is --decimal missing?", "set the form of numbers"),
    ("is --encoding missing, for example windows-1252?", "save the file as CSV UTF-8"),
    ("add, for example, --constant properties.currency=USD", "you can set one"),
    ("--sheet selects from", "you can set the sheet to one of"),
    ("choose with --sheet from", "set the sheet to one of"),
    ("unknown --sheet", "unknown sheet"),
    (", which --value can translate", ""),
    ("--constant properties.currency", "the currency that you have set"),
    ("an id of the tickets: --map it to", "no column is certain to be"),
    (
        "an identifier: --map a column of the header",
        "no column identifies the customer: import a column of the header",
    ),
    (
        "to userId, traits.email, traits.phone or id.<namespace>, or choose another --header-line",
        "as email address, phone or login, or set the line of the header",
    ),
    (
        "rows with a userId join the customer who has this login",
        "choose the one with their email address or login",
    ),
    ("show no single order", "can be read in two ways"),
    (", 31.10.2025 14:05 or 2025-10-31T14:05:00Z", " or 31.10.2025 14:05"),
    ("a header: ", "the table needs a header: "),
    ("as userId, map it to", "as logins, import it as"),
    ("consent.<purpose> or optout.<purpose>", "a consent or a refusal"),
    (" to account.name", " as account.name"),
    ("map the column to -", "leave the column out"),
    ("the purpose ", "the consent "),
    ("the row has no identifier", NO_IDENTIFIER),
];
const NO_IDENTIFIER: &str = "the row has no usable email address, phone or login";

/// The targets that a form offers for every table, with their labels. That of a consent is derived.
const COMMON: [(&str, &str); 15] = [
    ("-", "left out"),
    ("traits.email", "email address"),
    ("traits.phone", "phone"),
    ("phone.country", "country of the phone"),
    ("userId", "login"),
    ("traits.firstName", "first name"),
    ("traits.lastName", "last name"),
    ("traits.name", "full name"),
    ("timestamp", "time of the row"),
    ("consent.email_marketing", ""),
    ("optout.email_marketing", ""),
    ("consent.sms_marketing", ""),
    ("optout.sms_marketing", ""),
    ("consent.phone_marketing", ""),
    ("optout.phone_marketing", ""),
];
const OF_CONTACTS: [(&str, &str); 2] =
    [("groupId", "id of the account"), ("account.name", "name of the account")];
const OF_ORDERS: [(&str, &str); 9] = [
    ("properties.order_id", "order number"),
    ("properties.revenue:number", "amount of the order"),
    ("properties.currency", "currency"),
    ("order.status", "status of the order"),
    ("order.outcome", "outcome of the order"),
    ("order.refunded", "refunded amount"),
    ("item.name", "name of the item"),
    ("item.price", "price of the item"),
    ("item.quantity", "quantity of the item"),
];
const OF_TICKETS: [(&str, &str); 6] = [
    ("properties.ticket_id", "ticket number"),
    ("ticket.status", "status of the ticket"),
    ("ticket.replied", "time of the first reply"),
    ("ticket.reply_minutes", "minutes to the first reply"),
    ("ticket.reply_hours", "hours to the first reply"),
    ("ticket.solved", "time of the solution"),
];
const OF_ANSWERS: [(&str, &str); 2] =
    [("properties.score:number", "score"), ("properties.comment", "comment")];
const OF_SUBSCRIPTIONS: [(&str, &str); 6] = [
    ("properties.subscription_id", "subscription number"),
    ("properties.plan", "plan"),
    ("subscription.status", "status of the subscription"),
    ("subscription.cancelled", "time of the cancellation"),
    ("subscription.ended", "time of the end"),
    ("subscription.reason", "reason of the cancellation"),
];
const OF_CONVERSATIONS: [(&str, &str); 6] = [
    ("chat.question", "words of the customer"),
    ("chat.answer", "answer to them"),
    ("properties.conversation_id", "id of the conversation"),
    ("properties.from", "who writes"),
    ("properties.text", "text"),
    ("properties.transcript", "transcript"),
];
const OF_MAILINGS: [(&str, &str); 4] = [
    ("event", "name of the event"),
    ("mailing.opened", "whether the mail was opened"),
    ("mailing.clicked", "whether a link was clicked"),
    ("mailing.bounced", "whether the mail bounced"),
];
const OF_EVENTS: [(&str, &str); 3] = [
    ("event", "name of the event"),
    ("messageId", "id of the event"),
    ("anonymousId", "id of the browser"),
];

static TARGET: LazyLock<Regex> = LazyLock::new(|| {
    let dotted = r"(traits|properties|context|item|order|ticket|subscription|mailing|chat|vendor|phone|account|consent|optin|optout)(\.\w+)+";
    pattern(&format!(r"\b({dotted}(:\w+)?|userId|groupId|anonymousId|messageId|timestamp)\b"))
});
static ADVICE: LazyLock<Regex> =
    LazyLock::new(|| pattern(r"\bmap (it|a column|the refunded amount) to\b"));
/// A last clause with a flag that the form does not have.
static FLAGGED: LazyLock<Regex> = LazyLock::new(|| pattern(r"(?s)[;:] [^;:]*--[a-z]{3}.*"));

fn pattern(text: &str) -> Regex {
    Regex::new(text).expect("the pattern is a tested constant")
}

/// A message of the import without flags and targets. Text between backticks is from the file.
pub fn plain(message: &str) -> String {
    let parts = message.split('`').enumerate();
    let parts =
        parts.map(|(index, part)| if index % 2 == 0 { reworded(part) } else { part.into() });
    Vec::from_iter(parts).join("`")
}

fn reworded(part: &str) -> String {
    let phrased = PHRASES.iter().fold(part.to_owned(), |text, (old, new)| text.replace(old, new));
    let unflagged = FLAGGED.replace(&phrased, "");
    let advised = ADVICE.replace_all(&unflagged, "import $1 as");
    let named =
        TARGET.replace_all(&advised, |found: &Captures| format!("“{}”", meaning(&found[0])));
    named.replace("_marketing", " marketing")
}

/// The targets that a form offers for a column.
pub fn targets(kind: Option<Kind>, column: &str) -> Vec<String> {
    let (root, own): (_, &[_]) = match kind {
        None | Some(Kind::Contacts) => ("traits", &OF_CONTACTS),
        Some(Kind::Orders | Kind::Items | Kind::Payments) => ("properties", &OF_ORDERS),
        Some(Kind::Tickets) => ("properties", &OF_TICKETS),
        Some(Kind::Answers) => ("properties", &OF_ANSWERS),
        Some(Kind::Subscriptions) => ("properties", &OF_SUBSCRIPTIONS),
        Some(Kind::Conversations) => ("properties", &OF_CONVERSATIONS),
        Some(Kind::Mailings) => ("properties", &OF_MAILINGS),
        Some(Kind::Events) => ("properties", &OF_EVENTS),
    };
    let free = format!("{root}.{}", member(column));
    let mut all = Vec::from_iter(COMMON.iter().chain(own).map(|(target, _)| (*target).to_owned()));
    if all.iter().all(|target| path(target) != free) {
        all.extend(["", ":number", ":date"].map(|kind| format!("{free}{kind}")));
    }
    all
}

fn path(target: &str) -> &str {
    target.split(':').next().unwrap_or_default()
}

/// A target in words.
pub fn meaning(target: &str) -> String {
    let (own_path, kind) = target.split_once(':').unwrap_or((target, ""));
    let all = [
        &COMMON[..],
        &OF_CONTACTS,
        &OF_ORDERS,
        &OF_TICKETS,
        &OF_ANSWERS,
        &OF_SUBSCRIPTIONS,
        &OF_CONVERSATIONS,
        &OF_MAILINGS,
        &OF_EVENTS,
    ]
    .concat();
    let known = all.iter().find(|(one, label)| path(one) == own_path && !label.is_empty());
    let (root, name) = own_path.split_once('.').unwrap_or(("", own_path));
    let name = spaced(name);
    let form = match kind {
        "number" | "date" | "time" | "list" => format!(" ({kind})"),
        "bool" => " (yes or no)".to_owned(),
        _ => String::new(),
    };
    match (known, root) {
        (Some((_, label)), _) if kind == "cents" => format!("{label}, in cents"),
        (Some((_, label)), _) => (*label).to_owned(),
        (_, "consent") if kind == "inverted" => format!("{name}: yes refuses, no agrees"),
        (_, "consent") => format!("{name}: yes agrees, no refuses"),
        (_, "optin") => format!("{name}: yes agrees"),
        (_, "optout") if ["any", "time"].contains(&kind) => format!("{name}: a value refuses"),
        (_, "optout") => format!("{name}: yes refuses"),
        (_, "consent_time" | "optin_time") => format!("{name}: time of the decision"),
        (_, "id" | "record" | "vendor") => format!("identifier: {name}"),
        (_, "traits") => format!("trait: {name}{form}"),
        (_, "item" | "order" | "ticket" | "subscription" | "account") => {
            format!("{root}: {name}{form}")
        }
        _ => format!("detail: {name}{form}"),
    }
}

/// A name such as `address.postalCode` in words.
fn spaced(name: &str) -> String {
    let mut words = String::new();
    for character in name.chars() {
        match character {
            '_' | '.' => words.push(' '),
            ',' => words.push_str(", "),
            'A'..='Z' => words.extend([' ', character.to_ascii_lowercase()]),
            other => words.push(other),
        }
    }
    words
}

pub(super) fn of_reject(reject: &Reject) -> String {
    match reject.reason {
        RejectReason::MissingIdentifier | RejectReason::MissingEvent | RejectReason::Expired => {
            of_reason(reject.reason).to_owned()
        }
        _ => plain(&reject.detail),
    }
}

pub(super) fn of_reason(reason: RejectReason) -> &'static str {
    match reason {
        RejectReason::MissingIdentifier => NO_IDENTIFIER,
        RejectReason::InvalidIdentifier => "an email address, phone or login is not valid",
        RejectReason::TooManyIdentifiers => "the row has too many addresses and ids",
        RejectReason::MissingEvent => "the event has no name",
        RejectReason::TooLarge | RejectReason::ValueOverBound => "the row or a cell is too long",
        RejectReason::Expired => "the row is older than the workspace keeps data",
        _ => "a cell cannot be read",
    }
}

pub(super) fn of_note(note: Note) -> &'static str {
    match note {
        Note::TimeClamped => "a time in the future was replaced by the time of the import",
        Note::TimeDropped => "a time could not be read",
        Note::TimeCorrected => "a time was corrected",
        Note::TimeDoubtful => "a consent has no certain time, so it lifts no earlier refusal",
        Note::ValueDropped => "a cell was left out, or kept as text",
        Note::FactNotTaken => "a consent or an amount is not valid, and does not count",
        Note::PlaceholderDropped => {
            "an email address, phone or login is unusable, and was left out"
        }
        Note::IdDerived => "an event had no id",
        Note::IdReused => "the id of an event was used before, for another customer",
        Note::IdentityUnverified => "a login is not proven",
        Note::NoOp => "a row has no effect",
        Note::KeptApart => "a value has no effect, because another source takes precedence",
        Note::Revoked => "only refusals count, because your data was revoked",
        Note::Reduced => "a row is so old that only its traits and consents are kept",
    }
}
