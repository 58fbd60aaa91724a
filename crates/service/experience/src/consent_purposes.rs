//! Checks the consent purposes that people type.
//!
//! A purpose that only customers have is accepted, but never named in a response: any page can
//! send one.

use acquaint_access::{Caller, Workspace};
use acquaint_api::ErrorCode;
use acquaint_api::profiles::{ConsentPurposesBody, ConsentPurposesQuery};
use acquaint_customer_view::ReadContext;
use acquaint_error::Error;
use acquaint_experience_rows::customers::Rows;
use acquaint_profile::{Timestamp, same_purpose, unknown_purpose};
use serde_json::Value;

use crate::Segments;
use crate::definitions::invalid_segment;
use crate::segments::invalid;

/// The customers among whom the grant of an undeclared purpose is looked for.
const CUSTOMERS_MAX: usize = 100_000;

/// A purpose in a definition.
struct Named<'a> {
    /// Its place, as a JSON pointer.
    pointer: String,
    purpose: &'a str,
}

impl<'a> Named<'a> {
    /// The purposes in the conditions and the trigger of a definition.
    fn all(definition: &'a Value) -> Vec<Self> {
        let mut all = Vec::new();
        Self::add(definition, "", &mut all);
        all
    }

    fn add(part: &'a Value, pointer: &str, all: &mut Vec<Self>) {
        for place in ["/consent", "/trigger/purpose"] {
            let purpose = part.pointer(place).and_then(Value::as_str);
            all.extend(
                purpose.map(|purpose| Self { pointer: format!("{pointer}{place}"), purpose }),
            );
        }
        for list in ["stage", "all", "any"] {
            for (index, inner) in part[list].as_array().into_iter().flatten().enumerate() {
                Self::add(inner, &format!("{pointer}/{list}/{index}"), all);
            }
        }
        for member in ["when", "not"] {
            if let Some(inner) = part.get(member) {
                Self::add(inner, &format!("{pointer}/{member}"), all);
            }
        }
    }
}

impl Segments {
    /// The consent purposes of the workspace. It fails if the one to check is unknown.
    pub async fn consent_purposes(
        &self,
        caller: &Caller,
        query: &ConsentPurposesQuery,
    ) -> Result<ConsentPurposesBody, Error> {
        if caller.is_public() {
            let message = "cannot list the consent purposes: the write key is public";
            return Err(Error::refused(ErrorCode::Forbidden, message));
        }
        let workspace = self.local.workspace(caller.workspace)?;
        let purposes = workspace.known_consent_purposes();
        if let Some(purpose) = &query.check
            && !self.knows_purpose(caller, &workspace, purpose).await?
        {
            return Err(invalid(unknown_purpose(purpose, &purposes)));
        }
        Ok(ConsentPurposesBody { purposes: purposes.into_iter().map(str::to_owned).collect() })
    }

    /// Fails if a definition names an unknown purpose. Those of the definition that it replaces
    /// pass, so that it can still be edited.
    pub(crate) async fn check_purposes(
        &self,
        caller: &Caller,
        definition: &Value,
        replaced: &Value,
    ) -> Result<(), Error> {
        let workspace = self.local.workspace(caller.workspace)?;
        let mut passed = Vec::from_iter(Named::all(replaced).iter().map(|one| one.purpose));
        for Named { pointer, purpose } in Named::all(definition) {
            if passed.iter().any(|one| same_purpose(one, purpose)) {
                continue;
            }
            if !self.knows_purpose(caller, &workspace, purpose).await? {
                let message = unknown_purpose(purpose, &workspace.known_consent_purposes());
                return Err(invalid_segment(format!("{pointer}: {message}")));
            }
            passed.push(purpose);
        }
        Ok(())
    }

    async fn knows_purpose(
        &self,
        caller: &Caller,
        workspace: &Workspace,
        purpose: &str,
    ) -> Result<bool, Error> {
        if workspace.known_consent_purposes().iter().any(|one| same_purpose(one, purpose)) {
            return Ok(true);
        }
        // A token for one customer learns nothing about the others.
        if caller.is_confined() || self.require_evaluator().is_err() {
            return Ok(false);
        }
        self.is_granted_by_anybody(caller, purpose.to_owned()).await
    }

    async fn is_granted_by_anybody(&self, caller: &Caller, purpose: String) -> Result<bool, Error> {
        self.usage.check_lookups(caller, 1)?;
        self.catch_up(caller.workspace, None).await?;
        let store = self.result_store()?;
        let read = move |context: &ReadContext<'_>| {
            let rows = Rows { view: store.view(), workspace: context.workspace.id };
            let (mut is_granted, mut customers) = (false, 0);
            rows.customers(None, |_, encoded| {
                is_granted = encoded.row()?.has_granted(&purpose, Timestamp::MIN);
                customers += 1;
                Ok(!is_granted && customers < CUSTOMERS_MAX)
            })?;
            Ok(is_granted)
        };
        self.reads.read_for_write(caller, read).await
    }
}
