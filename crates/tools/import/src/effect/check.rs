//! The guesses of a proposal that only the workspace can confirm: logins, purposes and the zone.

use acquaint_api::Service;

use super::{Tally, targets};
use crate::error::Error;
use crate::file::File;
use crate::proposal::Question;

/// The messages whose customers are looked up.
const MESSAGES_MAX: usize = 200;

impl File {
    /// Compares the guesses with the workspace, which can add questions and warnings.
    pub async fn check(&mut self, service: &dyn Service) -> Result<(), Error> {
        if self.questions().is_empty() {
            self.check_logins(service).await?;
            self.check_purposes(service).await?;
            self.check_zone(service).await;
        }
        if let Some(proposal) = &mut self.proposal {
            let confirmed = &self.settings.new_ids;
            // The user has said which column identifies the customers, and how.
            if proposal.ids.iter().any(|one| confirmed.contains(&one.key)) {
                proposal.ids.clear();
            }
            targets::compare(proposal, service, &self.warnings).await;
        }
        Ok(())
    }

    /// Adds a question if UTC is assumed, and the workspace has another zone: west of Greenwich,
    /// an order of 1 March would count for February.
    async fn check_zone(&mut self, service: &dyn Service) {
        let Some(proposal) = self.proposal.as_mut().filter(|one| one.assumes_zone) else { return };
        // The warning on the assumption stays if the token cannot read the settings.
        let Ok(experience) = service.experience().await else { return };
        if let Some(zone) = experience.settings["time_zone"].as_str().filter(|zone| *zone != "UTC")
        {
            let reason = format!("the times have no offset, and the workspace is in `{zone}`");
            let question = Question::new(reason)
                .or(format!("`{zone}`"), [("--timezone", zone.to_owned())])
                .or("UTC", [("--timezone", "UTC".to_owned())]);
            proposal.questions.push(question.or_text("--timezone", "", "ZONE"));
        }
    }

    /// Adds a question if the guessed logins are those of other people.
    async fn check_logins(&mut self, service: &dyn Service) -> Result<(), Error> {
        let Some(column) = self.proposal.as_ref().and_then(|one| one.login.clone()) else {
            return Ok(());
        };
        let lines = self.first_lines()?;
        let (Some(lines), Some(proposal)) = (lines, &mut self.proposal) else { return Ok(()) };
        let mut tally = Tally::default();
        for item in lines.take(MESSAGES_MAX) {
            tally.add(&item?)?;
        }
        let stored = match tally.effect.people.compare(service).await {
            Ok(stored) => stored,
            Err(error) => {
                let guess = format!("the logins in `{column}`");
                self.warnings.add(&format!("cannot compare {guess} with the workspace: {error}"));
                proposal.ids.clear();
                return Ok(());
            }
        };
        if stored.contradicted > stored.confirmed {
            let reason = format!(
                "for {} of {} known customers, `{column}` and the email address do not belong \
                 together in the workspace",
                stored.contradicted,
                stored.contradicted + stored.confirmed
            );
            proposal.questions.push(Question::of_login(reason, &column));
        }
        Ok(())
    }
}
