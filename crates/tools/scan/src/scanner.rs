//! Searches all files of a directory.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;

use acquaint_storage::expanded_record;
use aho_corasick::AhoCorasick;

use crate::{batch, records, segment, table};

/// The bytes in one read.
const CHUNK_BYTES: u64 = 1 << 20;
/// A file that has changed within this time may still be written.
const WRITING_TIME: Duration = Duration::from_secs(2);
/// The attempts to decode such a file, and the pause between them.
const ATTEMPTS_MAX: u32 = 40;
const PAUSE: Duration = Duration::from_millis(250);
/// The listings of the directory. A running node replaces files, so a scan can miss their content.
const PASSES_MAX: u32 = 16;

/// The reason why a scan has no result.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A directory cannot be listed.
    #[error("cannot read {}", .0.display())]
    Directory(PathBuf, #[source] io::Error),
    /// The texts are too many.
    #[error("cannot search for these texts")]
    Texts(#[from] aho_corasick::BuildError),
    /// Files kept disappearing before they were read.
    #[error("the files change faster than they are read: scan a stopped node or a copy")]
    Changing,
}

/// The result of a scan.
#[derive(Debug, Default)]
pub struct Findings {
    /// The number of searched files.
    pub files: usize,
    /// The texts that were found, with their files.
    pub found: BTreeMap<String, BTreeSet<PathBuf>>,
    /// The files that could hide a text, with the reason.
    pub unreadable: BTreeMap<PathBuf, String>,
}

/// Searches a file, or all files below a directory. The case of ASCII letters does not matter.
pub fn scan(root: &Path, texts: &[String]) -> Result<Findings, Error> {
    fs::metadata(root).map_err(|error| Error::Directory(root.to_owned(), error))?;
    // Addresses and search terms are stored in lower case.
    let spellings = texts.iter().flat_map(|text| [text.clone(), text.to_lowercase()]);
    let matcher = AhoCorasick::builder().ascii_case_insensitive(true).build(spellings)?;
    let (mut findings, mut searched) = (Findings::default(), BTreeSet::new());
    for _ in 0..PASSES_MAX {
        let (mut paths, mut is_complete) = (Vec::new(), true);
        list(root, &mut BTreeSet::new(), &mut paths)?;
        for path in paths.into_iter().filter(|path| searched.insert(path.clone())) {
            let mut hits = BTreeSet::new();
            let read = read_when_written(&path, matcher.max_pattern_len(), &mut |bytes| {
                hits.extend(matcher.find_overlapping_iter(bytes).map(|hit| hit.pattern()));
            });
            for text in hits.iter().map(|spelling| &texts[spelling.as_usize() / 2]) {
                findings.found.entry(text.clone()).or_default().insert(path.clone());
            }
            match read {
                Ok(()) => findings.files += 1,
                Err(_) if !path.exists() => is_complete = false,
                Err(error) => drop(findings.unreadable.insert(path, error.to_string())),
            }
        }
        if is_complete {
            return Ok(findings);
        }
    }
    Err(Error::Changing)
}

/// Adds the regular files at or below a path. It follows links, and visits a directory once.
fn list(path: &Path, seen: &mut BTreeSet<PathBuf>, files: &mut Vec<PathBuf>) -> Result<(), Error> {
    let children = fs::metadata(path).and_then(|kind| {
        files.extend(kind.is_file().then(|| path.to_owned()));
        match kind.is_dir() && seen.insert(path.canonicalize()?) {
            true => fs::read_dir(path)?.map(|entry| Ok(entry?.path())).collect(),
            false => Ok(Vec::new()),
        }
    });
    match children {
        Ok(children) => children.iter().try_for_each(|child| list(child, seen, files)),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            // Its read fails, which causes another pass.
            files.push(path.to_owned());
            Ok(())
        }
        // It belongs to the file system of a volume.
        Err(_) if path.ends_with("lost+found") => Ok(()),
        Err(error) => Err(Error::Directory(path.to_owned(), error)),
    }
}

fn read_when_written(path: &Path, overlap: usize, visit: &mut dyn FnMut(&[u8])) -> io::Result<()> {
    for _ in 1..ATTEMPTS_MAX {
        let done = read(path, overlap, visit);
        if done.is_ok() || path.metadata()?.modified()?.elapsed().ok() > Some(WRITING_TIME) {
            return done;
        }
        std::thread::sleep(PAUSE);
    }
    read(path, overlap, visit)
}

/// Visits the bytes of a file in overlapping chunks, and then its decoded content.
fn read(path: &Path, overlap: usize, visit: &mut dyn FnMut(&[u8])) -> io::Result<()> {
    let (file, mut chunk) = (File::open(path)?, Vec::new());
    while (&file).take(CHUNK_BYTES).read_to_end(&mut chunk)? > 0 {
        visit(&chunk);
        chunk.drain(..chunk.len().saturating_sub(overlap));
    }
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    match name.rsplit_once('.') {
        _ if chunk.is_empty() => Ok(()),
        Some((_, "sst")) => table::decode(&fs::read(path)?, &mut of_records(visit))
            .ok_or_else(|| io::Error::other("incomplete table, or one of an unknown format")),
        Some((_, "store")) => segment::documents(path, visit),
        Some((_, "term")) => segment::terms(path, visit),
        Some((number, "log")) if number.parse::<u64>().is_ok() => {
            write_ahead_log(File::open(path)?, visit)
        }
        None if name.starts_with("MANIFEST-") => records::decode(File::open(path)?, visit),
        _ => Ok(()),
    }
}

fn write_ahead_log(file: File, visit: &mut dyn FnMut(&[u8])) -> io::Result<()> {
    let mut decoded = Ok(());
    records::decode(file, &mut |record| {
        visit(record);
        decoded = decoded.and(batch::decode(record, &mut of_records(visit)));
    })?;
    decoded.map_err(|kind| io::Error::other(format!("unknown type {kind} of a write")))
}

/// Visits the key and the value of a record, and what that value can stand for.
fn of_records(visit: &mut dyn FnMut(&[u8])) -> impl FnMut(&[u8], &[u8]) {
    |key, value| {
        visit(key);
        visit(value);
        visit(&expanded_record(value));
    }
}
