//! The tracking message of a mail: its side, its customer and its conversation.

use serde_json::{Value, json};

use crate::company::parts;
use crate::skip::is_robot;
use crate::{Company, Mail, Skip};

/// The writer of a mail.
enum Side {
    Customer,
    Agent,
}

impl Mail {
    /// The message. Its only identifier is the customer's address.
    pub fn message(&self, company: &Company) -> Result<Value, Skip> {
        if let Some((event, customer)) = self.opt_out(company) {
            return Ok(self.event(event, customer));
        }
        // A shared inbox can be a list, as in Google Groups.
        let is_own_list = self.list.as_deref().is_some_and(|list| company.has(list));
        if let Some(skip) = self.skip.filter(|skip| !(*skip == Skip::Bulk && is_own_list)) {
            return Err(skip);
        }
        let (side, customer) = self.customer(company)?;
        let (event, from, name) = match side {
            Side::Customer => ("Email Received", "customer", "sender_name"),
            Side::Agent => ("Email Sent", "agent", "agent_name"),
        };
        let mut message = self.event(event, customer);
        let properties = &mut message["properties"];
        *properties =
            json!({"conversation_id": format!("mail-{:016x}", self.thread), "from": from});
        for (property, text) in [
            (name, self.sender_name.as_ref()),
            ("subject", self.subject.as_ref()),
            ("text", Some(&self.text)),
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
        Ok(message)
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

    /// The side of the writer, and the address of the customer.
    fn customer(&self, company: &Company) -> Result<(Side, &str), Skip> {
        if !self.addresses().any(|address| company.has(address)) {
            return Err(Skip::Unrelated);
        }
        let is_customer = |address: &&str| !company.has(address) && !is_robot(address);
        let from = self.from.as_str();
        if is_customer(&from) {
            return Ok((Side::Customer, from));
        }
        // A list that passes a mail on can write its own address as the sender.
        let is_agent = company.has(from) && self.list.as_deref() != Some(from);
        let recipient = self.recipients.iter().map(String::as_str).find(is_customer);
        // A contact form sends in the name of the site, with the customer as `Reply-To`.
        let writer = self.reply_to.as_deref().filter(is_customer);
        let writer = writer.filter(|writer| company.has(from) || !is_one_site(from, writer));
        match (recipient.filter(|_| is_agent), writer) {
            (None, Some(writer)) => Ok((Side::Customer, writer)),
            _ if is_robot(from) => Err(Skip::Automatic),
            (Some(recipient), _) => Ok((Side::Agent, recipient)),
            (None, None) => Err(Skip::Internal),
        }
    }
}

/// Whether the domain of one address is that of the other, or a part of it.
fn is_one_site(a: &str, b: &str) -> bool {
    parts(a).1.rsplit('.').zip(parts(b).1.rsplit('.')).all(|(a, b)| a == b)
}
