//! The words of an interaction in the form in which they may leave the cluster.

mod secrets;

use acquaint_access::Disclosure;
use acquaint_customer_view::{Attribution, ReadContext, identifiers, is_complete};
use acquaint_error::Error;
use acquaint_profile::Interaction;
use acquaint_profile::reading::Reading;
use acquaint_storage::command::Original;
use acquaint_storage::row::InteractionRow;
use acquaint_storage::{Key, Read};
use acquaint_story::own_words;

pub use secrets::without_contacts;

/// The words of an interaction.
pub(crate) enum Words {
    /// They may be sent, and have no identifiers and no secrets.
    Masked(Original, String),
    /// The purpose or its consent forbids a request.
    Withheld,
    /// The interaction is deleted, revoked or annotated.
    Gone,
}

/// Whether an interaction has words of the customer, and no annotation.
pub(crate) fn needs_annotation(
    context: &ReadContext<'_>,
    interaction: &Interaction,
    source: &str,
) -> bool {
    if interaction.tracked_event().is_none() || interaction.is_annotated_for(source) {
        return false;
    }
    let sent = Reading::of(interaction, &context.workspace.story.aliases);
    own_words(&sent, &sent).is_some()
}

impl Words {
    /// Reads the words at a key for the model of `source`, which has this purpose.
    pub(crate) fn at(
        key: &Key,
        context: &ReadContext<'_>,
        source: &str,
        purpose: Option<&str>,
    ) -> Result<Self, Error> {
        let workspace = context.workspace;
        let disclosure = Disclosure::for_purpose(purpose, workspace)?;
        let row = context.view.get::<InteractionRow>(key)?;
        let Some(InteractionRow { interaction, strand, .. }) = row else { return Ok(Self::Gone) };
        let is_needed = needs_annotation(context, &interaction, source);
        let Some(original) = Original::of(key, &interaction).filter(|_| is_needed) else {
            return Ok(Self::Gone);
        };

        let day = interaction.time.day();
        let customer = match Attribution::default().of(context, original.anchor, strand, day)? {
            Some(id) => context.customer(id)?,
            None => None,
        };
        let has_consent = match &customer {
            _ if !disclosure.needs_consent() => true,
            Some(customer) => {
                let folded = context.fold(customer)?;
                disclosure.has_consent(&folded.profile, is_complete(customer, &folded))
            }
            None => false,
        };
        let disclosed = disclosure
            .of_customer(workspace, [], has_consent)
            .without_identifiers(customer.iter().flat_map(identifiers));
        if !disclosed.shows(&interaction) {
            return Ok(Self::Withheld);
        }

        let aliases = &workspace.story.aliases;
        let sent = Reading::of(&interaction, aliases);
        let shown = disclosed.redacted(&interaction);
        let text = shown.and_then(|shown| own_words(&sent, &Reading::of(&shown, aliases)));
        Ok(text
            .map_or(Self::Withheld, |text| Self::Masked(original, secrets::without_secrets(&text))))
    }
}
