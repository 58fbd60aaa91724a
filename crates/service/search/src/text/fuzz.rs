//! The fuzz target for the addresses and excerpts of what customers write.

use acquaint_fuzz::Target;

use super::address_forms;
use crate::document::TEXTS_MAX;
use crate::{Named, Passages};

#[test]
fn search_texts() {
    let corpus = ["Jörg <mailto:j@eu.x.example>, 王は https://www.x.example:81/a?b=1#c…"];
    Target::new("search_texts", corpus, 500).test(|input| {
        let text = String::from_utf8_lossy(input);
        let forms = address_forms(&text);
        // Control characters separate the terms of the index.
        assert!(forms.iter().all(|(form, _)| !form.is_empty() && !form.contains(char::is_control)));

        let mut texts = vec![Named::new("", ""); TEXTS_MAX];
        texts.push(Named::new("", &*text));
        let passages = Passages::of(texts);
        let mut words = passages.iter().flat_map(|(_, passage)| passage.split([' ', '…']));
        assert!(words.all(|word| text.contains(word)));
        !forms.is_empty()
    });
}
