//! Tests of the language and its limits.

#![allow(clippy::unwrap_used)]

use serde_json::json;

use super::*;

/// The outputs of a program as JSON, or its error.
fn run(program: &str, input: &str, effort: Effort) -> String {
    let outputs = Mapping::parse(program).and_then(|mapping| {
        let budget = Budget::new(effort);
        mapping.outputs(Value::parse(input.as_bytes(), &budget)?, &budget)
    });
    outputs.map_or_else(|error| error.to_string(), |outputs| json!(outputs).to_string())
}

/// The file has an input, and then programs with the outputs of jq 1.6.
#[test]
fn programs_give_the_results_of_jq() {
    let mut cases = include_str!("cases.txt").split("\n\n");
    let input = cases.next().unwrap();
    for (program, expected) in cases.map(|case| case.split_once('\n').unwrap()) {
        let expected: serde_json::Value = expected.parse().unwrap();
        assert_eq!(run(program, input, Effort::Full), expected.to_string(), "{program}");
    }
}

#[test]
fn pick_keeps_paths_and_strptime_applies_an_offset() {
    let picked = run("pick(.a.b, .c[1], .d)", r#"{"a":{"b":1,"x":2},"c":[3,4]}"#, Effort::Full);
    assert_eq!(picked, r#"[{"a":{"b":1},"c":[null,4],"d":null}]"#);
    let times = r#"["2026-02-03 12+0200", "2026-02-03 12+02:00", "2026-02-03 10Z"]"#;
    let read = run(r#"map(strptime("%F %H%z") | todate) | unique[]"#, times, Effort::Full);
    assert_eq!(read, r#"["2026-02-03T10:00:00Z"]"#);
}

#[test]
fn a_search_pays_for_the_text_that_it_passes() {
    let text = "<p>Die  Größe stimmt\nnicht, leider.</p> ".repeat(5_000);
    for pattern in [r"\s+", "<[^>]*>", r"\W+", r"\b\w{3,20}\b"] {
        let program = format!(r#"gsub({}; "_")"#, json!(pattern));
        let expected = regex::Regex::new(pattern).unwrap().replace_all(&text, "_");
        let found = run(&program, &json!(text).to_string(), Effort::Full);
        let expected = json!([expected]).to_string();
        assert!(found == expected, "{pattern}: {found:.200}");
    }
}

#[test]
fn a_search_finds_what_the_library_finds() {
    let pieces =
        ["", "a", "é*", "(a|ab)", "(b?)+", ".*?", "(a*)*", r"\b", "^", "$", "[^a]{1,2}", "|"];
    let texts = ["", "a", "abab é", "ééa\nbb"];
    for first in pieces {
        let patterns =
            pieces.iter().flat_map(|b| ["", "b", "(.)"].map(|c| format!("{first}{b}{c}")));
        let patterns = Vec::from_iter(patterns);
        let program = |pattern| {
            format!(r#"map([match({}; "g") | [.string, .captures[].string]])"#, json!(pattern))
        };
        let mapping = Mapping::parse(&Vec::from_iter(patterns.iter().map(program)).join(","));
        for (found, pattern) in mapping.unwrap().run(&json!(texts)).unwrap().iter().zip(&patterns) {
            let regex = regex::Regex::new(pattern).unwrap();
            let groups = |one: regex::Captures<'_>| {
                json!(Vec::from_iter(one.iter().map(|group| group.map(|group| group.as_str()))))
            };
            let expected = texts.map(|text| Vec::from_iter(regex.captures_iter(text).map(groups)));
            assert_eq!(*found, json!(expected), "{pattern}");
        }
    }
}

#[test]
fn ids_stay_exact() {
    let input = "[820982911946154508, 18446744073709551615, 123456789012345678901234567890]";
    let texts = r#"["820982911946154508","18446744073709551615","123456789012345678901234567890"]"#;
    assert_eq!(run(r#".[] | "\(.)""#, input, Effort::Full), texts);
    assert_eq!(run(".[0] + 1", input, Effort::Full), "[820982911946154509]");
    let digest = r#"["43258cff783fe7036d8a43033f830adf"]"#;
    assert_eq!(run("hash", r#"{"b": 2.0, "a": 1}"#, Effort::Full), digest);
}

#[test]
fn a_cut_emoji_costs_no_event() {
    let input = r#"["\ud83d\ude00 \ud83d", "\\ud83d \" 123456789012345678901234"]"#;
    let expected = json!(["😀 \u{fffd}", "\\ud83d \" 123456789012345678901234"]);
    assert_eq!(run(".[]", input, Effort::Full), expected.to_string());
}

#[test]
fn every_way_to_run_away_ends_at_a_limit() {
    use Effort::{Brief, Full};
    for (program, effort, limit) in [
        ("range(1e18) | empty", Brief, "steps"),
        ("[range(500)] | .[] as $a | .[] | select(. == $a) | empty", Brief, "steps"),
        (r#"" " * 1e5 | trim"#, Brief, "steps"),
        (r#""\"" * 1e4 | fromjson"#, Brief, "steps"),
        ("[range(9000)] | . - .", Full, "steps"),
        (r#""a" * 3e6 | test("(a|b)*a(a|b){99}c")"#, Full, "steps"),
        (r#""< " * 500 | gsub("<[^>]*>| "; "")"#, Brief, "steps"),
        ("reduce range(18) as $_ (0; [., .]) | [., .] | . - .", Brief, "steps"),
        (r#""x" * 1e18"#, Full, "memory"),
        (".[1e15] = 1", Full, "memory"),
        (r#"[range(9000)] | join("x" * 1e6)"#, Full, "memory"),
        (r#"reduce range(99) as $_ ("x"; . + .)"#, Full, "memory"),
        ("reduce range(99) as $_ (0; [., .])", Full, "size of a value"),
        ("reduce range(1e6) as $_ (0; [.])", Full, "depth"),
        ("setpath([range(9000) | 0]; 1)", Full, "depth"),
        ("def f: f; f", Full, "stack"),
        ("def f(g): 1 + f(g | g); f(.)", Full, "stack"),
        ("def f: try (1, f) // 2; f | empty", Full, "stack"),
        ("range(1e18)", Full, "number of messages"),
        (r#""x" * 1e6 | . as $text | range(99) | $text"#, Full, "size of the messages"),
    ] {
        let error = run(&format!("try ({program})"), "null", effort);
        assert!(error.contains(limit) && error.contains("exceeds limit"), "{program}: {error}");
    }
}

#[test]
fn deep_texts_are_refused() {
    let brackets = "[".repeat(32_000) + &"]".repeat(32_000);
    for program in [&brackets, &("-".repeat(65_000) + "1"), &(".|".repeat(32_000) + ".")] {
        assert!(run(program, "null", Effort::Full).contains("nesting exceeds limit"));
    }
    assert!(run(&"(".repeat(65_000), "null", Effort::Full).contains("expected closing"));
    assert!(run(".", &brackets, Effort::Full).contains("recursion limit"));
}

#[test]
fn errors_name_the_line_and_no_value() {
    for (program, expected) in [
        (".\n| now", "invalid mapping: line 2: unknown filter `now/0`"),
        ("$ENV", "invalid mapping: line 1: unknown variable `$ENV`"),
        ("\nif . then 1", "invalid mapping: line 2: expected else or end"),
        ("\n.email.x", "cannot map the event: cannot index string with `x`, near line 2"),
        ("try .email | tonumber", "cannot map the event: the string is no number, near line 1"),
        ("error(.email)", "cannot map the event: the mapping called `error`, near line 1"),
        (r#"error("no id")"#, "cannot map the event: no id, near line 1"),
    ] {
        assert_eq!(run(program, r#"{"email":"ada@example.com"}"#, Effort::Full), expected);
    }
}
