//! Pins the time zone of the database servers. DATETIME values carry no zone, so a server that changes its zone silently
//! mixes two meanings in one column. Only `database.timeZone` changes the zone of an existing member.

use model::HostName;
use wire::database::time_zone::{DROP_IN, OFFSETS, TZ_SETTING_PREFIX, Zone, ZoneFacts, needs_file};
use wire::{Note, UnitEffect, UnitTrigger, query};

use super::server::{DROP_IN_DIR, UNIT};
use crate::component::agreement::{differences, differing_readings, most_common};
use crate::component::{Agreement, ClusterFacts, Component, Reports};
use crate::shared::{directory, ids, plain_file};

struct Member<'f> {
    host: &'f HostName,
    zones: &'f ZoneFacts,
    /// The member's server has been deployed before.
    existing: bool,
}

fn most_common_zone<'z>(zones: impl Iterator<Item = &'z Zone>) -> Option<&'z Zone> {
    most_common(&zones.collect::<Vec<_>>(), |zone| &zone.offsets)
}

pub(crate) fn agreement(component: &dyn Component, view: ClusterFacts<'_>) -> Agreement {
    let mut agreement = Agreement::default();
    let members = component.hosts(view.cluster).into_iter().filter_map(|host| {
        let zones = view.fact(&host.name, &query::time_zone())?;
        let existing = view.facts.get(&host.name)?.owned.contains(&format!("unit:{UNIT}"));
        Some(Member { host: &host.name, zones, existing })
    });
    let members: Vec<_> = members.collect();
    let existing = || members.iter().filter(|member| member.existing);
    let (Some(database), Some(host_zone)) =
        (&view.cluster.database, most_common_zone(members.iter().map(|m| &m.zones.host)))
    else {
        return agreement;
    };
    let common = most_common_zone(existing().map(|member| &member.zones.server)).unwrap_or(host_zone);
    for &Member { host, zones, existing } in &members {
        let current = &zones.server.name;
        let zone = database.time_zone.as_ref().unwrap_or(if existing { current } else { &common.name });
        if needs_file(zone) && !zones.installed.contains(zone) {
            let note = Note::new("preflight-zone-missing").with("zone", zone).with("host", host);
            // A member that has lost its zone files must not block the repair of the cluster.
            if existing && zone == current {
                agreement.warnings.push(note);
            } else {
                agreement.refusals.push((host.clone(), note));
            }
        }
        if existing && zone != current {
            let note = Note::new("database-zone-changes").with("host", host);
            agreement.warnings.push(note.with("from", current).with("to", zone));
        }
        // Recording the zone that a server already has needs no restart.
        let restart = (zone != current).then(|| UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart });
        let content = format!(
            "# Written by Quorate. Set database.timeZone to change it.\n[Service]\n{TZ_SETTING_PREFIX}{zone}\n"
        );
        let files =
            [directory(DROP_IN_DIR, "root", "root", 0o755), plain_file(DROP_IN, content, Vec::from_iter(restart))];
        agreement.resources.extend(files.map(|file| (component.id(), host.clone(), file)));
    }
    if database.time_zone.is_some() || database.settings.contains_key("default_time_zone") {
        return agreement;
    }
    if existing().any(|member| member.zones.server.offsets != common.offsets) {
        let zones = differences(existing().map(|member| (member.host, member.zones.server.name.clone())));
        agreement.warnings.extend(zones.map(zones_differ_note));
    } else if let Some(other) = members.iter().find(|member| member.zones.host.offsets != common.offsets) {
        let note = Note::new("database-zone-kept").with("zone", &common.name);
        agreement.warnings.push(note.with("host", other.host).with("other", &other.zones.host.name));
    }
    agreement
}

fn zones_differ_note(zones: String) -> Note {
    Note::new("database-zones-differ").with("zones", zones)
}

/// Reports differing time zones among the servers, in any database mode.
pub(super) fn remarks(reports: &Reports) -> Vec<Note> {
    let servers = [ids::GALERA, ids::MARIADB, ids::REPLICATION];
    servers.into_iter().filter_map(|id| differing_readings(reports, id, OFFSETS)).map(zones_differ_note).collect()
}
