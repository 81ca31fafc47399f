//! The `platform.install` key.

use std::collections::BTreeMap;

use serde_json::{Map, Value};

use super::urls::{is_https_url_or_path, redact_credentials};
use super::{Findings, paths};
use crate::install::{ChartLocation, Install, ObjectPatch};
use crate::platform::{Platform, PlatformKind};
use crate::upstream::Version;
use crate::yaml::{self, At};
use crate::{Capability, Endpoint, Kubernetes, PLATFORM, Service, ServicePlacement, codes, raw, values};

pub(super) fn check(at: &At<raw::Install>, platform: Platform, found: &mut Findings) -> Install {
    let raw = &at.value;
    if !platform.has_chart() {
        found.add(codes::INSTALL_PLATFORM.at(at.span).arg("why", "kind"));
    } else if platform.patch.is_none() {
        found.add(codes::INSTALL_PLATFORM.at(at.span).arg("why", "version"));
    }
    let helm = |text: &str| {
        Version::parse(text)
            .filter(|it| it.0 == Install::DEFAULT_HELM_VERSION.0 && *it >= Install::DEFAULT_HELM_VERSION)
    };
    let location = |text: &str| is_https_url_or_path(text).then(|| text.trim_end_matches('/').to_owned());
    let digest = |text: &str| {
        let hex = text.strip_prefix("sha256:").unwrap_or(text);
        (hex.len() == 64 && hex.bytes().all(|byte| byte.is_ascii_hexdigit())).then(|| hex.to_ascii_lowercase())
    };
    let timeout_s = raw.timeout_seconds.as_ref().and_then(|at| found.number("timeoutSeconds", at, 30, 7200));
    let source = found.text;
    for (kind, line) in values::INLINE_VALUE_PATHS.iter().flat_map(|root| values::lint_values(source, root)) {
        found.warn(kind, &[("line", &line.to_string())]);
    }
    // Helm and Kubernetes read YAML 1.1, in which `0644` is an octal number.
    let file: Value = yaml::read_foreign(source).unwrap_or_default();
    let yaml_1_1_map = |key: &str, written: &BTreeMap<String, At<Value>>| {
        let map = file.pointer(&format!("/spec/platform/install/{key}")).and_then(Value::as_object);
        map.cloned().unwrap_or_else(|| without_positions(written))
    };
    let patches = raw.patches.iter().flatten().enumerate().map(|(index, patch)| ObjectPatch {
        kind: patch.kind.value.trim().to_owned(),
        name: patch.name.as_ref().map(|at| at.value.trim().to_owned()),
        merge: yaml_1_1_map(&format!("patches/{index}/merge"), &patch.merge),
    });
    Install {
        helm: parse("helm", raw.helm.as_ref(), helm, found).unwrap_or(Install::DEFAULT_HELM_VERSION),
        helm_from: parse("helmFrom", raw.helm_from.as_ref(), location, found),
        chart: raw.chart.as_ref().and_then(|at| chart(at, found)),
        sha256: parse("sha256", raw.sha256.as_ref(), digest, found),
        values: raw.values.as_ref().map(|written| yaml_1_1_map("values", written)).unwrap_or_default(),
        values_files: raw.values_files.iter().flatten().filter_map(|at| local_path("valuesFiles", at, found)).collect(),
        patches: patches.collect(),
        timeout_s: timeout_s.unwrap_or(Install::DEFAULT_TIMEOUT_S),
        inputs: None,
    }
}

/// If `apply` installs Rainbond, lets the nodes pull from its built-in registry over HTTP at the platform's endpoint.
pub(super) fn add_rainbond_registry(
    platform: Platform,
    services: &[Service],
    endpoints: &mut [Endpoint],
    kubernetes: &mut Kubernetes,
) {
    let is_registry =
        |it: &Service| it.capability == Capability::Artifacts && matches!(it.place, ServicePlacement::External { .. });
    if platform.kind != PlatformKind::Rainbond || kubernetes.install.is_none() || services.iter().any(is_registry) {
        return;
    }
    let name = Platform::RAINBOND_REGISTRY.to_owned();
    kubernetes.mirrors.entry(name.clone()).or_insert_with(|| format!("http://{name}"));
    if !endpoints.iter().any(|endpoint| endpoint.names.contains(&name)) {
        endpoints.iter_mut().filter(|it| it.name == PLATFORM).for_each(|it| it.names.push(name.clone()));
    }
}

fn parse<T>(key: &str, at: Option<&At<String>>, read: impl Fn(&str) -> Option<T>, found: &mut Findings) -> Option<T> {
    let at = at?;
    let value = read(at.value.trim());
    if value.is_none() {
        found.add(codes::INSTALL_VALUE.at(at.span).arg("key", key).arg("value", redact_credentials(&at.value)));
    }
    value
}

fn local_path(key: &str, at: &At<String>, found: &mut Findings) -> Option<std::path::PathBuf> {
    parse(key, Some(at), |text| (!text.is_empty() && !text.contains("://")).then_some(()), found)?;
    // In double quotes, the `\a` of `.\a.yaml` has become a control character.
    if at.value.trim().contains(|c: char| c == '\\' || c.is_ascii_control()) {
        found.add(codes::PATH_WINDOWS.at(at.span));
        return None;
    }
    Some(paths::local_path(at, found))
}

fn chart(at: &At<String>, found: &mut Findings) -> Option<ChartLocation> {
    let url = at.value.trim().trim_end_matches('/');
    if !(url.starts_with("https://") && is_https_url_or_path(url)) {
        return local_path("chart", at, found).map(ChartLocation::Local);
    }
    let is_archive = [".tgz", ".tar.gz"].iter().any(|suffix| url.ends_with(suffix));
    Some(if is_archive { ChartLocation::Archive(url.to_owned()) } else { ChartLocation::Repository(url.to_owned()) })
}

fn without_positions(map: &BTreeMap<String, At<Value>>) -> Map<String, Value> {
    map.iter().map(|(key, at)| (key.clone(), at.value.clone())).collect()
}
