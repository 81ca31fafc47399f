//! `quorate engines`: the image with all engines, for hosts that install nothing.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use builder::engines::Recipe;
use engine_image::{Carried, Key};
use messages::Texts;
use model::{Cluster, Engines};
use planner::preflight::distrusted;
use runner::engines::Source;
use runner::targets::expand;
use wire::Note;

use crate::args::{EnginesAction, EnginesArgs};
use crate::failure::Failure;
use crate::{context, exit, render};

/// Where hosts are to have their engines from: what `--engines` says, or else the cluster file. The cluster then says it too.
pub fn wanted(
    option: Option<&Path>,
    file: &Path,
    cluster: &mut Cluster,
    texts: &Texts,
) -> Result<Option<Source>, Failure> {
    if let Some(word) = option {
        let packages = word == Path::new("packages");
        let same = match &cluster.engines {
            Some(Engines::Packages) => packages,
            Some(Engines::Image { path, .. }) => path.file_name() == word.file_name(),
            None => true,
        };
        if !same {
            render::warning(&Note::new("engines-file-differs").with("path", file.display()), texts);
        }
        let image = Engines::Image { path: word.to_owned(), signer: cluster.signer().map(str::to_owned) };
        cluster.engines = Some(if packages { Engines::Packages } else { image });
        return if packages { Ok(Some(Source::Packages)) } else { trusted(word, cluster).map(Some) };
    }
    let path = match &cluster.engines {
        None => return Ok(None),
        Some(Engines::Packages) => return Ok(Some(Source::Packages)),
        // Both travel together, on a disk that is mounted somewhere else each time.
        Some(Engines::Image { path, .. }) => {
            file.parent().unwrap_or(Path::new("")).join(expand(path, &context::home()))
        }
    };
    if path.exists() {
        return trusted(&path, cluster).map(Some);
    }
    Ok(Some(Source::Elsewhere(Note::new("engines-elsewhere").with("path", path.display()))))
}

/// Reads an image that hosts are to have, by the key that the cluster file names.
fn trusted(path: &Path, cluster: &Cluster) -> Result<Source, Failure> {
    let carried = open(path)?;
    match distrusted(None, cluster.signer(), &carried.image) {
        Some(note) => Err(Failure::note(exit::USAGE, note)),
        None => Ok(Source::Image(carried)),
    }
}

/// Reads an image that a command names.
fn open(path: &Path) -> Result<Carried, Failure> {
    engine_image::open(path).map_err(|e| Failure::note(exit::USAGE, e.note()))
}

pub fn run(args: &EnginesArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match &args.action {
        EnginesAction::Build { output, clusters, release, sources, key } => {
            let read = |path: &PathBuf| context::read(path, texts).map(|(cluster, _)| cluster);
            let clusters = clusters.iter().map(read).collect::<Result<Vec<_>, _>>()?;
            let failed = |e: engine_image::Error| Failure::note(exit::FAILED, e.note());
            let key_file = key.clone().unwrap_or_else(|| context::state_home().join("quorate/engines.key"));
            let is_new = !key_file.exists();
            let key = Key::at(&key_file).map_err(failed)?;
            if is_new {
                render::warning(&Note::new("engines-new-key").with("path", key_file.display()), texts);
            }
            eprintln!("{}", texts.plain("engines-building"));
            let recipe = Recipe { release: *release, sources: sources.as_deref(), key: &key, clusters: &clusters };
            let made = builder::engines::build(output, &recipe).map_err(failed)?;
            show(&made, texts);
            render::next::step("next-engines", output, texts);
        }
        EnginesAction::Show { image, all, json } => {
            let found = open(image)?;
            if *json {
                println!("{}", serde_json::to_string_pretty(&found.image).unwrap_or_default());
            } else if *all {
                print!("{}", found.contents().map_err(|e| Failure::note(exit::USAGE, e.note()))?);
            } else {
                show(&found, texts);
            }
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn show(carried: &Carried, texts: &Texts) {
    let packages = carried.image.packages.iter().filter(|(name, p)| {
        !p.units.is_empty() || p.setup != Default::default() || !components::installed::in_every_image(name)
    });
    for (name, package) in packages {
        println!("{name:<28} {}", package.version);
    }
    let arguments = [
        ("path", carried.path.display().to_string()),
        ("mib", (carried.bytes >> 20).to_string()),
        ("digest", carried.image.digest.clone()),
        ("signer", carried.image.signer.clone().unwrap_or_default()),
    ];
    println!("{}", texts.get("engines-image", &arguments));
    println!(
        "{}",
        texts.get(if carried.image.signer.is_some() { "engines-signed" } else { "engines-unsigned" }, &arguments)
    );
}
