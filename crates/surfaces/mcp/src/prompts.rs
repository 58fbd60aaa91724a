//! Prompts that a person can choose in a client.

use rmcp::ErrorData;
use rmcp::model::{GetPromptResult, Prompt, PromptArgument, PromptMessage, Role};

/// The name, the description and the text of each prompt.
const PROMPTS: [(&str, &str, &str); 2] = [
    (
        "hand_over",
        "Continue a conversation that another agent began",
        "You take over this customer from another agent. Continue where the last contact ended. Do \
         not ask for anything that is already known.",
    ),
    (
        "greeting",
        "Greet a customer who has just come back",
        "Write a short greeting for this customer. Mention an open matter, if there is one. Respect \
         everything under \"avoid\".",
    ),
];

/// The prompts. With a token for one customer, they have no argument.
pub(crate) fn all(is_for_one_customer: bool) -> Vec<Prompt> {
    let customer = || {
        let argument = PromptArgument::new("customer");
        argument
            .with_description("Any identifier, such as email:ada@example.com")
            .with_required(true)
    };
    let prompt = |(name, description, _): (&str, &str, &str)| {
        Prompt::new(name, Some(description), (!is_for_one_customer).then(|| vec![customer()]))
    };
    PROMPTS.into_iter().map(prompt).collect()
}

pub(crate) fn get(name: &str, card: &str) -> Result<GetPromptResult, ErrorData> {
    let known = PROMPTS.iter().find(|(known, ..)| *known == name);
    let (_, _, text) = known.ok_or_else(|| {
        let names = PROMPTS.map(|(name, ..)| name).join(", ");
        ErrorData::invalid_params(format!("unknown prompt `{name}`: expected {names}"), None)
    })?;
    let message = PromptMessage::new_text(Role::User, format!("{text}\n\n{card}"));
    Ok(GetPromptResult::new(vec![message]))
}
