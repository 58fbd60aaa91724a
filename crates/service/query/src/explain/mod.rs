//! Explains why two identifiers do, or do not, belong to one customer.

pub(crate) mod graph;
pub mod link_body;
pub mod since;

use acquaint_access::Disclosed;
use acquaint_api::ProfileKey;
use acquaint_api::profiles::{ExplanationBody, ExplanationVerdict};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{Explanation, KeyId, Lookup, Step, Stopped};

use self::link_body::{in_links, refusals_withheld};

/// Explains the relation of two keys.
pub(crate) fn explain(
    context: &ReadContext<'_>,
    a: &ProfileKey,
    b: &ProfileKey,
) -> Result<ExplanationBody, Error> {
    let (from, to) = (context.vertex(a)?, context.vertex(b)?);
    let disclosed = disclosed(context, [from, to])?;
    let mut body = ExplanationBody {
        a: a.to_string(),
        b: b.to_string(),
        verdict: ExplanationVerdict::Unconnected,
        summary: String::new(),
        path: Vec::new(),
        refusals: Vec::new(),
        withheld: disclosed.withheld(in_links, false),
        pending: false,
    };
    if !disclosed.shows_links() {
        body.verdict = ExplanationVerdict::Withheld;
        body.summary = "the purpose of this read does not include it".into();
        return Ok(body);
    }
    match context.resolve(|resolver| resolver.explain(from, to))? {
        Explanation::Unknown(vertex) => {
            body.verdict = ExplanationVerdict::Unknown;
            let unknown = if vertex == from { a } else { b };
            body.summary = format!("{unknown} is unknown");
        }
        Explanation::SameVertex(_) => {
            body.verdict = ExplanationVerdict::SameProfile;
            body.summary = "both are forms of the same identifier".into();
        }
        Explanation::Linked { path, weakest } => linked(context, &mut body, &path, weakest)?,
        // The reasons can name a third customer.
        Explanation::Refused(_) | Explanation::Stopped(..) if !disclosed.shows_others() => {
            body.verdict = ExplanationVerdict::Refused;
            body.summary = "they are separate customers".into();
            body.withheld.push(refusals_withheld());
        }
        Explanation::Refused(refused) => {
            body.verdict = ExplanationVerdict::Refused;
            for refused in &refused {
                body.refusals.push(link_body::refused(context, refused)?);
            }
            let first = body.refusals.first().map(|refusal| refusal.detail.as_str());
            body.summary =
                format!("they are separate customers: {}", first.unwrap_or("a link was refused"));
        }
        Explanation::Stopped(stopped, seen) => {
            body.verdict = ExplanationVerdict::Refused;
            let refusal = link_body::stopped(context, &stopped, &seen, (from, to))?;
            body.summary = match stopped {
                Stopped::ByDay { .. } => {
                    format!("one customer on some days only: {}", refusal.detail)
                }
                _ => {
                    format!("the identifier that they share links no customers: {}", refusal.detail)
                }
            };
            body.refusals.push(refusal);
        }
        Explanation::NoPath => body.summary = "no evidence connects them".into(),
        Explanation::Pending => {
            body.pending = true;
            body.summary =
                "their identity is still being processed: repeat the request later".into();
        }
    }
    Ok(body)
}

/// The visible data of two vertices. If the purpose needs a consent, the customers of both
/// must have granted it.
fn disclosed<'a>(context: &'a ReadContext<'_>, ends: [KeyId; 2]) -> Result<Disclosed<'a>, Error> {
    let mut has_consent = true;
    if context.disclosure.needs_consent() {
        for end in ends {
            has_consent &= match context.resolve(|resolver| resolver.lookup(end))? {
                Lookup::Profile(profile) => context.has_consent(&profile)?,
                Lookup::Unknown | Lookup::Shared { .. } | Lookup::Blocked { .. } => false,
            };
        }
    }
    Ok(context.disclosure.of_customer(context.workspace, [], has_consent))
}

fn linked(
    context: &ReadContext<'_>,
    body: &mut ExplanationBody,
    path: &[Step],
    weakest: usize,
) -> Result<(), Error> {
    body.verdict = ExplanationVerdict::SameProfile;
    for (number, step) in path.iter().enumerate() {
        body.path.push(link_body::accepted(context, step, number == weakest)?);
    }
    body.summary = match body.path.get(weakest) {
        Some(link) if path.len() > 1 => format!(
            "one customer, through {} links; the weakest is {} with {}, seen on {} {}",
            path.len(),
            link.a,
            link.b,
            link.days,
            if link.days == 1 { "day" } else { "days" }
        ),
        _ => "one customer, by a link between the two".into(),
    };
    Ok(())
}
