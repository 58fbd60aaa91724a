//! The tracking messages of a mail: its side, its customers and its conversation.

use serde_json::{Value, json};

use crate::company::{is_at_provider, parts};
use crate::skip::{is_form, is_robot};
use crate::{Company, Mail, Skip};

/// The recipients of a reply that get its message.
const ANSWERED_MAX: usize = 10;
/// The names of shared inboxes. Their forwards hand a known request to a colleague.
pub(crate) const INBOXES: [&str; 10] = [
    "support", "help", "helpdesk", "service", "info", "contact", "kontakt", "hello", "care", "team",
];

/// The writer of a mail, with the addresses of its customers.
enum Writer<'a> {
    Customer(&'a str),
    /// A visitor, through a form.
    Visitor(&'a str),
    /// A customer whose mail, with this text, an employee has forwarded to the company.
    Forwarded(&'a str, &'a str),
    Agent(Vec<&'a str>),
    /// An employee who answers through the company's list, to whoever has written in the thread.
    AgentOnList,
}

impl Mail {
    /// A message for each customer. Its only identifier is that customer's address.
    ///
    /// A reply also gives one that names nobody, and answers all requests of its thread. It has the
    /// words only if it went to the company's list, and then as a summary for staff.
    pub fn messages(&self, company: &Company) -> Result<Vec<Value>, Skip> {
        if let Some((event, customer)) = self.opt_out(company) {
            return Ok(vec![self.event(event, customer)]);
        }
        if self.is_put_aside {
            return Err(Skip::DraftOrSpam);
        }
        let writer = self.writer(company);
        self.check_headers(company, matches!(writer, Ok(Writer::Visitor(_))))?;
        Ok(match writer? {
            Writer::Customer(address) | Writer::Visitor(address) => {
                vec![self.message(["Email Received", "customer", "sender_name"], address)]
            }
            Writer::Forwarded(address, text) => {
                // The name and the words above the forward are those of the employee.
                let text = text.to_owned();
                let own = Self { text, sender_name: None, forward: None, ..self.clone() };
                vec![own.message(["Email Received", "customer", "sender_name"], address)]
            }
            Writer::Agent(addresses) => {
                let mut messages = Vec::new();
                for (place, address) in addresses.into_iter().enumerate() {
                    let mut message = self.message(["Email Sent", "agent", "agent_name"], address);
                    if place > 0 {
                        message["messageId"] = json!(format!("mail-{}-{place}", self.id));
                    }
                    messages.push(message);
                }
                messages.extend(self.is_reply().then(|| self.for_thread(false)));
                messages
            }
            Writer::AgentOnList => vec![self.for_thread(true)],
        })
    }

    /// The sender and the `Reply-To` of a customer's mail, if that can be a stranger to the sender.
    /// A sender with several of these can be a form.
    pub fn other_reply_address(&self, company: &Company) -> Option<(&str, &str)> {
        let other = self.reply_to.as_deref().filter(|other| parts(other) != parts(&self.from))?;
        let is_stranger = (!is_one_site(&self.from, other) || is_at_provider(other))
            && !company.has(other)
            && !is_robot(other);
        let is_request = matches!(self.writer(company), Ok(Writer::Customer(_)))
            && self.opt_out(company).is_none()
            && !self.is_put_aside
            && self.check_headers(company, false).is_ok();
        (is_stranger && is_request).then_some((&self.from, other))
    }

    /// Refuses a mail whose headers say that no person has written it for this mailbox.
    fn check_headers(&self, company: &Company, is_of_visitor: bool) -> Result<(), Skip> {
        // A shared inbox can be a list, as in Google Groups.
        let is_own_list = self.list.as_deref().is_some_and(|list| company.has(list));
        // A newsletter can have a `no-reply` sender and another site in `Reply-To`, too.
        let may_be_bulk =
            is_own_list || is_of_visitor && (is_form(&self.from) || company.has(&self.from));
        let skip = if is_of_visitor { self.skip_of_form } else { self.skip };
        skip.filter(|skip| !(*skip == Skip::Bulk && may_be_bulk)).map_or(Ok(()), Err)
    }

    /// The message for a customer. `name` is the property with the name of the sender.
    fn message(&self, [event, from, name]: [&str; 3], customer: &str) -> Value {
        let mut message = self.event(event, customer);
        let properties = &mut message["properties"];
        *properties =
            json!({"conversation_id": format!("mail-{:016x}", self.thread), "from": from});
        let forward = self.forward.as_ref().filter(|_| from == "customer");
        for (property, text) in [
            (name, self.sender_name.as_ref()),
            ("subject", self.subject.as_ref()),
            ("text", Some(&self.text)),
            ("forwarded", forward.map(|forward| &forward.text)),
        ] {
            if let Some(text) = text.filter(|text| !text.is_empty()) {
                properties[property] = json!(text);
            }
        }
        if !self.attachments.is_empty() {
            properties["attachments"] = json!(self.attachments);
        }
        if self.is_truncated {
            properties["truncated"] = true.into();
        }
        message
    }

    fn is_reply(&self) -> bool {
        self.thread != self.key && self.forward.is_none()
    }

    /// The reply of an employee as a message that names nobody.
    fn for_thread(&self, has_words: bool) -> Value {
        let mut message = self.message(["Email Sent", "agent", "agent_name"], "");
        message["messageId"] = json!(format!("mail-{}-thread", self.id));
        message["context"] = json!({"channel": "email"});
        if let Some(properties) = message["properties"].as_object_mut().filter(|_| !has_words) {
            properties.retain(|name, _| name == "conversation_id" || name == "from");
        }
        // No customer is among the recipients, so the words can be a remark among colleagues. Staff
        // read a summary in the conversation, and a customer's token does not.
        if let Some(text) = message["properties"].as_object_mut().and_then(|all| all.remove("text"))
        {
            message["properties"]["summary"] = text;
        }
        message
    }

    /// An event of a customer, without properties.
    fn event(&self, event: &str, customer: &str) -> Value {
        let mut message = json!({
            "type": "track",
            "event": event,
            "messageId": format!("mail-{}", self.id),
            "context": { "channel": "email", "traits": { "email": customer } },
        });
        if let Some(time) = &self.time {
            message["timestamp"] = json!(time);
        }
        message
    }

    /// The event and the customer of an opt-out that a program reports to the company.
    fn opt_out(&self, company: &Company) -> Option<(&'static str, &str)> {
        let (event, customer) = match &self.complainant {
            Some(address) => ("Email Marked as Spam", address),
            None => ("Unsubscribed", self.is_unsubscription().then_some(&self.from)?),
        };
        let is_customer = !customer.is_empty() && !company.has(customer) && !is_robot(customer);
        let is_for_company = self.addresses().any(|address| company.has(address));
        (is_customer && is_for_company).then_some((event, customer))
    }

    fn writer(&self, company: &Company) -> Result<Writer<'_>, Skip> {
        if !self.addresses().any(|address| company.has(address)) {
            return Err(Skip::Unrelated);
        }
        let is_customer = |address: &&str| !company.has(address) && !is_robot(address);
        let from = self.from.as_str();
        if is_customer(&from) {
            return Ok(Writer::Customer(from));
        }
        // A list that passes a mail on can write its own address as the sender, and the writer's
        // as `Reply-To`.
        let is_of_staff =
            |address: &str| company.has(address) && self.list.as_deref() != Some(address);
        let is_rewritten = self.list.as_deref() == Some(from);
        let is_agent =
            is_of_staff(from) || is_rewritten && self.reply_to.as_deref().is_some_and(is_of_staff);
        let mut recipients = Vec::new();
        for address in self.recipients.iter().map(String::as_str).filter(is_customer) {
            if is_agent && !recipients.contains(&address) {
                recipients.push(address);
            }
        }
        // A contact form sends in the name of the site, with the visitor as `Reply-To`. It can send
        // the visitor a copy.
        let visitor = self.reply_to.as_deref().filter(is_customer).filter(|visitor| {
            (company.has(from) || !is_one_site(from, visitor))
                && recipients.iter().all(|recipient| recipient == visitor)
        });
        if let Some(visitor) = visitor {
            return Ok(Writer::Visitor(visitor));
        }
        if is_robot(from) {
            return Err(if is_form(from) { Skip::Form } else { Skip::Automatic });
        }
        if !recipients.is_empty() {
            // A reply answers all who have it, but a circular is no conversation with each.
            recipients.truncate(if self.thread == self.key { 1 } else { ANSWERED_MAX });
            return Ok(Writer::Agent(recipients));
        }
        if is_agent && self.is_reply() && self.list.as_deref().is_some_and(|list| company.has(list))
        {
            return Ok(Writer::AgentOnList);
        }
        let is_new = !self.has_known_thread && !INBOXES.contains(&parts(from).0);
        let forward = self.forward.as_ref().filter(|_| is_new).ok_or(Skip::Internal)?;
        let author = forward.from.as_deref().filter(is_customer).ok_or(Skip::Internal)?;
        Ok(Writer::Forwarded(author, &forward.text))
    }
}

/// Whether the domain of one address is that of the other, or a part of it.
fn is_one_site(a: &str, b: &str) -> bool {
    parts(a).1.rsplit('.').zip(parts(b).1.rsplit('.')).all(|(a, b)| a == b)
}

/// Whether a message of a mail is that of a customer, and not that of its whole thread.
pub fn names_customer(message: &Value) -> bool {
    message["context"].get("traits").is_some() || message.get("anonymousId").is_some()
}
