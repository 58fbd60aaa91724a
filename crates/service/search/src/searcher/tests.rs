//! The index finds the same customers with the same scores as a plan that judges each profile.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;

use acquaint_profile::{IdentifierId, ProfileId};

use super::*;
use crate::{Named, Options, Reference, SearchIndex, Update};

const WORKSPACE: WorkspaceId = WorkspaceId(3);
const NOW: i64 = 1_790_000_000_000;

const NAMES: [&str; 12] = [
    "Anna Vogt",
    "Anna-Lena Vogt",
    "Hannah Voigt",
    "Bob Miller",
    "Robert Müller",
    "Иван Петров",
    "Ivan Petrow",
    "王伟",
    "Wang Wei",
    "Ann Lee",
    "Anna Lena Berg",
    "O'Neil",
];
const CITIES: [&str; 5] = ["Berlin", "New York", "York", "Bern", "Berlingen"];
const TEXTS: [&str; 4] = [
    "my lamp is broken",
    "the broken lamp: example.com/lamp",
    "Anna called about the lamp, annavogt@example.com",
    "lamp 4711 refund",
];
const QUERIES: [&str; 62] = [
    "example.com",
    "https://www.example.com/lamp",
    "lamp annavogt@example.com",
    "text:example.com",
    "WS-1007",
    "ws 1007",
    "1007",
    "order:\"WS-1007\"",
    "annavogt",
    "rob mill",
    "nps:<4",
    "nps:3 anna",
    "open:any -overdue:ticket",
    "Re: (lamp",
    "where is my order WS-1007, asks Bob Miller",
    "where is my",
    "",
    "anna",
    "anna ",
    "an",
    "anna vogt",
    "vogt anna ",
    "hanna voigt",
    "anan vgot",
    "annalena",
    "anna lena",
    "bob",
    "robert miller",
    "muller",
    "mueller",
    "petrov",
    "иван",
    "ivan петров",
    "wang",
    "王",
    "wangwei",
    "\"broken lamp\"",
    "\"lamp\"",
    "broken lamp refund anna",
    "city:berlin",
    "city:ber",
    "city:\"new york\"",
    "berlin -anna",
    "anna OR bob",
    "(anna OR bob) berlin",
    "orders:>2",
    "-orders:0",
    "anna -orders:1..3",
    "bob OR -last_seen:2026",
    "orders:<0",
    "orders:>99999999999999999999",
    "revenue:>-99999999999999999999",
    "revenue:1..3 anna",
    "last_seen:2026",
    "floor:>=3",
    "floor:<3 anna",
    "0151 2345",
    "2345",
    "151234567",
    "anna.vogt@example",
    "event:order",
    "oneil york",
];

/// A profile whose values depend on its number in many combinations.
fn document(number: usize) -> ProfileDocument {
    let mut id = [0; 16];
    id[7] = number as u8;
    let mut document = ProfileDocument::new(WORKSPACE, ProfileId(IdentifierId(id)));
    document.names.push(NAMES[number % NAMES.len()].to_owned());
    if number.is_multiple_of(5) {
        document.names.push(NAMES[(number + 3) % NAMES.len()].to_owned());
    }
    let user = crate::text::compact(&document.names[0]);
    document.identifiers.push(Named::new("email", format!("{user}@example.com")));
    document.identifiers.push(Named::new("phone", format!("+4915123456{:02}", number % 70)));
    document.traits.push(Named::new("address.city", CITIES[number % CITIES.len()]));
    document.traits.push(Named::new("floor", (number % 6).to_string()));
    document.texts.push(Named::new("Chat Message", TEXTS[number % TEXTS.len()]));
    let order = Named::new("track:Order Completed", format!("WS-{}", 1_000 + number % 40));
    document.references.push(Reference { kind: "order".to_owned(), number: order });
    document.scores.push(Named::new("nps", (number % 11).to_string()));
    document.open.extend(
        ["2026-01-01", "2099-01-01", "none"].get(number % 7).map(|due| Named::new("ticket", *due)),
    );
    document.events.push("Order Completed".to_owned());
    document.last_seen = Some(Timestamp(NOW - (number as i64 % 9) * 40 * 86_400_000));
    document.orders = number as u64 % 5;
    document.revenue = (number as i64 % 4) * 1_000_000;
    document
}

/// Whether the measures of a profile arrive after its document.
fn is_amended(document: &ProfileDocument) -> bool {
    document.id.0.0[7] % 7 > 3
}

/// Some of the fields, for a caller who does not see everything.
fn restricted() -> Visibility {
    let sees = |field: Field<'_>| !matches!(field, Field::Name | Field::Trait("floor"));
    Visibility::new(sees, [Measure::Orders])
}

/// An empty index whose build has begun.
fn begin_index(directory: &tempfile::TempDir) -> SearchIndex {
    let index = SearchIndex::open(Options {
        directory: directory.path().to_owned(),
        memory_bytes_max: 32_000_000,
        threads: 1,
        search_threads: 1,
    });
    let index = index.unwrap();
    index.begin_build(Vec::new()).unwrap();
    index
}

#[test]
fn the_index_agrees_with_every_single_profile() {
    let directory = tempfile::tempdir().unwrap();
    let index = begin_index(&directory);
    let documents: Vec<ProfileDocument> = (0..120).map(document).collect();
    // Several segments.
    for documents in documents.chunks(50) {
        let mut documents = documents.to_vec();
        for outdated in documents.iter_mut().filter(|one| is_amended(one)) {
            (outdated.last_seen, outdated.orders, outdated.revenue) = (None, 3, 2_000_000);
        }
        index.update_build(Update { documents, ..Update::default() }).unwrap();
    }
    let amended: Vec<_> = documents.iter().filter(|one| is_amended(one)).cloned().collect();
    index.finish_build(Update { documents: amended, ..Update::default() }).unwrap();
    assert_eq!(index.size().amendments, 51);

    for visibility in [Visibility::everything(), restricted()] {
        let searcher = index.searcher(WORKSPACE, visibility, NameRules::standard()).unwrap();
        for query in QUERIES {
            let request = SearchRequest {
                query: query.to_owned(),
                limit: Some(SEARCH_PAGE_MAX),
                ..SearchRequest::default()
            };
            let mut search = searcher.read(&request, Timestamp(NOW)).unwrap();
            search.order = Order::Relevance;
            search.limit = documents.len();
            for matching in [Matching::Exact, Matching::Similar, Matching::Partial] {
                compare(&searcher, &search, matching, &documents);
            }
        }
    }
}

/// Profiles whose addresses differ only in a number. Every second one has it as a trait too.
fn numbered(count: u16) -> (tempfile::TempDir, SearchIndex, Vec<ProfileDocument>) {
    let document = |number: u16| {
        let mut id = [0; 16];
        id[6..8].copy_from_slice(&number.to_be_bytes());
        let mut document = ProfileDocument::new(WORKSPACE, ProfileId(IdentifierId(id)));
        document.identifiers.push(Named::new("email", format!("user-{number}@example.com")));
        let desk = number.is_multiple_of(2).then(|| Named::new("desk", format!("user {number}")));
        document.traits.extend(desk);
        document
    };
    let (directory, documents) = (tempfile::tempdir().unwrap(), (0..count).map(document));
    let (index, documents) = (begin_index(&directory), Vec::from_iter(documents));
    index.finish_build(Update { documents: documents.clone(), ..Update::default() }).unwrap();
    (directory, index, documents)
}

#[test]
fn long_lists_of_profiles_agree_with_every_single_one() {
    let (_directory, index, documents) = numbered(1_300);
    let searcher = index.searcher(WORKSPACE, Visibility::everything(), NameRules::standard());
    let searcher = searcher.unwrap();
    for query in ["user-1234@example.com", "user", "example 123", "user 77 com", "user -desk:user"]
    {
        let request = SearchRequest { query: query.to_owned(), ..SearchRequest::default() };
        let mut search = searcher.read(&request, Timestamp(NOW)).unwrap();
        search.limit = documents.len();
        compare(&searcher, &search, Matching::Exact, &documents);
    }
}

#[test]
fn a_search_for_an_address_does_not_list_the_profiles_of_its_common_words() {
    let query = "user-299@example.com".to_owned();
    let request = SearchRequest { query, ..SearchRequest::default() };
    let [few, many] = [300, 2_900].map(|count| {
        let (_directory, index, _) = numbered(count);
        let searcher = index.searcher(WORKSPACE, Visibility::everything(), NameRules::standard());
        let searcher = searcher.unwrap();
        let search = searcher.read(&request, Timestamp(NOW)).unwrap();
        let (_, plan, _) = searcher.find_with(&search, Matching::Exact).unwrap();
        let query = plan.query(&searcher.index, searcher.terms).unwrap();
        // A count runs on this thread, where the allocations are measured.
        let find = || assert_eq!(query.count(&searcher.index.searcher).unwrap(), 1);
        allocation_counter::measure(find).bytes_total
    });
    assert!(many < few + 8_000, "{few} and {many} bytes");
}

fn compare(
    searcher: &Searcher<'_>,
    search: &Search<'_>,
    matching: Matching,
    documents: &[ProfileDocument],
) {
    let (_, plan, page) = searcher.find_with(search, matching).unwrap();
    let by_index: BTreeMap<ProfileId, u64> = page
        .profiles
        .iter()
        .map(|((score, _), address)| (searcher.index.document(*address).unwrap().id, *score))
        .collect();
    let by_profile = documents.iter().filter_map(|document| {
        let id = document.id.to_string();
        let values = Values::of(document, &id, &searcher.visibility);
        let found = plan.find(&values)?;
        let explanation = searcher.explain(document, &values, &found, search.now);
        Some((document.id, explanation.score))
    });
    let by_profile: BTreeMap<ProfileId, u64> = by_profile.collect();
    let (query, visibility) = (&search.request.query, &searcher.visibility);
    assert_eq!(by_index, by_profile, "`{query}` {matching:?} {visibility:?}");
    assert_eq!(page.total as usize, by_profile.len());
}
