//! `quorate engines`: the image with all engines, for hosts that install nothing.

use std::path::PathBuf;
use std::process::ExitCode;

use builder::engines::Recipe;
use engine_image::{Carried, Key};
use messages::Texts;
use ops::Failure;
use wire::{Architecture, Note};

use crate::args::{EnginesAction, EnginesArgs};
use crate::{render, terminal};

pub fn run(args: &EnginesArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match &args.action {
        EnginesAction::Build { output, arch, clusters, release, sources, key } => {
            let default_name = || arch.map_or_else(|| "quorate-engines.img".to_owned(), wire::engines::file_name);
            let output = &output.clone().unwrap_or_else(|| default_name().into());
            let architecture = arch.unwrap_or(Architecture::NATIVE);
            let read = |path: &PathBuf| terminal::load(path, texts).map(|file| file.cluster);
            let clusters = clusters.iter().map(read).collect::<Result<Vec<_>, _>>()?;
            let failed = |e: engine_image::Error| Failure::failed(e.note());
            let key_file =
                key.clone().unwrap_or_else(|| ops::Settings::from_environment().state_directory.join("engines.key"));
            let is_new = !key_file.exists();
            let key = Key::at(&key_file).map_err(failed)?;
            if is_new {
                render::warning(&Note::new("engines-new-key").with("path", key_file.display()), texts);
            }
            eprintln!("{}", texts.plain("engines-building"));
            let recipe =
                Recipe { release: *release, architecture, sources: sources.as_deref(), key: &key, clusters: &clusters };
            let made = builder::engines::build(output, &recipe).map_err(failed)?;
            show(&made, texts);
            render::next::step("next-engines", output, texts);
        }
        EnginesAction::Show { image, all, json } => {
            let found = ops::engines::open(image)?;
            if *json {
                render::json(&found.image);
            } else if *all {
                print!("{}", found.contents().map_err(|e| Failure::input(e.note()))?);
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
        ("architecture", carried.image.architecture.to_string()),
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
