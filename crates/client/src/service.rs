//! The trait `Service` over HTTP.

use acquaint_api::audit::AuditQuery;
use acquaint_api::operations::bodies::*;
use acquaint_api::{NdjsonStream, Reply, Service};
use futures::TryStreamExt;
use reqwest::Response;

use crate::error::broken_stream;
use crate::{Client, ClientError};

/// Implements methods by those of [`Client`] with the same name.
macro_rules! forward {
    ($(fn $name:ident($($argument:ident: $type:ty),*) -> $response:ty;)*) => {$(
        fn $name<'a>(&'a self, $($argument: $type),*) -> Reply<'a, $response> {
            Box::pin(async move { Ok(Client::$name(self, $($argument),*).await?) })
        }
    )*};
}

/// The same for a plain operation.
macro_rules! forward_declared {
    (
        $(#[$doc:meta])+
        fn $name:ident($($argument:ident: $type:ty,)*) -> $response:ty;
        read [$($at:ident $tagging:ident)?]
        $($rest:tt)*
    ) => {
        fn $name<'a>(
            &'a self,
            $($argument: $type,)*
            $($at: &'a ReadOptions)?
        ) -> Reply<'a, $response> {
            Box::pin(async move { Ok(Client::$name(self, $($argument,)* $($at)?).await?) })
        }
    };
}

impl Service for Client {
    acquaint_api::for_each_operation!(forward_declared);

    forward! {
        fn state(key: &'a str, statement: &'a StatementRequest) -> StatedBody;
        fn consent_purposes(query: &'a ConsentPurposesQuery) -> ConsentPurposesBody;
        fn profile(key: &'a str, query: &'a ProfileQuery) -> ProfileBody;
        fn profile_as_of(key: &'a str, time: &'a str, query: &'a ProfileQuery) -> ProfileBody;
        fn profiles(request: &'a LookupRequest) -> LookupBody;
        fn timeline(key: &'a str, query: &'a TimelineQuery) -> TimelinePage;
        fn trait_history(key: &'a str, name: &'a str, query: &'a TraitHistoryQuery)
            -> TraitHistoryBody;
        fn orders(key: &'a str, query: &'a StoryQuery) -> OrdersPage;
        fn matters(key: &'a str, query: &'a StoryQuery) -> MattersPage;
        fn conversations(key: &'a str, query: &'a StoryQuery) -> ConversationsPage;
        fn graph(key: &'a str, at: &'a ReadOptions) -> GraphBody;
        fn explain(a: &'a str, b: &'a str, at: &'a ReadOptions) -> ExplanationBody;
        fn search(request: &'a SearchRequest, at: &'a ReadOptions) -> SearchBody;
        fn members(name: &'a str, query: &'a MembersQuery, at: &'a ReadOptions) -> MembersBody;
        fn overview(query: &'a MeasureQuery, trends: &'a [&'a str], at: &'a ReadOptions)
            -> Overview;
        fn changes(query: &'a ChangesQuery) -> ChangesBody;
        fn transitions(query: &'a TransitionsQuery, at: &'a ReadOptions) -> TransitionsBody;
        fn doctor() -> DoctorBody;
    }

    fn is_for_one_customer(&self) -> bool {
        self.has_customer_token()
    }

    fn ingest<'a>(&'a self, messages: &'a [&'a str]) -> Reply<'a, Report> {
        Box::pin(async { Ok(self.send(messages.iter().copied()).await?) })
    }

    fn ingest_in_run<'a>(&'a self, run: ImportRun, messages: &'a [&'a str]) -> Reply<'a, Report> {
        Box::pin(async move { Ok(self.send_in_run(run, messages.iter().copied()).await?) })
    }

    fn export<'a>(&'a self, at: &'a ReadOptions) -> Reply<'a, NdjsonStream> {
        stream(Client::export(self, at))
    }

    fn export_subject<'a>(&'a self, key: &'a str, query: SubjectQuery) -> Reply<'a, NdjsonStream> {
        stream(Client::export_subject(self, key, query))
    }

    fn evidence(&self) -> Reply<'_, NdjsonStream> {
        stream(Client::evidence(self))
    }

    fn audit<'a>(&'a self, query: &'a AuditQuery) -> Reply<'a, NdjsonStream> {
        stream(Client::audit(self, query))
    }

    fn health(&self) -> Reply<'_, HealthBody> {
        Box::pin(async { Ok(self.ready().await?) })
    }
}

/// The body of the response to a call, as a stream.
fn stream<'a>(
    call: impl Future<Output = Result<Response, ClientError>> + Send + 'a,
) -> Reply<'a, NdjsonStream> {
    Box::pin(async {
        let lines: NdjsonStream = Box::pin(call.await?.bytes_stream().map_err(broken_stream));
        Ok(lines)
    })
}
