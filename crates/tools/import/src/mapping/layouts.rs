//! The known layouts of tables, from `config/import/layouts.toml`, which explains their members.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

use super::column_names::comparable;

static LAYOUTS: LazyLock<Vec<Layout>> = LazyLock::new(|| {
    let file: BTreeMap<String, Vec<Layout>> =
        toml::from_str(include_str!("../../../../../config/import/layouts.toml"))
            .expect("the layouts are valid");
    file.into_values().flatten().collect()
});

/// The columns of one kind of file.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Layout {
    pub(crate) name: String,
    when: Vec<Names>,
    pub(crate) is_system: bool,
    pub(crate) is_orders: bool,
    pub(crate) is_ragged: bool,
    pub(crate) apostrophes: bool,
    pub(crate) empty: Vec<String>,
    pub(crate) grant: Option<Grant>,
    columns: BTreeMap<String, Names>,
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
    rank: (bool, usize, usize),
    pub(crate) target: &'static str,
}

impl Layouts {
    pub(crate) fn of<'a>(names: impl Iterator<Item = &'a str>, may_be_orders: bool) -> Self {
        let names: Vec<String> = names.map(comparable).collect();
        let has = |list: &Names| names.iter().any(|name| list.position(name).is_some());
        let all = LAYOUTS.iter().filter(|layout| may_be_orders || !layout.is_orders);
        let (systems, general): (Vec<&Layout>, Vec<_>) =
            all.filter(|layout| layout.when.iter().all(has)).partition(|layout| layout.is_system);
        let is_contacts = systems.first().is_some_and(|system| !system.is_orders);
        let general = general.into_iter().filter(|layout| !(is_contacts && layout.is_orders));
        Self(systems.into_iter().take(1).chain(general).collect())
    }

    pub(crate) fn first(&self) -> &'static Layout {
        self.0[0]
    }

    pub(crate) fn is_orders(&self) -> bool {
        self.0.iter().any(|layout| layout.is_orders)
    }

    pub(crate) fn known(&self, name: &str) -> Option<Known> {
        // `Price (EUR)` is a price.
        let mut names = [name].into_iter().chain(name.split_once(" (").map(|(name, _)| name));
        names.find_map(|name| {
            let name = comparable(name);
            self.0.iter().enumerate().find_map(|(index, layout)| {
                layout.columns.iter().find_map(|(target, list)| {
                    let is_late = ["created", "amount"].contains(&target.as_str());
                    Some(Known { rank: (is_late, index, list.position(&name)?), target })
                })
            })
        })
    }
}

/// Patterns for the names of columns.
#[derive(Deserialize)]
#[serde(from = "String")]
pub(crate) struct Names(Vec<Vec<u8>>);

impl From<String> for Names {
    fn from(list: String) -> Self {
        Self(list.split_ascii_whitespace().map(Into::into).collect())
    }
}

impl Names {
    /// The place of a compared name.
    pub(crate) fn position(&self, name: &str) -> Option<usize> {
        self.0.iter().position(|pattern| matches(pattern, name.as_bytes()))
    }
}

fn matches(pattern: &[u8], name: &[u8]) -> bool {
    match pattern {
        [] => name.is_empty(),
        [b'*', rest @ ..] => (0..=name.len()).any(|start| matches(rest, &name[start..])),
        [b'#', rest @ ..] => {
            matches(rest, &name[name.iter().take_while(|byte| byte.is_ascii_digit()).count()..])
        }
        [first, rest @ ..] => name.first() == Some(first) && matches(rest, &name[1..]),
    }
}

#[cfg(test)]
mod tests {
    use super::super::csv_target::Target;

    #[test]
    fn every_target_of_a_layout_exists() {
        for target in super::LAYOUTS.iter().flat_map(|layout| layout.columns.keys()) {
            let is_special = ["-", "other", "created", "amount"].contains(&target.as_str());
            assert!(is_special || target.parse::<Target>().is_ok(), "{target}");
        }
    }
}
