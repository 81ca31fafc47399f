//! The presets in which `apply` installs a platform.

use model::{Preset, preset};

#[test]
fn every_platform_preset_has_a_release_and_backups_for_rollback() {
    for kind in Preset::PLATFORMS {
        let cluster = model::parse(preset(kind)).unwrap();
        assert_eq!(components::release::preview(&cluster).err(), None, "{kind:?}");
        let kubernetes = cluster.kubernetes.as_ref().unwrap();
        match &cluster.database {
            Some(database) => {
                assert!(!database.backup.as_ref().unwrap().files.is_empty(), "{kind:?}");
                assert!(kubernetes.storage_class.is_some(), "{kind:?}");
            }
            None => assert!(kubernetes.backup.is_some(), "{kind:?}"),
        }
    }
}

/// The edit is the one in `docs/get-started/bootstrap.md`.
#[test]
fn with_a_bootstrap_pair_the_vendors_registries_are_mirrored() {
    let pair = "  bootstrap: { signer: pending }\n  endpoints:\n    \
                - { name: bootstrap, vip: 10.88.0.103, ports: [5443], names: [bootstrap.example.com] }\n";
    let vendors = ["registry.cn-beijing.aliyuncs.com", "registry.cn-hangzhou.aliyuncs.com"];
    for (kind, vendor) in Preset::PLATFORMS.into_iter().zip([vendors[0], vendors[1], vendors[1], "docker.io"]) {
        let text = preset(kind).replacen("roles: [", "roles: [bootstrap, ", 2).replace("  endpoints:\n", pair);
        let mirrors = |text: &str| model::parse(text).unwrap().bootstrap.unwrap().mirrors;
        assert_eq!(components::release::preview(&model::parse(&text).unwrap()).err(), None, "{kind:?}");
        assert!(mirrors(&text).contains(&vendor.to_owned()), "{kind:?}");

        let own = format!("registryMirrors: {{ {vendor}: 'https://hub.example.com' }}\n    install: {{}}");
        assert!(!mirrors(&text.replace("install: {}", &own)).contains(&vendor.to_owned()), "{kind:?}");
        assert_eq!(mirrors(&text.replace("install: {}", "")), ["registry.k8s.io"], "{kind:?}");
    }
}
