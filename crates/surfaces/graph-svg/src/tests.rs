//! For every graph, the image is well-formed, limited in size and deterministic, and no labels
//! overlap.

#![allow(clippy::unwrap_used)]

use acquaint_api::profiles::{
    GraphBody, GraphNodeBody, LinkBody, OmittedBody, RefusalBody, Share, SinceBody,
};
use quick_xml::Reader;
use quick_xml::events::Event;

use crate::layout::layout;
use crate::plan::plan;
use crate::{
    ASSETS_DRAWN_MAX, PEOPLE_DRAWN_MAX, REFUSED_DRAWN_MAX, SVG_BYTES_MAX, Wording, plain_svg, svg,
};

const NAMESPACES: [(&str, u8); 5] =
    [("user_id", 0), ("email", 0), ("phone", 1), ("device_id", 2), ("anonymous_id", 3)];

fn node(namespace: &str, value: &str, share: Share) -> GraphNodeBody {
    let layer = NAMESPACES.iter().find(|(name, _)| *name == namespace);
    GraphNodeBody {
        key: format!("{namespace}:{value}"),
        namespace: namespace.to_owned(),
        value: value.to_owned(),
        layer: layer.unwrap().1,
        share,
    }
}

fn link(a: &GraphNodeBody, b: &GraphNodeBody, rule: &str, days: u64) -> LinkBody {
    LinkBody {
        a: a.key.clone(),
        b: b.key.clone(),
        rule: rule.to_owned(),
        days,
        first_day: Some("2026-01-31".to_owned()),
        last_day: Some("2026-02-28".to_owned()),
        sources: vec!["web".to_owned()],
        sample_message_ids: vec!["m-1".to_owned()],
        through: None,
        fact: None,
        weakest: false,
        since: SinceBody::default(),
        claimed: false,
    }
}

fn refusal(a: &GraphNodeBody, b: &GraphNodeBody, detail: &str) -> RefusalBody {
    RefusalBody {
        a: a.key.clone(),
        b: b.key.clone(),
        rule: "first_names".to_owned(),
        detail: detail.to_owned(),
        values: None,
        days: 1,
        first_day: None,
        last_day: None,
        sources: Vec::new(),
        sample_message_ids: Vec::new(),
        through: None,
        fact: None,
    }
}

/// A login with a number of mailboxes, phones, devices and browsers. Each mailbox has a refused
/// link.
fn graph(mailboxes: usize, assets: usize, value: &str) -> GraphBody {
    let login = node("user_id", &format!("{value}u"), Share::All);
    let mut graph = GraphBody {
        id: "pf_3e4vrtmk2ax6hgvgu7v6q6ira4".to_owned(),
        nodes: vec![login],
        ..GraphBody::default()
    };
    for number in 0..mailboxes {
        let mailbox = node("email", &format!("{value}{number}"), Share::All);
        // A chain, as deep as it is long.
        let before = graph.nodes.last().unwrap();
        let link = link(before, &mailbox, "seen_together_tier_1", number as u64);
        graph.links.push(link);
        graph.nodes.push(mailbox);
    }
    for (namespace, _) in &NAMESPACES[2..] {
        for number in 0..assets {
            let asset = node(namespace, &format!("{value}{number}"), Share::All);
            let owner = &graph.nodes[number % (mailboxes + 1)];
            graph.links.push(link(&asset, owner, "owned", number as u64));
            graph.nodes.push(asset);
        }
    }
    for number in 0..mailboxes {
        let stranger = node("email", &format!("{value}other{number}"), Share::None);
        let refusal = refusal(&graph.nodes[number], &stranger, value);
        graph.refusals.push(refusal);
        graph.nodes.push(stranger);
    }
    if let Some(link) = graph.links.last_mut() {
        link.weakest = true;
    }
    graph
}

/// Returns the texts of an image. Fails if it is not well-formed, or has elements other than
/// shapes.
fn texts(picture: &str) -> Vec<String> {
    let mut reader = Reader::from_str(picture);
    reader.config_mut().check_end_names = true;
    let (mut texts, mut open) = (Vec::new(), 0);
    loop {
        match reader.read_event().unwrap() {
            Event::Eof => break,
            Event::Start(element) => {
                open += 1;
                drawn_only(&element);
            }
            Event::Empty(element) => drawn_only(&element),
            Event::End(_) => open -= 1,
            Event::Text(text) => texts.push(text.into_inner().into_owned()),
            Event::GeneralRef(_) => {}
            other => panic!("{other:?} is not part of an image"),
        }
    }
    assert_eq!(open, 0);
    texts
}

fn drawn_only(element: &quick_xml::events::BytesStart<'_>) {
    let known = ["svg", "title", "desc", "style", "rect", "path", "g", "text"];
    let name = element.name().into_inner();
    assert!(known.contains(&name), "{name}");
    for attribute in element.attributes() {
        let attribute = attribute.unwrap();
        let name = attribute.key.into_inner();
        assert!(!name.starts_with("on") && !name.contains("href"), "{name}");
    }
}

#[test]
fn a_small_image_has_all_information_as_text() {
    let mut small = graph(1, 1, "x");
    small.pending = true;
    let texts = texts(&svg(&small)).join("\n");
    for expected in [
        "user_id:xu",
        "pf_3e4vrtmk2ax6hgvgu7v6q6ira4 · 5 identifiers · 1 refused link",
        "The person",
        "email · seen together",
        "Phones and cards",
        "browser · owned",
        "the weakest link",
        "Refused links",
        "Identity work on this customer is pending",
    ] {
        assert!(texts.contains(expected), "{expected} is not in\n{texts}");
    }
}

#[test]
fn a_plain_image_has_no_terms_of_the_api() {
    let picture = plain_svg(&graph(2, 2, "x"), |text| format!("[{text}]"));
    let texts = texts(&picture).join("\n");
    for expected in ["\nlogin xu\n", "from [2026-01-31] to [2026-02-28]", "refused, [x]"] {
        assert!(texts.contains(expected), "{expected} is not in\n{texts}");
    }
    for term in ["_id", "email:", "pf_", "tier", "m-1"] {
        assert!(!texts.contains(term), "{term} is in\n{texts}");
    }
}

#[test]
fn omitted_identifiers_are_counted() {
    let mut large = graph(64, 64, "x");
    large.omitted.push(OmittedBody {
        namespace: "anonymous_id".to_owned(),
        layer: 3,
        count: 1_000,
    });
    let texts = texts(&svg(&large));
    let browsers = 64 - ASSETS_DRAWN_MAX + 1_000;
    let expected = format!("and 1,{:03} more browsers", browsers - 1_000);
    assert!(texts.contains(&expected), "{expected}");
    let expected = format!("and {} more email addresses", 65 - PEOPLE_DRAWN_MAX);
    assert!(texts.contains(&expected), "{expected}");
    let expected = format!("{} refused links are not shown.", 64 - REFUSED_DRAWN_MAX);
    assert!(texts.contains(&expected), "{expected}");
}

#[test]
fn any_value_gives_a_valid_image_of_limited_size() {
    let values = [
        "&".repeat(600),
        "<script>alert(1)</script>".to_owned(),
        "]]>\u{0}\u{b}\u{fffe}\u{202e}'\"".to_owned(),
        "😀漢字ש".repeat(80),
        String::new(),
    ];
    for value in values {
        for (mailboxes, assets) in [(0, 0), (1, 1), (3, 60), (64, 64)] {
            let graph = graph(mailboxes, assets, &value);
            let picture = svg(&graph);
            for picture in [&picture, &plain_svg(&graph, str::to_owned)] {
                texts(picture);
                assert!(picture.len() <= SVG_BYTES_MAX, "{} bytes", picture.len());
            }
            assert_eq!(picture, svg(&graph.clone()));
        }
    }
}

#[test]
fn labels_do_not_overlap() {
    for (mailboxes, assets) in [(0, 0), (1, 1), (4, 7), (12, 40), (64, 64)] {
        let graph = graph(mailboxes, assets, "somebody.with.a.long.address@mail.example");
        let scene = layout(&plan(&graph, Wording::Exact));
        for (at, one) in scene.frames.iter().enumerate() {
            assert!(one.x + one.width < scene.width && one.y + one.height < scene.height);
            for other in &scene.frames[at + 1..] {
                let beside = one.x + one.width <= other.x || other.x + other.width <= one.x;
                let below = one.y + one.height <= other.y || other.y + other.height <= one.y;
                assert!(beside || below, "{} on {}", one.title, other.title);
            }
            for label in &scene.labels {
                let beside = label.x < one.x || label.x >= one.x + one.width;
                let apart = label.y <= one.y || label.y - 12 >= one.y + one.height;
                assert!(beside || apart, "{} on {}", label.line.text, one.title);
            }
        }
    }
}

#[test]
fn a_profile_of_browsers_is_drawn() {
    let browsers = ["a", "b", "c"].map(|value| node("anonymous_id", value, Share::All));
    let links = [
        link(&browsers[0], &browsers[1], "seen_together_tier_16", 1),
        link(&browsers[1], &browsers[2], "seen_together_tier_16", 2),
    ];
    let graph =
        GraphBody { nodes: browsers.to_vec(), links: links.to_vec(), ..GraphBody::default() };
    let texts = texts(&svg(&graph));
    assert!(texts.contains(&"Browsers".to_owned()), "{texts:?}");
    assert!(texts.contains(&"browser · seen together · 2 days".to_owned()));
}
