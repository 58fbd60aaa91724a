//! The targets of all columns, in the order in which the decisions depend on each other.

use std::collections::HashSet;

use super::Planner;
use super::question::{Question, map, skip};
use super::sample::{Column, is_date, number};
use crate::mapping::{Kind, Target, WORDS, boolean, comparable, member};
use crate::order_part::OrderPart;
use crate::settings::Flag;
use crate::values::cells;

/// The names in layouts whose target depends on other columns.
const ROLES: [&str; 6] = ["amount", "created", "customer", "id", "reaction", "score"];

impl<'a> Planner<'a> {
    pub(super) fn map_columns(&mut self, file: &str) {
        self.taken = self.all_targets().filter_map(|one| Some((None, one.parse().ok()?))).collect();
        self.leave_out_secrets();
        // The id of the order shows which columns belong to its items.
        for (index, _) in self.named("properties.order_id") {
            self.assign(index, "properties.order_id");
        }
        self.group_rows();
        if self.kind == Kind::Tickets {
            self.map_reply_duration();
        }
        for (index, target) in self.known() {
            self.map_known(index, target);
        }
        self.release_categories();
        self.apply_layouts();
        match self.kind {
            Kind::Contacts => {}
            Kind::Orders | Kind::Items | Kind::Payments => self.map_orders(),
            Kind::Tickets => self.map_tickets(),
            Kind::Answers => self.map_answers(),
            Kind::Subscriptions => self.map_subscriptions(),
            Kind::Conversations => self.map_conversations(),
            Kind::Mailings => self.map_mailings(),
            Kind::Events => self.map_events(),
        }
        self.map_people();
        match self.kind {
            Kind::Conversations => self.find_senders(),
            Kind::Mailings | Kind::Events => self.refuse_text_messages(),
            _ => {}
        }
        self.map_phone_country();
        self.map_consents(file);
        self.ask_about_layout();
        self.map_time();
        if let Some(times) = self.column("timestamp").filter(|_| self.kind != Kind::Contacts) {
            self.check_undated(times);
        }
        self.advise_on_accounts();
        self.ask_for_order_id();
        self.doubt = self.doubt_contacts();
        self.name_unread_columns();
        let unread = self.unmapped();
        self.map_rest();
        self.redact_secrets();
        // An answer can keep the target of its column, so that must be complete.
        for (index, column) in unread.into_iter().filter(|(_, one)| !one.name.is_empty()) {
            if self.layouts.known(&column.name).is_none_or(|one| one.target.starts_with("traits")) {
                self.ask_about_consent(index, column);
            }
            self.ask_about_address(index, column);
            if self.kind.has_money() {
                self.ask_about_money(index, column);
            }
        }
    }

    /// The unmapped columns with known names and their targets, the best first.
    fn known(&self) -> Vec<(usize, &'static str)> {
        let known =
            |(index, column): (usize, &Column)| Some((self.layouts.known(&column.name)?, index));
        let mut all: Vec<_> = self.unmapped().into_iter().filter_map(known).collect();
        all.sort();
        all.into_iter().map(|(known, index)| (index, known.target)).collect()
    }

    /// The unmapped columns whose names have this target or role, the best first.
    pub(super) fn named(&self, target: &str) -> Vec<(usize, &'a Column)> {
        let own = self.known().into_iter().filter(|(_, own)| *own == target);
        own.map(|(index, _)| (index, &self.sample.columns[index])).collect()
    }

    /// Adds the translations that the layouts have for the targets in use.
    fn apply_layouts(&mut self) {
        for layout in Vec::from_iter(self.layouts.all()) {
            for (target, translations) in &layout.values {
                let Some(column) = self.guessed(target) else { continue };
                for value in column.distinct() {
                    if let Some(new) = translations.get(&comparable(value)) {
                        self.translate(column, value, new);
                    }
                }
            }
        }
    }

    /// Asks what the export of a system leaves open.
    fn ask_about_layout(&mut self) {
        for (target, doubt) in &self.layouts.first().doubts {
            let Some(column) = self.guessed(target) else { continue };
            if column.values().any(|value| doubt.when.position(&comparable(value)).is_some()) {
                let mut question = Question::new(format!("`{}`: {}", column.name, doubt.reason));
                for (label, target) in &doubt.choices {
                    question = question.or(label.as_str(), [map(column, target)]);
                }
                self.questions.push(question);
            }
        }
    }

    fn map_time(&mut self) {
        // A refusal with the time of the creation would lose against every grant since.
        if self.kind != Kind::Contacts || !self.has("consent.") && !self.has("optout.") {
            for (index, _) in self.named("created") {
                self.map_known(index, "timestamp");
            }
        }
        if self.kind == Kind::Contacts || self.has("timestamp") {
            return;
        }
        let mut dated = self.unmapped();
        let is_of_loss = |name: &str| self.kind.has_money() && WORDS.patterns.loss.is_in(name);
        dated.retain(|(_, column)| column.has_dates() && !is_of_loss(&column.name));
        // A purchase can precede a ticket, and the due day a payment.
        let may_follow = matches!(self.kind, Kind::Tickets | Kind::Payments);
        if let Some(earliest) = self.earliest_time().filter(|_| !may_follow) {
            dated = vec![earliest];
        }
        let rows = self.kind.name();
        let undated =
            format!("the {rows} have no time, and count for today: map a column to timestamp");
        match dated[..] {
            [] if self.has_orders() => {
                self.ask_if_lacking(
                    OrderPart::Time,
                    Question::new(undated),
                    "they count for today",
                );
            }
            // The only date can be that of a delivery or a sign-up.
            [(_, column)] if self.has_orders() => {
                let question =
                    Question::new(format!("no column is certain to be the time of the {rows}"));
                let flags = [self.as_plain(column), OrderPart::Time.flag()];
                let question = question.or_columns(&dated, "timestamp");
                self.questions.push(question.or("they count for today", flags));
            }
            [] => self.warnings.add(&undated),
            // The only date of a ticket can be that of the purchase.
            [(_, column)] if self.kind == Kind::Tickets => {
                let question = Question::new("no column is certain to be the time of the opening");
                let question = question.or_columns(&dated, "timestamp");
                self.questions
                    .push(question.or("open tickets count for today", [self.as_plain(column)]));
            }
            [(index, column)] => {
                self.warnings
                    .add(&format!("`{}` is taken for the time of the {rows}", column.name));
                self.assign(index, "timestamp");
            }
            _ => {
                let question =
                    Question::new(format!("several columns can be the time of the {rows}"));
                self.questions.push(question.or_columns(&dated, "timestamp"));
            }
        }
    }

    /// An order without a time would be revenue of today.
    fn check_undated(&mut self, times: &Column) {
        let is_guess = self.has_orders() && self.guessed("timestamp").is_some();
        let Some(line) = self.first_gap(times).filter(|_| is_guess) else {
            return self.warn_of_gap(times);
        };
        let mut question = Question::new(format!("`{}` has no value in line {line}", times.name))
            .or("such orders count for today", [map(times, "timestamp")]);
        // The further rows of an order need no time of their own.
        if self.orders.is_empty() {
            question =
                question.or("leave such rows out", [map(times, "timestamp"), skip(times, "")]);
        }
        self.questions.push(question);
    }

    fn warn_of_gap(&self, column: &Column) {
        if let Some(line) = self.first_gap(column) {
            let name = &column.name;
            self.warnings
                .add(&format!("`{name}` has no value in line {line}: such rows count for today"));
        }
    }

    /// The first row that lacks a value, also in the other rows of its order.
    pub(super) fn first_gap(&self, column: &Column) -> Option<u64> {
        let is_filled = |line: &u64| column.at(*line).is_some();
        let filled_orders = self.orders.iter().filter(|lines| lines.iter().any(is_filled));
        let covered: HashSet<&u64> = filled_orders.flatten().collect();
        let mut lines = self.sample.columns[0].cells.iter().map(|(line, _)| *line);
        lines.find(|line| !is_filled(line) && !covered.contains(line))
    }

    /// Makes a trait or a property of each remaining column.
    fn map_rest(&mut self) {
        for (index, column) in self.unmapped() {
            if column.name.is_empty() {
                if !column.cells.is_empty() {
                    self.warnings
                        .add(&format!("column {} has no name, and is left out", index + 1));
                }
                self.assign(index, "-");
                continue;
            }
            self.assign_other(index, column.kind());
        }
    }

    /// The member that takes columns with unknown names.
    fn rest(&self) -> &'static str {
        let has_traits = self.kind == Kind::Contacts || self.has("type") && !self.has("event");
        if has_traits { "traits" } else { "properties" }
    }

    /// The flag that keeps a column under a name that has no meaning.
    pub(super) fn as_plain(&self, column: &Column) -> Flag {
        map(column, &self.plain_target(column))
    }

    /// The flags that confirm the target of a trait or a property, so that its messages stay.
    pub(super) fn as_it_is(&self, index: usize) -> Vec<Flag> {
        let column = &self.sample.columns[index];
        let target = self.targets[index].as_deref().unwrap_or("-");
        // These members of an item lower its amount.
        let target = target.replacen("item.discount", "item.file_discount", 1);
        let has_odd_cells = match column.kind() {
            ":bool" => column.values().any(|value| boolean(value).is_none()),
            ":number" => column.values().any(|value| number(value).is_none()),
            ":date" | ":time" => !column.values().all(is_date),
            _ => false,
        };
        let keeps = has_odd_cells.then(|| ("--odd-cells", "keep".to_owned()));
        [map(column, &target)].into_iter().chain(keeps).collect()
    }

    /// Whether the answer to an open question can give the column a target.
    pub(super) fn is_asked(&self, column: &Column) -> bool {
        let start = format!("{}=", column.key);
        let choices = self.questions.iter().flat_map(|question| &question.choices);
        let mut flags = choices.flat_map(|choice| &choice.flags);
        flags.any(|(flag, value)| *flag == "--map" && value.starts_with(&start))
    }

    pub(super) fn plain_target(&self, column: &Column) -> String {
        format!("{}.file_{}{}", self.rest(), member(&column.name), column.kind())
    }

    /// Gives a column the target of its name, if its values fit.
    fn map_known(&mut self, index: usize, target: &str) {
        let column = &self.sample.columns[index];
        let is_undated = || column.values().next().is_some() && !column.values().any(is_date);
        let is_step = (target.starts_with("ticket.") || target.starts_with("subscription."))
            && target.parse().is_ok_and(|one| Target::is_time(&one));
        let is_first_name = WORDS.names.has(&column.name);
        let is_bare_name = is_first_name || member(&column.name) == "name";
        let target = match target {
            "other" => return drop(self.assign_other(index, column.kind())),
            _ if ROLES.contains(&target) => return,
            // `Phone (Shipping)` is known without its end.
            _ if WORDS.patterns.stranger.is_in(&column.name)
                && column.name.contains(" (")
                && (target.starts_with("traits.") || target == "userId") =>
            {
                return;
            }
            "event" if self.has("type") => return,
            // The events of one mail share its id. A node would drop all but one as duplicates.
            "messageId" if self.names_different_rows(column) => return,
            // `Time to response` and `Is reply` are no words.
            "chat.question" | "chat.answer" if !column.has_sentences() => return,
            // Without a first name, `Nom` with two words is the whole name.
            "traits.lastName"
                if !self.expects("traits.firstName")
                    && !self.expects("traits.name")
                    && comparable(&column.name) == "nom"
                    && column.mostly(|value| value.contains(' ')) =>
            {
                "traits.name".to_owned()
            }
            "ticket.score" if column.several(|value| !self.is_satisfaction(value)) => return,
            "ticket.minutes" | "ticket.hours" | "ticket.days" if !column.has_numbers() => return,
            _ if is_step && is_undated() => return,
            "timestamp"
                if self.kind != Kind::Contacts && is_undated() && self.sample.has_dates() =>
            {
                return;
            }
            "timestamp" if column.values().next().is_none() => return,
            // The rows of events are rejected instead: they would count for today.
            "timestamp" | "traits.birthday:date" if self.kind == Kind::Contacts && is_undated() => {
                let value = column.values().next().unwrap_or_default();
                return self
                    .warnings
                    .add(&format!("`{}` has no full dates: `{value}`", column.name));
            }
            "order.status" if self.varies(column) => "item.status".to_owned(),
            "order.delivered" => match column.kind() {
                kind @ (":date" | ":time") if !self.varies(column) => format!("{target}{kind}"),
                _ => return,
            },
            // In a table of events, a bare `Name` can be that of a product.
            "traits.name" if is_bare_name && !self.is_name_of_customer(column) => return,
            // In French, `Nombre` is a count.
            "traits.name" if is_first_name && column.has_numbers() => return,
            "traits.name" if is_first_name && self.expects("traits.lastName") => {
                "traits.firstName".to_owned()
            }
            // Beside a first name, `Name` is the last name.
            "traits.name"
                if member(&column.name) == "name"
                    && self.expects("traits.firstName")
                    && !self.layouts.first().is_system
                    && !self.expects("traits.lastName") =>
            {
                "traits.lastName".to_owned()
            }
            "traits.email" | "traits.phone" if !self.sample.is_members => {
                if column.mostly(|value| {
                    value.starts_with(char::is_alphabetic) && boolean(value).is_some()
                }) {
                    return self.ask_about_channel(column, target == "traits.phone");
                }
                let namespace = target.trim_start_matches("traits.");
                let has_lists =
                    column.values().any(|value| cells::identifiers(namespace, value).len() > 1);
                format!("{target}{}", if has_lists { ":list" } else { "" })
            }
            _ => target.to_owned(),
        };
        self.assign(index, &target);
    }

    /// Whether a column has the target, or a name for it.
    pub(super) fn expects(&self, target: &str) -> bool {
        let mut known = self.sample.columns.iter().filter_map(|one| self.layouts.known(&one.name));
        self.has(target) || known.any(|known| known.target == target)
    }

    /// Gives a column a target with its own name, and returns it.
    pub(super) fn assign_other(&mut self, index: usize, kind: &str) -> String {
        let column = &self.sample.columns[index];
        let root = if self.varies(column) { "item" } else { self.rest() };
        let member = member(&column.name);
        self.taken.retain(|(own, _)| *own != Some(index));
        // These traits have a meaning that the column lacks.
        let is_reserved = ["email", "phone", "preferences"].contains(&member.as_str());
        let plain = (!is_reserved).then(|| format!("{root}.{member}{kind}"));
        // From the third on, equal names get the number of their column, which is free at once.
        let numbered = [2]
            .into_iter()
            .chain((index + 1..).take(self.taken.len() + 1))
            .map(|number| format!("{root}.{member}_{number}{kind}"));
        plain
            .into_iter()
            .chain(numbered)
            .find(|target| self.assign(index, target))
            .unwrap_or_default()
    }
}
