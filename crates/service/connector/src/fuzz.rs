//! Fuzz targets: mappings, bodies, and the headers with signatures.

#![allow(clippy::unwrap_used)]

use acquaint_fuzz::Target;

use crate::mapping::{Budget, Value};
use crate::{Effort, Mapping, Protocol, Request, Verifier, sign};

#[test]
fn mappings() {
    let mut cases = include_str!("mapping/cases.txt").split("\n\n");
    let json = cases.next().unwrap();
    let programs = cases.filter_map(|case| case.lines().next());
    Target::new("mappings", programs, 300).test(|input| {
        let Ok(mapping) = Mapping::parse(&String::from_utf8_lossy(input)) else { return false };
        let budget = Budget::new(Effort::Brief);
        mapping.outputs(Value::parse(json.as_bytes(), &budget).unwrap(), &budget).is_ok()
    });
}

#[test]
fn connector_bodies() {
    let corpus = [
        r#"{"id":820982911946154508,"total":"19.90","lines":[{"price":1.5e3},null,true],"id":-1}"#,
        r#"[123456789012345678901234567890,"\ud83d\ude00 \ud83d \\ \"",1e300]"#,
    ];
    Target::new("connector_bodies", corpus, 2_000).test(|input| {
        let budget = Budget::new(Effort::Full);
        let Ok(value) = Value::parse(input, &budget) else { return false };
        let written = value.write(&budget).unwrap();
        assert_eq!(Value::parse(written.as_bytes(), &budget).unwrap(), value);
        true
    });
}

/// An input has a header on each line.
#[test]
fn signatures() {
    const URL: &str = "https://example.com/hook";
    let presets = ["stripe", "twilio", "zendesk", "intercom"];
    let corpus = presets.map(|preset| {
        let headers = sign(preset, "secret", URL, b"a=1", 1_000).unwrap();
        let lines = headers.into_iter().map(|(name, value)| format!("{name}:{value}\n"));
        lines.collect::<String>() + "content-type:application/json\nuser-agent:sender/1.0"
    });
    let verifiers = presets.map(|preset| {
        let protocol = Protocol::new(Some(preset), &toml::Table::new()).unwrap();
        Verifier::new(&protocol, &["secret"], Some(URL), None).unwrap()
    });
    Target::new("signatures", corpus, 2_000).test(|input| {
        let text = String::from_utf8_lossy(input);
        let accepts = |body: &[u8]| {
            let headers = text.lines().filter_map(|line| line.split_once(':'));
            let headers = headers.map(|(name, value)| (name.into(), value.into())).collect();
            let request = Request { headers, body: body.into(), ..Request::default() };
            verifiers.iter().any(|verifier| verifier.verify(&request, 1_000).is_ok())
        };
        assert!(!accepts(input), "nobody has signed this body");
        accepts(b"a=1")
    });
}
