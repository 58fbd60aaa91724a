//! The verdicts of aliases that join nothing.
//!
//! - The graph decides on an alias, so the verdict is read from it after the commit. A request
//!   without an alias reads nothing.
//! - The verdict of a public key depends on its message alone, and tells it nothing about others.
//! - A verdict names the kind of obstacle and no value, since its key may not read profiles.

use std::sync::Arc;

use acquaint_access::Caller;
use acquaint_api::tracking::{Message, MessageKind, Note, Verdict, VerdictKind};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{
    Explanation, KeyId, Lookup, Reader, Reason, RowKey, RowValue, Stopped, VertexRow,
};
use acquaint_profile::{Identifier, Namespaces};

use crate::Ingest;
use crate::normalize::candidates::previous_namespaces;
use crate::options::Ack;

const LOGIN: &str = "user_id";
const BROWSER: &str = "anonymous_id";
const BLOCKED: &str = "one of them is blocked";

/// The ends of an alias. One that is no valid identifier is absent.
pub(crate) struct Alias {
    /// The index of the message in its request.
    index: usize,
    login: Option<Identifier>,
    /// The previous id as a login, also if the message is not stored with it.
    former_login: Option<Identifier>,
    /// Whether the message is stored with the former login.
    has_former_login: bool,
    /// The previous id as a browser, if the message is stored with it.
    browser: Option<Identifier>,
}

impl Alias {
    /// None for other messages, and for those of an export.
    pub(crate) fn of(namespaces: &Namespaces, index: usize, message: &Message) -> Option<Self> {
        if message.kind != MessageKind::Alias {
            return None;
        }
        let previous = message.previous_id.as_deref()?;
        let parse = |namespace: &str, value: &str| {
            Identifier::parse(namespaces.get(namespace)?.1, value).ok()
        };
        let stored = previous_namespaces(message);
        Some(Self {
            index,
            login: parse(LOGIN, message.user_id.as_deref()?),
            former_login: parse(LOGIN, previous),
            has_former_login: stored.contains(&LOGIN),
            browser: parse(BROWSER, previous).filter(|_| stored.contains(&BROWSER)),
        })
    }

    /// The obstacle that the message itself shows.
    fn own_obstacle(&self, is_public: bool) -> Option<&'static str> {
        if self.login.is_none() || self.former_login.is_none() {
            return Some("one of them is a placeholder");
        }
        (is_public && self.has_former_login)
            .then_some("a public key joins no logins, and names a session as `anonymousId`")
    }

    /// The obstacle in the graph.
    fn obstacle(&self, context: &ReadContext<'_>) -> Result<Option<&'static str>, Error> {
        let Some((login, _)) = known(context, self.login.as_ref())? else { return Ok(None) };
        let former_login = known(context, self.former_login.as_ref())?
            .filter(|(_, row)| !row.guessed.is_session || row.blocked_by_rule);
        // Beside a former login, the browser only matters if messages are stored under it.
        let session = known(context, self.browser.as_ref())?.filter(|(_, row)| {
            !self.has_former_login || former_login.is_none() || row.anchors != [0; 2]
        });
        if let Some((former_login, _)) = former_login
            && let Some(obstacle) = between(context, login, former_login)?
        {
            let unread = "`previousId` is a login, but has the form of an anonymous id";
            return Ok(Some(if self.has_former_login { obstacle } else { unread }));
        }
        match session {
            Some((browser, _)) => between(context, login, browser),
            None => Ok(None),
        }
    }
}

/// The vertex of an identifier with its row, if the graph has it.
fn known(
    context: &ReadContext<'_>,
    identifier: Option<&Identifier>,
) -> Result<Option<(KeyId, Arc<VertexRow>)>, Error> {
    let Some((_, vertex)) = identifier.and_then(|one| context.place_in_graph(one)) else {
        return Ok(None);
    };
    Ok(match context.rows().get(&RowKey::Vertex { vertex })? {
        Some(RowValue::Vertex(row)) => Some((vertex, row)),
        _ => None,
    })
}

/// The obstacle between two vertices.
fn between(context: &ReadContext<'_>, a: KeyId, b: KeyId) -> Result<Option<&'static str>, Error> {
    context.resolve(|resolver| match (resolver.lookup(a)?, resolver.lookup(b)?) {
        // Most aliases have joined, and an explanation would compute their region again.
        (Lookup::Profile(of_a), Lookup::Profile(of_b)) if a != b && of_a.root == of_b.root => {
            Ok(None)
        }
        // A blocked previous id can lack the bond that an explanation would name.
        (Lookup::Blocked { .. }, _) | (_, Lookup::Blocked { .. }) => Ok(Some(BLOCKED)),
        _ => Ok(in_words(&resolver.explain(a, b)?)),
    })
}

/// The reason why two vertices are not joined. None if they are, or if that is not decided yet.
fn in_words(explanation: &Explanation) -> Option<&'static str> {
    Some(match explanation {
        // A shared browser is the customer's on their own days.
        Explanation::Stopped(Stopped::ByDay { .. }, _)
        | Explanation::Linked { .. }
        | Explanation::Unknown(_)
        | Explanation::Pending => return None,
        Explanation::SameVertex(_) => "they are one login already",
        Explanation::Stopped(Stopped::Blocked(_), _) => BLOCKED,
        Explanation::Stopped(..) => "one of them was seen with too many others",
        Explanation::NoPath => "the rules of identity keep them apart",
        Explanation::Refused(path) => match path.first().map(|refused| &refused.reason) {
            Some(Reason::FirstNames(..) | Reason::LastNames(..)) => {
                "their customers have different names"
            }
            Some(Reason::BirthDates(..)) => "their customers have different birth dates",
            Some(Reason::NeverLink(_)) => "an operator has separated them",
            Some(Reason::NamespaceLimit(..) | Reason::Size(_)) => "the profile would be too large",
            _ => "the rules of identity keep them apart",
        },
    })
}

fn note(verdict: &mut Verdict, obstacle: &str) {
    let text = format!("cannot join `previousId` and `userId`: {obstacle}");
    verdict.notes.push(Note::NoOp);
    verdict.detail = Some(match verdict.detail.take() {
        Some(detail) => format!("{detail}; {text}"),
        None => text,
    });
}

impl Ingest {
    /// Adds a note to the verdict of each stored alias that joins nothing.
    pub(crate) async fn note_aliases(
        &self,
        caller: &Caller,
        aliases: Vec<Alias>,
        ack: Ack,
        verdicts: &mut [Verdict],
    ) {
        let mut open = Vec::new();
        for alias in aliases {
            let verdict = &mut verdicts[alias.index];
            match alias.own_obstacle(caller.is_public()) {
                _ if verdict.verdict == VerdictKind::Rejected => {}
                Some(obstacle) => note(verdict, obstacle),
                None => open.push(alias),
            }
        }
        // A sender that does not wait for identity has asked for no result of it.
        if open.is_empty() || caller.is_public() || ack == Ack::Durable {
            return;
        }
        let read = self.reads.read_for_write(caller, move |context| {
            let mut found = Vec::new();
            for alias in open {
                let obstacle = context.apart(|| alias.obstacle(context))?;
                found.extend(obstacle.map(|obstacle| (alias.index, obstacle)));
            }
            Ok(found)
        });
        match read.await {
            Ok(found) => {
                for (index, obstacle) in found {
                    note(&mut verdicts[index], obstacle);
                }
            }
            // The messages are stored, so the request has succeeded.
            Err(error) => tracing::error!(%error, "cannot read the effect of an alias"),
        }
    }
}
