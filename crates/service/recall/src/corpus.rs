//! The documents of one search, as the numbers of their words.

use std::collections::HashMap;
use std::ops::Range;

use foldhash::fast::RandomState;

use crate::words::Splitter;

/// The words of a full corpus: 8 MB.
const WORDS_MAX: usize = 2_000_000;
/// Its different words: about 8 MB.
const VOCABULARY_MAX: usize = 200_000;

/// A document.
pub(crate) struct Document {
    /// Its place in the words of the corpus.
    pub(crate) words: Range<usize>,
    /// The first document that was added of its thread.
    pub(crate) thread: usize,
    /// Its neighbours in the thread.
    pub(crate) earlier: Option<usize>,
    pub(crate) later: Option<usize>,
}

/// A corpus. Documents are added latest first, and numbered from 0.
#[derive(Default)]
pub struct Corpus {
    /// The number of each word. No result depends on the order of this map.
    pub(crate) vocabulary: HashMap<Box<str>, u32, RandomState>,
    /// The occurrences of each word, by its number.
    pub(crate) counts: Vec<u32>,
    pub(crate) words: Vec<u32>,
    pub(crate) documents: Vec<Document>,
    /// The earliest document of each thread so far.
    threads: HashMap<u64, usize, RandomState>,
    splitter: Splitter,
}

impl Corpus {
    /// Adds a text to the current document.
    pub fn add_text(&mut self, text: &str) {
        self.splitter.split(text, &mut |word| {
            let number = self.vocabulary.get(word).copied().unwrap_or_else(|| {
                let number = self.counts.len() as u32;
                self.vocabulary.insert(word.into(), number);
                self.counts.push(0);
                number
            });
            self.counts[number as usize] += 1;
            self.words.push(number);
        });
    }

    /// Ends the current document. Documents with the same `thread` are turns of one conversation.
    pub fn end_document(&mut self, thread: Option<u64>) {
        let number = self.documents.len();
        let later = thread.and_then(|thread| self.threads.insert(thread, number));
        if let Some(later) = later {
            self.documents[later].earlier = Some(number);
        }
        self.documents.push(Document {
            words: self.documents.last().map_or(0, |last| last.words.end)..self.words.len(),
            thread: later.map_or(number, |later| self.documents[later].thread),
            earlier: None,
            later,
        });
    }

    /// Whether it has reached a limit of its memory, so that no document should follow.
    pub fn is_full(&self) -> bool {
        self.words.len() >= WORDS_MAX || self.counts.len() >= VOCABULARY_MAX
    }

    /// The turns after a document, nearest first.
    pub fn turns_after(&self, document: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(self.documents[document].later, |turn| self.documents[*turn].later)
    }

    /// The turns before a document, nearest first.
    pub fn turns_before(&self, document: usize) -> impl Iterator<Item = usize> {
        let earlier = |turn: &usize| self.documents[*turn].earlier;
        std::iter::successors(earlier(&document), earlier)
    }

    pub(crate) fn number_of(&self, word: &str) -> Option<usize> {
        self.vocabulary.get(word).map(|number| *number as usize)
    }
}
