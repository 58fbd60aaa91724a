//! Converts a request to tracking messages.
//!
//! - The mapping does not get the credentials of the request, so it cannot store them.
//! - A message id depends only on the connector and the event, so a retry is a duplicate.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

use acquaint_mail::{Company, Mail, Skip, names_customer};

use crate::mapping::{Budget, Value, short_digest};
use crate::protocol::Format;
use crate::request::{Field, fields};
use crate::verifier::TOKEN_PARAMETER;
use crate::{BODY_BYTES_MAX, Effort, Error, Mapping, Protocol, Request, options};

/// The longest message id. A digest stands for a longer one.
const MESSAGE_ID_BYTES_MAX: usize = 100;
/// The headers with credentials, beside that of the protocol.
const CREDENTIALS: [&str; 3] = ["authorization", "proxy-authorization", "cookie"];

/// The result of a mapping. Without messages and key, the event is ignored.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Event {
    /// The tracking messages, as JSON.
    pub messages: Vec<String>,
    /// The key of the customer whose context the reply has.
    pub context_key: Option<String>,
    /// The number of its parts that give no message, by reason. An ignored event has at least one.
    pub left_out: BTreeMap<String, u64>,
}

/// The mapping of a connector, with its settings.
pub struct Converter {
    name: String,
    protocol: Protocol,
    mapping: Mapping,
    options: Value,
    answer: Option<Mapping>,
    /// The addresses of the company, if the bodies are mails.
    company: Option<Company>,
}

impl Converter {
    /// The converter of the connector with this name.
    pub fn new(
        name: &str,
        protocol: &Protocol,
        mapping: Mapping,
        options: &toml::Table,
    ) -> Result<Self, Error> {
        let options = &options::with_plain_times(options);
        // An operator's own `answer` can have options of its own.
        if let Some(preset) = mapping.preset
            && protocol.answer == Protocol::new(Some(preset), &toml::Table::new())?.answer
        {
            options::check(preset, options)?;
        }
        let json = serde_json::to_vec(options).unwrap_or_default();
        Ok(Self {
            name: name.to_owned(),
            protocol: protocol.clone(),
            mapping,
            options: Value::parse(&json, &Budget::new(Effort::Full))?,
            answer: protocol.answer.as_deref().map(Mapping::parse).transpose()?,
            company: (protocol.body == Format::Mail).then(|| company(options)).transpose()?,
        })
    }

    /// The protocol.
    pub fn protocol(&self) -> &Protocol {
        &self.protocol
    }

    /// Converts a request, without checking its sender.
    pub fn convert(&self, request: &Request, effort: Effort) -> Result<Event, Error> {
        without_panic(|| {
            let budget = Budget::new(effort);
            let mut outputs = Vec::new();
            for body in self.bodies(&request.body, &budget)? {
                outputs.extend(self.mapping.outputs(self.input(request, body, &budget)?, &budget)?);
            }
            let event = self.event(&outputs, &request.body, &budget)?;
            let mut left_out = budget.into_left_out();
            if outputs.is_empty() && left_out.is_empty() {
                left_out.insert("the mapping emits nothing".to_owned(), 1);
            }
            Ok(Event { left_out, ..event })
        })
    }

    /// The same converter with the option `test`.
    pub fn with_test_events(self) -> Result<Self, Error> {
        let members = [self.options.as_object()?, &[("test".into(), Value::Bool(true))]].concat();
        Ok(Self { options: Value::object(members, &Budget::new(Effort::Full))?, ..self })
    }

    /// The body of a successful reply, given the context of the customer if there is one.
    pub fn reply(&self, context: Option<&str>) -> Result<String, Error> {
        let Some(answer) = &self.answer else { return Ok(self.protocol.reply.clone()) };
        without_panic(|| {
            let budget = Budget::new(Effort::Brief);
            let input = vec![
                ("known".into(), Value::Bool(context.is_some())),
                ("context".into(), Value::text(context.unwrap_or_default(), &budget)?),
                ("options".into(), self.options.clone()),
            ];
            match answer.outputs(Value::object(input, &budget)?, &budget)?.as_slice() {
                [reply] => Ok(reply.write(&budget)?),
                _ => Err(failed("`answer` must emit one value")),
            }
        })
    }

    /// The parsed body, unless it has no event. A mail has one for each of its customers.
    fn bodies(&self, body: &[u8], budget: &Budget) -> Result<Vec<Value>, Error> {
        if body.trim_ascii().is_empty() {
            budget.leave_out("the body is empty")?;
            return Ok(Vec::new());
        }
        if let Some(company) = &self.company {
            return mail_messages(body, company, self.mapping.preset.is_some(), budget);
        }
        if self.protocol.body == Format::Form {
            return Ok(vec![object(fields(body)?, budget)?]);
        }
        Value::parse(body, budget).map(|body| vec![body]).map_err(|stop| match stop.into() {
            Error::Mapping { reason, .. } => Error::Body(reason),
            limit => limit,
        })
    }

    fn input(&self, request: &Request, body: Value, budget: &Budget) -> Result<Value, Error> {
        let credentials = CREDENTIALS.into_iter().chain(self.protocol.header.as_deref());
        let mut headers = Vec::with_capacity(request.headers.len());
        for (name, value) in &request.headers {
            if !credentials.clone().any(|credential| credential.eq_ignore_ascii_case(name)) {
                headers.push((name.to_ascii_lowercase().into(), value.into()));
            }
        }
        let mut query = fields(request.query.as_bytes())?;
        query.retain(|(name, _)| name != TOKEN_PARAMETER);
        let members = vec![
            ("body".into(), body),
            ("headers".into(), object(headers, budget)?),
            ("options".into(), self.options.clone()),
            ("query".into(), object(query, budget)?),
        ];
        Ok(Value::object(members, budget)?)
    }

    fn event(&self, outputs: &[Value], body: &[u8], budget: &Budget) -> Result<Event, Error> {
        let body_digest = LazyCell::new(|| short_digest(body));
        let mut event = Event::default();
        for (place, output) in outputs.iter().enumerate() {
            let members = output.as_object().map_err(|_| output.is_not("a message"))?;
            if matches!(output.member("type"), Some(Value::Text(kind)) if &**kind == "context") {
                if self.answer.is_none() {
                    return Err(failed("the type `context` needs `answer` in the protocol"));
                }
                let key = output.member("key").unwrap_or(&Value::Null);
                event.context_key = Some(key.as_text()?.to_string());
                continue;
            }
            let id = match output.member("messageId") {
                Some(Value::Text(id)) if !id.is_empty() => id.to_string(),
                Some(Value::Integer(id)) => id.to_string(),
                None | Some(Value::Null | Value::Text(_)) => format!("{}:{place}", *body_digest),
                Some(other) => return Err(other.is_not("a string as `messageId`").into()),
            };
            budget.read(id.len())?;
            let id = ("messageId".into(), Value::text(&self.message_id(&id), budget)?);
            let message = Value::object([members, &[id]].concat(), budget)?;
            event.messages.push(message.write(budget)?);
        }
        Ok(event)
    }

    fn message_id(&self, of_vendor: &str) -> String {
        let whole = format!("{}:{of_vendor}", self.name);
        if whole.len() <= MESSAGE_ID_BYTES_MAX {
            return whole;
        }
        format!("{}:{}", self.name, short_digest(of_vendor.as_bytes()))
    }
}

/// The messages of a mail. An operator's own mapping can rely on a customer, so only the preset
/// gets those `for_threads`.
fn mail_messages(
    body: &[u8],
    company: &Company,
    for_threads: bool,
    budget: &Budget,
) -> Result<Vec<Value>, Error> {
    let mut mail = Mail::parse(body).map_err(|error| Error::Body(error.to_string()))?;
    if body.len() >= BODY_BYTES_MAX {
        mail.is_truncated = true;
        budget.leave_out("the end of a large mail")?;
    }
    let messages = mail.messages_without_asking(company).and_then(|mut messages| {
        messages.retain(|message| for_threads || names_customer(message));
        if messages.is_empty() { Err(Skip::Internal) } else { Ok(messages) }
    });
    if let Err(reason) = &messages {
        budget.leave_out(&reason.to_string())?;
    }
    let texts = messages.unwrap_or_default().into_iter().map(|message| message.to_string());
    texts.map(|text| Ok(Value::parse(text.as_bytes(), budget)?)).collect()
}

fn company(options: &toml::Table) -> Result<Company, Error> {
    let invalid = |reason| Error::Definition(format!("invalid `options.company`: {reason}"));
    let list = options.get("company").and_then(|list| list.clone().try_into::<Vec<String>>().ok());
    let expected = "expected a list of the company's addresses or domains";
    let list = list.ok_or_else(|| invalid(expected.to_owned()))?;
    Company::new(&list).map_err(|error| invalid(error.to_string()))
}

fn object(fields: Vec<Field<'_>>, budget: &Budget) -> Result<Value, Error> {
    let mut members = Vec::with_capacity(fields.len());
    for (name, value) in fields {
        members.push((name.into(), Value::text(&value, budget)?));
    }
    Ok(Value::object(members, budget)?)
}

fn failed(reason: &str) -> Error {
    Error::Mapping { reason: reason.to_owned(), raised: None }
}

/// Turns a panic into the failure of one event. A run changes nothing that others share.
fn without_panic<T>(run: impl FnOnce() -> Result<T, Error>) -> Result<T, Error> {
    catch_unwind(AssertUnwindSafe(run)).unwrap_or_else(|_| Err(failed("internal error")))
}
