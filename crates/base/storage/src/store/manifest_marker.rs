//! The manifest marker: a file with the length and the checksum of RocksDB's synced manifest.
//!
//! RocksDB takes a shortened manifest, or a record with a header of zeros, for a write that a power
//! failure interrupted. It then forgets the tables of the missing records, and deletes them. The
//! marker distinguishes the two cases before RocksDB opens the database.
//!
//! - The marker is written after a sync of the manifest, so it can only be too short. One with a
//!   wrong checksum, or for another manifest, counts as missing.
//! - It is raised when a database opens and closes, and every [`INTERVAL`] in between, because the
//!   library does not report flushes and compactions.
//! - It lies beside the manifest, so it is copied, moved and deleted with it.
//!
//! RocksDB's `track_and_verify_wals` cannot replace it: that option sees neither the loss of a
//! run's first write-ahead log, nor that of an ingested table.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use parking_lot::Mutex;

use crate::Error;

/// The name of the file in the folder of the database.
const FILE: &str = "SYNCED";
/// The longest time by which the marker of an open database follows its manifest.
const INTERVAL: Duration = Duration::from_millis(200);

/// The number of the manifest that the file `CURRENT` names.
fn current(db_path: &Path) -> Option<u64> {
    let current = fs::read_to_string(db_path.join("CURRENT")).ok()?;
    current.trim_end().strip_prefix("MANIFEST-")?.parse().ok()
}

fn file_name(manifest: u64) -> String {
    format!("MANIFEST-{manifest:06}")
}

/// The start of a manifest that is known to be synced.
#[derive(Clone, Copy, Default)]
struct Prefix {
    manifest: u64,
    bytes: u64,
    crc32: u32,
}

impl Prefix {
    /// The fields and their own CRC-32, all big endian.
    fn encode(self) -> Vec<u8> {
        let mut record = [self.manifest.to_be_bytes(), self.bytes.to_be_bytes()].concat();
        record.extend(self.crc32.to_be_bytes());
        record.extend(crc32fast::hash(&record).to_be_bytes());
        record
    }

    fn decode(record: &[u8]) -> Option<Self> {
        let (manifest, rest) = record.split_first_chunk()?;
        let (bytes, rest) = rest.split_first_chunk()?;
        let prefix = Self {
            manifest: u64::from_be_bytes(*manifest),
            bytes: u64::from_be_bytes(*bytes),
            crc32: u32::from_be_bytes(*rest.first_chunk()?),
        };
        (prefix.encode() == record).then_some(prefix)
    }
}

/// The current manifest of a database, which begins with all that the marker describes.
pub(super) struct CheckedManifest {
    pub(super) name: String,
    pub(super) content: Vec<u8>,
    /// `None` if no marker describes this manifest.
    pub(super) synced_bytes: Option<usize>,
}

impl CheckedManifest {
    /// Reads the manifest, and refuses one that lacks synced bytes. Changes no file. Returns `None`
    /// if there is no manifest to read, for which RocksDB names the cause.
    pub(super) fn read(data_dir: &Path, db_path: &Path) -> Result<Option<Self>, Error> {
        // The marker is read first, since a running node can raise it meanwhile.
        let marked = fs::read(db_path.join(FILE)).ok().and_then(|record| Prefix::decode(&record));
        let Some(manifest) = current(db_path) else { return Ok(None) };
        let name = file_name(manifest);
        let Ok(content) = fs::read(db_path.join(&name)) else { return Ok(None) };
        let Some(prefix) = marked.filter(|prefix| prefix.manifest == manifest) else {
            return Ok(Some(Self { name, content, synced_bytes: None }));
        };
        let synced = usize::try_from(prefix.bytes).unwrap_or(usize::MAX);
        let message = match content.get(..synced).map(crc32fast::hash) {
            Some(crc32) if crc32 == prefix.crc32 => {
                return Ok(Some(Self { name, content, synced_bytes: Some(synced) }));
            }
            Some(_) => format!("the {synced} synced bytes of {name} have a wrong checksum"),
            None => format!("{name} has {} bytes, but {synced} were synced", content.len()),
        };
        Err(Error::Corrupt { path: data_dir.to_owned(), message })
    }
}

/// Keeps the marker of an open database up to date. Drop it after the database.
pub(super) struct ManifestMarker {
    writer: Arc<Mutex<Writer>>,
    /// The thread ends when this is dropped.
    _running: mpsc::Sender<()>,
}

struct Writer {
    db_path: PathBuf,
    /// `None` once the database is closed, because its folder can then be that of another one.
    file: Option<File>,
    sync: bool,
    written: Prefix,
    is_failing: bool,
}

impl ManifestMarker {
    /// Raises the marker of a database that has just been opened, and starts the thread that
    /// repeats this.
    pub(super) fn start(db_path: &Path, sync: bool) -> Result<Self, Error> {
        let path = db_path.join(FILE);
        let file = OpenOptions::new().write(true).create(true).truncate(true).open(&path);
        let mut writer = Writer {
            db_path: db_path.to_owned(),
            file: Some(file.map_err(Error::io("open", &path))?),
            sync,
            written: Prefix::default(),
            is_failing: false,
        };
        writer.write().map_err(Error::io("write", &path))?;

        let writer = Arc::new(Mutex::new(writer));
        let shared = Arc::clone(&writer);
        let (running, stopped) = mpsc::channel();
        let repeat = move || {
            while stopped.recv_timeout(INTERVAL) == Err(mpsc::RecvTimeoutError::Timeout) {
                shared.lock().raise();
            }
        };
        let thread = thread::Builder::new().name("manifest marker".to_owned()).spawn(repeat);
        thread.map_err(Error::io("start the thread that writes", &path))?;
        Ok(Self { writer, _running: running })
    }

    /// Makes the marker describe the whole manifest.
    pub(super) fn raise(&self) {
        self.writer.lock().raise();
    }
}

impl Drop for ManifestMarker {
    fn drop(&mut self) {
        let mut writer = self.writer.lock();
        writer.raise();
        writer.file = None;
    }
}

impl Writer {
    /// A failure leaves the marker too short, which is allowed, and the next call tries again.
    fn raise(&mut self) {
        let written = self.write();
        if let Err(error) = &written
            && !self.is_failing
        {
            let path = self.db_path.join(FILE);
            tracing::warn!(%error, path = %path.display(), "cannot write the manifest marker");
        }
        self.is_failing = written.is_err();
    }

    fn write(&mut self) -> io::Result<()> {
        let (Some(marker), Some(number)) = (&self.file, current(&self.db_path)) else {
            return Ok(());
        };
        let known = match number == self.written.manifest {
            true => self.written,
            false => Prefix { manifest: number, ..Prefix::default() },
        };
        let mut manifest = match File::open(self.db_path.join(file_name(number))) {
            // RocksDB has just begun another manifest.
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            opened => opened?,
        };
        let mut added = Vec::new();
        manifest.seek(SeekFrom::Start(known.bytes))?;
        if manifest.read_to_end(&mut added)? == 0 {
            return Ok(());
        }
        let mut crc32 = crc32fast::Hasher::new_with_initial(known.crc32);
        crc32.update(&added);
        let bytes = known.bytes + added.len() as u64;
        let prefix = Prefix { manifest: number, bytes, crc32: crc32.finalize() };

        if self.sync {
            // RocksDB may not have synced yet what was read here, nor the new name in `CURRENT`.
            manifest.sync_data()?;
            if known.bytes == 0 {
                File::open(&self.db_path)?.sync_all()?;
            }
        }
        marker.write_all_at(&prefix.encode(), 0)?;
        if self.sync {
            marker.sync_data()?;
        }
        self.written = prefix;
        Ok(())
    }
}
