//! Reads the secrets that the cluster file refers to. A secret that is unavailable on this machine keeps its deployed
//! value, so that a cluster can be recovered with only its file and an SSH key.

mod kubernetes;
mod show;
mod source;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::PoisonError;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use model::{BackupDestination, Bootstrap, Channel, Cluster, DatabaseMode, DatabaseTls, SecretSource};
use runner::Fleet;
pub use runner::credentials::secrets::certificate_warnings;
use runner::credentials::secrets::{S3_ACCESS_KEY_NAME, S3_SECRET_KEY_NAME, deployed_secret};
use secret::Secret;
use wire::note::FILE_KEY;
use wire::{ClusterState, Note, code};

pub use self::kubernetes::{FileProblems, check_kubernetes_files};
pub use self::show::show;
pub use self::source::ssh_targets;
pub(crate) use self::source::{read_secret, ssh_target};
use crate::failure::Failure;
use crate::files;
use crate::frontend::SecretOrigin;
use crate::session::Session;

type SecretValues = BTreeMap<String, Secret>;

const CA_UNREADABLE: &str = "ca-file-unreadable";
const REGISTRY_CA_INVALID: &str = "kubernetes-registry-ca";
const DATABASE_CA_INVALID: &str = "database-ca-invalid";

/// A key of the cluster file that refers to secrets.
#[derive(PartialEq)]
struct Reference<'c> {
    cluster: &'c str,
    /// The key's path, such as `notify.webhook.urlFrom`.
    key: String,
    /// The names of its values in the cluster state.
    names: Vec<String>,
    source: Source<'c>,
}

#[derive(PartialEq)]
enum Source<'c> {
    Secret(&'c SecretSource),
    Tls { certificate: &'c Path, key: &'c Path },
    Ca(&'c Path),
    DatabaseCa(&'c Path),
}

fn references(cluster: &Cluster) -> Vec<Reference<'_>> {
    let mut all = Vec::new();
    let mut add = |key: String, name: &str, source| {
        all.push(Reference {
            cluster: &cluster.name,
            key,
            names: vec![name.to_owned()],
            source: Source::Secret(source),
        });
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
    if let Some(BackupDestination::S3 { access_key_from, secret_key_from, .. }) = cluster.backup_destination() {
        add("backup.to.s3.accessKeyFrom".to_owned(), S3_ACCESS_KEY_NAME, access_key_from);
        add("backup.to.s3.secretKeyFrom".to_owned(), S3_SECRET_KEY_NAME, secret_key_from);
    }
    for channel in cluster.notify.iter().flat_map(|notify| &notify.channels) {
        for (name, source) in channel.secrets() {
            let field = match channel {
                Channel::Email(_) => "passwordFrom",
                Channel::Hook { .. } if name == channel.url_secret_name() => "urlFrom",
                Channel::Hook { .. } => "secretFrom",
            };
            add(format!("notify.{}.{field}", channel.name()), &name, source);
        }
    }
    for service in &cluster.services {
        let secrets = service.run.iter().flat_map(|run| &run.secrets);
        for (name, source) in secrets.filter_map(|(name, source)| Some((name, source.as_ref()?))) {
            add(
                format!("services[{}].run.secrets[{name}].passwordFrom", service.name),
                &service.secret_name(name),
                source,
            );
        }
        if let Some(account) = &service.account {
            let key = format!("services[{}].account.passwordFrom", service.name);
            add(key, &service.secret_name(model::ACCOUNT_SECRET), &account.password);
        }
    }
    if let Some(server) = cluster.bootstrap.as_ref().and_then(Bootstrap::dns_server) {
        add("bootstrap.dns.server.secretFrom".to_owned(), Bootstrap::DNS_KEY_SECRET, &server.secret);
    }
    for registry in cluster.image_registries() {
        if let Some(account) = &registry.account {
            let key = format!("platform.registries[{}].account.passwordFrom", registry.address);
            add(key, &registry.password_secret(), &account.password);
        }
    }
    all.extend(cluster.external_database_ca_file().map(|path| Reference {
        cluster: &cluster.name,
        key: "database.external.caFile".to_owned(),
        names: vec![DatabaseTls::CA_SECRET.to_owned()],
        source: Source::DatabaseCa(path),
    }));
    all.extend(cluster.image_registries().iter().filter_map(|registry| {
        let (key, source) =
            (format!("platform.registries[{}].caFile", registry.address), Source::Ca(registry.ca_file.as_ref()?));
        Some(Reference { cluster: &cluster.name, key, names: vec![registry.ca_secret()], source })
    }));
    all.extend(cluster.site_certificates().map(|site| {
        let source = Source::Tls { certificate: site.certificate, key: site.key };
        Reference { cluster: &cluster.name, key: site.cluster_file_key(), names: site.secret_names().into(), source }
    }));
    all
}

impl Reference<'_> {
    fn origin(&self) -> SecretOrigin<'_> {
        SecretOrigin { cluster: self.cluster, key: &self.key, repetition: 0 }
    }

    fn read(&self, session: &Session) -> Result<SecretValues, Failure> {
        let values = match self.source {
            Source::Secret(source) => self.read_once(session, source).map(|value| vec![value]).map_err(Failure::from),
            Source::Tls { certificate, key } => read_tls(session, certificate, key),
            Source::Ca(path) => read_ca(session, path, REGISTRY_CA_INVALID).map(|pem| vec![Secret::new(pem)]),
            Source::DatabaseCa(path) => read_database_ca(session, path).map(|pem| vec![Secret::new(pem)]),
        };
        let values = values.map_err(|failure| match failure.note() {
            Some(note) => Failure::new(failure.kind, note.clone().with(FILE_KEY, &self.key)),
            None => failure,
        })?;
        Ok(self.names.iter().cloned().zip(values).collect())
    }

    /// Caches the value, so that all steps of a command use the one that was checked, and a prompt appears only once.
    fn read_once(&self, session: &Session, source: &SecretSource) -> Result<Secret, Note> {
        let (mut cache, id) =
            (session.secrets.lock().unwrap_or_else(PoisonError::into_inner), (self.key.clone(), source.clone()));
        if let Some((_, value)) = cache.iter().find(|(known, _)| *known == id) {
            return value.clone();
        }
        let value = read_secret(session, source, self.origin());
        cache.push((id, value.clone()));
        value
    }

    /// The deployed values. `None` if the reference is new or was edited, because the operator then wants a different
    /// value.
    fn deployed_values(&self, state: &ClusterState) -> Option<SecretValues> {
        let applied = model::parse(&state.file).ok()?;
        references(&applied).iter().find(|other| other.names == self.names && other.source == self.source)?;
        self.names.iter().map(|name| Some((name.clone(), deployed_secret(&state.secrets, name)?.clone()))).collect()
    }

    /// The warning that the deployed values replace `local`. `None` if `local` is invalid rather than unavailable.
    fn fallback_warning(
        &self,
        session: &Session,
        local: &Result<SecretValues, Failure>,
        deployed: &SecretValues,
    ) -> Option<Note> {
        let error = local.as_ref().err().and_then(Failure::note);
        let kept = |kind: &str, source: &str| Note::new("secret-kept").with("kind", kind).with("source", source);
        let note = match (&self.source, error) {
            (Source::Secret(SecretSource::Env(name)), _) => kept("env", name),
            (Source::Secret(SecretSource::Prompt(question)), _) => kept("prompt", question),
            (_, Some(note)) if is_unreadable(note) => kept("file", note.args.get("path")?),
            // A certificate that has expired since it was deployed must not block the repair of something else.
            (Source::Tls { certificate, .. }, Some(note)) => {
                let why = note.inner("why").filter(|why| why.code == code::TLS_NOT_VALID)?;
                let (local, chain) = (read_pem(session, certificate).ok()?, deployed.get(self.names.first()?)?);
                let unchanged = chain.expose().lines().all(|line| local.contains(line));
                unchanged.then(|| Note::new("secret-kept-expired").with_note("why", &why))?
            }
            _ => return None,
        };
        Some(note.with(FILE_KEY, &self.key))
    }
}

/// Whether a file is unavailable on this machine, so that its deployed value may replace it.
fn is_unreadable(note: &Note) -> bool {
    [code::SECRET_FILE_UNREADABLE, code::TLS_UNREADABLE, CA_UNREADABLE].contains(&note.code.as_str())
}

/// Whether a file is readable but invalid. No deployed value replaces it, so it is reported without connecting to the
/// hosts.
fn is_invalid(failure: &Failure) -> bool {
    let Some(note) = failure.note() else { return false };
    match note.code.as_str() {
        code::SECRET_FILE_EMPTY | code::SECRET_FILE_ENCODING | REGISTRY_CA_INVALID | DATABASE_CA_INVALID => true,
        code::TLS_REFUSED => note.inner("why").is_some_and(|why| why.code != code::TLS_NOT_VALID),
        _ => false,
    }
}

fn read_pem(session: &Session, path: &Path) -> Result<String, Failure> {
    files::read_pem(&runner::connection::targets::expand_home(path, &session.settings.home), "tls-unreadable")
}

fn read_tls(session: &Session, certificate: &Path, key: &Path) -> Result<Vec<Secret>, Failure> {
    let given = pki::parse_supplied(
        &read_pem(session, certificate)?,
        &Secret::new(read_pem(session, key)?),
        time::OffsetDateTime::now_utc(),
    );
    let (chain, key) = given.map_err(|why| {
        let note = Note::new(code::TLS_REFUSED).with("certificate", certificate.display()).with("key", key.display());
        Failure::input(note.with_note("why", &why))
    })?;
    Ok(vec![Secret::new(chain), key])
}

/// The CA of an external database or of an import's source.
pub(crate) fn read_database_ca(session: &Session, path: &Path) -> Result<String, Failure> {
    // A DER file is not text, and has the same remedy as other files without PEM certificates.
    read_ca(session, path, DATABASE_CA_INVALID).map_err(|failure| match failure.note() {
        Some(note) if is_unreadable(note) => failure,
        _ => Failure::input(Note::new(DATABASE_CA_INVALID).with("path", path.display())),
    })
}

/// Returns only the certificates: the file may also contain a key, and the copy on the hosts is world-readable.
fn read_ca(session: &Session, path: &Path, invalid: &str) -> Result<String, Failure> {
    let text = files::read_pem(&runner::connection::targets::expand_home(path, &session.settings.home), CA_UNREADABLE)?;
    let blocks =
        text.split("-----BEGIN ").filter_map(|block| block.split_inclusive("-----END CERTIFICATE-----").next());
    let blocks = blocks.filter(|block| block.starts_with("CERTIFICATE-----"));
    let certificates: Vec<_> = blocks.map(|block| format!("-----BEGIN {block}\n")).collect();
    if certificates.is_empty() || certificates.iter().any(|pem| pki::valid_until(pem).is_none()) {
        return Err(Failure::input(Note::new(invalid).with("path", path.display())));
    }
    Ok(certificates.concat())
}

fn validate(cluster: &Cluster, values: &SecretValues) -> Result<(), Failure> {
    for channel in cluster.notify.iter().flat_map(|notify| &notify.channels) {
        if values.get(&channel.url_secret_name()).is_some_and(|url| !notify::is_url(url)) {
            return Err(Failure::input(Note::new("notify-no-url").with("channel", channel.name())));
        }
    }
    if values.get(Bootstrap::DNS_KEY_SECRET).is_some_and(|key| STANDARD.decode(key.expose()).is_err()) {
        return Err(Failure::input(Note::new("bootstrap-dns-secret")));
    }
    Ok(())
}

/// The names of the secrets that the operator supplies. All others are generated.
pub fn supplied_names(cluster: &Cluster) -> BTreeSet<String> {
    references(cluster).into_iter().flat_map(|reference| reference.names).collect()
}

/// Reads the secrets whose names start with `prefix`, for commands that do not connect to the hosts.
pub fn read_local(session: &Session, cluster: &Cluster, prefix: &str) -> Result<SecretValues, Failure> {
    let mut values = SecretValues::new();
    for reference in references(cluster).iter().filter(|it| it.names.iter().all(|name| name.starts_with(prefix))) {
        values.extend(reference.read(session)?);
    }
    validate(cluster, &values)?;
    Ok(values)
}

/// The referenced values that this machine can read without a prompt.
pub(crate) fn readable_values(session: &Session, cluster: &Cluster) -> Vec<Secret> {
    let unattended = |reference: &Reference<'_>| !matches!(reference.source, Source::Secret(SecretSource::Prompt(_)));
    let values = references(cluster).into_iter().filter(unattended).filter_map(|it| it.read(session).ok());
    values.flat_map(SecretValues::into_values).collect()
}

/// The passwords of accounts and services that are readable locally and differ from the `deployed` ones.
pub fn changed_passwords(session: &Session, cluster: &Cluster, deployed: &SecretValues) -> Vec<String> {
    let logins = cluster.database.iter().flat_map(|d| d.logins()).map(|(user, source)| (user.to_owned(), source));
    let references = references(cluster);
    let changed = |(name, source): (String, Option<_>)| {
        let source = source?;
        let reference = references.iter().find(|it| it.names.contains(&name) && it.source == Source::Secret(source))?;
        let given = read_secret(session, source, reference.origin()).ok()?;
        (*deployed.get(&name)? != given).then_some(name)
    };
    logins.chain(cluster.service_secrets()).filter_map(changed).collect()
}

/// The result of reading every reference on this machine.
pub struct LocalSecrets<'c> {
    session: &'c Session,
    cluster: &'c Cluster,
    values: SecretValues,
    /// References that yielded an error, or an empty answer to a prompt.
    unresolved: Vec<(Reference<'c>, Result<SecretValues, Failure>)>,
}

impl<'c> LocalSecrets<'c> {
    pub fn read(session: &'c Session, cluster: &'c Cluster) -> Result<Self, Failure> {
        let mut local = Self { session, cluster, values: SecretValues::new(), unresolved: Vec::new() };
        for reference in references(cluster) {
            match reference.read(session) {
                Ok(values) if values.values().all(|value| !value.expose().is_empty()) => local.values.extend(values),
                Err(failure) if is_invalid(&failure) => return Err(failure),
                other => local.unresolved.push((reference, other)),
            }
        }
        validate(cluster, &local.values)?;
        Ok(local)
    }

    /// Takes the unresolved values from the cluster state on these hosts.
    pub async fn complete(self, fleet: &mut Fleet) -> Result<SecretValues, Failure> {
        if self.unresolved.is_empty() {
            return Ok(self.values);
        }
        let state = runner::observe::health::stored_state_and_progress(fleet, runner::FACTS_TIMEOUT).await.0;
        // Only a majority of the control hosts can show that there is no deployed value.
        if state.is_none() && runner::state::lock::require_reachable_majority(self.cluster, fleet).is_err() {
            return Err(fleet.missing_state_error().into());
        }
        self.complete_from(state.as_ref())
    }

    /// Takes the unresolved values from `state`, and warns about each once per command.
    fn complete_from(self, state: Option<&ClusterState>) -> Result<SecretValues, Failure> {
        let (session, cluster) = (self.session, self.cluster);
        let (values, warnings) = self.resolve(state.filter(|state| state.cluster == cluster.name))?;
        validate(cluster, &values)?;
        warnings.into_iter().for_each(|note| session.warn_once(note));
        Ok(values)
    }

    fn resolve(mut self, state: Option<&ClusterState>) -> Result<(SecretValues, Vec<Note>), Failure> {
        let mut warnings = Vec::new();
        for (reference, local) in self.unresolved {
            let deployed = state.and_then(|state| reference.deployed_values(state));
            match deployed.and_then(|values| Some((reference.fallback_warning(self.session, &local, &values)?, values)))
            {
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
    use crate::session::tests::unattended;
    use crate::{Kind, Reason};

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
  console: { tls: { certificateFile: /nonexistent/console.crt, keyFile: /nonexistent/console.key } }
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
    fn applied_state(file: &str) -> ClusterState {
        let cluster = model::parse(file).unwrap();
        let given = supplied_names(&cluster).into_iter().map(|name| (name.clone(), Secret::new(name))).collect();
        let (mut secrets, _) =
            runner::credentials::secrets::generate(&cluster, time::OffsetDateTime::now_utc()).unwrap();
        runner::credentials::secrets::add_missing(&cluster, &mut secrets, &given);
        serde_json::from_value(
            serde_json::json!({ "cluster": "demo", "generation": 1, "file": file, "secrets": secrets }),
        )
        .unwrap()
    }

    fn resolve(state: Option<&ClusterState>) -> Result<(SecretValues, Vec<Note>), Failure> {
        LocalSecrets::read(&unattended(), &model::parse(FILE).unwrap())?.resolve(state)
    }

    #[test]
    fn unavailable_secrets_keep_their_deployed_values() {
        let (values, warnings) = resolve(Some(&applied_state(FILE))).unwrap();
        assert_eq!(values.iter().filter(|(name, value)| value.expose() == name.as_str()).count(), 9);
        let expected = [
            "database.schemas[shop].passwordFrom",
            "backup.to.s3.accessKeyFrom",
            "backup.to.s3.secretKeyFrom",
            "notify.webhook.urlFrom",
            "services[web].run.secrets[token].passwordFrom",
            "endpoints[platform].tls",
            "console.tls",
        ];
        assert_eq!(warnings.iter().map(|note| &note.args[FILE_KEY]).collect::<Vec<_>>(), expected);
    }

    #[test]
    fn an_empty_secret_file_is_a_usage_error_before_any_connection() {
        let cluster = model::parse(&FILE.replace("/nonexistent/shop", "/dev/null")).unwrap();
        assert_eq!(LocalSecrets::read(&unattended(), &cluster).err().map(|failure| failure.kind), Some(Kind::Input));
    }

    #[test]
    fn a_new_or_edited_secret_reference_has_no_deployed_fallback() {
        let generated = applied_state(&FILE.replace(", passwordFrom: { file: /nonexistent/shop }", ""));
        let moved = applied_state(&FILE.replace("/nonexistent/shop", "/nonexistent/former"));
        for state in [None, Some(&generated), Some(&moved)] {
            let Err(Failure { kind: Kind::Input, reason: Reason::Note(note), .. }) = resolve(state) else {
                panic!("accepted")
            };
            assert_eq!(note.args[FILE_KEY], "database.schemas[shop].passwordFrom");
        }
    }
}
