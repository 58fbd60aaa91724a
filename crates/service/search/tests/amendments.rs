//! Changes of measures alone write no document, and no search can notice that.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_identity::NameRules;
use acquaint_profile::{IdentifierId, ProfileId, Timestamp, WorkspaceId};
use acquaint_search::{Activity, Named, Options, ProfileDocument, SearchIndex, Update, Visibility};
use proptest::collection::vec;
use proptest::prelude::*;

const DAY_MS: i64 = 86_400_000;
const WORKSPACES: [WorkspaceId; 2] = [WorkspaceId(1), WorkspaceId(2)];
/// The memory that each amendment counts as.
const AMENDMENT_BYTES: usize = 512;

fn open(directory: &Path, amendments_max: usize) -> SearchIndex {
    let (directory, memory_bytes_max) = (directory.to_owned(), amendments_max * AMENDMENT_BYTES);
    SearchIndex::open(Options { directory, memory_bytes_max, threads: 1, search_threads: 1 })
        .unwrap()
}

fn build(directory: &Path, amendments_max: usize, documents: Vec<ProfileDocument>) -> SearchIndex {
    let index = open(directory, amendments_max);
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(update(documents)).unwrap();
    index
}

fn update(documents: Vec<ProfileDocument>) -> Update {
    Update { documents, ..Update::default() }
}

fn id(number: u16) -> ProfileId {
    let mut bytes = [0; 16];
    bytes[..2].copy_from_slice(&number.to_be_bytes());
    ProfileId(IdentifierId(bytes))
}

/// A profile after a number of visits. Odd numbers end with another event than even ones.
fn visited(number: u16, visits: u8) -> ProfileDocument {
    let mut document = ProfileDocument::new(WORKSPACES[0], id(number));
    document.names.push("Anna".to_owned());
    document.events = vec!["Viewed".to_owned(), "Searched".to_owned()];
    document.events.rotate_left(usize::from(visits % 2));
    document.first_seen = (visits > 0).then(|| Timestamp(-i64::from(visits) * DAY_MS));
    document.last_seen = (visits > 0).then(|| Timestamp(i64::from(visits) * 40 * DAY_MS));
    document.interactions = visits.into();
    document.orders = (visits / 3).into();
    document.revenue = i64::from(visits % 4) * 1_000_000;
    document
}

fn search(index: &SearchIndex, workspace: WorkspaceId, query: &str, sort: &str) -> SearchBody {
    let searcher = index.searcher(workspace, Visibility::everything(), NameRules::standard());
    let (query, sort) = (query.to_owned(), Some(sort.to_owned()));
    let request = SearchRequest { query, sort, explain: true, ..SearchRequest::default() };
    searcher.unwrap().search(&request, Timestamp(400 * DAY_MS)).unwrap()
}

fn count(index: &SearchIndex, query: &str) -> u64 {
    search(index, WORKSPACES[0], query, "").total
}

fn journals(directory: &Path) -> Vec<PathBuf> {
    let files = std::fs::read_dir(directory.join("1")).unwrap().map(|file| file.unwrap().path());
    files.filter(|path| path.extension().is_some_and(|end| end == "ndjson")).collect()
}

#[test]
fn a_repeated_event_writes_no_document() {
    let directory = tempfile::tempdir().unwrap();
    let index = build(directory.path(), 100, vec![visited(1, 1), visited(2, 1)]);
    index.update(update(vec![visited(1, 2)])).unwrap();
    assert_eq!((index.size().segments, index.size().amendments), (1, 1));
    assert_eq!([count(&index, "interactions:1"), count(&index, "interactions:2")], [1, 1]);

    let mut consenting = visited(1, 3);
    consenting.consents.push("marketing".to_owned());
    index.update(update(vec![consenting])).unwrap();
    assert_eq!((index.size().segments, index.size().amendments), (2, 0));
    assert_eq!([count(&index, "interactions:2"), count(&index, "interactions:3")], [0, 1]);
}

fn activity(document: ProfileDocument) -> Activity {
    Activity {
        workspace: document.workspace,
        edition: document.edition,
        id: document.id,
        events: document.events,
        channels: document.channels,
        first_seen: document.first_seen,
        last_seen: document.last_seen,
        interactions: document.interactions,
        orders: document.orders,
        revenue: document.revenue,
    }
}

#[test]
fn an_activity_amends_only_a_document_with_its_names_and_without_latest_texts() {
    let directory = tempfile::tempdir().unwrap();
    let mut documents = Vec::from_iter((1..=4).map(|number| visited(number, 1)));
    documents[1].texts.push(Named::new("Searched", "tents"));
    documents[2].events.pop();
    documents[3].edition = 1;
    let index = build(directory.path(), 100, documents);
    let later = Vec::from_iter((1..=5).map(|number| activity(visited(number, 2))));
    let [activities, others] = index.amendable(later.clone()).unwrap();
    assert_eq!((&activities[..], &others[..]), later.split_at(1));
    index.update(Update { activities, ..Update::default() }).unwrap();
    assert_eq!((index.size().segments, count(&index, "anna interactions:2")), (1, 1));
    drop(index);
    assert_eq!(count(&open(directory.path(), 100), "anna interactions:2"), 1);
}

#[test]
fn beyond_the_limit_the_quietest_profiles_are_written() {
    let directory = tempfile::tempdir().unwrap();
    let index = build(directory.path(), 3, (1..=9).map(|number| visited(number, 0)).collect());
    index.update(update((1..=9).map(|visits| visited(visits.into(), visits)).collect())).unwrap();
    index.update(Update::default()).unwrap();
    assert_eq!((index.size().amendments, count(&index, "interactions:>0")), (3, 9));
    index.update(update((7..=9).map(|number| visited(number, 10)).collect())).unwrap();
    assert_eq!(index.size().amendments, 3, "these three had an amendment already");
}

#[test]
fn amendments_follow_their_documents_into_merged_segments() {
    let directory = tempfile::tempdir().unwrap();
    let index = build(directory.path(), 1_000, vec![visited(0, 1)]);
    // Merges run in the background, and an update shows their result.
    let is_merged = (1..1_000).any(|number| {
        let segments = index.size().segments;
        index.update(update(vec![visited(number, 1), visited(number - 1, 2)])).unwrap();
        let counts = [count(&index, "interactions:1"), count(&index, "interactions:2")];
        assert_eq!(counts, [1, number.into()]);
        index.size().segments < segments
    });
    assert!(is_merged);
}

#[test]
fn the_journal_stays_small_and_survives_restarts() {
    const PROFILES: u16 = 1_500;
    let directory = tempfile::tempdir().unwrap();
    let all = |visits| (0..PROFILES).map(|number| visited(number, visits)).collect();
    drop(build(directory.path(), 10_000, all(0)));
    for visits in 1..=12 {
        let index = open(directory.path(), 10_000);
        assert_eq!(count(&index, &format!("interactions:{}", visits - 1)), u64::from(PROFILES));
        index.update(update(all(visits))).unwrap();
        let [journal] = &journals(directory.path())[..] else { panic!("expected one journal") };
        let lines = std::fs::read_to_string(journal).unwrap().lines().count();
        assert!(lines < 5 * usize::from(PROFILES), "{lines} lines after {visits} visits");
    }
}

#[test]
fn lines_after_the_commit_are_ignored_and_damage_before_it_is_noticed() {
    let directory = tempfile::tempdir().unwrap();
    build(directory.path(), 9, vec![visited(1, 1)]).update(update(vec![visited(1, 2)])).unwrap();
    let journal = journals(directory.path()).remove(0);
    let committed = std::fs::read_to_string(&journal).unwrap();
    let other = committed.replace(",2,", ",7,");
    assert_ne!(other, committed);

    std::fs::write(&journal, format!("{committed}{other}{other}{{\"Am")).unwrap();
    let index = open(directory.path(), 9);
    assert_eq!(count(&index, "interactions:2"), 1);
    index.update(update(vec![visited(1, 3)])).unwrap();
    drop(index);
    assert_eq!(count(&open(directory.path(), 9), "interactions:3"), 1);

    let damaged = std::fs::read_to_string(&journal).unwrap().replace(",3,", ",7,");
    std::fs::write(&journal, damaged).unwrap();
    assert!(open(directory.path(), 9).cursor().is_none(), "it must be built again");
}

#[test]
fn a_failed_update_changes_nothing_and_can_be_repeated() {
    let directory = tempfile::tempdir().unwrap();
    let index = build(directory.path(), 9, vec![visited(1, 1)]);
    let obstacle = directory.path().join("1/amendments-1.ndjson");
    std::fs::create_dir(&obstacle).unwrap();
    let changes = update(vec![visited(1, 2), visited(2, 2)]);
    index.update(changes.clone()).unwrap_err();
    assert_eq!([count(&index, "interactions:1"), count(&index, "interactions:2")], [1, 0]);
    std::fs::remove_dir(&obstacle).unwrap();
    index.update(changes).unwrap();
    assert_eq!([count(&index, "interactions:1"), count(&index, "interactions:2")], [0, 2]);
}

/// An update of a few profiles, so that they meet often.
#[derive(Clone, Debug)]
struct Step {
    removed: Vec<(WorkspaceId, ProfileId)>,
    documents: Vec<ProfileDocument>,
    /// A workspace whose edition ends after these documents.
    expires: Option<WorkspaceId>,
    restarts: bool,
}

fn step() -> impl Strategy<Value = Step> {
    let workspace = || proptest::sample::select(&WORKSPACES[..]);
    let document = (workspace(), 0..5_u16, 0..10_u8, proptest::bool::weighted(0.15));
    let document = document.prop_map(|(workspace, number, visits, is_renamed)| {
        let names = vec![if is_renamed { "Bruno" } else { "Anna" }.to_owned()];
        ProfileDocument { workspace, names, ..visited(number, visits) }
    });
    let removed = vec((workspace(), (0..5_u16).prop_map(id)), 0..2);
    let expires = proptest::option::weighted(0.1, workspace());
    (removed, vec(document, 0..12), expires, proptest::bool::weighted(0.2)).prop_map(
        |(removed, documents, expires, restarts)| Step { removed, documents, expires, restarts },
    )
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, ..ProptestConfig::default() })]

    #[test]
    fn updates_equal_a_new_index(steps in vec(step(), 1..20), amendments_max in 0..12_usize) {
        let directory = tempfile::tempdir().unwrap();
        let mut index = build(directory.path(), amendments_max, Vec::new());
        let mut profiles = BTreeMap::new();
        for Step { removed, documents, expires, restarts } in steps {
            profiles.retain(|key, _| !removed.contains(key));
            profiles.extend(documents.iter().map(|one| ((one.workspace, one.id), one.clone())));
            profiles.retain(|(workspace, _), _| Some(*workspace) != expires);
            let expired = expires.map(|workspace| (workspace, 0)).into_iter().collect();
            index.update(Update { removed, documents, expired, ..Update::default() }).unwrap();
            if restarts {
                drop(index);
                index = open(directory.path(), amendments_max);
            }
            compare(&index, profiles.values().cloned().collect())?;
        }
    }
}

fn compare(index: &SearchIndex, profiles: Vec<ProfileDocument>) -> Result<(), TestCaseError> {
    const SEARCHES: [(&str, &str); 9] = [
        ("", ""),
        ("anna", ""),
        ("viewed", "interactions:asc"),
        ("", "first_seen"),
        ("interactions:>4", "revenue"),
        ("-orders:1", "orders"),
        ("anna revenue:1..2", "last_seen:asc"),
        ("bruno OR last_seen:<1970-06-01", ""),
        ("first_seen:1969", ""),
    ];
    let directory = tempfile::tempdir().unwrap();
    let new = build(directory.path(), 0, profiles);
    for workspace in WORKSPACES {
        for (query, sort) in SEARCHES {
            let [left, right] = [index, &new].map(|index| search(index, workspace, query, sort));
            prop_assert_eq!(left, right, "`{}` by `{}`", query, sort);
        }
    }
    Ok(())
}
