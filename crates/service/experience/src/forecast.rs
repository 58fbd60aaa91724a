//! Fits the forecast of orders to the customers of a workspace.

use std::collections::BTreeMap;
use std::sync::Arc;

use acquaint_access::{Action, Caller};
use acquaint_api::experience::{ForecastBody, ForecastRequest, HoldoutBody};
use acquaint_error::Error;
use acquaint_experience_model::{Buyers, Fit, Parameters};
use acquaint_experience_rows::Experience;
use acquaint_query::json_number;
use acquaint_storage::row::ExperienceRow;

use crate::Segments;
use crate::definitions::reconfigure;
use crate::measures::period::day;
use crate::population::Population;
use crate::segments::invalid;

/// The buyers of a fit. Profile ids are hashes, so the first ones are a fair sample.
const BUYERS_MAX: usize = 100_000;

impl Segments {
    /// Fits the forecast, and stores it.
    pub async fn fit_forecast(
        self: &Arc<Self>,
        caller: &Caller,
        request: &ForecastRequest,
    ) -> Result<ForecastBody, Error> {
        let (until, holdout) = (request.until.clone(), request.holdout_days);
        let fit = move |population: &Population<'_>| {
            let until = day("until", until.as_deref(), population.zone())?;
            population.context.disclosure().require_everything("the forecast")?;
            if population.building().is_some() {
                let message = "this node has not evaluated all customers yet".to_owned();
                return Err(Error::Unavailable { message });
            }
            let (mut buyers, mut count) = (Buyers::default(), 0);
            population.for_each(None, |_, encoded| {
                let days = encoded.contribution()?.order_days();
                count += usize::from(!days.is_empty());
                buyers.add(days);
                Ok(count < BUYERS_MAX)
            })?;
            buyers.fit(until, holdout).map_err(invalid)
        };
        let fit = self.read_population(caller, Action::ReadMeasures, None, fit).await?;
        let text = serde_json::to_string(&fit)
            .map_err(|error| Error::Inconsistent(format!("cannot write a forecast: {error}")))?;
        let set = |known: &Experience, next: &mut ExperienceRow| {
            next.forecast = Some(text.clone());
            reconfigure(known, next);
            Ok(())
        };
        self.define(caller, Action::FitForecast.into(), set).await?;
        Ok(body(&fit))
    }
}

pub(crate) fn body(fit: &Fit) -> ForecastBody {
    let at_bounds = fit.parameters.at_bounds();
    let warning = (!at_bounds.is_empty()).then(|| {
        format!(
            "the fit has reached the bound of `{}`: the orders do not determine the model, for \
             example because nobody has left yet. Profiles have no forecast until a later fit",
            at_bounds.join("` and `")
        )
    });
    ForecastBody {
        at_bounds: at_bounds.into_iter().map(str::to_owned).collect(),
        warnings: Vec::from_iter(warning),
        parameters: parameters(&fit.parameters),
        customers: fit.customers,
        until: fit.until.to_string(),
        holdout: fit.holdout.as_ref().map(|test| HoldoutBody {
            days: test.days,
            customers: test.customers,
            parameters: parameters(&test.parameters),
            mae: json_number(test.mae),
            predicted: json_number(test.predicted),
            actual: test.actual,
        }),
    }
}

fn parameters(own: &Parameters) -> BTreeMap<String, serde_json::Number> {
    let named = own.named().into_iter();
    named.filter_map(|(name, value)| Some((name.to_owned(), json_number(value)?))).collect()
}
