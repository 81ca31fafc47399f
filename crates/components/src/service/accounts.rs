//! One uid and gid for each service across the cluster: shared storage knows file owners only by number.

use std::collections::BTreeSet;
use std::ops::Range;

use model::{Cluster, HostName, Service};
use wire::service::{ACCOUNT, AccountId};
use wire::{Facts, Note, Resource, UnitEffect, UnitTrigger};

use super::paths;
use crate::component::agreement::{differences, differing_readings, most_common};
use crate::component::{Agreement, ClusterFacts, Reports};
use crate::shared::ids::{self, SERVICE as ID, service_leaf as leaf};
use crate::shared::services;

/// The IDs for service accounts. Neither useradd nor systemd allocates from this range, and it fits a container with
/// 65536 ids.
const ID_RANGE: Range<u32> = 60_706..61_184;

/// The candidate IDs for an account. Their order depends only on the name, so a rebuilt cluster owns the files that it
/// restores. Do not change it.
fn candidates(name: &str) -> impl Iterator<Item = AccountId> {
    let size = ID_RANGE.end - ID_RANGE.start;
    let first = ID_RANGE.start + name.bytes().fold(0, |hash, byte| (hash * 31 + u32::from(byte)) % size);
    (first..ID_RANGE.end).chain(ID_RANGE.start..first).map(AccountId::from_number)
}

/// Another user or group on the host that has this uid or gid.
fn conflicting_account<'f>(facts: &'f Facts, name: &str, id: AccountId) -> Option<&'f String> {
    let users = facts.users.iter().filter(|(_, other)| other.uid == id.uid).map(|(name, _)| name);
    let groups = facts.groups.iter().filter(|(_, gid)| **gid == id.gid).map(|(name, _)| name);
    users.chain(groups).find(|other| *other != name)
}

pub(super) fn agreement(view: ClusterFacts<'_>) -> Agreement {
    let mut agreement = Agreement::default();
    let runs = || view.cluster.services.iter().filter_map(|service| Some((service, service.run.as_ref()?)));
    let mut reserved: BTreeSet<u32> = runs().filter_map(|(_, run)| run.uid).collect();
    for (service, run) in runs() {
        let hosts: Vec<_> = service.hosts().iter().filter_map(|host| view.facts.get_key_value(host)).collect();
        let Some(name) = paths::account(service, run) else {
            agreement.warnings.extend(foreign_account_warning(service, &hosts));
            continue;
        };
        let is_free =
            |id: &AccountId| view.facts.values().all(|facts| conflicting_account(facts, &name, *id).is_none());
        let Some(free) = candidates(&name).filter(is_free).find(|id| reserved.insert(id.uid)) else { continue };
        let id_on = |facts: &Facts| facts.users.get(&name).copied();
        let mut existing: Vec<_> = hosts.iter().filter_map(|(_, facts)| id_on(facts)).collect();
        if existing.is_empty() {
            // The service may be moving to other hosts.
            existing.extend(view.facts.values().filter_map(id_on));
        }
        let chosen = run.uid.map(AccountId::from_number);
        let common = chosen.or(most_common(&existing, |id| id)).unwrap_or(free);
        let same_uid = runs()
            .find(|(other, other_run)| other.name != service.name && chosen.is_some() && other_run.uid == run.uid);
        let mut planned = Vec::new();
        for (host, facts) in hosts {
            let taken = conflicting_account(facts, &name, common).or(same_uid.map(|(other, _)| &other.name));
            if let Some(other) = taken.filter(|_| chosen.is_some()) {
                let note = Note::new("preflight-uid-taken").with("service", &service.name).with("uid", common.uid);
                agreement.refusals.push((host.clone(), note.with("other", other).with("free", free.uid)));
            }
            let current = id_on(facts);
            let id = chosen.or(current).unwrap_or(if taken.is_some() { free } else { common });
            let unit = services::enabled_unit(service).filter(|_| current.is_some_and(|current| current != id));
            let touches = Vec::from_iter(unit.map(|unit| UnitTrigger { unit, effect: UnitEffect::Restart }));
            let account = Resource::ServiceUser { name: name.clone(), id, touches };
            if current.is_none() && !ID_RANGE.contains(&id.uid) {
                // Create the account early, before a package or another component allocates the same number.
                agreement.resources.push((ids::IDENTITY, host.clone(), account.clone()));
            }
            agreement.resources.push((ID, host.clone(), account));
            planned.push((host, id.to_string()));
        }
        agreement.warnings.extend(differences(planned).map(|ids| mismatch(service, ids, free)));
    }
    agreement
}

fn mismatch(service: &Service, ids: String, free: AccountId) -> Note {
    Note::new("service-ids-differ").with("service", &service.name).with("ids", ids).with("free", free.uid)
}

/// Warns if an account that the operator or a package created has different IDs. This matters only on shared storage.
fn foreign_account_warning(service: &Service, hosts: &[(&HostName, &Facts)]) -> Option<Note> {
    let user = service.run.as_ref().filter(|run| run.storage && run.runtime().is_none())?.user.as_ref()?;
    let ids = differences(hosts.iter().filter_map(|(host, facts)| Some((*host, facts.users.get(user)?.to_string()))))?;
    Some(Note::new("service-user-differs").with("service", &service.name).with("user", user).with("ids", ids))
}

pub(super) fn remarks(cluster: &Cluster, reports: &Reports) -> Vec<Note> {
    let mismatch_note = |service: &Service| {
        let name = paths::account(service, service.run.as_ref()?)?;
        let free = candidates(&name).next()?;
        Some(mismatch(service, differing_readings(reports, &leaf(&service.name), ACCOUNT)?, free))
    };
    cluster.services.iter().filter_map(mismatch_note).collect()
}
