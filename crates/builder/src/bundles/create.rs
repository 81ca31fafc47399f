//! Creates a bundle from a recipe. A failed item does not stop the others, and downloads are kept next to the output
//! until a run succeeds.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::path::{Path, PathBuf};

use bundle::archive::{INDEX, LAYOUT, SIGNATURE};
use bundle::parts::Parts;
use bundle::{Bundle, OMITTED_ANNOTATION, Signature, read_error};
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
    fn record<T>(&mut self, item: &str, result: Result<T, Note>) -> Result<Option<T>, Note> {
        match result {
            Ok(value) => Ok(Some(value)),
            Err(note) if is_fatal(&note) => Err(note),
            Err(why) => {
                self.0.push(Note::new("bundle-item").with("item", redact_url(item)).with_note("why", &why));
                Ok(None)
            }
        }
    }
}

/// Creates the bundle. If any item fails, returns all errors and creates nothing.
pub fn create(options: &CreateOptions<'_>) -> Result<Bundle, Vec<Note>> {
    let mut errors = ItemErrors::default();
    match build(options, &mut errors) {
        Ok(bundle) => Ok(bundle),
        Err(last) => Err(errors.0.into_iter().chain([last]).collect()),
    }
}

fn build(options: &CreateOptions<'_>, errors: &mut ItemErrors) -> Result<Bundle, Note> {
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
    if options
        .previous
        .is_some_and(|previous_bundle| previous_bundle.signer != signer::signer_string(options.key.pair()))
    {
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
    let mut collector = new_collector(options, &work, mirrors)?;
    collect(&mut collector, errors)?;
    if !errors.0.is_empty() {
        return Err(Note::new("bundle-incomplete").with("count", errors.0.len()).with("work", work.display()));
    }
    write_index(collector)?.rename(output).map_err(write_error)?;
    let _ = fs::remove_dir_all(&work);
    Bundle::open(output, None)
}

fn new_collector<'o>(
    options: &'o CreateOptions<'o>,
    work: &Path,
    mirrors: BTreeMap<String, Mirror>,
) -> Result<Collector<'o>, Note> {
    // Delete the parts that an earlier run wrote with another part size.
    let name = format!("parts-{}", options.part_size.unwrap_or(0));
    let other = |path: &PathBuf| {
        path.file_stem().is_some_and(|stem| *stem != *name && stem.as_encoded_bytes().starts_with(b"parts-"))
    };
    let mut others = fs::read_dir(work).map_err(write_error)?.flatten().map(|entry| entry.path()).filter(other);
    others.try_for_each(fs::remove_file).map_err(write_error)?;
    let writer = Writer::resume(Parts::new(&work.join(&name), options.part_size)).map_err(write_error)?;
    let native_platform = format!("linux/{}", Architecture::NATIVE.debian_name());
    let mut collector = Collector {
        options,
        client: Client::new(options.on_warning),
        mirrors,
        work_dir: work.to_owned(),
        platforms: if options.recipe.platforms.is_empty() {
            vec![native_platform]
        } else {
            options.recipe.platforms.iter().map(|name| oci::normalize_platform(name)).collect()
        },
        hashes_before_copy: options.previous.is_some() || !writer.is_empty(),
        writer,
        stored: BTreeSet::new(),
        omitted: BTreeSet::new(),
        images: BTreeMap::new(),
        files: BTreeMap::new(),
    };
    if let Some(path) = options.recipe.authorities.as_ref().map(|path| collector.resolve_path(path)) {
        collector.client.trust(&fs::read(&path).map_err(read_error(&path))?);
    }
    Ok(collector)
}

fn collect(collector: &mut Collector<'_>, errors: &mut ItemErrors) -> Result<(), Note> {
    let CreateOptions { recipe, on_item, .. } = collector.options;
    let begin = |item: &str| on_item(&redact_url(item));
    let lists =
        [recipe.images.len(), recipe.archives.len(), recipe.charts.len(), recipe.files.len(), recipe.kubernetes.len()];
    if lists == [0; 5] && recipe.packages.is_none() && recipe.engines.is_empty() {
        (collector.options.on_warning)(Note::new("bundle-of-nothing"));
    }
    let mut image_names = recipe.images.clone();
    for release in &recipe.kubernetes {
        let item = format!("kubernetes {}", release.version);
        begin(&item);
        for image in errors.record(&item, kubernetes::add(collector, release))?.into_iter().flatten() {
            image_names.extend((!image_names.contains(&image)).then_some(image));
        }
        for (project, version) in upstream::requested_projects(&release.upstream) {
            let item = format!("{} {version}", project.name());
            begin(&item);
            errors.record(&item, upstream::add(collector, project, version, release.upstream.from.as_deref()))?;
        }
    }
    let platform = collector.options.cluster.and_then(Platform::for_cluster);
    if let Some(platform) = platform {
        begin(&platform.title());
        for image in errors.record(&platform.title(), release::add(collector, platform))?.into_iter().flatten() {
            image_names.extend((!image_names.contains(&image) && !recipe.has_archive_of(&image)).then_some(image));
        }
    }
    for image in &image_names {
        begin(image);
        let alternative_name = wire::kubernetes::nested_coredns_image(image).filter(|_| !recipe.images.contains(image));
        let pulled = images::pull(collector, image);
        errors.record(
            image,
            pulled.or_else(|why| {
                alternative_name.and_then(|alternative_name| images::pull(collector, &alternative_name).ok()).ok_or(why)
            }),
        )?;
    }
    for archive in &recipe.archives {
        let item = archive.from.display().to_string();
        begin(&item);
        errors.record(&item, images::add_from_layout(collector, archive))?;
    }
    platform.map(|platform| release::keep_previous(collector, platform)).transpose()?;
    let mut listed = Vec::new();
    for chart in &recipe.charts {
        let item = [Some(redact_url(&chart.from)), chart.name.clone(), chart.version.clone()]
            .into_iter()
            .flatten()
            .collect::<Vec<_>>()
            .join(" ");
        begin(&item);
        listed.extend(errors.record(&item, charts::add(collector, chart))?);
    }
    charts::write_index(collector, listed)?;
    for file in &recipe.files {
        begin(&file.from);
        errors.record(&file.from, files::add(collector, file))?;
    }
    if !recipe.engines.is_empty() {
        let item = recipe.engines.join(", ");
        begin(&item);
        errors.record(&item, files::add_engine_images(collector, &recipe.engines))?;
    }
    collect_packages(collector, errors)
}

fn collect_packages(collector: &mut Collector<'_>, errors: &mut ItemErrors) -> Result<(), Note> {
    let CreateOptions { recipe, on_item, .. } = collector.options;
    let mut listed = Vec::new();
    let mut wanted = recipe.packages.clone().unwrap_or_default();
    if !recipe.kubernetes.is_empty() && collector.options.cluster.is_none_or(cluster::uses_package_repository) {
        wanted.names.extend(
            wire::kubernetes::PACKAGES
                .iter()
                .chain(&["etcd-server", "etcd-client", "haproxy"])
                .map(|name| (*name).to_owned()),
        );
    }
    for architecture in host_architectures(&collector.platforms).into_iter().filter(|_| !wanted.names.is_empty()) {
        let item = format!("{} ({architecture})", wire::registry::abbreviated_list(&wanted.names));
        on_item(&item);
        let fetched = fetch_packages(collector, &wanted, architecture, errors);
        listed.extend(errors.record(&item, fetched)?.into_iter().flatten());
    }
    packages::add_repository_index(collector, &listed)
}

/// The supported architectures among these platforms, or else this machine's.
fn host_architectures(platforms: &[String]) -> BTreeSet<Architecture> {
    let named =
        platforms.iter().filter_map(|platform| platform.strip_prefix("linux/")?.split('/').next()?.parse().ok());
    let named: BTreeSet<Architecture> = named.collect();
    if named.is_empty() { [Architecture::NATIVE].into() } else { named }
}

fn fetch_packages(
    collector: &mut Collector<'_>,
    wanted: &Packages,
    architecture: Architecture,
    errors: &mut ItemErrors,
) -> Result<Vec<Stanza>, Note> {
    let apt = Apt::new(collector, wanted, architecture)?;
    let mut versioned = BTreeSet::new();
    match apt.with_dependencies(&wanted.names) {
        Ok(all) => versioned.extend(all),
        // Some packages are unknown, or conflict because they are for different hosts. Resolve each separately.
        Err(_) => {
            for name in &wanted.names {
                versioned.extend(
                    errors.record(name, apt.with_dependencies(std::slice::from_ref(name)))?.into_iter().flatten(),
                );
            }
        }
    }
    apt.fetch(collector, &versioned)
}

fn write_index(mut collector: Collector<'_>) -> Result<Parts, Note> {
    let CreateOptions { recipe, key, now_s, previous: previous_bundle, .. } = collector.options;
    let file = |(path, blob): (&String, &_)| {
        Descriptor::new("application/octet-stream", Clone::clone(blob)).with(oci::TITLE_ANNOTATION, path)
    };
    let layers = collector.files.iter().map(file).collect();
    let files =
        Manifest::for_image(Descriptor::new(oci::FILES_MEDIA_TYPE, collector.store_blob(b"{}")?), layers).bytes();
    let files = Descriptor::new(oci::MANIFEST_MEDIA_TYPE, collector.store_blob(&files)?);
    let images =
        std::mem::take(&mut collector.images).into_iter().map(|(name, image)| image.with(oci::NAME_ANNOTATION, &name));
    let annotations = [
        (oci::TITLE_ANNOTATION, recipe.name.clone()),
        // Later than the previous bundle, even with clock skew.
        (
            oci::CREATED_ANNOTATION,
            previous_bundle.map_or(*now_s, |previous_bundle| (previous_bundle.created_s + 1).max(*now_s)).to_string(),
        ),
        (oci::PLATFORMS_ANNOTATION, collector.platforms.join(" ")),
        (
            OMITTED_ANNOTATION,
            collector.omitted.difference(&collector.stored).map(|digest| digest.hex()).collect::<Vec<_>>().join(" "),
        ),
    ];
    let index = Manifest {
        schema_version: 2,
        media_type: oci::INDEX_MEDIA_TYPE.to_owned(),
        manifests: Some(images.chain([files]).collect()),
        annotations: Some(annotations.into_iter().map(|(key, value)| (key.to_owned(), value)).collect()),
        ..Manifest::default()
    };
    sign(collector.writer, &collector.stored, &index.bytes(), key).map_err(write_error)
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
