//! The terms of a customer: the names and values for which a condition would find this customer.

use std::collections::BTreeSet;

use acquaint_profile::reading::{Data, Reading, plain_name};
use acquaint_profile::{Interaction, Kind, Value};

use super::comparison::is_blank;
use crate::condition::{Comparison, Path, text_measures};
use crate::customer::{Event, ORDER_COMPLETED};
use crate::invalid::NAME_BYTES_MAX;
use crate::{Definitions, Moment};

/// The place of a name in a condition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "the variants are those of the language")]
pub enum TermKind {
    Event,
    Property,
    Trait,
    Group,
    Preference,
    Computed,
    Measure,
    Identifier,
    Consent,
    Channel,
    Emotion,
    Stage,
}

impl TermKind {
    /// The name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Event => "event",
            Self::Property => "property",
            Self::Trait => "trait",
            Self::Group => "group",
            Self::Preference => "preference",
            Self::Computed => "computed",
            Self::Measure => "measure",
            Self::Identifier => "identifier",
            Self::Consent => "consent",
            Self::Channel => "channel",
            Self::Emotion => "emotion",
            Self::Stage => "stage",
        }
    }
}

/// A name that a customer has, with one of its values.
#[derive(Debug, Clone, Copy)]
pub struct Term<'a> {
    /// The kind of the name.
    pub kind: TermKind,
    /// The event of a property, and empty for the other kinds.
    pub event: &'a str,
    /// The name or the path.
    pub name: &'a str,
    /// A text, a number or a flag.
    pub value: Option<&'a Value>,
}

type Visit<'v> = &'v mut dyn FnMut(Term<'_>);

impl<'a> Term<'a> {
    fn new(kind: TermKind, name: &'a str) -> Self {
        Self { kind, event: "", name, value: None }
    }

    /// The data that a condition with this name reads.
    pub fn reads(&self, definitions: &Definitions) -> BTreeSet<Data> {
        let name = self.name.to_owned();
        let head = || Path(self.name.into()).head().to_owned();
        match self.kind {
            TermKind::Event => [Data::Event(name)].into(),
            TermKind::Property => [Data::Property(self.event.into(), head()), Data::Texts].into(),
            TermKind::Trait => [Data::Trait(head()), Data::Texts].into(),
            TermKind::Group => [Data::Groups, Data::Texts].into(),
            TermKind::Preference => [Data::Preference(name), Data::Texts].into(),
            TermKind::Identifier => [Data::Identifier(name), Data::Texts].into(),
            TermKind::Consent => [Data::Consent(name)].into(),
            TermKind::Channel => [Data::Activity, Data::Interactions].into(),
            TermKind::Emotion => [Data::Sentiment, Data::Interactions, Data::Texts].into(),
            TermKind::Stage => definitions.stage_reads(),
            TermKind::Computed => {
                definitions.computed().get(&name).into_iter().flat_map(|one| one.reads()).collect()
            }
            TermKind::Measure => {
                let named = text_measures().filter(|(known, ..)| *known == name);
                named.flat_map(|(_, data, _)| data).cloned().collect()
            }
        }
    }

    /// Visits a value, or each item of a list.
    fn each_item(self, value: &Value, visit: Visit<'_>) {
        match value {
            Value::List(list) => list.iter().for_each(|item| self.each_item(&item, visit)),
            Value::Null => {}
            _ if is_blank(value) => {}
            Value::Map(_) if self.has_paths() => self.each_member(value, visit),
            Value::Map(_) => visit(self),
            _ => visit(Term { value: Some(value), ..self }),
        }
    }

    fn has_paths(self) -> bool {
        matches!(self.kind, TermKind::Trait | TermKind::Group | TermKind::Property)
    }

    fn each_member(self, object: &Value, visit: Visit<'_>) {
        if let Value::Map(members) = object {
            members.iter().for_each(|(name, value)| self.member(name, &value, visit));
        }
    }

    /// Visits a member below this path. No path leads to a name with a dot.
    fn member(self, name: &str, value: &Value, visit: Visit<'_>) {
        if name.is_empty() || name.contains('.') || self.name.len() + name.len() >= NAME_BYTES_MAX {
            return;
        }
        match self.name {
            "" => Term { name, ..self }.each_item(value, visit),
            above => Term { name: &format!("{above}.{name}"), ..self }.each_item(value, visit),
        }
    }
}

impl Moment<'_> {
    /// Visits the terms, some of them repeatedly. Events and properties are taken from `shown`, the
    /// interactions of the history that the reader may see.
    pub fn terms(&self, shown: &[Interaction], mut visit: impl FnMut(Term<'_>)) {
        let visit = &mut |term: Term<'_>| {
            if (1..=NAME_BYTES_MAX).contains(&term.name.len()) && term.name.trim() == term.name {
                visit(term);
            }
        };
        self.stated_terms(visit);
        self.derived_terms(visit);
        shown.iter().for_each(|interaction| self.event_terms(interaction, visit));
    }

    fn stated_terms(&self, visit: Visit<'_>) {
        let (customer, profile) = (self.customer, self.customer.profile);
        for (name, entry) in profile.traits() {
            Term::new(TermKind::Trait, "").member(name, &entry.value, visit);
        }
        let ids =
            customer.group_values(&Path("id".into()), false).into_iter().flat_map(|(_, ids)| ids);
        let traits = customer.group_traits().filter(|(name, _)| *name != "id");
        for (name, value) in traits.chain(ids.map(|id| ("id", id))) {
            Term::new(TermKind::Group, "").member(name, &value, visit);
        }
        for held in profile.preferences(self.at) {
            let term = Term::new(TermKind::Preference, &held.subject.topic);
            term.each_item(&held.entry.value.value, visit);
        }
        for held in profile.consents().filter(|held| held.entry.value.is_granted(self.at)) {
            visit(Term::new(TermKind::Consent, held.subject));
        }
        for identifier in customer.identifiers {
            visit(Term::new(TermKind::Identifier, identifier.namespace.as_str()));
        }
    }

    fn derived_terms(&self, visit: Visit<'_>) {
        if let Some(stage) = self.stage_name() {
            visit(Term::new(TermKind::Stage, stage));
        }
        for (name, definition) in self.customer.definitions.computed() {
            if let Some(value) = self.computed(definition).value {
                Term::new(TermKind::Computed, name).each_item(&value, visit);
            }
        }
        for (name, _, measure) in text_measures() {
            if let Some((value, _)) = self.measured(measure, None, &Comparison::default()) {
                Term::new(TermKind::Measure, name).each_item(&value, visit);
            }
        }
        for event in &self.customer.events {
            if event.is_visit {
                visit(Term::new(TermKind::Channel, &event.place.channel));
            }
            if let Some(label) = &event.emotion {
                visit(Term::new(TermKind::Emotion, label));
            }
        }
    }

    /// Visits an event under each name by which it counts. A cancelled order has none.
    fn event_terms(&self, interaction: &Interaction, visit: Visit<'_>) {
        let reading = Reading::of(interaction, self.customer.aliases);
        let sent = interaction.tracked_event().unwrap_or(interaction.kind.as_str()).trim();
        let own = plain_name(sent);
        for plain in BTreeSet::from([&*own, &*reading.event, ORDER_COMPLETED, "order_refunded"]) {
            let events = self.customer.named(plain);
            let found = events.binary_search_by(|one| one.cmp_message(interaction));
            let Ok(index) = found else { continue };
            let name = if plain == own { sent.to_owned() } else { title(plain) };
            visit(Term::new(TermKind::Event, &name));
            self.property_terms(&name, events[index], &reading, visit);
        }
    }

    fn property_terms(&self, name: &str, event: &Event, reading: &Reading<'_>, visit: Visit<'_>) {
        let root = Term { event: name, ..Term::new(TermKind::Property, "") };
        // An order has `revenue` under whichever name its amount was sent.
        let has_revenue = event.name == ORDER_COMPLETED
            && reading.order_entry().is_some_and(|entry| entry.amount.is_some());
        if has_revenue {
            for amount in self.customer.values(event, &Path("revenue".into())).iter() {
                root.member("revenue", amount, visit);
            }
        }
        for property in &reading.properties {
            if !(has_revenue && property.name == "revenue") {
                root.member(property.given, property.value, visit);
            }
        }
        let is_view = reading.interaction.kind != Kind::Track && reading.value(&["name"]).is_none();
        if let Some(title) = reading.interaction.event.as_ref().filter(|_| is_view) {
            root.member("name", &Value::String(title.clone()), visit);
        }
    }
}

/// A plain name as senders write it: `Order Completed`.
fn title(plain: &str) -> String {
    let mut words = Vec::from_iter(plain.split('_').map(str::to_owned));
    words.iter_mut().filter_map(|word| word.get_mut(..1)).for_each(str::make_ascii_uppercase);
    words.join(" ")
}
