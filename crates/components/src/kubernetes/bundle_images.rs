//! Detects bundled images that nodes would not pull from the bootstrap pair.

use std::collections::BTreeSet;

use model::Cluster;
use wire::Note;
use wire::registry::CHARTS_PREFIX;

use crate::registry::{repository_prefix, service};

/// A warning that lists the registries of such images. `images`: their names in the bundle's catalogue.
pub fn unmirrored_registries<'i>(cluster: &Cluster, images: impl Iterator<Item = &'i str>) -> Option<Note> {
    let (kubernetes, bootstrap) = (cluster.kubernetes.as_ref()?, cluster.bootstrap.as_ref()?);
    let pair = service(cluster)?.to_string();
    let points_to_pair = kubernetes.mirrors.iter().filter(|(_, url)| url.split('/').nth(2) == Some(pair.as_str()));
    let mirrored = bootstrap.mirrors.iter().chain(points_to_pair.map(|(registry, _)| registry)).chain([&pair]);
    let mirrored: BTreeSet<_> = mirrored.map(String::as_str).map(repository_prefix).collect();
    let folders: BTreeSet<_> =
        images.filter(|name| !name.starts_with(CHARTS_PREFIX)).filter_map(|name| name.split('/').next()).collect();
    let missing: Vec<_> = folders.into_iter().filter(|name| !mirrored.contains(*name)).map(registry_of).collect();
    (!missing.is_empty()).then(|| Note::new("kubernetes-bundle-unmirrored").with("registries", missing.join(", ")))
}

/// Reverses [`repository_prefix`], which replaces the colon before a port.
fn registry_of(directory: &str) -> String {
    match directory.rsplit_once('-') {
        Some((host, port)) if port.parse::<u16>().is_ok() => format!("{host}:{port}"),
        _ => directory.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn registries_without_a_mirror_on_the_bootstrap_pair_are_listed() {
        let mut cluster = model::parse(include_str!("../../../../examples/offline.yaml")).unwrap();
        let listed = |cluster: &Cluster, images: &[&str]| {
            unmirrored_registries(cluster, images.iter().copied()).map(|note| note.args["registries"].clone())
        };
        cluster.kubernetes = None;
        assert_eq!(listed(&cluster, &["docker.io/flannel/flannel:1"]), None);

        let pair = service(&cluster).unwrap().to_string();
        let mut kubernetes =
            model::parse(include_str!("../../../../examples/kubernetes.yaml")).unwrap().kubernetes.unwrap();
        kubernetes.mirrors.insert("quay.io".to_owned(), format!("https://{pair}/v2/quay.io"));
        kubernetes.mirrors.insert("ghcr.io".to_owned(), "https://mirror.example.com".to_owned());
        cluster.kubernetes = Some(kubernetes);
        cluster.bootstrap.as_mut().unwrap().mirrors = vec!["registry.k8s.io".to_owned(), "a.io:5000".to_owned()];
        let cases: [(&[&str], Option<&str>); 4] = [
            (&["registry.k8s.io/pause:3.9", "a.io-5000/web:1", "quay.io/web:1", "charts/web:1"], None),
            (&["docker.io/flannel/flannel:1", "docker.io/flannel/flannel-cni-plugin:1"], Some("docker.io")),
            (&["ghcr.io/web:1", "my-hub.io/web:1"], Some("ghcr.io, my-hub.io")),
            (&["my-hub.io-5000/web:1"], Some("my-hub.io:5000")),
        ];
        for (images, expected) in cases {
            assert_eq!(listed(&cluster, images).as_deref(), expected, "{images:?}");
        }
    }
}
