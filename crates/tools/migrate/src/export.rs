//! Makes the lines of an old export those of today, on their way to a node.
//!
//! ```text
//! old line ─► trust, amendments ─► node ─► facts ─► one line of each address again ─► copies
//! ```
//!
//! - An interaction without the member `format` is old. All other lines pass unchanged.
//! - An old export lacks copies of opt-outs. Only the whole graph knows who needs one, so a line of
//!   each address is sent once more at the end, and asks the node for them.

use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Seek, Write};

use acquaint_api::keys::KeyBody;
use acquaint_api::profiles::{ExportLine, ExportedLine};
use acquaint_api::tracking::Recorded;
use acquaint_profile::Trust;
use serde_json::Value;

use crate::Error;
use crate::amend::{Amendments, SourceTrust, insert};

/// The namespaces under which an opt-out speaks for no address.
const NO_ADDRESSES: [&str; 3] = ["user_id:", "anonymous_id:", "device_id:"];

/// The translation of one file.
pub struct OldExport {
    amendments: Amendments,
    /// None unless the caller has given the keys.
    sources: Option<SourceTrust>,
    /// The end of each interaction that this program exports.
    ending: String,
    /// The anchor of the last line that will be sent again. An export is ordered by anchors.
    last_address: String,
    /// Those lines. None until there is one.
    repeated: Option<BufWriter<File>>,
}

impl OldExport {
    /// Whether a line is of release 25b63bb. Its translation needs the keys of the workspace.
    pub fn needs_keys(line: &str) -> bool {
        old_interaction(line).is_some_and(|old| old.get("trust").is_none())
    }

    /// Begins a file. Without keys, a line that needs them keeps lacking its trust, and the node
    /// rejects it.
    pub fn new(keys: Option<Vec<KeyBody>>) -> Self {
        let trust = |key: KeyBody| {
            (key.id, if key.trust == "server" { Trust::Server } else { Trust::Public })
        };
        Self {
            amendments: Amendments::default(),
            sources: keys.map(|keys| SourceTrust::new(keys.into_iter().map(trust))),
            ending: format!(r#","format":{}}}}}"#, ExportLine::FORMAT),
            last_address: String::new(),
            repeated: None,
        }
    }

    /// Translates a line if it is old. It fails for an unknown source, or with a temporary file.
    pub fn translate(&mut self, line: &mut String) -> io::Result<()> {
        // This spares a new export the parser.
        if line.ends_with(&self.ending) {
            return Ok(());
        }
        let Some(mut old) = old_interaction(line) else { return Ok(()) };
        let lacked_trust = self.add_trust(&mut old).map_err(io::Error::other)?;
        if self.amendments.line(&mut old) || lacked_trust {
            *line = line_of(&old);
        }
        let anchor = old["identifiers"][0].as_str().unwrap_or_default();
        if anchor != self.last_address && !NO_ADDRESSES.iter().any(|one| anchor.starts_with(one)) {
            anchor.clone_into(&mut self.last_address);
            self.repeat(old)?;
        }
        Ok(())
    }

    /// The lines to send after all others, and after the facts. The node has their messages
    /// already.
    pub fn finish(
        &mut self,
    ) -> io::Result<Option<impl Iterator<Item = io::Result<String>> + use<>>> {
        let Some(repeated) = self.repeated.take() else { return Ok(None) };
        let mut file = repeated.into_inner().map_err(io::IntoInnerError::into_error)?;
        file.rewind()?;
        Ok(Some(BufReader::new(file).lines()))
    }

    /// Completes an interaction of release 25b63bb, and returns whether it was one.
    fn add_trust(&self, old: &mut Value) -> Result<bool, Error> {
        let Some(sources) = self.sources.as_ref().filter(|_| old.get("trust").is_none()) else {
            return Ok(false);
        };
        let trust = sources.of(old["source"].as_str().unwrap_or_default())?;
        old["trust"] = trust.as_str().into();
        // That release exported no day of receipt either.
        if let Some(day) = old["time"].as_str().and_then(|time| time.get(..10)).map(Value::from) {
            old["receivedOn"] = day;
        }
        Ok(true)
    }

    fn repeat(&mut self, mut old: Value) -> io::Result<()> {
        let file = match &mut self.repeated {
            Some(file) => file,
            none => none.insert(BufWriter::new(tempfile::tempfile()?)),
        };
        insert(&mut old, "context", Recorded::LACKS_COPIES, true.into());
        writeln!(file, "{}", line_of(&old))
    }
}

/// The object of a line with an old interaction. One that is no JSON is left to the node.
fn old_interaction(line: &str) -> Option<Value> {
    let ExportedLine::Interaction(body) = ExportedLine::of(line.as_bytes())? else { return None };
    let body: Value = serde_json::from_slice(body).ok()?;
    (body.is_object() && body.get("format").is_none()).then_some(body)
}

fn line_of(interaction: &Value) -> String {
    format!(r#"{{"interaction":{interaction}}}"#)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::*;

    fn chat(address: &str) -> Value {
        json!({"messageId": "chat:customer:1", "type": "identify", "channel": "server",
            "time": "2026-05-01T10:00:00.000Z", "identifiers": [address, "vendor_id:chatwoot:1"],
            "source": "chat", "trust": "server"})
    }

    fn translated(export: &mut OldExport, interaction: &Value) -> Value {
        let mut line = line_of(interaction);
        export.translate(&mut line).unwrap();
        serde_json::from_str::<Value>(&line).unwrap()["interaction"].take()
    }

    #[test]
    fn only_an_old_line_is_amended() {
        let mut export = OldExport::new(None);
        let mut new = chat("email:ada@example.com");
        new["format"] = ExportLine::FORMAT.into();
        assert_eq!(translated(&mut export, &new), new);
        for text in [r#"{"interaction":{"#, r#"{"type":"track"}"#, r#"{"profile":{}}"#, ""] {
            let mut line = text.to_owned();
            export.translate(&mut line).unwrap();
            assert_eq!(line, text);
        }
        assert!(export.finish().unwrap().is_none());

        let old = translated(&mut export, &chat("email:ada@example.com"));
        assert_eq!(old["context"], json!({"typedByVisitor": true}));
    }

    #[test]
    fn one_line_of_each_address_asks_for_copies() {
        let mut export = OldExport::new(None);
        for anchor in ["email:a@example.com", "email:a@example.com", "user_id:b", "phone:+1202"] {
            translated(&mut export, &chat(anchor));
        }
        let repeated = export.finish().unwrap().unwrap().map(|line| {
            let line = line.unwrap();
            let message = acquaint_api::tracking::Message::from_export(line.as_bytes());
            let recorded = message.unwrap().unwrap().recorded.unwrap();
            assert!(recorded.lacks_copies);
            recorded.identifiers[0].clone()
        });
        assert_eq!(Vec::from_iter(repeated), ["email:a@example.com", "phone:+1202"]);
    }

    #[test]
    fn a_line_of_the_first_release_gets_the_trust_of_its_key() {
        let key = json!({"id": "web", "name": "web", "kind": "write", "state": "valid",
            "trust": "public", "messagesPerSecond": 0, "secrets": 1});
        let mut export = OldExport::new(Some(vec![serde_json::from_value(key).unwrap()]));
        for (source, trust) in [("web", "public"), ("anonymous", "server")] {
            let old = json!({"time": "2026-05-01T10:00:00.000Z", "source": source});
            assert!(OldExport::needs_keys(&line_of(&old)));
            let new = translated(&mut export, &old);
            assert_eq!([&new["trust"], &new["receivedOn"]], [trust, "2026-05-01"]);
            assert_eq!(translated(&mut OldExport::new(None), &old), old);
        }
        let mut unknown = line_of(&json!({"time": "2026-05-01T10:00:00.000Z", "source": "till"}));
        assert!(export.translate(&mut unknown).unwrap_err().to_string().contains("`till`"));
    }
}
