//! The use cases of Acquaint behind one trait.

use std::pin::Pin;

use bytes::Bytes;
use futures::Stream;
use futures::future::BoxFuture;

use crate::ServiceError;
use crate::audit::AuditQuery;
use crate::operations::bodies::*;

/// The future of a call to a [`Service`].
pub type Reply<'a, T> = BoxFuture<'a, Result<T, ServiceError>>;

/// Lines of JSON in chunks of any size. Only a stream that ends without an error is complete.
pub type NdjsonStream = Pin<Box<dyn Stream<Item = Result<Bytes, ServiceError>> + Send>>;

/// Declares the method of a plain operation.
macro_rules! method {
    (
        $(#[$doc:meta])+
        fn $name:ident($($argument:ident: $type:ty,)*) -> $response:ty;
        read [$($at:ident $tagging:ident)?]
        $($rest:tt)*
    ) => {
        $(#[$doc])+
        fn $name<'a>(
            &'a self,
            $($argument: $type,)*
            $($at: &'a ReadOptions)?
        ) -> Reply<'a, $response>;
    };
}

/// The use cases of Acquaint for one caller.
///
/// - There are two implementations: `acquaint_node::NodeService` within the process of a node, and
///   `acquaint_client::Client` over HTTP. A tool that holds a `dyn Service` works with both.
/// - The implementation holds the caller, so no method has a parameter for it: a node service is
///   made for an authenticated caller, and a client sends its token. Both check the scope of every
///   call.
/// - Most methods come from the table of [`operations`](crate::operations).
/// - A `key` is `namespace:value` or a profile id.
pub trait Service: Send + Sync {
    crate::for_each_operation!(method);

    /// Whether the caller has a [token for one customer](crate::keys::customer_tokens).
    fn is_for_one_customer(&self) -> bool;

    /// Stores messages, each the text of one JSON object. The report has their verdicts in the same
    /// order.
    fn ingest<'a>(&'a self, messages: &'a [&'a str]) -> Reply<'a, Report>;

    /// Stores messages as a part of the run of an import, which can be undone.
    fn ingest_in_run<'a>(&'a self, run: ImportRun, messages: &'a [&'a str]) -> Reply<'a, Report>;

    /// Stores a statement about the customer with this key, and about no other. An error stores
    /// nothing.
    fn state<'a>(&'a self, key: &'a str, statement: &'a StatementRequest) -> Reply<'a, StatedBody>;

    /// Returns the consent purposes of the workspace. It fails if the one to check is unknown.
    fn consent_purposes<'a>(
        &'a self,
        query: &'a ConsentPurposesQuery,
    ) -> Reply<'a, ConsentPurposesBody>;

    /// Returns the profile of a customer.
    fn profile<'a>(&'a self, key: &'a str, query: &'a ProfileQuery) -> Reply<'a, ProfileBody>;

    /// Returns the traits, preferences and consents at a time, RFC 3339.
    fn profile_as_of<'a>(
        &'a self,
        key: &'a str,
        time: &'a str,
        query: &'a ProfileQuery,
    ) -> Reply<'a, ProfileBody>;

    /// Returns many profiles. An unknown key does not affect the others.
    fn profiles<'a>(&'a self, request: &'a LookupRequest) -> Reply<'a, LookupBody>;

    /// Returns a page of the interactions of a customer, latest first, or searches them.
    fn timeline<'a>(&'a self, key: &'a str, query: &'a TimelineQuery) -> Reply<'a, TimelinePage>;

    /// Returns the values that a trait has had.
    fn trait_history<'a>(
        &'a self,
        key: &'a str,
        name: &'a str,
        query: &'a TraitHistoryQuery,
    ) -> Reply<'a, TraitHistoryBody>;

    /// Returns a page of the orders of a customer.
    fn orders<'a>(&'a self, key: &'a str, query: &'a StoryQuery) -> Reply<'a, OrdersPage>;

    /// Returns a page of the matters of a customer.
    fn matters<'a>(&'a self, key: &'a str, query: &'a StoryQuery) -> Reply<'a, MattersPage>;

    /// Returns a page of the conversations of a customer.
    fn conversations<'a>(
        &'a self,
        key: &'a str,
        query: &'a StoryQuery,
    ) -> Reply<'a, ConversationsPage>;

    /// Returns the identifiers of a customer with their accepted and refused links.
    fn graph<'a>(&'a self, key: &'a str, at: &'a ReadOptions) -> Reply<'a, GraphBody>;

    /// Explains why two keys belong to the same customer or to different ones.
    fn explain<'a>(
        &'a self,
        a: &'a str,
        b: &'a str,
        at: &'a ReadOptions,
    ) -> Reply<'a, ExplanationBody>;

    /// Finds customers by a query.
    fn search<'a>(
        &'a self,
        request: &'a SearchRequest,
        at: &'a ReadOptions,
    ) -> Reply<'a, SearchBody>;

    /// Returns a page of the members of a segment.
    fn members<'a>(
        &'a self,
        name: &'a str,
        query: &'a MembersQuery,
        at: &'a ReadOptions,
    ) -> Reply<'a, MembersBody>;

    /// Returns the figures of the population of a query, with some measures by its groups.
    fn overview<'a>(
        &'a self,
        query: &'a MeasureQuery,
        trends: &'a [&'a str],
        at: &'a ReadOptions,
    ) -> Reply<'a, Overview>;

    /// Returns a page of the changes of customers.
    fn changes<'a>(&'a self, query: &'a ChangesQuery) -> Reply<'a, ChangesBody>;

    /// Returns a page of the entries into segments and the exits from them.
    fn transitions<'a>(
        &'a self,
        query: &'a TransitionsQuery,
        at: &'a ReadOptions,
    ) -> Reply<'a, TransitionsBody>;

    /// Returns the problems of senders and identifiers that keep customers apart, and the warnings
    /// about the workspace.
    fn doctor(&self) -> Reply<'_, DoctorBody>;

    /// Streams all profiles, interactions and operator facts. Each line is an [`ExportLine`].
    fn export<'a>(&'a self, at: &'a ReadOptions) -> Reply<'a, NdjsonStream>;

    /// Streams all that is held on one person: a [`SubjectBody`], or a page.
    fn export_subject<'a>(&'a self, key: &'a str, query: SubjectQuery) -> Reply<'a, NdjsonStream>;

    /// Streams the identity evidence. Each line is an [`EvidenceLine`].
    fn evidence(&self) -> Reply<'_, NdjsonStream>;

    /// Streams the audit log. Each line is an [`AuditLine`](crate::audit::AuditLine).
    fn audit<'a>(&'a self, query: &'a AuditQuery) -> Reply<'a, NdjsonStream>;

    /// Returns the health of the node.
    fn health(&self) -> Reply<'_, HealthBody>;
}
