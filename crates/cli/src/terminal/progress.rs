//! The progress of an import on standard error: a bar on a terminal, else a line every few seconds.

use std::io::IsTerminal;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use indicatif::{HumanDuration, ProgressBar, ProgressStyle};

use super::grouped;

/// The time between two lines where there is no terminal.
const LINE_INTERVAL: Duration = Duration::from_secs(5);

/// The progress of one import.
pub(crate) struct Progress {
    total: Option<u64>,
    /// Bytes read, where the total is in bytes; otherwise messages count.
    position: Option<Arc<AtomicU64>>,
    bar: Option<ProgressBar>,
    messages: u64,
    started: Instant,
    printed: Instant,
}

impl Progress {
    /// The progress through a file; without a total its size is unknown.
    pub(crate) fn of_bytes(total: Option<u64>, position: Arc<AtomicU64>) -> Self {
        Self::new(total, Some(position))
    }

    /// The progress through a known number of messages.
    pub(crate) fn of_messages(total: u64) -> Self {
        Self::new(Some(total), None)
    }

    fn new(total: Option<u64>, position: Option<Arc<AtomicU64>>) -> Self {
        let now = Instant::now();
        Self {
            total,
            position,
            bar: std::io::stderr().is_terminal().then(|| bar(total)),
            messages: 0,
            started: now,
            printed: now,
        }
    }

    /// Adds messages that have their verdict.
    pub(crate) fn advance(&mut self, messages: u64) {
        self.messages += messages;
        let position = match &self.position {
            Some(position) => position.load(Ordering::Relaxed),
            None => self.messages,
        };
        match &self.bar {
            Some(bar) => {
                bar.set_position(position);
                bar.set_message(self.text());
            }
            None if self.printed.elapsed() >= LINE_INTERVAL => {
                self.printed = Instant::now();
                eprintln!("{}{}", self.text(), self.remaining(position));
            }
            None => {}
        }
    }

    /// Removes the bar.
    pub(crate) fn finish(self) {
        if let Some(bar) = self.bar {
            bar.finish_and_clear();
        }
    }

    fn text(&self) -> String {
        let rate = self.messages as f64 / self.started.elapsed().as_secs_f64().max(0.001);
        format!("{} messages, {}/s", grouped(self.messages), grouped(rate as u64))
    }

    fn remaining(&self, position: u64) -> String {
        match self.total {
            Some(total) if total > 0 && position > 0 => {
                let done = position.min(total);
                let remaining = self.started.elapsed().mul_f64((total - done) as f64 / done as f64);
                format!(", {} %, {} left", done * 100 / total, HumanDuration(remaining))
            }
            _ => String::new(),
        }
    }
}

fn bar(total: Option<u64>) -> ProgressBar {
    let (bar, template) = match total {
        Some(total) => (ProgressBar::new(total), "  [{bar:32}] {percent:>3} %  {msg}  {eta} left"),
        None => (ProgressBar::new_spinner(), "  {spinner} {msg}  {elapsed}"),
    };
    // An invalid template only costs the style.
    match ProgressStyle::with_template(template) {
        Ok(style) => bar.with_style(style.progress_chars("=> ")),
        Err(_) => bar,
    }
}
