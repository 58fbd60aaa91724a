//! The known layouts of tables, from the files in `config/import`, which explain their members.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

use super::column_names::comparable;
use super::kind::Kind;

/// The longest known name, such as the question of a survey. Data rows are tried as headers too.
const NAME_BYTES_MAX: usize = 200;

/// The exports of systems come before the general layouts.
static CATALOGUE: LazyLock<Catalogue> = LazyLock::new(|| {
    let text = concat!(
        include_str!("../../../../../config/import/kinds.toml"),
        include_str!("../../../../../config/import/systems.toml"),
        include_str!("../../../../../config/import/layouts.toml"),
    );
    toml::from_str(text).expect("the layouts are valid")
});

#[derive(Deserialize)]
struct Catalogue {
    sign: Vec<Sign>,
    layout: Vec<Layout>,
}

/// The columns that show the kind of a table.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Sign {
    /// Of several kinds, the user chooses one.
    pub(crate) kinds: Vec<Kind>,
    #[serde(default)]
    when: Vec<Names>,
    unless: Option<Names>,
    numbers: Option<Names>,
    #[serde(default)]
    is_dated: bool,
    #[serde(default)]
    repeats: bool,
    #[serde(default)]
    has_amounts: bool,
}

/// The properties of the rows of a table that signs ask for.
#[derive(Clone, Copy, Default)]
pub(crate) struct Evidence {
    pub(crate) is_dated: bool,
    pub(crate) repeats: bool,
    pub(crate) has_amounts: bool,
}

impl Sign {
    /// The first sign of a table with these compared names. `has_numbers` gets a column's index.
    pub(crate) fn of(
        names: &[String],
        has_numbers: impl Fn(usize) -> bool,
        evidence: Evidence,
    ) -> Option<&'static Self> {
        let is_numeric = |list: &Names| {
            (0..names.len())
                .any(|index| list.position(&names[index]).is_some() && has_numbers(index))
        };
        CATALOGUE.sign.iter().find(|sign| {
            sign.when.iter().all(|list| list.is_in(names))
                && !sign.unless.as_ref().is_some_and(|list| list.is_in(names))
                && sign.numbers.as_ref().is_none_or(is_numeric)
                && (evidence.is_dated || !sign.is_dated)
                && (evidence.repeats || !sign.repeats)
                && (evidence.has_amounts || !sign.has_amounts)
        })
    }
}

/// The columns of one kind of file.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Layout {
    pub(crate) name: String,
    when: Vec<Names>,
    pub(crate) is_system: bool,
    pub(crate) kinds: Vec<Kind>,
    pub(crate) is_ragged: bool,
    pub(crate) apostrophes: bool,
    pub(crate) empty: Vec<String>,
    pub(crate) grant: Option<Grant>,
    pub(super) vendor: Option<Vendor>,
    pub(crate) values: BTreeMap<String, BTreeMap<String, String>>,
    pub(crate) skips: BTreeMap<String, Names>,
    pub(crate) doubts: BTreeMap<String, Doubt>,
    columns: BTreeMap<String, Names>,
}

/// A question on a column of a system's export.
#[derive(Deserialize)]
pub(crate) struct Doubt {
    /// The values that raise it.
    pub(crate) when: Names,
    pub(crate) reason: String,
    /// The answers, each with the target that it gives to the column.
    pub(crate) choices: Vec<(String, String)>,
}

/// The place of a system's own ids of customers.
#[derive(Deserialize)]
pub(super) struct Vendor {
    pub(super) system: String,
    pub(super) column: Names,
}

/// A consent that the name of a file shows.
#[derive(Deserialize)]
pub(crate) struct Grant {
    pub(crate) purpose: String,
    pub(crate) file: String,
    pub(crate) unless: Names,
}

/// The layouts that apply to a header, the most specific first. The last applies to every file.
pub(crate) struct Layouts(Vec<&'static Layout>);

/// The meaning of a column.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Known {
    /// Of two columns with one target, the lower rank gets it.
    rank: (usize, usize),
    pub(crate) target: &'static str,
}

impl Layout {
    /// The export of a system that has these compared names.
    pub(crate) fn system(names: &[String]) -> Option<&'static Self> {
        CATALOGUE.layout.iter().find(|layout| layout.is_system && layout.fits(names))
    }

    /// The systems whose exports give their customers a vendor id.
    pub(crate) fn vendors() -> impl Iterator<Item = &'static str> {
        CATALOGUE.layout.iter().filter_map(|layout| Some(layout.vendor.as_ref()?.system.as_str()))
    }

    fn fits(&self, names: &[String]) -> bool {
        self.when.iter().all(|list| list.is_in(names))
    }

    fn is_for(&self, kind: Kind) -> bool {
        self.kinds.is_empty() || self.kinds.contains(&kind)
    }
}

impl Layouts {
    /// The layouts of a header whose values are not known yet.
    pub(crate) fn of<'a>(names: impl Iterator<Item = &'a str>) -> Self {
        let names: Vec<String> = names.map(comparable).collect();
        let of_system = Layout::system(&names).map(|system| system.kinds[0]);
        let kind =
            of_system.or_else(|| Some(Sign::of(&names, |_| true, Evidence::default())?.kinds[0]));
        Self::of_kind(&names, kind.unwrap_or(Kind::Contacts))
    }

    pub(crate) fn of_kind(names: &[String], kind: Kind) -> Self {
        let general = CATALOGUE.layout.iter().filter(|one| !one.is_system && one.fits(names));
        let all = Layout::system(names).into_iter().chain(general);
        Self(all.filter(|layout| layout.is_for(kind)).collect())
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &'static Layout> {
        self.0.iter().copied()
    }

    pub(crate) fn first(&self) -> &'static Layout {
        self.0[0]
    }

    pub(crate) fn known(&self, name: &str) -> Option<Known> {
        // `Price (EUR)` is a price.
        let mut names = [name].into_iter().chain(name.split_once(" (").map(|(name, _)| name));
        names.find_map(|name| {
            let name = comparable(name);
            self.0.iter().enumerate().find_map(|(index, layout)| {
                layout.columns.iter().find_map(|(target, list)| {
                    Some(Known { rank: (index, list.position(&name)?), target })
                })
            })
        })
    }
}

/// Patterns for the names of columns.
#[derive(Deserialize)]
#[serde(from = "String")]
pub(crate) struct Names {
    /// The names without a wildcard, with their places.
    plain: BTreeMap<String, usize>,
    patterns: Vec<(String, usize)>,
}

impl From<String> for Names {
    fn from(list: String) -> Self {
        let all = list.split_ascii_whitespace().map(str::to_owned).zip(0..);
        let (patterns, plain): (Vec<_>, Vec<_>) =
            all.partition(|(name, _)| name.contains(['*', '#']));
        Self { plain: plain.into_iter().collect(), patterns }
    }
}

impl Names {
    fn is_in(&self, names: &[String]) -> bool {
        names.iter().any(|name| self.position(name).is_some())
    }

    /// The place of a compared name.
    pub(crate) fn position(&self, name: &str) -> Option<usize> {
        if name.len() > NAME_BYTES_MAX {
            return None;
        }
        let matching =
            self.patterns.iter().find(|(pattern, _)| matches(pattern.as_bytes(), name.as_bytes()));
        self.plain.get(name).into_iter().chain(matching.map(|(_, place)| place)).min().copied()
    }
}

fn matches(pattern: &[u8], name: &[u8]) -> bool {
    match (pattern, name) {
        ([], []) | ([b'*'], _) => true,
        ([b'*', rest @ ..], [_, later @ ..]) => matches(rest, name) || matches(pattern, later),
        ([b'#', ..], [b'0'..=b'9', later @ ..]) => matches(pattern, later),
        ([b'#', rest @ ..], _) => matches(rest, name),
        ([expected, rest @ ..], [first, later @ ..]) => expected == first && matches(rest, later),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::super::csv_target::Target;

    #[test]
    fn every_target_of_a_layout_exists() {
        for target in super::CATALOGUE.layout.iter().flat_map(|layout| layout.columns.keys()) {
            let is_special =
                ["-", "other", "created", "amount", "id", "customer", "score", "reaction"]
                    .contains(&target.as_str());
            assert!(is_special || target.parse::<Target>().is_ok(), "{target}");
        }
    }
}
