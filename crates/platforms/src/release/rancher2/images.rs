//! The images that Rancher starts in its own cluster. Those of downstream clusters and optional apps are not included.

use std::collections::BTreeSet;

use model::{Cluster, Version};
use serde_json::Value;
use wire::Note;
use wire::platform::Release;

/// The key in `install.values` of an image list that replaces [`TAGS`]. The chart ignores it.
const OVERRIDE_KEY: &str = "quorateImages";
const NAMES: [&str; 7] =
    ["shell", "rancher-webhook", "fleet", "fleet-agent", "turtles", "cluster-api-controller", "kuberlr-kubectl"];
/// Image tags in the order of [`NAMES`]; the chart does not list them. The first five are from `build.yaml` in
/// rancher/rancher. The others are from `config-community.yaml` and the chart of that version of rancher/turtles.
const TAGS: &[(Version, &str)] = &[
    (Version(2, 13, 1), "0.6.1 0.9.1 0.14.1 0.14.1 0.25.1 1.10.6 5.0.0"),
    (Version(2, 13, 2), "0.6.1 0.9.2 0.14.2 0.14.2 0.25.2 1.10.6 5.0.0"),
    (Version(2, 13, 3), "0.6.2 0.9.3 0.14.3 0.14.3 0.25.4 1.10.6 5.0.0"),
    (Version(2, 13, 4), "0.6.3 0.9.3 0.14.4 0.14.4 0.25.4 1.10.6 5.0.0"),
    (Version(2, 13, 5), "0.6.3 0.9.4 0.14.5 0.14.5 0.25.4 1.10.6 5.0.0"),
    (Version(2, 13, 6), "0.6.3 0.9.5 0.14.6 0.14.6 0.25.4 1.10.6 5.0.0"),
    (Version(2, 13, 7), "0.6.4 0.9.6 0.14.8 0.14.8 0.25.5 1.10.6 6.1.0"),
    (Version(2, 13, 8), "0.6.4 0.9.7 0.14.9 0.14.9 0.25.6 1.10.6 6.1.1"),
    (Version(2, 14, 0), "0.7.0 0.10.0 0.15.0 0.15.0 0.26.0 1.12.2 5.0.0"),
    (Version(2, 14, 1), "0.7.0 0.10.4 0.15.1 0.15.1 0.26.1 1.12.2 7.0.3"),
    (Version(2, 14, 2), "0.7.0 0.10.6 0.15.2 0.15.2 0.26.2 1.12.7 7.0.3"),
    (Version(2, 14, 3), "0.7.1 0.10.7 0.15.4 0.15.4 0.26.3 1.12.7 7.1.0"),
    (Version(2, 14, 4), "0.7.1 0.10.9 0.15.5 0.15.5 0.26.4 1.12.7 7.1.1"),
    (Version(2, 15, 0), "0.8.1 0.11.0 0.16.0 0.16.0 0.27.0 1.13.3 8.1.1"),
];

fn tags(version: Version) -> Option<&'static str> {
    TAGS.iter().find(|(known, _)| *known == version).map(|(_, tags)| *tags)
}

/// Refuses an air-gapped cluster if the image tags are unknown: its bundle would lack them. Other clusters pull them.
pub(super) fn require_known_tags(cluster: &Cluster, version: Version) -> Result<(), Note> {
    let is_listed = cluster.install().and_then(|install| install.values.get(OVERRIDE_KEY)).is_some_and(Value::is_array);
    if cluster.bootstrap.is_none() || is_listed || tags(version).is_some() {
        return Ok(());
    }
    Err(Note::new("platform-rancher2-images").with("version", version).with("names", NAMES.join(", ")))
}

pub(super) fn for_release(release: &Release) -> BTreeSet<String> {
    let images: Vec<_> = if let Some(listed) = release.values[OVERRIDE_KEY].as_array() {
        listed.iter().filter_map(Value::as_str).map(str::to_owned).collect()
    } else {
        let tags = Version::parse(&release.version).and_then(tags).unwrap_or_default();
        NAMES.iter().zip(tags.split_whitespace()).map(|(name, tag)| format!("rancher/{name}:v{tag}")).collect()
    };
    let registry = release.values["systemDefaultRegistry"].as_str().unwrap_or_default().trim_end_matches('/');
    images.into_iter().map(|image| if registry.is_empty() { image } else { format!("{registry}/{image}") }).collect()
}
