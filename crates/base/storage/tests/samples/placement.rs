//! Rows of the identity graph for every way in which a vertex can be placed and classed, and for
//! every reason of a refusal.

use std::collections::BTreeSet;

use acquaint_identity::{
    CandidateRow, Class, Day, DayRange, FactId, IdentifierId, KeyId, OwnershipPeriod, Placement,
    Rank, Reason, RowValue, Scope, SortedMap, VertexRow,
};

const VERTEX: KeyId = KeyId([0x12; 16]);
const OTHER: KeyId = KeyId([0x23; 16]);
pub(super) const DAYS: DayRange = DayRange { first: Day(20_119), last: Day(20_120) };

pub(super) fn rows() -> Vec<(&'static str, RowValue)> {
    let vertices = BTreeSet::from([VERTEX, OTHER]);
    let owned = Placement::Owned { owner: OTHER, direct: true };
    let split = Placement::ByDay {
        periods: vec![OwnershipPeriod { days: DAYS, owner: OTHER }],
        handed_on: true,
    };
    let nobody = Placement::Unowned { sharers: vertices.clone() };
    let succession = Class::Succession { logins: vertices.clone() };
    vec![
        ("node.owned", vertex(Class::Plain, owned, Scope::All)),
        ("node.split", vertex(Class::Shared, split, Scope::Strands)),
        ("node.nobody", vertex(succession, nobody.clone(), Scope::All)),
        ("node.operator", vertex(Class::Staff { own: vertices }, nobody, Scope::All)),
        ("candidate.never", refused(Reason::NeverLink(FactId([0xFA; 16])))),
        ("candidate.overruled", refused(Reason::Overruled(FactId([0xFA; 16])))),
        ("candidate.exclusive", refused(Reason::Exclusive(Rank(1)))),
        (
            "candidate.dates",
            refused(Reason::BirthDates("1990-12-10".to_owned(), "1991-12-10".to_owned())),
        ),
        ("candidate.uncorroborated", refused(Reason::Uncorroborated)),
        ("candidate.limit", refused(Reason::NamespaceLimit(Rank(1), 300))),
        ("candidate.size", refused(Reason::Size(300))),
        ("candidate.mailbox", refused(Reason::SharedMailbox)),
        ("candidate.dominated", refused(Reason::Dominated(OTHER))),
        ("candidate.operator", refused(Reason::Staff)),
        ("candidate.public-source", refused(Reason::PublicSource)),
    ]
}

fn refused(reason: Reason) -> RowValue {
    RowValue::from(CandidateRow { reason })
}

fn vertex(class: Class, placement: Placement, scope: Scope) -> RowValue {
    RowValue::from(VertexRow {
        rank: Rank(1),
        canonical: IdentifierId([0x11; 16]),
        references: 1,
        verified: 1,
        stated: 2,
        recurring: SortedMap::from([(Rank(2), 1)]),
        guests: 4,
        sharers: BTreeSet::new(),
        replaced: BTreeSet::new(),
        lent_days: std::collections::BTreeMap::new(),
        person: acquaint_identity::Description::default(),
        foreign: BTreeSet::new(),
        claims: SortedMap::from([(Rank(1), 3)]),
        mails: SortedMap::new(),
        neighbours: SortedMap::new(),
        traits: 0,
        candidates: 0,
        blocked_by_rule: false,
        blocks: 0,
        splits: 0,
        facts: BTreeSet::new(),
        co_occurring: BTreeSet::new(),
        kiosks: 0,
        guessed: acquaint_identity::GuessedLogin::default(),
        anchors: [0; 2],
        used_browsers: [[0; 2]; 3],
        attributed_strands: 0,
        class,
        placement,
        holders: SortedMap::from([(OTHER, scope)]),
    })
}
