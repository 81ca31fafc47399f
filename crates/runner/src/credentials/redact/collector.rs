//! Decides which parts of a service's files and variables are redacted.

use std::collections::BTreeSet;

use model::Cluster;
use secret::{Redactor, is_sensitive_name};

use super::LINE_SEPARATOR;

/// Shorter values under a harmless name, such as `true` or `8080`, would be redacted all over the logs.
const MIN_PLAIN_LENGTH: usize = 6;
/// A word of this length with letters and digits in a service's file is probably a key.
const MIN_KEY_LENGTH: usize = 12;

pub struct Collector {
    pub redactor: Redactor,
    public_names: BTreeSet<String>,
    /// Quorate's own names and paths, if they appear in the text to redact. A value that is a part of one, such as
    /// `console` or `/var/lib`, is redacted only under a sensitive name: replacing it there would reveal it anyway.
    pub own_names: BTreeSet<String>,
}

impl Collector {
    pub fn new<'c>(redactor: Redactor, clusters: impl IntoIterator<Item = &'c Cluster>) -> Self {
        let public_names = clusters.into_iter().flat_map(public_names).collect();
        Self { redactor, public_names, own_names: BTreeSet::new() }
    }

    /// Also adds the forms in which hosts quote the value: tabs become spaces, and a [`LINE_SEPARATOR`] splits it.
    pub fn add_secret(&mut self, value: &str) {
        self.redactor.add(value);
        if value.contains('\t') || value.contains(LINE_SEPARATOR) {
            value.replace('\t', " ").split(LINE_SEPARATOR).for_each(|part| self.redactor.add(part));
        }
    }

    pub fn add_variable(&mut self, name: &str, value: &str) {
        self.redactor.learn(value);
        if is_sensitive_name(name) && value.contains(char::is_alphanumeric) {
            self.add_secret(value);
        } else if !self.add_plain_value(value) {
            self.redactor.add(&format!("{name}={value}"));
        }
    }

    /// Adds a value that is not known to be a secret, unless it is short, public or a URL scheme. Returns whether it
    /// was added.
    fn add_plain_value(&mut self, value: &str) -> bool {
        let value = value.trim();
        let is_public = || self.public_names.contains(value) || self.own_names.iter().any(|it| it.contains(value));
        let should_add = value.len() >= MIN_PLAIN_LENGTH && !value.ends_with("://") && !is_public();
        if should_add {
            self.add_secret(value);
        }
        should_add
    }

    /// Adds a file's lines and values: a service may print its whole file, one line, or one value.
    pub fn add_file(&mut self, content: &str) {
        self.redactor.learn(content);
        let lines = content.lines().map(str::trim).filter(|line| !line.starts_with("-----"));
        for value in lines.flat_map(candidate_values).collect::<BTreeSet<_>>() {
            self.add_plain_value(value);
            if value.contains(['\\', '&']) {
                self.add_plain_value(&unescaped(value));
            }
        }
    }
}

/// Names that appear throughout the logs. Redacting them because a variable has the same value would protect nothing.
fn public_names(cluster: &Cluster) -> BTreeSet<String> {
    let hosts = cluster
        .hosts
        .iter()
        .flat_map(|host| host.own_addresses().map(|address| address.to_string()).chain([host.name.to_string()]));
    let endpoints = cluster.endpoints.iter().flat_map(|endpoint| endpoint.names.iter().chain([&endpoint.name]));
    let schemas = cluster.database.iter().flat_map(|database| &database.schemas).flat_map(|it| [&it.name, &it.user]);
    let names = cluster.services.iter().map(|service| &service.name).chain(endpoints).chain(schemas);
    hosts.chain(names.chain([&cluster.name]).cloned()).collect()
}

/// The line, and each part of it that is a value in some common format. The file's format is unknown.
fn candidate_values(line: &str) -> Vec<&str> {
    let code = [" #", "\t#", " ;", " //"].iter().fold(line, |code, mark| code.split(mark).next().unwrap_or(code));
    let mut bare = Vec::new();
    // A comment marker may also be part of a value.
    for text in [line, code] {
        bare.extend(["=", ": "].iter().filter_map(|separator| Some(text.split_once(separator)?.1)));
        bare.extend(text.strip_prefix("- "));
    }
    match code.split_whitespace().collect::<Vec<_>>()[..] {
        // As in .pgpass.
        [word] if !word.contains("://") => bare.extend(word.rsplit(':').next().filter(|_| !word.starts_with('['))),
        [name, value] if !name.starts_with(['#', ';', '/', '<']) => bare.push(value),
        _ => {}
    }
    // Several assignments, as in a connection string or a query.
    bare.extend(code.split([' ', '\t', ';', '&', ',']).filter_map(|word| Some(word.split_once('=')?.1)));
    // The elements of a list without quotes, and CDATA. An INI section is not a value.
    let lists = code.split('[').skip(1).filter(|_| !code.starts_with('['));
    bare.extend(lists.filter_map(|list| list.split_once(']')).flat_map(|(list, _)| list.split(',')));

    let mut found = vec![line];
    found.extend(bare.into_iter().map(|value| value.trim_matches([' ', '\t', '"', '\'', ',', ';'])));
    found.extend(['"', '\''].into_iter().flat_map(|quote| quoted_strings(line, quote)));
    if line.contains("</") || line.starts_with('<') {
        // XML text, which may begin or end on another line.
        found.extend(line.split('<').map(|part| part.split_once('>').map_or(part, |(_, text)| text)));
    }
    let is_key = |word: &&str| {
        word.len() >= MIN_KEY_LENGTH && word.contains(char::is_numeric) && word.contains(char::is_alphabetic)
    };
    found.extend(line.split(|c: char| !c.is_ascii_alphanumeric() && !"+_-".contains(c)).filter(is_key));
    found
}

/// The quoted strings of a line, except the keys of an object.
fn quoted_strings(line: &str, quote: char) -> Vec<&str> {
    let (mut found, mut start, mut is_escaped) = (Vec::new(), None, false);
    for (at, c) in line.char_indices() {
        if c == quote && !is_escaped {
            match start.take() {
                None => start = Some(at + 1),
                Some(_) if line[at + 1..].trim_start().starts_with(':') => {}
                Some(start) => found.push(&line[start..at]),
            }
        }
        is_escaped = c == '\\' && !is_escaped;
    }
    found
}

/// The value with JSON escapes and XML entities decoded.
fn unescaped(value: &str) -> String {
    let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&apos;", "'"), ("&amp;", "&")];
    let text = serde_json::from_str(&format!("\"{value}\"")).unwrap_or_else(|_| value.to_owned());
    entities.iter().fold(text, |text: String, (entity, plain)| text.replace(entity, plain))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn redacted(file: &str, log: &str) -> String {
        let mut collector = Collector::new(Redactor::default(), []);
        collector.add_file(file);
        collector.redactor.redact(log)
    }

    #[test]
    fn a_value_is_redacted_when_it_is_logged_alone() {
        for file in [
            "export FOO=planted # note",
            "export FOO='planted' # it's a note",
            "foo: planted # a=b",
            "  - planted",
            "foo: [first, planted]",
            r#"{"list":["first","planted"]}"#,
            "[\n  \"planted\",\n]",
            r#"<db user="a" word="planted"/>"#,
            "<a><b>planted</b></a>",
            "<a>planted\n</a>",
            "<a><![CDATA[planted]]></a>",
            "Server=db;Word=planted;Port=1",
            "licence planted;",
            "db:5432:*:shop:planted",
        ] {
            assert_eq!(redacted(file, "got planted."), "got [redacted].", "{file}");
        }
        assert_eq!(redacted(r#"["pla\"nted"]"#, "pla\"nted"), secret::REDACTED);
        assert_eq!(redacted("<a>pla&amp;nted</a>", "pla&nted"), secret::REDACTED);
    }

    #[test]
    fn key_names_and_comment_words_are_not_redacted() {
        let file = "# the server failed\n[database]\n{\"listen\": 1}\n<connection timeout=\"5\"/>";
        let log = "server failed database listen connection timeout";
        assert_eq!(redacted(file, log), log);
    }
}
