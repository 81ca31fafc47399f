//! Parses image references as container runtimes do.

use wire::Note;
use wire::registry::{Digest, is_repository, is_tag};

/// The default registry, and its API server.
pub const DOCKER_HUB: &str = "docker.io";
pub const DOCKER_HUB_SERVER: &str = "registry-1.docker.io";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reference {
    pub registry: String,
    pub repository: String,
    pub tag: Option<String>,
    pub digest: Option<Digest>,
}

impl Reference {
    pub fn parse(text: &str) -> Result<Self, Note> {
        let invalid = || Note::new("bundle-image-name");
        let (name, digest) = match text.split_once('@') {
            Some((name, digest)) => (name, Some(Digest::try_from(digest.to_owned()).map_err(|_| invalid())?)),
            None => (text, None),
        };
        let (name, tag) = match name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')) {
            Some((name, tag)) => (name, Some(tag)),
            None => (name, digest.is_none().then_some("latest")),
        };
        let named = name.split_once('/').filter(|(first, _)| first.contains(['.', ':']) || *first == "localhost");
        let (registry, path) = named.unwrap_or((DOCKER_HUB, name));
        let repository =
            if registry == DOCKER_HUB && !path.contains('/') { format!("library/{path}") } else { path.to_owned() };
        let reference =
            Self { registry: registry.to_ascii_lowercase(), repository, tag: tag.map(str::to_owned), digest };
        (is_repository(&reference.served_repository()) && tag.is_none_or(is_tag))
            .then_some(reference)
            .ok_or_else(invalid)
    }

    /// The image's repository on the bootstrap pair.
    pub fn served_repository(&self) -> String {
        format!("{}/{}", components::registry::repository_prefix(&self.registry), self.repository)
    }

    /// The name under which the bootstrap pair serves the image with this manifest.
    pub fn served_name(&self, manifest: &Digest) -> String {
        self.tag.as_ref().map_or_else(
            || format!("{}@{manifest}", self.served_repository()),
            |tag| format!("{}:{tag}", self.served_repository()),
        )
    }

    pub fn server(&self) -> &str {
        if self.registry == DOCKER_HUB { DOCKER_HUB_SERVER } else { &self.registry }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_are_normalized_like_container_runtimes_do() {
        let digest = Digest::new([1; 32]);
        let served = |text: &str| Reference::parse(text).ok().map(|reference| reference.served_name(&digest));
        for (input, expected) in [
            ("web".to_owned(), format!("{DOCKER_HUB}/library/web:latest")),
            ("team/web:1".to_owned(), format!("{DOCKER_HUB}/team/web:1")),
            ("Hub.example.com:5000/a/b".to_owned(), "hub.example.com-5000/a/b:latest".to_owned()),
            (format!("localhost/a@{digest}"), format!("localhost/a@{digest}")),
            (format!("localhost/a:2@{digest}"), "localhost/a:2".to_owned()),
        ] {
            assert_eq!(served(&input), Some(expected));
        }
        for invalid in
            ["", "Web", "https://example.com/a", "a.example/../b", "a:", "a@sha256:12", "a b", "u:p@a.example/b"]
        {
            assert_eq!(served(invalid), None, "{invalid}");
        }
    }

    proptest::proptest! {
        #[test]
        fn every_parsed_reference_has_a_valid_served_name(text in "[a-cA0:/@._-]{0,12}|\\PC{0,8}") {
            let Ok(reference) = Reference::parse(&text) else { return Ok(()) };
            let name = reference.served_name(&Digest::new([1; 32]));
            let (repository, tag) = wire::registry::Image::split(&name);
            assert!(is_repository(repository) && tag.is_some_and(is_tag), "{name}");
        }
    }
}
