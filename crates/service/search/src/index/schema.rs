//! The fields of the index.

use tantivy::schema::{
    FAST, Field, IndexRecordOption, STORED, SchemaBuilder, TextFieldIndexing, TextOptions,
};
use tantivy::{Index, TantivyDocument, Term};

use super::Profile;
use super::terms::{DocumentTerms, Terms};
use super::tokenizer::{NAME, TermsTokenizer};
use crate::{Error, Measure, ProfileDocument};

/// The version of the documents in an index. Change it with the terms, the columns or the text
/// functions: every node then builds a new index.
pub(super) const VERSION: u32 = 10;

/// The name of the column that orders profiles with equal scores.
const TIE: &str = "tie";
/// The name of the column with the digest of each document.
pub(super) const DIGEST: &str = "digest";

/// The fields of the index.
#[derive(Clone, Debug)]
pub(crate) struct Schema {
    /// Terms with positions.
    pub(crate) words: Field,
    /// All other terms.
    pub(crate) keys: Field,
    /// The document as JSON.
    document: Field,
    /// A part of the profile id.
    tie: Field,
    /// A hash of everything in the document except its measures.
    digest: Field,
    measures: [Field; Measure::ALL.len()],
    schema: tantivy::schema::Schema,
}

impl Schema {
    pub(super) fn new() -> Self {
        let mut builder = SchemaBuilder::default();
        let terms = |option| {
            let indexing = TextFieldIndexing::default();
            let indexing = indexing.set_tokenizer(NAME).set_fieldnorms(false);
            TextOptions::default().set_indexing_options(indexing.set_index_option(option))
        };
        let words = terms(IndexRecordOption::WithFreqsAndPositions);
        let words = builder.add_text_field("words", words);
        let keys = builder.add_text_field("keys", terms(IndexRecordOption::Basic));
        let document = builder.add_bytes_field("document", STORED);
        let tie = builder.add_u64_field(TIE, FAST);
        let digest = builder.add_u64_field(DIGEST, FAST);
        let measures = Measure::ALL.map(|measure| builder.add_i64_field(measure.as_str(), FAST));
        Self { words, keys, document, tie, digest, measures, schema: builder.build() }
    }

    /// The schema for tantivy.
    pub(super) fn tantivy(&self) -> tantivy::schema::Schema {
        self.schema.clone()
    }

    /// Registers the tokenizer. Tantivy does not store it.
    pub(super) fn register(&self, index: &Index) {
        index.tokenizers().register(NAME, TermsTokenizer::default());
    }

    /// The name of the column that orders profiles with equal scores.
    pub(crate) fn tie_column(&self) -> &'static str {
        TIE
    }

    /// The term by which the document of a profile is found and deleted.
    pub(super) fn profile(&self, (workspace, id): Profile) -> Term {
        Term::from_field_text(self.keys, &Terms(workspace).profile(id))
    }

    /// A document within its limits, in the form of tantivy.
    pub(super) fn document(
        &self,
        document: &ProfileDocument,
        digest: u64,
    ) -> Result<TantivyDocument, Error> {
        let terms = DocumentTerms::of(document);
        let mut row = TantivyDocument::new();
        row.add_text(self.words, terms.words);
        row.add_text(self.keys, terms.keys);
        let [a, b, c, d, e, f, g, h, ..] = document.id.0.0;
        row.add_u64(self.tie, u64::from_be_bytes([a, b, c, d, e, f, g, h]));
        row.add_u64(self.digest, digest);
        for measure in Measure::ALL {
            if let Some(value) = document.measure(measure) {
                row.add_i64(self.measures[measure as usize], value);
            }
        }
        row.add_bytes(self.document, &serde_json::to_vec(document).map_err(Error::Document)?);
        Ok(row)
    }

    /// The document in a row of the index.
    pub(super) fn read(&self, row: &TantivyDocument) -> Result<ProfileDocument, Error> {
        use tantivy::schema::Value;
        let bytes = row.get_first(self.document).and_then(|value| value.as_bytes());
        serde_json::from_slice(bytes.unwrap_or_default()).map_err(Error::Document)
    }
}
