//! The export for a person has all that is held on them, and nothing of the partner.

use acquaint_api::profiles::SubjectBody;
use acquaint_testing::Server;
use serde_json::json;

use super::household::{ADA_KEY, BOB, plant};
use super::{OPTIONS, token};
use crate::agents::track;
use crate::backup::{call, until};
use crate::story_surfaces::{check, output};

fn export(server: &Server, arguments: &str) -> SubjectBody {
    serde_json::from_str(&output(server, &format!("export {arguments}"), 0)).unwrap()
}

async fn interactions(server: &Server) -> usize {
    String::from_utf8(server.export_strong().await).unwrap().matches("{\"interaction\":").count()
}

#[tokio::test]
async fn it_has_what_an_erasure_removes_and_no_text_of_the_partner() {
    let server = Server::start(&OPTIONS).await;
    let texts = plant(&server).await;
    let gift = json!({"type": "track", "userId": "qzadaq1login", "event": "Gift Sent",
        "properties": {"to": "xwbobx1login", "call": 2_055_229_152, "reference": "20260110-4711",
            "text": "From QzAdaqMail@example.com. Ask XwBobxMail@example.com, (205) 522-9152 or x@y.org."}});
    track(&server, &gift).await;
    let ada = format!("{ADA_KEY} --token {}", token(&server, "export,audit:read"));
    until(&server, "a transition", async || !export(&server, &ada).transitions.is_empty()).await;
    for flags in ["", " --html", " --inferred", " --inferred --html"] {
        let file = output(&server, &format!("export {ada}{flags}"), 0);
        for text in &texts {
            let is_inferred = ["qzadaqinferred", "qzadaqmessage18"].contains(&text.as_str());
            let is_expected = !is_inferred || flags.contains("inferred");
            assert_eq!(file.contains(text), is_expected, "{text} with{flags}: {file}");
        }
        for other in [BOB, "522-9152", "2055229152", "1979-11-12", "clerk"] {
            assert!(!file.to_lowercase().contains(other), "{other} with{flags}: {file}");
        }
        assert!(file.contains("From QzAdaqMail@example.com. Ask ***, (*** or ***."), "{file}");
        assert!(file.contains("20260110-4711") && file.contains("family@example.com"));
        assert_eq!(file.contains("<b>"), !flags.contains("html"));
    }
    let (certain, all) = (export(&server, ADA_KEY), export(&server, &format!("{ada} --inferred")));
    assert_eq!((certain.summary.inferred_left_out, certain.summary.omissions.len()), (1, 2));
    assert!(certain.accesses.is_empty() && all.summary.omissions.is_empty());
    assert!(all.accesses.iter().any(|access| access.action == "export_subject"));
    let masked = token(&server, "export,profiles:masked");
    check(
        &server,
        &[
            ("export email:family@example.com", 1, "shared"),
            ("export ada", 1, "namespace"),
            (&format!("export {ADA_KEY} --token {masked}"), 1, "masked"),
            (&format!("export {ADA_KEY} --token token-with-no-right-to-export"), 1, "`export`"),
        ],
    );

    let before = interactions(&server).await;
    output(&server, &format!("erase {ADA_KEY} --yes --wait"), 0);
    assert_eq!(before - interactions(&server).await, all.interactions.len());
    until(&server, "the end of the facts", async || {
        server.get(&format!("/v1/profiles/{ADA_KEY}/export")).await.0 == 404
    })
    .await;
}

#[tokio::test]
async fn it_has_the_messages_of_a_revoked_source() {
    let server = Server::start(&OPTIONS).await;
    for user in ["eve", "max"] {
        let traits = json!({"email": format!("{user}@example.com")});
        track(&server, &json!({"type": "identify", "userId": user, "traits": traits})).await;
    }
    let fact = json!({"kind": "revoke", "source": "server", "author": "a", "reason": "r"});
    call(&server, "POST /v1/facts", fact).await;
    until(&server, "the effect", async || server.get("/v1/profiles/user_id:eve").await.0 == 404)
        .await;
    for (arguments, expected) in [
        ("user_id:eve", (1, 0)),
        ("email:eve@example.com", (0, 1)),
        ("email:eve@example.com --inferred", (1, 0)),
    ] {
        let body = export(&server, arguments);
        assert_eq!((body.interactions.len(), body.summary.inferred_left_out), expected);
    }
    check(&server, &[("export user_id:ida", 3, "unknown")]);
}
