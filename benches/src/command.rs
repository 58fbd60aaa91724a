//! The command line of `bench`.

use std::path::PathBuf;
use std::process::ExitCode;

use crate::benchmarks::{ALL, SETS};
use crate::harness::benchmark::Task;
use crate::harness::filter::select;
use crate::harness::options::{Options, VARIABLES};
use crate::run::{Request, run};
use crate::servers::floor::floor_server_if_asked;

const USAGE: &str = "\
Usage: bench FILTER... [OPTION]... [-- ARGUMENT...], or make bench ONE=\"FILTER... [OPTION]...\"

A filter is a set, a benchmark, or the start of a part, such as `ingest/known`.";

const OPTIONS: &str = "\
Options:
  --json FILE        write the results, after each benchmark
  --resume           keep the results in that file, and measure only the benchmarks that it lacks
  --history FILE     append the results as one line
  --report FOLDER    write benchmarks.md, its pictures, and the figures in ../README.md
  --before FILE      compare the report with earlier results
  --against PROGRAM  the earlier program of `compare`
  -- ARGUMENT...     the arguments of a script, in place of those in brackets

BENCH_PROFILES (100,000), BENCH_SECONDS (1) and BENCH_ROUNDS (3) scale all benchmarks but the scripts.
The measured program is `acquaint` beside this one, or ACQUAINT_TEST_BIN. BENCH_COMMIT names its commit.";

/// Runs the benchmarks in the arguments of this process.
#[tokio::main]
pub async fn main() -> ExitCode {
    floor_server_if_asked().await;
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    if arguments.first().is_none_or(|first| matches!(first.as_str(), "help" | "--help" | "-h")) {
        print_help();
        return ExitCode::SUCCESS;
    }
    match async { run(parse(&arguments)?).await }.await {
        Ok(()) => ExitCode::SUCCESS,
        Err(reason) => {
            eprintln!("bench: {reason}");
            ExitCode::FAILURE
        }
    }
}

fn print_help() {
    println!("{USAGE}\n\nSets:");
    for (name, filters) in SETS {
        println!("  {name:<15}{}", filters.join(" "));
    }
    println!("\nBenchmarks, with their parts:");
    for benchmark in ALL {
        let more = match benchmark.task {
            Task::Script { path, arguments } => format!("{path} [{}]", arguments.join(" ")),
            _ => (benchmark.parts)().join(" "),
        };
        let line = format!("  {:<15}{:<30}{more}", benchmark.name, benchmark.heading);
        println!("{}", line.trim_end());
    }
    println!("\n{OPTIONS}");
}

fn parse(arguments: &[String]) -> Result<Request, String> {
    let mut request = Request::new(command_line(arguments), Options::from_environment()?);
    let (mut words, mut filters) = (arguments.iter(), Vec::new());
    while let Some(word) = words.next() {
        let place = match word.as_str() {
            "--json" => &mut request.json,
            "--history" => &mut request.history,
            "--report" => &mut request.report,
            "--before" => &mut request.before,
            "--against" => &mut request.options.against,
            "--resume" => {
                request.resumes = true;
                continue;
            }
            "--" => {
                request.script_arguments = Some(words.by_ref().cloned().collect());
                break;
            }
            _ if word.starts_with('-') => {
                return Err(format!("unknown option `{word}`: expected one of `bench help`"));
            }
            _ => {
                filters.push(word.clone());
                continue;
            }
        };
        let path = words.next().ok_or(format!("incomplete option `{word}`: expected a path"))?;
        *place = Some(PathBuf::from(path));
    }
    request.selected = select(&filters, &ALL, &SETS)?;
    check(&request)?;
    Ok(request)
}

/// Refuses options that would have no effect.
fn check(request: &Request) -> Result<(), String> {
    let scripts = request.selected.iter().filter(|one| one.is_script()).count();
    let problem = if request.resumes && request.json.is_none() {
        "cannot resume: name the results with --json FILE"
    } else if request.selected.is_empty() && !request.resumes {
        "cannot measure: name a filter, such as `quick`"
    } else if request.before.is_some() && request.report.is_none() {
        "cannot compare results: --before needs --report FOLDER"
    } else if request.script_arguments.is_some() && scripts != 1 {
        "cannot pass arguments on: the filters must select one script"
    } else {
        return Ok(());
    };
    Err(problem.to_owned())
}

/// The command with its size, for the results. Absolute paths describe the machine, so only the
/// names of their files remain.
fn command_line(arguments: &[String]) -> String {
    let set = |name: &&str| std::env::var(name).ok().map(|value| format!("{name}={value}"));
    let mut words: Vec<String> = VARIABLES.iter().filter_map(set).collect();
    words.push("bench".to_owned());
    words.extend(arguments.iter().map(|word| match word.rsplit_once('/') {
        Some((_, name)) if word.starts_with('/') => name.to_owned(),
        _ => word.clone(),
    }));
    words.join(" ")
}
