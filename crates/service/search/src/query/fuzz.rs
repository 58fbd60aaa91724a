//! The fuzz target for queries and pasted text.

use acquaint_fuzz::Target;

use super::parser::CLAUSES_MAX;
use super::plain_text::is_word;
use super::{Node, read};

#[test]
fn queries() {
    let corpus = [
        r#"anna* (city:"New York" OR orders:2..5) -nps:>=7"#,
        "Re: where is my 27\" screen :( tel:+49 (0)30 1234\nJörg 王 <j@example.com>",
    ];
    Target::new("queries", corpus, 2_000).test(|input| {
        let read = read(&String::from_utf8_lossy(input), true);
        // Plain text without words would find everybody.
        if let Ok((Node::All(words), Some(_))) = &read {
            assert!((1..=CLAUSES_MAX).contains(&words.len()) && words.iter().all(is_word));
        }
        read.is_ok()
    });
}
