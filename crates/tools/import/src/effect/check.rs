//! The guesses of a proposal that only the workspace can confirm, such as logins and the zone.

use acquaint_api::experience::MeasureQuery;
use acquaint_api::{ReadOptions, Service};
use acquaint_profile::Currency;

use super::{Tally, targets};
use crate::error::Error;
use crate::file::File;
use crate::mapping::Kind;
use crate::order_part::OrderPart;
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
            self.check_currency(service).await;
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

    /// Adds a question if the days are read in UTC, and the workspace can have another zone: west
    /// of Greenwich, an order of 1 March would count for February.
    async fn check_zone(&mut self, service: &dyn Service) {
        let Some(proposal) = self.proposal.as_mut().filter(|one| one.assumes_zone) else { return };
        let question = match service.experience().await {
            Ok(experience) => {
                let zone = experience.settings["time_zone"].as_str();
                let Some(zone) = zone.filter(|zone| *zone != "UTC") else { return };
                Question::new(format!("the times have no offset, and the workspace is in `{zone}`"))
                    .or(format!("`{zone}`"), [("--timezone", zone.to_owned())])
            }
            Err(error) if proposal.kind.is_some_and(Kind::has_money) => Question::new(format!(
                "the times have no offset, and the zone of the workspace is unknown: {error}"
            )),
            Err(_) => return,
        };
        let question = question.or("UTC", [("--timezone", "UTC".to_owned())]);
        proposal.questions.push(question.or_text("--timezone", "", "ZONE"));
    }

    /// Adds a question if the orders have no currency, and the stored ones have. No sum of that
    /// currency would include them.
    async fn check_currency(&mut self, service: &dyn Service) {
        let Some(proposal) = self.proposal.as_mut().filter(|one| one.lacks_currency) else {
            return;
        };
        let (query, at) = (MeasureQuery::default(), ReadOptions::default());
        // The warning stays if the token cannot read the revenue.
        let Ok(revenue) = service.measure("revenue", &query, &at).await else { return };
        let mut codes = revenue.measured_in.into_iter().chain(revenue.also_in);
        let Some(code) = codes.find(|code| Currency::parse(code) != Some(Currency::NONE)) else {
            return;
        };
        let reason = format!("the orders have no currency, but stored ones are in `{code}`");
        let question = Question::new(reason)
            .or(
                format!("they are in `{code}`"),
                [("--constant", format!("properties.currency={code}"))],
            )
            .or_currency();
        proposal.questions.push(question.or("they have none", [OrderPart::Currency.flag()]));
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
