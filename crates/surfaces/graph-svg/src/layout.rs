//! Computes the positions of boxes, lines and labels.
//!
//! - There are three columns: refused links, the person, and assets. They are centered vertically.
//! - The identifiers of the person form an indented tree. Devices are grouped by layer.

use std::collections::BTreeMap;

use acquaint_api::profiles::{GraphNodeBody, Share};

use crate::plan::{Group, Plan, RefusedIdentifier, Shown};
use crate::text::{self, SMALL, TITLE, VALUE};
use crate::{Wording, captions, wires, words};

pub(crate) const MARGIN: u32 = 28;
const HEADER_HEIGHT: u32 = 84;
const REFUSED_WIDTH: u32 = 252;
const PEOPLE_WIDTH: u32 = 352;
const ASSETS_WIDTH: u32 = 300;
const COLUMN_GAP: u32 = 76;
pub(crate) const INDENT: u32 = 22;
/// The maximum indentation of a tree, in levels.
const INDENTS_MAX: u32 = 5;
pub(crate) const PADDING: u32 = 12;
pub(crate) const LINE_HEIGHT: u32 = 17;
const BOX_GAP: u32 = 10;
const HEADING_HEIGHT: u32 = 26;
const GROUP_GAP: u32 = 16;
/// The space at the right for lines between assets.
pub(crate) const ARC_ROOM: u32 = 40;
/// The maximum number of text lines for the reason of a refusal.
const REASON_LINES_MAX: usize = 4;
/// The maximum length of the tooltip of a box.
pub(crate) const TITLE_CHARACTERS_MAX: usize = 400;

/// The style of a box.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Person,
    Number,
    Device,
    Browser,
    Refused,
}

/// A line of text.
pub(crate) struct Line {
    pub(crate) text: String,
    pub(crate) look: Look,
}

/// The style of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Look {
    Title,
    Heading,
    Value,
    Small,
    Weakest,
    Reason,
}

/// The box of an identifier.
pub(crate) struct Frame {
    pub(crate) x: u32,
    pub(crate) y: u32,
    pub(crate) width: u32,
    pub(crate) height: u32,
    pub(crate) kind: Kind,
    pub(crate) is_weakest: bool,
    pub(crate) lines: Vec<Line>,
    pub(crate) title: String,
}

impl Frame {
    pub(crate) fn middle(&self) -> u32 {
        self.y + self.height / 2
    }

    pub(crate) fn right(&self) -> u32 {
        self.x + self.width
    }
}

/// The line of a link.
pub(crate) struct Wire {
    pub(crate) path: String,
    /// The thickness in tenths of a pixel.
    pub(crate) thickness: u32,
    pub(crate) is_weakest: bool,
    pub(crate) is_refused: bool,
}

/// A text outside a box.
pub(crate) struct Label {
    pub(crate) x: u32,
    pub(crate) y: u32,
    pub(crate) line: Line,
}

/// An image with all positions.
pub(crate) struct Scene {
    pub(crate) id: String,
    pub(crate) width: u32,
    pub(crate) height: u32,
    pub(crate) title: String,
    pub(crate) description: String,
    pub(crate) frames: Vec<Frame>,
    pub(crate) wires: Vec<Wire>,
    pub(crate) labels: Vec<Label>,
}

pub(crate) fn layout(plan: &Plan<'_>) -> Scene {
    let mut scene = Scene {
        id: plan.graph.id.chars().filter(char::is_ascii_alphanumeric).collect(),
        width: 0,
        height: 0,
        title: captions::title(plan),
        description: captions::description(plan),
        frames: Vec::new(),
        wires: Vec::new(),
        labels: Vec::new(),
    };
    let mut x = MARGIN;
    let mut columns = Vec::new();
    if !plan.refused.is_empty() {
        columns.push(refused_column(&plan.refused, x, plan.wording));
        x += REFUSED_WIDTH + COLUMN_GAP;
    }
    columns.push(people(plan, x));
    x += PEOPLE_WIDTH;
    if !plan.groups.is_empty() {
        x += COLUMN_GAP;
        columns.push(assets(&plan.groups, x, plan.wording));
        x += ASSETS_WIDTH + if wires::has_arcs(plan) { ARC_ROOM } else { 0 };
    }
    scene.width = x + MARGIN;
    let height = columns.iter().map(|column| column.height).max().unwrap_or(0);
    let mut indexes = BTreeMap::new();
    for column in columns {
        let down = HEADER_HEIGHT + (height - column.height) / 2;
        place(&mut scene, &mut indexes, column, down);
    }
    scene.wires = wires::wires(&scene, plan, &indexes);
    captions::head(&mut scene, plan);
    scene.height = HEADER_HEIGHT + height;
    captions::foot(&mut scene, plan);
    scene
}

/// A column whose positions are relative to its top.
#[derive(Default)]
struct Column {
    frames: Vec<(String, Frame)>,
    labels: Vec<Label>,
    height: u32,
}

impl Column {
    fn heading(&mut self, x: u32, text: &str) {
        if self.height > 0 {
            self.height += GROUP_GAP;
        }
        self.label(x, text, Look::Heading);
    }

    fn label(&mut self, x: u32, text: &str, look: Look) {
        self.labels.push(Label {
            x,
            y: self.height + 14,
            line: Line { text: text.to_owned(), look },
        });
        self.height += HEADING_HEIGHT;
    }

    fn frame(&mut self, key: &str, mut frame: Frame) {
        frame.y = self.height;
        frame.height = 2 * (PADDING - 3) + count(frame.lines.len()) * LINE_HEIGHT;
        self.height += frame.height + BOX_GAP;
        self.frames.push((key.to_owned(), frame));
    }
}

fn count(number: usize) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

fn people(plan: &Plan<'_>, left: u32) -> Column {
    let mut column = Column::default();
    column.heading(left, words::heading(plan.layer));
    for shown in &plan.people {
        let indent = INDENT * shown.depth.min(INDENTS_MAX);
        let frame = frame_of(shown, left + indent, PEOPLE_WIDTH - indent, plan.wording);
        column.frame(&shown.node.key, frame);
    }
    if let Some(more) = &plan.people_more {
        column.label(left, more, Look::Small);
    }
    column
}

fn assets(groups: &[Group<'_>], left: u32, wording: Wording) -> Column {
    let mut column = Column::default();
    for group in groups {
        column.heading(left, words::heading(group.layer));
        for shown in &group.assets {
            column.frame(&shown.node.key, frame_of(shown, left, ASSETS_WIDTH, wording));
        }
        if let Some(more) = &group.more {
            column.label(left, more, Look::Small);
        }
    }
    column
}

fn refused_column(refused: &[RefusedIdentifier<'_>], left: u32, wording: Wording) -> Column {
    let mut column = Column::default();
    column.heading(left, "Refused links");
    for one in refused {
        let inner = REFUSED_WIDTH - 2 * PADDING;
        let mut lines = vec![
            line(&one.node.value, Look::Value, inner),
            line(wording.kind(&one.node.namespace), Look::Small, inner),
        ];
        if let Some(first) = one.refusals.first() {
            let reason =
                text::wrapped(&wording.text(&first.detail), SMALL, inner, REASON_LINES_MAX);
            lines.extend(reason.into_iter().map(|text| Line { text, look: Look::Reason }));
        }
        if one.refusals.len() > 1 {
            let more = one.refusals.len() as u64 - 1;
            let more = words::counted(more, "more refused link", "more refused links");
            lines.push(line(&more, Look::Reason, inner));
        }
        let tooltips: Vec<String> =
            one.refusals.iter().map(|one| words::refusal(one, wording)).collect();
        let frame = Frame {
            x: left,
            y: 0,
            width: REFUSED_WIDTH,
            height: 0,
            kind: Kind::Refused,
            is_weakest: false,
            lines,
            title: text::clipped(&tooltips.join(" / "), TITLE_CHARACTERS_MAX),
        };
        column.frame(&one.node.key, frame);
    }
    column
}

pub(crate) fn line(text: &str, look: Look, width_max: u32) -> Line {
    let font = match look {
        Look::Title => TITLE,
        Look::Value => VALUE,
        _ => SMALL,
    };
    Line { text: text::fitted(text, font, width_max), look }
}

fn frame_of(shown: &Shown<'_>, x: u32, width: u32, wording: Wording) -> Frame {
    let inner = width - 2 * PADDING;
    let link = shown.link.map(|(link, _)| link);
    let mut lines = vec![
        line(&shown.node.value, Look::Value, inner),
        line(&words::label(shown.node, link, wording), Look::Small, inner),
    ];
    let is_weakest = link.is_some_and(|link| link.weakest);
    if is_weakest {
        lines.push(line("the weakest link", Look::Weakest, inner));
    }
    let tooltip = link.map_or_else(
        || wording.key(&shown.node.key),
        |link| words::tooltip(link, shown.node.share, wording),
    );
    Frame {
        x,
        y: 0,
        width,
        height: 0,
        kind: kind(shown.node),
        is_weakest,
        lines,
        title: text::clipped(&tooltip, TITLE_CHARACTERS_MAX),
    }
}

fn kind(node: &GraphNodeBody) -> Kind {
    match (node.share, node.layer) {
        (Share::None, _) => Kind::Refused,
        (_, 0) => Kind::Person,
        (_, 1) => Kind::Number,
        (_, 2) => Kind::Device,
        _ => Kind::Browser,
    }
}

fn place(scene: &mut Scene, indexes: &mut BTreeMap<String, usize>, column: Column, down: u32) {
    for (key, mut frame) in column.frames {
        frame.y += down;
        indexes.insert(key, scene.frames.len());
        scene.frames.push(frame);
    }
    scene.labels.extend(column.labels.into_iter().map(|mut label| {
        label.y += down;
        label
    }));
}
