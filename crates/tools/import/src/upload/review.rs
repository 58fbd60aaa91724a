//! The step before an import: the mapping, the questions, and without questions the effect.

use std::time::{Duration, Instant};

use acquaint_api::{Service, ServiceError};

use super::{Progress, ROWS_MAX, Upload, blocking, exceeds, plain, refusal};
use crate::effect::Tally;
use crate::replay::check_time;
use crate::snapshot::Changes;
use crate::{Effect, Error, File, Proposal};

/// The time for looking up the customers of a file.
const COMPARE_TIME_MAX: Duration = Duration::from_secs(10);

/// A table as it would be imported.
pub struct Review {
    /// The mapping and the open questions.
    pub proposal: Proposal,
    /// The warnings in plain words.
    pub warnings: Vec<String>,
    /// The effect, if no question is open.
    pub ready: Option<Ready>,
}

/// An upload that can be sent.
pub struct Ready {
    /// The effect of all rows.
    pub effect: Effect,
    /// The difference from the last run, if the file is a snapshot.
    pub changes: Option<Changes>,
    /// The progress before the first step.
    pub start: Progress,
}

impl Upload {
    /// Reads the table, and compares it with the workspace. It stores nothing.
    pub async fn review(&self, service: &dyn Service) -> Result<Review, ServiceError> {
        let mut file = self.read(|_, file| Ok(file)).await?;
        file.check(service).await.map_err(refusal)?;
        let upload = self.clone();
        let mut review = blocking(move || upload.summarize(file)).await?;
        if review.ready.is_some() {
            self.review_snapshot(service, &mut review).await?;
        }
        if let Some(Ready { effect, .. }) = &mut review.ready {
            let compared = tokio::time::timeout(COMPARE_TIME_MAX, effect.compare(service)).await;
            let reason = match compared {
                Ok(Ok(())) => return Ok(review),
                Ok(Err(error)) => error.to_string(),
                Err(_) => "it takes too long".to_owned(),
            };
            review.warnings.push(format!("cannot tell which customers are new: {reason}"));
        }
        Ok(review)
    }

    pub(super) fn summarize(&self, mut file: File) -> Result<Review, Error> {
        let ready = file.questions().is_empty().then(|| self.tally(&mut file)).transpose()?;
        let warnings = file.warnings.all().iter().map(|text| plain(text)).collect();
        let no_table = || Error::Invalid("the file is no table".to_owned());
        Ok(Review { proposal: file.proposal.ok_or_else(no_table)?, warnings, ready })
    }

    fn tally(&self, file: &mut File) -> Result<Ready, Error> {
        let (mut tally, begun) = (Tally::default(), Instant::now());
        let mut start = Progress::default();
        start.seal = self.seal(file);
        for item in &mut file.lines {
            let item = item?;
            start.rows += u32::from(!item.as_ref().is_ok_and(|entry| entry.is_further));
            if u64::from(start.rows) > ROWS_MAX {
                return Err(exceeds(&format!("{ROWS_MAX} rows")));
            }
            check_time(begun)?;
            tally.add(&item)?;
        }
        Ok(Ready { effect: tally.finish(), changes: None, start })
    }
}
