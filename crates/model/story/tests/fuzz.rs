//! The fuzz target for texts, with the right reading of its corpus.

use acquaint_fuzz::Target;
use acquaint_story::readable;

const TEXTS: [(&str, &str); 10] = [
    ("<p>It&#39;s <b>bro</b>ken</p><p>Ann&nbsp;Roe</p>", "It's broken Ann Roe"),
    ("<head><style>p {}</style></head>No<br/>lid<blockquote>Hello</blockquote>", "No lid"),
    ("Still broken\r\n\r\nOn 3 May, Lou <lou@example.com> wrote:\r\n> Try it", "Still broken"),
    ("> Which size?\nM\n> Colour?\nRed", "M Red"),
    ("Danke\nAm 3.5. schrieb Lou:\nGuten Tag", "Danke"),
    ("Hi\nOn Monday you wrote:\nsoon", "Hi On Monday you wrote: soon"),
    ("> only a quote", "> only a quote"),
    ("size <m> if 3 < 4 & R&D; &amp;", "size <m> if 3 < 4 & R&D; &"),
    ("<p>ask <lou@example.com> if 1 < 2</p>", "ask <lou@example.com> if 1 < 2"),
    ("<script>alert(1)</script>", "<script>alert(1)</script>"),
];

#[test]
fn texts() {
    for (text, expected) in TEXTS {
        assert_eq!(readable(text), expected);
    }
    let corpus = TEXTS.map(|(text, _)| text.as_bytes().to_vec());
    Target::new("texts", corpus, 20_000).test(|input| {
        let text = String::from_utf8_lossy(input);
        let read = readable(&text);
        assert!(read.len() <= text.len() && !read.contains('\n'), "{read:?}");
        !read.is_empty()
    });
}
