//! The index after updates, restarts and failures.

#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;
use std::path::Path;

use acquaint_api::search::{SearchBody, SearchRequest};
use acquaint_identity::NameRules;
use acquaint_profile::{IdentifierId, ProfileId, Timestamp, WorkspaceId};
use acquaint_search::{Error, Named, Options, ProfileDocument, SearchIndex, Update, Visibility};

const WORKSPACE: WorkspaceId = WorkspaceId(1);

fn open(directory: &Path) -> SearchIndex {
    let directory = directory.to_owned();
    let memory_bytes_max = 32_000_000;
    SearchIndex::open(Options { directory, memory_bytes_max, threads: 1, search_threads: 1 })
        .unwrap()
}

fn id(number: u8) -> ProfileId {
    ProfileId(IdentifierId([number; 16]))
}

fn document(number: u8, name: &str) -> ProfileDocument {
    let mut document = ProfileDocument::new(WORKSPACE, id(number));
    document.names.push(name.to_owned());
    document.traits.push(Named::new("city", ["Bern", "Rome"][usize::from(number % 2)]));
    document.last_seen = Some(Timestamp(i64::from(number) * 86_400_000));
    document
}

fn update(documents: Vec<ProfileDocument>, cursor: &[u8]) -> Update {
    Update { documents, cursor: cursor.to_vec(), ..Update::default() }
}

fn search_in(index: &SearchIndex, workspace: WorkspaceId, query: &str) -> SearchBody {
    let names = NameRules::standard();
    let searcher = index.searcher(workspace, Visibility::everything(), names).unwrap();
    let facets = vec!["city".to_owned()];
    let request = SearchRequest { query: query.to_owned(), facets, ..SearchRequest::default() };
    searcher.search(&request, Timestamp(86_400_000 * 300)).unwrap()
}

fn names(index: &SearchIndex, query: &str) -> Vec<String> {
    let found = search_in(index, WORKSPACE, query).customers;
    found.into_iter().flat_map(|customer| customer.names).collect()
}

#[test]
fn an_index_serves_when_it_is_complete() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    let searcher = || {
        let names = NameRules::standard();
        index.searcher(WORKSPACE, Visibility::everything(), names).map(drop)
    };
    assert!(index.cursor().is_none() && index.build_cursor().is_none());
    assert!(matches!(searcher(), Err(Error::Building)));

    index.begin_build(Vec::new()).unwrap();
    index.update_build(update(vec![document(1, "Anna")], b"half")).unwrap();
    assert!(matches!(searcher(), Err(Error::Building)));
    index.finish_build(update(vec![document(2, "Bruno")], b"whole")).unwrap();
    assert!(index.cursor().is_some());
    assert_eq!(index.cursor().unwrap(), b"whole");
    assert_eq!(names(&index, ""), ["Bruno", "Anna"]);
    assert_eq!(index.size().profiles, 2);
}

#[test]
fn an_update_replaces_and_removes() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(update(vec![document(1, "Anna"), document(2, "Bruno")], b"1")).unwrap();
    let changes = Update {
        removed: vec![(WORKSPACE, id(1))],
        ..update(vec![document(2, "Bertram"), document(3, "Carla")], b"2")
    };
    index.update(changes.clone()).unwrap();
    assert_eq!(names(&index, ""), ["Carla", "Bertram"]);
    // The same changes again, as after a crash of the writer.
    index.update(changes).unwrap();
    assert_eq!(names(&index, ""), ["Carla", "Bertram"]);

    // The whole workspace again: documents of the previous edition end.
    let next = ProfileDocument { edition: 1, ..document(2, "Bertram") };
    index.update(update(vec![next], b"3")).unwrap();
    assert_eq!(names(&index, "").len(), 2);
    index.update(Update { expired: vec![(WORKSPACE, 0)], ..update(vec![], b"4") }).unwrap();
    assert_eq!(names(&index, ""), ["Bertram"]);
}

#[test]
fn a_restart_continues_at_the_cursor() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(update(vec![document(1, "Anna")], b"1")).unwrap();
    index.begin_build(Vec::new()).unwrap();
    index.update_build(update(vec![document(1, "Berta")], b"2")).unwrap();
    drop(index);

    let index = open(directory.path());
    assert_eq!(
        (index.cursor().unwrap(), index.build_cursor().unwrap()),
        (b"1".into(), b"2".into())
    );
    assert_eq!(names(&index, ""), ["Anna"]);
    index.finish_build(update(vec![document(2, "Carla")], b"3")).unwrap();
    assert_eq!(names(&index, ""), ["Carla", "Berta"]);
    drop(index);

    let index = open(directory.path());
    assert_eq!((index.cursor().unwrap(), index.build_cursor()), (b"3".into(), None));
    assert_eq!(std::fs::read_dir(directory.path()).unwrap().count(), 1, "old ones are deleted");
}

/// Leaves the files as a crash does that happens before the last step of a commit: all new files
/// are written, and no old one is deleted or replaced.
fn crash_during(directory: &Path, changes: Update) {
    let files = std::fs::read_dir(directory.join("1")).unwrap().map(|file| file.unwrap().path());
    let before: Vec<_> = files.map(|path| (std::fs::read(&path).unwrap(), path)).collect();
    open(directory).update(changes).unwrap();
    for (bytes, path) in before {
        if path.ends_with("meta.json") || !path.exists() {
            std::fs::write(path, bytes).unwrap();
        }
    }
}

#[test]
fn an_update_can_be_repeated_after_a_crash_in_its_commit() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    index.begin_build(Vec::new()).unwrap();
    let first = vec![document(1, "Anna"), document(2, "Bruno"), document(3, "Carla")];
    index.finish_build(update(first, b"")).unwrap();
    drop(index);
    let later =
        ProfileDocument { last_seen: Some(Timestamp(86_400_000 * 9)), ..document(3, "Carla") };
    let kinds: [(_, &[&str]); 4] = [
        (update(vec![document(4, "Dora")], b"new"), &["Dora", "Carla", "Bruno", "Anna"]),
        (update(vec![document(2, "Bert")], b"replaced"), &["Dora", "Carla", "Bert", "Anna"]),
        (update(vec![later], b"amended"), &["Carla", "Dora", "Bert", "Anna"]),
        (
            Update { removed: vec![(WORKSPACE, id(1))], ..update(vec![], b"removed") },
            &["Carla", "Dora", "Bert"],
        ),
    ];
    for (changes, expected) in kinds {
        let state = |index: &SearchIndex| (index.cursor().unwrap(), names(index, ""));
        let before = state(&open(directory.path()));
        crash_during(directory.path(), changes.clone());
        let index = open(directory.path());
        assert_eq!(state(&index), before);
        index.update(changes).unwrap();
        assert_eq!(names(&index, ""), expected);
    }
}

#[test]
fn a_damaged_index_is_built_again() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(update(vec![document(1, "Anna")], b"1")).unwrap();
    drop(index);
    std::fs::write(directory.path().join("1/meta.json"), "{").unwrap();
    let index = open(directory.path());
    assert!(index.cursor().is_none());
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(update(vec![document(1, "Anna")], b"1")).unwrap();
    assert_eq!(names(&index, "anna"), ["Anna"]);
}

/// Builds an index that has every kind of file.
fn build_with_every_file(index: &SearchIndex) {
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(update((0..9).map(|one| document(one, "Anna")).collect(), b"")).unwrap();
    let later = ProfileDocument { last_seen: Some(Timestamp(1 << 33)), ..document(3, "Anna") };
    let removed = vec![(WORKSPACE, id(1))];
    index.update(Update { removed, ..update(vec![later], b"cursor") }).unwrap();
}

fn file_with(directory: &Path, end: &str) -> std::path::PathBuf {
    let mut files =
        std::fs::read_dir(directory.join("1")).unwrap().map(|file| file.unwrap().path());
    files.find(|path| path.to_str().unwrap().ends_with(end)).unwrap()
}

fn damage(path: &Path, how: fn(&mut Vec<u8>)) {
    // Longer than a tick of the clock of the file system, and than a look at the files holds.
    std::thread::sleep(std::time::Duration::from_millis(15));
    let mut bytes = std::fs::read(path).unwrap();
    how(&mut bytes);
    std::fs::write(path, bytes).unwrap();
}

fn count(index: &SearchIndex) -> Result<u64, Error> {
    let request = SearchRequest { query: "anna".to_owned(), ..SearchRequest::default() };
    let (all, names) = (Visibility::everything(), NameRules::standard());
    Ok(index.search(WORKSPACE, all, names, &request, Timestamp(0))?.total)
}

const SEGMENT_FILES: [&str; 7] = [".idx", ".pos", ".term", ".store", ".fast", ".fieldnorm", ".del"];
const DAMAGES: [fn(&mut Vec<u8>); 3] =
    [|bytes| bytes[0] ^= 1, |bytes| bytes.truncate(5), Vec::clear];

#[test]
fn damage_of_any_file_is_found_at_the_start() {
    let check = |end: &str, damage: &dyn Fn(&Path)| {
        let directory = tempfile::tempdir().unwrap();
        build_with_every_file(&open(directory.path()));
        damage(&file_with(directory.path(), end));
        assert_eq!(open(directory.path()).cursor(), None, "{end}");
    };
    for end in SEGMENT_FILES.into_iter().chain(["meta.json", ".ndjson"]) {
        DAMAGES.iter().for_each(|how| check(end, &|path| damage(path, *how)));
        check(end, &|path| std::fs::remove_file(path).unwrap());
    }
    check(".managed.json", &|path| damage(path, Vec::clear));
    // The JSON stays valid. The first is the cursor in base64.
    for (old, new) in [("Y3Vyc29y", "Y3Vyc29z"), (r#""max_doc": 9"#, r#""max_doc": 8"#)] {
        check("meta.json", &|path| {
            std::fs::write(path, std::fs::read_to_string(path).unwrap().replace(old, new)).unwrap();
        });
    }
}

#[test]
fn damage_of_an_open_index_is_found_before_a_read() {
    for (end, how) in SEGMENT_FILES.into_iter().flat_map(|end| DAMAGES.map(|how| (end, how))) {
        let directory = tempfile::tempdir().unwrap();
        let index = open(directory.path());
        build_with_every_file(&index);
        damage(&file_with(directory.path(), end), |_| ());
        assert_eq!(count(&index).unwrap(), 8, "a new time alone is no damage");
        damage(&file_with(directory.path(), end), how);
        assert!(matches!(count(&index), Err(Error::Damaged)), "{end}");
        assert!(index.discard_damaged() && index.cursor().is_none());
        build_with_every_file(&index);
        assert_eq!(count(&index).unwrap(), 8);
    }
}

#[test]
fn damage_that_keeps_size_and_time_is_found_after_a_failure() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    build_with_every_file(&index);
    let path = file_with(directory.path(), ".store");
    let written = path.metadata().unwrap().modified().unwrap();
    damage(&path, |bytes| bytes.fill(0));
    std::fs::File::open(path).unwrap().set_modified(written).unwrap();
    assert!(matches!(count(&index), Err(Error::Damaged)));
}

#[test]
fn a_damaged_build_is_discarded() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    index.begin_build(Vec::new()).unwrap();
    index.update_build(update(vec![document(1, "Anna")], b"")).unwrap();
    damage(&file_with(directory.path(), ".term"), Vec::clear);
    assert!(matches!(index.finish_build(Update::default()), Err(Error::Damaged)));
    assert!(index.discard_damaged() && index.build_cursor().is_none());
}

#[test]
fn a_build_exists_only_with_its_first_cursor() {
    let directory = tempfile::tempdir().unwrap();
    // No writer accepts so much memory, so the first commit fails.
    let (path, memory_bytes_max) = (directory.path().to_owned(), usize::MAX);
    let options = Options { directory: path, memory_bytes_max, threads: 1, search_threads: 1 };
    let index = SearchIndex::open(options).unwrap();
    assert!(index.begin_build(b"first".to_vec()).is_err());
    assert_eq!(index.build_cursor(), None);
    assert!(matches!(index.finish_build(Update::default()), Err(Error::Building)));
    assert_eq!(std::fs::read_dir(directory.path()).unwrap().count(), 0);

    open(directory.path()).begin_build(b"first".to_vec()).unwrap();
    assert_eq!(open(directory.path()).build_cursor().unwrap(), b"first");
}

#[test]
fn no_workspace_sees_another() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    let other = ProfileDocument { workspace: WorkspaceId(2), ..document(1, "Annabel") };
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(update(vec![document(1, "Anna"), other], b"1")).unwrap();
    for query in ["", "anna", "ann", "annabel", "-bruno", "city:rome", "a"] {
        let found = search_in(&index, WORKSPACE, query);
        let names: Vec<_> = found.customers.iter().flat_map(|found| &found.names).collect();
        assert!(names.iter().all(|name| *name == "Anna"), "{query}: {names:?}");
        assert!(found.facets["city"].iter().all(|value| value.count <= 1), "{query}");
        let other = search_in(&index, WorkspaceId(3), query);
        assert_eq!((other.total, other.customers.len()), (0, 0), "{query}");
    }
}

/// Random changes in random batches, with restarts, give the same answers as a new index.
#[test]
fn updates_and_restarts_equal_a_new_index() {
    const NAMES: [&str; 6] = ["Anna Vogt", "Hanna Voigt", "Bruno Berg", "Иван", "Ann Lee", "Vogt"];
    let mut random = 7_u64;
    let mut dice = |end: u64| {
        random =
            random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (random >> 33) % end
    };
    let directory = tempfile::tempdir().unwrap();
    let mut index = open(directory.path());
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(Update::default()).unwrap();
    let mut profiles: BTreeMap<u8, ProfileDocument> = BTreeMap::new();
    for round in 0_u8..40 {
        let mut changes = update(Vec::new(), &[round]);
        for _ in 0..dice(8) {
            let number = dice(60) as u8;
            if dice(4) == 0 {
                // A profile that comes and goes in one batch is removed first.
                if !changes.documents.iter().any(|document| document.id == id(number)) {
                    changes.removed.push((WORKSPACE, id(number)));
                    profiles.remove(&number);
                }
            } else {
                let document = document(number, NAMES[dice(6) as usize]);
                changes.documents.push(document.clone());
                profiles.insert(number, document);
            }
        }
        index.update(changes).unwrap();
        if dice(5) == 0 {
            drop(index);
            index = open(directory.path());
            assert_eq!(index.cursor().unwrap(), [round]);
        }
    }
    let directory = tempfile::tempdir().unwrap();
    let new = open(directory.path());
    new.begin_build(Vec::new()).unwrap();
    new.finish_build(update(profiles.into_values().collect(), b"")).unwrap();
    for query in ["", "anna", "vogt ", "hana vogt", "ivan", "ann", "city:rome", "berg OR lee"] {
        let [left, right] = [&index, &new].map(|index| search_in(index, WORKSPACE, query));
        assert_eq!(left, right, "{query}");
    }
}

#[test]
fn a_uuid_is_found_as_a_whole_and_by_its_ends() {
    const UUID: &str = "9B2E41D7-8001-4c1a-b7e0-5f3a9c27d614";
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    let (mut anna, mut bruno) = (document(1, "Anna"), document(2, "Bruno"));
    anna.identifiers.push(Named::new("anonymous_id", UUID));
    bruno.traits.push(Named::new("zip", "8001"));
    // It has the lengths of a UUID, in bytes.
    bruno.identifiers.push(Named::new("user_id", "müllers-shop-nord-west-kundennummer"));
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(update(vec![anna, bruno], b"")).unwrap();
    let starts = (4..=UUID.len()).map(|end| UUID[..end].to_lowercase());
    let others = [
        format!("\"{UUID}\""),
        format!("anonymous_id:{UUID}"),
        UUID.replace('-', ""),
        "5f3a9c27d614".to_owned(),
    ];
    for query in starts.chain(others) {
        assert_eq!(names(&index, &query), ["Anna"], "{query}");
    }
    assert!(names(&index, &format!("user_id:{UUID}")).is_empty());
    for query in ["8001", "nord", "\"shop nord\""] {
        assert_eq!(names(&index, query), ["Bruno"], "{query}");
    }
}

/// The first change after a restart deletes a document, while a merge of its segment begins.
#[test]
fn a_replaced_document_stays_deleted_after_restarts_and_merges() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    let annas = |numbers: std::ops::Range<u8>| numbers.map(|one| document(one, "Anna")).collect();
    index.begin_build(Vec::new()).unwrap();
    index.update_build(update(annas(100..200), b"")).unwrap();
    index.finish_build(update(annas(0..50), b"")).unwrap();
    drop(index);
    for number in 0..20 {
        let index = open(directory.path());
        index.update(update(vec![document(number, "Bruno")], b"")).unwrap();
        // A restart ends a merge. Every third writer lives until one has had time to end.
        for _ in (0..20).filter(|_| number % 3 == 0) {
            index.update(Update::default()).unwrap();
        }
        assert_eq!(index.size().profiles, 150, "after the change of profile {number}");
    }
}

#[test]
fn pages_leave_nobody_out_while_customers_visit() {
    const NOW: Timestamp = Timestamp(86_400_000 * 300);
    for is_restarted in [false, true] {
        let directory = tempfile::tempdir().unwrap();
        let mut index = open(directory.path());
        index.begin_build(Vec::new()).unwrap();
        let all = (1..=9).map(|number| document(number, "Anna"));
        index.finish_build(update(all.collect(), b"built")).unwrap();
        let mut request =
            SearchRequest { query: "anna".to_owned(), limit: Some(2), ..SearchRequest::default() };
        request.sort = Some("last_seen".to_owned());
        let mut read = Vec::new();
        // The last ones are still unread at their visits, and the first ones are not.
        for visitor in [1, 9, 2, 8, 3, 7, 4, 6] {
            let names = NameRules::standard();
            let page = index.search(WORKSPACE, Visibility::everything(), names, &request, NOW);
            let page = page.unwrap();
            read.extend(page.customers.into_iter().map(|customer| customer.id));
            let Some(next) = page.next else { break };
            request.page = Some(next.to_string());
            let mut visited = document(visitor, "Anna");
            visited.last_seen = Some(Timestamp(NOW.0 + i64::from(visitor)));
            index.update(update(vec![visited], b"visited")).unwrap();
            if is_restarted && visitor == 1 {
                drop(index);
                index = open(directory.path());
            }
        }
        let mut expected = Vec::from_iter((1..=9).map(|number| id(number).to_string()));
        expected.sort();
        read.sort();
        assert_eq!(read, expected, "restarted: {is_restarted}");
    }
}

#[test]
fn a_node_without_the_earlier_pages_skips_nobody_in_silence() {
    let search = |index: &SearchIndex, page: Option<String>| {
        let sort = Some("orders".to_owned());
        let query = "anna".to_owned();
        let request = SearchRequest { query, limit: Some(2), sort, page, ..Default::default() };
        let now = Timestamp(86_400_000 * 300);
        index.search(WORKSPACE, Visibility::everything(), NameRules::standard(), &request, now)
    };
    let buyer = |number: u8, orders| ProfileDocument { orders, ..document(number, "Anna") };
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    index.begin_build(Vec::new()).unwrap();
    let all = (1..=5).map(|number| buyer(number, u64::from(number)));
    index.finish_build(update(all.collect(), b"built")).unwrap();
    let next = search(&index, None).unwrap().next.map(|next| next.to_string());

    // An import gives the last customer the most orders, without a visit.
    index.update(update(vec![buyer(1, 9)], b"imported")).unwrap();
    let second = search(&index, next.clone()).unwrap().customers;
    let ids = Vec::from_iter(second.into_iter().map(|customer| customer.id));
    assert_eq!(ids, [id(1).to_string(), id(3).to_string()]);
    drop(index);
    let error = search(&open(directory.path()), next).unwrap_err();
    assert!(error.to_string().contains("begin again without `page`"), "{error}");
}

#[test]
fn days_are_those_of_the_workspace() {
    let directory = tempfile::tempdir().unwrap();
    let index = open(directory.path());
    // In the workspace it is 1 March, 01:00.
    let now = Timestamp::parse_rfc3339("2026-02-28T11:00:00Z").unwrap();
    let mut anna = document(1, "Anna");
    anna.last_seen = Some(now);
    anna.traits.extend([Named::new("joined", now.to_string()), Named::new("born", "1990-03-01")]);
    anna.open = vec![Named::new("promise", "2026-02-28"), Named::new("ticket", "2026-03-01")];
    index.begin_build(Vec::new()).unwrap();
    index.finish_build(update(vec![anna], b"built")).unwrap();
    for (query, expected) in [
        ("last_seen:2026-03", 1),
        ("last_seen:2026-02-28", 0),
        ("joined:>=2026-03-01", 1),
        ("joined:<2026-03-01", 0),
        ("born:1990-03-01..1990-03-01", 1),
        ("born:<1990-03-01", 0),
        ("overdue:promise", 1),
        ("overdue:ticket", 0),
        ("open:ticket", 1),
    ] {
        let zone = acquaint_profile::Zone::named("Pacific/Kiritimati").unwrap();
        let request = SearchRequest { query: query.to_owned(), ..SearchRequest::default() };
        let visibility = Visibility::everything().in_zone(zone);
        let found = index.search(WORKSPACE, visibility, NameRules::standard(), &request, now);
        assert_eq!(found.unwrap().total, expected, "{query}");
    }
}
