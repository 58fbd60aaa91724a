//! The form around the steps of an import or an undo. The script replaces only `#step`.

use acquaint_import::upload::{FILE_BYTES_MAX, ROWS_MAX};
use http::StatusCode;
use maud::{Markup, html};

use super::form::too_large;
use crate::Viewer;
use crate::assets::IMPORT_SCRIPT;
use crate::layout::{Area, document};
use crate::response::{self, Response};
use crate::view::{Url, heading, number, sentence};

pub(super) fn page(viewer: &Viewer, title: &'static str, about: &str, content: Markup) -> Response {
    let page = Area::Import.page(title, html! { (heading(title, about)) (content) });
    response::html(StatusCode::OK, document(page, Some(viewer)))
}

/// A step below the field of the file.
pub(super) fn with_file(viewer: &Viewer, content: Markup) -> Response {
    let form = html! {
        form.import.stack method="post" action=(Url::of("/import")) enctype="multipart/form-data"
            data-steps autocomplete="off" {
            .card {
                .controls {
                    label.wide {
                        "File"
                        small {
                            "CSV or Excel (xlsx), with the names of the columns at the top. Up to "
                            (FILE_BYTES_MAX >> 20) " MB and " (number(ROWS_MAX)) " rows."
                        }
                        input type="file" name="file" required data-bytes-max=(FILE_BYTES_MAX);
                    }
                    // The key Enter presses the first button, which must not import.
                    button { "Preview" }
                }
                p #large .notice.bad role="alert" hidden { (sentence(&too_large())) }
                p.quiet.unscripted { "Without scripts, choose the same file again at each step." }
            }
            (step(content))
        }
    };
    let about = "Customers, orders, tickets, subscriptions and more. You see the effect before \
                 anything is stored.";
    page(viewer, "Import a list", about, form)
}

/// The end of a form with `data-steps`.
pub(super) fn step(content: Markup) -> Markup {
    html! {
        #step .stack tabindex="-1" { (content) }
        p.notice.at-work.waiting { "Working… Keep this page open." }
        script type="module" src=(IMPORT_SCRIPT.url()) {}
    }
}

/// The buttons of work in progress. The script continues after `seconds`, if there are any.
pub(super) fn continuation(seconds: Option<u64>) -> Markup {
    html! {
        button.primary.at-rest name="do" value="continue" data-continues=[seconds] { "Continue" }
        button #pause .at-work type="button" { "Pause" }
    }
}

/// Numbers with their labels.
pub(super) fn figures(all: &[(&str, u64)]) -> Markup {
    html! {
        ul.figures {
            @for (label, count) in all { li { small { (label) } strong { (number(*count)) } } }
        }
    }
}
