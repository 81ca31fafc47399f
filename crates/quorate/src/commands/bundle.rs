//! `quorate bundle`: creates, verifies, inspects and compares bundles.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use builder::bundles::CreateOptions;
use bundle::{Bundle, Difference};
use clap::Subcommand;
use engine_image::Key;
use messages::{Texts, format_utc};
use ops::Failure;
use wire::registry::{CHARTS_PREFIX, Catalogue, FILES_PREFIX, PACKAGES_PREFIX};
use wire::{Architecture, Note, code};

use super::bundle_input;
use crate::render::backup::format_size;
use crate::render::{self, DIM, GOOD};

#[derive(Debug, Subcommand)]
pub enum Action {
    /// Download the items of a recipe or a cluster file into a signed archive; rerun to resume
    Create {
        /// The recipe, or a cluster file
        #[arg(value_name = "BUNDLE.YAML", default_value = "bundle.yaml")]
        recipe: PathBuf,
        /// Output file; never overwritten
        #[arg(long, short, value_name = "BUNDLE", default_value = "bundle.tar")]
        output: PathBuf,
        /// Architecture of the hosts, x86_64 or aarch64, instead of the recipe's `platforms`; may be repeated
        #[arg(long, value_name = "ARCH")]
        arch: Vec<Architecture>,
        /// Create an incremental bundle that omits the content of this base bundle
        #[arg(long, value_name = "BUNDLE")]
        from: Option<PathBuf>,
        /// Split the bundle into files of this size, such as 4000M or 25G
        #[arg(long, value_name = "SIZE", value_parser = part_size)]
        part_size: Option<u64>,
        /// Signing key, generated if missing; defaults to ~/.local/state/quorate/bundle.key
        #[arg(long, value_name = "FILE")]
        key: Option<PathBuf>,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Verify a bundle's signature and all its content
    Verify {
        #[arg(value_name = "BUNDLE", default_value = "bundle.tar")]
        bundle: PathBuf,
        /// Require a signature from this signer
        #[arg(long, value_name = "SIGNER")]
        signer: Option<String>,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// List a bundle's contents with the names that the bootstrap pair serves them under
    Inspect {
        #[arg(value_name = "BUNDLE", default_value = "bundle.tar")]
        bundle: PathBuf,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Show what a later bundle adds, changes and removes
    Diff {
        #[arg(value_name = "OLD")]
        old: PathBuf,
        #[arg(value_name = "NEW")]
        new: PathBuf,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
}

fn part_size(text: &str) -> Result<u64, String> {
    let (number, unit) = text.split_at(text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len()));
    let shift = match unit.trim().to_ascii_uppercase().as_str() {
        "M" | "MB" | "MIB" => Some(20),
        "G" | "GB" | "GIB" => Some(30),
        _ => None,
    };
    let bytes = shift.and_then(|shift| number.parse::<u64>().ok()?.checked_mul(1 << shift)).filter(|bytes| *bytes > 0);
    bytes.ok_or_else(|| "a size is a whole number with M or G, such as 4000M".to_owned())
}

fn open(path: &Path, signer: Option<&str>) -> Result<Bundle, Failure> {
    Bundle::open(path, signer).map_err(Failure::input)
}

pub fn run(action: &Action, texts: &Texts) -> Result<ExitCode, Failure> {
    match action {
        Action::Create { recipe, output, arch, from, part_size, key, .. } => {
            let base = from.as_deref().map(|path| open(path, None)).transpose()?;
            let key =
                key.clone().unwrap_or_else(|| ops::Settings::from_environment().state_directory.join("bundle.key"));
            let (created, is_trusted) = create(recipe, arch, (output, *part_size), base.as_ref(), &key, texts)?;
            render::result(&summary_json(&created));
            created.files().iter().for_each(|path| println!("{}", path.display()));
            print_summary(&created, texts);
            show_signer(&created, if is_trusted { "bundle-signer-trusted" } else { "bundle-signer" }, texts);
        }
        Action::Verify { bundle, signer, .. } => {
            if signer.as_deref().is_some_and(|signer| !signer::is_signer(signer)) {
                return Err(Failure::input(Note::new("bundle-no-signer")));
            }
            let opened = open(bundle, signer.as_deref())?;
            let refused = |why| Note::new("bundle-refused").with("path", bundle.display()).with_note("why", &why);
            let bytes = opened.verify().map_err(|why| Failure::input(refused(why)))?;
            render::result(&summary_json(&opened));
            println!("{GOOD}✔{GOOD:#} {}", texts.get("bundle-verified", &[("size", format_size(bytes))]));
            print_summary(&opened, texts);
            if signer.is_some() {
                println!("{GOOD}✔{GOOD:#} {}", texts.plain("bundle-signer-matches"));
            } else {
                show_signer(&opened, "bundle-signer-unchecked", texts);
            }
        }
        Action::Inspect { bundle, json } => inspect(&open(bundle, None)?, *json, texts),
        Action::Diff { old, new, json } => {
            let (old, new) = (open(old, None)?, open(new, None)?);
            if old.signer != new.signer {
                render::warning(&Note::new("bundle-two-signers"), texts);
            }
            let difference = Difference::between(&old.catalogue, &new.catalogue);
            if *json {
                render::json(&difference);
            } else {
                render::registry::difference(&difference, usize::MAX, texts);
            }
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Creates the bundle. Also returns whether a cluster file trusts the bundle's signer.
fn create(
    path: &Path,
    architectures: &[Architecture],
    (output, part_size): (&Path, Option<u64>),
    base: Option<&Bundle>,
    key_file: &Path,
    texts: &Texts,
) -> Result<(Bundle, bool), Failure> {
    let (mut recipe, file) = bundle_input::read(path, texts)?;
    if !architectures.is_empty() {
        recipe.platforms = architectures.iter().map(ToString::to_string).collect();
    }
    let (home, is_new) = (ops::Settings::from_environment().home, !key_file.exists());
    if is_new && base.is_some() {
        return Err(Failure::input(Note::new(code::BUNDLE_FORMER_SIGNER)));
    }
    let key = Key::load_or_create(key_file).map_err(|error| Failure::failed(error.note()))?;
    if is_new {
        render::warning(&Note::new("bundle-new-key").with("path", key_file.display()), texts);
    }
    if let Some(file) = &file {
        bundle_input::resolve_signer(file, &signer::signer_string(key.pair()), key_file, texts)?;
    }
    let env_path = |variable| std::env::var_os(variable).filter(|value| !value.is_empty()).map(PathBuf::from);
    let config = env_path("XDG_CONFIG_HOME").unwrap_or_else(|| home.join(".config"));
    let helm = env_path("HELM_CONFIG_HOME").unwrap_or_else(|| config.join("helm"));
    let auth_files = [
        env_path("REGISTRY_AUTH_FILE"),
        env_path("XDG_RUNTIME_DIR").map(|directory| directory.join("containers/auth.json")),
        Some(format!("/run/containers/{}/auth.json", rustix::process::geteuid().as_raw()).into()),
        Some(env_path("DOCKER_CONFIG").unwrap_or_else(|| home.join(".docker")).join("config.json")),
        Some(config.join("containers/auth.json")),
        Some(env_path("HELM_REGISTRY_CONFIG").unwrap_or_else(|| helm.join("registry/config.json"))),
    ];
    let options = CreateOptions {
        recipe: &recipe,
        cluster: file.as_ref().map(|file| &file.cluster),
        directory: path.parent().unwrap_or(Path::new("")),
        home: &home,
        credential_files: &auth_files.into_iter().flatten().collect::<Vec<_>>(),
        helm_repositories: &env_path("HELM_REPOSITORY_CONFIG").unwrap_or_else(|| helm.join("repositories.yaml")),
        output,
        part_size,
        previous: base,
        key: &key,
        key_file,
        now_s: render::now_s(),
        on_item: &|what| eprintln!("{DIM}{what}{DIM:#}"),
        on_warning: &|note| render::warning(&note, texts),
    };
    let is_trusted = options.cluster.is_some_and(|cluster| cluster.bootstrap.is_some());
    builder::bundles::create(&options).map(|created| (created, is_trusted)).map_err(|mut notes| {
        let last = notes.pop().unwrap_or_else(|| Note::new("bundle-none"));
        notes.into_iter().for_each(|note| render::failure::show(&Failure::failed(note), texts));
        let input_errors =
            [code::BUNDLE_EXISTS, code::BUNDLE_MIRROR, code::BUNDLE_NO_PLACE, code::BUNDLE_FORMER_SIGNER];
        if input_errors.contains(&last.code.as_str()) { Failure::input(last) } else { Failure::failed(last) }
    })
}

fn summary_json(bundle: &Bundle) -> serde_json::Value {
    let paths = Vec::from_iter(bundle.files().iter().map(|path| path.display().to_string()));
    serde_json::json!({
        "name": bundle.name, "createdS": bundle.created_s, "signer": bundle.signer, "paths": paths,
        "bytes": bundle.total_blob_size(),
    })
}

fn print_summary(bundle: &Bundle, texts: &Texts) {
    let Catalogue { images, files, .. } = &bundle.catalogue;
    let count =
        |kind: &str, suffix: &str| files.keys().filter(|path| path.starts_with(kind) && path.ends_with(suffix)).count();
    let arguments = [
        ("name", bundle.name.clone()),
        ("made", format_utc(bundle.created_s.saturating_mul(1000))),
        ("images", images.keys().filter(|name| !name.starts_with(CHARTS_PREFIX)).count().to_string()),
        ("charts", count(CHARTS_PREFIX, ".tgz").to_string()),
        ("files", count(FILES_PREFIX, "").to_string()),
        ("packages", count(PACKAGES_PREFIX, ".deb").to_string()),
        ("size", format_size(bundle.total_blob_size())),
    ];
    println!("{}", texts.get("bundle-summary", &arguments));
    if !bundle.omitted.is_empty() {
        let bytes = bundle
            .omitted
            .iter()
            .filter_map(|digest| bundle.catalogue.sizes.get(digest))
            .fold(0, |sum: u64, size| sum.saturating_add(*size));
        println!("{}", texts.get("bundle-partial", &[("size", format_size(bytes))]));
    }
}

fn show_signer(bundle: &Bundle, message: &str, texts: &Texts) {
    println!("{}\n    signer: {}", texts.plain(message), bundle.signer);
}

fn inspect(bundle: &Bundle, json: bool, texts: &Texts) {
    let Bundle { name, created_s, signer, catalogue, platforms, omitted: left_out, .. } = bundle;
    if json {
        let document = serde_json::json!({
            "name": name, "createdS": created_s, "signer": signer, "platforms": platforms,
            "images": catalogue.images, "files": catalogue.files, "sizes": catalogue.sizes, "leftOut": left_out,
        });
        return render::json(&document);
    }
    let bytes = |digest| catalogue.sizes.get(digest).copied().unwrap_or(0);
    let images =
        catalogue.images.iter().map(|(name, image)| (name, image.blobs().map(bytes).fold(0, u64::saturating_add)));
    let files = catalogue.files.iter().map(|(path, digest)| (path, bytes(digest)));
    images.chain(files).for_each(|(name, bytes)| println!("{:>10}  {name}", format_size(bytes)));
    print_summary(bundle, texts);
    show_signer(bundle, "bundle-signer", texts);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_size_requires_a_unit() {
        assert_eq!(["4000M", "25 GiB"].map(part_size), [Ok(4000 << 20), Ok(25 << 30)]);
        assert!(["4000", "0M", "G", "1.5G", "99999999999999999G"].map(part_size).iter().all(Result::is_err));
    }
}
