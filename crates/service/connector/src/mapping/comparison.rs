//! Compares generated programs with the program `jq`.
//!
//! The programs avoid the documented differences: they assign to no slice, and iterate only over
//! objects whose keys are in order. An error counts as one result, whatever its text is.

#![allow(clippy::unwrap_used)]

use std::process::Command;

use serde_json::Value;

use super::Mapping;

const SEED: u64 = 96;
const BATCHES: usize = 12;
const PROGRAMS: usize = 150;

const INPUT: &str = r#"{"a":{"b":1,"c":"","d":null},"f":false,"id":7,"list":[3,"",1,null,"2"],
    "nested":[[1,2],[],[3]],"people":[{"age":40,"name":"Ada"},{"age":30,"name":""}],"text":"5"}"#;

const ROOTS: &[&str] =
    &[".", ".a", ".a", ".f", ".id", ".list", ".list", ".nested", ".people", ".text", ".missing"];
const STEPS: &[&str] = &[
    ".[]?",
    ".[]?",
    ".[]",
    ".b",
    ".c?",
    ".name?",
    ".[0]",
    ".[-1]?",
    ".[7]?",
    ".[-9]?",
    ".[0, 2]?",
    ".[1, 1]?",
    ".[-1, -2]?",
    ".[4, -1]?",
    "first",
    "last",
    "numbers",
    "strings",
    "values",
    "scalars",
    "select(. != 1)",
    "getpath([\"b\"])",
    "(.. | numbers)",
    "empty",
];
/// Filters with one result, or an error.
const TOTAL: &[&str] = &[
    ".", "null", "false", "0", "2", "-3", "\"x\"", "[.]", "{b: .}", "type", "length", "tostring",
    "not", ". + 1", ". // 9", ".b", ".[0]", "[1]", "(1, 2)",
];
/// Filters that can have no result.
const PARTIAL: &[&str] = &[
    "empty",
    "present",
    "values",
    "numbers",
    "strings",
    "select(. == 1)",
    "select(. != 1)",
    "(tonumber?)",
    ".[]?",
    ".b?",
    "(try error(\"no\"))",
];
const OPERANDS: &[&str] = &[
    "2", "0", "-3", "null", "false", "\"x\"", "[1]", "{b: 2}", ".id", ".a", ".missing", "(1, 2)",
    "empty",
];

const PRESENT: &str = r#"def present: select(. != null and . != "");"#;
/// The update of the manual. jq 1.6 deletes at once, which shifts the later paths of an array, and
/// its `try` catches the end of an update. So it gets this one where a result can be missing.
const UPDATE_OF_MANUAL: &str = "def _modify(places; f):
    reduce path(places) as $path ([., []];
      [.[0] | getpath($path) | f] as $new
      | if $new == [] then [.[0], .[1] + [$path]] else [(.[0] | setpath($path; $new[0])), .[1]] end)
    | .[1] as $emptied | .[0] | delpaths($emptied);";

/// A linear congruential generator.
struct Draw(u64);

impl Draw {
    fn below(&mut self, count: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % count
    }

    fn one(&mut self, all: &[&'static str]) -> &'static str {
        all[self.below(all.len())]
    }

    fn chain(&mut self) -> String {
        let root = self.one(ROOTS).to_owned();
        (0..self.below(3)).fold(root, |chain, _| format!("{chain} | {}", self.one(STEPS)))
    }

    fn places(&mut self) -> String {
        let (first, second) = (self.chain(), self.chain());
        match self.below(8) {
            0 | 1 => format!("(({first}), ({second}))"),
            2 => format!("(if .f then {first} else {second} end)"),
            3 => format!("({} // {})", self.one(ROOTS), self.one(ROOTS)),
            _ => format!("({first})"),
        }
    }

    fn update(&mut self) -> String {
        let (total, partial) = (self.one(TOTAL), self.one(PARTIAL));
        match self.below(4) {
            0 => format!("({partial} | {total})"),
            1 => format!("(.[]? |= {partial})"),
            _ => partial.to_owned(),
        }
    }

    /// A program, and whether an update in it can lack a result.
    fn program(&mut self) -> (String, bool) {
        let places = self.places();
        let operator = self.one(&["=", "+=", "-=", "*=", "/=", "%=", "//="]);
        match self.below(10) {
            0..4 => (format!("{places} |= {}", self.update()), true),
            4 => (format!("{places} |= ({})", self.one(TOTAL)), false),
            5 | 6 => (format!("{places} {operator} ({})", self.one(OPERANDS)), false),
            7 => (format!("del({places})"), false),
            8 => (format!("{places} | iterables | map_values({})", self.update()), true),
            _ => (format!("path({places}), ({places} | {})", self.one(TOTAL)), false),
        }
    }
}

fn jq(arguments: &[&str]) -> String {
    let output = Command::new("jq").args(arguments).output();
    let output = output.expect("cannot run jq: `sh deploy/install-tools.sh test` installs it");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn generated_programs_give_the_results_of_jq() {
    let is_old = ["jq-1.5", "jq-1.6"].iter().any(|old| jq(&["--version"]).starts_with(old));
    let old_definitions = format!("{UPDATE_OF_MANUAL} def map_values(f): .[] |= f;");
    let (mut draw, mut differences, mut results) = (Draw(SEED), Vec::new(), 0);
    for _ in 0..BATCHES {
        let programs = Vec::from_iter((0..PROGRAMS).map(|_| draw.program()));
        let text = |definitions: &str| {
            let caught = programs.iter().map(|(program, is_partial)| {
                let definitions = if *is_partial { definitions } else { "" };
                format!("[try [{definitions} {program}] catch \"error\"][0]")
            });
            Vec::from_iter(caught).join(",\n")
        };
        let ours = Mapping::parse(&text("")).unwrap().run(&INPUT.parse().unwrap()).unwrap();
        let theirs = text(if is_old { &old_definitions } else { "" });
        // An argument has a limited size.
        let file = std::env::temp_dir().join(format!("acquaint-{}.jq", std::process::id()));
        std::fs::write(&file, format!("{PRESENT} {INPUT} | {theirs}")).unwrap();
        let theirs = jq(&["-nc", "-f", file.to_str().unwrap()]);
        std::fs::remove_file(file).unwrap();
        assert_eq!([ours.len(), theirs.lines().count()], [PROGRAMS; 2]);
        for (((program, _), ours), theirs) in programs.iter().zip(ours).zip(theirs.lines()) {
            results += usize::from(ours != "error");
            if ours != theirs.parse::<Value>().unwrap() {
                differences.push(format!("{program}\n  ours {ours}\n  jq   {theirs}"));
            }
        }
    }
    assert!(differences.is_empty(), "seed {SEED}:\n{}", differences.join("\n"));
    assert!(results > BATCHES * PROGRAMS / 2, "only {results} programs have no error");
}
