//! Reads the credentials and CA files that `helm repo add` has saved.

use std::{fs, io};

use bundle::read_error;
use net::web::BasicLogin;
use serde::Deserialize;
use url::Url;
use wire::Note;

use crate::bundles::client::{Client, invalid_url};
use crate::bundles::collector::Collector;

#[derive(Default, Deserialize)]
struct RepositoryFile {
    repositories: Option<Vec<SavedRepository>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct SavedRepository {
    url: String,
    username: Option<String>,
    password: Option<String>,
    ca_file: Option<String>,
}

fn saved_repositories(collector: &Collector<'_>) -> Vec<SavedRepository> {
    let path = collector.options.helm_repositories;
    let file = match fs::read_to_string(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Vec::new(),
        text => text.ok().and_then(|text| serde_saphyr::from_str::<RepositoryFile>(&text).ok()),
    };
    if file.is_none() {
        // The parser's message is omitted, because it could quote a password.
        (collector.options.on_warning)(Note::new("bundle-helm-config").with("path", path.display()));
    }
    file.unwrap_or_default().repositories.unwrap_or_default()
}

/// The path of a URL, with exactly one trailing slash.
pub fn directory(url: &Url) -> String {
    format!("{}/", url.path().trim_end_matches('/'))
}

/// A client for a chart or repository URL, and that URL without credentials. A login in the URL overrides Helm's.
pub fn client_for<'o>(collector: &Collector<'o>, url: &str) -> Result<(Client<'o>, Url), Note> {
    let (mut client, mut url) = (collector.client.clone(), Url::parse(url).map_err(invalid_url)?);
    let closest = saved_repositories(collector)
        .into_iter()
        .filter_map(|saved| Some((Url::parse(&saved.url).ok()?, saved)))
        .filter(|(base, _)| base.origin() == url.origin() && directory(&url).starts_with(&directory(base)))
        .max_by_key(|(base, saved)| {
            (directory(base).len(), saved.username.as_ref().is_some_and(|user| !user.is_empty()))
        });
    if let Some((mut base, saved)) = closest {
        let password = saved.password.unwrap_or_default();
        let user = saved.username.filter(|user| !user.is_empty());
        let login = user.map(|user| BasicLogin::new(&base, user.as_bytes(), password.as_bytes()));
        client.login = login.or_else(|| BasicLogin::take_from(&mut base));
        if let Some(path) = saved.ca_file.filter(|path| !path.is_empty()) {
            match fs::read(&path) {
                Ok(pem) => client.trust(&pem),
                // The system or the recipe may trust the server anyway.
                Err(error) => (collector.options.on_warning)(read_error(path.as_ref())(error)),
            }
        }
    }
    client.login = BasicLogin::take_from(&mut url).or(client.login);
    Ok((client, url))
}
