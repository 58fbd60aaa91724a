//! The exceptions of an erasure, as sentences of its preview and receipt. They name no identifier.

use std::collections::BTreeMap;

use acquaint_api::limits::ERASURE_MESSAGES_MAX;
use acquaint_error::Error;
use acquaint_profile::{Namespaces, WorkspaceId};
use acquaint_storage::View;
use acquaint_storage::command::AnnotatorRow;
use acquaint_storage::row::{ErasurePlan, ErasureSurvey, KeptIdentifier};

const HASHES: &str = "Keyed hashes of the identifiers and hashes of the message ids are kept, to reject replays. Audit records keep these hashes and their times.";
const COPIES: &str = "Copies outside the cluster and its backup are not reached: exports, rejects of imports, receivers of webhooks, and copies or earlier versions of backups.";
const MODEL: &str = "The workspace sends or has sent texts of customers to a language model. Copies that its endpoint has kept are not reached.";
const BLOCKS: &str = "Disk blocks that the file system has freed are not overwritten.";
const FORGOTTEN: &str = "Unless its identifier is suppressed, a later message begins a new profile. So does a repeated message that has neither an id nor a time.";
const SHARED: &str = "Identifiers that other customers use too are kept, with the interactions that identity does not attribute to the person. So are those that only revoked evidence links to the person, unless the erasure has marked them.";
const OF_OPERATORS: &str = "Texts that operators wrote are not searched: facts about other customers, blocked values in identity rules, and conditions of segments.";
const SEARCHED: &str = "The properties and texts of other messages are searched only for the email addresses and phone numbers that the request names or a server has sent. Names, postal addresses and logins in them are not found. A phone number is found only in a member with `phone`, `mobile` or `tel` in its name.";
const OPT_OUTS: &str = "Keyed hashes of refused purposes are kept, if there are any, so that a grant of unknown age does not lift a refusal.";
const LAGGING: &str = "A node that is cut off shows the person for up to a minute, and later only to reads that accept older data. A search index that is far behind counts the person until it has caught up.";

const UNCOUNTED_TEXTS: &str = "This preview does not count the messages that have the person only among their properties or in a text. The erasure removes those of a guest, and takes the address out of the others.";
const UNCOUNTED_REVOKED: &str = "This preview has read only a part of the revoked messages. The erasure reads all, and its receipt counts them.";

/// The exceptions of a plan. `forgets` is whether one of its tombstones is no suppression.
pub(super) fn of_plan(plan: &ErasurePlan, forgets: bool, namespaces: &Namespaces) -> Vec<String> {
    let general = [HASHES, COPIES, OF_OPERATORS, BLOCKS].into_iter();
    let general =
        general.chain(forgets.then_some(FORGOTTEN)).chain((plan.shared > 0).then_some(SHARED));
    general.map(str::to_owned).chain(of_survey(&plan.survey, namespaces)).collect()
}

/// The exception of a workspace in which annotation has been on.
pub(super) fn of_model(workspace: WorkspaceId, view: &View<'_>) -> Result<Option<String>, Error> {
    Ok(AnnotatorRow::read(workspace, view)?.report.map(|_| MODEL.to_owned()))
}

/// The omissions in the counts of a preview.
pub(super) fn of_preview(lacks_revoked: bool) -> impl Iterator<Item = String> {
    let revoked = lacks_revoked.then_some(UNCOUNTED_REVOKED);
    [UNCOUNTED_TEXTS].into_iter().chain(revoked).map(str::to_owned)
}

fn of_survey(survey: &ErasureSurvey, namespaces: &Namespaces) -> Vec<String> {
    let mut sentences = Vec::new();
    if let Some(kept) = counted(survey.kept.values(), namespaces) {
        sentences.push(format!("Identifiers in the messages of the person that stay: {kept}. So do the other messages that have them, such as an order as a guest with a name and an address."));
    }
    if let Some(kept) = counted(survey.kept.values().filter(|one| one.has_fact), namespaces) {
        sentences.push(format!("Identifiers that stay in operator facts, such as a block, with the reasons of these: {kept}."));
    }
    if let mentions @ 1.. = survey.mentions {
        sentences.push(format!("Messages of other or unknown customers that name the person: {mentions}. They lose the identifier, and keep their other values, such as a name or a postal address."));
    }
    sentences.push(SEARCHED.to_owned());
    if survey.lacks_messages {
        sentences.push(format!("The ledger has the hashes of the latest {ERASURE_MESSAGES_MAX} messages. After a restore to a time before the others, a replay of these is rejected only by their times."));
    }
    sentences.extend([OPT_OUTS, LAGGING].map(str::to_owned));
    sentences
}

/// The numbers by namespace, such as `1 email, 2 phone`. `None` without identifiers.
fn counted<'a>(
    kept: impl Iterator<Item = &'a KeptIdentifier>,
    namespaces: &Namespaces,
) -> Option<String> {
    let mut counts = BTreeMap::<u8, u64>::new();
    kept.for_each(|one| *counts.entry(one.rank).or_default() += 1);
    let counts = Vec::from_iter(counts.into_iter().filter_map(|(rank, count)| {
        Some(format!("{count} {}", namespaces.iter().nth(rank.into())?.name))
    }));
    (!counts.is_empty()).then(|| counts.join(", "))
}
