//! Decides which data belongs to the platform's backup set: an etcd snapshot with matching database and file backups.

use std::collections::{BTreeMap, BTreeSet};

use components::release::MONITOR_SECRET;
use model::{Cluster, Database, DatabaseMode, PlatformKind};
use secret::Secret;
use wire::Note;
use wire::backup::{SchemaUsers, SetDatabase};

const RAINBOND_SCHEMAS: [&str; 2] = ["console", "region"];

/// The contents of a backup set in addition to the etcd snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct BackupScope {
    pub database: bool,
    pub files: bool,
}

impl BackupScope {
    /// The parts that the platform uses. Fails if one of them cannot be backed up.
    pub fn of(cluster: &Cluster) -> Result<Self, Note> {
        let database = platform_database(cluster);
        let files = cluster.kubernetes.as_ref().is_some_and(|kubernetes| kubernetes.storage_class.is_some());
        if database.is_some_and(|database| matches!(database.mode, DatabaseMode::External { .. })) {
            return Err(Note::new("platform-set-no-external"));
        }
        if cluster.etcd_members().is_empty() {
            return Err(Note::new("etcd-theirs"));
        }
        let key = if database.is_some_and(|database| database.backup.is_none()) {
            "database.backup"
        } else if cluster.backup_destination().is_none() {
            "platform.backup"
        } else if components::backup_control_plane_nodes(cluster).is_empty() {
            return Err(Note::new("platform-set-no-control-host"));
        } else if files && cluster.files_backup_hosts().is_empty() {
            "storage.backup"
        } else {
            return Ok(Self { database: database.is_some(), files });
        };
        Err(Note::new("platform-set-no-key").with("key", key))
    }

    pub fn note(self) -> Note {
        let parts = match (self.database, self.files) {
            (true, true) => "all",
            (true, false) => "database",
            (false, true) => "files",
            (false, false) => "etcd",
        };
        Note::new("platform-set-parts").with("parts", parts)
    }
}

/// The cluster's database, if the platform uses it.
fn platform_database(cluster: &Cluster) -> Option<&Database> {
    let is_used = cluster.platform?.uses_database();
    cluster.database.as_ref().filter(|_| is_used)
}

/// Quorate's own schemas and accounts, including the staging schemas of restores and imports.
fn is_internal(name: &str) -> bool {
    let is_own =
        name.strip_prefix(model::OWN_SCHEMA).is_some_and(|rest| rest.is_empty() || rest.starts_with(['_', '-']));
    is_own || model::SYSTEM_SCHEMAS.contains(&name) || name == "root"
}

/// Cloudpods' operator creates a schema for each service, so all undeclared schemas count as Cloudpods'.
fn owns_schema(cluster: &Cluster, name: &str) -> bool {
    let Some((database, platform)) = platform_database(cluster).zip(cluster.platform) else { return false };
    match platform.kind {
        PlatformKind::Rainbond => RAINBOND_SCHEMAS.contains(&name),
        _ => !is_internal(name) && database.schemas.iter().all(|schema| schema.name != name),
    }
}

/// `apply` manages the accounts of the cluster file, so a restore does not change them.
fn owns_account(cluster: &Cluster, user: &str) -> bool {
    let is_cloudpods = cluster.platform.is_some_and(|platform| platform.kind == PlatformKind::Cloudpods);
    let is_declared = cluster.database.iter().flat_map(Database::logins).any(|(declared, _)| declared == user);
    is_cloudpods && !is_declared && !is_internal(user)
}

/// The platform's part of a backup that has these schemas.
pub(super) fn platform_part_of_backup(cluster: &Cluster, backup: String, mut schemas: SchemaUsers) -> SetDatabase {
    schemas.retain(|name, _| owns_schema(cluster, name));
    let accounts: BTreeSet<_> =
        schemas.values().flatten().filter(|user| owns_account(cluster, user)).cloned().collect();
    SetDatabase { backup, schemas: schemas.into_keys().collect(), accounts: accounts.into_iter().collect() }
}

/// Omits the schemas and accounts that the cluster file has declared for other applications since the set was taken.
pub(super) fn still_owned(cluster: &Cluster, mut saved: SetDatabase) -> SetDatabase {
    saved.schemas.retain(|name| owns_schema(cluster, name));
    saved.accounts.retain(|user| owns_account(cluster, user));
    saved
}

/// The live schemas that a restore does not change.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct UntouchedSchemas {
    /// Schemas of other applications.
    pub others: Vec<String>,
    /// Platform schemas that the set lacks. A newer version of the platform may have created them.
    pub added: Vec<String>,
    pub added_accounts: Vec<String>,
}

pub(super) fn untouched_schemas(cluster: &Cluster, saved: &SetDatabase, mut live: SchemaUsers) -> UntouchedSchemas {
    live.retain(|name, _| !is_internal(name) && !saved.schemas.contains(name));
    let others = live.keys().filter(|name| !owns_schema(cluster, name)).cloned().collect();
    let SetDatabase { schemas: added, mut accounts, .. } = platform_part_of_backup(cluster, String::new(), live);
    accounts.retain(|user| !saved.accounts.contains(user));
    UntouchedSchemas { others, added, added_accounts: accounts }
}

/// A digest of the cluster's passwords that the platform stores, for [`wire::backup::BackupSet::credentials`].
pub(super) fn credentials_digest(cluster: &Cluster, passwords: &BTreeMap<String, Secret>) -> Option<String> {
    let users = platform_database(cluster).into_iter().flat_map(|database| {
        let owners = database.schemas.iter().filter(|schema| owns_schema(cluster, &schema.name));
        owners.map(|schema| &schema.user).chain(database.accounts.iter().map(|account| &account.user))
    });
    let database_passwords = users.collect::<BTreeSet<_>>().into_iter().filter_map(|user| passwords.get(user));
    let all: Vec<_> =
        [passwords.get(MONITOR_SECRET)?].into_iter().chain(database_passwords).map(Secret::expose).collect();
    Some(helm::archive::sha256(all.join("\0").as_bytes()))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// The Cloudpods example, with the schema `shop` of another application.
    fn cloudpods(edit: impl FnOnce(&mut Value)) -> Cluster {
        let mut file: Value = model::read(include_str!("../../../../examples/cloudpods-kubernetes.yaml")).unwrap();
        file["spec"]["database"] = json!({ "replication": {}, "schemas": [{ "name": "shop", "user": "shop" }] });
        edit(&mut file["spec"]);
        model::parse(&file.to_string()).unwrap()
    }

    fn with_kind(mut cluster: Cluster, kind: PlatformKind) -> Cluster {
        cluster.platform = Some(model::Platform { kind, version: Some((2, 15)), patch: Some(0) });
        cluster
    }

    fn schemas(all: &[(&str, &str)]) -> SchemaUsers {
        all.iter().map(|(name, users)| ((*name).to_owned(), users.split(' ').map(str::to_owned).collect())).collect()
    }

    #[test]
    fn a_backup_set_requires_backups_of_every_part_that_the_platform_uses() {
        let without_backup = cloudpods(|_| ());
        let with_backup =
            cloudpods(|spec| spec["database"]["backup"] = json!({ "to": { "directory": { "path": "/mnt/b" } } }));
        let (mut with_class, mut external) = (with_backup.clone(), with_backup.clone());
        with_class.kubernetes.as_mut().unwrap().storage_class = Some("shared".to_owned());
        let (host, user, tls) = ("db".to_owned(), "app".to_owned(), Default::default());
        external.database.as_mut().unwrap().mode =
            DatabaseMode::External { host, port: 3306, user, password_from: None, tls };
        for (cluster, expected) in [
            (with_kind(with_backup.clone(), PlatformKind::Rancher), "platform-set-parts parts=etcd"),
            (with_backup, "platform-set-parts parts=database"),
            (with_kind(without_backup.clone(), PlatformKind::Rancher), "platform-set-no-key key=platform.backup"),
            (without_backup, "platform-set-no-key key=database.backup"),
            (with_class, "platform-set-no-key key=storage.backup"),
            (external, "platform-set-no-external"),
        ] {
            assert_eq!(BackupScope::of(&cluster).map_or_else(|error| error, BackupScope::note).to_string(), expected);
        }
    }

    #[test]
    fn only_the_schemas_and_accounts_of_the_platform_are_restored() {
        let cluster = cloudpods(|_| ());
        let live =
            [("keystone", "keystone shop root"), ("region", "region"), ("shop", "shop"), ("quorate_loading_1", "x")];
        let saved = platform_part_of_backup(&cluster, "b".to_owned(), schemas(&live));
        assert_eq!([&saved.schemas, &saved.accounts], [&["keystone", "region"]; 2]);
        let rainbond_set = platform_part_of_backup(
            &with_kind(cluster.clone(), PlatformKind::Rainbond),
            "b".to_owned(),
            schemas(&live),
        );
        assert_eq!((rainbond_set.schemas, rainbond_set.accounts.len()), (vec!["region".to_owned()], 0));

        let later = schemas(&[&live[..], &[("llm", "llm keystone")]].concat());
        let UntouchedSchemas { others, added, added_accounts } = untouched_schemas(&cluster, &saved, later);
        assert_eq!([others, added, added_accounts], [["shop"], ["llm"], ["llm"]]);

        let declared = cloudpods(|spec| spec["database"]["schemas"] = json!([{ "name": "region", "user": "region" }]));
        let owned = still_owned(&declared, saved);
        assert_eq!([owned.schemas, owned.accounts], [["keystone"]; 2]);
    }

    #[test]
    fn the_digest_covers_only_passwords_that_the_platform_stores() {
        let cluster = cloudpods(|_| ());
        let digest = |passwords: &[(&str, &str)]| {
            credentials_digest(
                &cluster,
                &passwords.iter().map(|(name, it)| ((*name).to_owned(), Secret::new((*it).to_owned()))).collect(),
            )
        };
        let original = digest(&[(MONITOR_SECRET, "a"), ("shop", "b")]);
        assert_eq!(digest(&[(MONITOR_SECRET, "a"), ("shop", "rotated")]), original);
        assert_ne!(digest(&[(MONITOR_SECRET, "rotated"), ("shop", "b")]), original);
        assert_eq!(digest(&[("shop", "b")]), None, "it could be guessed");
    }
}
