//! Parser for the subset of PromQL that alerts use. A test over all examples rejects alerts outside this subset.

#[derive(Clone, Debug, PartialEq)]
pub enum Expr {
    Number(f64),
    Select(Selector),
    /// The window is in seconds.
    Rate(Selector, u64),
    Vector(Box<Expr>),
    Absent(Selector),
    Aggregate {
        function: Aggregation,
        by: Vec<String>,
        operand: Box<Expr>,
    },
    Binary {
        operator: Operator,
        on: Option<Vec<String>>,
        left: Box<Expr>,
        right: Box<Expr>,
    },
}

#[derive(Clone, Debug, PartialEq)]
pub struct Selector {
    pub metric: String,
    pub matchers: Vec<Matcher>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Matcher {
    pub label: String,
    pub value: String,
    comparison: Comparison,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Comparison {
    Equal,
    NotEqual,
    /// A regular expression that only lists names, such as `a|b`.
    AnyOf,
}

impl Matcher {
    pub fn is_equality(&self) -> bool {
        self.comparison == Comparison::Equal
    }

    pub fn matches(&self, value: &str) -> bool {
        match self.comparison {
            Comparison::Equal => value == self.value,
            Comparison::NotEqual => value != self.value,
            Comparison::AnyOf => self.value.split('|').any(|name| name == value),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Aggregation {
    Sum,
    Min,
    Max,
    Count,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Operator {
    Or,
    And,
    Unless,
    Eq,
    Ne,
    Le,
    Ge,
    Lt,
    Gt,
    Add,
    Sub,
    Mul,
    Div,
}

/// The binary operators, by ascending precedence.
const OPERATORS: [&[(&str, Operator)]; 5] = {
    use Operator::{Add, And, Div, Eq, Ge, Gt, Le, Lt, Mul, Ne, Or, Sub, Unless};
    [
        &[("or", Or)],
        &[("and", And), ("unless", Unless)],
        &[("==", Eq), ("!=", Ne), ("<=", Le), (">=", Ge), ("<", Lt), (">", Gt)],
        &[("+", Add), ("-", Sub)],
        &[("*", Mul), ("/", Div)],
    ]
};

/// Parses an expression. `None` if it uses unsupported syntax.
pub fn expression(text: &str) -> Option<Expr> {
    let mut parser = Parser { rest: text };
    parser.binary(0).filter(|_| parser.rest.trim().is_empty())
}

/// A line of the text exposition format, which is a selector followed by a value.
pub fn sample(line: &str) -> Option<(Selector, f64)> {
    let mut parser = Parser { rest: line };
    let metric = parser.word()?;
    Some((parser.selector(metric)?, parser.rest.trim().parse().ok()?))
}

struct Parser<'t> {
    rest: &'t str,
}

impl<'t> Parser<'t> {
    fn accept(&mut self, token: &str) -> bool {
        self.require(token).is_some()
    }

    fn require(&mut self, token: &str) -> Option<()> {
        self.rest = self.rest.trim_start().strip_prefix(token)?;
        Some(())
    }

    fn word(&mut self) -> Option<&'t str> {
        let text = self.rest.trim_start();
        let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_' && c != '.').unwrap_or(text.len());
        let (word, rest) = text.split_at(end);
        self.rest = rest;
        (!word.is_empty()).then_some(word)
    }

    fn binary(&mut self, level: usize) -> Option<Expr> {
        let Some(operators) = OPERATORS.get(level) else { return self.operand() };
        let mut left = self.binary(level + 1)?;
        while let Some(&(_, operator)) = operators.iter().find(|(token, _)| self.accept(token)) {
            let on = if self.accept("on") { Some(self.labels()?) } else { None };
            left = Expr::Binary { operator, on, left: Box::new(left), right: Box::new(self.binary(level + 1)?) };
        }
        Some(left)
    }

    fn operand(&mut self) -> Option<Expr> {
        let function = match self.word() {
            None => return self.parenthesized(),
            Some("sum") => Aggregation::Sum,
            Some("min") => Aggregation::Min,
            Some("max") => Aggregation::Max,
            Some("count") => Aggregation::Count,
            Some("vector") => return Some(Expr::Vector(Box::new(self.parenthesized()?))),
            Some("absent") => {
                let Expr::Select(selector) = self.parenthesized()? else { return None };
                return Some(Expr::Absent(selector));
            }
            Some("rate") => return self.rate(),
            Some(word) => return word.parse().ok().map(Expr::Number).or_else(|| self.selector(word).map(Expr::Select)),
        };
        let by = if self.accept("by") { self.labels()? } else { vec![] };
        Some(Expr::Aggregate { function, by, operand: Box::new(self.parenthesized()?) })
    }

    fn parenthesized(&mut self) -> Option<Expr> {
        self.require("(")?;
        self.binary(0).filter(|_| self.accept(")"))
    }

    fn rate(&mut self) -> Option<Expr> {
        self.require("(")?;
        let metric = self.word()?;
        let selector = self.selector(metric)?;
        self.require("[")?;
        let window_s = self.word()?.strip_suffix('m')?.parse::<u64>().ok()?.checked_mul(60)?;
        (self.accept("])") && window_s <= super::HISTORY_S).then_some(Expr::Rate(selector, window_s))
    }

    fn labels(&mut self) -> Option<Vec<String>> {
        self.require("(")?;
        let mut labels = Vec::new();
        while !self.accept(")") {
            labels.push(self.word()?.to_owned());
            self.accept(",");
        }
        Some(labels)
    }

    fn selector(&mut self, metric: &str) -> Option<Selector> {
        let mut matchers = Vec::new();
        if self.accept("{") {
            while !self.accept("}") {
                let label = self.word()?.to_owned();
                let comparisons = [("=~", Comparison::AnyOf), ("=", Comparison::Equal), ("!=", Comparison::NotEqual)];
                let (_, comparison) = comparisons.into_iter().find(|(token, _)| self.accept(token))?;
                self.require("\"")?;
                let (value, rest) = self.rest.split_once('"')?;
                let lists_names = || value.chars().all(|c| c.is_ascii_alphanumeric() || "-|".contains(c));
                if comparison == Comparison::AnyOf && !lists_names() {
                    return None;
                }
                self.rest = rest;
                matchers.push(Matcher { label, value: value.to_owned(), comparison });
                self.accept(",");
            }
        }
        Some(Selector { metric: metric.to_owned(), matchers })
    }
}
