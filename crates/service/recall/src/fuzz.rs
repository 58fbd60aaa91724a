//! The fuzz target for questions and texts.

use acquaint_fuzz::Target;

use crate::words::words;
use crate::{Corpus, Ranking};

#[test]
fn questions() {
    let corpus =
        ["My Wi-Fi broke. Why?", "Größe İki ǅ x\u{301}", "ｹﾄﾙが壊れた。น้ำ", "чайник ΟΔΌΣ A-17"];
    Target::new("questions", corpus.map(|text| text.as_bytes().to_vec()), 1_000).test(|input| {
        let text = String::from_utf8_lossy(input);
        let mut corpus = Corpus::default();
        corpus.add_text(&text);
        corpus.end_document(None);
        let ranking = Ranking::new(&corpus, &text);
        assert!(text.contains(ranking.excerpt(&text, 12).trim_matches(['…', ' '])));
        let has_words = !words(&text).is_empty();
        assert_eq!(ranking.hits().len(), usize::from(has_words), "a text finds itself");
        has_words
    });
}
