//! Kubernetes on hosts that run from an engine image.

use super::*;

pub(super) fn image(clusters: &[Cluster]) -> ImageSet {
    single_image(clusters).into()
}

/// An engine image for these clusters, with Debian 12's versions.
fn single_image(clusters: &[Cluster]) -> Image {
    let packaged = |name| ImagePackage {
        version: if name == "containerd" { "1.6.20~ds1" } else { "3.4.23" }.into(),
        ..ImagePackage::default()
    };
    let packages =
        components::installed::packages_for(clusters).into_iter().map(|it| (it.name.to_owned(), packaged(it.name)));
    Image { packages: packages.collect(), ..Image::default() }
}

#[test]
fn the_runtime_is_installed_unless_the_image_has_it() {
    let cluster = cluster("1.29.4");
    let installed = |image: &ImageSet| {
        let wanted = per_host(&parts(&cluster, &fresh_hosts(&cluster), None, EngineSource::Image(image)));
        wanted[&"node1".into()].iter().filter(|it| matches!(it, Resource::Package { image: None, .. })).count()
    };
    assert_eq!(installed(&image(&[])), kubernetes::PACKAGES.len());
    assert_eq!(installed(&image(std::slice::from_ref(&cluster))), 0);
}

#[test]
fn conntrack_comes_from_the_image_and_an_older_image_needs_no_package_source() {
    let cluster = cluster("1.29.4");
    let sources = |image: Image| {
        let wanted = per_host(&parts(&cluster, &fresh_hosts(&cluster), None, EngineSource::Image(&image.into())));
        let source = |resource: &Resource| match resource {
            Resource::Package { name, image, .. } if name == "conntrack" => Some(image.is_some()),
            _ => None,
        };
        wanted[&"node1".into()].iter().filter_map(source).collect::<Vec<_>>()
    };
    let mut image = single_image(std::slice::from_ref(&cluster));
    assert_eq!(sources(image.clone()), [true]);
    image.packages.remove("conntrack");
    assert!(sources(image).is_empty());
}

#[test]
fn an_engine_image_with_missing_or_outdated_packages_is_refused() {
    let (plain, own) = (image(&[]), image(&[cluster("1.29.4")]));
    let refused = |version, image: &ImageSet, facts: Facts| {
        planner::preflight::first_image_refusal(&cluster(version), &[("node1".into(), facts)].into(), image)
            .map(|(_, note)| note.code)
    };
    let with_containerd = |version: &str| {
        let query = FactQuery::command_output(vec!["containerd".into(), "--version".into()]);
        Facts {
            answers: [(query.key(), Fact::Printed(Ok(format!("containerd containerd.io v{version} 1f"))))].into(),
            ..Facts::default()
        }
    };
    let from_image =
        || Facts { owned: vec!["file:/etc/tmpfiles.d/quorate-containerd.conf".into()], ..with_containerd("1.7.2") };
    assert_eq!(refused("1.29.4", &own, with_containerd("1.6.33")), None);
    assert_eq!(refused("1.29.4", &plain, with_containerd("1.7.2")), None);
    assert_eq!(refused("1.29.4", &own, from_image()), None);
    assert_eq!(refused("1.29.4", &own, with_containerd("1.7.2")).unwrap(), "kubernetes-containerd-newer");
    assert_eq!(refused("1.29.4", &plain, from_image()).unwrap(), "engines-lack");
    assert_eq!(refused("1.32.3", &own, Facts::default()).unwrap(), "kubernetes-etcd-old");
}
