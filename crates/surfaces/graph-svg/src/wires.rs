//! Computes the thickness and the path of each line.

use std::collections::BTreeMap;

use crate::layout::{ARC_ROOM, Frame, INDENT, Kind, Scene, Wire};
use crate::plan::Plan;

/// Whether an asset is linked to another asset.
pub(crate) fn has_arcs(plan: &Plan<'_>) -> bool {
    let mut assets = plan.groups.iter().flat_map(|group| &group.assets);
    let is_person = |key: &str| plan.people.iter().any(|shown| shown.node.key == key);
    assets.any(|shown| shown.link.is_some_and(|(_, from)| !is_person(from)))
}

/// Creates the lines between all drawn identifiers.
pub(crate) fn wires(
    scene: &Scene,
    plan: &Plan<'_>,
    indexes: &BTreeMap<String, usize>,
) -> Vec<Wire> {
    let assets = plan.groups.iter().flat_map(|group| &group.assets);
    let frame = |key: &str| indexes.get(key).map(|index| &scene.frames[*index]);
    let mut wires = Vec::new();
    for shown in plan.people.iter().chain(assets) {
        let Some((link, parent)) = shown.link else {
            continue;
        };
        let (Some(from), Some(to)) = (frame(parent), frame(&shown.node.key)) else {
            continue;
        };
        wires.push(Wire {
            path: path(from, to),
            thickness: thickness(link.days),
            is_weakest: link.weakest,
            is_refused: false,
        });
    }
    for one in &plan.refused {
        for refusal in &one.refusals {
            let (Some(from), Some(to)) = (frame(&one.node.key), frame(&refusal.a)) else {
                continue;
            };
            wires.push(Wire {
                path: refused_path(from, to),
                thickness: thickness(refusal.days),
                is_weakest: false,
                is_refused: true,
            });
        }
    }
    wires
}

/// The thickness grows with the logarithm of the days.
fn thickness(days: u64) -> u32 {
    (14 + 7 * days.max(1).ilog2()).min(60)
}

/// The path between two boxes: an elbow within the tree of the person, an arc at the right between
/// assets, otherwise a curve between the columns.
fn path(from: &Frame, to: &Frame) -> String {
    if from.right() < to.x {
        return curve(from, to);
    }
    if to.right() < from.x {
        return curve(to, from);
    }
    if from.kind == Kind::Person && to.kind == Kind::Person || from.x != to.x {
        return elbow(from, to);
    }
    let bulge = from.right() + ARC_ROOM - 6;
    format!(
        "M{} {}C{bulge} {} {bulge} {} {} {}",
        from.right(),
        from.middle(),
        from.middle(),
        to.middle(),
        to.right(),
        to.middle()
    )
}

fn curve(left: &Frame, right: &Frame) -> String {
    bent((left.right(), left.middle()), (right.x, right.middle()))
}

/// The path of a refused link. It ends above the middle of the box to avoid the elbows of the tree.
fn refused_path(from: &Frame, to: &Frame) -> String {
    bent((from.right(), from.middle()), (to.x, to.y + to.height / 4))
}

fn bent((start, y): (u32, u32), (end, end_y): (u32, u32)) -> String {
    let middle = start.midpoint(end);
    format!("M{start} {y}C{middle} {y} {middle} {end_y} {end} {end_y}")
}

fn elbow(from: &Frame, to: &Frame) -> String {
    let (corner, end) = (6, to.middle());
    if to.x > from.x {
        let trunk = from.x + INDENT / 2;
        let bend = trunk + corner;
        return format!(
            "M{trunk} {}V{}Q{trunk} {end} {bend} {end}H{}",
            from.y + from.height,
            end.saturating_sub(corner),
            to.x
        );
    }
    let trunk = from.x.saturating_sub(INDENT / 2);
    format!("M{} {}H{trunk}V{end}H{}", from.x, from.middle(), to.x)
}
