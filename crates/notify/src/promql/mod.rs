//! Evaluates the expressions that `quorate alerts` gives to Prometheus, so that every alert has one definition. No I/O.

mod parse;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use model::HostName;
use parse::{Aggregation, Operator, Selector};
pub use parse::{Expr, expression as parse};

/// The label that holds the name of the scraped host.
pub const INSTANCE: &str = "instance";
/// How long counters are kept for `rate`.
const HISTORY_S: u64 = 300;

pub type Labels = BTreeMap<String, String>;
pub type Vector = BTreeMap<Labels, f64>;

/// The latest scrape of all agents, and the recent values of counters.
#[derive(Debug, Default)]
pub struct Metrics {
    responding: BTreeSet<HostName>,
    latest: BTreeMap<String, Vector>,
    counters: VecDeque<(u64, BTreeMap<String, Vector>)>,
}

enum Value {
    Scalar(f64),
    Vector(Vector),
}

impl Metrics {
    /// Replaces the latest scrape with the responses of the agents that answered.
    pub fn record(&mut self, responses: impl IntoIterator<Item = (HostName, String)>, now_s: u64) {
        self.latest.clear();
        self.responding.clear();
        for (host, text) in responses {
            for (Selector { metric, matchers }, value) in text.lines().filter_map(parse::sample) {
                let labels = matchers.into_iter().map(|matcher| (matcher.label, matcher.value));
                let labels = labels.chain([(INSTANCE.to_owned(), host.to_string())]).collect();
                // Older agents export one series for each gateway certificate, all with the same labels.
                let stored = self.latest.entry(metric).or_default().entry(labels).or_insert(value);
                *stored = stored.min(value);
            }
            self.responding.insert(host);
        }
        let counters = self.latest.iter().filter(|(metric, _)| metric.ends_with("_total"));
        self.counters.push_back((now_s, counters.map(|(metric, all)| (metric.clone(), all.clone())).collect()));
        self.counters.retain(|(at_s, _)| at_s + HISTORY_S >= now_s);
    }

    pub fn responds(&self, host: &HostName) -> bool {
        self.responding.contains(host)
    }

    /// The values of the series of a metric that have these labels.
    pub fn values(&self, metric: &str, labels: &[(&str, &str)]) -> Vec<f64> {
        let matches = |own: &Labels| labels.iter().all(|(label, value)| own.get(*label).is_some_and(|v| v == value));
        self.latest.get(metric).into_iter().flatten().filter(|(own, _)| matches(own)).map(|(_, v)| *v).collect()
    }

    /// Evaluates an expression. An alert fires for each series of the result.
    pub fn query(&self, expr: &Expr) -> Vector {
        match self.evaluate(expr) {
            Value::Scalar(value) => [(Labels::new(), value)].into(),
            Value::Vector(vector) => vector,
        }
    }

    fn evaluate(&self, expr: &Expr) -> Value {
        Value::Vector(match expr {
            Expr::Number(value) => return Value::Scalar(*value),
            Expr::Select(selector) => self.select(selector),
            Expr::Rate(selector, window_s) => self.rate(selector, *window_s),
            Expr::Vector(operand) => self.query(operand),
            Expr::Absent(selector) => {
                let labels = selector.matchers.iter().filter(|it| it.is_equality());
                let labels = labels.map(|it| (it.label.clone(), it.value.clone())).collect();
                self.select(selector).is_empty().then_some((labels, 1.0)).into_iter().collect()
            }
            Expr::Aggregate { function, by, operand } => aggregate(*function, by, &self.query(operand)),
            Expr::Binary { operator, on, left, right } => match (self.evaluate(left), self.evaluate(right)) {
                (Value::Scalar(a), Value::Scalar(b)) => {
                    return Value::Scalar(apply(*operator, a, b, a).unwrap_or(f64::NAN));
                }
                (Value::Vector(all), Value::Scalar(b)) => {
                    all.into_iter().filter_map(|(labels, a)| Some((labels, apply(*operator, a, b, a)?))).collect()
                }
                (Value::Scalar(a), Value::Vector(all)) => {
                    all.into_iter().filter_map(|(labels, b)| Some((labels, apply(*operator, a, b, b)?))).collect()
                }
                (Value::Vector(left), Value::Vector(right)) => join(*operator, on.as_deref(), left, right),
            },
        })
    }

    fn select(&self, selector: &Selector) -> Vector {
        let matches = |labels: &Labels| {
            selector.matchers.iter().all(|it| it.matches(labels.get(&it.label).map_or("", String::as_str)))
        };
        let all = self.latest.get(&selector.metric).into_iter().flatten();
        all.filter(|(labels, _)| matches(labels)).map(|(labels, value)| (labels.clone(), *value)).collect()
    }

    fn rate(&self, selector: &Selector, window_s: u64) -> Vector {
        let now_s = self.counters.back().map_or(0, |(at_s, _)| *at_s);
        let rate = |labels: Labels| {
            let window = self.counters.iter().filter(|(at_s, _)| at_s + window_s >= now_s);
            let values: Vec<f64> =
                window.filter_map(|(_, all)| all.get(&selector.metric)?.get(&labels).copied()).collect();
            // A counter that decreases was reset to zero.
            let increase: f64 = values.windows(2).map(|v| if v[1] < v[0] { v[1] } else { v[1] - v[0] }).sum();
            (labels, increase / window_s as f64)
        };
        self.select(selector).into_keys().map(rate).collect()
    }
}

fn project(labels: &Labels, names: &[String]) -> Labels {
    names.iter().filter_map(|name| Some((name.clone(), labels.get(name)?.clone()))).collect()
}

fn aggregate(function: Aggregation, by: &[String], vector: &Vector) -> Vector {
    let mut groups = Vector::new();
    for (labels, value) in vector {
        let value = if function == Aggregation::Count { 1.0 } else { *value };
        let combine = |total: &mut f64| match function {
            Aggregation::Sum | Aggregation::Count => *total += value,
            Aggregation::Min => *total = total.min(value),
            Aggregation::Max => *total = total.max(value),
        };
        groups.entry(project(labels, by)).and_modify(combine).or_insert(value);
    }
    groups
}

/// Applies a binary operator. A comparison is a filter: it yields `kept` or nothing.
fn apply(operator: Operator, a: f64, b: f64, kept: f64) -> Option<f64> {
    let order = a.partial_cmp(&b)?;
    let holds = match operator {
        Operator::Add => return Some(a + b),
        Operator::Sub => return Some(a - b),
        Operator::Mul => return Some(a * b),
        Operator::Div => return Some(a / b),
        Operator::Eq => order.is_eq(),
        Operator::Ne => order.is_ne(),
        Operator::Le => order.is_le(),
        Operator::Ge => order.is_ge(),
        Operator::Lt => order.is_lt(),
        Operator::Gt => order.is_gt(),
        Operator::And | Operator::Or => true,
        Operator::Unless => false,
    };
    holds.then_some(kept)
}

fn join(operator: Operator, on: Option<&[String]>, left: Vector, right: Vector) -> Vector {
    let key = |labels: &Labels| on.map_or_else(|| labels.clone(), |names| project(labels, names));
    if operator == Operator::Or {
        let present: BTreeSet<_> = left.keys().map(key).collect();
        return right.into_iter().filter(|(labels, _)| !present.contains(&key(labels))).chain(left).collect();
    }
    let right: Vector = right.iter().map(|(labels, value)| (key(labels), *value)).collect();
    let matched = |(labels, a): (Labels, f64)| match right.get(&key(&labels)) {
        Some(b) => Some((labels, apply(operator, a, *b, a)?)),
        None => (operator == Operator::Unless).then_some((labels, a)),
    };
    left.into_iter().filter_map(matched).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expressions_follow_the_semantics_of_promql() {
        let mut metrics = Metrics::default();
        for (now_s, counter) in [(0, 100), (30, 160), (60, 60)] {
            let first = format!("HTTP/1.0 200 OK\n# HELP a x\na{{k=\"x\"}} 1\nb{{k=\"x\"}} 10\nc_total {counter}\n");
            metrics.record([("h1".into(), first), ("h2".into(), "a{k=\"y\"} 4\n".to_owned())], now_s);
        }
        let cases: &[(&str, &[f64])] = &[
            ("a > 1", &[4.0]),
            ("2 > a", &[1.0]),
            ("a{k!=\"x\"} - 1 - 1 * 2", &[1.0]),
            ("a < 5 and a * 100 < b * 15", &[1.0]),
            ("a{k=~\"xx|y\"}", &[4.0]),
            ("a unless b", &[4.0]),
            ("a unless on () b == 10", &[]),
            ("absent(a{k=\"x\"})", &[]),
            ("absent(b{k=\"y\"}) and on (k) a", &[1.0]),
            ("b or a", &[10.0, 4.0]),
            ("(sum(missing) or vector(0)) < 1", &[0.0]),
            ("(sum(a) or vector(0)) < 1", &[]),
            ("count(count by (k) (a))", &[2.0]),
            ("max(a) != min(a)", &[4.0]),
            ("rate(c_total[1m]) / 1e1 > 0.1", &[0.2]),
        ];
        for (text, expected) in cases {
            assert_eq!(metrics.query(&parse(text).unwrap()).into_values().collect::<Vec<_>>(), *expected, "{text}");
        }
        for unsupported in ["", "a >", "avg(a)", "a{k=~\"x.*\"}", "a > bool 1", "rate(c_total[60m])"] {
            assert_eq!(parse(unsupported), None, "{unsupported}");
        }
    }
}
