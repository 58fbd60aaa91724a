//! Logins of staff, detected by the identifiers that they type on kiosks.
//!
//! - The login of a clerk is seen with many customers' identifiers, but only on tills, tablets and
//!   kiosks. What was seen with it elsewhere belongs to the clerk.
//! - The class is a function of the login's most trusted evidence and of the set of kiosks.

use std::collections::BTreeSet;

use crate::model::{Class, Evidence, KeyId, RowPrefix, Stage, VertexRow};
use crate::people::login_evidence::{EVIDENCE_READ_MAX, evidence_of};
use crate::people::traits::{
    has_too_many, is_none_dominant, names_and_dates, people, people_by_first_name,
};
use crate::people::{lent_days, proxy, replaced};
use crate::store::graph::Graph;
use crate::worklist::{Worklist, invalidate};

/// Whether the class of a login can change because a strand of it appeared or disappeared.
pub(crate) fn may_change_class<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    evidence: &Evidence,
    appeared: bool,
) -> Result<bool, E> {
    let rules = graph.rules;
    let Some(row) = graph.vertex(login)? else {
        return Ok(false);
    };
    if !rules.namespace(row.rank).exclusive || evidence.trust != row.trust() {
        return Ok(false);
    }
    if row.kiosks == 0 {
        return Ok(row.class != Class::Plain);
    }
    let is_staff = matches!(row.class, Class::Staff { .. });
    // Facts count as references, too, so this is at least the number of evidence rows.
    if row.references > EVIDENCE_READ_MAX.into() {
        let key = graph.index_key(evidence, login);
        let prefix = RowPrefix::VertexEvidenceOf(login, evidence.trust);
        let rows = graph.scan(&prefix, None, EVIDENCE_READ_MAX.into())?;
        let is_full = rows.len() == usize::from(EVIDENCE_READ_MAX);
        return Ok(!is_full || rows.last().is_some_and(|(last, _)| key <= *last));
    }
    let (on_kiosk, customers) = customers(graph, login, evidence)?;
    // One more customer does not change the class of a login of staff.
    let is_known = appeared && is_staff && on_kiosk;
    Ok(!(customers.is_empty() || is_known))
}

/// Computes the class of a login.
pub(crate) fn classify<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    work: &mut Worklist,
) -> Result<(), E> {
    let Some(row) = graph.shared_vertex(login)? else {
        return Ok(());
    };
    if !graph.rules.namespace(row.rank).exclusive {
        return Ok(());
    }
    let is_proxy = |class: &Class| matches!(class, Class::Proxy { .. });
    // The row of a proxy hides the names of others.
    let plain = is_proxy(&row.class).then(|| VertexRow { class: Class::Plain, ..(*row).clone() });
    let plain = plain.as_ref().unwrap_or(&row);
    let is_unnamed = goes_by_several_names(graph, login, plain)?;
    let mut class = if is_unnamed {
        Class::Staff { own: BTreeSet::new() }
    } else if row.kiosks == 0 {
        Class::Plain
    } else {
        class(graph, login, &row)?
    };
    if class == Class::Plain || row.kiosks == 0 {
        class = proxy::class(graph, login, plain, is_unnamed)?.unwrap_or(class);
    }
    let class = with_foreign(class, graph.safeguards(login)?.foreign());
    let replaced = replaced::of(graph, (login, &row), &class)?;
    let lent_days = lent_days::of(graph, (login, &row), &class)?;
    if row.class != class || row.replaced != replaced || row.lent_days != lent_days {
        let has_other_names = is_proxy(&row.class) || is_proxy(&class);
        if let Some(row) = graph.vertex_mut(login)? {
            (row.class, row.replaced, row.lent_days) = (class, replaced, lent_days);
        }
        work.add(Stage::STRANDS, login);
        invalidate::eligibility_changed(graph, login, work)?;
        if has_other_names {
            invalidate::traits_changed(graph, login, true, work)?;
        }
    }
    Ok(())
}

/// The class of a login that also gave these contacts for others.
fn with_foreign(class: Class, contacts: BTreeSet<KeyId>) -> Class {
    match class {
        class if contacts.is_empty() => class,
        Class::Staff { own } => Class::Staff { own: &own - &contacts },
        Class::Proxy { foreign, traits } => Class::Proxy { foreign: &foreign | &contacts, traits },
        _ => Class::Proxy { foreign: contacts, traits: BTreeSet::new() },
    }
}

/// Whether a login goes by the names of several people, as if it typed them for others. Two names
/// are enough with several addresses. With one address they are a correction. Last names count only
/// with as many addresses, because a customer can marry.
fn goes_by_several_names<E>(
    graph: &Graph<'_, E>,
    login: KeyId,
    row: &VertexRow,
) -> Result<bool, E> {
    let rules = graph.rules;
    let mailboxes = row
        .neighbours
        .iter()
        .filter(|(rank, _)| rules.names_people(**rank) && !rules.namespace(**rank).exclusive);
    let mailboxes: u32 = mailboxes.map(|(_, count)| *count).sum();
    let min = if mailboxes > 1 { 2 } else { rules.staff_foreign_min };
    if row.traits < min {
        return Ok(false);
    }
    let are_many = |people: Vec<u32>, min: u32| {
        u32::try_from(people.len()).is_ok_and(|count| count >= min) && is_none_dominant(&people)
    };
    let (names, _) = names_and_dates(graph, login, row)?;
    Ok(has_too_many(row)
        || are_many(people_by_first_name(&names, rules), min)
        || mailboxes >= rules.staff_foreign_min
            && are_many(people(&names, rules), rules.staff_foreign_min))
}

fn class<E>(graph: &mut Graph<'_, E>, login: KeyId, row: &VertexRow) -> Result<Class, E> {
    let (mut own, mut typed) = (BTreeSet::new(), BTreeSet::new());
    for evidence in evidence_of(graph, login, row)? {
        let (on_kiosk, customers) = customers(graph, login, &evidence)?;
        if on_kiosk {
            typed.extend(customers);
        } else {
            own.extend(customers);
        }
    }
    let foreign = typed.difference(&own).count();
    let min = usize::try_from(graph.rules.staff_foreign_min).unwrap_or(usize::MAX);
    Ok(if foreign >= min { Class::Staff { own } } else { Class::Plain })
}

/// Whether a strand was typed on a kiosk, and the vertices that describe other people in it. A
/// kiosk on which a mail was opened, or that the evidence only claims, has no link to the login.
/// Neither has any kiosk of evidence that only claims its anchor.
fn customers<E>(
    graph: &mut Graph<'_, E>,
    login: KeyId,
    evidence: &Evidence,
) -> Result<(bool, Vec<KeyId>), E> {
    let rules = graph.rules;
    let vertices = graph.vertices_of(evidence);
    let mut on_kiosk = false;
    for (vertex, _) in &vertices {
        let is_kiosk = |row: &VertexRow| evidence.trust >= row.trust() && rules.is_kiosk(row);
        on_kiosk |= !evidence.from_mail && graph.vertex(*vertex)?.is_some_and(is_kiosk);
    }
    if on_kiosk && let Some(anchor) = graph.anchor_of(evidence).filter(|anchor| *anchor != login) {
        on_kiosk = !graph.is_claim(&graph.index_key(evidence, anchor))?;
    }
    let others = vertices
        .into_iter()
        .filter(|(vertex, rank)| *vertex != login && rules.namespace(*rank).describes)
        .map(|(vertex, _)| vertex);
    Ok((on_kiosk, others.collect()))
}
