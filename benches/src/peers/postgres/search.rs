//! A search with the means of PostgreSQL: full text, and trigrams for typing errors.
//!
//! - A customer matches if all words begin words of the text, or if each is similar to a part of
//!   it.
//! - The rank is the sum of the full-text rank and of the mean similarity of the words.

use std::collections::BTreeMap;

use tokio_postgres::Statement;
use tokio_postgres::types::ToSql;

use super::{Connection, Postgres, said};
use crate::peers::PeerError;

const TABLE: &str = "
CREATE EXTENSION IF NOT EXISTS pg_trgm;
CREATE EXTENSION IF NOT EXISTS unaccent;
CREATE TABLE customers (id text PRIMARY KEY, content text NOT NULL, words tsvector NOT NULL);
";
const INSERT: &str = "
INSERT INTO customers
SELECT id, lower(unaccent(content)), to_tsvector('simple', unaccent(content))
FROM unnest($1::text[], $2::text[]) AS row (id, content)";
const INDEXES: &str = "
CREATE INDEX ON customers USING gin (words);
CREATE INDEX ON customers USING gin (content gin_trgm_ops);
ANALYZE customers;
SET pg_trgm.word_similarity_threshold = 0.5;
";
const MAINTENANCE: &str = include_str!("search.sql");
/// Rows of one insertion.
const BATCH: usize = 10_000;
/// The number of results, as of a page of ours.
const LIMIT: usize = 20;

/// A table of customers with its indexes.
#[derive(Debug)]
pub struct PostgresSearch {
    connection: Connection,
    /// The statements by the number of words.
    statements: BTreeMap<usize, Statement>,
}

impl Postgres {
    /// Builds the table from the stored profiles. Every later batch keeps it current.
    ///
    /// # Errors
    /// The server refuses, for example because its extensions are not installed.
    pub async fn maintain_search(&self) -> Result<PostgresSearch, PeerError> {
        let connection = Connection::open(self.address).await?;
        for statements in [TABLE, MAINTENANCE, INDEXES] {
            connection.client.batch_execute(statements).await.map_err(said("build the search"))?;
        }
        Ok(PostgresSearch { connection, statements: BTreeMap::new() })
    }

    /// Builds a table from pairs of an id and all texts of a customer.
    ///
    /// # Errors
    /// The server refuses, for example because its extensions are not installed.
    pub async fn search(&self, rows: Vec<(String, String)>) -> Result<PostgresSearch, PeerError> {
        let connection = Connection::open(self.address).await?;
        let failed = said("build the search");
        connection.client.batch_execute(TABLE).await.map_err(&failed)?;
        for rows in rows.chunks(BATCH) {
            let (ids, contents): (Vec<&str>, Vec<&str>) =
                rows.iter().map(|(id, content)| (id.as_str(), content.as_str())).unzip();
            connection.client.execute(INSERT, &[&ids, &contents]).await.map_err(&failed)?;
        }
        connection.client.batch_execute(INDEXES).await.map_err(&failed)?;
        Ok(PostgresSearch { connection, statements: BTreeMap::new() })
    }
}

impl PostgresSearch {
    /// The ids of the best customers.
    ///
    /// # Errors
    /// The server refuses.
    pub async fn find(&mut self, query: &str) -> Result<Vec<String>, PeerError> {
        let failed = said("search");
        let letters = |letter: char| !letter.is_alphanumeric();
        let words: Vec<String> =
            query.split(letters).filter(|word| !word.is_empty()).map(str::to_lowercase).collect();
        let statement = match self.statements.get(&words.len()) {
            Some(statement) => statement.clone(),
            None => {
                let prepared = self.connection.client.prepare(&statement(words.len())).await;
                let prepared = prepared.map_err(&failed)?;
                self.statements.insert(words.len(), prepared.clone());
                prepared
            }
        };
        let beginnings: Vec<String> = words.iter().map(|word| format!("{word}:*")).collect();
        let beginnings = beginnings.join(" & ");
        let mut parameters: Vec<&(dyn ToSql + Sync)> = vec![&beginnings];
        parameters.extend(words.iter().map(|word| word as &(dyn ToSql + Sync)));
        let rows = self.connection.client.query(&statement, &parameters).await.map_err(&failed)?;
        rows.iter().map(|row| row.try_get(0).map_err(&failed)).collect()
    }
}

/// The statement for a number of words.
fn statement(words: usize) -> String {
    let each = |form: fn(usize) -> String, joint: &str| {
        (2..words + 2).map(form).collect::<Vec<_>>().join(joint)
    };
    let similar = each(|word| format!("content %> unaccent(${word}::text)"), " AND ");
    let similarity =
        each(|word| format!("word_similarity(unaccent(${word}::text), content)"), " + ");
    format!(
        "SELECT id FROM customers, to_tsquery('simple', unaccent($1::text)) AS asked
         WHERE words @@ asked OR ({similar})
         ORDER BY ts_rank(words, asked) + ({similarity}) / {words} DESC, id LIMIT {LIMIT}"
    )
}
