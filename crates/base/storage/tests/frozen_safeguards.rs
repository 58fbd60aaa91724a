//! The frozen bytes of the keys, rows and commands of safeguards.

use acquaint_identity::{
    Day, DayRange, KeptOwners, KeyId, OwnershipPeriod, RowKey, RowValue, Safeguard, SafeguardsRow,
    Statement,
};
use acquaint_storage::command::{Command, IdentityCommand};
use acquaint_storage::row::IdentityRow;
use acquaint_storage::{GroupId, Key};

use crate::frozen::{check_file, frozen};
use crate::samples::{self, WORKSPACE};

const A: KeyId = KeyId([0xA1; 16]);
const B: KeyId = KeyId([0xB2; 16]);

#[test]
fn safeguards_are_frozen() {
    let keys = [("count", RowKey::SafeguardCount), ("of-vertex", RowKey::Safeguards { vertex: A })]
        .map(|(name, row)| (name, Key::identity(GroupId::Identity(3), WORKSPACE, 2, row)));
    let bytes =
        frozen("keys.safeguards.txt", &keys.clone().map(|(name, key)| (name, key.encode())));
    for (name, key) in keys {
        assert_eq!((&key.encode(), &Key::decode(&bytes[name]).unwrap()), (&bytes[name], &key));
    }
    let periods =
        vec![OwnershipPeriod { days: DayRange { first: Day(7), last: Day(300) }, owner: B }];
    let commands = [
        ("apart", Safeguard::Apart(A, B)),
        ("together", Safeguard::Together(A, B)),
        ("foreign", Safeguard::Foreign { login: A, contact: B }),
        ("shared", Safeguard::Shared(A)),
        ("hub", Safeguard::Hub(A)),
        (
            "owners",
            Safeguard::Owners(KeptOwners { asset: A, until: Day(400), periods, is_shared: true }),
        ),
        ("strand", Safeguard::Strand { anchor: A, vertices: [A, B].into(), follows: B }),
    ]
    .map(|(name, safeguard)| {
        let fact = samples::fact(Statement::Safeguard(safeguard));
        (name, IdentityCommand::State { workspace: WORKSPACE, fact })
    });
    assert!(commands.iter().all(|(_, command)| command.since() == 6));
    check_file("IdentityCommand.v1.safeguards.txt", &commands);
    let facts = [(acquaint_identity::FactId([0xFF; 16]), Safeguard::Hub(A))].into();
    let rows = [("count", RowValue::SafeguardCount(300)), ("row", SafeguardsRow { facts }.into())];
    check_file("IdentityRow.v1.safeguards.txt", &rows.map(|(name, row)| (name, IdentityRow(row))));
}
