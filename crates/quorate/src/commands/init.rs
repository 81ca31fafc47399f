//! `quorate init`: generates a cluster file from a preset.

use std::io::{IsTerminal, Write};
use std::path::Path;
use std::process::ExitCode;

use messages::Texts;
use ops::Failure;
use wire::Note;

use crate::args::{InitArgs, PresetName};
use crate::render;

pub fn run(args: &InitArgs, texts: &Texts) -> Result<ExitCode, Failure> {
    let preset = match args.preset {
        PresetName::Single => model::Preset::Single,
        PresetName::ThreeNode => model::Preset::ThreeNode,
        PresetName::FiveNode => model::Preset::FiveNode,
        PresetName::Kubernetes => model::Preset::Kubernetes,
        PresetName::Networks => model::Preset::Networks,
        PresetName::Cloudpods => model::Preset::Cloudpods,
        PresetName::Rainbond6 => model::Preset::Rainbond6,
        PresetName::Rainbond517 => model::Preset::Rainbond517,
        PresetName::Rancher2 => model::Preset::Rancher2,
    };
    let text = if texts.is_english() { model::preset(preset) } else { model::preset_in_chinese(preset) };
    let Some(path) = &args.output else {
        print!("{text}");
        if std::io::stdout().is_terminal() {
            render::next_step::step("next-init-printed", Path::new("cluster.yaml"), texts);
        }
        return Ok(ExitCode::SUCCESS);
    };
    let mut file = std::fs::File::create_new(path)
        .map_err(|e| Failure::input(Note::new("file-not-written").with("path", path.display()).with("error", e)))?;
    file.write_all(text.as_bytes()).map_err(|e| Failure::failed(e.to_string()))?;
    render::next_step::step("next-init", path, texts);
    Ok(ExitCode::SUCCESS)
}
