//! Runs terms. A term passes each of its values to a receiver, which runs the rest of the program.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use jaq_core::ops::Math;
use smallvec::SmallVec;

use super::budget::{Budget, Stop};
use super::term::{Fold, Line, Operation, Program, Term};
use super::{Value, operators, paths, texts};
use crate::Error;

/// The steps of an error, whose text is formatted.
const ERROR_STEPS: usize = 8;

type Flow = Result<(), Stop>;
type Emit<'a> = &'a mut dyn FnMut(&Item) -> Flow;
type Scope<'a> = Option<&'a Link<'a>>;
type Operands = SmallVec<Value, 4>;

/// A value, and within `path(…)` the keys that lead to it.
#[derive(Clone)]
struct Item {
    value: Value,
    path: Option<Rc<[Value]>>,
}

impl From<Value> for Item {
    fn from(value: Value) -> Self {
        Self { value, path: None }
    }
}

/// The last binding of a scope.
struct Link<'a> {
    binding: Binding<'a>,
    earlier: Scope<'a>,
}

enum Binding<'a> {
    Variable(&'a Value),
    /// A filter, with the scope of the caller.
    Argument(&'a Term, Scope<'a>),
}

struct Machine<'a> {
    definitions: &'a [Term],
    budget: &'a Budget,
    /// The last line of the mapping that has run.
    line: Cell<Line>,
}

/// Runs a program.
pub(super) fn run(
    program: &Program,
    input: Value,
    budget: &Budget,
    emit: &mut dyn FnMut(Value) -> Flow,
) -> Result<(), Error> {
    let machine = Machine { definitions: &program.definitions, budget, line: Cell::new(None) };
    let flow =
        machine.run(&program.main, None, &input.into(), &mut |item| emit(item.value.clone()));
    flow.map_err(|stop| stop.near(machine.line.get()))
}

impl Machine<'_> {
    fn run(&self, term: &Term, scope: Scope<'_>, input: &Item, emit: Emit<'_>) -> Flow {
        self.budget.enter()?;
        match term {
            Term::Input => emit(input),
            Term::Constant(value) => emit(&value.clone().into()),
            Term::Bound(later) => self.bound(*later, scope, input, emit),
            Term::Fields { names, line } => emit(&self.at(*line).fields(names, input)?),
            Term::Each => self.each(input, emit),
            Term::Index { base, key } => self.run(key, scope, input, &mut |key| {
                self.run(base, scope, input, &mut |base| {
                    let value = paths::index(&base.value, &key.value, self.budget)?;
                    emit(&self.child(base, || key.value.clone(), value)?)
                })
            }),
            Term::Pipe(first, next) => {
                self.run(first, scope, input, &mut |item| self.run(next, scope, item, emit))
            }
            Term::Sequence(terms) => {
                terms.iter().try_for_each(|term| self.run(term, scope, input, emit))
            }
            Term::Alternative(first, other) => self.alternative(first, other, scope, input, emit),
            Term::Bind { source, body } => self.run(source, scope, input, &mut |item| {
                let link = Link { binding: Binding::Variable(&item.value), earlier: scope };
                self.run(body, Some(&link), input, emit)
            }),
            Term::If { condition, then, otherwise } => {
                self.choose(condition, [then, otherwise], scope, input, emit)
            }
            Term::Try { body, handler } => self.catch(body, handler.as_deref(), scope, input, emit),
            Term::Collect(items) => emit(&self.collect(items, scope, input)?),
            Term::Apply { operation, operands, line } => {
                self.combine(operands, &mut Operands::new(), scope, input, &mut |operands| {
                    emit(&self.at(*line).apply(operation, &input.value, operands)?.into())
                })
            }
            Term::Call { definition, hidden, arguments, line } => {
                let (body, own) = (&self.definitions[*definition], self.without(*hidden, scope)?);
                self.at(*line).call(body, arguments, scope, own, input, emit)
            }
            Term::Fold(fold) => self.run(&fold.start, scope, input, &mut |start| {
                self.fold(fold, start.clone(), scope, input, emit)
            }),
            Term::Limit { count, body } => self.run(count, scope, input, &mut |count| {
                self.limit(count.value.as_number()? as usize, body, scope, input, emit)
            }),
            Term::Range(bounds) => {
                self.combine(bounds, &mut Operands::new(), scope, input, &mut |bounds| {
                    self.range(&bounds[0], &bounds[1], &bounds[2], emit)
                })
            }
            Term::Path(body) => self.paths(body, scope, input, emit),
            Term::Fail { reason, line } => {
                self.at(*line).budget.allocate(reason.len())?;
                Err(Stop::Fault(reason.to_string()))
            }
        }
    }

    fn at(&self, line: Line) -> &Self {
        self.line.set(line.or(self.line.get()));
        self
    }

    /// A scope without its last bindings.
    fn without<'s>(&self, count: usize, scope: Scope<'s>) -> Result<Scope<'s>, Stop> {
        self.budget.read(count)?;
        Ok(std::iter::successors(scope, |link| link.earlier).nth(count))
    }

    fn bound(&self, later: usize, scope: Scope<'_>, input: &Item, emit: Emit<'_>) -> Flow {
        match self.without(later, scope)?.expect("the compiler has seen the binding").binding {
            Binding::Variable(value) => emit(&value.clone().into()),
            Binding::Argument(term, of_caller) => self.run(term, of_caller, input, emit),
        }
    }

    fn call(
        &self,
        body: &Term,
        arguments: &[Term],
        of_caller: Scope<'_>,
        own: Scope<'_>,
        input: &Item,
        emit: Emit<'_>,
    ) -> Flow {
        let [first, rest @ ..] = arguments else { return self.run(body, own, input, emit) };
        self.budget.enter()?;
        let link = Link { binding: Binding::Argument(first, of_caller), earlier: own };
        self.call(body, rest, of_caller, Some(&link), input, emit)
    }

    fn child(&self, of: &Item, key: impl FnOnce() -> Value, value: Value) -> Result<Item, Stop> {
        self.budget.enter()?;
        let Some(path) = &of.path else { return Ok(value.into()) };
        self.budget.allocate(size_of_val(&**path))?;
        Ok(Item { value, path: Some(path.iter().cloned().chain([key()]).collect()) })
    }

    fn fields(&self, names: &[Arc<str>], input: &Item) -> Result<Item, Stop> {
        let mut value = &input.value;
        for name in names {
            self.budget.read(size_of_val(name) + name.len())?;
            if !matches!(value, Value::Object(_) | Value::Null) {
                return Err(Stop::Fault(format!("cannot index {} with `{name}`", value.kind())));
            }
            value = value.member(name).unwrap_or(&Value::Null);
        }
        let mut item = Item { value: value.clone(), path: input.path.clone() };
        if item.path.is_some() {
            for name in names {
                item = self.child(&item, || Value::Text(name.clone()), value.clone())?;
            }
        }
        Ok(item)
    }

    fn each(&self, input: &Item, emit: Emit<'_>) -> Flow {
        match &input.value {
            Value::List(list) => list.items.iter().enumerate().try_for_each(|(place, value)| {
                emit(&self.child(input, || Value::count(place), value.clone())?)
            }),
            Value::Object(object) => object.items.iter().try_for_each(|(key, value)| {
                emit(&self.child(input, || Value::Text(key.clone()), value.clone())?)
            }),
            other => Err(Stop::Fault(format!("cannot iterate over {}", other.kind()))),
        }
    }

    /// All values of a term. Its frames have then left the stack, unlike in a receiver.
    fn values(
        &self,
        term: &Term,
        scope: Scope<'_>,
        input: &Item,
    ) -> Result<SmallVec<Value, 1>, Stop> {
        let mut values = SmallVec::new();
        self.run(term, scope, input, &mut |item| {
            if !values.is_empty() {
                self.budget.allocate(size_of::<Value>())?;
            }
            values.push(item.value.clone());
            Ok(())
        })?;
        Ok(values)
    }

    fn collect(&self, items: &Term, scope: Scope<'_>, input: &Item) -> Result<Item, Stop> {
        Value::list(self.values(items, scope, input)?.into_vec(), self.budget).map(Item::from)
    }

    fn choose(
        &self,
        condition: &Term,
        [then, otherwise]: [&Term; 2],
        scope: Scope<'_>,
        input: &Item,
        emit: Emit<'_>,
    ) -> Flow {
        for value in &self.values(condition, scope, input)? {
            self.run(if value.is_true() { then } else { otherwise }, scope, input, emit)?;
        }
        Ok(())
    }

    /// Completes `chosen` to each combination of the values of some terms.
    fn combine(
        &self,
        terms: &[Term],
        chosen: &mut Operands,
        scope: Scope<'_>,
        input: &Item,
        receive: &mut dyn FnMut(&[Value]) -> Flow,
    ) -> Flow {
        if chosen.capacity() < terms.len() {
            self.budget.allocate(terms.len() * size_of::<Value>())?;
            chosen.reserve_exact(terms.len());
        }
        while let Some(term) = terms.get(chosen.len()) {
            let place = chosen.len();
            let mut values = self.values(term, scope, input)?;
            let Some(last) = values.pop() else { return Ok(()) };
            for value in values {
                chosen.push(value);
                self.combine(terms, chosen, scope, input, receive)?;
                chosen.truncate(place);
            }
            chosen.push(last);
        }
        self.budget.step(terms.len())?;
        receive(chosen)
    }

    fn apply(
        &self,
        operation: &Operation,
        input: &Value,
        operands: &[Value],
    ) -> Result<Value, Stop> {
        let budget = self.budget;
        match operation {
            Operation::Math(math) => operators::math(*math, &operands[1], &operands[0], budget),
            Operation::Compare(expected) => {
                let order = operands[1].compare(&operands[0], budget)?;
                Ok(Value::Bool(expected.run(&order, &std::cmp::Ordering::Equal)))
            }
            Operation::Object => {
                let mut members = Vec::with_capacity(operands.len() / 2);
                for [key, value] in operands.as_chunks().0 {
                    members.push((key.as_text()?.clone(), value.clone()));
                }
                Value::object(members, budget)
            }
            Operation::Interpolate => texts::join(operands, "", "null", budget),
            Operation::Function(function) => function(input, operands, budget),
            Operation::Search(pattern) => pattern.search(input.as_text()?, budget),
        }
    }

    /// Runs a term, and returns its own error. Limits and errors of the receiver end the caller.
    fn attempt(
        &self,
        term: &Term,
        scope: Scope<'_>,
        input: &Item,
        emit: Emit<'_>,
    ) -> Result<Option<Value>, Stop> {
        let mut of_receiver = None;
        let flow = self.run(term, scope, input, &mut |item| {
            self.budget.enter()?;
            emit(item).map_err(|stop| {
                of_receiver = Some(stop);
                Stop::Receiver
            })
        });
        match flow {
            Ok(()) => Ok(None),
            Err(Stop::Raised(value)) => Ok(Some(value)),
            Err(Stop::Fault(reason)) => {
                self.budget.step(ERROR_STEPS)?;
                Value::text(&reason, self.budget).map(Some)
            }
            Err(stop) => Err(of_receiver.unwrap_or(stop)),
        }
    }

    fn catch(
        &self,
        body: &Term,
        handler: Option<&Term>,
        scope: Scope<'_>,
        input: &Item,
        emit: Emit<'_>,
    ) -> Flow {
        match self.attempt(body, scope, input, emit)?.zip(handler) {
            Some((error, handler)) => self.run(handler, scope, &error.into(), emit),
            None => Ok(()),
        }
    }

    fn alternative(
        &self,
        first: &Term,
        other: &Term,
        scope: Scope<'_>,
        input: &Item,
        emit: Emit<'_>,
    ) -> Flow {
        let mut has_value = false;
        self.run(first, scope, input, &mut |item| {
            self.budget.enter()?;
            has_value |= item.value.is_true();
            if item.value.is_true() { emit(item) } else { Ok(()) }
        })?;
        if has_value { Ok(()) } else { self.run(other, scope, input, emit) }
    }

    fn fold(
        &self,
        fold: &Fold,
        mut state: Item,
        scope: Scope<'_>,
        input: &Item,
        emit: Emit<'_>,
    ) -> Flow {
        self.run(&fold.source, scope, input, &mut |item| {
            let link = Link { binding: Binding::Variable(&item.value), earlier: scope };
            let before = std::mem::replace(&mut state, Value::Null.into());
            self.run(&fold.update, Some(&link), &before, &mut |after| {
                state = after.clone();
                let Some(extract) = &fold.extract else { return Ok(()) };
                self.run(extract, Some(&link), after, emit)
            })
        })?;
        if fold.extract.is_none() { emit(&state) } else { Ok(()) }
    }

    fn limit(
        &self,
        mut left: usize,
        body: &Term,
        scope: Scope<'_>,
        input: &Item,
        emit: Emit<'_>,
    ) -> Flow {
        if left == 0 {
            return Ok(());
        }
        let flow = self.run(body, scope, input, &mut |item| {
            self.budget.enter()?;
            emit(item)?;
            left -= 1;
            if left == 0 { Err(Stop::Receiver) } else { Ok(()) }
        });
        if left == 0 { Ok(()) } else { flow }
    }

    fn range(&self, from: &Value, to: &Value, by: &Value, emit: Emit<'_>) -> Flow {
        [from, to, by].iter().try_for_each(|bound| bound.as_number().map(drop))?;
        let direction = Value::Integer(0).cmp(by);
        let mut next = Item::from(from.clone());
        while direction.is_ne() && next.value.cmp(to) == direction {
            self.budget.step(1)?;
            emit(&next)?;
            next.value = operators::math(Math::Add, &next.value, by, self.budget)?;
        }
        Ok(())
    }

    fn paths(&self, body: &Term, scope: Scope<'_>, input: &Item, emit: Emit<'_>) -> Flow {
        let root = Item { value: input.value.clone(), path: Some(Rc::default()) };
        self.run(body, scope, &root, &mut |item| {
            let path = item.path.as_ref().ok_or_else(|| item.value.is_not("a path"))?;
            emit(&Value::list(path.to_vec(), self.budget)?.into())
        })
    }
}
