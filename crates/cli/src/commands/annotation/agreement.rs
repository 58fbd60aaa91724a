//! The agreement of a model with the labels of one field.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use serde::Serialize;

use crate::terminal::table;

/// The counts of one field.
#[derive(Debug, Default, Serialize)]
pub(super) struct Agreement {
    labelled: u32,
    correct: u32,
    /// The share of the correct answers, from 0 to 1.
    accuracy: f64,
    /// The accuracy of always answering the most frequent label.
    baseline: f64,
    /// The number of texts by their label, and by the answer.
    confusions: BTreeMap<String, BTreeMap<String, u32>>,
}

impl Agreement {
    pub(super) fn add(&mut self, label: &str, answer: &str) {
        self.labelled += 1;
        self.correct += u32::from(label == answer);
        let answers = self.confusions.entry(label.to_owned()).or_default();
        *answers.entry(answer.to_owned()).or_default() += 1;
        let most = self.confusions.values().map(|answers| answers.values().sum::<u32>()).max();
        self.accuracy = f64::from(self.correct) / f64::from(self.labelled);
        self.baseline = f64::from(most.unwrap_or(0)) / f64::from(self.labelled);
    }

    pub(super) fn text(&self, field: &str) -> String {
        let rows = self.confusions.iter().map(|(label, answers)| {
            let mut wrong: Vec<_> = answers.iter().filter(|(answer, _)| *answer != label).collect();
            wrong.sort_by_key(|(_, count)| Reverse(**count));
            let wrong: Vec<_> =
                wrong.iter().map(|(answer, count)| format!("{answer} {count}")).collect();
            let texts: u32 = answers.values().sum();
            let correct = answers.get(label).copied().unwrap_or(0);
            [label.clone(), texts.to_string(), correct.to_string(), wrong.join(", ")]
        });
        format!(
            "{field}: accuracy {:.1} % ({} of {}); the most frequent label has {:.1} %\n{}",
            100.0 * self.accuracy,
            self.correct,
            self.labelled,
            100.0 * self.baseline,
            table(["label", "texts", "correct", "confused with"], rows),
        )
    }
}
