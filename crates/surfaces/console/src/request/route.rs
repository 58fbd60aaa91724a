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
    SaveSegment,
    SaveComputed,
    Screen(Screen),
    Change(Change),
}

/// A request that is answered with a page.
pub(crate) enum Screen {
    Search,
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
    Sources,
    Doctor,
    Cluster,
    Try,
    Send,
    Follow,
    Unknown,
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
            (true, ["segment"]) => Self::SaveSegment,
            (true, ["segments", name]) => Self::Change(Change::Segment(decoded(name))),
            (true, ["computed"]) => Self::SaveComputed,
            (true, ["try"]) => Self::Screen(Screen::Send),
            (true, _) => unknown,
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
            (false, segments) => Self::Screen(Screen::of(segments)),
        }
    }

    pub(crate) fn cost(&self) -> Cost {
        match self {
            Self::Asset(_) | Self::SignIn | Self::SignOut => Cost::Free,
            Self::Screen(Screen::Cluster) | Self::Change(Change::MoveLeader) => Cost::Free,
            Self::Screen(Screen::Doctor) | Self::MembersFile(_) | Self::SubjectFile(..) => {
                Cost::Scan
            }
            Self::Screen(Screen::Follow) => Cost::Wait,
            Self::Drawing(_)
            | Self::ReceiptFile(_)
            | Self::SaveSegment
            | Self::SaveComputed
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
            ["accounts"] => Self::Accounts,
            ["accounts", id] => Self::Account(decoded(id)),
            ["erasures"] => Self::Erasures,
            ["erasures", id] => Self::Erasure(decoded(id)),
            ["experience"] => Self::Experience,
            ["experience", "measure"] => Self::Measure,
            ["segments"] => Self::Segments,
            ["segments", name] => Self::Segment(decoded(name)),
            ["segments", name, "edit"] => Self::EditSegment(decoded(name)),
            ["segment"] => Self::SegmentForm,
            ["computed"] => Self::Computed,
            ["review"] => Self::Candidates,
            ["review", "duplicates"] => Self::Duplicates,
            ["review", "hubs"] => Self::Hubs,
            ["review", "decisions"] => Self::Decisions,
            ["review", "merges"] => Self::Merges,
            ["review", "what-if"] => Self::Preview,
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
