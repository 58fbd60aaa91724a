//! The frozen bytes in `tests/frozen`, which earlier releases have written. They are never edited.

use std::fs;
use std::path::{Path, PathBuf};

use data_encoding::HEXLOWER;

/// A path below the directory of the crate. It is read at run time, because several work trees can
/// share a target directory.
pub(crate) fn in_crate(path: &str) -> PathBuf {
    let root = std::env::var_os("CARGO_MANIFEST_DIR").expect("cargo sets the crate's directory");
    Path::new(&root).join(path)
}

/// The names of all files.
pub(super) fn files() -> Vec<String> {
    let folder = fs::read_dir(in_crate("tests/frozen")).expect("the frozen files are there");
    folder.map(|file| file.expect("readable").file_name().to_string_lossy().into_owned()).collect()
}

/// The lines of a file: a name and bytes.
pub(super) fn lines(file: &str) -> Vec<(String, Vec<u8>)> {
    let text = fs::read_to_string(in_crate("tests/frozen").join(file)).expect("a file is text");
    let lines = text.lines().filter_map(|line| line.split_once(' '));
    lines.map(|(name, bytes)| (name.to_owned(), unhex(bytes))).collect()
}

/// The records in a file: a column family, a key and a value.
pub(super) fn records(file: &str) -> Vec<(String, Vec<u8>, Vec<u8>)> {
    let records = lines(file).into_iter().map(|(name, record)| {
        let (family, key) = name.split_once(':').expect("a record has a family and a key");
        (family.to_owned(), unhex(key), record)
    });
    records.collect()
}

fn unhex(text: &str) -> Vec<u8> {
    HEXLOWER.decode(text.as_bytes()).expect("frozen bytes are hexadecimal")
}
