//! Registry mirrors, written as in the cluster file. An image keeps its name, regardless of which server supplies it.

use std::collections::BTreeMap;

use url::Url;
use wire::{Note, code};

use crate::bundles::download::redact_url;
use crate::bundles::reference::{DOCKER_HUB, DOCKER_HUB_SERVER, Reference};

pub struct Mirror(Url);

impl Mirror {
    /// The recipe's mirrors, by registry.
    pub fn parse_all(configured: &BTreeMap<String, String>) -> Result<BTreeMap<String, Self>, Note> {
        let parse = |(registry, url): (&String, &String)| {
            let registry = registry.to_ascii_lowercase();
            // Image references use `docker.io`, so the other names of Docker Hub are normalized to it.
            let registry = if [DOCKER_HUB_SERVER, "index.docker.io"].contains(&registry.as_str()) {
                DOCKER_HUB.to_owned()
            } else {
                registry
            };
            let is_registry = Reference::parse(&format!("{registry}/a")).is_ok_and(|image| image.registry == registry);
            let url = Url::parse(&if url.contains("://") { url.clone() } else { format!("https://{url}") });
            match url {
                Ok(url)
                    if is_registry
                        && matches!(url.scheme(), "http" | "https")
                        && !url.as_str().contains(['@', '?', '#']) =>
                {
                    Ok((registry, Self(url)))
                }
                _ => Err(Note::new(code::BUNDLE_MIRROR).with("registry", redact_url(&registry))),
            }
        };
        configured.iter().map(parse).collect()
    }

    pub fn is_plain_http(&self) -> bool {
        self.0.scheme() == "http"
    }

    /// The image's name on the mirror. A path, with or without `/v2`, is a project such as a Harbor proxy cache.
    pub fn locate(&self, image: &Reference) -> Reference {
        let path = format!("{}/", self.0.path().trim_end_matches('/'));
        let project = path.strip_prefix("/v2/").unwrap_or(path.trim_start_matches('/'));
        Reference {
            registry: self.0.authority().to_owned(),
            repository: format!("{project}{}", image.repository),
            ..image.clone()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_docker_hub_alias_selects_its_mirror() {
        for name in ["docker.io", "index.docker.io", "registry-1.docker.io"] {
            let mirrors = Mirror::parse_all(&[(name.to_owned(), "mirror.example.com".to_owned())].into()).unwrap();
            assert!(mirrors.contains_key(DOCKER_HUB), "{name}");
        }
    }
}
