//! Service templates, in which `{{ name }}` expands to a value from the cluster.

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
    /// The port on which this instance must listen.
    Port,
    /// The service's virtual IP.
    Vip,
    /// Three quarters of the service's memory limit.
    HeapMib,
    /// The address of this endpoint.
    Endpoint(String),
    DatabaseHost,
    DatabasePort,
    /// The account that owns this schema.
    DatabaseUser(String),
    DatabasePassword(String),
    /// `user:password@host:port/schema`: a URL without the scheme, which depends on the driver.
    DatabaseUrl(String),
    /// One of the service's secrets.
    Secret(String),
}

impl Variable {
    pub fn is_secret(&self) -> bool {
        matches!(self, Self::DatabasePassword(_) | Self::DatabaseUrl(_) | Self::Secret(_))
    }

    pub(crate) fn refers_to_database(&self) -> bool {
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
    /// Parses a template. `{{{{` is a literal `{{`.
    ///
    /// # Errors
    /// A variable name that `resolve` rejects, or the text after unclosed braces.
    pub(crate) fn parse(mut text: &str, resolve: impl Fn(&str) -> Option<Variable>) -> Result<Self, &str> {
        let mut parts = Vec::new();
        while let Some((before, rest)) = text.split_once("{{") {
            parts.push(Part::Text(before.to_owned()));
            if let Some(rest) = rest.strip_prefix("{{") {
                parts.push(Part::Text("{{".to_owned()));
                text = rest;
                continue;
            }
            let (name, rest) = rest.split_once("}}").ok_or(rest.lines().next().unwrap_or_default())?;
            parts.push(Part::Variable(resolve(name.trim()).ok_or(name.trim())?));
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
    fn variables_are_parsed_and_other_text_is_literal() {
        let parse = |text| Template::parse(text, |name| (name == "cluster").then_some(Variable::Cluster));
        let text = |text: &str| Part::Text(text.to_owned());
        let expected = vec![text("${a} }} "), Part::Variable(Variable::Cluster), text("{{"), text(" .Go }}")];
        assert_eq!(parse("${a} }} {{cluster }}{{{{ .Go }}"), Ok(Template(expected)));
        assert_eq!(parse("{{ clutser }}"), Err("clutser"));
        assert_eq!(parse("{{ cluster\nmore"), Err(" cluster"));
    }
}
