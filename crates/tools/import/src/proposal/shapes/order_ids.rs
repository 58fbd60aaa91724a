//! The id of the orders, if no name shows it.
//!
//! Without an id each row is an order, also if another source has sent it, so that is a question.
//! It offers a column whose equal values have one customer and one time, as the items of an order
//! do, or else one with an id for each row.

use std::collections::HashMap;

use super::contacts::is_identifier;
use crate::mapping::{Target, WORDS, member};
use crate::order_part::OrderPart;
use crate::proposal::question::{Question, map};
use crate::proposal::sample::Column;
use crate::proposal::{Planner, path};

const ORDER_ID: &str = "properties.order_id";

impl Planner<'_> {
    pub(in crate::proposal) fn ask_for_order_id(&mut self) {
        let has_id = self.has(ORDER_ID) || self.has("properties.order_number");
        if !self.kind.has_money() || has_id || !self.has_any(Target::is_identifier) {
            return;
        }
        let mut ids = self.unmapped();
        ids.retain(|(_, column)| column.has_ids() && !WORDS.patterns.person.is_in(&column.name));
        match ids.iter().any(|(_, column)| self.joins_rows(column)) {
            true => ids.retain(|(_, column)| self.joins_rows(column)),
            false => ids.retain(|(_, column)| column.has_row_ids()),
        }
        if ids.is_empty() {
            let question = Question::new(format!(
                "the orders have no id, so each row is one, also if another source has sent it: \
                 map a column to {ORDER_ID}"
            ));
            return self.ask_if_lacking(
                OrderPart::Id,
                question,
                "no other source has these orders",
            );
        }
        // Under their own names, the columns give the messages of an import without the question.
        let plain = ids.iter().map(|(_, column)| {
            map(column, &format!("properties.{}{}", member(&column.name), column.kind()))
        });
        let question = Question::new("no column is certain to be the id of the order")
            .or_columns(&ids, ORDER_ID)
            .or("each row is an order of its own", plain.chain([OrderPart::Id.flag()]));
        // The questions on amounts depend on its answer.
        self.questions.insert(0, question);
    }

    /// Whether two rows have the same id, and differ in another column.
    pub(in crate::proposal) fn names_different_rows(&self, ids: &Column) -> bool {
        let columns = &self.sample.columns;
        repeated_lines(ids).any(|(first, line)| columns.iter().any(|one| one.differs(first, line)))
    }

    /// Whether values repeat, and four in five repetitions have the same customer and time.
    fn joins_rows(&self, ids: &Column) -> bool {
        let shared = self.columns_with(|one| is_identifier(one) || path(one) == "timestamp");
        let (mut repeats, mut conflicts) = (0, 0);
        for (first, line) in repeated_lines(ids) {
            repeats += 1;
            conflicts += usize::from(shared.iter().any(|one| one.differs(first, line)));
        }
        repeats > 0 && 5 * conflicts <= repeats
    }
}

/// For each repetition of a value, the line of its first occurrence and its own.
fn repeated_lines(ids: &Column) -> impl Iterator<Item = (u64, u64)> {
    let mut first_lines = HashMap::new();
    let with_first =
        ids.cells.iter().map(move |(line, id)| (*first_lines.entry(id).or_insert(*line), *line));
    with_first.filter(|(first, line)| first != line)
}
