//! An interaction as an entry of a timeline.

use acquaint_api::profiles::InteractionBody;
use maud::{Markup, html};

use super::text::{identifier, minute, spaced, text, value};

/// The properties that summarize an interaction, in the order in which they are read.
const SUMMARY: [&str; 10] = [
    "name", "revenue", "total", "currency", "survey", "score", "topic", "value", "purpose",
    "granted",
];
/// The properties with words of the customer or of an employee.
const QUOTED: [&str; 3] = ["text", "note", "comment"];

/// One line that opens to everything in the interaction.
pub(crate) fn interaction(one: &InteractionBody) -> Markup {
    let present = |name: &&str| one.properties.get(*name);
    let members = one.properties.iter().chain(&one.traits).chain(&one.context);
    html! {
        li { details {
            summary {
                (minute(&one.time))
                span.badge { (text(&one.channel)) }
                span.what {
                    strong { (text(one.event.as_ref().unwrap_or(&one.kind))) }
                    span.quiet {
                        @for part in SUMMARY.iter().filter_map(present) { " " (value(part)) }
                    }
                    @for words in QUOTED.iter().filter_map(present) { q { (value(words)) } }
                }
            }
            dl {
                @for (name, member) in members {
                    dt { (text(name)) } dd { (value(member)) }
                }
            }
            // A list of its own, so that no property can pose as the source.
            dl {
                dt { "Identifiers" } dd { @for key in &one.identifiers { (identifier(key)) " " } }
                dt { "Source" } dd { (text(&one.source)) " (" (one.trust) ")" }
                dt { "Message id" } dd { (text(&one.message_id)) }
                @for note in &one.notes { dt { "Note" } dd { (spaced(note.as_str())) } }
            }
        } }
    }
}
