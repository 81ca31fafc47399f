//! Generates the cluster's secrets, and fills them into resources just before sending. A plan contains no secrets.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use components::{add_server_secrets, authorities};
use model::{Cluster, DatabaseMode, DatabaseTls, SiteCertificate};
use rand::RngExt;
use secret::Secret;
use time::OffsetDateTime;
use wire::backup::Credentials;
use wire::resource::Certificate;
use wire::service::SecretPiece;
use wire::state::{BackupSecrets, ClusterSecrets};
use wire::{FactQuery, Note, Resource, SqlAuth};

use crate::Error;
use crate::credentials::external_ca;

/// 32 letters and digits have 190 bits of entropy.
const PASSWORD_LENGTH: usize = 32;

/// Generates the secrets of a new cluster, and the root CA, whose key stays with the operator.
pub fn generate(cluster: &Cluster, now: OffsetDateTime) -> Result<(ClusterSecrets, pki::Root), Error> {
    let root = pki::new_root(&cluster.name, now)?;
    let intermediate = pki::new_intermediate(&cluster.name, &root, now)?;
    let secrets = ClusterSecrets {
        root_certificate: root.certificate.clone(),
        intermediate_certificate: intermediate.certificate,
        intermediate_key: intermediate.key,
        next_authority: None,
        forgetting: false,
        exposed: std::collections::BTreeSet::new(),
        outside: None,
        passwords: BTreeMap::new(),
        backup: None,
    };
    Ok((secrets, root))
}

/// Adds the missing secrets that the cluster needs. A password that the operator provides replaces the stored one.
pub fn add_missing(cluster: &Cluster, secrets: &mut ClusterSecrets, provided: &BTreeMap<String, Secret>) {
    add_backup_secrets(cluster, secrets, provided);
    let channel_secrets = cluster.notify_secrets();
    let should_keep = |name: &String| {
        !name.starts_with(model::Channel::SECRET_PREFIX) || channel_secrets.iter().any(|(n, _)| n == name)
    };
    secrets.passwords.retain(|name, _| should_keep(name));
    let wanted = channel_secrets.into_iter().filter_map(|(name, _)| provided.get_key_value(&name));
    secrets.passwords.extend(wanted.map(|(name, secret)| (name.clone(), secret.clone())));
    let certificate_secrets: Vec<String> = cluster.site_certificates().flat_map(|site| site.secret_names()).collect();
    secrets
        .passwords
        .retain(|name, _| !name.starts_with(SiteCertificate::SECRET_PREFIX) || certificate_secrets.contains(name));
    let certificates = provided.iter().filter(|(name, _)| name.starts_with(SiteCertificate::SECRET_PREFIX));
    secrets.passwords.extend(certificates.map(|(name, secret)| (name.clone(), secret.clone())));
    let registry_secrets: Vec<_> =
        cluster.image_registries().iter().flat_map(model::ImageRegistry::secret_names).collect();
    secrets
        .passwords
        .retain(|name, _| !name.starts_with(model::ImageRegistry::SECRET_PREFIX) || registry_secrets.contains(name));
    secrets
        .passwords
        .extend(registry_secrets.into_iter().filter_map(|name| provided.get(&name).cloned().map(|it| (name, it))));
    for (name, _) in cluster.service_secrets() {
        let secret = provided.get(&name).or(secrets.passwords.get(&name)).cloned().unwrap_or_else(generate_password);
        secrets.passwords.insert(name, secret);
    }
    if cluster.console.is_none() {
        secrets.passwords.remove(model::Console::PASSWORD_SECRET);
    }
    for name in components::secrets(cluster) {
        let secret = provided.get(name).or(secrets.passwords.get(name)).cloned().unwrap_or_else(generate_password);
        secrets.passwords.insert(name.to_owned(), secret);
    }
    if cluster.external_database_ca_file().is_none() {
        secrets.passwords.remove(DatabaseTls::CA_SECRET);
    } else if let Some(ca) = provided.get(DatabaseTls::CA_SECRET) {
        secrets.passwords.insert(DatabaseTls::CA_SECRET.to_owned(), ca.clone());
    }
    let Some(database) = &cluster.database else { return };
    for (user, _) in database.logins() {
        match (provided.get(user), &database.mode) {
            (Some(password), _) => {
                secrets.passwords.insert(user.to_owned(), password.clone());
            }
            // The password of an external database's account is never generated. It is empty unless provided.
            (None, DatabaseMode::External { .. }) => {
                secrets.passwords.insert(user.to_owned(), Secret::new(String::new()));
            }
            (None, _) => {
                secrets.passwords.entry(user.to_owned()).or_insert_with(generate_password);
            }
        }
    }
}

/// The reasons why clients may reject the operator's certificates. They are only warnings, because the clients' trust
/// stores are unknown.
pub fn certificate_warnings(cluster: &Cluster, provided: &BTreeMap<String, Secret>) -> Vec<Note> {
    let mut warnings = Vec::new();
    for site in cluster.site_certificates() {
        let Some(chain) = provided.get(&site.secret_names()[0]).map(Secret::expose) else { continue };
        warnings.extend(match site.endpoint {
            Some(endpoint) => uncovered_names_warning(cluster, endpoint, chain),
            None => uncovered_console_warning(cluster, chain),
        });
        for problem in pki::client_problems(chain, OffsetDateTime::now_utc()) {
            let warning = Note::new("plan-tls-clients")
                .with("certificate", site.certificate.display())
                .with_note("why", &problem);
            if !warnings.contains(&warning) {
                warnings.push(warning);
            }
        }
    }
    warnings
}

/// Warns of endpoint names that the certificate does not cover. Not an error: some may be used only by the hosts.
fn uncovered_names_warning(cluster: &Cluster, endpoint: &model::Endpoint, chain: &str) -> Option<Note> {
    let routed =
        cluster.routes().filter(|(_, route)| route.endpoint == endpoint.name).flat_map(|(_, route)| &route.hosts);
    let names: BTreeSet<&str> = endpoint.names.iter().chain(routed).map(String::as_str).collect();
    let missing: Vec<_> = names.into_iter().filter(|name| !pki::is_valid_for_name(chain, name)).collect();
    (!missing.is_empty())
        .then(|| Note::new("plan-tls-names").with("endpoint", &endpoint.name).with("names", missing.join(", ")))
}

/// The certificate must cover only one name of the console's endpoint, because the others may belong to applications.
fn uncovered_console_warning(cluster: &Cluster, chain: &str) -> Option<Note> {
    let endpoint = cluster.endpoint(cluster.console.as_ref()?.endpoint.as_ref()?)?;
    let names = &endpoint.names;
    (!names.is_empty() && !names.iter().any(|name| pki::is_valid_for_name(chain, name)))
        .then(|| Note::new("console-tls-names").with("endpoint", &endpoint.name).with("names", names.join(", ")))
}

/// The names under which [`add_missing`] receives the S3 keys. They cannot collide with account names.
pub const S3_ACCESS_KEY_NAME: &str = "backup/access-key";
pub const S3_SECRET_KEY_NAME: &str = "backup/secret-key";

/// The value that [`add_missing`] stored for a secret that the operator provided under this name.
pub fn deployed_secret<'s>(secrets: &'s ClusterSecrets, name: &str) -> Option<&'s Secret> {
    match name {
        S3_ACCESS_KEY_NAME => secrets.backup.as_ref()?.access_key.as_ref(),
        S3_SECRET_KEY_NAME => secrets.backup.as_ref()?.secret_key.as_ref(),
        _ => secrets.passwords.get(name),
    }
}

/// The backup key is generated once. It stays when backups are disabled, because old backups may still exist.
fn add_backup_secrets(cluster: &Cluster, secrets: &mut ClusterSecrets, provided: &BTreeMap<String, Secret>) {
    if cluster.backup_destination().is_none() {
        return;
    }
    let new = || BackupSecrets {
        identity: backup::encryption::new_identity(),
        cluster: None,
        inherited: false,
        access_key: None,
        secret_key: None,
    };
    let backup = secrets.backup.get_or_insert_with(new);
    backup.cluster.get_or_insert_with(|| backup::cluster_id(&secrets.intermediate_certificate));
    backup.access_key = provided.get(S3_ACCESS_KEY_NAME).cloned().or(backup.access_key.take());
    backup.secret_key = provided.get(S3_SECRET_KEY_NAME).cloned().or(backup.secret_key.take());
}

/// The credentials of a backup host: everything except the decryption key.
fn backup_credentials(secrets: &ClusterSecrets) -> Option<Credentials> {
    let backup = secrets.backup.as_ref()?;
    Some(Credentials {
        recipient: backup::encryption::recipient(&backup.identity).ok()?,
        seal: backup::encryption::derive_mac_key(&backup.identity).ok()?,
        cluster: backup.cluster.clone(),
        inherited: backup.inherited,
        access_key: backup.access_key.clone(),
        secret_key: backup.secret_key.clone(),
    })
}

fn generate_password() -> Secret {
    let mut rng = rand::rng();
    Secret::new((0..PASSWORD_LENGTH).map(|_| char::from(rng.sample(rand::distr::Alphanumeric))).collect())
}

/// UUIDs that all hosts share while one plan is executed. They are random, so that a cluster that is recreated under an
/// old name is not mistaken for the old one.
#[derive(Default)]
pub struct UuidCache(Mutex<BTreeMap<String, String>>);

impl UuidCache {
    fn get_or_generate(&self, name: &str) -> String {
        let mut known = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        known.entry(name.to_owned()).or_insert_with(uuid).clone()
    }
}

/// A random UUID (version 4, RFC 9562).
fn uuid() -> String {
    let mut bytes: [u8; 16] = rand::rng().random();
    bytes[6] = bytes[6] & 0x0f | 0x40;
    bytes[8] = bytes[8] & 0x3f | 0x80;
    let hex: Vec<String> = bytes.iter().map(|b| format!("{b:02x}")).collect();
    [&hex[..4], &hex[4..6], &hex[6..8], &hex[8..10], &hex[10..]].map(<[String]>::concat).join("-")
}

/// Fills in the secrets that a host needs to compare a resource: trusted roots and account passwords.
pub fn fill(resource: &Resource, secrets: &ClusterSecrets) -> Resource {
    let mut filled = resource.clone();
    match &mut filled {
        Resource::Certificate(Certificate { authority: Some(stem), root, .. }) => {
            *root = authorities::certificate(secrets, stem).unwrap_or_default();
        }
        Resource::Certificate(Certificate { trusts_servers: true, root, .. }) => *root = external_ca::roots(secrets),
        Resource::Certificate(certificate) => {
            let external = external_ca::issuer(secrets).filter(|_| certificate.serves_only);
            certificate.root.clone_from(external.map_or(&secrets.root_certificate, |external| &external.accepted));
        }
        Resource::BackupCredentials { credentials: filled, .. } => *filled = backup_credentials(secrets),
        Resource::SecretFile { pieces, value, .. } if !pieces.is_empty() => {
            let text = |piece: &SecretPiece| match piece {
                SecretPiece::Text(text) => Some(text.clone()),
                SecretPiece::Secret(name, escape) => Some(escape.apply(secrets.passwords.get(name)?.expose())),
            };
            *value = pieces.iter().map(text).collect::<Option<String>>().map(Secret::new);
        }
        Resource::SqlAccount { auth: SqlAuth::Password { name, value }, .. }
        | Resource::SqlLogin { user: name, password: value, .. }
        | Resource::SecretFile { secret: name, value, .. } => {
            *value = secrets.passwords.get(name).cloned();
        }
        Resource::Command { secret: Some(name), value, .. } => *value = secrets.passwords.get(name).cloned(),
        Resource::ExternalSchema { server, .. } => add_server_secrets(server, &secrets.passwords),
        _ => {}
    }
    filled
}

/// Fills in the database account's password.
pub fn fill_query(mut query: FactQuery, passwords: &BTreeMap<String, Secret>) -> FactQuery {
    if let FactQuery::External { server, .. } = &mut query {
        add_server_secrets(server, passwords);
    }
    query
}

/// Like [`fill`], and also issues a new certificate, which a host needs to apply the resource.
pub fn fill_and_issue(
    resource: &Resource,
    secrets: &ClusterSecrets,
    uuids: &UuidCache,
    now: OffsetDateTime,
) -> Result<Resource, Note> {
    let mut filled = fill(resource, secrets);
    filled.assign_uuids(|name| uuids.get_or_generate(name));
    authorities::all().try_for_each(|engine| (engine.issue)(&mut filled, secrets, now))?;
    if let Resource::Certificate(certificate @ Certificate { authority: None, .. }) = &mut filled {
        let (chain, key) = match external_ca::issuer(secrets).filter(|_| certificate.serves_only) {
            Some(external) => (&external.intermediate.certificate, &external.intermediate.key),
            None => (&secrets.intermediate_certificate, &secrets.intermediate_key),
        };
        let intermediate = pki::Intermediate { certificate: chain.clone(), key: key.clone() };
        let issue = if certificate.serves_only { pki::issue_server } else { pki::issue };
        let issued = issue(&intermediate, &certificate.common_name, &certificate.subjects, now);
        let issued = issued.map_err(|e| Note::new("certificate-not-issued").with("error", e))?;
        certificate.issued = Some(issued);
    }
    Ok(filled)
}
