//! The mails in a folder and below it, in the order of their names.

use std::fs;
use std::io::{self, BufRead};
use std::path::{Path, PathBuf};

use super::{Mailbox, mbox};
use crate::error::Error;
use crate::settings::{Format, format_of};
use crate::text::{decompressed, to_utf8};

/// The names of the folders with drafts and spam, in lower case.
const PUT_ASIDE: &str = "drafts|draft|junk|spam|junk e-mail|junk email|junk-e-mail|entwürfe|\
                         brouillons|borradores|bozze|concepten";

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
            } else if path.is_file() && mailbox.add_if_mail(folder, &path).map_err(named)? {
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

    fn add_if_mail(&mut self, folder: &Path, path: &Path) -> Result<bool, Error> {
        let mut source = decompressed(fs::File::open(path)?)?;
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        // macOS keeps the attributes of `a.eml` in `._a.eml`.
        let is_named = format_of(path) == Format::Mail && !name.starts_with("._");
        let is_mail = is_named || is_in_maildir(path) || mbox::is_mail(source.fill_buf()?);
        if is_mail {
            let is_put_aside = is_put_aside(path.strip_prefix(folder).unwrap_or(path));
            self.add_mails(&path.to_string_lossy(), to_utf8(source, None)?.0, is_put_aside)?;
        }
        Ok(is_mail)
    }
}

/// Whether a file is in `cur` or `new` of a Maildir, where each visible file is a mail.
fn is_in_maildir(path: &Path) -> bool {
    let is_hidden = path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"."));
    let is_of_mails = |folder: &Path| {
        (folder.ends_with("cur") || folder.ends_with("new"))
            && folder.with_file_name("cur").is_dir()
    };
    !is_hidden && path.parent().is_some_and(is_of_mails)
}

/// Whether a path within the mailbox is that of a draft or of spam: by the flag `D` of Maildir, or
/// by a name such as `.INBOX.Junk` or `Drafts.mbox`.
fn is_put_aside(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    // Windows allows no colon in a name.
    let flags = [":2,", ";2,", "!2,"].iter().find_map(|mark| name.rsplit_once(mark));
    // The name of a single mail can be its subject.
    let is_single = flags.is_some() || name.to_lowercase().ends_with(".eml");
    let folders = if is_single { path.parent().unwrap_or(path) } else { path };
    let names = folders.to_string_lossy().to_lowercase();
    let is_known = |name: &str| PUT_ASIDE.split('|').any(|known| known == name);
    flags.is_some_and(|(_, flags)| flags.contains('D'))
        || names.split(['/', '\\', '.']).any(is_known)
}

fn children(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut paths = entries.collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}
