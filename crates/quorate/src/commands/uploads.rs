//! `quorate bootstrap uploads`: lists the images that clients have uploaded, to help free disk space.

use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;

use messages::{Texts, format_utc};
use ops::Failure;
use serde::Serialize;
use wire::registry::{Image, Uploads};

use crate::args::FileArgs;
use crate::render;
use crate::render::backup::format_size;
use crate::terminal::{self, View};

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct UploadedImage<'u> {
    /// `repository@digest`.
    name: &'u str,
    tags: Vec<&'u str>,
    /// Includes layers shared with other images.
    bytes: u64,
    uploaded_ms: i64,
}

/// Lists the images. The per-platform manifests of an OCI index are omitted, unless they are tagged.
fn uploaded_images(uploads: &Uploads) -> Vec<UploadedImage<'_>> {
    let (mut tags, mut platform_manifests) = (BTreeMap::<_, Vec<_>>::new(), BTreeSet::new());
    for (name, upload) in uploads.live() {
        let (repository, tag) = Image::split(name);
        tags.entry((repository, &upload.image.manifest)).or_default().extend(tag);
        platform_manifests.extend(upload.image.platforms.iter().map(|digest| (repository, digest)));
    }
    let pinned = uploads.0.iter().filter(|(name, _)| Image::split(name).1.is_none());
    let mut images = Vec::new();
    for (name, upload, uploaded_ms) in pinned.filter_map(|(name, it)| Some((name, it.is.as_ref()?, it.at_ms))) {
        let key = (Image::split(name).0, &upload.image.manifest);
        if upload.tagged || !platform_manifests.contains(&key) {
            let tags = tags.remove(&key).unwrap_or_default();
            images.push(UploadedImage { name, tags, bytes: upload.sizes.values().sum(), uploaded_ms });
        }
    }
    images.sort_by_key(|image| (Image::split(image.name).0, image.uploaded_ms));
    images
}

pub async fn list(args: &FileArgs, json: bool, texts: &Texts) -> Result<ExitCode, Failure> {
    let (session, file) = terminal::open(args, View::json(json), texts)?;
    let (cluster, uploads) = ops::registry::uploads(&session, &file).await?;
    let images = uploaded_images(&uploads);
    let row = |image: &UploadedImage<'_>| {
        let tags = if image.tags.is_empty() { "-".to_owned() } else { image.tags.join(", ") };
        vec![image.name.to_owned(), tags, format_size(image.bytes), format_utc(image.uploaded_ms)]
    };
    if json {
        render::json(&images);
    } else if images.is_empty() {
        println!("{}", texts.plain("bootstrap-no-uploads"));
    } else {
        let head = ["image", "tags", "size", "time"].map(|column| texts.plain(&format!("uploads-column-{column}")));
        let rows: Vec<_> = std::iter::once(head.to_vec()).chain(images.iter().map(row)).collect();
        render::table(&rows).iter().for_each(|line| println!("{line}"));
        let service = components::registry::service(&cluster).map(|it| it.to_string()).unwrap_or_default();
        println!("{}", texts.get("uploads-how-to-delete", &[("service", service)]));
    }
    Ok(ExitCode::SUCCESS)
}
