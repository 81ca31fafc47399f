//! The stochastic layer: evaluates parameters and expressions to point estimates.
//!
//! A random deviate evaluates to its mean, as in the SCRAM fault tree tool without uncertainty analysis. Times are in
//! hours.

use std::collections::HashMap;

use super::error::{OpenPsaError, Problem};
use super::source::{Element, Position, Sources};
use crate::fault_tree::depth_first;

/// A parameter's definition.
pub struct Parameter<'a> {
    pub name: String,
    /// The container that names are looked up in first.
    pub scope: String,
    pub element: Element<'a>,
}

/// All parameters, looked up by public name or by path, and their values once they are known.
#[derive(Default)]
pub struct Parameters<'a> {
    pub defined: Vec<Parameter<'a>>,
    pub by_name: HashMap<String, usize>,
    pub by_path: HashMap<String, usize>,
    values: Vec<f64>,
}

/// The context in which expressions are evaluated.
pub struct Evaluator<'s, 'a> {
    pub sources: &'s Sources<'a>,
    pub parameters: &'s Parameters<'a>,
    /// In hours.
    pub mission_time: f64,
}

impl<'a> Parameters<'a> {
    fn find(&self, name: &str, base: &str) -> Option<usize> {
        let local = self.by_path.get(&format!("{base}.{name}"));
        local.or_else(|| self.by_name.get(name)).or_else(|| self.by_path.get(name)).copied()
    }

    /// Computes the values of all parameters, in dependency order.
    pub fn evaluate(&mut self, sources: &Sources<'a>, mission_time: f64) -> Result<(), OpenPsaError> {
        let mut uses = Vec::with_capacity(self.defined.len());
        for parameter in &self.defined {
            let mut used = Vec::new();
            for element in parameter.element.descendants().filter(|element| element.tag() == "parameter") {
                let (name, at) = required_attribute(sources, element, "name")?;
                let undefined = || Problem::Undefined { what: "parameter", name: name.to_owned() };
                used.push(self.find(name, &parameter.scope).ok_or_else(|| sources.error(at, undefined()))?);
            }
            uses.push(used);
        }
        let next = |node: usize, index: usize| uses[node].get(index).map(|child| (index, *child));
        let order = depth_first(self.defined.len(), 0..self.defined.len(), next).map_err(|path| {
            let names: Vec<&str> = path.iter().take(20).map(|at| self.defined[*at].name.as_str()).collect();
            let at = path
                .first()
                .map_or(self.defined[0].element.position(), |first| self.defined[*first].element.position());
            sources.error(at, Problem::Cycle { what: "parameter", path: names.join(" → ") })
        })?;
        self.values = vec![f64::NAN; self.defined.len()];
        for at in order {
            let parameter = &self.defined[at];
            let evaluator = Evaluator { sources, parameters: self, mission_time };
            let value = evaluator.evaluate_content(parameter.element, &parameter.scope)?;
            self.values[at] = value;
        }
        Ok(())
    }
}

/// The value of a required attribute.
pub fn required_attribute<'a>(
    sources: &Sources<'_>,
    element: Element<'a>,
    attribute: &'static str,
) -> Result<(&'a str, Position), OpenPsaError> {
    element.attribute(attribute).ok_or_else(|| {
        sources.error(element.position(), Problem::NoAttribute { element: element.tag().to_owned(), attribute })
    })
}

/// An XML Schema boolean.
pub fn parse_boolean(sources: &Sources<'_>, element: Element<'_>) -> Result<bool, OpenPsaError> {
    let (value, at) = required_attribute(sources, element, "value")?;
    match value {
        "true" | "1" => Ok(true),
        "false" | "0" => Ok(false),
        _ => {
            let (attribute, value) = ("value".to_owned(), value.to_owned());
            Err(sources.error(at, Problem::BadAttribute { attribute, value, expected: "`true` or `false`" }))
        }
    }
}

/// The exponential distribution's failure probability: 1 − e^(−rate · time), without loss of precision when it is
/// small.
fn exponential(rate: f64, time: f64) -> f64 {
    -(-rate * time).exp_m1()
}

impl Evaluator<'_, '_> {
    /// Evaluates the single expression that an element contains.
    pub fn evaluate_content(&self, element: Element<'_>, base: &str) -> Result<f64, OpenPsaError> {
        let mut content = element.content();
        match (content.next(), content.count()) {
            (Some(expression), 0) => self.value(expression, base),
            (first, more) => Err(self.arity_error(element, "one expression", usize::from(first.is_some()) + more)),
        }
    }

    fn arity_error(&self, element: Element<'_>, expected: &str, actual: usize) -> OpenPsaError {
        let problem = Problem::Arity { element: element.tag().to_owned(), needs: expected.to_owned(), has: actual };
        self.sources.error(element.position(), problem)
    }

    fn number(&self, element: Element<'_>, expected: &'static str) -> Result<f64, OpenPsaError> {
        let (value, at) = required_attribute(self.sources, element, "value")?;
        let parsed = value.parse::<f64>().ok().filter(|number| number.is_finite());
        parsed.filter(|number| expected == "a number" || number.fract() == 0.0).ok_or_else(|| {
            let (attribute, value) = ("value".to_owned(), value.to_owned());
            self.sources.error(at, Problem::BadAttribute { attribute, value, expected })
        })
    }

    /// The value of an expression. The reader's nesting limit bounds the recursion.
    pub fn value(&self, element: Element<'_>, base: &str) -> Result<f64, OpenPsaError> {
        let truth = |value: bool| f64::from(u8::from(value));
        match element.tag() {
            "float" => return self.number(element, "a number"),
            "int" => return self.number(element, "a whole number"),
            "bool" => return parse_boolean(self.sources, element).map(truth),
            "pi" => return Ok(std::f64::consts::PI),
            "system-mission-time" => return Ok(self.mission_time),
            "parameter" => {
                let (name, at) = required_attribute(self.sources, element, "name")?;
                let found = self.parameters.find(name, base);
                let undefined = || Problem::Undefined { what: "parameter", name: name.to_owned() };
                let found = found.ok_or_else(|| self.sources.error(at, undefined()))?;
                return Ok(self.parameters.values[found]);
            }
            "switch" => return self.switch(element, base),
            "histogram" => return self.histogram(element, base),
            "extern-function" => return Err(self.unsupported_error(element, "it would run code of the model's author")),
            "test-initiating-event" | "test-functional-event" => {
                return Err(self.unsupported_error(element, "it has a value in an event tree only"));
            }
            _ => {}
        }
        let arguments: Vec<f64> =
            element.content().map(|argument| self.value(argument, base)).collect::<Result<_, _>>()?;
        let count = arguments.len();
        let result = match (element.tag(), arguments.as_slice()) {
            ("neg", [x]) => -x,
            ("abs", [x]) => x.abs(),
            ("acos", [x]) => x.acos(),
            ("asin", [x]) => x.asin(),
            ("atan", [x]) => x.atan(),
            ("cos", [x]) => x.cos(),
            ("cosh", [x]) => x.cosh(),
            ("exp", [x]) => x.exp(),
            ("log", [x]) => x.ln(),
            ("log10", [x]) => x.log10(),
            ("sin", [x]) => x.sin(),
            ("sinh", [x]) => x.sinh(),
            ("tan", [x]) => x.tan(),
            ("tanh", [x]) => x.tanh(),
            ("sqrt", [x]) => x.sqrt(),
            ("ceil", [x]) => x.ceil(),
            ("floor", [x]) => x.floor(),
            ("mod", [x, y]) => x.trunc() % y.trunc(),
            ("pow", [x, y]) => x.powf(*y),
            ("add", [_, ..]) => arguments.iter().sum(),
            ("sub", [first, rest @ ..]) => rest.iter().fold(*first, |left, x| left - x),
            ("mul", [_, ..]) => arguments.iter().product(),
            ("div", [first, rest @ ..]) => rest.iter().fold(*first, |left, x| left / x),
            ("min", [_, ..]) => arguments.iter().copied().fold(f64::INFINITY, f64::min),
            ("max", [_, ..]) => arguments.iter().copied().fold(f64::NEG_INFINITY, f64::max),
            ("mean", [_, ..]) => arguments.iter().sum::<f64>() / count as f64,
            ("not", [x]) => truth(*x == 0.0),
            ("and", [_, ..]) => truth(arguments.iter().all(|x| *x != 0.0)),
            ("or", [_, ..]) => truth(arguments.iter().any(|x| *x != 0.0)),
            ("eq", [x, y]) => truth(x == y),
            ("df", [x, y]) => truth(x != y),
            ("lt", [x, y]) => truth(x < y),
            ("gt", [x, y]) => truth(x > y),
            ("leq", [x, y]) => truth(x <= y),
            ("geq", [x, y]) => truth(x >= y),
            ("ite", [condition, then, otherwise]) => *if *condition != 0.0 { then } else { otherwise },
            ("exponential", [rate, time]) => exponential(*rate, *time),
            ("GLM", [on_demand, failure, repair, time]) => {
                // A repairable component that may also fail on demand.
                let both = failure + repair;
                let steady_state = failure / both;
                steady_state - (steady_state - on_demand) * (-both * time).exp()
            }
            ("Weibull", [scale, shape, shift, time]) => {
                if time <= shift {
                    0.0
                } else {
                    -(-((time - shift) / scale).powf(*shape)).exp_m1()
                }
            }
            ("periodic-test", [rate, interval, first, time]) => {
                periodic_test(*rate, f64::INFINITY, *interval, *first, *time)
            }
            ("periodic-test", [rate, repair, interval, first, time]) => {
                periodic_test(*rate, *repair, *interval, *first, *time)
            }
            ("periodic-test", [_, _, _, _, _, _, _, _, _, _, _]) => {
                return Err(self.unsupported_error(element, "use the form with four or five arguments"));
            }
            ("uniform-deviate", [low, high]) => low.midpoint(*high),
            ("normal-deviate", [mean, _]) => *mean,
            // Three arguments start with the mean. Two are the mean and the standard deviation of the logarithm.
            ("lognormal-deviate", [mean, _, _]) => *mean,
            ("lognormal-deviate", [mu, sigma]) => (mu + sigma * sigma / 2.0).exp(),
            ("gamma-deviate", [shape, scale]) => shape * scale,
            ("beta-deviate", [alpha, beta]) => alpha / (alpha + beta),
            (tag, _) => {
                return Err(match expected_arguments(tag) {
                    Some(needs) => self.arity_error(element, needs, count),
                    None => self.sources.error(element.position(), Problem::Unexpected { element: tag.to_owned() }),
                });
            }
        };
        Ok(result)
    }

    fn unsupported_error(&self, element: Element<'_>, why: &'static str) -> OpenPsaError {
        self.sources.error(element.position(), Problem::Unsupported { element: element.tag().to_owned(), why })
    }

    fn switch(&self, element: Element<'_>, base: &str) -> Result<f64, OpenPsaError> {
        let mut otherwise = None;
        for part in element.content() {
            if part.tag() != "case" {
                otherwise = Some(part);
                continue;
            }
            let pair: Vec<Element<'_>> = part.content().collect();
            let [condition, value] = pair[..] else {
                return Err(self.arity_error(part, "a condition and a value", pair.len()));
            };
            if self.value(condition, base)? != 0.0 {
                return self.value(value, base);
            }
        }
        match otherwise {
            Some(value) => self.value(value, base),
            None => Err(self.arity_error(element, "a default value", 0)),
        }
    }

    /// The mean of a density that is constant between boundaries.
    fn histogram(&self, element: Element<'_>, base: &str) -> Result<f64, OpenPsaError> {
        let mut parts = element.content();
        let Some(first) = parts.next() else { return Err(self.arity_error(element, "a boundary and bins", 0)) };
        let mut lower = self.value(first, base)?;
        let (mut weights, mut sum) = (0.0, 0.0);
        for bin in parts {
            let pair: Vec<Element<'_>> = bin.content().collect();
            let ("bin", [upper, weight]) = (bin.tag(), &pair[..]) else {
                return Err(self.arity_error(bin, "to be a bin of an upper boundary and a weight", pair.len()));
            };
            let (upper, weight) = (self.value(*upper, base)?, self.value(*weight, base)?);
            sum += weight * lower.midpoint(upper);
            weights += weight;
            lower = upper;
        }
        if weights == 0.0 { Err(self.arity_error(element, "bins with weights", 0)) } else { Ok(sum / weights) }
    }
}

/// The unavailability of a component with failure rate `rate` that is tested at `first` and then every `interval`
/// hours. Detected failures are repaired at the rate `repair`, or immediately if it is infinite.
fn periodic_test(rate: f64, repair: f64, interval: f64, first: f64, time: f64) -> f64 {
    if time <= first {
        return exponential(rate, time);
    }
    let tests = ((time - first) / interval).floor();
    let rest = time - first - tests * interval;
    // The unavailability at time `t` after a test that found it working, and after one that started a repair.
    let from_working = |t: f64| exponential(rate, t);
    let from_repair = |t: f64| {
        if repair.is_infinite() {
            return exponential(rate, t);
        }
        let in_repair = (-repair * t).exp();
        let failed_again = if rate == repair {
            exponential(rate, t) - rate * t * (-rate * t).exp()
        } else {
            (rate * exponential(repair, t) - repair * exponential(rate, t)) / (rate - repair)
        };
        in_repair + failed_again
    };
    if repair.is_infinite() {
        // At the instant of a test, a failure since the previous test is not yet repaired.
        return from_working(if rest > 0.0 { rest } else { interval });
    }
    // The unavailability at a test follows the recurrence carry · down + new, summed here over all tests.
    let new = from_working(interval);
    let carry = from_repair(interval) - new;
    let powers = carry.powf(tests);
    let sum = if carry == 1.0 { tests } else { (1.0 - powers) / (1.0 - carry) };
    let down = powers * exponential(rate, first) + new * sum;
    down * from_repair(rest) + (1.0 - down) * from_working(rest)
}

/// Describes the arguments that a known operation requires.
fn expected_arguments(tag: &str) -> Option<&'static str> {
    Some(match tag {
        "neg" | "abs" | "acos" | "asin" | "atan" | "cos" | "cosh" | "exp" | "log" | "log10" | "sin" | "sinh"
        | "tan" | "tanh" | "sqrt" | "ceil" | "floor" | "not" => "one argument",
        "mod" | "pow" | "eq" | "df" | "lt" | "gt" | "leq" | "geq" => "two arguments",
        "add" | "sub" | "mul" | "div" | "min" | "max" | "mean" | "and" | "or" => "an argument",
        "ite" => "a condition and two values",
        "exponential" => "a rate and a time",
        "GLM" => "four arguments: failure on demand, failure rate, repair rate, time",
        "Weibull" => "four arguments: scale, shape, time shift, time",
        "periodic-test" => "four or five arguments",
        "uniform-deviate" | "normal-deviate" | "gamma-deviate" | "beta-deviate" => "two arguments",
        "lognormal-deviate" => "two or three arguments",
        _ => return None,
    })
}
