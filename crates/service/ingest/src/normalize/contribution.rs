//! The contribution of one message to the identity evidence.
//!
//! - The day is that of the interaction. For a public key it is the day of receipt: distinct days
//!   make a link strong, and a browser must not be able to invent them.
//! - Names and birth dates come from the traits of a person, never from those of a group.
//! - Names are stored in the spelling in which they are compared. Stand-ins and default dates are
//!   left out.
//! - A statement about a known customer has the least authority. With that of a server, it would
//!   end the links that only public keys have made.
//! - So has a message whose address a visitor has typed, although a server passes it on.

use std::collections::BTreeMap;

use acquaint_identity::{Contribution, Day, Moment, NameFields, NameRules, PersonName, Trust};
use acquaint_profile::{
    FIRST_NAME_TRAITS, FULL_NAME_TRAITS, Interaction, Kind, LAST_NAME_TRAITS, MessageId, Value,
    ascii_digits,
};

/// Traits with a birth date.
const BIRTH_DATE_TRAITS: [&str; 4] = ["birthday", "birthDate", "birth_date", "dateOfBirth"];

/// The years of a birth. Others are of another calendar, such as the Persian or the Thai one, and
/// would contradict the same day in this one.
const BIRTH_YEARS: std::ops::Range<i16> = 1800..2200;

/// The member of the context by which a sender says that nobody has checked the identifiers.
const TYPED: &str = "typedByVisitor";

type Traits = BTreeMap<String, Value>;

/// The contribution of a normalized interaction.
pub fn of(interaction: &Interaction, trust: Trust) -> Contribution {
    let day = match trust {
        Trust::Public | Trust::Verified => interaction.received.day(),
        Trust::Server => interaction.time.day(),
    };
    let own = (interaction.kind != Kind::Group).then_some(&interaction.traits);
    let of_context = context_traits(interaction);
    let traits: Vec<&Traits> = own.into_iter().chain(&of_context).collect();
    let is_statement = interaction.message_id.is(MessageId::STATEMENT)
        && interaction.identifiers.iter().count() == 1;
    let is_typed = interaction.context.get(TYPED) == Some(&Value::Bool(true));
    Contribution {
        trust: if is_statement || is_typed { Trust::Public } else { trust },
        alias: interaction.kind == Kind::Alias,
        from_mail: interaction.is_from_mail(),
        day: Day(day.0),
        first_name: comparable_name(&traits),
        birth_date: birth_date(&traits),
        identified_at: identified_at(interaction, of_context.as_ref()),
    }
}

/// The time of a message that sets the address or the phone of a login. Other messages have none,
/// so that a further one of the same day leaves the evidence unchanged.
fn identified_at(interaction: &Interaction, of_context: Option<&Traits>) -> Option<Moment> {
    let stated = if interaction.states_in_context() { of_context? } else { &interaction.traits };
    let gives_contact = interaction.kind == Kind::Identify
        && text(&[stated], &["email", "phone"]).is_some()
        && interaction.identifiers.iter().any(|one| one.namespace.as_str() == "user_id");
    // Neither the rows of a table nor two messages that state one time replace each other.
    gives_contact.then(|| match interaction.message_id.is(MessageId::LINE) {
        true => Moment(interaction.time.day().start().0, 0),
        false => Moment(
            interaction.time.0,
            u64::from_be_bytes(interaction.sequence.instant().to_bytes()),
        ),
    })
}

/// The traits in the context. Those of the message take precedence.
fn context_traits(interaction: &Interaction) -> Option<Traits> {
    match interaction.context.get("traits") {
        Some(Value::Map(traits)) => Some(traits.unpack()),
        _ => None,
    }
}

fn text<'a>(traits: &[&'a Traits], names: &[&str]) -> Option<&'a str> {
    traits
        .iter()
        .flat_map(|traits| names.iter().filter_map(|name| traits.get(*name)))
        .filter_map(Value::as_str)
        .map(str::trim)
        .find(|text| !text.is_empty())
}

fn comparable_name(traits: &[&Traits]) -> Option<String> {
    person_name(traits).map(|name| name.as_str().to_owned())
}

fn person_name(traits: &[&Traits]) -> Option<PersonName> {
    NameRules::standard().read(&NameFields {
        first: text(traits, &FIRST_NAME_TRAITS),
        last: text(traits, &LAST_NAME_TRAITS),
        full: text(traits, &FULL_NAME_TRAITS),
    })
}

/// `YYYY-MM-DD`, from a date or a time that begins with the year, in any digits and with any marks
/// between its numbers. An invalid date and a default one are ignored.
fn birth_date(traits: &[&Traits]) -> Option<String> {
    let given = ascii_digits(text(traits, &BIRTH_DATE_TRAITS)?);
    let mut numbers = given.split(|one: char| !one.is_ascii_digit()).filter(|run| !run.is_empty());
    let year = numbers.next()?.parse().ok().filter(|year| BIRTH_YEARS.contains(year))?;
    let month = numbers.next()?.parse().ok()?;
    let day = numbers.next()?.parse().ok()?;
    let date = jiff::civil::Date::new(year, month, day).ok()?;
    Some(date.to_string()).filter(|date| NameRules::standard().is_birth_date(date))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use serde_json::json;

    use super::*;

    #[test]
    fn names_and_dates_are_read_as_senders_write_them() {
        for (traits, name, date) in [
            (
                json!({"firstName": "Dr. Zoë", "birthday": "1984-05-06"}),
                Some("zoe"),
                Some("1984-05-06"),
            ),
            (
                json!({"given_name": "Mary Holt", "birthDate": "1984-05-06T00:00:00Z"}),
                Some("mary|holt"),
                Some("1984-05-06"),
            ),
            (json!({"name": "Holt, Mary", "birthday": "1900-01-01"}), Some("mary|holt"), None),
            (json!({"first_name": "Guest", "birthday": "6.5.1984"}), None, None),
            (json!({"lastName": "Holt"}), Some("|holt"), None),
            (json!({"birthday": "١٩٨٤-٠٥-٠٦"}), None, Some("1984-05-06")),
            (json!({"birthday": "１９８４年５月６日"}), None, Some("1984-05-06")),
            (json!({"birthday": "१९८४ / ०५ / ०६"}), None, Some("1984-05-06")),
            (json!({"birthday": "۱۳۶۳/۰۲/۱۶"}), None, None),
            (json!({"name": "Hale Tools Ltd"}), None, None),
        ] {
            let traits = Value::map_from_json("traits", traits).unwrap();
            let read = (comparable_name(&[&traits]), birth_date(&[&traits]));
            assert_eq!((read.0.as_deref(), read.1.as_deref()), (name, date), "{traits:?}");
        }
    }
}
