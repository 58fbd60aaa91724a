//! The open opt-outs of a story, and their marks on its parts.

use acquaint_profile::Profile;
use acquaint_profile::reading::Role;

use super::request::OptOut;
use crate::{Details, Report, Story};

/// The `id` of the note that says that an employee has reviewed the earlier opt-outs.
const REVIEW_ID: &str = "opt-out";

/// The opt-outs in sorted reports that nobody has reviewed.
pub(crate) fn unreviewed(reports: &[Report]) -> Vec<OptOut> {
    let mut found: Vec<OptOut> = Vec::new();
    for one in reports.iter().filter_map(|report| report.opt_out.as_deref()) {
        // A help desk repeats the subject with each message of a conversation.
        let mut same = found.iter().filter(|known| known.place == one.place);
        if !(one.is_subject && one.place.is_ok() && same.any(|known| known.is_subject)) {
            found.push(one.clone());
        }
    }
    drop_reviewed(&mut found, reports);
    found
}

fn drop_reviewed(opt_outs: &mut Vec<OptOut>, reports: &[Report]) {
    if opt_outs.is_empty() {
        return;
    }
    let reviews = reports.iter().filter(|report| {
        let is_named = report.details.get("id").is_some_and(|id| id == REVIEW_ID);
        report.role == Role::Note && is_named && !report.sender.public
    });
    let reviewed = reviews.map(|report| report.time).max();
    opt_outs.retain(|one| reviewed < Some(one.since));
}

impl Story {
    /// The open opt-outs of the customer with this profile, oldest first.
    pub fn open_opt_outs<'a>(&'a self, profile: &'a Profile) -> impl Iterator<Item = &'a OptOut> {
        self.opt_outs.iter().filter(|one| !one.is_decided(profile))
    }

    /// Keeps only the open opt-outs, and adds their words to the details of their conversations,
    /// matters and events under `name`. `notes` are reports that the story may lack.
    pub fn mark_opt_outs(&mut self, profile: &Profile, notes: &[Report], name: &str) {
        let mut open = std::mem::take(&mut self.opt_outs);
        open.retain(|one| !one.is_decided(profile));
        drop_reviewed(&mut open, notes);
        for one in &open {
            let doubt = if one.sender.public { " (unverified)" } else { "" };
            // The words of a public key replace none of a server.
            if let Some(details) = self.details_of(one)
                && !(one.sender.public && details.contains_key(name))
            {
                details.insert(name.to_owned(), format!("{}{doubt}", one.wording.words));
            }
        }
        self.opt_outs = open;
    }

    fn details_of(&mut self, own: &OptOut) -> Option<&mut Details> {
        if let Some(event) = self.events.iter_mut().find(|one| one.message_id == own.message_id) {
            return Some(&mut event.details);
        }
        let Role::Matter(kind, _) = own.role else {
            let mut same = self.conversations.iter_mut().filter(|one| one.joined_by == own.place);
            return same.find(|one| one.started <= own.time).map(|one| &mut one.details);
        };
        let mut same = self.matters.iter_mut().filter(|one| one.kind == kind);
        let found = same.find(|one| match &own.place {
            Ok(key) => one.key == *key,
            Err(_) => (one.origin.0..=one.updated).contains(&own.time),
        });
        found.map(|one| &mut one.details)
    }
}
