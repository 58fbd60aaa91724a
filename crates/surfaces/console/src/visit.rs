//! One request to the console, from its bytes to its response.

use acquaint_api::{ErrorCode, ReadOptions, ServiceError};
use acquaint_graph_svg::plain_svg;
use bytes::Bytes;
use http::request::Parts;
use http::{Method, StatusCode};

use crate::layout::{Page, document};
use crate::pages::computed::Saved;
use crate::request::{Cost, Fields, Login, Route, origin};
use crate::response::{self, Response};
use crate::view::in_zone;
use crate::view::terms::explanation_text;
use crate::{ROOT, Session, Viewer, pages};

/// A request whose login the server has yet to authenticate.
pub struct Visit {
    route: Route,
    fields: Fields,
    login: Login,
    /// The page to show after a login.
    back: String,
    is_secure: bool,
    import: pages::import::Request,
}

impl Visit {
    /// Reads a request. Fails if it is a form from another origin.
    pub fn read(head: &Parts, body: &[u8]) -> Result<Self, ServiceError> {
        let is_form = head.method == Method::POST;
        if is_form && !origin::is_same(&head.headers) {
            let message = "cannot accept the form: it is not from a page of this console";
            return Err(ServiceError::refused(ErrorCode::Forbidden, message));
        }
        let query = head.uri.query().unwrap_or_default();
        let fields = Fields::parse(if is_form { body } else { query.as_bytes() });
        let route = Route::of(&head.method, head.uri.path());
        let login = match route {
            Route::SignIn => Login::of_form(&fields),
            _ => Login::of_cookie(&head.headers),
        };
        let back = match is_form {
            true => fields.back(),
            false => head.uri.path_and_query().map(|target| target.as_str()),
        };
        let back = back.unwrap_or(ROOT).to_owned();
        let import = pages::import::Request::of(&head.headers);
        Ok(Self { route, fields, login, back, is_secure: origin::is_secure(&head.headers), import })
    }

    /// Adds the body of a request with [`Cost::Upload`]. It is kept until all work on it has ended.
    pub fn attach(&mut self, body: Bytes) {
        self.import.body = body;
    }

    /// The login to authenticate.
    pub fn login(&self) -> &Login {
        &self.login
    }

    /// The kind of work that the response needs.
    pub fn cost(&self) -> Cost {
        self.route.cost()
    }

    /// Responds with the session of the login, or with the reason why it has none.
    pub async fn respond(&self, session: Result<Session, ServiceError>) -> http::Response<Bytes> {
        let zone = session.as_ref().map(|session| session.viewer.zone.clone());
        in_zone(zone.unwrap_or_default(), Box::pin(self.route_to_page(session))).await
    }

    async fn route_to_page(&self, session: Result<Session, ServiceError>) -> Response {
        let answer = match (&self.route, &session) {
            (Route::Asset(asset), _) => Ok(response::asset(asset, self.fields.get("v"))),
            (Route::SignOut, _) => {
                Ok(response::redirect_with_cookie(ROOT, &Login::expired_cookie()))
            }
            (_, Err(error)) => Ok(self.without_session(error)),
            (Route::SignIn, Ok(_)) => {
                let cookie = self.login.cookie(self.is_secure);
                cookie.map(|cookie| response::redirect_with_cookie(&self.back, &cookie))
            }
            (Route::Drawing(key), Ok(session)) => {
                let graph = session.service.graph(key, &ReadOptions::default()).await;
                graph.map(|graph| response::drawing(plain_svg(&graph, explanation_text)))
            }
            (Route::MembersFile(name), Ok(session)) => {
                pages::members_file(session.service.as_ref(), name, &self.fields)
                    .await
                    .map(response::csv)
            }
            (Route::SubjectFile(key, format), Ok(session)) => {
                pages::subject_file(session.service.as_ref(), key, *format)
                    .await
                    .map(response::download)
            }
            (Route::ReceiptFile(id), Ok(session)) => {
                let receipt = session.service.erasure(id).await;
                receipt.map(|body| json_file(&serde_json::json!(body)))
            }
            (Route::ReportFile, Ok(session)) => {
                let report = pages::wrong_merge::report(session.service.as_ref(), &self.fields);
                report.await.map(|body| json_file(&serde_json::json!(body)))
            }
            (Route::SaveSegment, Ok(Session { service, viewer })) => {
                Ok(match pages::save_segment(service.as_ref(), &self.fields).await {
                    Ok(next) => response::redirect(next.as_str()),
                    Err(error) => failed(
                        &error,
                        pages::unsaved_segment(viewer, &self.fields, &error),
                        Some(viewer),
                    ),
                })
            }
            (Route::SaveComputed, Ok(Session { service, viewer })) => {
                Ok(match pages::computed::save(service.as_ref(), viewer, &self.fields).await {
                    Ok(Saved::Done(next)) => response::redirect(next.as_str()),
                    Ok(Saved::Doubtful(page)) => {
                        response::html(StatusCode::OK, document(*page, Some(viewer)))
                    }
                    Err(error) => {
                        let page = pages::computed::unsaved(viewer, &self.fields, &error);
                        failed(&error, page, Some(viewer))
                    }
                })
            }
            (Route::Import(step), Ok(session)) => {
                Box::pin(self.import.respond(*step, session, &self.fields)).await
            }
            (Route::MeasureFile, Ok(Session { service, .. })) => {
                pages::measure_customers::file(service.as_ref(), &self.fields)
                    .await
                    .map(response::csv)
            }
            (Route::SaveMeasureSegment, Ok(session)) => self.save_measure_segment(session).await,
            (Route::Screen(screen), Ok(session)) => {
                let page = pages::show(screen, session, &self.fields).await;
                page.map(|page| {
                    response::html(StatusCode::OK, document(page, Some(&session.viewer)))
                })
            }
            (Route::Change(change), Ok(session)) => {
                let next = pages::change(change, session, &self.fields).await;
                next.map(|next| response::redirect(next.as_str()))
            }
        };
        let viewer = session.as_ref().ok().map(|session| &session.viewer);
        answer.unwrap_or_else(|error| failed(&error, pages::failure(&error), viewer))
    }

    async fn save_measure_segment(
        &self,
        Session { service, viewer }: &Session,
    ) -> Result<Response, ServiceError> {
        let service = service.as_ref();
        match pages::measure_customers::save(service, &self.fields).await {
            Ok(next) => Ok(response::redirect(next.as_str())),
            Err(error) => {
                let page = pages::measure::page(service, viewer, &self.fields, Some(&error));
                Ok(failed(&error, page.await?, Some(viewer)))
            }
        }
    }

    fn without_session(&self, error: &ServiceError) -> Response {
        if error.is_retryable() {
            return refusal(error);
        }
        failed(error, pages::sign_in(&self.login, error, &self.back), None)
    }
}

/// The page for a request that the server refuses before it has a session.
pub fn refusal(error: &ServiceError) -> http::Response<Bytes> {
    failed(error, pages::failure(error), None)
}

fn json_file(document: &serde_json::Value) -> Response {
    response::download(format!("{document:#}\n"))
}

fn failed(error: &ServiceError, page: Page, viewer: Option<&Viewer>) -> Response {
    let status = StatusCode::from_u16(error.code().status());
    response::html(status.unwrap_or(StatusCode::INTERNAL_SERVER_ERROR), document(page, viewer))
}
