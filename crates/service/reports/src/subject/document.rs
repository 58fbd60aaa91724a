//! Writes the items of an export as one JSON document, or as a page with the same content.

use acquaint_access::now;
use acquaint_api::profiles::{SubjectFormat, SubjectSummaryBody};
use acquaint_customer_view::unwritten;
use acquaint_profile::Zone;
use serde::Serialize;

use super::others::Others;
use super::page;
use crate::export::chunks::{Chunks, Ended};

/// A member of a [`SubjectBody`](acquaint_api::profiles::SubjectBody).
#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) enum Section {
    Profile,
    Interactions,
    Sources,
    Facts,
    Transitions,
    Accesses,
}

impl Section {
    pub(super) const LISTS: [Self; 5] =
        [Self::Interactions, Self::Sources, Self::Facts, Self::Transitions, Self::Accesses];
}

/// An export that is being written.
pub(super) struct Document<'a, 'c> {
    chunks: &'a mut Chunks<'c>,
    others: &'a Others<'a>,
    format: SubjectFormat,
    zone: Zone,
    section: Section,
    has_items: bool,
}

impl<'a, 'c> Document<'a, 'c> {
    pub(super) fn begin(
        chunks: &'a mut Chunks<'c>,
        others: &'a Others<'a>,
        format: SubjectFormat,
        zone: Zone,
    ) -> Result<Self, Ended> {
        chunks.text(&match format {
            SubjectFormat::Json => format!("{{\"time\":\"{}\"", now()),
            SubjectFormat::Html => page::head(&now().to_string(), &zone).0,
        })?;
        Ok(Self { chunks, others, format, zone, section: Section::Profile, has_items: false })
    }

    pub(super) fn section(&mut self, section: Section) -> Result<(), Ended> {
        self.close()?;
        (self.section, self.has_items) = (section, false);
        let bracket = if section == Section::Profile { "" } else { "[" };
        self.chunks.text(&match self.format {
            SubjectFormat::Json => format!(",\n{}:{bracket}", json(&section)?),
            SubjectFormat::Html => page::heading(section).0,
        })
    }

    pub(super) fn item(&mut self, item: &impl Serialize) -> Result<(), Ended> {
        let item = self.others.removed_from(&json(item)?)?;
        let comma = if std::mem::replace(&mut self.has_items, true) { "," } else { "" };
        self.chunks.text(&match self.format {
            SubjectFormat::Json => format!("{comma}\n{item}"),
            SubjectFormat::Html => {
                page::item(self.section, &item, &self.zone).map_err(unwritten)?.0 + "\n"
            }
        })
    }

    pub(super) fn end(mut self, summary: &SubjectSummaryBody) -> Result<(), Ended> {
        self.close()?;
        self.chunks.text(&match self.format {
            SubjectFormat::Json => format!(",\n\"summary\":{}}}\n", json(summary)?),
            SubjectFormat::Html => page::end(summary).0,
        })
    }

    fn close(&mut self) -> Result<(), Ended> {
        self.chunks.text(match self.format {
            _ if self.section == Section::Profile => "",
            SubjectFormat::Json => "]",
            SubjectFormat::Html if self.has_items => "",
            SubjectFormat::Html => page::NO_ITEMS,
        })
    }
}

fn json(value: &impl Serialize) -> Result<String, Ended> {
    Ok(serde_json::to_string(value).map_err(unwritten)?)
}
