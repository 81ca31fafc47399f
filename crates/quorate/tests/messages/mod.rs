//! Matches output against the English catalogue by message ID, so that rewording a message breaks no test.
//!
//! `output.says(msg!("note-held-up", host = "node1"))` looks for the whole message. An omitted argument matches any
//! text, and so does `*` inside a value. An unknown ID or argument panics, so a negative assertion cannot go stale.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement, VariantKey};

macro_rules! msg {
    ($id:expr $(, $name:ident = $value:expr)* $(,)?) => {
        $crate::messages::Expected::message($id, &[$((&stringify!($name).replace('_', "-"), $value.to_string())),*])
    };
}
pub(crate) use msg;

macro_rules! sources {
    ($($name:literal)*) => { [$(include_str!(concat!("../../../messages/locales/en/", $name, ".ftl"))),*] };
}

static CATALOGUE: LazyLock<BTreeMap<&str, Pattern<&str>>> = LazyLock::new(|| {
    let own = sources!("backup" "bundle" "change" "cli" "codes" "console" "console-runs" "console-views" "counted" "diagnostics" "drill" "engines" "firewall"
        "history" "incident" "instances" "keep" "login" "maintenance" "notes" "page" "problems" "reach" "restore" "survive"
        "terminal" "typed" "database-tls" "import" "import-check" "import-dump" "import-job" "import-publish" "import-rows");
    let sources = own.into_iter().chain(components::messages().map(|words| words.english));
    sources
        .flat_map(|source| fluent_syntax::parser::parse(source).unwrap().body)
        .filter_map(|entry| match entry {
            Entry::Message(message) => Some((message.id.name, message.value?)),
            _ => None,
        })
        .collect()
});

/// Matches any text within one line.
const ANY: char = '\u{1}';
/// Matches any text, for the arguments that quote logs and other programs.
const ANY_LINES: char = '\u{2}';
const MULTILINE: [&str; 5] = ["error", "log", "output", "said", "why"];

/// A message or literal text to look for, as alternative patterns.
#[derive(Clone, Debug)]
pub struct Expected(Vec<String>);

impl Expected {
    pub fn message(id: &str, arguments: &[(&str, String)]) -> Self {
        let mut used = BTreeSet::new();
        let patterns = expand(lookup(id), arguments, &mut used);
        for (name, _) in arguments {
            assert!(used.contains(name), "message {id} has no argument {name}");
        }
        Self(patterns.iter().map(|pattern| allow_cluster_file(pattern)).collect())
    }

    /// Requires the message to be reported for this host or item, as `subject: message`.
    pub fn on(self, subject: impl std::fmt::Display) -> Self {
        Self(self.0.iter().map(|pattern| format!("{subject}: {pattern}")).collect())
    }

    pub fn or(self, other: Self) -> Self {
        Self([self.0, other.0].concat())
    }

    /// The byte offset of the first match.
    pub fn position(&self, text: &str) -> Option<usize> {
        let patterns: Vec<_> = self.0.iter().map(|pattern| pattern.trim_matches([ANY, ANY_LINES])).collect();
        text.char_indices().map(|(at, _)| at).find(|at| patterns.iter().any(|p| starts_with(text.split_at(*at).1, p)))
    }
}

impl<T: AsRef<str> + ?Sized> From<&T> for Expected {
    fn from(literal: &T) -> Self {
        Self(vec![literal.as_ref().to_owned()])
    }
}

impl From<&Self> for Expected {
    fn from(expected: &Self) -> Self {
        expected.clone()
    }
}

pub trait Says {
    fn says(&self, expected: impl Into<Expected>) -> bool;
}

impl Says for str {
    fn says(&self, expected: impl Into<Expected>) -> bool {
        expected.into().position(self).is_some()
    }
}

fn lookup(id: &str) -> &'static Pattern<&'static str> {
    CATALOGUE.get(id).unwrap_or_else(|| panic!("unknown message {id}"))
}

/// One pattern for each combination of variants that the arguments allow.
fn expand<'p>(pattern: &Pattern<&'p str>, arguments: &[(&str, String)], used: &mut BTreeSet<&'p str>) -> Vec<String> {
    let argument = |name: &str| arguments.iter().find(|(key, _)| *key == name).map(|(_, value)| value);
    let mut patterns = vec![String::new()];
    for element in &pattern.elements {
        let suffixes = match element {
            PatternElement::TextElement { value } => vec![(*value).to_owned()],
            PatternElement::Placeable { expression } => match expression {
                Expression::Inline(InlineExpression::StringLiteral { value }) => vec![(*value).to_owned()],
                Expression::Inline(InlineExpression::MessageReference { id, .. }) => {
                    expand(lookup(id.name), arguments, used)
                }
                Expression::Inline(InlineExpression::VariableReference { id }) => {
                    used.insert(id.name);
                    let any = if MULTILINE.contains(&id.name) { ANY_LINES } else { ANY }.to_string();
                    vec![argument(id.name).map_or("*", String::as_str).replace('*', &any)]
                }
                Expression::Select { selector: InlineExpression::VariableReference { id }, variants } => {
                    used.insert(id.name);
                    let selected = argument(id.name).and_then(|value| {
                        let named = variants.iter().find(|variant| selects(&variant.key, value));
                        named.or_else(|| variants.iter().find(|variant| variant.default))
                    });
                    let possible = selected.map_or(variants.as_slice(), std::slice::from_ref);
                    possible.iter().flat_map(|variant| expand(&variant.value, arguments, used)).collect()
                }
                other => panic!("unsupported expression {other:?}"),
            },
        };
        patterns = patterns.iter().flat_map(|start| suffixes.iter().map(move |end| format!("{start}{end}"))).collect();
    }
    patterns
}

fn selects(key: &VariantKey<&str>, value: &str) -> bool {
    let (VariantKey::Identifier { name: key } | VariantKey::NumberLiteral { value: key }) = key;
    *key == value || (*key, value) == ("one", "1")
}

/// The CLI appends the cluster file to the commands that it suggests.
fn allow_cluster_file(pattern: &str) -> String {
    let extend = |part: &str| if part.starts_with("quorate ") { format!("{part}{ANY}") } else { part.to_owned() };
    pattern.split('`').map(extend).collect::<Vec<_>>().join("`")
}

fn starts_with(text: &str, pattern: &str) -> bool {
    let Some(wildcard) = pattern.find([ANY, ANY_LINES]) else { return text.starts_with(pattern) };
    let (literal, pattern) = pattern.split_at(wildcard);
    let Some(text) = text.strip_prefix(literal) else { return false };
    let (wildcard, pattern) = pattern.split_at(1);
    let limit = text.find('\n').filter(|_| wildcard.starts_with(ANY)).unwrap_or(text.len());
    (0..=limit).filter_map(|at| text.get(at..)).any(|rest| starts_with(rest, pattern))
}
