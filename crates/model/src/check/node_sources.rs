//! The `upstream` and `registries` keys of Kubernetes.

use super::urls::{is_https_url_or_path, is_repository, redact_credentials};
use super::{Findings, paths, ssh};
use crate::image_registry::ImageRegistry;
use crate::service::ServiceAccount;
use crate::upstream::{RuntimeVersions, Upstream, Version};
use crate::yaml::At;
use crate::{codes, raw};

/// The oldest and newest supported (major, minor) version for each key. Older releases lack a static build or a binary
/// that Quorate uses, and etcd 3.7 has other settings for its corruption checks.
const SUPPORTED_SERIES: [(&str, [(u32, u32); 2]); 4] = [
    ("etcd", [(3, 5), (3, 6)]),
    ("containerd", [(1, 7), (2, u32::MAX)]),
    ("runc", [(1, 1), (1, u32::MAX)]),
    ("cniPlugins", [(1, 0), (1, u32::MAX)]),
];

pub(super) fn upstream(at: Option<&At<raw::Upstream>>, shares_etcd: bool, found: &mut Findings) -> Upstream {
    let Some(At { value: raw, span }) = at else { return Upstream::default() };
    let written = [&raw.etcd, &raw.containerd, &raw.runc, &raw.cni_plugins];
    let mut report_invalid = |key: &str, at: &At<String>| {
        found.add(codes::KUBERNETES_UPSTREAM.at(at.span).arg("key", key).arg("value", redact_credentials(&at.value)));
    };
    let mut versions = [None; 4];
    for ((version, at), (key, [oldest, newest])) in versions.iter_mut().zip(written).zip(SUPPORTED_SERIES) {
        let Some(at) = at else { continue };
        *version = Version::parse(&at.value).filter(|version| (oldest..=newest).contains(&version.series()));
        if version.is_none() {
            report_invalid(key, at);
        }
    }
    let from = raw.from.as_ref().map(|at| {
        let location = at.value.trim().trim_end_matches('/');
        if !is_https_url_or_path(location) {
            report_invalid("from", at);
        }
        location.to_owned()
    });
    if let Some(at) = raw.etcd.as_ref().filter(|_| shares_etcd) {
        found.add(codes::KUBERNETES_UPSTREAM_SHARED.at(at.span));
    }
    let runtime_keys = SUPPORTED_SERIES.iter().zip(written).skip(1);
    let missing: Vec<_> = runtime_keys.filter(|(_, at)| at.is_none()).map(|((key, _), _)| *key).collect();
    if matches!(missing.len(), 1 | 2) {
        found.add(codes::KUBERNETES_UPSTREAM_PARTIAL.at(*span).arg("missing", missing.join(", ")));
    }
    let [etcd, containerd, runc, cni_plugins] = versions;
    let runtime = || Some(RuntimeVersions { containerd: containerd?, runc: runc?, cni_plugins: cni_plugins? });
    Upstream { etcd, runtime: runtime(), from }
}

pub(super) fn registries(written: &[raw::ImageRegistry], found: &mut Findings) -> Vec<ImageRegistry> {
    let mut registries: Vec<ImageRegistry> = Vec::new();
    for raw in written {
        let address = raw.address.value.trim().to_ascii_lowercase();
        let user = raw.account.as_ref().map(|account| &account.value.user);
        // HTTP basic authentication ends the name at its first colon.
        let is_invalid = |user: &&At<String>| {
            user.value.trim().is_empty() || user.value.contains(|c: char| c == ':' || c.is_control())
        };
        let problems = [
            ("address", (!is_repository(&address) || address.contains('/')).then_some(&raw.address)),
            ("twice", registries.iter().any(|other| other.address == address).then_some(&raw.address)),
            ("transport", raw.ca_file.as_ref().filter(|_| raw.plain_http)),
            ("user", user.filter(is_invalid)),
        ];
        for (why, at) in problems.into_iter().filter_map(|(why, at)| Some((why, at?))) {
            let finding = codes::KUBERNETES_REGISTRY.at(at.span).arg("registry", redact_credentials(&address));
            found.add(finding.arg("why", why));
        }
        let account = raw.account.as_ref().and_then(|At { value: account, .. }| {
            let password = ssh::password_source(&account.password_from, found)?;
            Some(ServiceAccount { user: account.user.value.trim().to_owned(), password })
        });
        let ca_file = raw.ca_file.as_ref().map(|at| paths::local_path(at, found));
        registries.push(ImageRegistry { address, account, ca_file, plain_http: raw.plain_http });
    }
    registries
}
