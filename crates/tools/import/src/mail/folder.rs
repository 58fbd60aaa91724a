//! The mails in a folder and below it, in the order of their names.

use std::fs;
use std::io::{self, BufRead};
use std::path::{Path, PathBuf};

use super::{Mailbox, mbox};
use crate::error::Error;
use crate::settings::{Format, format_of};
use crate::text::{decompressed, to_utf8};

impl Mailbox {
    /// Reads every file whose name or start is that of mail. Links to folders are not followed.
    pub(crate) fn of_folder(folder: &Path) -> Result<Self, Error> {
        let mut mailbox = Self::new();
        let (mut has_mail, mut others) = (false, Vec::new());
        let mut waiting = vec![folder.to_owned()];
        while let Some(path) = waiting.pop() {
            let named = |error| Error::Invalid(format!("cannot read {}: {error}", path.display()));
            if path.is_dir() && (path == folder || !path.is_symlink()) {
                let inner = children(&path).map_err(Error::from).map_err(named)?;
                waiting.extend(inner.into_iter().rev());
            } else if path.is_file() && mailbox.add_if_mail(&path).map_err(named)? {
                has_mail = true;
            } else {
                others.push(path);
            }
        }
        if !has_mail {
            return Err(Error::Invalid(format!(
                "cannot read {}: it is a directory without .eml or mbox files",
                folder.display()
            )));
        }
        if let Some(first) = others.first() {
            let (count, first) = (others.len(), first.display());
            mailbox.warnings.add(&format!("files that are no mail: {count}, such as {first}"));
        }
        Ok(mailbox)
    }

    fn add_if_mail(&mut self, path: &Path) -> Result<bool, Error> {
        let mut source = decompressed(fs::File::open(path)?)?;
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        // macOS keeps the attributes of `a.eml` in `._a.eml`.
        let is_named = format_of(path) == Format::Mail && !name.starts_with("._");
        let is_mail = is_named || mbox::is_mail(source.fill_buf()?);
        if is_mail {
            self.add_file(&path.to_string_lossy(), to_utf8(source, None)?)?;
        }
        Ok(is_mail)
    }
}

fn children(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut paths = entries.collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}
