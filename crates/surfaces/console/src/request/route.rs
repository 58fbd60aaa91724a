//! The routes of the console, and the cost of each.

use acquaint_api::profiles::SubjectFormat;
use http::Method;
use percent_encoding::percent_decode_str;

use crate::ROOT;
use crate::assets::Asset;

/// The meaning of a method and a path. A text in it is the key, name or id of its subject.
pub(crate) enum Route {
    Asset(Asset),
    SignIn,
    SignOut,
    Drawing(String),
    MembersFile(String),
    SubjectFile(String, SubjectFormat),
    ReceiptFile(String),
    ReportFile,
    SaveSegment,
    SaveComputed,
    MeasureFile,
    SaveMeasureSegment,
    Import(ImportStep),
    Screen(Screen),
    Change(Change),
}

/// A request that is answered with a page.
pub(crate) enum Screen {
    Search,
    Queue,
    Connect,
    Keys,
    CreateKey,
    Webhooks,
    CreateWebhook,
    Webhook(String),
    TestWebhook(String),
    RotateWebhook(String),
    Profile(String),
    Story(String, Part),
    Timeline(String),
    Identity(String),
    Membership(String),
    Privacy(String),
    Accounts,
    Account(String),
    Erasures,
    Erasure(String),
    Experience,
    Measure,
    Segments,
    Segment(String),
    EditSegment(String),
    SegmentForm,
    Computed,
    Candidates,
    Duplicates,
    Hubs,
    Decisions,
    Merges,
    Preview,
    WrongMerge,
    Sources,
    Doctor,
    Cluster,
    Try,
    Send,
    Follow,
    Unknown,
}

/// A request of the import of a list.
#[derive(Clone, Copy)]
pub(crate) enum ImportStep {
    Choose,
    Upload,
    Runs,
    ConfirmUndo,
    Undo,
    Refusals,
}

/// A part of the story of a customer.
#[derive(Clone, Copy)]
pub(crate) enum Part {
    Orders,
    Matters,
    Conversations,
}

/// A form that changes data and leads back to a page.
pub(crate) enum Change {
    Statement(String),
    Segment(String),
    Answer,
    RevokeKey,
    ResumeWebhook(String),
    DeleteWebhook(String),
    StateFact,
    UndoFact,
    Erase,
    LiftSuppression(String),
    MoveLeader,
}

/// The kind of work of a request. The server applies the limit that the API has for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cost {
    /// Logins, files and the cluster, which operators need on an overloaded node, too.
    Free,
    /// A few bounded reads, or one write.
    Request,
    /// A read of as many rows as an export has.
    Scan,
    /// A wait for changes.
    Wait,
    /// A form with a file, which the server receives only when it has admitted the request.
    Upload,
}

impl Cost {
    /// The cost of a request whose body has not arrived.
    pub fn of(method: &Method, path: &str) -> Self {
        Route::of(method, path).cost()
    }
}

impl Route {
    pub(crate) fn of(method: &Method, path: &str) -> Self {
        let path = path.strip_prefix(ROOT).unwrap_or(path);
        let segments: Vec<&str> = path.split('/').filter(|segment| !segment.is_empty()).collect();
        let unknown = Self::Screen(Screen::Unknown);
        match (method == Method::POST, &segments[..]) {
            (true, ["sign-in"]) => Self::SignIn,
            (true, ["sign-out"]) => Self::SignOut,
            (true, ["customers", key]) => Self::Change(Change::Statement(decoded(key))),
            (true, ["review", "state"]) => Self::Change(Change::StateFact),
            (true, ["review", "undo"]) => Self::Change(Change::UndoFact),
            (true, ["erasures"]) => Self::Change(Change::Erase),
            (_, ["erasures", "preview"]) => Self::Screen(Screen::Erasures),
            (true, ["erasures", id, "lift"]) => Self::Change(Change::LiftSuppression(decoded(id))),
            (true, ["cluster", "move"]) => Self::Change(Change::MoveLeader),
            (true, ["segment", "save"]) => Self::SaveSegment,
            (_, ["segment"] | ["segment", "save"]) => Self::Screen(Screen::SegmentForm),
            (true, ["segments", name]) => Self::Change(Change::Segment(decoded(name))),
            (true, ["computed"]) => Self::SaveComputed,
            (true, ["queue"]) => Self::Change(Change::Answer),
            (true, ["connect", rest @ ..]) => Self::of_connection_form(rest),
            (true, ["try"]) => Self::Screen(Screen::Send),
            (false, ["import"]) => Self::Import(ImportStep::Choose),
            (true, ["import"] | ["import", "rejected.csv"]) => Self::Import(ImportStep::Upload),
            (false, ["import", "runs"]) => Self::Import(ImportStep::Runs),
            (false, ["import", "undo"]) => Self::Import(ImportStep::ConfirmUndo),
            (true, ["import", "undo"]) => Self::Import(ImportStep::Undo),
            (false, ["import", "refusals"]) => Self::Import(ImportStep::Refusals),
            (true, ["experience", "measure"]) => Self::SaveMeasureSegment,
            (true, _) => unknown,
            (false, ["experience", "customers.csv"]) => Self::MeasureFile,
            (false, ["assets", name]) => Asset::named(name).map_or(unknown, Self::Asset),
            (false, ["customers", key, "graph.svg"]) => Self::Drawing(decoded(key)),
            (false, ["segments", name, "members.csv"]) => Self::MembersFile(decoded(name)),
            (false, ["customers", key, "data.html"]) => {
                Self::SubjectFile(decoded(key), SubjectFormat::Html)
            }
            (false, ["customers", key, "data.json"]) => {
                Self::SubjectFile(decoded(key), SubjectFormat::Json)
            }
            (false, ["erasures", id, "receipt.json"]) => Self::ReceiptFile(decoded(id)),
            (false, ["wrong-merge", "report.json"]) => Self::ReportFile,
            (false, segments) => Self::Screen(Screen::of(segments)),
        }
    }

    fn of_connection_form(segments: &[&str]) -> Self {
        match segments {
            ["keys"] => Self::Screen(Screen::CreateKey),
            ["keys", "revoke"] => Self::Change(Change::RevokeKey),
            ["webhooks"] => Self::Screen(Screen::CreateWebhook),
            ["webhooks", id] => Self::Screen(Screen::TestWebhook(decoded(id))),
            ["webhooks", id, "secret"] => Self::Screen(Screen::RotateWebhook(decoded(id))),
            ["webhooks", id, "resume"] => Self::Change(Change::ResumeWebhook(decoded(id))),
            ["webhooks", id, "delete"] => Self::Change(Change::DeleteWebhook(decoded(id))),
            _ => Self::Screen(Screen::Unknown),
        }
    }

    pub(crate) fn cost(&self) -> Cost {
        match self {
            Self::Asset(_) | Self::SignIn | Self::SignOut => Cost::Free,
            Self::Screen(Screen::Cluster) | Self::Change(Change::MoveLeader) => Cost::Free,
            Self::Screen(Screen::Doctor)
            | Self::MembersFile(_)
            | Self::MeasureFile
            | Self::Import(ImportStep::Runs)
            | Self::SubjectFile(..) => Cost::Scan,
            Self::Screen(Screen::Follow) => Cost::Wait,
            Self::Import(ImportStep::Upload) => Cost::Upload,
            Self::Drawing(_)
            | Self::ReceiptFile(_)
            | Self::ReportFile
            | Self::SaveSegment
            | Self::SaveComputed
            | Self::SaveMeasureSegment
            | Self::Import(_)
            | Self::Screen(_)
            | Self::Change(_) => Cost::Request,
        }
    }
}

impl Screen {
    fn of(segments: &[&str]) -> Self {
        match segments {
            [] | ["sign-in"] => Self::Search,
            ["customers", key] => Self::Profile(decoded(key)),
            ["customers", key, "orders"] => Self::Story(decoded(key), Part::Orders),
            ["customers", key, "matters"] => Self::Story(decoded(key), Part::Matters),
            ["customers", key, "conversations"] => Self::Story(decoded(key), Part::Conversations),
            ["customers", key, "timeline"] => Self::Timeline(decoded(key)),
            ["customers", key, "identity"] => Self::Identity(decoded(key)),
            ["customers", key, "segments"] => Self::Membership(decoded(key)),
            ["customers", key, "privacy"] => Self::Privacy(decoded(key)),
            ["queue"] => Self::Queue,
            ["connect"] => Self::Connect,
            ["connect", "keys"] => Self::Keys,
            ["connect", "webhooks"] => Self::Webhooks,
            ["connect", "webhooks", id] => Self::Webhook(decoded(id)),
            ["accounts"] => Self::Accounts,
            ["accounts", id] => Self::Account(decoded(id)),
            ["erasures"] => Self::Erasures,
            ["erasures", id] => Self::Erasure(decoded(id)),
            ["experience"] => Self::Experience,
            ["experience", "measure"] => Self::Measure,
            ["segments"] => Self::Segments,
            ["segments", name] => Self::Segment(decoded(name)),
            ["segments", name, "edit"] => Self::EditSegment(decoded(name)),
            ["computed"] => Self::Computed,
            ["review"] => Self::Candidates,
            ["review", "duplicates"] => Self::Duplicates,
            ["review", "hubs"] => Self::Hubs,
            ["review", "decisions"] => Self::Decisions,
            ["review", "merges"] => Self::Merges,
            ["review", "what-if"] => Self::Preview,
            ["wrong-merge"] => Self::WrongMerge,
            ["sources"] => Self::Sources,
            ["sources", "doctor"] => Self::Doctor,
            ["cluster"] => Self::Cluster,
            ["try"] => Self::Try,
            ["try", "changes"] => Self::Follow,
            _ => Self::Unknown,
        }
    }
}

fn decoded(segment: &str) -> String {
    percent_decode_str(segment).decode_utf8_lossy().into_owned()
}
