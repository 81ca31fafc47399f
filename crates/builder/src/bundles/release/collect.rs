//! Adds Helm and the platform's chart to a bundle.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Cursor, Read};

use bundle::read_error;
use components::release;
use helm::fetch::VerifiedChart;
use net::oci;
use wire::Note;
use wire::platform::{Chart, Release, Source};
use wire::upstream::HELM_ORIGIN;

use super::{MAX_BYTES, Platform, bundle_path, native_helm_platform, verify};
use crate::bundles::cluster::mirror_url;
use crate::bundles::collector::{Collector, verify_digest};
use crate::bundles::download::{is_url, redact_url};
use crate::bundles::upstream;

/// Adds Helm, the chart and the image list. Returns the platform's images, which the caller must add.
pub fn add(collector: &mut Collector<'_>, platform: Platform<'_>) -> Result<BTreeSet<String>, Note> {
    let sources = &collector.options.recipe.platform;
    if [&sources.chart, &sources.helm_from].into_iter().flatten().any(|source| source.starts_with("http://")) {
        return Err(Note::new("bundle-platform-plain"));
    }
    let (release, paths) = (release::preview(platform.cluster)?, platform.paths(platform.version));
    let helm = add_helm(collector, platform)?;
    let chart = fetch_chart(collector, platform, &release)?;
    let images = platform.images(&release, &helm, &chart.files, &collector.work_dir)?;
    let mut files =
        vec![(paths.images, images.iter().flat_map(|image| [image, "\n"]).collect::<String>().into_bytes())];
    if !platform.has_local_chart() {
        files.extend([
            (paths.checksum, helm::archive::sha256(&chart.archive).into_bytes()),
            (paths.chart, chart.archive),
        ]);
    }
    // `apply --from` reads these files, so they are stored even if the previous bundle has them.
    for (path, bytes) in files {
        let blob = collector.store_blob(&bytes)?;
        collector.register_file(path, blob)?;
    }
    if let Some(warning) = platform.unmirrored_warning(&images).filter(|_| platform.cluster.bootstrap.is_some()) {
        (collector.options.on_warning)(warning);
    }
    Ok(images)
}

/// Adds Helm for the hosts and for the operators' machines, and returns the archive for this machine.
fn add_helm(collector: &mut Collector<'_>, platform: Platform<'_>) -> Result<Vec<u8>, Note> {
    let sources = &collector.options.recipe.platform;
    let from = sources.helm_from.clone().or_else(|| mirror_url(platform.install.helm_from.as_deref()));
    let from = from.as_deref().unwrap_or(HELM_ORIGIN).trim_end_matches('/');
    let operators: BTreeSet<_> =
        sources.helm_for.iter().map(|it| oci::normalize_platform(it)).chain([native_helm_platform()]).collect();
    let mut native_archive = Vec::new();
    for machine in &operators | &collector.platforms.iter().cloned().collect() {
        let asset = platform.helm_asset(&machine);
        let source = format!("{from}/{}", asset.path);
        let fetched = upstream::fetch_checksums(collector, &asset, from).and_then(|(checksums, checksum)| {
            let archive = if is_url(from) {
                collector.fetch(&mut |headers| collector.client.get(&source, headers), Some(&checksum), MAX_BYTES)?
            } else {
                verify_digest(read(collector, &source)?, Some(&checksum))?
            };
            Ok((checksums, archive))
        });
        let (checksums, archive) = fetched.map_err(|why| with_source(&source, why))?;
        let blob =
            if operators.contains(&machine) { collector.store_blob(&archive) } else { collector.add_bytes(&archive) }?;
        collector.register_file(bundle_path(&asset.path), blob)?;
        let blob = collector.add_bytes(&checksums)?;
        collector.register_file(bundle_path(&asset.checksums), blob)?;
        if machine == native_helm_platform() {
            native_archive = archive;
        }
    }
    Ok(native_archive)
}

fn fetch_chart(collector: &Collector<'_>, platform: Platform<'_>, release: &Release) -> Result<VerifiedChart, Note> {
    let from = |source| Chart { source, ..release.chart.clone() };
    match collector.options.recipe.platform.chart.as_deref() {
        _ if platform.has_local_chart() => platform.local_chart(release),
        Some(url) if is_url(url) => {
            // Error messages include the source, and its URL may contain a password.
            let public = redact_url(url);
            download(collector, &from(Source::Archive { url: public.clone() }), |it| it.replacen(&public, url, 1))
        }
        Some(file) => {
            let path = collector.resolve_path(file);
            let note = Note::new("bundle-platform-chart-unreadable").with("path", path.display());
            verify(&release.chart, file, &fs::read(&path).map_err(|error| note.with("error", error))?)
        }
        None if platform.install.chart.is_some() => download(collector, &release.chart, str::to_owned),
        // The release points to the bootstrap pair, so use the chart's upstream source.
        None => download(collector, &from(platform.definition.chart(platform.version).source), str::to_owned),
    }
}

fn download(collector: &Collector<'_>, chart: &Chart, locate: impl Fn(&str) -> String) -> Result<VerifiedChart, Note> {
    // The client's own message has advice, which an `io::Error` would lose.
    let failure = RefCell::new(None);
    let open = |url: &str| -> io::Result<Box<dyn Read>> {
        let fetched = collector.fetch(&mut |headers| collector.client.get(&locate(url), headers), None, MAX_BYTES);
        failure.replace(fetched.as_ref().err().map(|why| with_source(url, why.clone())));
        Ok(Box::new(Cursor::new(fetched.map_err(|why| io::Error::other(why.code))?)))
    };
    helm::fetch::fetch(chart, None, &open).map_err(|why| failure.take().unwrap_or(why))
}

fn read(collector: &Collector<'_>, file: &str) -> Result<Vec<u8>, Note> {
    let path = collector.resolve_path(file);
    fs::read(&path).map_err(read_error(&path))
}

/// Adds the URL of the failed download to an error.
fn with_source(source: &str, why: Note) -> Note {
    if crate::bundles::is_fatal(&why) || !is_url(source) {
        return why;
    }
    Note::new("bundle-item").with("item", redact_url(source)).with_note("why", &why)
}
