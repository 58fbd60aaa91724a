//! The questions of an import: asked at a terminal, and otherwise listed with their flags.

use std::io::{self, BufRead, IsTerminal};

use acquaint_import::{Choice, Question, Settings};

use crate::terminal::{printable, quoted};

/// Adds the user's answer to the settings. Returns whether there is one.
pub(super) fn ask(question: &Question, settings: &mut Settings) -> io::Result<bool> {
    let is_attended = io::stdin().is_terminal() && io::stderr().is_terminal();
    if !is_attended || question.choices.is_empty() || settings.name.as_os_str() == "-" {
        return Ok(false);
    }
    eprint!("\n{}", listed(question));
    read_answer(question, settings, &mut io::stdin().lock())
}

/// Reads one choice, or one for each value.
fn read_answer(
    question: &Question,
    settings: &mut Settings,
    input: &mut impl BufRead,
) -> io::Result<bool> {
    let values = question.values();
    for index in 0..values.len().max(1) {
        match read_choice(question, values.get(index).copied(), settings, input)? {
            None => return Ok(false),
            Some(choice) if choice.value.is_none() => break,
            Some(_) => {}
        }
    }
    Ok(true)
}

/// The choices for a value, and then those that answer the whole question.
fn offered<'a>(question: &'a Question, value: Option<&'a str>) -> Vec<&'a Choice> {
    let own = question.choices_of(value).filter(|_| value.is_some());
    own.chain(question.choices_of(None)).collect()
}

/// No choice is a default, so that a hasty Enter sends nothing.
fn read_choice<'a>(
    question: &'a Question,
    value: Option<&'a str>,
    settings: &mut Settings,
    input: &mut impl BufRead,
) -> io::Result<Option<&'a Choice>> {
    let choices = offered(question, value);
    let subject = value.map(|value| format!("`{}`: ", printable(value))).unwrap_or_default();
    let mut read = |prompt: &str| -> io::Result<Option<String>> {
        eprint!("{prompt}, or Enter to stop: ");
        let mut line = String::new();
        input.read_line(&mut line)?;
        Ok(Some(line.trim().to_owned()).filter(|line| !line.is_empty()))
    };
    while let Some(number) = read(&format!("{subject}1 to {}", choices.len()))? {
        let index = number.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
        let Some(choice) = index.and_then(|index| choices.get(index).copied()) else { continue };
        let Some(text) = choice.blank.map_or(Ok(Some(String::new())), &mut read)? else { break };
        match choice.completed(&text).iter().try_for_each(|flag| settings.answer(flag)) {
            Ok(()) => return Ok(Some(choice)),
            Err(error) => eprintln!("{}", printable(&error)),
        }
    }
    Ok(None)
}

/// The error of an import that stops for its questions.
pub(super) fn refusal(questions: &[Question]) -> String {
    let all: Vec<String> = questions.iter().map(in_one_line).collect();
    format!("cannot import without {}", all.join("; and without "))
}

pub(super) fn in_one_line(question: &Question) -> String {
    let first = question.values().first().copied();
    let choices: Vec<String> = offered(question, first).into_iter().map(flags).collect();
    let others = if first.is_some() { ", and likewise for each other value" } else { "" };
    match choices.is_empty() {
        true => printable(&question.reason),
        false => format!("{}{others}: {}", choices.join(" or "), printable(&question.reason)),
    }
}

/// The question with a numbered line for each choice.
pub(super) fn listed(question: &Question) -> String {
    let mut text = printable(&question.reason) + "\n";
    let first = question.values().first().copied();
    if let Some(value) = first {
        text.push_str(&format!("each has these choices, here for `{}`:\n", printable(value)));
    }
    for (number, choice) in (1..).zip(offered(question, first)) {
        text.push_str(&format!("  {number}. {}: {}\n", printable(&choice.label), flags(choice)));
    }
    text
}

fn flags(choice: &Choice) -> String {
    let flags = choice.completed(choice.blank.unwrap_or_default());
    let words: Vec<String> =
        flags.iter().map(|(name, value)| format!("{name} {}", quoted(value))).collect();
    printable(&words.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_answer_is_asked_again_and_an_empty_one_stops() -> io::Result<()> {
        let flags = vec![("--timezone", String::new())];
        let choices =
            vec![Choice { label: String::new(), flags, blank: Some("ZONE"), value: None }];
        let question = Question { reason: String::new(), choices };
        for (typed, is_answered) in
            [("0\n2\nx\n1\nMars\n1\nUTC\n", true), ("\n", false), ("1\n", false)]
        {
            let mut settings = Settings::default();
            assert_eq!(read_answer(&question, &mut settings, &mut typed.as_bytes())?, is_answered);
            assert_eq!(settings.formats.dates.zone.is_some(), is_answered, "{typed}");
        }
        Ok(())
    }

    #[test]
    fn each_value_gets_a_choice_unless_one_decides_for_all() -> io::Result<()> {
        let choice = |value: Option<&str>, flag, text: &str| Choice {
            label: String::new(),
            flags: vec![(flag, text.to_owned())],
            blank: None,
            value: value.map(str::to_owned),
        };
        let choices = vec![
            choice(Some("a"), "--value", "S:a=open"),
            choice(Some("b"), "--value", "S:b=open"),
            choice(None, "--map", "S=-"),
        ];
        let question = Question { reason: "why".to_owned(), choices };
        for (typed, expected) in [("1\n1\n", (true, 2)), ("2\n", (true, 0)), ("1\n", (false, 1))] {
            let mut settings = Settings::default();
            let is_answered = read_answer(&question, &mut settings, &mut typed.as_bytes())?;
            assert_eq!((is_answered, settings.formats.values.len()), expected, "{typed}");
        }
        assert!(in_one_line(&question).ends_with("S=-, and likewise for each other value: why"));
        Ok(())
    }
}
