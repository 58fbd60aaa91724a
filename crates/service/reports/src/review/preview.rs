//! The response body of the preview of a fact.

use acquaint_api::ErrorCode;
use acquaint_api::review::{PreviewBody, PreviewedProfileBody};
use acquaint_customer_view::{ReadContext, profile_id};
use acquaint_error::Error;
use acquaint_identity::{Fact, Preview, ProfileView, Statement};
use acquaint_storage::row::RevokedScope;

use super::consents::ConsentChanges;

/// The identifiers of one profile, at most.
const IDENTIFIERS_MAX: usize = 100;

/// The effect of a fact.
pub(super) fn body(context: &ReadContext<'_>, fact: &Fact) -> Result<PreviewBody, Error> {
    for end in fact.statement.ends() {
        context.noted(end.id);
    }
    let preview = Preview::of(&context.rows(), &context.serving_rules().rules, fact)?
        .map_err(|refusal| Error::refused(ErrorCode::InvalidRequest, refusal.to_string()))?;
    let consents = match &fact.statement {
        Statement::RevokeStatements(scope) => {
            ConsentChanges::of_source(context, &RevokedScope::parse(&scope.0))?
        }
        _ => ConsentChanges::of_profiles(context, &preview)?,
    };
    Ok(PreviewBody {
        before: preview.before.iter().map(|view| profile(context, view)).collect(),
        after: preview.after.iter().map(|view| profile(context, view)).collect(),
        complete: preview.is_complete && !consents.is_cut,
        consents: consents.changes,
    })
}

fn profile(context: &ReadContext<'_>, view: &ProfileView) -> PreviewedProfileBody {
    let members = view.members.iter().take(IDENTIFIERS_MAX);
    PreviewedProfileBody {
        id: profile_id(context.noted(view.canonical)),
        identifiers: members.map(|one| context.label(one.vertex, one.rank, &one.key)).collect(),
        truncated: view.truncated || view.members.len() > IDENTIFIERS_MAX,
    }
}
