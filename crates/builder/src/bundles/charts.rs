//! Adds Helm charts to a bundle. Each is served both through `index.yaml` and as an OCI artifact. The index is
//! regenerated, so it has no URL of the source repository.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read;

use bundle::archive::read_limited;
use bundle::read_error;
use flate2::read::MultiGzDecoder;
use net::oci::{self, Descriptor, Manifest};
use serde::{Deserialize, Serialize};
use url::Url;
use wire::Note;
use wire::registry::{CHARTS_PREFIX, Digest, is_repository, is_tag};

use crate::bundles::client::{Client, invalid_url};
use crate::bundles::collector::Collector;
use crate::bundles::download::is_url;
use crate::bundles::recipe::Chart;
use crate::bundles::reference::Reference;
use crate::bundles::{helm_credentials, images};

const CONFIG_MEDIA_TYPE: &str = "application/vnd.cncf.helm.config.v1+json";
const CONTENT_MEDIA_TYPE: &str = "application/vnd.cncf.helm.chart.content.v1.tar+gzip";
/// Helm's size limit for a chart, packed or unpacked. Also applies to a repository's index.
const MAX_CHART_BYTES: u64 = 100 << 20;

/// A chart's entry in a repository index: its Chart.yaml and its URLs.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct IndexEntry {
    name: String,
    version: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    api_version: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    app_version: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    kube_version: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    description: Option<String>,
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    kind: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    deprecated: Option<bool>,
    #[serde(skip_deserializing, skip_serializing_if = "Vec::is_empty")]
    keywords: Vec<String>,
    #[serde(skip_deserializing, skip_serializing_if = "BTreeMap::is_empty")]
    annotations: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    urls: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    digest: Option<String>,
}

/// The Chart.yaml fields that the app catalogues of Rancher and DaoCloud Enterprise use. Parsed separately, so that one
/// malformed chart does not break the index.
#[derive(Default, Deserialize)]
#[serde(default)]
struct CatalogueFields {
    keywords: Vec<String>,
    annotations: BTreeMap<String, String>,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
struct Index {
    api_version: String,
    entries: BTreeMap<String, Vec<IndexEntry>>,
}

fn invalid_chart(error: impl ToString) -> Note {
    Note::new("bundle-no-chart").with("error", error)
}

fn parse_yaml<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Result<T, Note> {
    // The largest public repositories have indexes of millions of values.
    let budget = serde_saphyr::budget! { max_events: 20_000_000, max_nodes: 10_000_000, };
    let options = serde_saphyr::options! { budget: budget, with_snippet: false, };
    serde_saphyr::from_str_with_options(&String::from_utf8_lossy(bytes), options).map_err(invalid_chart)
}

/// Reads a packed chart's Chart.yaml. The whole archive is read, so that an oversized chart fails here, not on a host.
fn read_metadata(packed: &[u8]) -> Result<IndexEntry, Note> {
    let mut unpacked = MultiGzDecoder::new(packed).take(MAX_CHART_BYTES);
    let mut read = || -> std::io::Result<Option<Vec<u8>>> {
        let mut found = None;
        for entry in tar::Archive::new(&mut unpacked).entries()? {
            let entry = entry?;
            let path = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
            if path.starts_with('/') || path.split('/').any(|part| part == "..") {
                return Err(std::io::Error::other(path.escape_debug().to_string()));
            }
            if path.split_once('/').is_some_and(|(_, name)| name == "Chart.yaml") {
                found = Some(read_limited(1 << 20, entry)?);
            }
        }
        std::io::copy(&mut unpacked, &mut std::io::sink()).map(|_| found)
    };
    let found = read();
    if unpacked.limit() == 0 {
        return Err(Note::new("bundle-chart-bursts").with("mib", MAX_CHART_BYTES >> 20));
    }
    let text = found.map_err(invalid_chart)?.ok_or_else(|| invalid_chart("Chart.yaml"))?;
    let CatalogueFields { keywords, annotations } = parse_yaml(&text).unwrap_or_default();
    Ok(IndexEntry { keywords, annotations, urls: vec![], digest: None, ..parse_yaml(&text)? })
}

fn fetch(collector: &Collector<'_>, client: &Client<'_>, url: &Url, digest: Option<&Digest>) -> Result<Vec<u8>, Note> {
    collector.fetch(&mut |headers| client.get(url.as_str(), headers), digest, MAX_CHART_BYTES).map_err(
        |note| match note.args.get("status").map(String::as_str) {
            Some(status @ ("401" | "403")) => Note::new("bundle-chart-denied")
                .with("server", url.origin().ascii_serialization())
                .with("status", status)
                .with("account", if client.login.is_some() { "yes" } else { "no" }),
            _ => note,
        },
    )
}

/// Resolves a link as Helm does: relative to the repository's directory, and with its query, which may be a token.
fn resolve_link(repository: &Url, link: &str) -> Result<Url, Note> {
    let mut base = repository.clone();
    base.set_path(&helm_credentials::directory(repository));
    let mut url = base.join(link).map_err(invalid_url)?;
    if url.query().is_none() && url.origin() == repository.origin() {
        url.set_query(repository.query());
    }
    Ok(url)
}

fn from_index(collector: &mut Collector<'_>, repository: &str, name: &str, version: &str) -> Result<Vec<u8>, Note> {
    let (client, repository) = helm_credentials::client_for(collector, repository)?;
    let index = fetch(collector, &client, &resolve_link(&repository, "index.yaml")?, None)?;
    let versions = parse_yaml::<Index>(&index)?.entries.remove(name).unwrap_or_default();
    let listed =
        versions.iter().find(|listed| listed.version.trim_start_matches('v') == version.trim_start_matches('v'));
    let (listed, location) = listed.and_then(|listed| Some((listed, listed.urls.first()?))).ok_or_else(|| {
        let available: Vec<_> = versions.iter().map(|listed| listed.version.escape_debug().to_string()).collect();
        Note::new("bundle-chart-unlisted").with(
            "versions",
            if available.is_empty() { "none".into() } else { wire::registry::abbreviated_list(&available) },
        )
    })?;
    let url = match location.strip_prefix("oci://") {
        Some(reference) => return from_registry(collector, reference),
        None => resolve_link(&repository, location)?,
    };
    let digest = listed.digest.as_deref().and_then(|digest| Digest::from_hex(digest.trim_start_matches("sha256:")));
    fetch(collector, &client, &url, digest.as_ref())
}

fn from_registry(collector: &mut Collector<'_>, name: &str) -> Result<Vec<u8>, Note> {
    let reference = Reference::parse(&name.replace('+', "_"))?;
    collector.with_repository(&reference, |collector, repository| {
        let manifest = Manifest::read(&images::resolve(collector, repository, &reference)?)?;
        let digest = &manifest
            .blobs()
            .find(|layer| layer.media_type == CONTENT_MEDIA_TYPE)
            .ok_or_else(|| invalid_chart(CONTENT_MEDIA_TYPE))?
            .digest;
        collector.fetch(
            &mut |headers| repository.get(&format!("blobs/{digest}"), headers),
            Some(digest),
            MAX_CHART_BYTES,
        )
    })
}

pub fn add(collector: &mut Collector<'_>, Chart { from, name, version }: &Chart) -> Result<IndexEntry, Note> {
    let packed = match (from.strip_prefix("oci://"), name, version) {
        (Some(location), name, version)
            if version.is_some() || location.rsplit('/').next().is_some_and(|last| last.contains(':')) =>
        {
            let (name, version) =
                (name.as_ref().map(|name| format!("/{name}")), version.as_ref().map(|version| format!(":{version}")));
            from_registry(
                collector,
                &format!(
                    "{}{}{}",
                    location.trim_end_matches('/'),
                    name.unwrap_or_default(),
                    version.unwrap_or_default()
                ),
            )?
        }
        (None, None, None) if collector.resolve_path(from).is_dir() => {
            return Err(invalid_chart(format!("{}/", from.trim_end_matches('/'))));
        }
        (None, Some(name), Some(version)) if is_url(from) => from_index(collector, from, name, version)?,
        (None, None, None) if is_url(from) => {
            let (client, url) = helm_credentials::client_for(collector, from)?;
            fetch(collector, &client, &url, None)?
        }
        (None, None, None) => {
            let path = collector.resolve_path(from);
            File::open(&path).and_then(|file| read_limited(MAX_CHART_BYTES, file)).map_err(read_error(&path))?
        }
        _ => return Err(Note::new("bundle-chart-keys")),
    };
    let listed = read_metadata(&packed)?;
    // A tag cannot contain a plus sign. Helm replaces it in the same way.
    let (repository, tag) = (format!("{CHARTS_PREFIX}{}", listed.name), listed.version.replace('+', "_"));
    if listed.name.contains('/') || !is_repository(&repository) || !is_tag(&tag) {
        return Err(
            Note::new("bundle-name-refused").with("name", format!("{} {}", listed.name, listed.version).escape_debug())
        );
    }
    let (blob, file) = (collector.add_bytes(&packed)?, format!("{}-{}.tgz", listed.name, listed.version));
    let config =
        Descriptor::new(CONFIG_MEDIA_TYPE, collector.add_bytes(&serde_json::to_vec(&listed).unwrap_or_default())?);
    let manifest = collector
        .store_blob(&Manifest::for_image(config, vec![Descriptor::new(CONTENT_MEDIA_TYPE, blob.clone())]).bytes())?;
    collector.register_image(format!("{repository}:{tag}"), Descriptor::new(oci::MANIFEST_MEDIA_TYPE, manifest))?;
    collector.register_file(format!("{CHARTS_PREFIX}{file}"), blob.clone())?;
    Ok(IndexEntry { urls: vec![file], digest: Some(blob.0.hex().to_owned()), ..listed })
}

/// Writes `index.yaml` as JSON, which is valid YAML, and which Helm parses faster.
pub fn write_index(collector: &mut Collector<'_>, charts: Vec<IndexEntry>) -> Result<(), Note> {
    let mut index = Index { api_version: "v1".to_owned(), entries: BTreeMap::new() };
    for chart in charts {
        let versions = index.entries.entry(chart.name.clone()).or_default();
        versions.retain(|other| other.version != chart.version);
        versions.push(chart);
    }
    let blob = collector.add_bytes(&serde_json::to_vec_pretty(&index).unwrap_or_default())?;
    collector.register_file(format!("{CHARTS_PREFIX}index.yaml"), blob)
}
