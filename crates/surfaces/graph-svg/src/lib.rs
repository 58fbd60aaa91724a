//! Draws the identity graph of a customer as an SVG image.
//!
//! An *asset* is an identifier of an object instead of a person: a phone, card, device or browser.
//!
//! ```text
//! GraphBody ─► plan (selection, order) ─► layout (boxes, lines, labels) ─► draw (SVG)
//!
//!   refused links       person               assets
//!   ┌ ─ ─ ─ ─ ┐        ┌───────────┐       phones and cards
//!   ╎ other   ╎╌╌╌╌╌╌╌╌│ user_id   │──────────[ … ]
//!   └ ─ ─ ─ ─ ┘        └┬──────────┘       devices
//!                       └─┌─────────┐────────[ … ]
//!                         │ email   │      browsers
//!                         └─────────┘────────[ … ]  and 312 more browsers
//! ```
//!
//! - The output is a pure function of the graph: equal graphs give equal bytes.
//! - The rule and the days of a link are in the box of the identifier that it adds, so labels never
//!   overlap.
//! - Values come from untrusted messages. They are escaped, cut to the size of their box, and
//!   cannot change the text direction. The image has no scripts, no external references, and at
//!   most [`SVG_BYTES_MAX`] bytes.
//! - The image has its own background in light and dark mode. All information in colors is also in
//!   text.
//! - The elements are few, and the crate writes them as text. The builders of the `svg` crate would
//!   take more lines and do not filter control characters.

mod captions;
mod draw;
mod layout;
mod plan;
mod text;
mod wires;
mod wording;
mod words;

use acquaint_api::profiles::GraphBody;

use wording::Wording;
pub use words::{nouns, short_noun};

/// The maximum number of drawn identifiers of the person. The image shows the number of the others.
pub const PEOPLE_DRAWN_MAX: usize = 24;
/// The maximum number of drawn assets per layer. The most frequent ones are drawn.
pub const ASSETS_DRAWN_MAX: usize = 8;
/// The maximum number of drawn identifiers of other customers.
pub const REFUSED_DRAWN_MAX: usize = 8;
/// The maximum size of an image. It follows from the limits above.
pub const SVG_BYTES_MAX: usize = 256 * 1024;

/// Draws a graph as an SVG image.
pub fn svg(graph: &GraphBody) -> String {
    draw::draw(&layout::layout(&plan::plan(graph, Wording::Exact)))
}

/// Draws the same image for readers who do not know the API: `login 7` instead of `user_id:7`.
/// `reworded` rewrites days and the reasons of refusals, so that they agree with the caller's page.
pub fn plain_svg(graph: &GraphBody, reworded: fn(&str) -> String) -> String {
    draw::draw(&layout::layout(&plan::plan(graph, Wording::Plain(reworded))))
}

#[cfg(test)]
mod tests;
