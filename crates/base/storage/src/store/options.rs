//! Options for opening a store.

use std::path::PathBuf;

use super::DiskSpaceProbe;

/// Options for opening a store.
#[derive(Clone, Debug)]
pub struct StoreOptions {
    /// The data directory. RocksDB and the snapshots each have a subdirectory.
    pub path: PathBuf,
    /// The size of the cache, for the blocks of all tables and for recent rows.
    pub cache_bytes: usize,
    /// The minimum of free disk space, for [`crate::Store::check_disk_space`].
    pub free_bytes_min: u64,
    /// The maximum number of files that the database keeps open.
    pub open_files_max: usize,
    /// Whether synced writes call fsync. Only tests and simulations turn this off.
    pub sync: bool,
    /// Whether the store is opened read-only, which is possible while another process has it open.
    pub read_only: bool,
    /// Whether compactions begin at once, and not only with [`crate::Store::set_compactions`].
    pub compacts: bool,
    /// The function that finds the free disk space.
    pub disk_space_probe: DiskSpaceProbe,
}

impl StoreOptions {
    /// The default of `open_files_max`.
    pub const OPEN_FILES_MAX: usize = 2_048;

    /// Default options: a cache of 256 MiB, 1 GiB of minimum free space, fsync on.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self {
            path: path.into(),
            cache_bytes: 256 << 20,
            free_bytes_min: 1 << 30,
            open_files_max: Self::OPEN_FILES_MAX,
            sync: true,
            read_only: false,
            compacts: true,
            disk_space_probe: DiskSpaceProbe::default(),
        }
    }

    /// Changes the options to read-only.
    pub fn read_only(mut self) -> Self {
        self.read_only = true;
        self
    }
}
