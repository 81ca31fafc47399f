//! Builds a release from the cluster file.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use helm::values::overlay;
use model::{ChartLocation, Cluster, Install, InstallInputs, Version};
use secret::Secret;
use serde_json::{Value, json};
use wire::Note;
use wire::platform::{Account, Chart, FOLDER, Job, Patch, Release, Source};

use super::Definition;
use crate::shared::addresses;
use crate::site::Site;

/// The account with which probes and drills log in, and the name of its password among the cluster's secrets.
pub const MONITOR_USER: &str = "quorate-monitor";
pub const MONITOR_SECRET: &str = "platform/monitor-password";
/// Replaces passwords in a release that may be shown.
const PLACEHOLDER: &str = "hidden";

/// The name of the chart's archive in a bundle's [`FOLDER`].
pub fn bundled_chart(platform: &str, version: Version) -> String {
    format!("{platform}-{version}.tgz")
}

/// The URL of the bundle's [`FOLDER`], if the cluster has a bootstrap pair.
pub(super) fn bundle_url(cluster: &Cluster) -> Option<String> {
    Some(format!("https://{}/files/{FOLDER}", addresses::pair_service(cluster)?))
}

fn chart(cluster: &Cluster, install: &Install, definition: &dyn Definition, version: Version) -> Chart {
    let vendor = definition.chart(version);
    let name = bundled_chart(definition.profile().id, version);
    let source = match (&install.chart, vendor.source) {
        (None, source) => bundle_url(cluster).map_or(source, |url| Source::Archive { url: format!("{url}/{name}") }),
        (Some(ChartLocation::Archive(url)), _) => Source::Archive { url: url.clone() },
        (Some(ChartLocation::Repository(url)), Source::Repository { name, version, .. }) => {
            Source::Repository { url: url.clone(), name, version }
        }
        (Some(ChartLocation::Repository(url)), _) => Source::Repository {
            url: url.clone(),
            name: definition.profile().id.to_owned(),
            version: version.to_string(),
        },
        (Some(ChartLocation::Local(_)), _) => {
            let archive = install.inputs.as_ref().and_then(|inputs| inputs.chart.as_deref()).unwrap_or_default();
            Source::Local { sha256: helm::archive::sha256(archive) }
        }
    };
    // The vendor's digests do not apply to a chart that the user supplies.
    let pinned = |digest: Option<String>| digest.filter(|_| install.chart.is_none());
    let (sha256, contents) = (install.sha256.clone().or(pinned(vendor.sha256)), pinned(vendor.contents));
    Chart { source, directory: vendor.directory, sha256, contents, version: vendor.version }
}

pub(super) fn release(
    cluster: &Cluster,
    passwords: &BTreeMap<String, Secret>,
    files: &[BTreeMap<String, Value>],
) -> Result<Release, Note> {
    let ((definition, version), install) =
        super::definition_of(cluster).zip(cluster.install()).ok_or_else(not_installed)?;
    let defaults = definition.configure(Site { cluster, passwords, facts: &BTreeMap::new() }, version)?;
    let mut values = defaults.values;
    overlay(&mut values, &json!(install.values));
    files.iter().for_each(|file| overlay(&mut values, &json!(file)));
    let from_file = install.patches.iter().map(|patch| Patch {
        kind: patch.kind.clone(),
        name: patch.name.clone(),
        merge: json!(patch.merge),
        required: true,
    });
    Ok(Release {
        platform: definition.profile().id.to_owned(),
        version: version.to_string(),
        url: definition.url(cluster)?,
        chart: chart(cluster, install, definition, version),
        values,
        objects: defaults.objects,
        patches: defaults.patches.into_iter().chain(from_file).collect(),
        settings: defaults.settings,
    })
}

fn not_installed() -> Note {
    Note::new("platform-not-installed-by-apply")
}

pub(super) fn secret_names(cluster: &Cluster) -> Vec<&'static str> {
    let names = |(definition, _): (&dyn Definition, _)| vec![definition.profile().admin_secret_name, MONITOR_SECRET];
    super::definition_of(cluster).map(names).unwrap_or_default()
}

pub(super) fn placeholder_secrets(cluster: &Cluster) -> BTreeMap<String, Secret> {
    let users = cluster.database.iter().flat_map(|database| database.logins()).map(|(user, _)| user.to_owned());
    let platform_secrets =
        secret_names(cluster).into_iter().chain(crate::installer_account(cluster)).map(str::to_owned);
    let service_secrets = cluster.service_secrets().map(|(name, _)| name);
    let registry_secrets = cluster.image_registries().iter().flat_map(model::ImageRegistry::secret_names);
    let names = users.chain(platform_secrets).chain(service_secrets).chain(registry_secrets);
    names.map(|name| (name, Secret::new(PLACEHOLDER.to_owned()))).collect()
}

/// The release without the cluster's secrets, for checks and bundles. It includes the values files that were read.
pub fn preview(cluster: &Cluster) -> Result<Release, Note> {
    let inputs = cluster.install().and_then(|install| install.inputs.as_ref());
    release(cluster, &placeholder_secrets(cluster), inputs.map_or(&[], |inputs| &inputs.values))
}

/// The [`super::Profile::data_value_pointers`] whose values the cluster file sets explicitly.
pub(super) fn confirmed_data_values(cluster: &Cluster) -> Vec<String> {
    let explicit = json!(cluster.install().map(|install| &install.values));
    let pointers =
        super::definition_of(cluster).into_iter().flat_map(|(definition, _)| definition.profile().data_value_pointers);
    pointers.filter(|pointer| explicit.pointer(pointer).is_some()).map(|pointer| (*pointer).to_owned()).collect()
}

pub fn job(cluster: &Cluster, passwords: &BTreeMap<String, Secret>) -> Result<Job, Note> {
    let ((definition, _), install) = super::definition_of(cluster).zip(cluster.install()).ok_or_else(not_installed)?;
    let InstallInputs { values, chart, upgrade_from } = install.inputs.as_ref().ok_or_else(not_installed)?;
    let account = |user: &str, secret: &str| {
        let password = passwords.get(secret).ok_or_else(|| Note::new("handover-no-password").with("user", user))?;
        Ok::<_, Note>(Account { user: user.to_owned(), password: password.clone() })
    };
    let profile = definition.profile();
    Ok(Job {
        release: release(cluster, passwords, values)?,
        public: release(cluster, &placeholder_secrets(cluster), &[])?,
        chart: chart.as_ref().map(|archive| STANDARD.encode(archive)),
        helm: install.helm.to_string(),
        upgrade_from: upgrade_from.clone(),
        confirmed: confirmed_data_values(cluster),
        timeout_s: install.timeout_s,
        administrator: account(profile.administrator, profile.admin_secret_name)?,
        monitor: account(MONITOR_USER, MONITOR_SECRET)?,
    })
}
