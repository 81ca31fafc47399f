//! Enforces which crates may depend on each other. It is in this crate because that builds without dependencies.

#![allow(clippy::unwrap_used)] // also in helpers of tests

use std::collections::BTreeMap;
use std::fs;

/// A crate may depend only on crates in earlier rows.
const LAYERS: &[&[&str]] = &[
    &["atomic-file", "model", "retry", "secret", "signer", "textfile", "without-lab"],
    &["wire"],
    &["backup", "engine-image", "failover", "import", "net", "pki", "ssh"],
    &["component", "helm"],
    &["platforms"],
    &["bundle", "components"],
    &["host-system", "lab", "messages", "survival"],
    &["builder", "host-database", "host-etcd", "host-kubernetes", "host-registry", "notify", "planner"],
    &["history", "host-backup", "host-import", "host-platform", "host-service", "host-storage", "runner"],
    &["drill", "host"],
    &["agent", "report"],
    &["ops"],
    &["web-console"],
    &["quorate"],
];

/// Every other crate of the workspace runs on the operator's machine.
fn is_linux_only(name: &str) -> bool {
    let is_linux_crate = name.starts_with("host-") || ["agent", "host", "lab"].contains(&name);
    is_linux_crate || ["listenfd", "procfs", "sd-notify"].contains(&name)
}

/// The dependencies of each crate, without those of its tests.
fn workspace(on_linux: bool) -> BTreeMap<String, Vec<String>> {
    let directories = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/..")).unwrap().map(Result::unwrap);
    let read = |directory: fs::DirEntry| {
        let manifest = fs::read_to_string(directory.path().join("Cargo.toml")).ok()?;
        Some((directory.file_name().into_string().unwrap(), dependencies(&manifest, on_linux)))
    };
    let crates: BTreeMap<_, _> = directories.filter_map(read).collect();
    assert!(crates["agent"].iter().any(|name| name == "host"), "the manifests were not understood");
    crates
}

fn dependencies(manifest: &str, on_linux: bool) -> Vec<String> {
    let (mut found, mut listing) = (Vec::new(), false);
    for line in manifest.lines().map(str::trim).filter(|line| !line.starts_with('#')) {
        if let Some(table) = line.strip_prefix('[').map(|rest| rest.trim_end_matches(']')) {
            let is_unused = !on_linux && table.contains(r#"cfg(target_os = "linux")"#);
            let table = if is_unused || table.contains("dev-dependencies") { "" } else { table };
            listing = table.ends_with("dependencies");
            found.extend(table.split_once("dependencies.").map(|(_, name)| name.to_owned()));
        } else if listing && let Some((key, _)) = line.split_once('=') {
            found.extend(key.trim().split('.').next().map(str::to_owned));
        }
    }
    found
}

#[test]
fn crates_depend_only_on_lower_layers() {
    let layer = |name: &str| LAYERS.iter().position(|row| row.contains(&name));
    for (name, dependencies) in workspace(true) {
        assert!(layer(&name).is_some(), "add {name} to LAYERS");
        for dependency in dependencies {
            // Third-party crates have no layer, which compares lower than any.
            assert!(layer(&dependency) < layer(&name), "{name} must not depend on {dependency}");
        }
    }
}

/// This holds for every operator-side crate, so it also holds transitively. `make check-macos` checks their code.
#[test]
fn operator_side_crates_depend_on_nothing_that_needs_linux() {
    for (name, dependencies) in workspace(false).into_iter().filter(|(name, _)| !is_linux_only(name)) {
        let forbidden: Vec<_> = dependencies.iter().filter(|dependency| is_linux_only(dependency)).collect();
        assert!(forbidden.is_empty(), "{name} runs on the operator's machine, so make {forbidden:?} target-specific");
    }
}

/// The safety steps belong to the workflows, so a front end must not be able to reach the hosts without one.
#[test]
fn front_ends_do_not_depend_on_the_runner() {
    let crates = workspace(true);
    for name in ["quorate", "web-console"] {
        assert!(!crates[name].iter().any(|dependency| dependency == "runner"), "{name} must call ops instead");
    }
}
