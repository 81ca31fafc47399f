//! Finds the hosts for whose architecture a bundle has no content.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, HostName};
use wire::registry::{CHARTS_PREFIX, Catalogue, FILES_PREFIX, PACKAGES_PREFIX, abbreviated_list};
use wire::{Architecture, Note};

/// For each kind of content, the error if a bundle has it only for other architectures than a host's.
#[derive(Debug, Default)]
pub struct ArchitectureGaps {
    pub binaries: Option<Note>,
    pub packages: Option<Note>,
    pub images: Option<Note>,
}

/// Checks a bundle against the hosts' architectures. `platforms` are those for which the bundle's container images were
/// fetched, such as `linux/arm64`; empty if unknown.
pub fn architecture_gaps(
    cluster: &Cluster,
    catalogue: &Catalogue,
    platforms: &[String],
    hosts: &BTreeMap<HostName, Architecture>,
) -> ArchitectureGaps {
    let has_file = |prefix: &str, part: String| {
        catalogue.files.keys().any(|path| path.strip_prefix(prefix).is_some_and(|rest| rest.contains(&part)))
    };
    let from_pair = cluster.kubernetes.as_ref().is_some_and(|kubernetes| kubernetes.programs.is_none());
    let nodes: BTreeSet<_> = cluster.nodes().into_iter().filter(|_| from_pair).map(|host| &host.name).collect();
    let uses_packages = cluster.bootstrap.as_ref().is_none_or(|pair| pair.packages);
    let releases = format!("{FILES_PREFIX}{}/", wire::kubernetes::BUNDLE_DIR);
    let has_images = !platforms.is_empty() && catalogue.images.keys().any(|name| !name.starts_with(CHARTS_PREFIX));
    let is_fetched = |name: &str| platforms.iter().any(|platform| platform.split('/').nth(1) == Some(name));
    ArchitectureGaps {
        binaries: gap("kubernetes", hosts.iter().filter(|(host, _)| nodes.contains(host)), |name| {
            has_file(&releases, format!("/bin/linux/{name}/"))
        }),
        packages: gap("packages", hosts.iter().filter(|_| uses_packages), |name| {
            has_file(PACKAGES_PREFIX, format!("_{name}.deb"))
        }),
        images: gap("images", hosts.iter(), |name| has_images && is_fetched(name)),
    }
}

/// The error for one kind of content. `has_content` returns whether the bundle has it for an architecture, by Debian's
/// name.
fn gap<'h>(
    content: &str,
    hosts: impl Iterator<Item = (&'h HostName, &'h Architecture)>,
    has_content: impl Fn(&str) -> bool,
) -> Option<Note> {
    let present: Vec<_> = Architecture::ALL.into_iter().filter(|it| has_content(it.debian_name())).collect();
    let unsupported: Vec<_> = hosts.filter(|(_, architecture)| !present.contains(architecture)).collect();
    let (other, (_, needed)) = present.first().zip(unsupported.first())?;
    let names: Vec<_> = unsupported.iter().map(|(host, _)| host.to_string()).collect();
    let note = Note::new("bundle-lacks-architecture").with("content", content).with("hosts", abbreviated_list(&names));
    Some(note.with("needs", needed).with("has", other))
}

#[cfg(test)]
mod tests {
    use wire::registry::{Digest, Image};

    use super::*;

    #[test]
    fn only_architecture_specific_content_is_reported_as_missing() {
        let cluster = model::parse(model::preset(model::Preset::Kubernetes)).unwrap();
        let hosts = [("node1".into(), Architecture::X86_64), ("node2".into(), Architecture::Aarch64)].into();
        let gaps = |files: &[&str], image: &str, platforms: &[&str]| {
            let digest = Digest::new([0; 32]);
            let manifest = Image { manifest: digest.clone(), platforms: vec![], layers: vec![] };
            let catalogue = Catalogue {
                files: files.iter().map(|path| ((*path).to_owned(), digest.clone())).collect(),
                images: [(image.to_owned(), manifest)].into(),
                ..Catalogue::default()
            };
            let platforms: Vec<_> = platforms.iter().map(ToString::to_string).collect();
            let ArchitectureGaps { binaries, packages, images } =
                architecture_gaps(&cluster, &catalogue, &platforms, &hosts);
            let summary = |note: Note| format!("{} {}", note.args["content"], note.args["hosts"]);
            [binaries, packages, images].into_iter().flatten().map(summary).collect::<Vec<_>>().join("; ")
        };
        let (chart, x86) = ("charts/web:1", ["linux/amd64"]);
        let debs = ["debian/pool/a_1_amd64.deb", "debian/pool/a_1_arm64.deb"];
        assert_eq!(gaps(&["files/a.iso", "debian/pool/a_1_all.deb"], chart, &x86), "");
        assert_eq!(gaps(&debs, "web:1", &["linux/amd64", "linux/arm64/v8"]), "");
        assert_eq!(gaps(&debs[..1], "web:1", &[]), "packages node2");
        assert_eq!(gaps(&debs[1..], "web:1", &x86), "packages node1; images node2");
        assert_eq!(gaps(&["files/kubernetes/v1.36.4/bin/linux/amd64/kubelet"], chart, &x86), "kubernetes node2");
    }

    #[test]
    fn package_architectures_are_checked_only_if_the_pair_serves_packages() {
        let mut cluster = model::parse(include_str!("../../../../examples/offline.yaml")).unwrap();
        let hosts = [("node1".into(), Architecture::Aarch64)].into();
        let files = [("debian/pool/a_1_amd64.deb".to_owned(), Digest::new([0; 32]))].into();
        let catalogue = Catalogue { files, ..Catalogue::default() };
        for packages in [true, false] {
            cluster.bootstrap.as_mut().unwrap().packages = packages;
            assert_eq!(architecture_gaps(&cluster, &catalogue, &[], &hosts).packages.is_some(), packages);
        }
    }
}
