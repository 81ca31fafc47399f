//! Translated names and phrases that the reports share.

use std::collections::BTreeSet;

use components::Capability;
use messages::Texts;
use survival::Loss;

/// A message that the catalogue may lack, such as the name of a newer component.
fn optional_message(texts: &Texts, id: &str) -> Option<String> {
    Some(texts.plain(id)).filter(|text| text != id)
}

/// The name of a capability.
pub fn capability(texts: &Texts, capability: Capability) -> String {
    texts.capability(capability.id())
}

/// The name of a component, or its identifier if the catalogue has none.
pub fn component(texts: &Texts, id: &str) -> String {
    optional_message(texts, &format!("component-{id}")).unwrap_or_else(|| id.to_owned())
}

/// Describes a failure.
pub fn loss(texts: &Texts, loss: &Loss) -> String {
    match loss {
        Loss::Host(host) => texts.get("page-loss-host", &[("host", host.to_string())]),
        Loss::Component { component, host } => texts.get(
            "page-loss-component",
            &[("component", self::component(texts, component)), ("host", host.to_string())],
        ),
        Loss::Domain { kind, name } => texts.get("page-loss-domain", &[("kind", kind.clone()), ("name", name.clone())]),
        Loss::Cut { kind, name } => texts.get("page-loss-cut", &[("kind", kind.clone()), ("name", name.clone())]),
        Loss::Outside(dependency) => texts.get("page-loss-outside", &[("what", dependency.clone())]),
    }
}

/// Describes simultaneous failures.
pub fn losses(texts: &Texts, set: &[Loss]) -> String {
    set.iter().map(|l| loss(texts, l)).collect::<Vec<_>>().join(" + ")
}

/// A list, cut off after `max_items` items with the number of those left out.
pub fn list(texts: &Texts, items: &[String], max_items: usize) -> String {
    let shown = items.iter().take(max_items).cloned().collect::<Vec<_>>().join(&texts.plain("page-list-separator"));
    match items.len().saturating_sub(max_items) {
        0 => shown,
        rest => texts.get("page-list-more", &[("list", shown), ("count", rest.to_string())]),
    }
}

/// The names of capabilities.
pub fn capabilities(texts: &Texts, capabilities: impl IntoIterator<Item = Capability>) -> String {
    let names: Vec<_> = capabilities.into_iter().map(|c| capability(texts, c)).collect();
    list(texts, &names, names.len())
}

/// The remedy for a single point of failure in this component.
pub fn remedy(texts: &Texts, component: &str) -> Option<String> {
    optional_message(texts, &format!("page-remedy-{component}"))
}

/// The remedies for a single point of failure. `components` are those that run only on the lost host.
pub fn remedies(texts: &Texts, loss: &Loss, components: &BTreeSet<String>) -> Vec<String> {
    let remedy_for = |component: &String| remedy(texts, component);
    match loss {
        Loss::Host(_) => {
            let found: BTreeSet<String> = components.iter().filter_map(remedy_for).collect();
            if found.is_empty() { vec![texts.plain("page-remedy-host")] } else { found.into_iter().collect() }
        }
        Loss::Component { component, .. } => {
            vec![remedy_for(component).unwrap_or_else(|| texts.plain("page-remedy-component"))]
        }
        Loss::Domain { kind, .. } => vec![texts.get("page-remedy-domain", &[("kind", kind.clone())])],
        Loss::Cut { kind, .. } => vec![texts.get("page-remedy-cut", &[("kind", kind.clone())])],
        Loss::Outside(_) => vec![texts.plain("page-remedy-outside")],
    }
}
