//! A proposed mapping for a table, from the names and the values of its columns.
//!
//! - It consists of flags of the import, so the printed command does what `--auto` does.
//! - The kind of the table is decided first. It selects the layouts.
//! - A table that shows no kind has contacts only if the shape of its values does not contradict.
//! - The name of a column decides the target, and the values decide the type.
//! - A column with an unknown name becomes a trait or a property, so that none is forgotten.
//! - A doubt about a person, a consent or money is a question. Any other assumption is a warning.
//!   Each answer is a flag, so a column that the user has mapped raises no question on its meaning.
//! - One odd cell does not change the meaning of its column.

mod answers;
mod columns;
mod consents;
mod events;
mod formats;
mod kinds;
mod opt_out_times;
mod orders;
mod people;
mod phones;
mod question;
mod rare_rows;
mod sample;
mod secrets;
mod shapes;
mod statuses;
mod tickets;
mod totals;
mod unread_money;

use self::sample::Column;
use crate::mapping::{Assignment, Formats, Kind, Layouts, Mapping, Target};
use crate::order_part::OrderPart;
use crate::settings::Settings;
use crate::tables::{is_address, kept_rows};
use crate::values::Dates;
use crate::warnings::{Warnings, excerpt};

pub(crate) use consents::MAILING;
pub use question::{Choice, Question};
pub(crate) use sample::{SAMPLE_BYTES, Sample};
pub(crate) use shapes::IdColumn;

const MESSAGE_TYPES: [&str; 6] = ["identify", "track", "page", "screen", "group", "alias"];

/// A complete mapping.
#[derive(Debug)]
pub struct Proposal {
    /// The kind of the table, unless that is the question.
    pub kind: Option<Kind>,
    /// The name of the layout.
    pub layout: &'static str,
    /// The targets of all columns whose name is none.
    pub map: Vec<Assignment>,
    /// All columns, in their order.
    pub columns: Vec<MappedColumn>,
    /// The members with the same value in every row.
    pub constants: Vec<Assignment>,
    /// The forms of the values in cells.
    pub formats: Formats,
    /// The decisions that only the user can make.
    pub questions: Vec<Question>,
    /// The column that is taken for the login, if an email address can confirm it.
    pub(crate) login: Option<String>,
    /// The columns that can have the ids of stored customers.
    pub(crate) ids: Vec<IdColumn>,
    /// Whether the first question is which column identifies the customer.
    pub(crate) lacks_identifier: bool,
    /// Whether the days of the events are those of UTC, which nobody has named.
    pub(crate) assumes_zone: bool,
    /// Whether the orders have no currency, and the user has not confirmed that.
    pub(crate) lacks_currency: bool,
}

/// A column with its target.
#[derive(Debug)]
pub struct MappedColumn {
    /// The name in `--map`.
    pub key: String,
    /// The target.
    pub target: String,
    /// The start of its first value; empty if the column can have secrets.
    pub example: String,
}

impl MappedColumn {
    fn new((column, target): (&Column, &Option<String>)) -> Self {
        let target = target.as_deref().unwrap_or("-").to_owned();
        let is_shown = target != "-" && !target.ends_with(":redacted");
        let example = column.values().next().filter(|_| is_shown).map(excerpt).unwrap_or_default();
        Self { key: column.key.clone(), target, example }
    }
}

/// A proposal in the making.
struct Planner<'a> {
    sample: &'a Sample,
    layouts: Layouts,
    warnings: &'a Warnings,
    kind: Kind,
    /// Whether the table has contacts only because nothing names another kind.
    is_kind_assumed: bool,
    /// The evidence against that assumption.
    doubt: Option<String>,
    is_snapshot: bool,
    orders_lack: Vec<OrderPart>,
    lacks_currency: bool,
    /// The lines of each order that has several, without credits.
    orders: Vec<Vec<u64>>,
    /// By column.
    targets: Vec<Option<String>>,
    is_given: Vec<bool>,
    /// The targets of columns and constants.
    taken: Vec<(Option<usize>, Target)>,
    constants: Vec<Assignment>,
    formats: Formats,
    questions: Vec<Question>,
}

impl Proposal {
    /// Completes the given mapping.
    pub(crate) fn new(
        mut sample: Sample,
        file: &str,
        settings: &Settings,
        warnings: &Warnings,
    ) -> Self {
        let given = &settings.mapping();
        let targets = given_targets(&sample, given);
        let is_complete = settings.kind.is_none() && targets.iter().all(Option::is_some);
        let given_kind = settings.kind.or_else(|| kinds::of_mapping(&sample, &targets, given));
        let kinds = match given_kind {
            Some(kind) => vec![kind],
            None if is_complete => vec![Kind::Contacts],
            None => kinds::of_columns(&sample),
        };
        let layouts = Layouts::of_kind(&sample.names(), kinds[0]);
        let mut formats = given.formats.clone();
        // A mapping without gaps keeps its messages, and so their ids.
        if !is_complete {
            formats::clean(&mut sample, layouts.first(), &mut formats);
            formats::skip_rows(&mut sample, &layouts, &targets, &mut formats, warnings);
        }
        let mut planner = Planner {
            sample: &sample,
            layouts,
            warnings,
            kind: kinds[0],
            is_kind_assumed: given_kind.is_none() && kinds == [Kind::Contacts],
            doubt: None,
            is_snapshot: settings.snapshot.is_some(),
            orders_lack: settings.orders_lack.clone(),
            lacks_currency: false,
            is_given: targets.iter().map(Option::is_some).collect(),
            taken: Vec::new(),
            orders: Vec::new(),
            targets,
            constants: given.constants.to_vec(),
            formats,
            questions: Vec::new(),
        };
        if !is_complete {
            planner.map_columns(file);
        }
        planner.choose_decimal();
        planner.choose_date_order();
        let is_guess = planner.choose_zone();
        // A system changes a record for many reasons, so that time is not the time of a grant.
        let is_of_record = planner.layouts.first().is_system && planner.has("timestamp");
        let has_grants = planner.has("consent.") || planner.has("optin.");
        if has_grants && (is_guess || is_of_record && !is_complete) {
            planner.constant("context.undated:bool", "true");
        }
        planner.check();
        let of_kind = kinds::question(&kinds, planner.doubt.take());
        let mut proposal = planner.finish(given, is_guess);
        if let Some(question) = of_kind {
            // The other questions depend on its answer.
            (proposal.kind, proposal.questions) = (None, vec![question]);
            proposal.ids.clear();
        }
        proposal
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

    fn index(&self, target: &str) -> Option<usize> {
        self.targets.iter().position(|one| one.as_deref().map(path) == Some(target))
    }

    fn column(&self, target: &str) -> Option<&'a Column> {
        self.sample.columns.get(self.index(target)?)
    }

    /// The column of a target, unless the user has chosen it.
    fn guessed(&self, target: &str) -> Option<&'a Column> {
        self.sample.columns.get(self.index(target).filter(|index| !self.is_given[*index])?)
    }

    /// Reads a value of a column as another one, unless the user has translated it.
    fn translate(&mut self, column: &Column, value: &str, new: &str) {
        if self.formats.replacement(&column.key, value).is_none() {
            self.formats.values.push(Assignment::new(&format!("{}:{value}", column.key), new));
        }
    }

    /// The different values of a column that have no translation yet.
    fn untranslated(&self, column: &'a Column) -> Vec<&'a str> {
        let mut values = column.distinct();
        values.retain(|value| self.formats.replacement(&column.key, value).is_none());
        values
    }

    fn check(&mut self) {
        let line = self.sample.header_line;
        if self.sample.columns.is_empty() {
            self.questions = vec![Question::new("a header: the file is empty")];
        } else if self.sample.columns.iter().any(|column| is_address(&column.name)) {
            let reason = format!("a header: line {line} has an email address in place of a name");
            (self.questions, self.doubt) = (vec![Question::new(reason)], None);
        } else if !self.has_any(Target::is_identifier) {
            self.questions.insert(0, self.identifier_question());
        }
        if self.questions.is_empty() {
            self.report_odd_cells();
        }
    }

    fn finish(mut self, given: &Mapping<'_>, is_zone_guessed: bool) -> Proposal {
        // One set of flags serves several files, also those without numbers or dates.
        if !self.has_any(Target::is_number) {
            self.formats.decimal = None;
        }
        if !self.has_any(Target::is_date) {
            self.formats.dates = Dates::default();
        }
        let is_itemised = self.kind == Kind::Orders && self.has("item.") && !self.orders.is_empty();
        let kind = Some(if is_itemised { Kind::Items } else { self.kind });
        let layout = &self.layouts.first().name;
        let login = self.guessed("userId").filter(|_| self.has("traits.email"));
        let login = login.map(|column| column.key.clone());
        let (ids, lacks_identifier) = (self.id_columns(), !self.has_any(Target::is_identifier));
        let mapped = self.sample.columns.iter().zip(&self.targets).map(MappedColumn::new).collect();
        let columns = self.sample.columns.iter().zip(self.targets).zip(self.is_given);
        let new = columns.filter_map(|((column, target), is_given)| {
            Some(Assignment::new(&column.key, &target.filter(|_| !is_given)?))
        });
        let assumes_zone = is_zone_guessed && self.kind != Kind::Contacts;
        let Self { constants, formats, questions, lacks_currency, .. } = self;
        Proposal {
            kind,
            layout,
            map: given.map.iter().cloned().chain(new).collect(),
            columns: mapped,
            constants,
            formats,
            questions,
            login,
            ids,
            lacks_identifier,
            assumes_zone,
            lacks_currency,
        }
    }
}

/// A target without its type.
fn path(target: &str) -> &str {
    target.split(':').next().unwrap_or_default()
}
