//! Output for people: texts, tables, profiles, numbers and progress.

mod account_text;
mod browser;
mod durations;
mod interaction_text;
mod profile_text;
mod progress;
mod shell;
mod stdout;
mod table;
mod text;
mod values;
mod width;

pub(crate) use account_text::{account_text, accounts_text};
pub(crate) use acquaint_profile::readable::{counted, grouped};
pub(crate) use browser::open_in_browser;
pub(crate) use durations::ago;
pub(crate) use interaction_text::{change_line, interaction_text};
pub(crate) use profile_text::{name_of, note_claims, profile_text, withheld_text};
pub(crate) use progress::Progress;
pub(crate) use shell::{program, quoted};
pub(crate) use stdout::{print, print_json, restrict, restrict_output};
pub(crate) use table::table;
pub(crate) use text::{error_chain, padded, printable, wrapped};
pub(crate) use values::{calendar, minute, show_times_in};
pub(crate) use width::fitted;
