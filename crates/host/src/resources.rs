//! Observing, comparing and changing each kind of resource.
//!
//! Every change goes through [`apply`], which records the pending restarts, records the previous state, makes the
//! change, and then clears the pending restarts of stopped units. A crash may leave a needless restart pending, but
//! never loses one.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use host_database::galera;
use host_database::mariadb::{external, settings, sql};
use host_database::replication::managed_unit;
use host_storage::glusterfs;
use host_system::probes::unit::query_and_cache;
use host_system::resources::{
    account, backup_credentials, block, certificate, command, container_image, file, kernel, package, program, selinux,
    unit, upload,
};
use host_system::store::{OriginalState, Store, hex};
use host_system::validate::Candidate;
use host_system::{Error, firewall, image, systemd};
use secret::Secret;
use sha2::{Digest, Sha256};
use wire::{Comparison, Difference, Resource};

use crate::{uninstall, units};

/// Compares a resource with its actual state on the host.
pub fn observe(resource: &Resource, store: &Store) -> Difference {
    let difference = match resource {
        Resource::Package { name, image: None, newest, .. } => package::observe(store, name, *newest),
        Resource::Package { name, image: Some(digest), .. } => image::observe(store, name, digest),
        Resource::Release(install) => Ok(host_kubernetes::upstream::observe(install)),
        Resource::Platform(update) => host_platform::observe(update).map_err(Error::Noted),
        Resource::ContainerImage { reference, docker, .. } => Ok(container_image::observe(reference, *docker)),
        Resource::ServiceUser { name, id, .. } => Ok(account::observe_with_id(name, *id)),
        Resource::User { name } => Ok(account::observe(name)),
        Resource::Directory { path, owner, group, mode } => file::observe_directory(path, owner, group, *mode),
        Resource::File { path, content, owner, group, mode, .. } => file::observe(path, content, owner, group, *mode),
        Resource::ServerSettings { path, content, .. } => file::observe(path, content, "root", "root", 0o644),
        Resource::BackupCredentials { path, credentials } => backup_credentials::observe(path, credentials.as_ref()),
        Resource::Upload(copy) => upload::observe(store, copy),
        Resource::Block { path, marker, content } => block::observe(path, marker, content),
        Resource::Openings { openings } => firewall::observe(store, openings),
        Resource::SelinuxLabels => selinux::observe(),
        Resource::Sysctl { key, value } => kernel::observe(key, value),
        Resource::Certificate(certificate) => certificate::observe(certificate),
        Resource::Program { .. } => program::observe(),
        Resource::MountPoint { path } => Ok(host_storage::mount_point::observe(path)),
        Resource::Unit { name, enabled, active } => unit::compare(store, name, &systemd::unit(name), *enabled, *active),
        Resource::Piloted { unit, .. } => managed_unit::observe(store, unit),
        Resource::Flag { .. }
        | Resource::Kill { .. }
        | Resource::Touch(_)
        | Resource::GaleraSeed { .. }
        | Resource::GaleraLead { .. }
        | Resource::SqlLogin { .. }
        | Resource::NewBrick(_)
        | Resource::Growth(_)
        | Resource::EtcdMember { .. }
        | Resource::Kubernetes(_)
        | Resource::TakeBack { .. } => Ok(Difference::Missing),
        Resource::SecretFile { path, owner, group, mode, around, pieces, value, .. } => {
            let content = value.as_ref().map(|secret| with_secret(around.as_deref(), secret));
            file::observe_secret(path, (content.as_ref(), pieces), owner, group, *mode)
        }
        Resource::SqlSchema { name, charset, collation, held } => {
            sql::observe_schema(name, charset, collation.as_deref(), *held)
        }
        Resource::ExternalSchema { server, name, .. } => external::observe_schema(server, name),
        Resource::SqlAccount { user, host, auth, grants, within } => {
            sql::observe_account(user, host, auth, grants, within.as_deref())
        }
        Resource::SqlWriterTable => sql::observe_writer_table(),
        Resource::Command { shows, wanted, .. } => command::observe(shows, wanted),
    };
    difference.unwrap_or_else(unknown)
}

fn unknown(error: Error) -> Difference {
    Difference::Unknown(error.to_string())
}

/// A hash of a resource's desired state.
pub fn fingerprint(resource: &Resource) -> String {
    // Serializing our own types cannot fail.
    hex(&Sha256::digest(serde_json::to_vec(resource).unwrap_or_default()))
}

/// Compares all resources with the host, and marks drift: differences although the desired state has not changed.
pub fn observe_all(resources: &[Resource], store: &Store) -> Result<Vec<Comparison>, Error> {
    let fingerprints: BTreeMap<String, String> = store
        .manifest()?
        .map(|m| m.entries.into_iter().filter_map(|e| Some((e.key, e.left?))).collect())
        .unwrap_or_default();
    let names =
        resources.iter().filter_map(|r| if let Resource::Unit { name, .. } = r { Some(name.as_str()) } else { None });
    let names: Vec<&str> = names.collect();
    // One systemd query covers all units, and runs while the other resources are compared.
    let units = OnceLock::new();
    let compare = |resource: &Resource| match resource {
        Resource::Unit { name, enabled, active } => match units.get_or_init(|| query_and_cache(&names)).get(name) {
            Some(unit) => unit::compare(store, name, unit, *enabled, *active).unwrap_or_else(unknown),
            None => observe(resource, store),
        },
        other => observe(other, store),
    };
    Ok(std::thread::scope(|scope| {
        let compare = &compare;
        // Reading a file is cheaper than starting a thread for it.
        let is_quick = |r: &Resource| {
            matches!(
                r,
                Resource::File { .. } | Resource::Upload(_) | Resource::Directory { .. } | Resource::Sysctl { .. }
            )
        };
        let running: Vec<_> =
            resources.iter().map(|r| (r, (!is_quick(r)).then(|| scope.spawn(move || compare(r))))).collect();
        let to_comparison = |(resource, thread): (&Resource, Option<std::thread::ScopedJoinHandle<'_, Difference>>)| {
            let key = resource.key();
            let crashed = |_| Difference::Unknown("the comparison crashed".to_owned());
            let difference = thread.map_or_else(|| compare(resource), |thread| thread.join().unwrap_or_else(crashed));
            // A binary that differs is another version of Quorate, not drift.
            let is_binary = matches!(resource, Resource::Program { .. });
            let is_same_fingerprint = fingerprints.get(&key).is_some_and(|l| *l == fingerprint(resource));
            let drift = difference.is_change() && is_same_fingerprint && !is_binary;
            Comparison { key, difference, drift }
        };
        running.into_iter().map(to_comparison).collect()
    }))
}

/// Brings a resource to its desired state, and returns whether anything changed.
pub fn apply(resource: &Resource, store: &Store, cluster: &str) -> Result<bool, Error> {
    if let Resource::TakeBack { key } = resource {
        return uninstall::revert_leftover(store, key);
    }
    if let Resource::Touch(trigger) = resource {
        return store.add_pending_effect(&trigger.unit, trigger.effect).map(|()| true);
    }
    // The platform's release belongs to the cluster, so this host's manifest does not list it. Its job compares again
    // under its own lock.
    if let Resource::Platform(update) = resource {
        return host_platform::apply(update).map_err(Error::Noted);
    }
    if resource.is_action() {
        perform_action(resource)?;
        return Ok(true);
    }
    // One systemd query serves both the comparison and the change.
    let (mut properties, difference) = match resource {
        Resource::Unit { name, enabled, active } => {
            let properties = systemd::show(name);
            let unit = systemd::facts_from_properties(name, &properties);
            (Some(properties), unit::compare(store, name, &unit, *enabled, *active).unwrap_or_else(unknown))
        }
        other => (None, observe(other, store)),
    };
    if let Difference::Unknown(why) = &difference
        && !matches!(
            resource,
            Resource::SqlSchema { .. }
                | Resource::ExternalSchema { .. }
                | Resource::SqlAccount { .. }
                | Resource::SqlWriterTable
        )
    {
        return Err(Error::Other(why.clone()));
    }
    if !difference.is_change() {
        match resource {
            Resource::ExternalSchema { .. } => {}
            Resource::Piloted { unit, address } => managed_unit::adopt(store, cluster, unit, address.as_deref())?,
            // Record that the resource was already in the desired state, so that uninstalling leaves it.
            _ => store.record_original(cluster, &resource.key(), || Ok(OriginalState::Present))?,
        }
        return Ok(false);
    }
    // Validate before a restart becomes pending, because the server would not start with invalid settings.
    if let Resource::ServerSettings { content, .. } = resource {
        settings::validate(content)?;
    }
    let changes = if let Difference::Differs(changes) = &difference { changes.as_slice() } else { &[] };
    let triggers = resource.triggered_by(changes);
    for trigger in triggers {
        store.add_pending_effect(&trigger.unit, trigger.effect)?;
    }
    if let Resource::File { path, .. } = resource
        && path.starts_with(unit::DIRECTORY)
    {
        unit::mark_reload_pending()?;
    }
    if matches!(resource, Resource::SqlSchema { .. } | Resource::SqlAccount { .. } | Resource::SqlWriterTable) {
        managed_unit::require_primary()?;
    }
    match resource {
        Resource::Package { name, image: None, .. } => package::apply(store, cluster, name),
        Resource::Package { name, image: Some(digest), .. } => image::apply(store, cluster, name, digest),
        Resource::Release(install) => host_kubernetes::upstream::apply(store, cluster, install),
        Resource::ContainerImage { reference, archive, docker } => {
            container_image::apply(reference, archive.as_deref(), *docker)
        }
        Resource::ServiceUser { name, id, touches } => account::apply_with_id(store, cluster, name, *id, touches),
        Resource::User { name } => account::apply(store, cluster, name),
        Resource::Directory { path, owner, group, mode } => {
            file::apply_directory(store, cluster, path, owner, group, *mode)
        }
        Resource::File { path, content, owner, group, mode, .. } => {
            file::apply(store, cluster, path, content.as_bytes(), owner, group, *mode)?;
            // Another step may have reloaded systemd since the `mark_reload_pending` above.
            if path.starts_with(unit::DIRECTORY) { unit::mark_reload_pending() } else { Ok(()) }
        }
        Resource::ServerSettings { path, content, .. } => {
            file::apply(store, cluster, path, content.as_bytes(), "root", "root", 0o644)
        }
        Resource::BackupCredentials { path, credentials } => {
            backup_credentials::apply(store, cluster, path, credentials.as_ref())
        }
        Resource::Upload(copy) => upload::apply(store, cluster, copy),
        Resource::Block { path, marker, content } => block::apply(store, cluster, path, marker, content),
        Resource::Openings { openings } => firewall::apply(store, cluster, openings),
        Resource::SelinuxLabels => selinux::apply(store, cluster),
        Resource::Sysctl { key, value } => kernel::apply(store, cluster, key, value),
        Resource::Certificate(certificate) => certificate::apply(store, cluster, certificate),
        Resource::Program { .. } => program::apply(store, cluster),
        Resource::MountPoint { path } => host_storage::mount_point::apply(store, cluster, path),
        Resource::Unit { name, enabled, active } => {
            units::apply(store, cluster, (name, properties.take()), *enabled, *active)
        }
        Resource::Piloted { unit, address } => managed_unit::apply(store, cluster, unit, address.as_deref()),
        Resource::Flag { .. }
        | Resource::Kill { .. }
        | Resource::Touch(_)
        | Resource::GaleraSeed { .. }
        | Resource::GaleraLead { .. }
        | Resource::SqlLogin { .. }
        | Resource::NewBrick(_)
        | Resource::Growth(_)
        | Resource::EtcdMember { .. }
        | Resource::Kubernetes(_)
        | Resource::Platform(_)
        | Resource::TakeBack { .. } => perform_action(resource),
        Resource::SecretFile { path, owner, group, mode, secret, around, value, .. } => {
            let value =
                value.as_ref().ok_or_else(|| Error::Other(format!("the step is missing the secret {secret}")))?;
            let content = with_secret(around.as_deref(), value);
            file::apply(store, cluster, path, content.expose().as_bytes(), owner, group, *mode)
        }
        Resource::SqlSchema { name, charset, collation, .. } => {
            sql::apply_schema(store, cluster, name, charset, collation.as_deref())
        }
        Resource::ExternalSchema { server, name, charset, collation } => {
            external::apply_schema(server, name, charset, collation.as_deref())
        }
        Resource::SqlAccount { user, host, auth, grants, within } => {
            sql::apply_account(store, cluster, user, host, auth, (grants, within.as_deref()))
        }
        Resource::SqlWriterTable => sql::apply_writer_table(store, cluster),
        Resource::Command { name, shows, wanted, sets, unsets, secret, value } => {
            if let (Some(secret), None) = (secret, value) {
                return Err(Error::Other(format!("the step is missing the secret {secret}")));
            }
            command::apply(
                store,
                cluster,
                &command::CommandSetting {
                    name,
                    get_command: shows,
                    wanted,
                    set_command: sets,
                    unset_command: unsets,
                    input: value.as_ref(),
                },
            )
        }
    }?;
    if let (Resource::File { path, .. }, []) = (resource, triggers) {
        unit::reload_for_drop_in(store, cluster, path)?;
    }
    for trigger in triggers {
        // A stopped unit reads the change when it starts, so it needs no restart.
        if unit::is_stopped(&trigger.unit) {
            store.clear_pending_effect(&trigger.unit)?;
        }
    }
    Ok(true)
}

/// The files that applying a resource would write.
pub fn candidate_files(resource: &Resource) -> Vec<Candidate> {
    let public = |text: &String, mode| (Secret::new(text.clone()), mode);
    let contents = match resource {
        Resource::File { content, mode, .. } => vec![public(content, *mode)],
        Resource::SecretFile { around, value: Some(value), mode, .. } => {
            vec![(with_secret(around.as_deref(), value), *mode)]
        }
        Resource::Certificate(wire::resource::Certificate { issued: Some(issued), root, .. }) => {
            vec![public(&issued.chain, 0o644), (issued.key.clone(), 0o400), public(root, 0o644)]
        }
        _ => vec![],
    };
    resource
        .files()
        .into_iter()
        .zip(contents)
        .map(|(path, (content, mode))| Candidate { path, content, mode })
        .collect()
}

/// The content of a file that holds a secret.
fn with_secret(around: Option<&str>, secret: &Secret) -> Secret {
    around.map_or_else(
        || secret.clone(),
        |text| Secret::new(text.replace(wire::resource::SECRET_PLACEHOLDER, secret.expose())),
    )
}

/// Performs an action: a resource without state to compare or revert.
fn perform_action(resource: &Resource) -> Result<(), Error> {
    match resource {
        Resource::Flag { path, content } => file::write_flag(path, content),
        Resource::Kill { unit } => unit::kill(unit),
        Resource::GaleraSeed { member, members, seed } => galera::seed(member, members, seed.as_ref()),
        Resource::SqlLogin { host, port, user, password } => {
            host_database::mariadb::wait_for_login((host, *port), user, password.as_ref())
        }
        Resource::GaleraLead { anew: false, .. } => galera::set_safe_to_bootstrap(),
        Resource::GaleraLead { anew: true, .. } => galera::reset_cluster_identity(),
        Resource::Growth(growth) => glusterfs::expansion::perform(growth),
        Resource::NewBrick(brick) => glusterfs::brick::prepare(brick),
        Resource::EtcdMember { member, through, change, of_kubernetes: false } => {
            host_etcd::change(member, through, change)
        }
        Resource::EtcdMember { member, through, change, .. } => {
            host_etcd::change_kubernetes_etcd(member, through, change)
        }
        Resource::Kubernetes(work) => host_kubernetes::perform(work, host_etcd::purge_history),
        _ => Ok(()),
    }
}
