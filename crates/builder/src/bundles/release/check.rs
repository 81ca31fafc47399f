//! Checks that a bundle has everything for the platform that a cluster file installs, such as Rancher.

use std::collections::BTreeSet;
use std::path::Path;

use bundle::Bundle;
use components::release;
use model::Cluster;
use wire::Note;

use super::{Platform, bundle_path, find_image, native_helm_platform, read_file, read_image_list, verify};

/// Fails with a list of the platform's files and images that the bundle lacks. Returns a warning if the chart could not
/// be rendered. Helm runs in a temporary directory under `work_dir`.
pub fn check_platform(cluster: &Cluster, bundle: &Bundle, work_dir: &Path) -> Result<Option<Note>, Note> {
    let Some(platform) = Platform::for_cluster(cluster) else { return Ok(None) };
    let paths = platform.paths(platform.version);
    let mut files = BTreeSet::new();
    if platform.install.helm_from.is_none() {
        let assets = bundle.platforms.iter().map(|machine| platform.helm_asset(machine));
        files.extend(assets.flat_map(|asset| [bundle_path(&asset.path), bundle_path(&asset.checksums)]));
    }
    if platform.install.chart.is_none() {
        files.extend([paths.chart, paths.checksum]);
    }
    files.retain(|path| !bundle.catalogue.files.contains_key(path));

    let rendered = render(platform, bundle, work_dir)?;
    let warning =
        rendered.is_none().then(|| Note::new("bundle-platform-unrendered").with("machine", native_helm_platform()));
    let images = rendered.or(read_image_list(bundle, &paths.images)?).unwrap_or_default();
    let absent = images.iter().filter(|image| find_image(&bundle.catalogue, image).is_none());
    let missing: Vec<_> = files.iter().chain(absent).map(String::as_str).collect();
    if !missing.is_empty() {
        return Err(Note::new("bundle-lacks-platform")
            .with("platform", platform.title())
            .with("names", missing.join(", ")));
    }
    platform.unmirrored_warning(&images).map_or(Ok(warning), Err)
}

/// Renders the chart to list its images, because the Helm values may have changed since the bundle was created.
/// `None` if Helm, the chart or the values are unavailable.
fn render(platform: Platform<'_>, bundle: &Bundle, work_dir: &Path) -> Result<Option<BTreeSet<String>>, Note> {
    let helm = read_file(bundle, &bundle_path(&platform.helm_asset(&native_helm_platform()).path))?;
    let Some(helm) = helm.filter(|_| platform.install.inputs.is_some()) else { return Ok(None) };
    let (release, name) = (release::preview(platform.cluster)?, platform.paths(platform.version).chart);
    let chart = if platform.has_local_chart() {
        platform.local_chart(&release)?
    } else {
        let Some(archive) = read_file(bundle, &name)? else { return Ok(None) };
        verify(&release.chart, &name, &archive)?
    };
    platform.images(&release, &helm, &chart.files, work_dir).map(Some)
}

/// A warning if the bootstrap pair would no longer serve a version of the platform without the `removed` items.
pub fn removed_platform_warning(cluster: &Cluster, removed: &[String]) -> Option<Note> {
    let platform = Platform::for_cluster(cluster)?;
    let versions: Vec<_> = platform.versions(removed).iter().map(ToString::to_string).collect();
    let note = Note::new("bootstrap-drops-platform").with("title", platform.definition.profile().title);
    (!versions.is_empty()).then(|| note.with("versions", versions.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removing_a_version_of_the_platform_causes_a_warning() {
        let cluster = model::parse(model::preset(model::Preset::Rancher2)).unwrap();
        let list = Platform::for_cluster(&cluster).unwrap().paths(model::Version(2, 14, 4)).images;
        let others = ["files/platform/other-1.0.0.images", "docker.io/library/web:1"].map(str::to_owned);
        assert_eq!(removed_platform_warning(&cluster, &others), None);
        assert_eq!(removed_platform_warning(&cluster, &[list]).unwrap().args["versions"], "2.14.4");
    }
}
