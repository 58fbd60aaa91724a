//! Reads a birth date. An impossible day or month stays, since it is a typing error.

use super::{Reading, is_digit, words};

/// The beginnings of the months in western European languages.
const MONTHS: [&str; 12] = [
    "jan ene gen",
    "feb fev",
    "mar maa mrz",
    "apr avr abr",
    "may mai mei mag",
    "jun juin giu",
    "jul juil lug",
    "aug aou ago",
    "sep set",
    "oct okt ott out",
    "nov",
    "dec dez dic",
];
/// The first year of two digits that is in the twentieth century.
const CENTURY_PIVOT: u32 = 30;

/// The date as `YYYYMMDD`, or only a year. A text of an unknown form is kept, so that two of them
/// can still contradict each other.
pub(super) fn read(text: &str, reading: &Reading<'_>) -> Option<String> {
    let words = words(text);
    let runs = words.iter().flat_map(|word| word.split(|letter| !is_digit(letter)));
    let runs: Vec<&str> = runs.filter(|run| !run.is_empty()).collect();
    if runs.iter().all(|run| run.bytes().all(|digit| digit == b'0')) {
        return None;
    }
    let is_month_first = reading.is_month_first && !text.contains('.');
    let Some([year, month, day]) = parts(&words, &runs, is_month_first) else {
        // A day or a month alone is no date.
        return Some(words.concat()).filter(|text| text.len() > 3);
    };
    if month > 0 && reading.names.is_birth_date(&format!("{year:04}-{month:02}-{day:02}")) {
        return Some(format!("{year:04}{month:02}{day:02}"));
    }
    // The first of January often stands for a year.
    (1902..2200).contains(&year).then(|| year.to_string())
}

fn parts(words: &[String], runs: &[&str], is_month_first: bool) -> Option<[u32; 3]> {
    let begins =
        |start| words.iter().any(|word| word.trim_start_matches(is_digit).starts_with(start));
    let named = (1..).zip(MONTHS).find(|(_, starts)| starts.split(' ').any(begins));
    let number = |run: &str| run.parse::<u32>().ok();
    let year = |run: &str| match number(run)? {
        year if run.len() > 2 => Some(year),
        year => Some(year + if year < CENTURY_PIVOT { 2000 } else { 1900 }),
    };
    let year_last = |a, b, last| {
        let (a, b) = (number(a)?, number(b)?);
        Some(if b > 12 || is_month_first && a <= 12 {
            [year(last)?, a, b]
        } else {
            [year(last)?, b, a]
        })
    };
    let is_year = |run: &str| number(run).is_some_and(|year| (1900..2100).contains(&year));
    match (named, runs) {
        (Some((month, _)), [first, day, ..]) if first.len() == 4 => {
            Some([year(first)?, month, number(day)?])
        }
        (Some((month, _)), [day, last, ..]) => Some([year(last)?, month, number(day)?]),
        (_, [all, ..]) if all.len() == 8 => {
            let (month, day) = (number(&all[4..6])?, number(&all[6..])?);
            match is_year(&all[4..]) && (number(&all[..2])? <= 12 || number(&all[2..4])? <= 12) {
                true => year_last(&all[..2], &all[2..4], &all[4..]),
                false => Some([year(&all[..4])?, month, day]),
            }
        }
        (_, [first, month, day, ..]) if number(first)? > 31 => {
            Some([year(first)?, number(month)?, number(day)?])
        }
        (_, [a, b, last, ..]) => year_last(a, b, last),
        (_, [first, ..]) if is_year(first) => Some([year(first)?, 0, 0]),
        _ => None,
    }
}
