//! The first names of `config/names`, and the forms of one name.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::spelling;

const FORMS: [&str; 2] = [
    include_str!("../../../../../config/names/english.csv"),
    include_str!("../../../../../config/names/languages.csv"),
];
const FIRST_NAMES: &str = include_str!("../../../../../config/names/first_names.txt");

static TABLE: LazyLock<Table> = LazyLock::new(Table::read);

/// The names with the groups that contain them, in order.
struct Table {
    groups: Vec<Vec<String>>,
    /// Names without forms have an empty list.
    names: BTreeMap<String, Vec<usize>>,
}

impl Table {
    fn read() -> Self {
        let mut table = Self { groups: Vec::new(), names: BTreeMap::new() };
        for name in FIRST_NAMES.split_whitespace() {
            table.names.insert(spelling::words(name).concat(), Vec::new());
        }
        let lines = FORMS.iter().flat_map(|file| file.lines());
        for line in lines.filter(|line| !line.starts_with('#')) {
            let group: Vec<String> =
                line.split(',').map(|name| spelling::words(name).concat()).collect();
            for name in &group {
                table.names.entry(name.clone()).or_default().push(table.groups.len());
            }
            table.groups.push(group);
        }
        table
    }

    fn groups_of(&self, name: &str) -> &[usize] {
        self.names.get(name).map(Vec::as_slice).unwrap_or_default()
    }
}

/// Whether the word is a known first name.
pub(super) fn is_known(word: &str) -> bool {
    TABLE.names.contains_key(word)
}

/// Whether both words are forms of one name.
pub(super) fn are_forms(a: &str, b: &str) -> bool {
    let (a, b) = (TABLE.groups_of(a), TABLE.groups_of(b));
    a.iter().any(|group| b.contains(group))
}

/// All forms of the name, and the name itself, if it has any.
pub(super) fn forms(name: &str) -> impl Iterator<Item = &'static str> {
    let groups = TABLE.groups_of(name).iter().flat_map(|group| &TABLE.groups[*group]);
    groups.map(String::as_str)
}

/// Whether a form of the name begins with the initial. B. is Bob, and therefore Robert.
pub(super) fn has_initial(name: &str, initial: &str) -> bool {
    let groups = TABLE.groups_of(name).iter().flat_map(|group| &TABLE.groups[*group]);
    name.starts_with(initial) || groups.into_iter().any(|form| form.starts_with(initial))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_files_have_the_form_that_the_table_expects() {
        for name in FIRST_NAMES.split_whitespace() {
            assert_eq!(spelling::words(name).len(), 1, "first_names.txt: {name}");
        }
        for group in &TABLE.groups {
            assert!(group.len() > 1 && group.iter().all(|name| !name.is_empty()), "{group:?}");
        }
    }
}
