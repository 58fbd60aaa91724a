//! Planted faults: a crash of each kind is found, and reported with an input that repeats it.

#![allow(clippy::unwrap_used)]

use std::hint::black_box;
use std::panic::catch_unwind;
use std::thread::sleep;
use std::time::Duration;

use acquaint_fuzz::{Report, Target};

/// A short limit, so that the tests end soon.
const TIME_MAX: Duration = Duration::from_millis(50);

/// The input of the only crash, whose reason has these words.
#[track_caller]
fn only_crash<'a>(report: &'a Report, words: &str) -> &'a [u8] {
    let [crash] = report.crashes.as_slice() else { panic!("{report}") };
    assert!(crash.reason.contains(words), "{report}");
    assert!(report.to_string().contains(&format!("seed {}: ", crash.seed)), "{report}");
    &crash.input
}

/// Reads a text after its length, and trusts the length.
fn trusts_a_length(input: &[u8]) -> bool {
    let Some((length, text)) = input.split_first() else { return false };
    text[..usize::from(*length)].is_ascii()
}

#[test]
fn a_panic_is_found() {
    let report = Target::new("panic", [b"\x03abc", b"\x02de."], 2_000).run(trusts_a_length);
    let input = only_crash(&report, "planted.rs").to_vec();
    assert!(catch_unwind(|| trusts_a_length(&input)).is_err(), "{report}");
    assert_eq!(report.executions, 2_000, "a panic does not end the run");
    assert!((100..2_000).contains(&report.accepted), "{report}");
}

/// The depth of nested lists, by recursion without a limit.
fn depth(input: &[u8]) -> usize {
    let frame = black_box([0_u8; 512]);
    match input {
        [b'[', inner @ ..] => 1 + depth(inner) + usize::from(frame[0]),
        _ => 0,
    }
}

#[test]
fn a_stack_overflow_is_found() {
    let report = Target::new("depth", ["[[]]"], 5_000).run(|input| depth(input) > 0);
    let input = only_crash(&report, "stack overflow");
    assert!(input.iter().filter(|byte| **byte == b'[').count() > 1_000, "{report}");
}

#[test]
fn a_large_allocation_is_found() {
    let target = Target::new("memory", [[0_u8, 1]], 2_000).bytes_max(1 << 20);
    let report = target.run(|input| {
        let Ok(length) = input.try_into().map(u16::from_be_bytes) else { return false };
        !black_box(vec![0_u8; usize::from(length) << 8]).is_empty()
    });
    let input = only_crash(&report, "too much memory");
    assert!(u16::from_be_bytes(input.try_into().unwrap()) >= 1 << 12, "{report}");
}

#[test]
fn a_loop_without_an_end_is_found() {
    let report = Target::new("loop", [[1_u8, 9]], 500).time_max(TIME_MAX).run(|input| {
        let &[step, end] = input else { return false };
        let mut at = 0;
        while at < u32::from(end) {
            at = black_box(at + u32::from(step));
        }
        true
    });
    assert_eq!(only_crash(&report, "no end")[0], 0, "{report}");
}

#[test]
fn a_slow_execution_is_found() {
    let report = Target::new("slow", [b"abc"], 8).time_max(TIME_MAX).run(|input| {
        if input.len() != 3 {
            sleep(TIME_MAX + TIME_MAX / 5);
        }
        true
    });
    assert_ne!(only_crash(&report, "too slow").len(), 3, "{report}");
}

#[test]
#[should_panic(expected = "an input of the corpus is not accepted: 00")]
fn a_corpus_must_be_accepted() {
    Target::new("corpus", [[1_u8], [0]], 1).run(|input| input != [0]);
}
