//! Settings of a test run, read from environment variables.

use std::time::UNIX_EPOCH;

/// The number in a variable, if it is set.
pub fn number_from(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    let number = text.parse();
    Some(number.unwrap_or_else(|_| panic!("{variable} is a number")))
}

/// One of two sizes of a test: the short one, or the full one with `ACQUAINT_TEST_SIZE=full`, which
/// the long runs set.
pub fn sized<T>(short: T, full: T) -> T {
    match std::env::var("ACQUAINT_TEST_SIZE").as_deref() {
        Err(_) => short,
        Ok("full") => full,
        Ok(other) => panic!("unknown ACQUAINT_TEST_SIZE `{other}`: expected `full`"),
    }
}

/// The seed in a variable, or a new one from the clock. It is printed, so that the run can be
/// repeated.
pub fn seed_from(variable: &str) -> u64 {
    let seed = number_from(variable).unwrap_or_else(|| {
        let since = UNIX_EPOCH.elapsed().expect("the clock is past 1970");
        u64::from(since.subsec_nanos()) ^ since.as_secs()
    });
    println!("{variable}={seed}");
    seed
}
