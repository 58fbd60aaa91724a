//! The change of a figure between two programs, with its uncertainty.
//!
//! - A figure is the quotient of two sums over all rounds, such as processor time by messages. A
//!   median of the rounds would leave out the few with a compaction.
//! - The uncertainty is a jackknife estimate: the change is computed again without each round in
//!   turn (Efron and Tibshirani, *An Introduction to the Bootstrap*, chapter 11).

/// The part of one turn in a figure.
#[derive(Clone, Copy, Debug)]
pub struct Quotient {
    pub amount: f64,
    pub per: f64,
}

/// A figure of two programs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Change {
    pub before: f64,
    pub after: f64,
    /// Two standard errors of [`Change::percent`].
    pub margin_percent: f64,
}

impl Change {
    /// The change in rounds with a turn of each program, the earlier program first. `None` with
    /// fewer than two rounds, or if a divisor is zero.
    pub fn of(rounds: &[[Quotient; 2]]) -> Option<Self> {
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
    pub fn percent(self) -> f64 {
        (self.after / self.before - 1.0) * 100.0
    }
}
