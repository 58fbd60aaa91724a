//! The preferences in a batch lookup, for some topics or one situation.

use std::collections::BTreeMap;

use acquaint_access::Caller;
use acquaint_api::ErrorCode;
use acquaint_api::profiles::{LookupBody, LookupRequest};
use acquaint_context::Selection;
use acquaint_error::Error;
use acquaint_query::parsed;

use crate::Node;

impl Node {
    /// The preferences that a request selects. It has defaults only if it names preferences.
    pub fn selection<'a>(&self, caller: &Caller, request: &'a LookupRequest) -> Selection<'a> {
        let (topics, scopes) = (request.topic.as_deref(), request.scope.as_deref());
        let names_preferences = match &request.fields {
            Some(fields) => fields.iter().any(|field| field.trim() == "preferences"),
            None => topics.or(scopes).is_some(),
        };
        let defaults = match names_preferences {
            true => self.query.default_preferences(caller.workspace),
            false => BTreeMap::new(),
        };
        Selection::new(topics, scopes, defaults)
    }

    /// Parses the JSON of a batch lookup, and applies a selection to each answer.
    pub fn selected(&self, json: &[u8], selection: &Selection<'_>) -> Result<LookupBody, Error> {
        let mut body = parsed::profiles(json, self.local.config().read.bytes_max)?;
        for answer in &mut body.answers {
            let code = answer.error.as_ref().map(|error| error.code);
            let mut of_unknown = (code == Some(ErrorCode::ProfileNotFound)).then(Vec::new);
            let own = answer.profile.as_mut().and_then(|profile| profile.preferences.as_mut());
            if let Some(preferences) = own.or(of_unknown.as_mut()) {
                answer.defaults = selection.apply(preferences);
            }
        }
        Ok(body)
    }
}
