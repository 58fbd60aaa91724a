//! The writer of a mail whose `Reply-To` can be a stranger to its sender.
//!
//! The sender can be an unknown form, and the `Reply-To` its visitor. It can also be a customer who
//! wants the answer sent to her lawyer. Either guess would give one person's words to another, so a
//! reader who cannot ask gives such a mail to neither, unless a name decides.

use serde_json::{Value, json};

use crate::company::parts;
use crate::mail::key;
use crate::message::INBOXES;
use crate::{Company, Mail, Skip};

/// The letters from which a word can be a name.
const NAME_LETTERS_MIN: usize = 3;

impl Mail {
    /// The [messages](Self::messages) for a reader who cannot ask whether the sender is a form.
    pub fn messages_without_asking(&self, company: &Company) -> Result<Vec<Value>, Skip> {
        let mut messages = self.messages(company)?;
        let Some((sender, other)) = self.other_reply_address(company) else { return Ok(messages) };
        let name = self.sender_name.as_deref().unwrap_or_default();
        let is_named = |address: &str| share_word(name, parts(address).0);
        if share_word(parts(sender).0, parts(other).0) || is_named(sender) && is_named(other) {
            // One person has two addresses.
            return Ok(messages);
        }
        for message in &mut messages {
            if is_named(other) {
                message["context"]["traits"]["email"] = json!(other);
                continue;
            }
            let pair = key(&format!("{sender}\n{other}"));
            message["anonymousId"] = json!(format!("mail-{pair:016x}"));
            message["context"] = json!({"channel": "email"});
            // Staff answer by them, and the search of an erasure finds them.
            message["properties"]["sender"] = json!(sender);
            message["properties"]["reply_to"] = json!(other);
        }
        Ok(messages)
    }
}

/// Whether two texts have a word in common that can be a name.
fn share_word(one: &str, other: &str) -> bool {
    let words = |text: &str| {
        let all = text.split(|character: char| !character.is_alphabetic()).map(str::to_lowercase);
        let is_name = |word: &String| {
            word.chars().count() >= NAME_LETTERS_MIN && !INBOXES.contains(&word.as_str())
        };
        Vec::from_iter(all.filter(is_name))
    };
    let known = words(one);
    words(other).iter().any(|word| known.contains(word))
}
