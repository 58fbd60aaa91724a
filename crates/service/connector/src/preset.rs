//! The presets, whose files are a part of the program.

use crate::Error;

/// The protocol and the mapping of one system.
pub(crate) struct Preset {
    pub(crate) name: &'static str,
    pub(crate) protocol: &'static str,
    pub(crate) mapping: &'static str,
}

macro_rules! presets {
    ($($name:literal),*) => {
        &[$(Preset {
            name: $name,
            protocol: include_str!(concat!("../presets/", $name, ".toml")),
            mapping: include_str!(concat!("../presets/", $name, ".jq")),
        }),*]
    };
}

const PRESETS: &[Preset] = presets![
    "chatwoot",
    "elevenlabs",
    "intercom",
    "mail",
    "mailchimp",
    "sendgrid",
    "shopify",
    "stripe",
    "twilio",
    "typeform",
    "whatsapp",
    "zendesk"
];

/// The names of all presets.
pub fn presets() -> Vec<&'static str> {
    PRESETS.iter().map(|preset| preset.name).collect()
}

pub(crate) fn find(name: &str) -> Result<&'static Preset, Error> {
    PRESETS.iter().find(|preset| preset.name == name).ok_or_else(|| {
        Error::Definition(format!("unknown preset `{name}`: expected {}", presets().join(", ")))
    })
}
