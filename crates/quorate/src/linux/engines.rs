//! `quorate engines build`, which unpacks Debian packages with Debian's tools.

use std::path::PathBuf;

use builder::engines::Recipe;
use engine_image::Key;
use messages::Texts;
use ops::Failure;
use wire::{Architecture, Note};

use crate::args::EnginesBuildArgs;
use crate::commands::engines::show;
use crate::{render, terminal};

pub fn build_engines(args: &EnginesBuildArgs, texts: &Texts) -> Result<(), Failure> {
    let EnginesBuildArgs { output, arch, clusters, release, sources, key, .. } = args;
    let default_name = || arch.map_or_else(|| "quorate-engines.img".to_owned(), wire::engines::file_name);
    let output = &output.clone().unwrap_or_else(|| default_name().into());
    let architecture = arch.unwrap_or(Architecture::NATIVE);
    let read = |path: &PathBuf| terminal::load(path, texts).map(|file| file.cluster);
    let clusters = clusters.iter().map(read).collect::<Result<Vec<_>, _>>()?;
    let failed = |e: engine_image::Error| Failure::failed(e.note());
    let key_file = key.clone().unwrap_or_else(|| ops::Settings::from_environment().state_directory.join("engines.key"));
    let is_new = !key_file.exists();
    let key = Key::load_or_create(&key_file).map_err(failed)?;
    if is_new {
        render::warning(&Note::new("engines-new-key").with("path", key_file.display()), texts);
    }
    eprintln!("{}", texts.plain("engines-building"));
    let recipe =
        Recipe { release: *release, architecture, sources: sources.as_deref(), key: &key, clusters: &clusters };
    let image = builder::engines::build(output, &recipe).map_err(failed)?;
    render::result(&image.image);
    show(&image, texts);
    let image = format!(" {}", wire::shell::quote(&output.display().to_string()));
    render::next_step::hint(&texts.get("next-engines", &[("file", image)]));
    Ok(())
}
