//! Pairs, matches and runs as text.

use acquaint_api::review::duplicates::{
    BulkMergeBody, DuplicateBody, DuplicatesBody, MatchPartBody, MatchesBody, MergeHoldBody,
    MergeRunsBody,
};
use acquaint_matcher::Hold;

use super::names;
use super::sample::Sample;
use crate::terminal::{counted, grouped, printable, program, table, wrapped};

/// The pairs that a bulk merge shows. These are its least likely ones.
const SHOWN_MAX: usize = 10;

pub(super) fn list(found: &DuplicatesBody) -> String {
    let mut text: String = found.pairs.iter().map(pair).collect();
    text.push_str(&match (found.pairs.len(), &found.next) {
        (0, _) => "no likely duplicates\n".to_owned(),
        (count, None) => format!("{}\n", counted(count as u64, "pair")),
        (count, Some(_)) => format!("{}; --all lists the others\n", counted(count as u64, "pair")),
    });
    let fields =
        found.fields.iter().map(|(name, count)| format!("{name} ({})", grouped((*count).into())));
    text.push_str(&match fields.collect::<Vec<_>>().join(", ") {
        none if none.is_empty() => {
            "no profile has a trait that is known as a name or a birth date\n".to_owned()
        }
        fields => line(&format!("compared: {fields}")),
    });
    if found.pending {
        text.push_str("pairs of recently changed profiles can be missing\n");
    }
    text
}

fn pair(pair: &DuplicateBody) -> String {
    let [a, b] = pair.profiles.each_ref().map(|profile| printable(&profile.key));
    let rows = pair.rows().into_iter().map(|(name, [a, b])| [name, a, b].map(printable));
    table([&format!("{:.6}", pair.score), &a, &b], rows) + &reasons(&pair.parts, pair.hold.as_ref())
}

fn reasons(parts: &[MatchPartBody], hold: Option<&MergeHoldBody>) -> String {
    let parts: Vec<String> = parts.iter().map(ToString::to_string).collect();
    let hold = hold.map(|hold| line(&format!("check: {}", hold.detail))).unwrap_or_default();
    format!("{}{hold}\n", line(&format!("bits: {}", parts.join(", "))))
}

fn line(text: &str) -> String {
    format!("{}\n", wrapped(&printable(text), "").trim_end())
}

pub(super) fn matches(found: &MatchesBody) -> String {
    let mut text = String::new();
    for one in &found.matches {
        let rows =
            one.profile.values.iter().map(|(name, value)| [printable(name), printable(value)]);
        text.push_str(&table([&format!("{:.6}", one.score), &printable(&one.profile.key)], rows));
        text.push_str(&reasons(&one.parts, one.hold.as_ref()));
    }
    if found.matches.is_empty() {
        text.push_str("no likely customer\n");
    }
    if !found.ignored.is_empty() {
        text.push_str(&line(&format!("not compared: {}", found.ignored.join(", "))));
    }
    text
}

pub(super) fn merge(all: &BulkMergeBody, above: f64, accept: &[Hold]) -> String {
    let mut weakest: Vec<_> = all.merged.iter().collect();
    weakest.sort_by(|a, b| a.score.total_cmp(&b.score));
    let mut text: String = weakest.into_iter().take(SHOWN_MAX).map(pair).collect();
    if all.merged.len() > SHOWN_MAX {
        text.push_str(&format!("these are the {SHOWN_MAX} least likely pairs; --json lists all\n"));
    }
    if !all.held.is_empty() {
        text.push_str(&held(&all.held, above));
    }
    if !accept.is_empty() {
        let released = all.merged.iter().filter(|pair| !pair.reasons.is_empty()).count();
        let released = counted(released as u64, "pair");
        text.push_str(&line(&format!("accepting {} adds {released}", names(accept).join(", "))));
    }
    let pairs = counted(all.merged.len() as u64, "pair");
    text + &match &all.run {
        Some(run) => {
            format!("merged {pairs}; to undo: {} duplicates undo {}\n", program(), printable(run))
        }
        None if all.merged.is_empty() => "nothing to merge\n".to_owned(),
        None => format!("would merge {pairs}; nothing has changed: add --yes to merge\n"),
    }
}

/// The number of held pairs with each reason, and of those with no other one.
fn held(pairs: &[DuplicateBody], above: f64) -> String {
    let rows = Hold::ALL.into_iter().filter_map(|hold| {
        let (name, detail) = hold.describe();
        let has_reason = |pair: &&DuplicateBody| pair.reasons.iter().any(|reason| reason == name);
        let count = pairs.iter().filter(has_reason).count() as u64;
        let alone = pairs.iter().filter(|pair| pair.reasons == [name]).count() as u64;
        (count > 0).then(|| [name.to_owned(), grouped(count), grouped(alone), detail.to_owned()])
    });
    let reasons = table(["reason", "pairs", "alone", "cause"], rows);
    let (left, program) = (counted(pairs.len() as u64, "pair"), program());
    format!("{reasons}{left} left for review: {program} duplicates sample REASON --above {above}\n")
}

pub(super) fn sample(sample: &Sample, above: f64, reasons: &[Hold]) -> String {
    let mut text: String = sample.pairs.iter().map(pair).collect();
    let reasons = names(reasons).join(",");
    let drawn =
        format!("{} of {}", grouped(sample.pairs.len() as u64), counted(sample.total, "pair"));
    if !sample.acceptable {
        return text + &line(&format!("{drawn} with {reasons}, which cannot be accepted in bulk"));
    }
    text.push_str(&line(&format!("{drawn} that accepting {reasons} would merge")));
    if sample.held > 0 {
        let held = counted(sample.held, "further pair");
        text.push_str(&format!("{held} would stay held for another reason\n"));
    }
    if sample.total > 0 {
        let options = format!("--above {above} --accept {reasons} --yes");
        text.push_str(&format!("to accept: {} duplicates merge {options}\n", program()));
    }
    text
}

pub(super) fn runs(all: &MergeRunsBody) -> String {
    if all.runs.is_empty() {
        return "no runs\n".to_owned();
    }
    let rows = all.runs.iter().map(|run| {
        [
            printable(&run.id),
            printable(&run.time),
            printable(&run.author),
            grouped(run.links),
            grouped(run.undone),
        ]
    });
    table(["run", "time", "author", "in force", "undone"], rows)
        + if all.truncated { "the list is truncated\n" } else { "" }
}
