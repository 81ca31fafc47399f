//! Creates a bundle from a recipe. A failed item does not stop the others, and downloads are kept next to the output
//! until a run succeeds.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use bundle::archive::{INDEX, LAYOUT, SIGNATURE};
use bundle::parts::Parts;
use bundle::{Bundle, LEFT_OUT, Signature, read_error};
use engine_image::Key;
use net::oci::{self, Descriptor, Manifest};
use wire::{Architecture, Note, code};

use crate::bundles::client::Client;
use crate::bundles::collector::Collector;
use crate::bundles::download::redact_url;
use crate::bundles::mirror::Mirror;
use crate::bundles::options::CreateOptions;
use crate::bundles::packages::{self, Apt, Stanza};
use crate::bundles::recipe::{Packages, PlatformSources};
use crate::bundles::release::{self, Platform};
use crate::bundles::writer::Writer;
use crate::bundles::{charts, cluster, files, images, is_fatal, kubernetes, platforms, upstream, write_error};

/// The errors of the items that could not be fetched.
#[derive(Default)]
struct ItemErrors(Vec<Note>);

impl ItemErrors {
    fn record<T>(&mut self, what: &str, done: Result<T, Note>) -> Result<Option<T>, Note> {
        match done {
            Ok(value) => Ok(Some(value)),
            Err(note) if is_fatal(&note) => Err(note),
            Err(why) => {
                self.0.push(Note::new("bundle-item").with("item", redact_url(what)).with_note("why", &why));
                Ok(None)
            }
        }
    }
}

/// # Errors
/// All errors of the run. No bundle is created then.
pub fn create(options: &CreateOptions<'_>) -> Result<Bundle, Vec<Note>> {
    let mut failed = ItemErrors::default();
    match build(options, &mut failed) {
        Ok(bundle) => Ok(bundle),
        Err(last) => Err(failed.0.into_iter().chain([last]).collect()),
    }
}

fn build(options: &CreateOptions<'_>, failed: &mut ItemErrors) -> Result<Bundle, Note> {
    if let Some(key) = options.recipe.key_that_needs_linux().filter(|_| !cfg!(target_os = "linux")) {
        return Err(Note::new("bundle-needs-linux").with("key", key));
    }
    platforms::check(&options.recipe.platforms)?;
    platforms::check(&options.recipe.platform.helm_for)?;
    if options.recipe.platform != PlatformSources::default()
        && options.cluster.and_then(Platform::for_cluster).is_none()
    {
        (options.on_warning)(Note::new("bundle-platform-unused"));
    }
    let mirrors = Mirror::parse_all(&options.recipe.registry_mirrors)?;
    let output = options.output;
    let folder = output.parent().filter(|folder| !folder.as_os_str().is_empty());
    if output.as_os_str().as_encoded_bytes().ends_with(b"/") || folder.is_some_and(|folder| !folder.is_dir()) {
        return Err(Note::new(code::BUNDLE_NO_PLACE).with("path", output.display()));
    }
    if options.previous.is_some_and(|former| former.signer != signer::signer_string(options.key.pair())) {
        return Err(Note::new(code::BUNDLE_FORMER_SIGNER));
    }
    let name = output.file_name().filter(|_| Parts::find(output).is_err() && !output.exists());
    let name = name.ok_or_else(|| Note::new(code::BUNDLE_EXISTS).with("path", output.display()))?;
    let work = output.with_file_name(format!(".{}.quorate-building", name.display()));
    let busy = || Note::new("bundle-busy").with("path", output.display());
    let lock =
        fs::create_dir(&work).or_else(|e| if work.is_dir() { Ok(()) } else { Err(e) }).and_then(|()| File::open(&work));
    let lock = lock.map_err(write_error)?;
    lock.try_lock().map_err(|_| busy())?;
    let mut into = collector(options, &work, mirrors)?;
    collect(&mut into, failed)?;
    if !failed.0.is_empty() {
        return Err(Note::new("bundle-incomplete").with("count", failed.0.len()).with("work", work.display()));
    }
    write_index(into)?.rename(output).map_err(write_error)?;
    let _ = fs::remove_dir_all(&work);
    Bundle::open(output, None)
}

fn collector<'o>(
    options: &'o CreateOptions<'o>,
    work: &Path,
    mirrors: BTreeMap<String, Mirror>,
) -> Result<Collector<'o>, Note> {
    // Parts of another size are of no use.
    let name = format!("parts-{}", options.part_size.unwrap_or(0));
    let other = |path: &PathBuf| {
        path.file_stem().is_some_and(|stem| *stem != *name && stem.as_encoded_bytes().starts_with(b"parts-"))
    };
    let mut others = fs::read_dir(work).map_err(write_error)?.flatten().map(|entry| entry.path()).filter(other);
    others.try_for_each(fs::remove_file).map_err(write_error)?;
    let writer = Writer::resume(Parts::new(&work.join(&name), options.part_size)).map_err(write_error)?;
    let own = format!("linux/{}", Architecture::NATIVE.debian());
    let mut into = Collector {
        options,
        client: Client::new(options.on_warning),
        mirrors,
        work: work.to_owned(),
        platforms: if options.recipe.platforms.is_empty() {
            vec![own]
        } else {
            options.recipe.platforms.iter().map(|name| oci::platform(name)).collect()
        },
        hashes_before_copy: options.previous.is_some() || !writer.is_empty(),
        writer,
        stored: BTreeSet::new(),
        left_out: BTreeSet::new(),
        images: BTreeMap::new(),
        files: BTreeMap::new(),
    };
    if let Some(path) = options.recipe.authorities.as_ref().map(|path| into.resolve_path(path)) {
        into.client.trust(&fs::read(&path).map_err(read_error(&path))?);
    }
    Ok(into)
}

fn collect(into: &mut Collector<'_>, failed: &mut ItemErrors) -> Result<(), Note> {
    let CreateOptions { recipe, on_item: begins, .. } = into.options;
    let begin = |what: &str| begins(&redact_url(what));
    let lists =
        [recipe.images.len(), recipe.archives.len(), recipe.charts.len(), recipe.files.len(), recipe.kubernetes.len()];
    if lists == [0; 5] && recipe.packages.is_none() && recipe.engines.is_empty() {
        (into.options.on_warning)(Note::new("bundle-of-nothing"));
    }
    let mut wanted = recipe.images.clone();
    for release in &recipe.kubernetes {
        let what = format!("kubernetes {}", release.version);
        begin(&what);
        for image in failed.record(&what, kubernetes::add(into, release))?.into_iter().flatten() {
            wanted.extend((!wanted.contains(&image)).then_some(image));
        }
        for (project, version) in upstream::requested_projects(&release.upstream) {
            let what = format!("{} {version}", project.name());
            begin(&what);
            failed.record(&what, upstream::add(into, project, version, release.upstream.from.as_deref()))?;
        }
    }
    let platform = into.options.cluster.and_then(Platform::for_cluster);
    if let Some(platform) = platform {
        begin(&platform.title());
        for image in failed.record(&platform.title(), release::add(into, platform))?.into_iter().flatten() {
            wanted.extend((!wanted.contains(&image) && !recipe.has_archive_of(&image)).then_some(image));
        }
    }
    for image in &wanted {
        begin(image);
        let other = wire::kubernetes::nested(image).filter(|_| !recipe.images.contains(image));
        let pulled = images::pull(into, image);
        failed
            .record(image, pulled.or_else(|why| other.and_then(|other| images::pull(into, &other).ok()).ok_or(why)))?;
    }
    for archive in &recipe.archives {
        let what = archive.from.display().to_string();
        begin(&what);
        failed.record(&what, images::load(into, archive))?;
    }
    platform.map(|platform| release::keep_previous(into, platform)).transpose()?;
    let mut listed = Vec::new();
    for chart in &recipe.charts {
        let what = [Some(redact_url(&chart.from)), chart.name.clone(), chart.version.clone()]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(" ");
        begin(&what);
        listed.extend(failed.record(&what, charts::add(into, chart))?);
    }
    charts::index(into, listed)?;
    for file in &recipe.files {
        begin(&file.from);
        failed.record(&file.from, files::add(into, file))?;
    }
    if !recipe.engines.is_empty() {
        let what = recipe.engines.join(", ");
        begin(&what);
        failed.record(&what, files::engines(into, &recipe.engines))?;
    }
    collect_packages(into, failed)
}

fn collect_packages(into: &mut Collector<'_>, failed: &mut ItemErrors) -> Result<(), Note> {
    let CreateOptions { recipe, on_item: begins, .. } = into.options;
    let mut listed = Vec::new();
    let mut wanted = recipe.packages.clone().unwrap_or_default();
    if !recipe.kubernetes.is_empty() && into.options.cluster.is_none_or(cluster::uses_package_repository) {
        wanted.names.extend(
            wire::kubernetes::PACKAGES
                .iter()
                .chain(&["etcd-server", "etcd-client", "haproxy"])
                .map(|name| (*name).to_owned()),
        );
    }
    for architecture in host_architectures(&into.platforms).into_iter().filter(|_| !wanted.names.is_empty()) {
        let what = format!("{} ({architecture})", wire::registry::abbreviated_list(&wanted.names));
        begins(&what);
        let fetched = fetch_packages(into, &wanted, architecture, failed);
        listed.extend(failed.record(&what, fetched)?.into_iter().flatten());
    }
    packages::repository(into, &listed)
}

/// The supported architectures among these platforms, or else this machine's.
fn host_architectures(platforms: &[String]) -> BTreeSet<Architecture> {
    let named =
        platforms.iter().filter_map(|platform| platform.strip_prefix("linux/")?.split('/').next()?.parse().ok());
    let named: BTreeSet<Architecture> = named.collect();
    if named.is_empty() { [Architecture::NATIVE].into() } else { named }
}

fn fetch_packages(
    into: &mut Collector<'_>,
    wanted: &Packages,
    architecture: Architecture,
    failed: &mut ItemErrors,
) -> Result<Vec<Stanza>, Note> {
    let apt = Apt::new(into, wanted, architecture)?;
    let mut exact = BTreeSet::new();
    match apt.with_dependencies(&wanted.names) {
        Ok(all) => exact.extend(all),
        // Some are unknown, or are for different hosts and exclude each other.
        Err(_) => {
            for name in &wanted.names {
                exact.extend(
                    failed.record(name, apt.with_dependencies(std::slice::from_ref(name)))?.into_iter().flatten(),
                );
            }
        }
    }
    apt.fetch(into, &exact)
}

fn write_index(mut into: Collector<'_>) -> Result<Parts, Note> {
    let CreateOptions { recipe, key, now_s, previous: former, .. } = into.options;
    let file = |(path, blob): (&String, &_)| {
        Descriptor::new("application/octet-stream", Clone::clone(blob)).with(oci::TITLE, path)
    };
    let layers = into.files.iter().map(file).collect();
    let files = Manifest::for_image(Descriptor::new(oci::FILES, into.store_blob(b"{}")?), layers).bytes();
    let files = Descriptor::new(oci::MANIFEST, into.store_blob(&files)?);
    let images = std::mem::take(&mut into.images).into_iter().map(|(name, image)| image.with(oci::NAME, &name));
    let annotations = [
        (oci::TITLE, recipe.name.clone()),
        // Later than the previous bundle, even with clock skew.
        (oci::CREATED, former.map_or(*now_s, |former| (former.created_s + 1).max(*now_s)).to_string()),
        (oci::PLATFORMS, into.platforms.join(" ")),
        (LEFT_OUT, into.left_out.difference(&into.stored).map(|digest| digest.hex()).collect::<Vec<_>>().join(" ")),
    ];
    let index = Manifest {
        schema_version: 2,
        media_type: oci::INDEX.to_owned(),
        manifests: Some(images.chain([files]).collect()),
        annotations: Some(annotations.into_iter().map(|(key, value)| (key.to_owned(), value)).collect()),
        ..Manifest::default()
    };
    sign(into.writer, &into.stored, &index.bytes(), key).map_err(write_error)
}

pub(crate) fn sign(
    writer: Writer,
    stored: &BTreeSet<wire::registry::Digest>,
    index: &[u8],
    key: &Key,
) -> std::io::Result<Parts> {
    let signature =
        Signature { signer: signer::signer_string(key.pair()), signature: signer::sign_index(key.pair(), index) };
    let signature = serde_json::to_vec(&signature)?;
    writer.finish(stored, &[(LAYOUT, br#"{"imageLayoutVersion":"1.0.0"}"#), (INDEX, index), (SIGNATURE, &signature)])
}
