//! Runs the selected benchmarks, and writes their results.
//!
//! - A failed benchmark records no row, and the others still run, because a whole run takes over an
//!   hour. History and report are then not written, and `--resume` measures the rest.
//! - A peer that is not installed is no failure. It leaves its figures empty, with the reason.

use std::cell::RefCell;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::time::Instant;

use acquaint_testing::binary;
use futures::FutureExt;

use crate::benchmarks::ALL;
use crate::harness::benchmark::{Bench, Results, Task};
use crate::harness::filter::Selected;
use crate::harness::options::Options;
use crate::harness::{conditions, machine, program, scripts};
use crate::results::run::Run;
use crate::results::{markdown, pictures, readme};
use crate::servers::stage::Stage;

/// The benchmarks of a run, and its files.
pub(crate) struct Request {
    pub(crate) command: String,
    pub(crate) options: Options,
    pub(crate) selected: Vec<Selected>,
    /// They replace the usual arguments of a script.
    pub(crate) script_arguments: Option<Vec<String>>,
    pub(crate) json: Option<PathBuf>,
    /// Whether the run continues the results in `json`.
    pub(crate) resumes: bool,
    pub(crate) history: Option<PathBuf>,
    /// The folder of the report.
    pub(crate) report: Option<PathBuf>,
    /// The results that the report compares with.
    pub(crate) before: Option<PathBuf>,
}

impl Request {
    /// A request that measures and writes nothing.
    pub(crate) fn new(command: String, options: Options) -> Self {
        Self {
            command,
            options,
            selected: Vec::new(),
            script_arguments: None,
            json: None,
            resumes: false,
            history: None,
            report: None,
            before: None,
        }
    }
}

pub(crate) async fn run(mut request: Request) -> Result<(), String> {
    // The results of this run can replace the same file.
    let before = request.before.as_deref().map(Run::read).transpose()?;
    create_folders(&request)?;
    let dir = tempfile::tempdir().map_err(|error| error.to_string())?;
    let mut run = match request.json.clone().filter(|_| request.resumes) {
        Some(path) => resumed(&path, &mut request)?,
        None => {
            let conditions = conditions::now(&request.command, &request.options, dir.path());
            Run { conditions, rows: Vec::new() }
        }
    };
    if !request.selected.is_empty() {
        prepare(&request)?;
        measure_all(&request, dir.path(), &mut run).await?;
    }
    if let Some(path) = &request.history {
        run.append(path)?;
        eprintln!("appended to {} after {:.1} minutes", path.display(), run.conditions.minutes);
    }
    request.report.map_or(Ok(()), |folder| write_report(&folder, &run, before.as_ref()))
}

/// Creates the folders of all output first, so that a bad path fails early.
fn create_folders(request: &Request) -> Result<(), String> {
    let files = [&request.json, &request.history].into_iter().flatten();
    for folder in files.filter_map(|file| file.parent()).chain(request.report.as_deref()) {
        std::fs::create_dir_all(folder)
            .map_err(|error| format!("cannot create the folder {}: {error}", folder.display()))?;
    }
    Ok(())
}

/// Reads earlier results, and removes their benchmarks from the request.
fn resumed(path: &Path, request: &mut Request) -> Result<Run, String> {
    let run = Run::read(path)?;
    let is_missing = |name| run.rows.iter().all(|row| row.benchmark() != name);
    request.selected.retain(|selected| is_missing(selected.benchmark.name));
    if request.selected.is_empty() {
        return Ok(run);
    }
    let (then, now) = (&run.conditions, &request.options);
    let commit = machine::commit(now);
    if then.commit != commit {
        return Err(format!("cannot resume the run of {} with {commit}", then.commit));
    }
    if (then.profiles, then.rounds, then.seconds)
        != (now.profiles, now.rounds, now.time.as_secs_f64())
    {
        return Err(format!("cannot resume with another size than that of `{}`", then.command));
    }
    Ok(run)
}

/// Checks the programs, and installs the peers.
fn prepare(request: &Request) -> Result<(), String> {
    program::check_allocator(&program::this())?;
    program::check_allocator(&binary())?;
    // The tests run a development build, and must not install packages.
    if !request.selected.iter().all(Selected::is_script)
        && !cfg!(debug_assertions)
        && let Err(reason) = scripts::install("bench")
    {
        eprintln!("bench: some peers will be missing: {reason}");
    }
    Ok(())
}

async fn measure_all(request: &Request, dir: &Path, run: &mut Run) -> Result<(), String> {
    let (mut stage, mut failed) = (None, Vec::new());
    for selected in &request.selected {
        let (begun, name) = (Instant::now(), selected.benchmark.name);
        eprintln!("{name}, after {:.1} minutes", run.conditions.minutes);
        eprintln!("{}", selected.benchmark.note);
        // The helpers of the tests, which start the nodes, report a failure by a panic.
        let measuring = AssertUnwindSafe(measure_one(request, selected, dir, &mut stage));
        let outcome = measuring.catch_unwind().await.unwrap_or_else(|_| Err("it panicked".into()));
        run.conditions.minutes += begun.elapsed().as_secs_f64() / 60.0;
        match outcome {
            Ok(results) => {
                add(run, results);
                request.json.as_deref().map_or(Ok(()), |path| run.write(path))?;
            }
            Err(reason) => {
                eprintln!("bench: {name}: {reason}");
                failed.push(name);
                // Its servers may be the cause.
                stage = None;
            }
        }
    }
    match failed.is_empty() {
        true => Ok(()),
        false => Err(format!("cannot complete the run: it lacks {}", failed.join(", "))),
    }
}

async fn measure_one(
    request: &Request,
    Selected { benchmark, parts }: &Selected,
    dir: &Path,
    stage: &mut Option<Stage>,
) -> Result<Results, String> {
    let results = RefCell::new(Results::default());
    let bench = Bench::new(benchmark.name, parts, &request.options, dir, &results);
    // The shared servers stop before any other benchmark, which needs the whole machine.
    let kept = stage.take().filter(|_| matches!(benchmark.task, Task::Shared(_)));
    match benchmark.task {
        Task::Shared(measure) => {
            let shared = match kept {
                Some(shared) => shared,
                None => Stage::load(&request.options, dir).await?,
            };
            bench.version("RocksDB library", Ok(shared.node.rocksdb_linkage()));
            bench.version("PostgreSQL", shared.postgres.as_ref().map(|peer| peer.version.as_str()));
            measure(&bench, &shared).await?;
            *stage = Some(shared);
        }
        Task::Alone(measure) => measure(&bench).await?,
        Task::Script { path, arguments } => {
            let usual: Vec<String> = arguments.iter().map(|word| (*word).to_owned()).collect();
            let arguments = request.script_arguments.as_ref().unwrap_or(&usual);
            scripts::measure(path, arguments, |row| bench.record(row))?;
        }
    }
    Ok(results.take())
}

fn add(run: &mut Run, results: Results) {
    run.rows.extend(results.rows);
    for version in results.versions {
        if !run.conditions.versions.contains(&version) {
            run.conditions.versions.push(version);
        }
    }
}

fn write_report(folder: &Path, run: &Run, before: Option<&Run>) -> Result<(), String> {
    let failed =
        |path: &Path, error: std::io::Error| format!("cannot write {}: {error}", path.display());
    let (page, plots) = (folder.join("benchmarks.md"), folder.join("pictures"));
    std::fs::create_dir_all(&plots).map_err(|error| failed(&plots, error))?;
    let pictures = pictures::draw(&plots, run)?;
    let text = markdown::report(run, before, &ALL, &pictures);
    std::fs::write(&page, text).map_err(|error| failed(&page, error))?;
    eprintln!("wrote {} and {} pictures", page.display(), pictures.len());
    let front = folder.join("../README.md");
    let earlier = std::fs::read_to_string(&front).unwrap_or_default();
    if let Some(text) = readme::with_figures(&earlier, run) {
        std::fs::write(&front, text).map_err(|error| failed(&front, error))?;
        eprintln!("wrote the figures in {}", front.display());
    }
    Ok(())
}
