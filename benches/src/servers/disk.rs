//! Sizes on disk.

/// The size of all files in a directory.
pub(crate) fn bytes_below(dir: &std::path::Path) -> u64 {
    let Ok(entries) = std::fs::read_dir(dir) else {
        return 0;
    };
    let size = |entry: std::io::Result<std::fs::DirEntry>| {
        let path = entry.ok()?.path();
        if path.is_dir() {
            return Some(bytes_below(&path));
        }
        Some(path.metadata().ok()?.len())
    };
    entries.filter_map(size).sum()
}
