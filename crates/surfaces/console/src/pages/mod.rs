//! The pages. Each reads through the service first, and then renders the responses.

mod accounts;
mod cluster;
mod connect;
mod customer;
mod decision;
mod duplicates;
mod erasure;
mod experience;
mod failure;
mod identity;
pub(crate) mod import;
mod merges;
mod queue;
mod review;
mod segments;
mod sources;
mod start;
mod statement;
mod story;
mod try_it;
mod what_if;
pub(crate) mod wrong_merge;

use acquaint_api::{ErrorCode, ServiceError};

use crate::Session;
use crate::layout::Page;
use crate::request::{Change, Fields, Screen};
use crate::view::Url;
pub(crate) use erasure::subject_file;
pub(crate) use experience::{customers as measure_customers, measure};
pub(crate) use failure::{failure, sign_in};
pub(crate) use segments::{computed, members_file, save_segment, unsaved_segment};

/// Returns the page of a request.
pub(crate) async fn show(
    screen: &Screen,
    Session { service, viewer }: &Session,
    fields: &Fields,
) -> Result<Page, ServiceError> {
    let service = service.as_ref();
    match screen {
        Screen::Search => start::page(service, viewer, fields).await,
        Screen::Queue => queue::page(service, viewer, fields).await,
        Screen::Connect => Ok(connect::page(viewer)),
        Screen::Keys => connect::keys::page(service, viewer, fields).await,
        Screen::CreateKey => connect::keys::create(service, viewer, fields).await,
        Screen::Webhooks => connect::webhooks::page(service, viewer, fields).await,
        Screen::CreateWebhook => connect::webhooks::create(service, viewer, fields).await,
        Screen::Webhook(id) => connect::webhook::page(service, viewer, id, fields).await,
        Screen::TestWebhook(id) => connect::webhook::test(service, viewer, id).await,
        Screen::RotateWebhook(id) => connect::webhook::rotate(service, viewer, id).await,
        Screen::Profile(key) => customer::profile(service, viewer, key, fields).await,
        Screen::Story(key, part) => story::page(service, viewer, key, *part, fields).await,
        Screen::Timeline(key) => customer::timeline(service, key, fields).await,
        Screen::Identity(key) => identity::page(service, viewer, key, fields).await,
        Screen::Membership(key) => segments::membership(service, key, fields).await,
        Screen::Privacy(key) => erasure::privacy(service, viewer, key).await,
        Screen::Accounts => accounts::list(service, fields).await,
        Screen::Account(id) => accounts::page(service, id, fields).await,
        Screen::Erasures => erasure::list(service, fields).await,
        Screen::Erasure(id) => erasure::receipt(service, id).await,
        Screen::Experience => experience::page(service, fields).await,
        Screen::Measure => measure::page(service, viewer, fields, None).await,
        Screen::Segments => segments::list(service, viewer, fields).await,
        Screen::Segment(name) => segments::page(service, viewer, name, fields).await,
        Screen::EditSegment(name) => segments::edit(service, viewer, name).await,
        Screen::SegmentForm => segments::form(service, viewer, fields).await,
        Screen::Computed => computed::page(service, viewer, fields).await,
        Screen::Candidates => review::candidates(service, viewer, fields).await,
        Screen::Duplicates => duplicates::page(service, viewer, fields).await,
        Screen::Hubs => review::hubs(service, viewer, fields).await,
        Screen::Decisions => review::decisions(service, viewer, fields).await,
        Screen::Merges => merges::page(service, viewer, fields).await,
        Screen::Preview => what_if::page(service, viewer, fields).await,
        Screen::WrongMerge => Ok(wrong_merge::page(service, viewer, fields).await),
        Screen::Sources => sources::list(service).await,
        Screen::Doctor => sources::doctor(service, viewer).await,
        Screen::Cluster => cluster::page(service).await,
        Screen::Try => try_it::page(service, fields).await,
        Screen::Send => try_it::send(service, fields).await,
        Screen::Follow => try_it::follow(service, fields).await,
        Screen::Unknown => Err(ServiceError::refused(ErrorCode::NotFound, "unknown page")),
    }
}

/// Makes a change, and returns the address of the next page.
pub(crate) async fn change(
    change: &Change,
    Session { service, viewer }: &Session,
    form: &Fields,
) -> Result<Url, ServiceError> {
    let service = service.as_ref();
    match change {
        Change::Statement(key) => statement::store(service, key, form).await,
        Change::Segment(name) => segments::change(service, name, form).await,
        Change::Answer => queue::store(service, form).await,
        Change::RevokeKey => connect::keys::revoke(service, form).await,
        Change::ResumeWebhook(id) => connect::webhook::resume(service, id).await,
        Change::DeleteWebhook(id) => connect::webhook::delete(service, id).await,
        Change::StateFact => decision::state(service, viewer, form).await,
        Change::UndoFact => decision::undo(service, form).await,
        Change::Erase => erasure::erase(service, form).await,
        Change::LiftSuppression(id) => erasure::lift(service, id).await,
        Change::MoveLeader => cluster::move_leader(service, form).await,
    }
}
