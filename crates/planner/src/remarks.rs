//! Remarks that accompany a plan's steps, such as irreversible effects and data that stays behind.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use model::{BackupDestination, Cluster, Host, HostName, Owner};
use wire::{Facts, Note};

use crate::host_removal::added_hosts;
use crate::vip_change::{overlap_cluster, previous_if_unfinished};

const ADDRESS_MOVES: &str = "plan-address-moves";

/// The remarks for the change from the last applied cluster (`before`) to the desired one.
pub fn remarks(before: &Cluster, after: &Cluster) -> Vec<Note> {
    let mut remarks = Vec::new();
    let added: Vec<_> = added_hosts(before, after).into_iter().map(|h| h.name.as_str()).collect();
    if !added.is_empty() {
        remarks.push(Note::new("plan-hosts-added").with("hosts", added.join(", ")));
    }
    let members = new_members(before, after);
    if !members.is_empty() {
        remarks.push(Note::new("plan-members-stay").with("hosts", members.join(", ")));
    }
    for (endpoint, vip) in before.vips() {
        let current = after.vips().find(|(e, _)| e.name == endpoint.name).map(|(_, vip)| vip.address);
        if let Some(to) = current.filter(|current| *current != vip.address) {
            let overlaps = overlap_cluster(before, after)
                .is_some_and(|both| both.endpoints.iter().any(|e| e.former && e.name == endpoint.name));
            let overlap = if overlaps || endpoint.ports_by == Owner::Platform { "yes" } else { "no" };
            let note = Note::new(ADDRESS_MOVES).with("endpoint", &endpoint.name).with("overlap", overlap);
            remarks.push(note.with("from", vip.address).with("to", to));
            remarks.extend(
                before.platform.and(after.platform).map(|_| Note::new("plan-address-known").with("from", vip.address)),
            );
        }
        let is_handed_over = after.vips().any(|(e, v)| v.address == vip.address && e.address_by == Owner::Platform);
        if is_handed_over && endpoint.address_by == Owner::Quorate {
            remarks.push(Note::new("plan-address-left").with("vip", vip.address));
        }
    }
    for previous in before.services.iter().filter(|service| service.run.is_some()) {
        let kept = |current: &model::Service| {
            previous.routes.iter().all(|route| current.ports.contains(&route.port)) || current.routes.is_empty()
        };
        let note = match after.services.iter().find(|current| current.name == previous.name) {
            None => Note::new("plan-service-removed"),
            Some(current) if !kept(current) => Note::new("plan-service-port"),
            Some(current) if changes_spare_port_and_version(previous, current) => Note::new("plan-service-spare"),
            Some(_) => continue,
        };
        remarks.push(note.with("service", &previous.name));
    }
    for previous in before.services.iter().filter(|service| service.is_singleton()) {
        remarks.extend(
            after
                .services
                .iter()
                .filter(|current| current.name == previous.name)
                .flat_map(|current| singleton_remarks(previous, current)),
        );
    }
    for previous in &before.services {
        remarks.extend(
            after
                .services
                .iter()
                .filter(|current| current.name == previous.name)
                .filter_map(|current| removed_routes_remark(previous, current)),
        );
    }
    remarks.extend(components::registry::client_impact(before, after));
    remarks.extend(components::registry::name_servers_change(before, after));
    let closed = closed_ports(before, after);
    if !closed.is_empty() {
        remarks.push(Note::new("plan-ports-close").with("ports", closed.join(", ")));
    }
    let schemas = removed_names(before, after, |d| d.schemas.iter().map(|s| s.name.as_str()).collect());
    let new = removed_names(after, before, |d| d.schemas.iter().map(|s| s.name.as_str()).collect());
    if !schemas.is_empty() && !new.is_empty() {
        let names = Note::new("plan-schemas-empty").with("new", new.join(", "));
        remarks.push(names.with("old", schemas.join(", ")));
    }
    let mut accounts = removed_names(before, after, |d| d.logins().into_iter().map(|(user, _)| user).collect());
    accounts.extend(
        components::installer_account(before)
            .filter(|_| components::installer_account(after).is_none() && !after.database_members().is_empty()),
    );
    if !schemas.is_empty() || !accounts.is_empty() {
        let statements = schemas.iter().map(|s| format!("DROP DATABASE IF EXISTS `{s}`;"));
        let hosts_of = |user: &str| {
            let account = before.database.iter().flat_map(|d| &d.accounts).find(|a| a.user == user);
            account.map_or_else(|| vec!["%".to_owned()], |a| a.hosts.clone())
        };
        let users = accounts
            .iter()
            .flat_map(|a| hosts_of(a).into_iter().map(move |host| format!("DROP USER IF EXISTS '{a}'@'{host}';")));
        let statements = users.chain(statements);
        remarks.push(
            Note::new("plan-data-stay")
                .with("schemas", if schemas.is_empty() { "-".to_owned() } else { schemas.join(", ") })
                .with("accounts", if accounts.is_empty() { "-".to_owned() } else { accounts.join(", ") })
                .with("statements", statements.collect::<Vec<_>>().join(" ")),
        );
    }
    remarks.extend(backups_move(before, after));
    remarks.extend(safeguards_removed(before, after));
    remarks
}

/// Backups and notification channels that stop. Their absence would otherwise show only in the next incident.
fn safeguards_removed(before: &Cluster, after: &Cluster) -> Vec<Note> {
    let stopped = before.backup_kinds().into_iter().filter(|kind| !after.backup_kinds().contains(kind));
    let mut notes: Vec<_> = stopped.map(|kind| Note::new("plan-backups-stop").with("kind", kind)).collect();
    let channels = |cluster: &Cluster| -> BTreeSet<&'static str> {
        cluster.notify.iter().flat_map(|notify| &notify.channels).map(model::Channel::name).collect()
    };
    let removed: Vec<_> = channels(before).difference(&channels(after)).copied().collect();
    if !removed.is_empty() {
        notes.push(Note::new("plan-notifications-stop").with("channels", removed.join(", ")));
    }
    notes
}

/// A remark if the backup host changes: existing backups stay on the old host.
pub fn backups_move(before: &Cluster, after: &Cluster) -> Option<Note> {
    let ((from, path), (to, _)) =
        backup_location(before).zip(backup_location(after)).filter(|((from, _), (to, _))| from != to)?;
    // A host that has a successor is about to leave.
    let old_host_stays = if after.host(from).is_some() && after.successor(from).is_none() { "yes" } else { "no" };
    let moved = Note::new("plan-backups-elsewhere").with("from", from).with("to", to);
    Some(moved.with("path", path.display()).with("stays", old_host_stays))
}

/// Remarks for virtual IP changes that the last run left unfinished. Clients may still use the old addresses.
pub fn unfinished_move_remarks(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Vec<Note> {
    let newest = facts.values().filter_map(|f| f.state.as_ref()).max_by_key(|state| state.generation);
    let progress = facts.values().map(|f| &f.progress);
    let former = newest.and_then(|state| previous_if_unfinished(state.previous.as_deref(), state.generation, progress));
    let Some(former) = former else { return vec![] };
    remarks(&former, cluster).into_iter().filter(|note| note.code == ADDRESS_MOVES).collect()
}

/// Existing hosts that get a new stateful role. Editing the file alone cannot remove that role again.
fn new_members<'a>(before: &Cluster, after: &'a Cluster) -> Vec<&'a str> {
    let units = |cluster, host| {
        components::components_on_host(cluster, host).filter_map(|c| c.data_unit()).collect::<BTreeSet<_>>()
    };
    let gains = |host: &&'a Host| {
        before.host(&host.name).is_some_and(|previous| !units(after, host).is_subset(&units(before, previous)))
    };
    after.hosts.iter().filter(gains).map(|host| host.name.as_str()).collect()
}

/// Remarks about changes to a singleton service.
fn singleton_remarks(previous: &model::Service, current: &model::Service) -> Vec<Note> {
    let note = |code| Note::new(code).with("service", &previous.name);
    if !current.is_singleton() {
        return vec![note("plan-once-ends")];
    }
    let removed_hosts: Vec<_> =
        previous.hosts().iter().filter(|host| !current.hosts().contains(host)).map(HostName::as_str).collect();
    let former = previous.vip.map(|vip| vip.addr()).filter(|vip| Some(*vip) != current.vip.map(|vip| vip.addr()));
    let code = if previous.is_export() { "plan-export-address" } else { "plan-once-address" };
    let moves = (!removed_hosts.is_empty()).then(|| note("plan-once-leaves").with("hosts", removed_hosts.join(", ")));
    moves.into_iter().chain(former.map(|vip| note(code).with("vip", vip))).collect()
}

/// The host and the directory that backups are kept in.
fn backup_location(cluster: &Cluster) -> Option<(&HostName, &Path)> {
    match cluster.backup_destination()? {
        BackupDestination::Directory { host, path } => Some((host, path)),
        BackupDestination::S3 { .. } => None,
    }
}

/// The published ports that will close.
fn closed_ports(before: &Cluster, after: &Cluster) -> Vec<String> {
    let stays_open = |name: &str, port: &u16| after.endpoint(name).is_some_and(|e| e.ports.contains(port));
    let ports =
        before.endpoints.iter().filter(|e| !e.pair).flat_map(|e| e.ports.iter().map(move |port| (&e.name, port)));
    ports.filter(|(name, port)| !stays_open(name, port)).map(|(name, port)| format!("{name}:{port}")).collect()
}

/// The schemas or accounts, as selected by `names`, that the file drops from a database that it keeps.
fn removed_names<'c>(
    before: &'c Cluster,
    after: &'c Cluster,
    names: fn(&'c model::Database) -> Vec<&'c str>,
) -> Vec<&'c str> {
    let (Some(previous), Some(current)) = (&before.database, &after.database) else { return vec![] };
    let kept = names(current);
    let mut gone = names(previous);
    gone.retain(|name| !kept.contains(name));
    gone
}

/// Whether a service gets another spare port together with another image, environment or files.
fn changes_spare_port_and_version(previous: &model::Service, current: &model::Service) -> bool {
    let version = |service: &model::Service| {
        let run = service.run.clone()?;
        let image = if let model::Program::Image { reference, .. } = run.program { Some(reference) } else { None };
        Some((image, run.env, run.files))
    };
    current.spare_port().is_some_and(|port| previous.spare_port() != Some(port))
        && version(previous) != version(current)
}

/// A remark about the host names and paths that are no longer routed to a service.
fn removed_routes_remark(previous: &model::Service, current: &model::Service) -> Option<Note> {
    let is_routed = |old: &model::Route, name: &str| {
        current.routes.iter().any(|new| {
            let covers_path =
                old.path.strip_prefix(&new.path).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
            let covers =
                |host: &String| host == name || host.strip_prefix('*').is_some_and(|suffix| name.ends_with(suffix));
            new.endpoint == old.endpoint && covers_path && (new.hosts.is_empty() || new.hosts.iter().any(covers))
        })
    };
    let mut gone = Vec::new();
    for old in &previous.routes {
        let names = old.hosts.iter().map(String::as_str).chain(old.hosts.is_empty().then_some("*"));
        gone.extend(names.filter(|name| !is_routed(old, name)).map(|name| format!("{name}{}", old.path)));
    }
    (!gone.is_empty())
        .then(|| Note::new("plan-routes-end").with("service", &previous.name).with("routes", gone.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn announced(from: &str, to: &str) -> Vec<String> {
        let text = model::preset(model::Preset::ThreeNode);
        assert!(text.contains(from), "{text}");
        let (before, after) = (model::parse(text).unwrap(), model::parse(&text.replacen(from, to, 1)).unwrap());
        remarks(&before, &after).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn an_added_host_is_announced() {
        let host = "  hosts:\n";
        let more = "  hosts:\n    - { name: node4, address: 10.88.0.14, roles: [gateway] }\n";
        assert_eq!(announced(host, more), ["plan-hosts-added hosts=node4"]);
        assert_eq!(announced(host, host), Vec::<String>::new());
    }

    #[test]
    fn a_new_stateful_role_makes_a_host_a_new_member() {
        let with = |roles: &str| {
            let host = |n: u8| format!("    - {{ name: node{n}, address: 10.88.0.1{n}, roles: [{roles}] }}\n");
            let host = format!("  hosts:\n{}{}", host(4), host(5));
            model::parse(&model::preset(model::Preset::ThreeNode).replacen("  hosts:\n", &host, 1)).unwrap()
        };
        assert_eq!(new_members(&with("gateway"), &with("gateway, database")), ["node4", "node5"]);
        assert!(new_members(&with("database"), &with("gateway, database")).is_empty());
    }

    #[test]
    fn platform_address_and_account_changes_are_announced() {
        let text = include_str!("../../../examples/cloudpods-3.yaml");
        let changed = |from, to| model::parse(&text.replace(from, to)).unwrap();
        let codes = |before, after| remarks(&before, &after).into_iter().map(|note| note.code).collect::<Vec<_>>();
        let platform_owned = model::parse(text).unwrap();
        assert_eq!(codes(changed(" by:", " portsBy:"), platform_owned.clone()), ["plan-address-left"]);
        assert_eq!(
            codes(platform_owned.clone(), changed(".101", ".111")),
            ["plan-address-moves", "plan-address-known"]
        );
        let notes = remarks(&platform_owned, &changed("kind: cloudpods, version: 3.11.9", "kind: rainbond"));
        assert_eq!(notes[0].args["statements"], "DROP USER IF EXISTS 'quorate-installer'@'%';");
    }

    #[test]
    fn removed_routes_are_announced() {
        let with = |route: &str| {
            let service =
                format!("  services: [{{ name: api, role: control, publish: [{{ port: 8080, {route} }}] }}]\n");
            model::parse(&(model::preset(model::Preset::ThreeNode).to_owned() + &service)).unwrap()
        };
        let removed = |from, to| remarks(&with(from), &with(to)).first().map(|note| note.args["routes"].clone());
        let first = "hosts: [app.example.com], path: /api";
        assert_eq!(removed(first, "hosts: [app.example.com], path: /ap").as_deref(), Some("app.example.com/api"));
        assert_eq!(removed("path: /api", first).as_deref(), Some("*/api"));
        assert_eq!(
            [removed(first, first), removed(first, "path: /"), removed(first, "hosts: ['*.example.com']")],
            [None, None, None]
        );
    }

    #[test]
    fn closed_ports_are_announced() {
        assert_eq!(
            announced("vip: 10.88.0.101 }", "vip: 10.88.0.101, ports: [13306] }"),
            ["plan-ports-close ports=database:3306"]
        );
    }

    #[test]
    fn an_address_change_is_announced() {
        let moves = "plan-address-moves endpoint=database from=10.88.0.101 overlap=yes to=10.88.0.111";
        assert_eq!(announced("10.88.0.101", "10.88.0.111"), [moves]);
    }

    #[test]
    fn singleton_changes_are_announced() {
        let text = model::preset(model::Preset::ThreeNode).replace("roles: [control", "roles: [storage, control")
            + "  storage: { glusterfs: {} }\n  services: [{ name: a, hosts: [node1, node2], vip: 10.88.0.105, run: { unit: a, once: true } }]\n";
        let announced = |from: &str, to: &str| {
            let announced = remarks(&model::parse(&text).unwrap(), &model::parse(&text.replace(from, to)).unwrap());
            announced.iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        assert_eq!(announced("0.105", "0.115"), ["plan-once-address service=a vip=10.88.0.105"]);
        assert_eq!(announced("[node1, node2]", "[node2]"), ["plan-once-leaves hosts=node1 service=a"]);
        assert_eq!(
            announced("vip: 10.88.0.105, run: { unit: a, once: true", "run: { unit: a"),
            ["plan-once-ends service=a"]
        );
    }

    #[test]
    fn removing_a_schema_announces_that_its_data_is_kept() {
        let announced = announced("- { name: platform } ", "- { name: other } ");
        assert_eq!(announced.len(), 2);
        assert_eq!(announced[0], "plan-schemas-empty new=other old=platform");
        assert!(
            announced[1].contains("DROP USER IF EXISTS 'platform'@'%'; DROP DATABASE IF EXISTS `platform`;"),
            "{announced:?}"
        );
    }

    #[test]
    fn a_new_backup_host_is_announced() {
        let text = model::preset(model::Preset::ThreeNode).replacen(
            "  database:\n",
            "  database:\n    backup: { to: { directory: { path: /mnt/backup } } }\n",
            1,
        );
        let last = |text: &str| backup_location(&model::parse(text).unwrap()).map(|(host, _)| host.to_string());
        assert_eq!(last(&text).as_deref(), Some("node3"));
        let pinned = text.replacen("path: /mnt", "host: node1, path: /mnt", 1);
        let announced: Vec<_> = remarks(&model::parse(&text).unwrap(), &model::parse(&pinned).unwrap())
            .iter()
            .map(ToString::to_string)
            .collect();
        assert_eq!(announced, ["plan-backups-elsewhere from=node3 path=/mnt/backup stays=yes to=node1"]);
    }

    #[test]
    fn a_vip_and_port_change_is_announced_without_an_overlap_phase() {
        let replaced = "plan-address-moves endpoint=platform from=10.88.0.100 overlap=no to=10.88.0.110";
        assert_eq!(announced("10.88.0.100", "10.88.0.110, ports: [8080]")[0], replaced);
    }

    #[test]
    fn removing_backups_and_notifications_is_announced() {
        let plain = model::preset(model::Preset::ThreeNode);
        let sections = "  notify: { webhook: { urlFrom: { env: HOOK } } }\n  database:\n    backup: { to: { directory: { path: /mnt/backup } } }\n";
        let with = model::parse(&plain.replacen("  database:\n", sections, 1)).unwrap();
        let without = model::parse(plain).unwrap();
        let warnings: Vec<_> = remarks(&with, &without).iter().map(ToString::to_string).collect();
        assert_eq!(warnings, ["plan-backups-stop kind=database", "plan-notifications-stop channels=webhook"]);
        assert!(remarks(&without, &with).is_empty() && remarks(&with, &with).is_empty());
    }
}
