//! The title, notes and text alternative of an image.

use acquaint_api::profiles::Share;

use crate::layout::{LINE_HEIGHT, Label, Line, Look, MARGIN, Scene, TITLE_CHARACTERS_MAX, line};
use crate::plan::Plan;
use crate::text::{self, SMALL};
use crate::{Wording, words};

/// The maximum number of accepted and of refused links in the description.
const DESCRIBED_MAX: usize = 16;

/// The title: the strongest identifier of the person.
pub(crate) fn title(plan: &Plan<'_>) -> String {
    match plan.people.first() {
        Some(first) => plan.wording.key(&first.node.key),
        None => plan.graph.id.clone(),
    }
}

fn summary(plan: &Plan<'_>) -> String {
    let graph = plan.graph;
    let shown = graph.nodes.iter().filter(|node| node.share != Share::None);
    let omitted: u64 = graph.omitted.iter().map(|one| one.count).sum();
    let identifiers = shown.count() as u64 + omitted;
    let mut parts = vec![words::counted(identifiers, "identifier", "identifiers")];
    let refusals = graph.refusals.len() as u64 + graph.refusals_omitted;
    if refusals > 0 {
        parts.push(words::counted(refusals, "refused link", "refused links"));
    }
    parts.join(" · ")
}

/// Adds the title and a summary.
pub(crate) fn head(scene: &mut Scene, plan: &Plan<'_>) {
    let inner = scene.width - 2 * MARGIN;
    scene.labels.push(Label { x: MARGIN, y: 40, line: line(&scene.title, Look::Title, inner) });
    let text = match plan.wording {
        Wording::Exact => format!("{} · {}", plan.graph.id, summary(plan)),
        Wording::Plain(_) => summary(plan),
    };
    scene.labels.push(Label { x: MARGIN, y: 61, line: line(&text, Look::Small, inner) });
}

/// Adds the notes: the meaning of the lines, and the omissions.
pub(crate) fn foot(scene: &mut Scene, plan: &Plan<'_>) {
    let mut notes = vec!["Thicker lines have evidence on more days.".to_owned()];
    if !plan.refused.is_empty() {
        notes[0].push_str(" Dashed lines are refused links.");
    }
    if plan.refusals_left > 0 {
        let left = words::counted(plan.refusals_left, "refused link is", "refused links are");
        notes.push(format!("{left} not shown."));
    }
    if plan.graph.truncated {
        notes.push("The profile is too large to read completely: counts are lower bounds, and links can be missing.".into());
    }
    if !plan.graph.withheld.is_empty() {
        notes.push("Some data is not shown: the purpose or the token does not include it.".into());
    }
    if plan.graph.pending {
        notes.push("Identity work on this customer is pending: the graph can change.".into());
    }
    scene.height += 8;
    let inner = scene.width - 2 * MARGIN;
    for note in notes {
        for text in text::wrapped(&note, SMALL, inner, 3) {
            scene.height += LINE_HEIGHT;
            scene.labels.push(Label {
                x: MARGIN,
                y: scene.height,
                line: Line { text, look: Look::Small },
            });
        }
    }
    scene.height += MARGIN - 6;
}

/// The text alternative for screen readers.
pub(crate) fn description(plan: &Plan<'_>) -> String {
    let mut sentences = vec![summary(plan)];
    let assets = plan.groups.iter().flat_map(|group| &group.assets);
    let links = plan.people.iter().chain(assets);
    let links = links.filter_map(|shown| {
        let (link, _) = shown.link?;
        Some(words::tooltip(link, shown.node.share, plan.wording))
    });
    sentences.extend(links.take(DESCRIBED_MAX));
    let refusals = plan.refused.iter().flat_map(|one| &one.refusals);
    let refusals = refusals.map(|refusal| words::refusal(refusal, plan.wording));
    sentences.extend(refusals.take(DESCRIBED_MAX));
    let sentences: Vec<String> = sentences
        .iter()
        .map(|sentence| text::clipped(sentence, TITLE_CHARACTERS_MAX / 2))
        .collect();
    sentences.join(". ")
}
