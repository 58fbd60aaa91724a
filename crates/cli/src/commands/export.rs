//! `acquaint export`: all profiles and interactions, in canonical order, or those of one person.
//!
//! - A regular file is complete or unchanged: the export is written to a `.part` file and then
//!   renamed. The file that a symbolic link names is replaced, not the link.
//! - A device, a pipe or another special file is written to and never replaced.

use std::fs::{self, File, OpenOptions};
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use acquaint_api::profiles::{SubjectFormat, SubjectQuery};
use anyhow::Context;
use clap::Args;
use indicatif::HumanBytes;

use crate::connect::{Connection, ReadArguments, key};
use crate::exit::Exit;

/// The symbolic links that are followed, as in Linux.
const LINKS_MAX: usize = 40;

/// The arguments of an export.
#[derive(Debug, Args)]
pub(crate) struct Arguments {
    /// Export only this person, as one JSON document for them: namespace:value or a profile id
    #[arg(value_parser = key, conflicts_with = "purpose")]
    key: Option<String>,
    /// Write a page that the person can read; the default for an output file *.html
    #[arg(long, requires = "key")]
    html: bool,
    /// Include activity on shared devices, which can be that of another person
    #[arg(long, requires = "key")]
    inferred: bool,
    #[command(flatten)]
    connection: Connection,
    #[command(flatten)]
    reading: ReadArguments,
    /// Output file, or - for standard output
    #[arg(long, short, visible_alias = "out", value_name = "FILE", default_value = "-")]
    output: PathBuf,
}

pub(crate) async fn run(arguments: Arguments) -> anyhow::Result<Exit> {
    let client = arguments.connection.client()?;
    let is_page = arguments.html || arguments.output.extension().is_some_and(|end| end == "html");
    let format = if is_page { SubjectFormat::Html } else { SubjectFormat::Json };
    let query = SubjectQuery { format, inferred: arguments.inferred };
    let response = match &arguments.key {
        Some(key) => client.export_subject(key, query).await?,
        None => client.export(&arguments.reading.into()).await?,
    };
    if arguments.output.as_os_str() == "-" {
        crate::terminal::restrict_output();
        copy(response, std::io::stdout().lock()).await?;
        return Ok(Exit::Success);
    }
    let path = arguments.output;
    let output = Output::open(&path).with_context(|| format!("cannot write {}", path.display()))?;
    let bytes = copy(response, BufWriter::new(output.file())).await?;
    output.finish().with_context(|| format!("cannot write {}", path.display()))?;
    eprintln!("wrote {} to {}", HumanBytes(bytes), path.display());
    Ok(Exit::Success)
}

/// An open output.
enum Output {
    /// A new file that replaces `path` at the end.
    Replacement { file: File, part: PathBuf, path: PathBuf },
    /// A special file.
    Direct(File),
}

impl Output {
    fn open(path: &Path) -> io::Result<Self> {
        let existing = match fs::metadata(path) {
            Ok(metadata) => Some(metadata),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => return Err(error),
        };
        let target = match &existing {
            Some(metadata) if !metadata.is_file() => None,
            _ => followed(path)?,
        };
        let Some(path) = target else {
            return Ok(Self::Direct(OpenOptions::new().append(true).open(path)?));
        };
        let mut part = path.clone().into_os_string();
        part.push(".part");
        let part = PathBuf::from(part);
        let file = File::create(&part)?;
        // An interrupted export can have left this file with another mode.
        crate::terminal::restrict(&file);
        Ok(Self::Replacement { file, part, path })
    }

    fn file(&self) -> &File {
        match self {
            Self::Replacement { file, .. } | Self::Direct(file) => file,
        }
    }

    fn finish(self) -> io::Result<()> {
        match self {
            Self::Direct(_) => Ok(()),
            Self::Replacement { file, part, path } => {
                file.sync_all()?;
                fs::rename(part, path)
            }
        }
    }
}

/// The path at the end of all symbolic links. `None` for an open file of a process, such as
/// `/dev/stdout`: another program writes to it, too.
fn followed(path: &Path) -> io::Result<Option<PathBuf>> {
    let mut path = path.to_owned();
    for _ in 0..LINKS_MAX {
        let directory = match path.parent() {
            Some(parent) if !parent.as_os_str().is_empty() => parent.to_owned(),
            _ => PathBuf::from("."),
        };
        if fs::canonicalize(&directory)?.starts_with("/proc") {
            return Ok(None);
        }
        match fs::read_link(&path) {
            Ok(target) => path = directory.join(target),
            Err(_) => return Ok(Some(path)),
        }
    }
    Err(io::Error::other("too many symbolic links"))
}

async fn copy(mut response: reqwest::Response, mut output: impl Write) -> anyhow::Result<u64> {
    let mut bytes = 0;
    while let Some(chunk) = response
        .chunk()
        .await
        .context("cannot read the export to its end; run the command again")?
    {
        output.write_all(&chunk)?;
        bytes += chunk.len() as u64;
    }
    output.flush()?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use std::io::Read;
    use std::os::unix::fs::{PermissionsExt, symlink};

    use super::*;

    fn write(path: &Path, text: &str) {
        let output = Output::open(path).unwrap();
        output.file().write_all(text.as_bytes()).unwrap();
        output.finish().unwrap();
    }

    #[test]
    fn a_regular_file_is_replaced_and_a_link_is_followed() {
        let directory = tempfile::tempdir().unwrap();
        let at = |name: &str| directory.path().join(name);
        fs::create_dir(at("below")).unwrap();
        fs::write(at("below/old"), "previous").unwrap();
        fs::set_permissions(at("below/old"), fs::Permissions::from_mode(0o644)).unwrap();
        symlink("below/old", at("link")).unwrap();
        symlink(at("link"), at("link-to-link")).unwrap();
        symlink("below/absent", at("dangling")).unwrap();
        for (name, target) in [
            ("new", "new"),
            ("below/old", "below/old"),
            ("link", "below/old"),
            ("link-to-link", "below/old"),
            ("dangling", "below/absent"),
        ] {
            let is_link = at(name).is_symlink();
            write(&at(name), name);
            assert_eq!(fs::read_to_string(at(target)).unwrap(), name);
            assert_eq!(at(name).is_symlink(), is_link, "{name}");
        }
        let mode = fs::metadata(at("below/old")).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
        assert!(!at("below/old.part").exists());
        symlink("loop", at("loop")).unwrap();
        assert!(Output::open(&at("loop")).is_err());
        assert!(Output::open(&at("below")).is_err());
    }

    #[test]
    fn a_special_file_is_written_to() {
        let directory = tempfile::tempdir().unwrap();
        let link = directory.path().join("null");
        symlink("/dev/null", &link).unwrap();
        write(&link, "nothing");
        assert!(link.is_symlink());
        assert!(!fs::metadata("/dev/null").unwrap().is_file());

        let pipe = directory.path().join("pipe");
        let made = std::process::Command::new("mkfifo").arg(&pipe).status().unwrap();
        assert!(made.success());
        let reader = std::thread::spawn({
            let pipe = pipe.clone();
            move || {
                let mut text = String::new();
                File::open(pipe).unwrap().read_to_string(&mut text).unwrap();
                text
            }
        });
        write(&pipe, "all of it");
        assert!(!fs::metadata(&pipe).unwrap().is_file());
        assert_eq!(reader.join().unwrap(), "all of it");

        // An open file keeps what other programs have written to it.
        let mut file = tempfile::NamedTempFile::new().unwrap();
        file.write_all(b"first, ").unwrap();
        let descriptor = std::os::fd::AsRawFd::as_raw_fd(file.as_file());
        write(Path::new(&format!("/dev/fd/{descriptor}")), "then");
        assert_eq!(fs::read_to_string(file.path()).unwrap(), "first, then");
    }
}
