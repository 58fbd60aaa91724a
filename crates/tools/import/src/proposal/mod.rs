//! A proposed mapping for a table, from the names of its columns and its first rows.
//!
//! - It consists of flags of the import, so the printed command does what `--auto` does.
//! - The name of a column decides the target, and the values decide the type.
//! - A column with an unknown name becomes a trait or a property, so that none is forgotten.
//! - What it assumes is a warning. What only the user can decide is `missing`.

mod consents;
mod formats;
mod orders;
mod sample;

use self::sample::{Column, is_date};
use crate::mapping::{Assignment, Formats, Layouts, Mapping, Target, boolean, member};
use crate::tables::{is_address, kept_rows};
use crate::values::{Dates, cells};
use crate::warnings::Warnings;

pub(crate) use sample::{SAMPLE_BYTES, Sample};

const ORDER_EVENT: &str = "Order Completed";
const MESSAGE_TYPES: [&str; 6] = ["identify", "track", "page", "screen", "group", "alias"];

/// A complete mapping.
#[derive(Debug)]
pub struct Proposal {
    /// The kind of file.
    pub layout: &'static str,
    /// The targets of all columns whose name is none.
    pub map: Vec<Assignment>,
    /// The members with the same value in every row.
    pub constants: Vec<Assignment>,
    /// The forms of the values in cells.
    pub formats: Formats,
    /// The flags that only the user can choose, with the reason.
    pub missing: Vec<String>,
}

/// A proposal in the making.
struct Planner<'a> {
    sample: &'a Sample,
    layouts: Layouts,
    warnings: &'a Warnings,
    /// The member that takes columns with unknown names.
    rest: &'static str,
    /// By column.
    targets: Vec<Option<String>>,
    is_given: Vec<bool>,
    /// The targets of columns and constants.
    taken: Vec<(Option<usize>, Target)>,
    constants: Vec<Assignment>,
    formats: Formats,
    missing: Vec<String>,
}

impl Proposal {
    /// Completes the given mapping.
    pub(crate) fn new(
        mut sample: Sample,
        file: &str,
        given: &Mapping<'_>,
        warnings: &Warnings,
    ) -> Self {
        let targets = given_targets(&sample, given);
        let is_complete = targets.iter().all(Option::is_some);
        let is_kind = |target: &str| ["event", "type"].contains(&target);
        let is_other = |one: &Assignment| {
            is_kind(one.column()) && ![ORDER_EVENT, "track"].contains(&one.target())
        };
        let has_kinds = targets.iter().flatten().any(|one| is_kind(one))
            || given.constants.iter().any(is_other);
        let names = sample.columns.iter().map(|column| column.name.as_str());
        let layouts = Layouts::of(names, !has_kinds && !is_complete);
        let mut formats = given.formats.clone();
        // A mapping without gaps keeps its messages, and so their ids.
        if !is_complete {
            formats::clean(&mut sample, layouts.first(), &mut formats);
        }
        let mut planner = Planner {
            sample: &sample,
            layouts,
            warnings,
            rest: "traits",
            is_given: targets.iter().map(Option::is_some).collect(),
            taken: Vec::new(),
            targets,
            constants: given.constants.to_vec(),
            formats,
            missing: Vec::new(),
        };
        if planner.has("event") || planner.layouts.is_orders() {
            planner.rest = "properties";
        }
        if !is_complete {
            planner.map_columns(file);
        }
        planner.choose_decimal();
        planner.choose_date_order();
        let is_guess = planner.choose_zone();
        // A system changes a record for many reasons, so that time is not the time of a grant.
        let is_of_record = planner.layouts.first().is_system && planner.has("timestamp");
        if planner.has("consent.") && (is_guess || is_of_record && !is_complete) {
            planner.constant("context.undated:bool", "true");
        }
        planner.check();
        planner.finish(given)
    }

    pub(crate) fn mapping(&self) -> Mapping<'_> {
        Mapping { map: &self.map, constants: &self.constants, formats: self.formats.clone() }
    }
}

/// The targets from flags, and from names that are targets. In a list of customers, `name` and
/// `type` are traits.
fn given_targets(sample: &Sample, given: &Mapping<'_>) -> Vec<Option<String>> {
    let is_type = |column: &Column| {
        column.name == "type" && column.mostly(|one| MESSAGE_TYPES.contains(&one))
    };
    let has_types = sample.columns.iter().any(is_type)
        || given.constants.iter().any(|one| one.column() == "type" && one.target() != "identify");
    let target = |column: &Column| {
        let name = column.name.as_str();
        let is_target =
            name.parse::<Target>().is_ok() && (has_types || !["name", "type"].contains(&name));
        let own = kept_rows::COLUMNS.contains(&name).then_some("-").or(is_target.then_some(name));
        given.target_of(&column.key).or(given.target_of(name)).or(own).map(str::to_owned)
    };
    sample.columns.iter().map(target).collect()
}

impl<'a> Planner<'a> {
    fn map_columns(&mut self, file: &str) {
        self.taken = self.all_targets().filter_map(|one| Some((None, one.parse().ok()?))).collect();
        if self.layouts.is_orders() {
            self.constant("event", ORDER_EVENT);
        }
        let known =
            |(index, column): (usize, &'a Column)| Some((self.layouts.known(&column.name)?, index));
        let mut known: Vec<_> = self.unmapped().into_iter().filter_map(known).collect();
        known.sort();
        let (created, known): (Vec<_>, Vec<_>) =
            known.into_iter().partition(|one| one.0.target == "created");
        for (known, index) in &known {
            self.map_known(*index, known.target);
        }
        self.map_consents();
        self.grant_by_file(file);
        // A refusal with the time of the creation would lose against every grant since.
        if self.rest != "traits" || !self.has("consent.") && !self.has("optout.") {
            created.iter().for_each(|(_, index)| self.map_known(*index, "timestamp"));
        }
        for (index, column) in self.unmapped() {
            if column.mostly(is_address) && !self.has_any(Target::is_identifier) {
                self.warnings.add(&format!("`{}` is taken for the customer's email", column.name));
                self.assign(index, "traits.email");
            } else if column.name.is_empty() {
                if !column.cells.is_empty() {
                    self.warnings
                        .add(&format!("column {} has no name, and is left out", index + 1));
                }
                self.assign(index, "-");
            } else {
                let target = self.assign_other(index, column.kind());
                if !known
                    .iter()
                    .any(|(known, own)| *own == index && !known.target.starts_with("traits"))
                {
                    self.warn_of_consent(column, &target);
                }
            }
        }
        if self.layouts.is_orders() {
            self.check_orders();
        } else if self.has("timestamp")
            && ["traits.amount", "traits.total", "traits.revenue", "traits.price"]
                .iter()
                .any(|one| self.has(one))
        {
            self.warnings.add(
                "rows are read as contacts; for purchases, add --constant 'event=Order Completed'",
            );
        }
    }

    /// Gives a column the target of its name, if its values fit.
    fn map_known(&mut self, index: usize, target: &str) {
        let column = &self.sample.columns[index];
        let is_undated = || column.values().next().is_some() && !column.values().any(is_date);
        let target = match target {
            "other" => return drop(self.assign_other(index, column.kind())),
            "amount" => self.amount_target(column).to_owned(),
            "timestamp" if column.values().next().is_none() => return,
            // The rows of events are rejected instead: they would count for today.
            "timestamp" | "traits.birthday:date" if self.rest == "traits" && is_undated() => {
                let value = column.values().next().unwrap_or_default();
                return self
                    .warnings
                    .add(&format!("`{}` has no full dates: `{value}`", column.name));
            }
            "order.status" if self.varies(column) => "item.status".to_owned(),
            "order.delivered" => match column.kind() {
                kind @ (":date" | ":time") if !self.varies(column) => format!("{target}{kind}"),
                _ => return,
            },
            // Beside a first name, `Name` is the last name.
            "traits.name"
                if member(&column.name) == "name"
                    && self.expects("traits.firstName")
                    && !self.layouts.first().is_system
                    && !self.expects("traits.lastName") =>
            {
                "traits.lastName".to_owned()
            }
            "traits.email" | "traits.phone" if !self.sample.is_members => {
                if column.mostly(|value| {
                    value.starts_with(char::is_alphabetic) && boolean(value).is_some()
                }) {
                    return self.warnings.add(&format!(
                        "`{}` has yes and no; if it is a consent, map it to consent.<purpose>",
                        column.name
                    ));
                }
                let namespace = target.trim_start_matches("traits.");
                let has_lists =
                    column.values().any(|value| cells::identifiers(namespace, value).len() > 1);
                format!("{target}{}", if has_lists { ":list" } else { "" })
            }
            _ => target.to_owned(),
        };
        self.assign(index, &target);
    }

    /// Whether a column has the target, or a name for it.
    fn expects(&self, target: &str) -> bool {
        let mut known = self.sample.columns.iter().filter_map(|one| self.layouts.known(&one.name));
        self.has(target) || known.any(|known| known.target == target)
    }

    /// Gives a column a target with its own name, and returns it.
    fn assign_other(&mut self, index: usize, kind: &str) -> String {
        let column = &self.sample.columns[index];
        let root = if self.layouts.is_orders() && self.varies(column) { "item" } else { self.rest };
        let member = member(&column.name);
        self.taken.retain(|(own, _)| *own != Some(index));
        // These traits have a meaning that the column lacks.
        let is_reserved = ["email", "phone", "preferences"].contains(&member.as_str());
        let plain = (!is_reserved).then(|| format!("{root}.{member}{kind}"));
        // From the third on, equal names get the number of their column, which is free at once.
        let numbered = [2]
            .into_iter()
            .chain((index + 1..).take(self.taken.len() + 1))
            .map(|number| format!("{root}.{member}_{number}{kind}"));
        plain
            .into_iter()
            .chain(numbered)
            .find(|target| self.assign(index, target))
            .unwrap_or_default()
    }

    /// Gives a column a target, unless another one excludes it.
    fn assign(&mut self, index: usize, target: &str) -> bool {
        let is_free = self.take(Some(index), target);
        if is_free {
            self.targets[index] = Some(target.to_owned());
        }
        is_free
    }

    fn constant(&mut self, target: &str, value: &str) {
        if !self.has(target) && self.take(None, target) {
            self.constants.push(Assignment::new(target, value));
        }
    }

    fn take(&mut self, index: Option<usize>, target: &str) -> bool {
        let Ok(parsed) = target.parse::<Target>() else { return target == "-" };
        let is_free = !self.taken.iter().any(|(_, other)| other.excludes(&parsed));
        self.taken.extend(is_free.then_some((index, parsed)));
        is_free
    }

    fn unmapped(&self) -> Vec<(usize, &'a Column)> {
        self.sample
            .columns
            .iter()
            .enumerate()
            .filter(|(index, _)| self.targets[*index].is_none())
            .collect()
    }

    fn all_targets(&self) -> impl Iterator<Item = &str> {
        let constants = self.constants.iter().map(Assignment::column);
        self.targets.iter().flatten().map(String::as_str).chain(constants)
    }

    /// Whether the target is in use; with a dot at its end, any below it.
    fn has(&self, target: &str) -> bool {
        self.all_targets().any(|one| {
            path(one) == path(target) || target.ends_with('.') && one.starts_with(target)
        })
    }

    fn has_any(&self, condition: fn(&Target) -> bool) -> bool {
        self.all_targets().any(|one| one.parse().is_ok_and(|target| condition(&target)))
    }

    fn column(&self, target: &str) -> Option<&'a Column> {
        let index = self.targets.iter().position(|one| one.as_deref().map(path) == Some(target))?;
        self.sample.columns.get(index)
    }

    fn check(&mut self) {
        let line = self.sample.header_line;
        if self.sample.columns.is_empty() {
            self.missing.push("a header: the file is empty".to_owned());
        } else if self.sample.columns.iter().any(|column| is_address(&column.name)) {
            self.missing
                .push(format!("a header: line {line} has an email address in place of a name"));
        } else if !self.has_any(Target::is_identifier) {
            self.missing.push(format!(
                "an identifier: --map a column of the header in line {line} to userId, \
                 traits.email, traits.phone or id.<namespace>, or choose another --header-line"
            ));
        }
        if self.missing.is_empty() {
            self.report_odd_cells();
        }
    }

    fn finish(mut self, given: &Mapping<'_>) -> Proposal {
        // One set of flags serves several files, also those without numbers or dates.
        if !self.has_any(Target::is_number) {
            self.formats.decimal = None;
        }
        if !self.has_any(Target::is_date) {
            self.formats.dates = Dates::default();
        }
        let is_events = self.rest != "traits" && !self.layouts.is_orders();
        let layout = if is_events { "events" } else { &self.layouts.first().name };
        let columns = self.sample.columns.iter().zip(self.targets).zip(self.is_given);
        let new = columns.filter_map(|((column, target), is_given)| {
            Some(Assignment::new(&column.key, &target.filter(|_| !is_given)?))
        });
        let Self { constants, formats, missing, .. } = self;
        Proposal {
            layout,
            map: given.map.iter().cloned().chain(new).collect(),
            constants,
            formats,
            missing,
        }
    }
}

/// A target without its type.
fn path(target: &str) -> &str {
    target.split(':').next().unwrap_or_default()
}
