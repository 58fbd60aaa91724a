//! Named ratios, and their table on the terminal.

use super::results::{Outcome, Row, Spread};

/// The ratio of the node's rate to that of one other contender.
pub struct Ratio {
    pub name: &'static str,
    pub other: &'static str,
    pub row: Row,
}

impl Ratio {
    /// The ratio of the rounds, or the reason why there is none.
    pub fn value(&self) -> Result<Spread, String> {
        let row = &self.row;
        if let Some(ratio) = row.ratio(self.other) {
            return Ok(ratio);
        }
        let other = row.others.iter().find(|other| other.name == self.other);
        let outcomes = [Some(&row.node), other.map(|other| &other.outcome)];
        let missing = outcomes.into_iter().flatten().find_map(|outcome| match outcome {
            Outcome::Missing { missing } => Some(missing.clone()),
            Outcome::Measured(_) => None,
        });
        Err(missing.unwrap_or_else(|| "no operation succeeded".to_owned()))
    }

    /// The rates of the node and of the other contender.
    pub(crate) fn rates(&self) -> [Option<f64>; 2] {
        let row = &self.row;
        let other = row.others.iter().find(|other| other.name == self.other);
        let rate = |outcome: &Outcome| Some(outcome.series()?.rate.median);
        [rate(&row.node), other.and_then(|other| rate(&other.outcome))]
    }
}

/// Prints each median with the lowest and the highest round, and the median rates.
pub(crate) fn print(ratios: &[Ratio]) {
    let line = |name: &str, [median, min, max]: [String; 3], [node, other]: [String; 2]| {
        format!("{name:<36} {median:>7} {min:>7} {max:>7} {node:>9} {other:>9}")
    };
    let headings = ["ratio", "lowest", "highest"].map(String::from);
    println!("{}", line("", headings, ["node/s", "other/s"].map(String::from)));
    for ratio in ratios {
        let rates = ratio.rates().map(|rate| rate.map_or("-".into(), |rate| format!("{rate:.0}")));
        let (values, remark) = match ratio.value() {
            Ok(Spread { median, min, max }) => {
                ([median, min, max].map(|one| format!("{one:.3}")), format!("/ {}", ratio.other))
            }
            Err(reason) => (["MISSING", "-", "-"].map(String::from), reason),
        };
        println!("{}  {remark}", line(ratio.name, values, rates));
    }
}
