//! `quorate engines`: builds and shows engine images, for hosts without a package source.

use std::process::ExitCode;

use engine_image::ImageFile;
use messages::Texts;
use ops::Failure;

use crate::args::{EnginesAction, EnginesArgs};
use crate::{linux, render};

pub fn run(args: &EnginesArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    match &args.action {
        EnginesAction::Build(args) => linux::build_engines(args, texts)?,
        EnginesAction::Show { image, all, json } => {
            let found = ops::engines::open(image)?;
            if *json {
                render::json(&found.image);
            } else if *all {
                print!("{}", found.package_list().map_err(|e| Failure::input(e.note()))?);
            } else {
                show(&found, texts);
            }
        }
    }
    Ok(ExitCode::SUCCESS)
}

pub fn show(file: &ImageFile, texts: &Texts) {
    let packages = file.image.packages.iter().filter(|(name, p)| {
        !p.units.is_empty() || p.setup != Default::default() || !components::installed::in_every_image(name)
    });
    for (name, package) in packages {
        println!("{name:<28} {}", package.version);
    }
    let arguments = [
        ("path", file.path.display().to_string()),
        ("architecture", file.image.architecture.to_string()),
        ("mib", (file.bytes >> 20).to_string()),
        ("digest", file.image.digest.clone()),
        ("signer", file.image.signer.clone().unwrap_or_default()),
    ];
    println!("{}", texts.get("engines-image", &arguments));
    println!(
        "{}",
        texts.get(if file.image.signer.is_some() { "engines-signed" } else { "engines-unsigned" }, &arguments)
    );
}
