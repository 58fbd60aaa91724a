//! Asks about each consent purpose of a table that the workspace does not know. An opt-out of a
//! mistaken purpose would leave the real one granted.

use acquaint_api::experience::SegmentRequest;
use acquaint_api::profiles::ConsentPurposesQuery;
use acquaint_api::{ErrorCode, ReadOptions, Service};
use acquaint_profile::{BUILTIN_PURPOSES, same_purpose, unknown_purpose};

use crate::error::Error;
use crate::file::File;
use crate::proposal::{MAILING, MappedColumn, Question};

/// The known purposes that a question offers as choices. `--map` can name any other.
const CHOICES_MAX: usize = 16;
const NEWSLETTER: &str = "newsletter";

impl File {
    /// Adds a question for each unknown purpose. Without a proposal, the first one is an error.
    pub(super) async fn check_purposes(&mut self, service: &dyn Service) -> Result<(), Error> {
        let mut named = self.lines.purposes();
        let newsletter = named.iter().find(|(_, purpose)| same_purpose(purpose, NEWSLETTER));
        let is_confirmed =
            self.settings.new_purposes.iter().any(|one| same_purpose(one, NEWSLETTER));
        // The name is built in, but the mails of the workspace may need another consent.
        if let Some((column, purpose)) = newsletter.filter(|_| !is_confirmed).cloned()
            && !is_granted(service, NEWSLETTER).await
            && is_granted(service, MAILING).await
        {
            let doubt = format!("no customer grants {NEWSLETTER}, but some grant {MAILING}");
            self.ask_about_purpose(column, &purpose, &doubt, &[MAILING.to_owned()])?;
        }
        let new = self.settings.new_purposes.iter().map(String::as_str);
        let certain = Vec::from_iter(new.chain(BUILTIN_PURPOSES));
        named.retain(|(_, purpose)| !certain.iter().any(|one| same_purpose(one, purpose)));
        for (column, purpose) in named {
            let query = ConsentPurposesQuery { check: Some(purpose.clone()) };
            let (doubt, known) = match service.consent_purposes(&query).await {
                Ok(known) => {
                    if !known.purposes.iter().any(|one| same_purpose(one, &purpose)) {
                        self.warnings.add(&format!(
                            "the consent `{purpose}` is not declared, and passes only while a \
                             customer grants it"
                        ));
                    }
                    continue;
                }
                Err(error) if error.code() == ErrorCode::InvalidRequest => {
                    let all = service.consent_purposes(&ConsentPurposesQuery::default()).await;
                    let known = all.unwrap_or_default().purposes;
                    (unknown_purpose(&purpose, &known), known)
                }
                // A preview works without a node, so this is a question too.
                Err(error) => {
                    (format!("cannot check the consent `{purpose}`: {error}"), Vec::new())
                }
            };
            self.ask_about_purpose(column, &purpose, &doubt, &known)?;
        }
        Ok(())
    }

    fn ask_about_purpose(
        &mut self,
        column: Option<String>,
        purpose: &str,
        doubt: &str,
        known: &[String],
    ) -> Result<(), Error> {
        let origin = column.as_ref().map(|key| format!("`{key}`: ")).unwrap_or_default();
        let reason = origin + doubt;
        let Some(proposal) = &mut self.proposal else {
            let advice = format!("if it is a new one, add --new-purpose '{purpose}'");
            return Err(Error::Invalid(format!("{reason}; {advice}")));
        };
        let column = proposal.columns.iter().find(|one| Some(&one.key) == column.as_ref());
        proposal.questions.push(question(reason, column, purpose, known));
        Ok(())
    }
}

/// Whether the node finds a customer who has granted the purpose.
async fn is_granted(service: &dyn Service, purpose: &str) -> bool {
    let when = Some(serde_json::json!({"consent": purpose, "is": true}));
    let request = SegmentRequest { when, ..SegmentRequest::default() };
    let members = service.preview_segment(&request, &ReadOptions::default()).await;
    members.is_ok_and(|members| members.total > 0)
}

fn question(
    reason: String,
    column: Option<&MappedColumn>,
    purpose: &str,
    known: &[String],
) -> Question {
    let mut question = Question::new(reason);
    if let Some(MappedColumn { key, target, .. }) = column {
        for other in known.iter().take(CHOICES_MAX) {
            let flag = ("--map", format!("{key}={}", with_purpose(target, purpose, other)));
            question = question.or(format!("it is about {other}"), [flag]);
        }
        question = question.or("leave the column out", [("--map", format!("{key}=-"))]);
    }
    question.or(format!("`{purpose}` is a new purpose"), [("--new-purpose", purpose.to_owned())])
}

/// A target such as `optout.a,b:each`, with another purpose in the place of one.
fn with_purpose(target: &str, old: &str, new: &str) -> String {
    let (root, rest) = target.split_once('.').unwrap_or((target, ""));
    let (list, kind) = rest.split_at(rest.rfind(':').unwrap_or(rest.len()));
    if list == old {
        return format!("{root}.{new}{kind}");
    }
    let list = list.split(',').map(|one| if one.trim() == old { new } else { one });
    format!("{root}.{}{kind}", Vec::from_iter(list).join(","))
}
