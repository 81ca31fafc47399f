//! The Kubernetes versions that each platform supports.

use model::{Cluster, Platform, PlatformKind};
use wire::Note;

use super::installer::platform;

/// Rainbond 6 documents no upper limit.
const RAINBOND_6_MIN_MINOR: u32 = 24;

/// The newest minor version of Kubernetes that the `kubeVersion` of Rancher's chart accepts, for the known releases.
fn rancher_max_minor(platform: Platform) -> Option<u32> {
    platform.version.filter(|version| ((2, 9)..=(2, 15)).contains(version)).map(|(_, minor)| minor + 21)
}

/// The warning for a Kubernetes version outside the platform's range.
pub(super) fn unsupported_kubernetes(cluster: &Cluster) -> Option<Note> {
    let (platform, kubernetes) = (platform(cluster)?, cluster.kubernetes.as_ref()?);
    let minor = kubernetes.minor;
    let note = match platform.kind {
        PlatformKind::Rainbond if platform.is_rainbond_6() => {
            (minor < RAINBOND_6_MIN_MINOR).then(|| Note::new("platform-rainbond6-kubernetes"))
        }
        PlatformKind::Rainbond => (minor > 27).then(|| Note::new("platform-rainbond-kubernetes")),
        // The vendor's guide specifies 1.24, but version 4 has been tested on 1.34.
        PlatformKind::Cloudpods if platform.version >= Some((4, 0)) && minor <= 34 => None,
        PlatformKind::Cloudpods => (minor > 24).then(|| Note::new("platform-cloudpods-kubernetes")),
        PlatformKind::Rancher => rancher_max_minor(platform)
            .filter(|newest| minor > *newest)
            .map(|newest| Note::new("platform-rancher2-kubernetes").with("newest", format!("1.{newest}"))),
        PlatformKind::Dce | PlatformKind::Kubernetes => None,
    };
    note.map(|note| note.with("version", kubernetes.version()))
}
