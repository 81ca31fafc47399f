//! Name resolution.
//!
//! A public element is visible everywhere by its name. A private one is visible by its name inside its container, and
//! by its path (`tree.component.name`) elsewhere. Definitions in the container of the reference take precedence.

use std::collections::HashMap;

use super::error::{OpenPsaError, Problem};
use super::expression::required_attribute;
use super::source::{Element, Position, Sources};

/// The target of a name in a formula.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symbol {
    Gate(usize),
    Event(usize),
    House(bool),
}

impl Symbol {
    pub fn kind(self) -> &'static str {
        match self {
            Self::Gate(_) => "gate",
            Self::Event(_) => "basic-event",
            Self::House(_) => "house-event",
        }
    }
}

/// The scope of a definition.
#[derive(Clone, Debug, Default)]
pub struct Container {
    /// `tree.component`; empty in model data.
    pub path: String,
    pub private: bool,
}

impl Container {
    /// The container that a child element defines.
    pub fn inner(&self, name: &str, element: Element<'_>) -> Self {
        let path = if self.path.is_empty() { name.to_owned() } else { format!("{}.{name}", self.path) };
        Self { path, private: self.is_private(element) }
    }

    pub fn is_private(&self, element: Element<'_>) -> bool {
        match element.attribute("role") {
            Some((role, _)) => role == "private",
            None => self.private,
        }
    }

    /// An element's identifier: its name if it is public, or its path if it is private.
    pub fn id(&self, name: &str, element: Element<'_>) -> String {
        if self.is_private(element) { self.qualified_name(name) } else { name.to_owned() }
    }

    pub fn qualified_name(&self, name: &str) -> String {
        if self.path.is_empty() { name.to_owned() } else { format!("{}.{name}", self.path) }
    }
}

/// All events, by identifier and by path.
#[derive(Default)]
pub struct Names {
    by_id: HashMap<String, (Symbol, Position)>,
    by_path: HashMap<String, Symbol>,
}

impl Names {
    pub fn define(
        &mut self,
        sources: &Sources<'_>,
        container: &Container,
        (name, element): (&str, Element<'_>),
        named: Symbol,
    ) -> Result<(), OpenPsaError> {
        let id = container.id(name, element);
        if let Some((_, first)) = self.by_id.get(&id) {
            let problem = Problem::Duplicate { name: id, first: sources.format_position(*first) };
            return Err(sources.error(element.position(), problem));
        }
        self.by_path.insert(container.qualified_name(name), named);
        self.by_id.insert(id, (named, element.position()));
        Ok(())
    }

    /// Resolves a reference in the container `base`.
    pub fn find(&self, name: &str, base: &str) -> Option<Symbol> {
        let local = if base.is_empty() { None } else { self.by_path.get(&format!("{base}.{name}")).copied() };
        local.or_else(|| self.by_id.get(name).map(|(named, _)| *named)).or_else(|| self.by_path.get(name).copied())
    }
}

/// The name of a definition.
pub fn name_of<'a>(sources: &Sources<'_>, element: Element<'a>) -> Result<&'a str, OpenPsaError> {
    let (name, at) = required_attribute(sources, element, "name")?;
    let allowed = |c: char| !c.is_whitespace() && c != '.';
    if name.is_empty() || !name.chars().all(allowed) || name.starts_with('-') || name.ends_with('-') {
        return Err(sources.error(at, Problem::BadName { name: name.to_owned() }));
    }
    Ok(name)
}
