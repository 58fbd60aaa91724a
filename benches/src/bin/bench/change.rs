//! The change of a figure between two programs, with its uncertainty.
//!
//! - A figure is the quotient of two sums over all rounds, such as processor time by messages. A
//!   median of the rounds would leave out the few with a compaction.
//! - The uncertainty is a jackknife estimate: the change is computed again without each round in
//!   turn (Efron and Tibshirani, *An Introduction to the Bootstrap*, chapter 11).

/// The part of one turn in a figure.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Quotient {
    pub(crate) amount: f64,
    pub(crate) per: f64,
}

/// A figure of two programs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Change {
    pub(crate) before: f64,
    pub(crate) after: f64,
    /// Two standard errors of [`Change::percent`].
    pub(crate) margin_percent: f64,
}

impl Change {
    /// The change in rounds with a turn of each program, the earlier program first. `None` with
    /// fewer than two rounds, or if a divisor is zero.
    pub(crate) fn of(rounds: &[[Quotient; 2]]) -> Option<Self> {
        let without = |left_out: Option<usize>| {
            let [before, after] = [0, 1].map(|program| {
                let kept = rounds.iter().enumerate().filter(|(round, _)| Some(*round) != left_out);
                let turns = kept.map(|(_, turns)| turns[program]);
                let amount: f64 = turns.clone().map(|turn| turn.amount).sum();
                amount / turns.map(|turn| turn.per).sum::<f64>()
            });
            Self { before, after, margin_percent: 0.0 }
        };
        let partial: Vec<f64> = (0..rounds.len()).map(|at| without(Some(at)).percent()).collect();
        let count = partial.len() as f64;
        let mean = partial.iter().sum::<f64>() / count;
        let squares: f64 = partial.iter().map(|percent| (percent - mean).powi(2)).sum();
        let margin_percent = 2.0 * (squares * (count - 1.0) / count).sqrt();
        margin_percent.is_finite().then(|| Self { margin_percent, ..without(None) })
    }

    /// The difference, in per cent of the earlier figure.
    pub(crate) fn percent(self) -> f64 {
        (self.after / self.before - 1.0) * 100.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Per cent and margin of rounds with these amounts.
    fn change(rounds: &[[f64; 2]]) -> Option<(f64, f64)> {
        let turn = |amount| Quotient { amount, per: 1.0 };
        let rounds: Vec<_> = rounds.iter().map(|amounts| amounts.map(turn)).collect();
        Change::of(&rounds).map(|one| (one.percent().round(), one.margin_percent.round()))
    }

    #[test]
    fn a_drift_that_meets_both_programs_is_no_uncertainty() {
        assert_eq!(change(&[[100.0, 110.0], [50.0, 55.0], [200.0, 220.0]]), Some((10.0, 0.0)));
    }

    #[test]
    fn beside_a_constant_the_margin_is_two_standard_errors_of_the_mean() {
        // The deviation of 80, 80, 120 and 120 is 23.1, so that of their mean is half of it.
        let rounds = [[100.0, 80.0], [100.0, 80.0], [100.0, 120.0], [100.0, 120.0]];
        assert_eq!(change(&rounds), Some((0.0, 23.0)));
    }

    #[test]
    fn one_expensive_round_counts_and_is_uncertain() {
        let rounds = [[10.0, 10.0], [10.0, 10.0], [10.0, 10.0], [10.0, 50.0]];
        assert_eq!(change(&rounds), Some((100.0, 200.0)));
    }

    #[test]
    fn there_is_no_change_without_two_rounds_or_from_zero() {
        assert_eq!(change(&[]), None);
        assert_eq!(change(&[[1.0, 2.0]]), None);
        assert_eq!(change(&[[0.0, 2.0], [0.0, 2.0]]), None);
    }
}
