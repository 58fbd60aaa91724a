//! Turns the syntax tree of jaq into terms.
//!
//! The parser recurses as deep as the text is long, so it runs on a thread with a stack in
//! proportion. The terms that leave this thread have a limited depth.

use jaq_core::load::lex::StrPart;
use jaq_core::load::parse::{self, BinaryOp, Def};
use jaq_core::load::{Lexer, Parser};
use jaq_core::ops::Math;
use jaq_core::path::{Opt, Part};

use super::pattern::Pattern;
use super::term::{Fold, Line, Operation, Program, Term};
use super::{Value, functions};

/// The longest text of a mapping.
const TEXT_BYTES_MAX: usize = 64 << 10;
/// The deepest nesting of terms. Each link of a chain of operators counts.
const NESTING_MAX: usize = 256;
/// The most regular expressions in a mapping.
const PATTERNS_MAX: usize = 64;
/// The stack of the compiler, and that of the parser for each byte of the text.
const STACK_BYTES: usize = 16 << 20;
const STACK_BYTES_PER_BYTE: usize = 4 << 10;

/// The definitions before each mapping.
const SHARED: &str = concat!(include_str!("library.jq"), include_str!("../../presets/prelude.jq"));

type Syntax<'s> = parse::Term<&'s str>;
type Destructuring<'s> = parse::Pattern<&'s str>;
type Compiled = Result<Term, String>;

/// Compiles a mapping.
pub(super) fn compile(text: &str) -> Result<Program, String> {
    if text.len() > TEXT_BYTES_MAX {
        return Err(format!("size in bytes exceeds limit {TEXT_BYTES_MAX}"));
    }
    let whole = format!("{SHARED}{text}");
    let stack_bytes = STACK_BYTES + STACK_BYTES_PER_BYTE * text.len();
    let thread = std::thread::Builder::new().stack_size(stack_bytes);
    let running = thread.spawn(move || Compiler::default().program(&whole));
    let running = running.map_err(|error| format!("cannot start the compiler: {error}"))?;
    running.join().unwrap_or_else(|_| Err("cannot parse the text".to_owned()))
}

/// A name in scope.
struct Name<'s> {
    name: &'s str,
    arity: usize,
    /// The number of the definition. A variable or an argument has none.
    definition: Option<usize>,
}

#[derive(Default)]
struct Compiler<'s> {
    /// The address of each line of the mapping. Names are slices of its text.
    line_starts: Vec<usize>,
    /// The line of the last name.
    line: Line,
    names: Vec<Name<'s>>,
    definitions: Vec<Term>,
    nesting: usize,
    patterns: usize,
}

impl<'s> Compiler<'s> {
    fn program(mut self, whole: &'s str) -> Result<Program, String> {
        self.line_starts = whole[SHARED.len()..].lines().map(|line| line.as_ptr().addr()).collect();
        let compiled = self.parse(whole).and_then(|syntax| self.term(&syntax));
        match compiled {
            Ok(main) => Ok(Program { definitions: self.definitions, main }),
            Err(reason) => Err(format!("line {}: {reason}", self.line.unwrap_or(1))),
        }
    }

    fn parse(&mut self, whole: &'s str) -> Result<Syntax<'s>, String> {
        let end = &whole[whole.len()..];
        let mut invalid = |first: Option<(&str, &str)>| {
            let (expected, place) = first.unwrap_or(("term", end));
            self.reach(place);
            format!("expected {expected}")
        };
        let tokens = Lexer::new(whole).lex().map_err(|errors| {
            invalid(errors.first().map(|(expected, place)| (expected.as_str(), *place)))
        })?;
        Parser::new(&tokens).parse(Parser::term).map_err(|errors| {
            let first = errors.first();
            invalid(first.map(|(expected, at)| (expected.as_str(), at.map_or(end, |at| at.0))))
        })
    }

    fn reach(&mut self, place: &str) {
        let line = self.line_starts.partition_point(|start| *start <= place.as_ptr().addr());
        self.line = (line > 0).then_some(line);
    }

    fn nest(&mut self, levels: usize) -> Result<(), String> {
        self.nesting += levels;
        if self.nesting > NESTING_MAX {
            return Err(format!("nesting exceeds limit {NESTING_MAX}"));
        }
        Ok(())
    }

    /// Compiles something whose names end with it.
    fn scoped(&mut self, compile: impl FnOnce(&mut Self) -> Compiled) -> Compiled {
        let (names, nesting) = (self.names.len(), self.nesting);
        self.nest(1)?;
        let term = compile(self)?;
        self.names.truncate(names);
        self.nesting = nesting;
        Ok(term)
    }

    fn declare(&mut self, name: &'s str) {
        self.names.push(Name { name, arity: 0, definition: None });
    }

    fn term(&mut self, syntax: &Syntax<'s>) -> Compiled {
        self.scoped(|this| this.translate(syntax))
    }

    fn term_or(&mut self, syntax: Option<&Syntax<'s>>, absent: Term) -> Compiled {
        syntax.map_or(Ok(absent), |syntax| self.term(syntax))
    }

    fn translate(&mut self, syntax: &Syntax<'s>) -> Compiled {
        Ok(match syntax {
            Syntax::Id => Term::Input,
            Syntax::Recurse => self.call("recurse", Vec::new())?,
            Syntax::Num(digits) => {
                Term::Constant(Value::parse_number(digits).map_err(|_| "invalid number")?)
            }
            Syntax::Str(format, parts) => self.string(*format, parts)?,
            Syntax::Arr(items) => {
                Term::Collect(self.term_or(items.as_deref(), Term::Sequence(Vec::new()))?.into())
            }
            Syntax::Obj(members) => self.object(members)?,
            Syntax::Neg(operand) => {
                let operands = vec![self.term(operand)?, Term::Constant(Value::Integer(0))];
                self.apply(Operation::Math(Math::Sub), operands)
            }
            Syntax::BinOp(left, operator, right) => self.binary(left, operator, right)?,
            Syntax::Label(name, _) | Syntax::Break(name) => {
                self.reach(name);
                return Err("mappings have no `label`: use `first` or `limit`".to_owned());
            }
            Syntax::Fold(kind, source, names, parts) => self.fold(kind, source, names, parts)?,
            Syntax::TryCatch(body, handler) => {
                let body = self.term(body)?.into();
                let handler = handler.as_ref().map(|handler| self.term(handler)).transpose()?;
                Term::Try { body, handler: handler.map(Box::new) }
            }
            Syntax::IfThenElse(branches, otherwise) => {
                self.nest(branches.len())?;
                let mut rest = self.term_or(otherwise.as_deref(), Term::Input)?;
                for (condition, then) in branches.iter().rev() {
                    rest = self.term(condition)?.choose(self.term(then)?, rest);
                }
                rest
            }
            Syntax::Def(definitions, body) => {
                definitions.iter().try_for_each(|definition| self.define(definition))?;
                self.term(body)?
            }
            Syntax::Call(name, arguments) => {
                let arguments = arguments.iter().map(|argument| self.term(argument));
                let arguments = arguments.collect::<Result<_, _>>()?;
                self.reach(name);
                self.call(name, arguments)?
            }
            Syntax::Var(name) => {
                self.reach(name);
                self.call(name, Vec::new()).map_err(|_| format!("unknown variable `{name}`"))?
            }
            Syntax::Path(base, parts) => self.path(base, &parts.0)?,
        })
    }

    fn apply(&self, operation: Operation, operands: Vec<Term>) -> Term {
        Term::Apply { operation, operands, line: self.line }
    }

    fn string(&mut self, format: Option<&str>, parts: &[StrPart<&'s str, Syntax<'s>>]) -> Compiled {
        let constant = |text: String| Term::Constant(Value::Text(text.into()));
        let (mut operands, mut literal) = (Vec::new(), String::new());
        for part in parts {
            match part {
                StrPart::Str(text) => {
                    self.reach(text);
                    literal.push_str(text);
                }
                StrPart::Char(character) => literal.push(*character),
                StrPart::Term(inner) => {
                    let format = format.map_or(Ok(Term::Input), |name| self.call(name, Vec::new()));
                    operands.push(constant(std::mem::take(&mut literal)));
                    operands.push(self.term(inner)?.pipe(format?));
                }
            }
        }
        if operands.is_empty() {
            return Ok(constant(literal));
        }
        operands.push(constant(literal));
        Ok(self.apply(Operation::Interpolate, operands))
    }

    fn object(&mut self, members: &[(Syntax<'s>, Option<Syntax<'s>>)]) -> Compiled {
        let mut operands = Vec::new();
        for (syntax, value) in members {
            let key = self.term(syntax)?;
            operands.extend(match (syntax, value) {
                (_, Some(value)) => [key, self.term(value)?],
                (Syntax::Var(name), None) => [Term::Constant(Value::Text(name[1..].into())), key],
                (_, None) => {
                    let name = key.literal().ok_or("a computed key needs a value")?.clone();
                    [key, Term::Fields { names: vec![name], line: self.line }]
                }
            });
        }
        Ok(self.apply(Operation::Object, operands))
    }

    fn binary(
        &mut self,
        left: &Syntax<'s>,
        operator: &BinaryOp<&'s str>,
        right: &Syntax<'s>,
    ) -> Compiled {
        if matches!(operator, BinaryOp::Comma) {
            return self.sequence(left, right);
        }
        let left = self.term(left)?;
        if let BinaryOp::Pipe(Some(names)) = operator {
            return Ok(left.bind(self.destructured(names, right)?));
        }
        let right = self.term(right)?;
        Ok(match operator {
            BinaryOp::Comma => Term::Sequence(vec![left, right]),
            BinaryOp::Pipe(_) => left.pipe(right),
            BinaryOp::Alt => Term::Alternative(left.into(), right.into()),
            BinaryOp::Or => left.choose(Term::boolean(true), right.truth()),
            BinaryOp::And => left.choose(right.truth(), Term::boolean(false)),
            BinaryOp::Math(math) => self.apply(Operation::Math(*math), vec![right, left]),
            BinaryOp::Cmp(order) => self.apply(Operation::Compare(*order), vec![right, left]),
            BinaryOp::Assign => self.call("_assign", vec![left, right])?,
            BinaryOp::Update => self.call("_update", vec![left, right])?,
            BinaryOp::UpdateAlt => self.call("_default", vec![left, right])?,
            BinaryOp::UpdateMath(math) => {
                let name = match math {
                    Math::Add => "_add",
                    Math::Sub => "_subtract",
                    Math::Mul => "_multiply",
                    Math::Div => "_divide",
                    Math::Rem => "_remainder",
                };
                self.call(name, vec![left, right])?
            }
        })
    }

    /// A chain of commas as one term, so that a long list is not a deep one.
    fn sequence(&mut self, left: &Syntax<'s>, right: &Syntax<'s>) -> Compiled {
        let (mut waiting, mut terms) = (vec![right, left], Vec::new());
        while let Some(next) = waiting.pop() {
            match next {
                Syntax::BinOp(left, BinaryOp::Comma, right) => waiting.extend([&**right, &**left]),
                other => terms.push(self.term(other)?),
            }
        }
        Ok(Term::Sequence(terms))
    }

    /// A body that expects one new binding, and has names for it or its parts.
    fn destructured(&mut self, names: &Destructuring<'s>, body: &Syntax<'s>) -> Compiled {
        self.scoped(|this| {
            let mut parts = Vec::new();
            this.destructure(names, &mut parts)?;
            Ok(parts.into_iter().rfold(this.term(body)?, |body, part| part.bind(body)))
        })
    }

    /// Declares a new binding, and adds the source of a further one for each of its parts.
    fn destructure(
        &mut self,
        names: &Destructuring<'s>,
        parts: &mut Vec<Term>,
    ) -> Result<(), String> {
        self.nest(1)?;
        self.declare(if let Destructuring::Var(name) = names { name } else { "" });
        let whole = parts.len();
        let mut add = |this: &mut Self, key, inner| {
            parts.push(Term::Bound(parts.len() - whole).index(key, this.line));
            this.destructure(inner, parts)
        };
        match names {
            Destructuring::Var(_) => Ok(()),
            Destructuring::Arr(items) => items.iter().enumerate().try_for_each(|(place, inner)| {
                add(self, Term::Constant(Value::count(place)), inner)
            }),
            Destructuring::Obj(members) => members.iter().try_for_each(|(key, inner)| {
                // `foreach` compiles its pattern twice, so nested ones would take exponential time.
                let is_literal = matches!(key, Syntax::Str(None, parts)
                    if !parts.iter().any(|part| matches!(part, StrPart::Term(_))));
                if !is_literal {
                    return Err("a key in a pattern must be a literal".to_owned());
                }
                let key = self.term(key)?;
                add(self, key, inner)
            }),
        }
    }

    fn fold(
        &mut self,
        kind: &str,
        source: &Syntax<'s>,
        names: &Destructuring<'s>,
        parts: &[Syntax<'s>],
    ) -> Compiled {
        self.reach(kind);
        let (start, update, extract) = match (kind, parts) {
            ("reduce", [start, update]) => (start, update, None),
            ("foreach", [start, update]) => (start, update, Some(&Syntax::Id)),
            ("foreach", [start, update, extract]) => (start, update, Some(extract)),
            _ => return Err(format!("expected a start and an update after `{kind}`")),
        };
        Ok(Term::Fold(Box::new(Fold {
            source: self.term(source)?,
            start: self.term(start)?,
            update: self.destructured(names, update)?,
            extract: extract.map(|extract| self.destructured(names, extract)).transpose()?,
        })))
    }

    fn path(&mut self, base: &Syntax<'s>, parts: &[(Part<Syntax<'s>>, Opt)]) -> Compiled {
        self.nest(parts.len())?;
        let mut term = self.term(base)?;
        for (part, optional) in parts {
            let is_optional = matches!(optional, Opt::Optional);
            term = match part {
                Part::Range(None, None) if is_optional => {
                    term.pipe(Term::Try { body: Term::Each.into(), handler: None })
                }
                Part::Range(None, None) => term.pipe(Term::Each),
                Part::Index(key) => match self.term(key)? {
                    key if is_optional => self.call("_try_index", vec![term, key])?,
                    key => term.index(key, self.line),
                },
                Part::Range(from, to) => {
                    let from = self.term_or(from.as_ref(), Term::Constant(Value::Null))?;
                    let to = self.term_or(to.as_ref(), Term::Constant(Value::Null))?;
                    let name = if is_optional { "_try_slice" } else { "_slice" };
                    self.call(name, vec![term, from, to])?
                }
            };
        }
        Ok(term)
    }

    /// Declares a definition. As in jq, `f($a)` is `f(a)` that begins with `a as $a`.
    fn define(&mut self, definition: &Def<&'s str>) -> Result<(), String> {
        let Def { name, args: parameters, body } = definition;
        let number = self.definitions.len();
        self.definitions.push(Term::Input);
        self.names.push(Name { name, arity: parameters.len(), definition: Some(number) });
        self.definitions[number] = self.scoped(|this| {
            this.nest(parameters.len())?;
            parameters.iter().for_each(|name| this.declare(name.trim_start_matches('$')));
            let mut sources = Vec::new();
            for variable in parameters.iter().filter(|name| name.starts_with('$')) {
                sources.push(this.call(&variable[1..], Vec::new())?);
                this.declare(variable);
            }
            Ok(sources.into_iter().rfold(this.term(body)?, |body, source| source.bind(body)))
        })?;
        Ok(())
    }

    fn call(&mut self, name: &str, arguments: Vec<Term>) -> Compiled {
        let mut hidden = 0;
        for known in self.names.iter().rev() {
            if known.name == name && known.arity == arguments.len() {
                return Ok(match known.definition {
                    Some(definition) => {
                        Term::Call { definition, hidden, arguments, line: self.line }
                    }
                    None => Term::Bound(hidden),
                });
            }
            hidden += usize::from(known.definition.is_none());
        }
        self.built_in(name, arguments)
    }

    fn built_in(&mut self, name: &str, mut arguments: Vec<Term>) -> Compiled {
        let arity = arguments.len();
        let mut next = || arguments.remove(0);
        Ok(match (name, arity) {
            ("null", 0) => Term::Constant(Value::Null),
            ("true" | "false", 0) => Term::boolean(name == "true"),
            ("empty", 0) => Term::Sequence(Vec::new()),
            ("select", 1) => next().choose(Term::Input, Term::Sequence(Vec::new())),
            ("path", 1) => Term::Path(next().into()),
            ("limit", 2) => Term::Limit { count: next().into(), body: next().into() },
            ("range", 3) => Term::Range(arguments),
            ("error", 1) => match next() {
                Term::Constant(Value::Text(reason)) => Term::Fail { reason, line: self.line },
                value => value.pipe(self.call("error", Vec::new())?),
            },
            ("test" | "match" | "capture" | "scan" | "splits", 1 | 2)
            | ("split", 2)
            | ("sub" | "gsub", 2 | 3) => self.search(name, arguments)?,
            _ => {
                let function = functions::find(name, arity);
                let function =
                    function.ok_or_else(|| format!("unknown filter `{name}/{arity}`"))?;
                self.apply(Operation::Function(function), arguments)
            }
        })
    }

    /// A search for a regular expression, whose result goes to the definition `_NAME`.
    fn search(&mut self, name: &str, mut arguments: Vec<Term>) -> Compiled {
        self.patterns += 1;
        if self.patterns > PATTERNS_MAX {
            return Err(format!("number of regular expressions exceeds limit {PATTERNS_MAX}"));
        }
        let replacement = name.ends_with("sub").then(|| arguments.remove(1));
        let literal = |place: usize| match arguments.get(place) {
            Some(Term::Constant(Value::Text(text))) => Ok(&**text),
            Some(Term::Constant(Value::Null)) | None => Ok(""),
            _ => Err(format!("the pattern and the flags of `{name}` must be literals")),
        };
        let finds_all = !matches!(name, "test" | "match" | "capture" | "sub");
        let pattern = Pattern::new(literal(0)?, literal(1)?, finds_all)?;
        let search = self.apply(Operation::Search(pattern.into()), Vec::new());
        Ok(search.pipe(self.call(&format!("_{name}"), Vec::from_iter(replacement))?))
    }
}
