//! The import of a table within a node, in steps that share nothing but their [`Progress`].
//!
//! ```text
//! file, answers ───────────► review ─► questions, or the effect
//! file, answers, progress ─► send ───► progress                    until it is complete
//! file, answers, progress ─► rejected rows
//! ```
//!
//! - The caller keeps the file, and each step reads it from its start. So any node takes the next
//!   step, also after a restart, and no node has a copy between steps.
//! - The messages are those of `acquaint import --auto` with the same answers.
//! - Each step is bounded in memory and time.

mod answer;
mod list;
mod progress;
mod review;
mod snapshot;
mod step;
#[cfg(test)]
mod tests;
mod wording;

use std::io::{Cursor, Read};

use acquaint_api::{ErrorCode, ServiceError};
use bytes::Bytes;
use sha2::{Digest, Sha256};

use crate::settings::UNPACKED_BYTES_MAX;
use crate::{Error, File, Settings, decompressed};

pub use self::answer::Answer;
pub use self::list::List;
pub use self::progress::{Cause, Progress};
pub use self::review::{Ready, Review};
pub use self::wording::{meaning, plain, targets};

/// The size of a file as it is sent.
pub const FILE_BYTES_MAX: usize = 8 << 20;
/// The rows of a table. An order counts as one.
pub const ROWS_MAX: u64 = 100_000;

/// A file with the decisions of its user. Cloning it copies no content.
#[derive(Clone, Default)]
pub struct Upload {
    /// A text that only this caller in this workspace has.
    pub owner: String,
    /// The name of the file. It is never opened as a path.
    pub name: String,
    /// The content.
    pub bytes: Bytes,
    /// The answers so far.
    pub answers: Vec<Answer>,
    /// The list that the customers join.
    pub list: Option<List>,
}

impl Upload {
    /// Opens the file and works on it, on a thread that may block.
    async fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Self, File) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, ServiceError> {
        let upload = self.clone();
        blocking(move || work(&upload, upload.open()?)).await
    }

    fn settings(&self) -> Result<Settings, Error> {
        let name = self.name.as_str().into();
        let mut settings =
            Settings { name, proposes: true, is_upload: true, ..Settings::default() };
        for answer in &self.answers {
            answer.apply(&mut settings).map_err(Error::Invalid)?;
        }
        Ok(settings)
    }

    fn open(&self) -> Result<File, Error> {
        let settings = self.settings()?;
        let content = || decompressed(Cursor::new(self.bytes.clone()));
        let mut measured = content()?.take(UNPACKED_BYTES_MAX + 1);
        match std::io::copy(&mut measured, &mut std::io::sink())? {
            0 => Err(Error::Invalid("the file is empty".to_owned())),
            1..=UNPACKED_BYTES_MAX => File::open(&settings, content()?),
            _ => Err(exceeds(&format!("{} MiB when it is unpacked", UNPACKED_BYTES_MAX >> 20))),
        }
    }

    /// A hash of all that decides the messages and their receiver. The mapping is a part of it,
    /// because a node of another release can propose another one.
    fn seal(&self, file: &File) -> String {
        let decisions = serde_json::json!([self.owner, file.words()]).to_string();
        let hash = Sha256::new().chain_update(decisions).chain_update(&self.bytes).finalize();
        data_encoding::HEXLOWER.encode(&hash)
    }

    /// Fails unless the progress is that of this upload.
    pub async fn confirm(&self, progress: &Progress) -> Result<(), ServiceError> {
        let seal = progress.seal.clone();
        self.read(move |upload, file| upload.check_seal(&file, &seal)).await
    }

    fn check_seal(&self, file: &File, seal: &str) -> Result<(), Error> {
        if self.seal(file) == seal && file.questions().is_empty() {
            return Ok(());
        }
        let message = "the file, a setting or the login has changed since the preview";
        Err(Error::Invalid(message.to_owned()))
    }
}

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, ServiceError> {
    let outcome = tokio::task::spawn_blocking(work).await;
    outcome.unwrap_or_else(|panic| Err(panic.into())).map_err(refusal)
}

fn refusal(error: Error) -> ServiceError {
    let message = match error {
        Error::Io(cause) | Error::Sample(cause) => format!("cannot read the file: {cause}"),
        other => other.to_string(),
    };
    ServiceError::refused(ErrorCode::InvalidRequest, plain(&message))
}

fn exceeds(limit: &str) -> Error {
    Error::Invalid(format!(
        "the file exceeds the limit of {limit}: split it, or use the command `acquaint import`"
    ))
}
