//! Reads the secrets that the cluster file refers to. A secret that is unavailable on this machine keeps its deployed
//! value, so that a cluster can be recovered with only its file and an SSH key.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::{Mutex, PoisonError};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use messages::{FILE_KEY, Texts};
use model::{BackupTo, Bootstrap, Channel, Cluster, DatabaseMode, SecretSource};
use runner::Fleet;
use runner::secrets::{S3_ACCESS_KEY, S3_SECRET_KEY, deployed};
use secret::Secret;
use wire::{ClusterState, Note, code};

use crate::context::home;
use crate::failure::{Failure, Message};
use crate::login::read_secret;
use crate::{exit, files, render};

type Values = BTreeMap<String, Secret>;

/// A key of the cluster file that refers to secrets.
#[derive(PartialEq)]
struct Reference<'c> {
    /// Such as `notify.webhook.urlFrom`.
    key: String,
    /// The names of its values in the cluster state.
    names: Vec<String>,
    source: Source<'c>,
}

#[derive(PartialEq)]
enum Source<'c> {
    Secret(&'c SecretSource),
    Tls { certificate: &'c Path, key: &'c Path },
}

fn references(cluster: &Cluster) -> Vec<Reference<'_>> {
    let mut all = Vec::new();
    let mut add = |key: String, name: &str, source| {
        all.push(Reference { key, names: vec![name.to_owned()], source: Source::Secret(source) });
    };
    if let Some(database) = &cluster.database {
        for (user, source) in database.logins().into_iter().filter_map(|(user, source)| Some((user, source?))) {
            let parent = match (&database.mode, database.schemas.iter().find(|schema| schema.user == user)) {
                (DatabaseMode::External { .. }, _) => "external".to_owned(),
                (_, Some(schema)) => format!("schemas[{}]", schema.name),
                (_, None) => format!("accounts[{user}]"),
            };
            add(format!("database.{parent}.passwordFrom"), user, source);
        }
    }
    if let Some(BackupTo::S3 { access_key_from, secret_key_from, .. }) = cluster.backups_to() {
        add("backup.to.s3.accessKeyFrom".to_owned(), S3_ACCESS_KEY, access_key_from);
        add("backup.to.s3.secretKeyFrom".to_owned(), S3_SECRET_KEY, secret_key_from);
    }
    for channel in cluster.notify.iter().flat_map(|notify| &notify.channels) {
        for (name, source) in channel.secrets() {
            let field = match channel {
                Channel::Email(_) => "passwordFrom",
                Channel::Hook { .. } if name == channel.url_name() => "urlFrom",
                Channel::Hook { .. } => "secretFrom",
            };
            add(format!("notify.{}.{field}", channel.word()), &name, source);
        }
    }
    for service in &cluster.services {
        let secrets = service.run.iter().flat_map(|run| &run.secrets);
        for (name, source) in secrets.filter_map(|(name, source)| Some((name, source.as_ref()?))) {
            add(format!("services[{}].run.secrets[{name}].passwordFrom", service.name), &service.secret(name), source);
        }
        if let Some(account) = &service.account {
            let key = format!("services[{}].account.passwordFrom", service.name);
            add(key, &service.secret(model::ACCOUNT_SECRET), &account.password);
        }
    }
    if let Some(server) = cluster.bootstrap.as_ref().and_then(Bootstrap::dns_server) {
        add("bootstrap.dns.server.secretFrom".to_owned(), Bootstrap::DNS_KEY, &server.secret);
    }
    all.extend(cluster.endpoints.iter().filter_map(|endpoint| {
        let (certificate, key) = endpoint.tls.as_ref()?.files.as_ref()?;
        let (names, source) = (endpoint.tls_secrets().into(), Source::Tls { certificate, key });
        Some(Reference { key: format!("endpoints[{}].tls", endpoint.name), names, source })
    }));
    all
}

impl Reference<'_> {
    fn read(&self) -> Result<Values, Failure> {
        let values = match self.source {
            Source::Secret(source) => self.read_once(source).map(|value| vec![value]).map_err(Failure::from),
            Source::Tls { certificate, key } => read_tls(certificate, key),
        };
        let values = values.map_err(|failure| match failure.message {
            Message::Note(note) => Failure::note(failure.code, note.with(FILE_KEY, &self.key)),
            _ => failure,
        })?;
        Ok(self.names.iter().cloned().zip(values).collect())
    }

    /// All steps of a command use the value that was checked before the first, and a prompt appears only once.
    fn read_once(&self, source: &SecretSource) -> Result<Secret, Note> {
        type Entry = ((String, SecretSource), Result<Secret, Note>);
        static CACHE: Mutex<Vec<Entry>> = Mutex::new(Vec::new());
        let (mut cache, id) =
            (CACHE.lock().unwrap_or_else(PoisonError::into_inner), (self.key.clone(), source.clone()));
        if let Some((_, value)) = cache.iter().find(|(known, _)| *known == id) {
            return value.clone();
        }
        let value = read_secret(source, &home());
        cache.push((id, value.clone()));
        value
    }

    /// `None` if the reference is new or was edited: the operator then wants another value than the deployed one.
    fn deployed(&self, state: &ClusterState) -> Option<Values> {
        let applied = model::parse(&state.file).ok()?;
        references(&applied).iter().find(|other| other.names == self.names && other.source == self.source)?;
        self.names.iter().map(|name| Some((name.clone(), deployed(&state.secrets, name)?.clone()))).collect()
    }

    /// The warning with which the deployed values replace `local`. `None` if `local` is wrong rather than unavailable.
    fn fallback_warning(&self, local: &Result<Values, Failure>, deployed: &Values) -> Option<Note> {
        let error = if let Err(Failure { message: Message::Note(note), .. }) = local { Some(note) } else { None };
        let kept = |kind: &str, source: &str| Note::new("secret-kept").with("kind", kind).with("source", source);
        let note = match (&self.source, error) {
            (Source::Secret(SecretSource::Env(name)), _) => kept("env", name),
            (Source::Secret(SecretSource::Prompt(question)), _) => kept("prompt", question),
            (_, Some(note)) if [code::SECRET_FILE_UNREADABLE, code::TLS_UNREADABLE].contains(&note.code.as_str()) => {
                kept("file", note.args.get("path")?)
            }
            // A certificate that has expired since it was deployed must not block the repair of something else.
            (Source::Tls { certificate, .. }, Some(note)) => {
                let why = note.inner("why").filter(|why| why.code == code::TLS_NOT_VALID)?;
                let (local, chain) = (read_pem(certificate).ok()?, deployed.get(self.names.first()?)?);
                let unchanged = chain.expose().lines().all(|line| local.contains(line));
                unchanged.then(|| Note::new("secret-kept-expired").with_note("why", &why))?
            }
            _ => return None,
        };
        Some(note.with(FILE_KEY, &self.key))
    }
}

/// Whether a file was read and is wrong. No deployed value replaces it, so it is reported without connecting to the hosts.
fn is_invalid(failure: &Failure) -> bool {
    let Message::Note(note) = &failure.message else { return false };
    match note.code.as_str() {
        code::SECRET_FILE_EMPTY | code::SECRET_FILE_ENCODING => true,
        code::TLS_REFUSED => note.inner("why").is_some_and(|why| why.code != code::TLS_NOT_VALID),
        _ => false,
    }
}

fn read_pem(path: &Path) -> Result<String, Failure> {
    files::saved(&runner::targets::expand(path, &home()), "tls-unreadable")
}

fn read_tls(certificate: &Path, key: &Path) -> Result<Vec<Secret>, Failure> {
    let given = pki::given(&read_pem(certificate)?, &Secret::new(read_pem(key)?), time::OffsetDateTime::now_utc());
    let (chain, key) = given.map_err(|why| {
        let note = Note::new(code::TLS_REFUSED).with("certificate", certificate.display()).with("key", key.display());
        Failure::note(exit::USAGE, note.with_note("why", &why))
    })?;
    Ok(vec![Secret::new(chain), key])
}

fn validate(cluster: &Cluster, values: &Values) -> Result<(), Failure> {
    for channel in cluster.notify.iter().flat_map(|notify| &notify.channels) {
        if values.get(&channel.url_name()).is_some_and(|url| !notify::is_url(url)) {
            return Err(Failure::note(exit::USAGE, Note::new("notify-no-url").with("channel", channel.word())));
        }
    }
    if values.get(Bootstrap::DNS_KEY).is_some_and(|key| STANDARD.decode(key.expose()).is_err()) {
        return Err(Failure::note(exit::USAGE, Note::new("bootstrap-dns-secret")));
    }
    Ok(())
}

/// The names of the secrets that the operator supplies. All others are generated.
pub fn names(cluster: &Cluster) -> BTreeSet<String> {
    references(cluster).into_iter().flat_map(|reference| reference.names).collect()
}

/// Reads the secrets whose names start with `prefix`, for commands that do not connect to the hosts.
pub fn read_local(cluster: &Cluster, prefix: &str) -> Result<Values, Failure> {
    let mut values = Values::new();
    for reference in references(cluster).iter().filter(|it| it.names.iter().all(|name| name.starts_with(prefix))) {
        values.extend(reference.read()?);
    }
    validate(cluster, &values)?;
    Ok(values)
}

/// The result of reading every reference on this machine.
pub struct LocalSecrets<'c> {
    values: Values,
    /// An error, or the empty answer to a prompt.
    unresolved: Vec<(Reference<'c>, Result<Values, Failure>)>,
}

impl<'c> LocalSecrets<'c> {
    pub fn read(cluster: &'c Cluster) -> Result<Self, Failure> {
        let mut local = Self { values: Values::new(), unresolved: Vec::new() };
        for reference in references(cluster) {
            match reference.read() {
                Ok(values) if values.values().all(|value| !value.expose().is_empty()) => local.values.extend(values),
                Err(failure) if is_invalid(&failure) => return Err(failure),
                other => local.unresolved.push((reference, other)),
            }
        }
        validate(cluster, &local.values)?;
        Ok(local)
    }

    /// Fills the gaps from the cluster state on these hosts.
    pub async fn complete(self, cluster: &Cluster, fleet: &mut Fleet, texts: &Texts) -> Result<Values, Failure> {
        if self.unresolved.is_empty() {
            return Ok(self.values);
        }
        let state = runner::status::kept(fleet, runner::apply::FACTS_LIMIT).await.0;
        // Only a majority of the control hosts can show that there is no deployed value.
        if state.is_none() && runner::lock::obtainable(cluster, fleet).is_err() {
            return Err(fleet.no_state().into());
        }
        self.complete_from(cluster, state.as_ref(), texts)
    }

    /// Fills the gaps from `state`, and warns about each once per command.
    pub fn complete_from(
        self,
        cluster: &Cluster,
        state: Option<&ClusterState>,
        texts: &Texts,
    ) -> Result<Values, Failure> {
        static WARNED: Mutex<BTreeSet<Note>> = Mutex::new(BTreeSet::new());
        let (values, warnings) = self.resolve(state.filter(|state| state.cluster == cluster.name))?;
        validate(cluster, &values)?;
        let mut warned = WARNED.lock().unwrap_or_else(PoisonError::into_inner);
        warnings.iter().filter(|&note| warned.insert(note.clone())).for_each(|note| render::warning(note, texts));
        Ok(values)
    }

    fn resolve(mut self, state: Option<&ClusterState>) -> Result<(Values, Vec<Note>), Failure> {
        let mut warnings = Vec::new();
        for (reference, local) in self.unresolved {
            let deployed = state.and_then(|state| reference.deployed(state));
            match deployed.and_then(|values| Some((reference.fallback_warning(&local, &values)?, values))) {
                Some((warning, values)) => {
                    warnings.push(warning);
                    self.values.extend(values);
                }
                None => self.values.extend(local?),
            }
        }
        Ok((self.values, warnings))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts: [{ name: node1, address: 10.88.0.11, roles: [control, gateway, database] }]
  endpoints:
    - { name: platform, vip: 10.88.0.100, tls: { certificateFile: /nonexistent/crt, keyFile: /nonexistent/key } }
    - { name: database, vip: 10.88.0.101 }
  database:
    single: {}
    schemas: [{ name: shop, passwordFrom: { file: /nonexistent/shop } }]
    backup:
      to:
        s3:
          endpoint: https://s3.example.com
          bucket: backups
          accessKeyFrom: { env: QUORATE_UNSET_ACCESS }
          secretKeyFrom: { env: QUORATE_UNSET_SECRET }
  notify: { webhook: { urlFrom: { env: QUORATE_UNSET_URL } } }
  services:
    - name: web
      role: control
      run:
        command: [/usr/bin/web]
        secrets: [{ name: token, passwordFrom: { env: QUORATE_UNSET_TOKEN } }]
      health: { http: / }
      publish: [{ port: 8080 }]
";

    /// The state after an apply in which each secret had its name as its value.
    fn applied(file: &str) -> ClusterState {
        let cluster = model::parse(file).unwrap();
        let given = names(&cluster).into_iter().map(|name| (name.clone(), Secret::new(name))).collect();
        let (mut secrets, _) = runner::secrets::generate(&cluster, time::OffsetDateTime::now_utc()).unwrap();
        runner::secrets::complete(&cluster, &mut secrets, &given);
        serde_json::from_value(
            serde_json::json!({ "cluster": "demo", "generation": 1, "file": file, "secrets": secrets }),
        )
        .unwrap()
    }

    fn resolve(state: Option<&ClusterState>) -> Result<(Values, Vec<Note>), Failure> {
        LocalSecrets::read(&model::parse(FILE).unwrap())?.resolve(state)
    }

    #[test]
    fn unavailable_secrets_keep_their_deployed_values() {
        let (values, warnings) = resolve(Some(&applied(FILE))).unwrap();
        assert_eq!(values.iter().filter(|(name, value)| value.expose() == name.as_str()).count(), 7);
        let expected = [
            "database.schemas[shop].passwordFrom",
            "backup.to.s3.accessKeyFrom",
            "backup.to.s3.secretKeyFrom",
            "notify.webhook.urlFrom",
            "services[web].run.secrets[token].passwordFrom",
            "endpoints[platform].tls",
        ];
        assert_eq!(warnings.iter().map(|note| &note.args[FILE_KEY]).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn an_empty_secret_file_is_a_usage_error_before_any_connection() {
        let cluster = model::parse(&FILE.replace("/nonexistent/shop", "/dev/null")).unwrap();
        assert_eq!(LocalSecrets::read(&cluster).err().map(|failure| failure.code), Some(exit::USAGE));
    }

    #[test]
    fn a_new_or_edited_reference_must_be_readable() {
        let generated = applied(&FILE.replace(", passwordFrom: { file: /nonexistent/shop }", ""));
        let moved = applied(&FILE.replace("/nonexistent/shop", "/nonexistent/former"));
        for state in [None, Some(&generated), Some(&moved)] {
            let Err(Failure { code: exit::USAGE, message: Message::Note(note) }) = resolve(state) else {
                panic!("accepted")
            };
            assert_eq!(note.args[FILE_KEY], "database.schemas[shop].passwordFrom");
        }
    }
}
