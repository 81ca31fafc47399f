//! Texts of a service in which `{{ name }}` stands for something that the cluster knows.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Template(pub Vec<Part>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Part {
    Text(String),
    Variable(Variable),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Variable {
    Cluster,
    HostName,
    HostAddress,
    /// The addresses of all of the service's hosts, with commas between them.
    Peers,
    /// The one at which this server is to listen.
    Port,
    /// The address that moves with it.
    Vip,
    /// Three quarters of its memory.
    HeapMib,
    /// Where clients reach this endpoint.
    Endpoint(String),
    DatabaseHost,
    DatabasePort,
    /// The account that owns this schema.
    DatabaseUser(String),
    DatabasePassword(String),
    /// `user:password@host:port/schema`: what follows a URL's scheme, which is the driver's.
    DatabaseUrl(String),
    /// One of the service's own.
    Secret(String),
}

impl Variable {
    pub fn is_secret(&self) -> bool {
        matches!(self, Self::DatabasePassword(_) | Self::DatabaseUrl(_) | Self::Secret(_))
    }

    pub(crate) fn is_of_database(&self) -> bool {
        use Variable::{DatabaseHost, DatabasePassword, DatabasePort, DatabaseUrl, DatabaseUser};
        matches!(self, DatabaseHost | DatabasePort | DatabaseUser(_) | DatabasePassword(_) | DatabaseUrl(_))
    }
}

/// Whether the text after an opening brace has the form of a variable's name.
pub(crate) fn starts_with_variable(text: &str) -> bool {
    let name = text.split('}').next().unwrap_or_default().trim();
    ["cluster", "peers", "port", "vip", "heapMib"].contains(&name)
        || ["host.", "endpoint.", "secret.", "database."].iter().any(|prefix| name.starts_with(prefix))
}

impl Template {
    /// Reads a text; `{{{{` stands for `{{` itself.
    ///
    /// # Errors
    /// What stands between braces and is not `known`, or behind braces that are not closed.
    pub(crate) fn parse(mut text: &str, known: impl Fn(&str) -> Option<Variable>) -> Result<Self, &str> {
        let mut parts = Vec::new();
        while let Some((before, rest)) = text.split_once("{{") {
            parts.push(Part::Text(before.to_owned()));
            if let Some(rest) = rest.strip_prefix("{{") {
                parts.push(Part::Text("{{".to_owned()));
                text = rest;
                continue;
            }
            let (name, rest) = rest.split_once("}}").ok_or(rest.lines().next().unwrap_or_default())?;
            parts.push(Part::Variable(known(name.trim()).ok_or(name.trim())?));
            text = rest;
        }
        parts.push(Part::Text(text.to_owned()));
        parts.retain(|part| !matches!(part, Part::Text(text) if text.is_empty()));
        Ok(Self(parts))
    }

    pub fn variables(&self) -> impl Iterator<Item = &Variable> {
        self.0.iter().filter_map(|part| match part {
            Part::Variable(variable) => Some(variable),
            Part::Text(_) => None,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_found_and_all_else_stays_text() {
        let parse = |text| Template::parse(text, |name| (name == "cluster").then_some(Variable::Cluster));
        let text = |text: &str| Part::Text(text.to_owned());
        let expected = vec![text("${a} }} "), Part::Variable(Variable::Cluster), text("{{"), text(" .Go }}")];
        assert_eq!(parse("${a} }} {{cluster }}{{{{ .Go }}"), Ok(Template(expected)));
        assert_eq!(parse("{{ clutser }}"), Err("clutser"));
        assert_eq!(parse("{{ cluster\nmore"), Err(" cluster"));
    }
}
