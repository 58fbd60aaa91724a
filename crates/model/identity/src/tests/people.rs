//! Small stories of people, each with the profiles that it must give in any order.

use crate::Trust;
use crate::tests::{check, mailed, named, seen, trusted};

#[test]
fn a_login_that_lives_on_did_not_hand_itself_over() {
    // The first owner of a mailbox goes on with another address while a second person uses it.
    check(
        &[seen("u1 e1", &[1, 2]), seen("u1 e2", &[3, 9]), seen("u2 e1", &[5, 6])],
        "e1 | u1 e2 | u2",
    );
    // A customer who registered again is never seen with the first login.
    check(&[seen("u1 e1", &[1, 2]), seen("u2 e1", &[5, 6])], "u1 u2 e1");
    check(
        &[named("anna", seen("u1 e1", &[1, 2])), named("ben", seen("u2 e1", &[5, 6]))],
        "e1 | u1 | u2",
    );
}

#[test]
fn guest_orders_are_one_customer_in_any_number() {
    for orders in [2, 4, 9, 40] {
        let order = |number: u32| named("nina", seen(&format!("u{number} e1"), &[number]));
        let orders: Vec<_> = (1..=orders).map(order).collect();
        let mut logins: Vec<String> = (1..=orders.len()).map(|one| format!("u{one}")).collect();
        logins.sort();
        check(&orders, &format!("{} e1", logins.join(" ")));
    }
    // Guests with other names share the mailbox of an office.
    let guests = ["anna", "ben", "cleo", "dora"];
    let guest = |(number, name): (usize, &&str)| named(name, seen(&format!("u{number} e1"), &[2]));
    let guests: Vec<_> = guests.iter().enumerate().map(guest).collect();
    check(&guests, "e1 | u0 | u1 | u2 | u3");
}

#[test]
fn names_beside_a_login_are_names_of_the_login() {
    // A corrected name does not make the mailbox that of two people.
    check(
        &[named("jonh", seen("u1 e1", &[1, 2])), named("john", seen("u1 e1", &[5, 6, 7]))],
        "u1 e1",
    );
    // An importer and a call centre go by the names of their customers.
    let customer = |number: u32, name| named(name, seen(&format!("u1 e{number}"), &[number]));
    check(
        &[customer(4, "anna"), customer(5, "ben"), customer(6, "cleo"), customer(7, "dora")],
        "e4 | e5 | e6 | e7 | u1",
    );
    // The same names without a login, on one mailbox: it belongs to several people.
    let typed = |name, browser: &str| named(name, seen(&format!("e1 {browser}"), &[1, 2]));
    check(&[typed("anna", "a1"), typed("ben", "a2")], "a1 | a2 | e1");
}

#[test]
fn the_sixth_address_costs_only_itself() {
    let mut addresses: Vec<_> =
        (1..6).map(|number| seen(&format!("u1 e{number}"), &[number, number + 20])).collect();
    addresses.push(seen("u1 e6", &[9]));
    check(&addresses, "e6 | u1 e1 e2 e3 e4 e5");
    // No address stands out among those of a call centre.
    let calls: Vec<_> = (1..8).map(|number| seen(&format!("u1 e{number}"), &[number])).collect();
    check(&calls, "e1 | e2 | e3 | e4 | e5 | e6 | e7 | u1");
}

#[test]
fn an_address_of_a_till_belongs_to_nobody() {
    let sale = |number: u32| seen(&format!("e1 l{number}"), &[number]);
    check(&[sale(1), sale(2), sale(3), sale(4)], "e1 | l1 | l2 | l3 | l4");
    // A customer comes back with the same card.
    let own = seen("e1 l1", &[1, 9]);
    check(&[own, sale(2), sale(3), sale(4)], "e1 l1 l2 l3 l4");
}

#[test]
fn a_mail_takes_no_browser_from_the_person_who_types_there() {
    let frank = named("frank", seen("e1 a1", &[1, 5]));
    check(&[frank, mailed(seen("e2 a1", &[9]))], "e1 a1 | e2");
    // Otherwise it is that of the receiver.
    check(&[mailed(seen("e2 a1", &[9]))], "e2 a1");
}

#[test]
fn a_browser_with_the_name_of_another_is_not_that_of_the_mailbox() {
    let anna = named("anna", seen("e1 a1", &[1, 2]));
    check(&[anna.clone(), named("ben", seen("e1 a2", &[5]))], "a2 | e1 a1");
    check(&[anna.clone(), seen("e1 a2", &[5])], "e1 a1 a2");
    // A typing error is no other name.
    check(&[anna, named("anan", seen("e1 a2", &[5]))], "e1 a1 a2");
    // The mailbox is that of the person who used it first.
    let once = |name, browser: &str, day| named(name, seen(&format!("e1 {browser}"), &[day]));
    check(&[once("ben", "a2", 5), once("anna", "a1", 1)], "a2 | e1 a1");
}

#[test]
fn addresses_of_a_login_count_for_staff_only_if_they_are_linked() {
    let names = [named("ben", seen("u1", &[2, 3])), named("cleo", seen("u1 e1 e2", &[3, 4]))];
    check(&names, "e1 e2 | u1");
    // A server has stated one of the addresses, so that a public key only claims it.
    let stated = trusted(Trust::Server, seen("e2", &[3]));
    check(&[names[0].clone(), names[1].clone(), stated], "u1 e1 e2");
}

#[test]
fn an_address_can_contain_the_name_of_the_other() {
    // `anna.marlow@` says the name that was given with the other address.
    check(&[named("anna", seen("e1 a1", &[1])), seen("e0 a1", &[2])], "e0 e1 a1");
    // Another name does not: the browser belongs to each of them on their days.
    check(&[named("ruth", seen("e1 a1", &[1])), seen("e0 a1", &[2])], "a1 | e0 a1 | e1 a1");
    // One of them is a typing error of the other.
    check(&[seen("e0 p1", &[1, 2]), seen("e3 p1", &[3])], "e0 e3 p1");
    // An address with a login of its own is no error.
    check(&[seen("e0 p1", &[1, 2]), seen("u1 e3", &[3]), seen("e3 p1", &[3])], "e0 | p1 | u1 e3");
}

#[test]
fn two_names_with_the_address_of_an_organisation_are_two_people() {
    let typed =
        |mailbox: &str, name, phone: &str| named(name, seen(&format!("{mailbox} {phone}"), &[1]));
    let two = |mailbox| [typed(mailbox, "anna", "p1"), typed(mailbox, "ben", "p2")];
    check(&two("e8"), "e8 | p1 | p2");
    check(&two("e8")[..1], "e8 p1");
}
