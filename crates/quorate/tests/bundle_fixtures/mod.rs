//! Small images and charts for bundle tests, in their standard formats.

use std::fs;
use std::path::Path;
use std::process::Command;

use net::hash;
use serde_json::{Value, json};

/// Incompressible bytes that depend only on the seed.
pub fn noise(seed: u64, size: usize) -> Vec<u8> {
    let next =
        |state: &u64| Some(state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407));
    let mut bytes = Vec::with_capacity(size + 8);
    for state in std::iter::successors(next(&seed), next).take(size.div_ceil(8)) {
        bytes.extend_from_slice(&state.to_be_bytes());
    }
    bytes.truncate(size);
    bytes
}

fn packed(directory: &Path, name: &str, options: &str) -> Vec<u8> {
    let tar =
        Command::new("tar").args([options, "--mtime=@0", "--sort=name", name]).current_dir(directory).output().unwrap();
    assert!(tar.status.success());
    tar.stdout
}

/// Writes an OCI image layout with one image for two platforms, tagged 1, whose layer contains this file.
pub fn image(directory: &Path, content: &[u8]) {
    let blobs = directory.join("blobs/sha256");
    fs::create_dir_all(&blobs).unwrap();
    let blob = |kind: &str, bytes: &[u8]| {
        fs::write(blobs.join(hash::digest_bytes(bytes).hex()), bytes).unwrap();
        json!({ "mediaType": format!("application/vnd.oci.image.{kind}"), "digest": hash::digest_bytes(bytes), "size": bytes.len() })
    };
    let text = |kind, value: Value| blob(kind, value.to_string().as_bytes());
    fs::write(directory.join("content"), content).unwrap();
    let (diff_id, architecture) =
        (hash::digest_bytes(&packed(directory, "content", "-c")), wire::Architecture::NATIVE.debian_name());
    let layer = blob("layer.v1.tar+gzip", &packed(directory, "content", "-cz"));
    fs::remove_file(directory.join("content")).unwrap();
    let config =
        json!({ "os": "linux", "architecture": architecture, "rootfs": { "type": "layers", "diff_ids": [diff_id] } });
    let platform_manifest = |architecture: &str, config: Value| {
        let manifest = json!({ "schemaVersion": 2, "config": text("config.v1+json", config), "layers": [layer] });
        let mut manifest = text("manifest.v1+json", manifest);
        manifest["platform"] = json!({ "os": "linux", "architecture": architecture });
        manifest
    };
    let both = [
        platform_manifest("s390x", json!({ "os": "linux", "architecture": "s390x" })),
        platform_manifest(architecture, config),
    ];
    let index =
        json!({ "schemaVersion": 2, "mediaType": "application/vnd.oci.image.index.v1+json", "manifests": both });
    let mut top = text("index.v1+json", index);
    top["annotations"] = json!({ "org.opencontainers.image.ref.name": "1" });
    fs::write(directory.join("index.json"), json!({ "schemaVersion": 2, "manifests": [top] }).to_string()).unwrap();
    fs::write(directory.join("oci-layout"), r#"{"imageLayoutVersion":"1.0.0"}"#).unwrap();
}

/// Packs the chart `web` as `web.tgz` in a directory.
pub fn chart(directory: &Path, version: &str) {
    fs::create_dir_all(directory.join("web")).unwrap();
    fs::write(
        directory.join("web/Chart.yaml"),
        format!("apiVersion: v2\nname: web\nversion: {version}\nappVersion: 1.10\nannotations: {{ hidden: true }}\n"),
    )
    .unwrap();
    fs::write(directory.join("web.tgz"), packed(directory, "web", "-cz")).unwrap();
}
