//! Passes the lines of a file through the translation of old exports.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acquaint_client::Client;
use acquaint_import::{Entry, Exported, Item, Lines, Options, Rejects, with_retries};
use acquaint_migrate::OldExport;
use anyhow::Context;

use super::failure::reported;

/// The translation of a file. The thread that reads the lines shares it.
#[derive(Clone)]
pub(super) struct Translation(Arc<Mutex<OldExport>>);

impl Translation {
    /// Begins the translation, and returns the translated lines.
    pub(super) async fn begin(
        client: &Client,
        lines: Lines,
        retries_max: u32,
    ) -> anyhow::Result<(Self, impl Iterator<Item = Item> + Send + use<>)> {
        let mut lines = lines.peekable();
        let peek = move || {
            let first = lines.peek();
            let needs_keys = matches!(first, Some(Ok(Ok(one))) if OldExport::needs_keys(&one.json));
            (needs_keys, lines)
        };
        let (needs_keys, lines) = tokio::task::spawn_blocking(peek).await?;
        let mut keys = None;
        if needs_keys {
            let (listed, _) = with_retries(retries_max, || client.keys()).await.context(
                "cannot import an export without trust classes: the token must also have the scope \
                 `keys:admin`, which lists the keys that its sources name",
            )?;
            keys = Some(listed.keys);
        }
        let translation = Self(Arc::new(Mutex::new(OldExport::new(keys))));
        let shared = translation.clone();
        let translate = move |mut item: Item| -> Item {
            if let Ok(Ok(entry)) = &mut item {
                shared.export().translate(&mut entry.json)?;
            }
            item
        };
        Ok((translation, lines.map(translate)))
    }

    /// Asks the node for the copies of opt-outs that an old export lacks.
    pub(super) async fn finish(self, client: &Client, options: &Options) -> anyhow::Result<()> {
        let Some(lines) = self.export().finish()? else { return Ok(()) };
        let items = (1..).zip(lines).map(|(number, line)| Ok(Ok(Entry::new(number, line?))));
        // A line that is rejected now was rejected before, and is in the rejects of the import.
        let scratch = tempfile::tempdir()?;
        let rejects = Rejects::new(scratch.path().join("rejects.ndjson"));
        let no_facts = Exported::default();
        let sent = acquaint_import::load(client, items, &no_facts, options, rejects, |_| {});
        sent.await.map_err(reported).context("cannot copy the opt-outs: repeat the import")?;
        Ok(())
    }

    fn export(&self) -> MutexGuard<'_, OldExport> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
