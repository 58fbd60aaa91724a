//! Plans a bulk merge, some groups of profiles at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use acquaint_access::{Action, Caller, now};
use acquaint_api::ErrorCode;
use acquaint_api::review::duplicates::DuplicateBody;
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_identity::{KeyId, Statement};
use acquaint_matcher::{GROUP_MAX, Hold, Holds, Pair, Verdict, plan};
use acquaint_profile::{ProfileId, WorkspaceId};

use crate::Duplicates;
use crate::duplicates::threshold;
use crate::person::{Judge, Party, pair_body};
use crate::survey::{LIKELY, Sources};

/// The default threshold.
const ABOVE: f64 = 0.99;
/// The pairs after which a step takes no further group.
const STEP_PAIRS: usize = 1_000;

/// The step to plan.
#[derive(Clone, Copy, Debug)]
pub struct MergeStep<'a> {
    /// The lowest probability.
    pub above: Option<f64>,
    /// The names of the reasons that the operator accepts.
    pub accept: &'a [String],
    /// The `next` of the previous step.
    pub start: Option<ProfileId>,
}

/// The plan of a step.
#[derive(Debug, Default)]
pub struct MergePlan {
    /// The facts to state.
    pub links: Vec<(Statement, DuplicateBody)>,
    /// The pairs that are left to an operator.
    pub held: Vec<DuplicateBody>,
    /// The first profile of the next step.
    pub next: Option<ProfileId>,
    /// The time before the facts were read. A `never_link` that the plan has missed is later, and
    /// overrules its links.
    pub at_ms: i64,
    /// The links of each group, and the vertices of each of its profiles.
    groups: Vec<(Range<usize>, Vec<Vec<KeyId>>)>,
}

impl MergePlan {
    /// Drops the links of each group in which several profiles have one of these vertices.
    pub fn keep_apart(&mut self, vertices: &BTreeSet<KeyId>) {
        for (links, profiles) in self.groups.drain(..).rev() {
            if profiles.iter().filter(|own| own.iter().any(|one| vertices.contains(one))).count()
                > 1
            {
                self.links.drain(links);
            }
        }
    }
}

impl Duplicates {
    /// Plans a step of a bulk merge. Nothing is written.
    pub async fn plan_merges(
        self: &Arc<Self>,
        caller: &Caller,
        step: MergeStep<'_>,
    ) -> Result<MergePlan, Error> {
        let workspace = self.reviewed_workspace(caller)?;
        let above = threshold(step.above, ABOVE, LIKELY)?;
        let accepted = step.accept.iter().map(|name| acceptable(name)).collect::<Result<_, _>>()?;
        let mut planned = MergePlan { at_ms: now().0, ..MergePlan::default() };
        self.local.catch_up().await?;
        if step.start.is_none() {
            self.search.wait_indexed().await?;
        }
        let table = self.table(&workspace).await?;
        let findings = match table.findings(Sources::Servers).filter(|_| step.start.is_some()) {
            Some(of_first_step) => of_first_step,
            None => self.survey(&table, Sources::Servers).await?,
        };
        let read = self.reads.read(caller, Action::PreviewDuplicates, move |context| {
            let judge = Judge { table: &table, model: &findings.survey.model };
            let planner = Planner { context, judge, ids: &findings.ids, above, accepted };
            let first = |members: &[u32]| Some(findings.ids[members[0] as usize]);
            let done = findings.groups.partition_point(|(members, _)| first(members) < step.start);
            let mut examined = 0;
            for (members, pairs) in
                findings.groups[done..].iter().filter(|(_, pairs)| pairs[0].probability() >= above)
            {
                if examined >= STEP_PAIRS || context.is_half_spent() {
                    planned.next = first(members);
                    break;
                }
                planner.add_group(members, pairs, &mut planned)?;
                examined += pairs.len();
            }
            Ok(planned)
        });
        read.await
    }

    /// A number that changes with the compared values of a workspace. None until a survey has them.
    pub async fn surveyed_changes(
        self: &Arc<Self>,
        workspace: WorkspaceId,
    ) -> Result<Option<u64>, Error> {
        let table = self.table(&*self.local.workspace(workspace)?).await?;
        let changes = table.records.read().changes;
        Ok(table
            .findings(Sources::Servers)
            .map(|last| last.changes)
            .filter(|last| *last == changes))
    }

    /// Counts merged pairs in the metrics.
    pub fn count_merges(&self, pairs: usize) {
        self.metrics.merges.inc_by(pairs as u64);
    }
}

/// A reason of the parameter `accept`.
fn acceptable(name: &str) -> Result<Hold, Error> {
    let problem = match Hold::named(name) {
        Some(hold) if hold.is_acceptable() => return Ok(hold),
        Some(_) => format!("cannot accept `{name}` in bulk"),
        None => "unknown reason in `accept`".to_owned(),
    };
    let expected = Hold::ALL.into_iter().filter(|hold| hold.is_acceptable());
    let expected: Vec<_> = expected.map(Hold::as_str).collect();
    let message = format!("{problem}: expected one of {}", expected.join(", "));
    Err(Error::refused(ErrorCode::InvalidRequest, message))
}

struct Planner<'a> {
    context: &'a ReadContext<'a>,
    judge: Judge<'a>,
    ids: &'a [ProfileId],
    above: f64,
    accepted: Holds,
}

impl Planner<'_> {
    fn add_group(
        &self,
        members: &[u32],
        pairs: &[Pair],
        planned: &mut MergePlan,
    ) -> Result<(), Error> {
        let Self { context, judge, above, accepted, .. } = self;
        // The best pair stands for a crowd.
        let crowd = (members.len() > GROUP_MAX).then_some(Hold::TooLarge);
        let mut parties = BTreeMap::new();
        for &member in if crowd.is_some() { &pairs[0].records } else { members } {
            let party = Party::read(context, &judge.table.conventions, self.ids[member as usize])?;
            parties.extend(party.map(|party| (member, party)));
        }
        let exists = |pair: &Pair| pair.records.iter().all(|record| parties.contains_key(record));
        let pairs: Vec<Pair> = pairs.iter().copied().filter(exists).collect();
        let both = |records: [u32; 2]| records.map(|record| &parties[&record]);
        let first = planned.links.len();
        let conflicts = |records| judge.conflicts(both(records));
        let doubts =
            |records| judge.doubts(both(records), *above).into_iter().chain(crowd).collect();
        for Verdict { pair, reasons, hold } in plan(&pairs, *above, accepted, conflicts, doubts) {
            let [a, b] = both(pair.records);
            let body = pair_body(context, [a, b], &judge.trusted_score([a, b]), hold, &reasons);
            match (hold, &a.end, &b.end) {
                (None, Some(a), Some(b)) => {
                    planned.links.push((Statement::MustLink(a.clone(), b.clone()), body))
                }
                _ if a.is_kept_from(b) => {}
                _ => planned.held.push(body),
            }
        }
        let vertices =
            |party: &Party| party.person.view.members.iter().map(|one| one.vertex).collect();
        planned.groups.push((first..planned.links.len(), parties.values().map(vertices).collect()));
        Ok(())
    }
}
