//! One possible opt-out, and the decisions that settle it.

use acquaint_profile::reading::{OptOuts, Role, plain_name};
use acquaint_profile::rollup::{Consent, Sender};
use acquaint_profile::{
    Channel, MARKETING, MessageId, Profile, Timestamp, builtin_purpose, same_purpose,
};
use serde::{Deserialize, Serialize};

use super::vocabulary::{EMAIL, Media, PHONE, SMS, WHATSAPP};
use super::wording::{Certainty, Wording};

/// The built-in purpose of each medium.
const STANDARD_PURPOSES: [(Media, &str); 4] = [
    (EMAIL, "email_marketing"),
    (SMS, "sms_marketing"),
    (WHATSAPP, "whatsapp_marketing"),
    (PHONE, "phone_marketing"),
];

/// A possible opt-out.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct OptOut {
    /// The time of the message.
    pub time: Timestamp,
    /// The wording.
    pub wording: Wording,
    /// The channel.
    pub channel: Channel,
    /// The sender.
    pub sender: Sender,
    /// The time to compare with that of a decision, which is never later than its receipt.
    pub(crate) since: Timestamp,
    pub(crate) role: Role,
    pub(crate) message_id: MessageId,
    /// The id of its matter or conversation, or without one the channel as it was sent.
    pub(crate) place: Result<String, Channel>,
    pub(crate) is_subject: bool,
}

impl OptOut {
    /// The purposes whose opt-outs do what it asks for: the standard one of each of its media, and
    /// the customer's further grants for these media.
    pub fn purposes<'a>(&self, profile: &'a Profile, lists: &OptOuts) -> Vec<&'a str> {
        let asked = self.wording.media;
        if asked == 0 {
            return vec![MARKETING];
        }
        let standard = STANDARD_PURPOSES.into_iter().filter(|(medium, _)| asked & medium != 0);
        let mut purposes = Vec::from_iter(standard.map(|(_, purpose)| purpose));
        for held in profile.consents().filter(|held| held.entry.value != Consent::Refused) {
            let mut of_lists = lists.lists.values().chain([&lists.purpose]);
            let is_list = of_lists.any(|list| same_purpose(list, held.subject));
            let media = if is_list { EMAIL } else { media_of_purpose(held.subject, false) };
            if media & asked != 0 && !purposes.contains(&held.subject) {
                purposes.push(held.subject);
            }
        }
        purposes
    }

    /// Whether the customer's consents have later decisions on all that it asks for.
    pub(super) fn is_decided(&self, profile: &Profile) -> bool {
        let mut decided = 0;
        for (key, entry) in &profile.rollup.consents.entries {
            // A connector refuses at the time of the message. That settles a keyword, but a
            // sentence can ask for more, and the sender of the texts has not blocked the number.
            let is_later = entry.time > self.since
                || entry.time == self.since && self.wording.certainty == Certainty::Keyword;
            if is_later && !key.public && !matches!(entry.value, Consent::Doubtful(_)) {
                decided |= media_of_purpose(&key.subject, entry.value == Consent::Refused);
            }
        }
        decided != 0 && self.wording.media & !decided == 0
    }
}

/// The media that a decision on a purpose is about. Most purposes, such as `call_recording`, are
/// about none.
fn media_of_purpose(purpose: &str, is_refusal: bool) -> Media {
    let (mut media, mut is_marketing) = (0, false);
    for word in plain_name(builtin_purpose(purpose).unwrap_or(purpose)).split('_') {
        match word {
            "sms" | "text" | "texts" => media |= SMS,
            "whatsapp" => media |= WHATSAPP,
            "email" | "emails" | "mail" | "newsletter" | "newsletters" => media |= EMAIL,
            "phone" | "call" | "calls" | "telemarketing" => media |= PHONE,
            "marketing" => is_marketing = true,
            "promotions" | "promotional" | "offers" | "advertising" | "messages" | "direct" => {}
            _ => return 0,
        }
    }
    // A cookie banner grants `marketing` too, so only its refusal is about all media.
    if media == 0 && is_marketing && is_refusal { Media::MAX } else { media }
}
