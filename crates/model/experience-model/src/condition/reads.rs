//! The data that a condition reads, so that a purpose can allow or refuse it.

use acquaint_profile::reading::Data;

use super::events::Take;
use super::{Leaf, Path, Source};

impl Path {
    /// The data that it reads of these events.
    pub(crate) fn reads(&self, event: &str) -> impl Iterator<Item = Data> {
        let property = Data::Property(event.to_owned(), self.head().to_owned());
        [property, Data::Texts].into_iter().chain(self.in_context().map(|_| Data::Context))
    }
}

impl Leaf {
    /// The data of this leaf, without that of other definitions.
    pub(crate) fn reads(&self) -> Vec<Data> {
        match &self.source {
            Source::Trait(path) => vec![Data::Trait(path.head().to_owned()), Data::Texts],
            Source::Group { .. } => vec![Data::Groups, Data::Texts],
            Source::Preference { topic, .. } => vec![Data::Preference(topic.clone()), Data::Texts],
            Source::Identifier(namespace) => vec![Data::Identifier(namespace.clone()), Data::Texts],
            Source::Consent(purpose) => vec![Data::Consent(purpose.clone())],
            Source::Seen(_) | Source::ActiveDays(_) => vec![Data::Activity],
            Source::Channel(..) => vec![Data::Activity, Data::Interactions],
            Source::Emotion(..) => vec![Data::Sentiment, Data::Interactions, Data::Texts],
            Source::Measure(.., data) => data.to_vec(),
            Source::Stage | Source::Segment(_) | Source::Computed(_) => Vec::new(),
            Source::Events(events) => {
                let event = || events.name.written.clone();
                let mut data = vec![Data::Event(event())];
                if let Take::Then(next, _) | Take::ThenNot(next, _) = &events.take {
                    data.push(Data::Event(next.written.clone()));
                }
                for path in events.paths() {
                    data.extend(path.reads(&events.name.written));
                }
                data
            }
        }
    }
}
