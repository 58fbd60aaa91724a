//! A compiled program, in which names have become numbers.

use std::sync::Arc;

use jaq_core::ops::{Cmp, Math};

use super::Value;
use super::functions::Function;
use super::pattern::Pattern;

/// A line of the mapping. The shared definitions have none.
pub(super) type Line = Option<usize>;

/// A mapping with the definitions that it can call.
#[derive(Debug)]
pub(super) struct Program {
    pub(super) definitions: Vec<Term>,
    pub(super) main: Term,
}

/// A filter, which emits any number of values for one input.
#[derive(Debug)]
pub(super) enum Term {
    Input,
    Constant(Value),
    /// A variable or an argument, by the number of later bindings.
    Bound(usize),
    /// `.a.b`
    Fields {
        names: Vec<Arc<str>>,
        line: Line,
    },
    /// `.[]`
    Each,
    /// `base[key]`
    Index {
        base: Box<Term>,
        key: Box<Term>,
    },
    Pipe(Box<Term>, Box<Term>),
    /// `a, b, c`
    Sequence(Vec<Term>),
    /// `a // b`
    Alternative(Box<Term>, Box<Term>),
    /// `source as $x | body`
    Bind {
        source: Box<Term>,
        body: Box<Term>,
    },
    If {
        condition: Box<Term>,
        then: Box<Term>,
        otherwise: Box<Term>,
    },
    Try {
        body: Box<Term>,
        handler: Option<Box<Term>>,
    },
    /// `[a]`
    Collect(Box<Term>),
    /// One result for each combination of the values of the operands.
    Apply {
        operation: Operation,
        operands: Vec<Term>,
        line: Line,
    },
    /// A call of a definition, which does not see the last `hidden` bindings.
    Call {
        definition: usize,
        hidden: usize,
        arguments: Vec<Term>,
        line: Line,
    },
    Fold(Box<Fold>),
    /// `limit(count; body)`
    Limit {
        count: Box<Term>,
        body: Box<Term>,
    },
    /// `range(from; to; by)`
    Range(Vec<Term>),
    /// `path(a)`
    Path(Box<Term>),
    /// `error` with a literal, which quotes nothing of the input.
    Fail {
        reason: Arc<str>,
        line: Line,
    },
}

/// A function of the input and some operands, with one result.
#[derive(Debug)]
pub(super) enum Operation {
    /// The right operand is the first, as it changes slowest.
    Math(Math),
    Compare(Cmp),
    /// The operands are keys and values in turn.
    Object,
    /// The operands are the parts of a string.
    Interpolate,
    Function(Function),
    Search(Box<Pattern>),
}

/// `reduce`, or with `extract`, `foreach`.
#[derive(Debug)]
pub(super) struct Fold {
    pub(super) source: Term,
    pub(super) start: Term,
    pub(super) update: Term,
    pub(super) extract: Option<Term>,
}

impl Term {
    pub(super) fn pipe(self, next: Self) -> Self {
        match (self, next) {
            (Self::Input, only) | (only, Self::Input) => only,
            (Self::Fields { names, line }, Self::Fields { names: more, .. }) => {
                Self::Fields { names: [names, more].concat(), line }
            }
            (first, next) => Self::Pipe(first.into(), next.into()),
        }
    }

    pub(super) fn bind(self, body: Self) -> Self {
        Self::Bind { source: self.into(), body: body.into() }
    }

    pub(super) fn choose(self, then: Self, otherwise: Self) -> Self {
        Self::If { condition: self.into(), then: then.into(), otherwise: otherwise.into() }
    }

    pub(super) fn index(self, key: Self, line: Line) -> Self {
        match key {
            Self::Constant(Value::Text(name)) => {
                self.pipe(Self::Fields { names: vec![name], line })
            }
            key => Self::Index { base: self.into(), key: key.into() },
        }
    }

    pub(super) fn boolean(value: bool) -> Self {
        Self::Constant(Value::Bool(value))
    }

    /// `true` or `false` for each value.
    pub(super) fn truth(self) -> Self {
        self.choose(Self::boolean(true), Self::boolean(false))
    }

    pub(super) fn literal(&self) -> Option<&Arc<str>> {
        let Self::Constant(Value::Text(text)) = self else { return None };
        Some(text)
    }
}
