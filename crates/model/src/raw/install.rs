//! The `platform.install` section of the cluster file.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::Value;

use crate::yaml::At;

/// The platform's Helm release. All keys are optional, so `install: {}` is enough.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Install {
    /// Helm values that take precedence over Quorate's. Plans show them, so put secrets in `valuesFiles`.
    ///
    /// Default: none
    /// Example: `{ auditLog: { enabled: true } }`
    pub values: Option<BTreeMap<String, At<Value>>>,
    /// Values files, relative to the cluster file. They take precedence over `values`, and plans show only their keys.
    ///
    /// Default: none
    /// Example: `[secret-values.yaml]`
    pub values_files: Option<Vec<At<String>>>,
    /// Changes to the objects that the chart renders, for settings that have no value.
    ///
    /// Default: none
    pub patches: Option<Vec<ObjectPatch>>,
    /// The chart: an archive or a directory relative to the cluster file, or the HTTPS URL of an archive or a repository.
    ///
    /// Default: the bootstrap pair, otherwise the vendor's download
    /// Example: `https://charts.example.com`
    pub chart: Option<At<String>>,
    /// SHA-256 of the chart's archive.
    ///
    /// Default: the published checksum
    pub sha256: Option<At<String>>,
    /// Version of Helm, 4.2 or a later release of Helm 4.
    ///
    /// Default: `4.2.0`
    /// Example: `4.2.1`
    pub helm: Option<At<String>>,
    /// HTTPS URL or host directory with Helm's archive and its `.sha256sum` file.
    ///
    /// Default: the bootstrap pair, otherwise the official downloads
    /// Example: `https://mirror.example.com/helm`
    pub helm_from: Option<At<String>>,
    /// Time within which the platform must accept a login after its images are pulled, 30 to 7200.
    ///
    /// Default: `1800`
    /// Example: `3600`
    #[schemars(range(min = 30, max = 7200))]
    pub timeout_seconds: Option<At<i64>>,
}

/// A change to objects that the chart renders.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ObjectPatch {
    /// Kind of the objects.
    ///
    /// Example: `OnecloudCluster`
    pub kind: At<String>,
    /// Name of the object.
    ///
    /// Default: all objects of the kind
    /// Example: `default-cloudpods`
    pub name: Option<At<String>>,
    /// A JSON merge patch: maps are merged, lists are replaced, and `null` removes a field.
    ///
    /// Example: `{ spec: { cloudmon: { disable: true } } }`
    pub merge: BTreeMap<String, At<Value>>,
}
