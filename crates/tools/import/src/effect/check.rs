//! The guesses of a proposal that only the workspace can confirm: its logins and its purposes.

use std::collections::BTreeSet;

use acquaint_api::experience::SegmentRequest;
use acquaint_api::{ReadOptions, Service};
use serde_json::json;

use super::{Tally, targets};
use crate::error::Error;
use crate::file::File;
use crate::proposal::{MAILING, Proposal, Question};

/// The messages whose customers are looked up.
const MESSAGES_MAX: usize = 200;
/// The purposes for which all customers are sampled.
const SAMPLED_MAX: usize = 8;

impl File {
    /// Compares the guesses with the workspace, which can add questions and warnings.
    pub async fn check(&mut self, service: &impl Service) -> Result<(), Error> {
        if self.questions().is_empty() {
            self.check_guesses(service).await?;
        }
        if let Some(proposal) = &mut self.proposal {
            targets::compare(proposal, service, &self.warnings).await;
        }
        Ok(())
    }

    /// Adds a question if the guessed logins are those of other people, and a warning for each
    /// guessed purpose that the workspace does not use.
    async fn check_guesses(&mut self, service: &impl Service) -> Result<(), Error> {
        let has_guess = |one: &Proposal| one.login.is_some() || !one.purposes.is_empty();
        if !self.proposal.as_ref().is_some_and(has_guess) {
            return Ok(());
        }
        let lines = self.first_lines()?;
        let (Some(lines), Some(proposal)) = (lines, &mut self.proposal) else { return Ok(()) };
        let mut tally = Tally::default();
        for item in lines.take(MESSAGES_MAX) {
            tally.add(&item?)?;
        }
        let stored = match tally.effect.people.compare(service).await {
            Ok(stored) => stored,
            Err(error) => {
                let logins =
                    proposal.login.iter().map(|column| format!("the logins in `{column}`"));
                let purposes = proposal.purposes.keys().map(|one| format!("the purpose {one}"));
                let guesses = Vec::from_iter(logins.chain(purposes)).join(" and ");
                self.warnings.add(&format!("cannot compare {guesses} with the workspace: {error}"));
                proposal.ids.clear();
                return Ok(());
            }
        };
        if let Some(column) = &proposal.login
            && stored.contradicted > stored.confirmed
        {
            let reason = format!(
                "for {} of {} known customers, `{column}` and the email address do not belong \
                 together in the workspace",
                stored.contradicted,
                stored.contradicted + stored.confirmed
            );
            proposal.questions.push(Question::of_login(reason, column));
        }
        if proposal.purposes.keys().all(|purpose| stored.purposes.contains(purpose)) {
            return Ok(());
        }
        let used = &stored.purposes | &purposes_of_policy(service).await;
        for (index, (purpose, origin)) in proposal.purposes.iter().enumerate() {
            // The opt-outs of mail tools refuse this purpose by default.
            let is_default = used.is_empty() && purpose == MAILING;
            if is_default
                || used.contains(purpose)
                || index < SAMPLED_MAX && is_granted(service, purpose).await
            {
                continue;
            }
            let others = match Vec::from_iter(used.iter().map(String::as_str))[..] {
                [] => String::new(),
                ref names => format!(" (it has {})", names.join(", ")),
            };
            self.warnings.add(&format!(
                "{origin} gets the purpose {purpose}, which the workspace does not seem to \
                 use{others}; --map can name another"
            ));
        }
        Ok(())
    }
}

/// The consents that the privacy policy requires; none if the caller may not read it.
async fn purposes_of_policy(service: &impl Service) -> BTreeSet<String> {
    let text = service.privacy_policy().await.map(|body| body.policy).unwrap_or_default();
    let policy: toml::Table = text.parse().unwrap_or_default();
    let purposes = policy.get("purpose").and_then(toml::Value::as_table).into_iter().flatten();
    purposes.filter_map(|(_, one)| Some(one.get("consent")?.as_str()?.to_owned())).collect()
}

/// Whether the node finds a customer who has granted the purpose.
async fn is_granted(service: &impl Service, purpose: &str) -> bool {
    let when = Some(json!({"consent": purpose, "is": true}));
    let request = SegmentRequest { when, ..SegmentRequest::default() };
    let members = service.preview_segment(&request, &ReadOptions::default()).await;
    members.is_ok_and(|members| members.total > 0)
}
