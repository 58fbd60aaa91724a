//! The notes of a verdict.

use acquaint_api::tracking::Note;
use acquaint_profile::Flags;

/// The notes that the flags of an interaction keep.
const NOTES: [(Flags, Note); 12] = [
    (Flags::TIME_CLAMPED, Note::TimeClamped),
    (Flags::TIME_DROPPED, Note::TimeDropped),
    (Flags::VALUE_DROPPED, Note::ValueDropped),
    (Flags::FACT_NOT_TAKEN, Note::FactNotTaken),
    (Flags::ID_DERIVED, Note::IdDerived),
    (Flags::ID_REUSED, Note::IdReused),
    (Flags::PLACEHOLDER_DROPPED, Note::PlaceholderDropped),
    (Flags::IDENTITY_UNVERIFIED, Note::IdentityUnverified),
    (Flags::TIME_CORRECTED, Note::TimeCorrected),
    (Flags::TIME_DOUBTFUL, Note::TimeDoubtful),
    (Flags::REVOKED, Note::Revoked),
    (Flags::REDUCED, Note::Reduced),
];

/// The flags of an interaction as the notes of the API.
pub fn notes(flags: Flags) -> Vec<Note> {
    // One note says that an operator has taken back the message, or its opt-outs.
    let is_revoked = flags.contains(Flags::OPT_OUT_REVOKED);
    let flags = if is_revoked { flags | Flags::REVOKED } else { flags };
    NOTES.into_iter().filter(|(flag, _)| flags.contains(*flag)).map(|(_, note)| note).collect()
}

/// The notes of the parser as flags.
pub fn flags(notes: &[Note]) -> Flags {
    let given = NOTES.into_iter().filter(|(_, note)| notes.contains(note));
    given.fold(Flags::NONE, |flags, (flag, _)| flags | flag)
}
