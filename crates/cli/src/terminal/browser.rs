//! Opens a page in the browser of the user.

use std::io::IsTerminal;
use std::process::Stdio;

use tokio::process::Command;

/// Opens a page if a person runs the program on their own desktop. The caller prints the address.
pub(crate) fn open_in_browser(url: &str) {
    let is_set = |name| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    let is_interactive = std::io::stdin().is_terminal() && std::io::stdout().is_terminal();
    let has_desktop = cfg!(target_os = "macos") || is_set("DISPLAY") || is_set("WAYLAND_DISPLAY");
    if !is_interactive || !has_desktop || is_set("SSH_CONNECTION") || is_set("CI") {
        return;
    }
    let mut command = Command::new(if cfg!(target_os = "macos") { "open" } else { "xdg-open" });
    command.arg(url).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    // Ctrl-C must not end the browser.
    #[cfg(unix)]
    command.process_group(0);
    // Best effort: without a browser, the user has the printed address.
    let _ = command.spawn();
}
