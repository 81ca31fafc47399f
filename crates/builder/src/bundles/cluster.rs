//! Adds the packages, engine images and Kubernetes release of a cluster file to a bundle's recipe.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use components::HostFacts;
use model::{Cluster, Engines};
use wire::{Facts, Resource};

use crate::bundles::recipe::{Kubernetes, Recipe, Upstream};

impl Recipe {
    /// An empty recipe that is named after the cluster and its platform.
    pub fn named_after(cluster: &Cluster) -> Self {
        let platform = components::release::definition_of(cluster);
        let suffix = platform.map(|(definition, version)| format!(" ({} {version})", definition.profile().title));
        Self { name: format!("{}{}", cluster.name, suffix.unwrap_or_default()), ..Self::default() }
    }

    /// Adds the cluster's requirements, without overriding the recipe's settings. `directory` is the absolute directory
    /// of the cluster file.
    pub fn add_cluster(&mut self, cluster: &Cluster, directory: &Path) {
        if let Some(Engines::Image { paths, .. }) = &cluster.engines
            && self.engines.is_empty()
        {
            let locate = |path: &PathBuf| if path.starts_with("~") { path.clone() } else { directory.join(path) };
            self.engines = paths.iter().map(|path| locate(path).display().to_string()).collect();
        }
        if uses_package_repository(cluster) {
            let names = &mut self.packages.get_or_insert_default().names;
            *names =
                packages(cluster).into_iter().chain(names.drain(..)).collect::<BTreeSet<_>>().into_iter().collect();
        }
        if let Some(kubernetes) = &cluster.kubernetes {
            self.add_kubernetes(kubernetes);
        }
    }

    fn add_kubernetes(&mut self, wanted: &model::Kubernetes) {
        let version = wanted.version();
        let is_same = |entry: &Kubernetes| entry.version.trim().trim_start_matches('v') == &version[1..];
        if !self.kubernetes.iter().any(is_same) {
            let (version, upstream) = (version.clone(), Upstream::default());
            self.kubernetes.push(Kubernetes { version, programs: None, image_repository: None, upstream });
        }
        let runtime = wanted.upstream.runtime;
        for entry in self.kubernetes.iter_mut().filter(|entry| is_same(entry)) {
            let Upstream { etcd, containerd, runc, cni_plugins, from } = &mut entry.upstream;
            for (key, derived) in [
                (&mut entry.programs, mirror_url(wanted.programs.as_deref())),
                (&mut entry.image_repository, Some(wanted.image_repository.clone())),
                (from, mirror_url(wanted.upstream.from.as_deref())),
                (etcd, wanted.upstream.etcd.map(|version| version.to_string())),
                (containerd, runtime.map(|it| it.containerd.to_string())),
                (runc, runtime.map(|it| it.runc.to_string())),
                (cni_plugins, runtime.map(|it| it.cni_plugins.to_string())),
            ] {
                *key = key.take().or(derived);
            }
        }
    }
}

/// The URL of a download source in the cluster file; `None` if the source is a directory on the hosts.
pub(super) fn mirror_url(source: Option<&str>) -> Option<String> {
    source.filter(|source| source.starts_with("https://")).map(str::to_owned)
}

/// Whether the hosts use the bootstrap pair as a package repository.
pub(super) fn uses_package_repository(cluster: &Cluster) -> bool {
    cluster.bootstrap.as_ref().is_none_or(|pair| pair.packages)
}

/// The cluster's packages. No host facts are available, so this includes those that only some systems need.
fn packages(cluster: &Cluster) -> BTreeSet<String> {
    let (mut names, facts) = (BTreeSet::new(), Facts::default());
    components::memoized(cluster, || {
        for host in &cluster.hosts {
            for component in components::components_on_host(cluster, host) {
                let declared = component.descriptor().packages.iter();
                let needed = declared.filter(|package| package.only_for.is_none_or(|needs| needs(cluster)));
                names.extend(needed.map(|package| package.name.to_owned()));
                for resource in component.desired(HostFacts { cluster, host, facts: &facts }) {
                    if let Resource::Package { name, .. } = resource {
                        names.insert(name);
                    }
                }
            }
        }
    });
    names
}

#[cfg(test)]
mod tests {
    use model::Preset;

    use super::*;

    fn recipe_with_cluster(recipe: &str, preset: Preset) -> Recipe {
        let file = model::preset(preset).replace("spec:\n", "spec:\n  engines: e.img\n");
        let mut recipe: Recipe = model::read(recipe).unwrap();
        recipe.add_cluster(&model::parse(&file).unwrap(), Path::new("/site"));
        recipe
    }

    #[test]
    fn a_recipe_gains_the_packages_of_the_clusters_components() {
        let has = |preset, name: &str| {
            let recipe = recipe_with_cluster("{ name: a, packages: { names: [vim] } }", preset);
            recipe.packages.unwrap().names.contains(&name.to_owned())
        };
        for name in ["vim", "keepalived", "mariadb-server", "glusterfs-client"] {
            assert!(has(Preset::Cloudpods, name), "{name}");
        }
        assert!(!has(Preset::Rancher2, "glusterfs-client"));
    }

    #[test]
    fn a_recipe_overrides_sources_and_adds_releases() {
        let derived = recipe_with_cluster("name: a", Preset::Rancher2);
        assert_eq!(derived.engines, ["/site/e.img"]);
        assert_eq!((derived.kubernetes[0].version.as_str(), &derived.kubernetes[0].programs), ("v1.36.4", &None));

        let recipe = "{ name: a, engines: own.img, kubernetes: [{ version: 1.33.4 }, { version: 1.36.4, upstream: { from: u } }] }";
        let Recipe { engines, kubernetes, .. } = recipe_with_cluster(recipe, Preset::Rancher2);
        let upstream: Vec<_> =
            kubernetes.iter().map(|it| (it.upstream.from.as_deref(), it.upstream.containerd.as_deref())).collect();
        assert_eq!(upstream, [(None, None), (Some("u"), Some("2.3.4"))]);
        assert_eq!(engines, ["own.img"]);
    }
}
