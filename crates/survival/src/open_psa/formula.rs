//! Converts nested formula elements into gates.

use super::error::{OpenPsaError, Problem};
use super::expression::{parse_boolean, required_attribute};
use super::names::{Names, Symbol};
use super::source::{Element, Sources};
use crate::fault_tree::{EventId, Gate, GateId, GateKind, Input};

pub struct FormulaCompiler<'s, 'a> {
    pub sources: &'s Sources<'a>,
    pub names: &'s Names,
    pub gates: &'s mut Vec<Gate>,
}

impl<'a> FormulaCompiler<'_, 'a> {
    /// Fills the placeholder at index `gate` from the formula in `definition`.
    pub fn define(&mut self, gate: usize, definition: Element<'a>, base: &str) -> Result<(), OpenPsaError> {
        let mut content = definition.content();
        let (Some(formula), 0) = (content.next(), content.count()) else {
            let count = definition.content().count();
            return Err(self.arity_error(definition, "one formula", count));
        };
        if let Some(kind) = self.connective(formula)? {
            let inputs = self.inputs(formula, kind, base, gate)?;
            self.gates[gate].kind = kind;
            self.gates[gate].inputs = inputs;
        } else {
            let input = self.input(formula, base, gate)?;
            self.gates[gate].inputs = vec![input];
        }
        Ok(())
    }

    fn arity_error(&self, element: Element<'_>, expected: &str, actual: usize) -> OpenPsaError {
        let problem = Problem::Arity { element: element.tag().to_owned(), needs: expected.to_owned(), has: actual };
        self.sources.error(element.position(), problem)
    }

    fn connective(&self, element: Element<'a>) -> Result<Option<GateKind>, OpenPsaError> {
        let number = |attribute: &'static str| {
            let (value, at) = required_attribute(self.sources, element, attribute)?;
            value.parse::<usize>().map_err(|_| {
                let (attribute, value) = (attribute.to_owned(), value.to_owned());
                self.sources.error(at, Problem::BadAttribute { attribute, value, expected: "a whole number" })
            })
        };
        Ok(Some(match element.tag() {
            "and" => GateKind::And,
            "or" => GateKind::Or,
            "not" => GateKind::Not,
            "xor" => GateKind::Xor,
            "nand" => GateKind::Nand,
            "nor" => GateKind::Nor,
            "iff" => GateKind::Iff,
            "imply" => GateKind::Imply,
            "atleast" => GateKind::AtLeast(number("min")?),
            "cardinality" => GateKind::Cardinality { min: number("min")?, max: number("max")? },
            _ => return Ok(None),
        }))
    }

    fn inputs(
        &mut self,
        formula: Element<'a>,
        kind: GateKind,
        base: &str,
        gate: usize,
    ) -> Result<Vec<Input>, OpenPsaError> {
        let inputs: Vec<Input> =
            formula.content().map(|input| self.input(input, base, gate)).collect::<Result<_, _>>()?;
        let count = inputs.len();
        // XOR needs exactly two inputs: for more, Open-PSA does not define whether one or an odd number must be true.
        let exact = if kind == GateKind::Xor { Some(2) } else { kind.arity() };
        if let Some(expected) = exact.filter(|expected| *expected != count) {
            return Err(self.arity_error(formula, &format!("exactly {expected} argument(s)"), count));
        }
        let min_inputs = match kind {
            GateKind::AtLeast(min) | GateKind::Cardinality { min, .. } => min.max(1),
            _ => 1,
        };
        if count < min_inputs {
            return Err(self.arity_error(formula, &format!("at least {min_inputs} argument(s)"), count));
        }
        Ok(inputs)
    }

    /// Converts a formula inside `gate` to an input. A nested formula becomes a gate whose name extends that gate's
    /// name.
    fn input(&mut self, formula: Element<'a>, base: &str, gate: usize) -> Result<Input, OpenPsaError> {
        let wanted = match formula.tag() {
            "constant" => return parse_boolean(self.sources, formula).map(Input::Constant),
            "event" => formula.attribute("type").map(|(kind, _)| kind),
            kind @ ("gate" | "basic-event" | "house-event") => Some(kind),
            _ => {
                let Some(kind) = self.connective(formula)? else {
                    let element = formula.tag().to_owned();
                    return Err(self.sources.error(formula.position(), Problem::Unexpected { element }));
                };
                let inputs = self.inputs(formula, kind, base, gate)?;
                // Names in the format cannot contain a slash.
                let name = format!("{}/{}", self.gates[gate].name, self.gates.len());
                self.gates.push(Gate { name, kind, inputs });
                return Ok(Input::Gate(GateId(self.gates.len() - 1)));
            }
        };
        let (name, at) = required_attribute(self.sources, formula, "name")?;
        let wanted = match wanted {
            None => None,
            Some("gate") => Some("gate"),
            Some("basic-event") => Some("basic-event"),
            Some("house-event") => Some("house-event"),
            Some(other) => {
                let (attribute, value) = ("type".to_owned(), other.to_owned());
                let expected = "`gate`, `basic-event` or `house-event`";
                return Err(self.sources.error(at, Problem::BadAttribute { attribute, value, expected }));
            }
        };
        let Some(named) = self.names.find(name, base) else {
            let what = wanted.unwrap_or("event");
            return Err(self.sources.error(at, Problem::Undefined { what, name: name.to_owned() }));
        };
        if let Some(wanted) = wanted.filter(|wanted| *wanted != named.kind()) {
            let problem = Problem::WrongKind { name: name.to_owned(), is: named.kind(), wanted };
            return Err(self.sources.error(at, problem));
        }
        Ok(match named {
            Symbol::Gate(gate) => Input::Gate(GateId(gate)),
            Symbol::Event(event) => Input::Event(EventId(event)),
            Symbol::House(value) => Input::Constant(value),
        })
    }
}
