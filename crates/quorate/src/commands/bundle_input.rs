//! Reads the input of `bundle create`: a recipe, a cluster file, or a recipe that refers to a cluster file.

use std::path::Path;

use builder::bundles::Recipe;
use messages::Texts;
use ops::{ClusterFile, Failure, InvalidFile, Reason, files};
use wire::Note;

use crate::render;
use crate::terminal::{self, View};

/// Searches the lines for `apiVersion` or `spec`, so that a cluster file with a syntax error is still recognised.
fn is_cluster_file(text: &str) -> bool {
    let has_key =
        |key: &str| text.lines().any(|line| line.strip_prefix(key).is_some_and(|it| it.starts_with([':', '：'])));
    has_key("apiVersion") || has_key("spec") || model::parse(text).is_ok()
}

/// The complete recipe, and its cluster file with the platform's inputs.
pub fn read(path: &Path, texts: &Texts) -> Result<(Recipe, Option<ClusterFile>), Failure> {
    let session = terminal::session(false, View::default(), texts);
    let text = files::read_recipe(path)?;
    let (parsed_recipe, path) = if is_cluster_file(&text) {
        (None, path.to_owned())
    } else {
        let recipe = parse_recipe(path, text, texts)?;
        let Some(cluster_path) = &recipe.cluster else { return Ok((recipe, None)) };
        let cluster_path = ops::files::expand_home(cluster_path, &session.settings.home);
        (Some(recipe), path.parent().unwrap_or(Path::new("")).join(cluster_path))
    };
    let mut file = terminal::load(&path, texts)?;
    if let Some(missing) = ops::platform::inputs::read(&session, &path, &mut file.cluster)? {
        return Err(missing.failure());
    }
    let mut recipe = parsed_recipe.unwrap_or_else(|| Recipe::named_after(&file.cluster));
    let absolute = std::path::absolute(&path).map_err(bundle::read_error(&path))?;
    recipe.add_cluster(&file.cluster, absolute.parent().unwrap_or(&absolute));
    if recipe.engines.is_empty() && file.cluster.engines.is_none() {
        render::warning(&Note::new("bundle-without-engines").with("path", path.display()), texts);
    }
    Ok((recipe, Some(file)))
}

fn parse_recipe(path: &Path, text: String, texts: &Texts) -> Result<Recipe, Failure> {
    let empty_keys = model::empty_key_warnings(&text);
    let recipe = model::read(&text).map_err(|problems| {
        let file = InvalidFile { path: path.to_owned(), text, problems, edited: false };
        Failure::input(Reason::InvalidFile(Box::new(file)))
    })?;
    render::file::show_warnings(&report::warnings::first_of_each_kind(&empty_keys, texts), texts);
    Ok(recipe)
}

/// Writes `signer` to a cluster file that has no signer yet. Refuses a cluster file that trusts another key.
pub fn resolve_signer(file: &ClusterFile, signer: &str, key_file: &Path, texts: &Texts) -> Result<(), Failure> {
    let Some(pair) = file.cluster.bootstrap.as_ref().filter(|pair| pair.signer != signer) else { return Ok(()) };
    let note = |code| Note::new(code).with("path", file.path.display());
    if !pair.lacks_signer() {
        return Err(Failure::input(note("bundle-cluster-signer").with("key", key_file.display())));
    }
    let edited = model::edit::with_signer(&file.text, signer);
    if edited.map(|text| files::replace(&file.path, &file.text, &text)).transpose()? != Some(true) {
        return Err(Failure::input(note("bundle-signer-unwritten").with("signer", signer)));
    }
    eprintln!("{}", texts.note(&note("bundle-signer-written")));
    Ok(())
}
