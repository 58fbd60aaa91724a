//! The use cases: the status, and the passes through stored texts. Every node serves them.

use std::time::{Duration, Instant};

use acquaint_access::{Action, Caller, Disclosure, Workspace, now};
use acquaint_api::ErrorCode;
use acquaint_api::experience::{
    AnnotationCounts, AnnotationHistoryBody, AnnotationHistoryRequest, AnnotationPreviewBody,
    AnnotationStatusBody,
};
use acquaint_config::AnnotationConfig;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_profile::Timestamp;
use acquaint_storage::Slot;
use acquaint_storage::command::{
    AnnotatorChange, AnnotatorRow, HistoryPass, RegistryCommand, TextCounts,
};

use crate::Annotations;
use crate::annotations::Model;
use crate::question::Question;
use crate::scan::{DAY_MS, Scan};
use crate::sources::scan_of;
use crate::task::{HEARTBEAT_MS, history_tokens_max};
use crate::words::Words;

/// The time after which a preview extrapolates.
const PREVIEW_TIME: Duration = Duration::from_secs(5);
/// The texts of a useful sample, and the time that a preview takes to find them.
const SAMPLE_TEXTS_MIN: u64 = 1_000;
const PREVIEW_TIME_MAX: Duration = Duration::from_secs(20);
/// The age of the latest report from which no node seems to do the work.
const SILENCE_MS: u64 = 2 * HEARTBEAT_MS;

impl Annotations {
    /// The state of annotation in the caller's workspace.
    pub async fn status(&self, caller: &Caller) -> Result<AnnotationStatusBody, Error> {
        let read = async {
            self.local.barrier().await?;
            self.status_of(&*self.local.workspace(caller.workspace)?)
        };
        self.audit.audited_read(caller, Action::ReadAnnotation, read).await
    }

    /// The volume of a pass. It sends nothing, and needs no model.
    pub async fn preview_history(
        &self,
        caller: &Caller,
        request: AnnotationHistoryRequest,
    ) -> Result<AnnotationPreviewBody, Error> {
        let scan = scan_of(&new_pass(request)?, caller.workspace);
        let model = self.model(&self.local.workspace(caller.workspace)?.name);
        let read = async {
            self.local.catch_up().await?;
            let mut preview = Preview { scan, body: AnnotationPreviewBody::default() };
            let began = Instant::now();
            while !preview.scan.is_done() && began.elapsed() < preview.time_max() {
                let model = model.clone();
                let step = move |context: &ReadContext<'_>| preview.step(context, model.as_deref());
                preview = self.reads.read_for_write(caller, step).await?;
            }
            Ok(preview.extrapolated(model.as_ref().map(|model| &model.endpoint.config)))
        };
        self.audit.audited_read(caller, Action::ReadAnnotation, read).await
    }

    /// Begins a pass through the stored texts, in place of a running one.
    pub async fn annotate_history(
        &self,
        caller: &Caller,
        request: AnnotationHistoryRequest,
    ) -> Result<AnnotationStatusBody, Error> {
        let begin = async {
            if self.model(&self.local.workspace(caller.workspace)?.name).is_none() {
                let message =
                    "annotation is off: add `[workspace.annotation]` to the configuration";
                return Err(Error::conflict(message));
            }
            self.change(caller, AnnotatorChange::BeginHistory(new_pass(request)?)).await
        };
        let operation = Action::AnnotateHistory.on(&serde_json::json!(request).to_string());
        self.audit.audited_change(caller, operation, begin).await
    }

    /// Ends the running pass, if there is one. Its annotations stay.
    pub async fn cancel_history(&self, caller: &Caller) -> Result<AnnotationStatusBody, Error> {
        let cancel = self.change(caller, AnnotatorChange::CancelHistory);
        self.audit.audited_change(caller, Action::CancelAnnotationHistory, cancel).await
    }

    /// Sets the gauges of the lag.
    pub fn read_metrics(&self) -> Result<(), Error> {
        let names: Vec<String> = self.models.borrow().keys().cloned().collect();
        for workspace in names.iter().filter_map(|name| self.local.workspaces().by_name(name)) {
            let lag = i64::try_from(self.status_of(&workspace)?.lag_seconds).unwrap_or(i64::MAX);
            self.metrics.lag_seconds.with_label_values(&[&workspace.name]).set(lag);
        }
        Ok(())
    }

    async fn change(
        &self,
        caller: &Caller,
        change: AnnotatorChange,
    ) -> Result<AnnotationStatusBody, Error> {
        let workspace = caller.workspace;
        self.local.register(RegistryCommand::ChangeAnnotator { workspace, change }).await?;
        self.status_of(&*self.local.workspace(workspace)?)
    }

    fn status_of(&self, workspace: &Workspace) -> Result<AnnotationStatusBody, Error> {
        let row = AnnotatorRow::read(workspace.id, &self.local.store().view())?;
        let mut body = AnnotationStatusBody {
            counts: row.report.as_ref().map(|report| counts(report.counts)).unwrap_or_default(),
            history: row.history.map(history_body),
            ..AnnotationStatusBody::default()
        };
        let Some(model) = self.model(&workspace.name) else { return Ok(body) };
        let (config, now) = (&model.endpoint.config, now());
        let report = row.report.as_ref().unwrap_or(&model.first_report);
        let age_ms = |time: Timestamp| u64::try_from(now.0 - time.0).unwrap_or(0);
        let is_silent = age_ms(report.time) > SILENCE_MS;
        let waiting_since = report.waiting_since.or(is_silent.then_some(report.time));
        body.model = Some(config.model.clone());
        body.lag_seconds = waiting_since.map_or(0, age_ms) / 1_000;
        body.tokens_today = if report.day == now.day() { report.tokens } else { 0 };
        body.tokens_per_day = config.tokens_per_day.into();
        let purpose = Disclosure::for_purpose(config.purpose.as_deref(), workspace);
        body.problem = if is_silent {
            Some("no node reports progress: check that all have this configuration".to_owned())
        } else if let Err(unknown) = purpose {
            Some(unknown.to_string())
        } else {
            spent_budget(&body, config).map(str::to_owned).or_else(|| report.failure.clone())
        };
        Ok(body)
    }
}

fn spent_budget(body: &AnnotationStatusBody, config: &AnnotationConfig) -> Option<&'static str> {
    if body.tokens_today >= body.tokens_per_day {
        return Some("`tokens_per_day` is spent: texts wait until midnight UTC");
    }
    let has_history = body.history.as_ref().is_some_and(|history| history.running);
    (has_history && body.tokens_today >= history_tokens_max(config)).then_some(
        "the rest of `tokens_per_day` is for new texts: history waits until midnight UTC",
    )
}

/// The volume that a scan has found so far.
struct Preview {
    scan: Scan,
    body: AnnotationPreviewBody,
}

impl Preview {
    fn time_max(&self) -> Duration {
        if self.body.texts < SAMPLE_TEXTS_MIN { PREVIEW_TIME_MAX } else { PREVIEW_TIME }
    }

    fn step(mut self, context: &ReadContext<'_>, model: Option<&Model>) -> Result<Self, Error> {
        let without_topics = Question::new(&[]);
        let question = model.map_or(&without_topics, |model| &model.endpoint.question);
        let source = model.map_or("", |model| &model.source);
        let purpose = model.and_then(|model| model.endpoint.config.purpose.as_deref());
        for found in self.scan.step(context, source)? {
            match Words::at(&found.key, context, source, purpose)? {
                Words::Masked(_, text) => {
                    self.body.texts += 1;
                    self.body.tokens += question.tokens(&text);
                }
                Words::Withheld => self.body.withheld += 1,
                Words::Gone => {}
            }
        }
        Ok(self)
    }

    /// Slots are hashes of anchors, so the first ones are a random sample.
    fn extrapolated(self, config: Option<&AnnotationConfig>) -> AnnotationPreviewBody {
        let read_slots = u64::from(self.scan.slot().max(1));
        let of_all = |count: u64| count * u64::from(Slot::COUNT) / read_slots;
        let (texts, tokens) = (of_all(self.body.texts), of_all(self.body.tokens));
        let seconds = config.map_or(0, |config| {
            let for_rate = (texts * 60).div_ceil(config.requests_per_minute.into());
            let whole_days = tokens / history_tokens_max(config);
            for_rate.max(whole_days * DAY_MS.unsigned_abs() / 1_000)
        });
        let (withheld, estimated) = (of_all(self.body.withheld), !self.scan.is_done());
        AnnotationPreviewBody { texts, withheld, tokens, seconds, estimated }
    }
}

fn new_pass(request: AnnotationHistoryRequest) -> Result<HistoryPass, Error> {
    let requested = now();
    let from = match request.days {
        None => Timestamp::MIN,
        Some(0) => {
            let message = "`days` must be at least 1, or absent for texts of any age";
            return Err(Error::refused(ErrorCode::InvalidRequest, message));
        }
        Some(days) => Timestamp(requested.0 - i64::from(days) * DAY_MS).max(Timestamp::MIN),
    };
    Ok(HistoryPass { requested, from, slot: 0, counts: TextCounts::default(), is_cancelled: false })
}

fn history_body(pass: HistoryPass) -> AnnotationHistoryBody {
    AnnotationHistoryBody {
        requested: pass.requested.to_string(),
        running: pass.is_running(),
        percent: u32::from(pass.slot) * 100 / u32::from(Slot::COUNT),
        counts: counts(pass.counts),
    }
}

fn counts(TextCounts { annotated, dropped, withheld }: TextCounts) -> AnnotationCounts {
    AnnotationCounts { annotated, dropped, withheld }
}
