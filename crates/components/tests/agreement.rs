//! The database time zone and the ids of service accounts are decided for the whole cluster.

use components::ClusterFacts;
use wire::database::time_zone::{TZ_SETTING_PREFIX, Zone, ZoneFacts};
use wire::service::AccountId;
use wire::{Fact, FactQuery, Facts, Resource};

const SHANGHAI: &str = "Asia/Shanghai";

/// The value for each host (`!`: with a restart), then the distinct codes of warnings and refusals.
fn agreement_summary(component: &str, file: &str, facts: [Facts; 3]) -> String {
    let cluster = model::parse(file).unwrap();
    let facts = cluster.hosts.iter().map(|host| host.name.clone()).zip(facts).collect();
    let view = ClusterFacts { cluster: &cluster, facts: &facts, recover_with: None };
    let agreement = components::by_id(component).unwrap().agreement(view);
    let values = agreement.resources.iter().filter(|(id, ..)| *id == component).filter_map(|(.., resource)| {
        let value = match resource {
            Resource::File { content, .. } => content.split_once(TZ_SETTING_PREFIX)?.1.trim().to_owned(),
            Resource::ServiceUser { id, .. } => id.uid.to_string(),
            _ => return None,
        };
        Some(value + &"!".repeat(resource.triggers().len()))
    });
    let notes = agreement.warnings.iter().chain(agreement.refusals.iter().map(|(_, note)| note));
    let mut codes: Vec<_> = notes.map(|note| note.code.clone()).collect();
    codes.dedup();
    values.chain(codes).collect::<Vec<_>>().join(" ")
}

/// Facts with the time zone of the host and, if one is deployed, of its database server.
fn facts_with_zones((host, server): (&str, Option<&str>)) -> Facts {
    let zone = |name: &str| Zone { name: name.to_owned(), offsets: vec![if name == "UTC" { 0 } else { 28_800 }; 12] };
    let installed = [SHANGHAI, "PRC"].map(str::to_owned).into();
    let zones = ZoneFacts { host: zone(host), server: zone(server.unwrap_or(host)), installed };
    Facts {
        answers: [(FactQuery::TimeZone.key(), Fact::TimeZone(zones))].into(),
        owned: server.map(|_| "unit:mariadb.service".to_owned()).into_iter().collect(),
        ..Facts::default()
    }
}

#[test]
fn only_the_cluster_file_changes_the_time_zone_of_a_database_member() {
    let (new, new_utc) = ((SHANGHAI, None), ("UTC", None));
    let (local, utc) = ((SHANGHAI, Some(SHANGHAI)), (SHANGHAI, Some("UTC")));
    for (key, hosts, expected) in [
        ("", [new; 3], "S S S"),
        ("", [new_utc, new, new], "S! S S database-zone-kept"),
        ("", [utc; 3], "UTC UTC UTC database-zone-kept"),
        ("", [new_utc, new_utc, local], "S! S! S database-zone-kept"),
        ("", [local, utc, local], "S UTC S database-zones-differ"),
        ("", [local, ("PRC", Some("PRC")), local], "S PRC S"),
        ("timeZone: UTC", [utc; 3], "UTC UTC UTC"),
        ("timeZone: Asia/Shanghai", [local, utc, local], "S S! S database-zone-changes"),
        ("timeZone: Japan", [new; 3], "Japan! Japan! Japan! preflight-zone-missing"),
    ] {
        for (component, example) in [
            ("galera", include_str!("../../../examples/three-node.yaml")),
            ("replication", &include_str!("../../../examples/three-node.yaml").replace("galera:", "replication:")),
        ] {
            let file = example.replace("    schemas:", &format!("    {key}\n    schemas:"));
            assert_eq!(
                agreement_summary(component, &file, hosts.map(facts_with_zones)).replace(SHANGHAI, "S"),
                expected,
                "{key} {hosts:?}"
            );
        }
    }
}

#[test]
fn a_service_has_one_uid_on_all_hosts() {
    let (none, web) = (("root", 0), |uid| ("svc-web", uid));
    for (key, users, expected) in [
        ("", [none; 3], "60783 60783 60783"),
        ("", [none, ("other", 60783), none], "60784 60784 60784"),
        ("", [none, web(996), none], "996 996 996"),
        ("", [web(996), web(999), web(997)], "996 999 997 service-ids-differ"),
        ("", [web(996), ("other", 996), none], "996 60783 996 service-ids-differ"),
        ("uid: 996", [web(996), web(999), none], "996 996! 996"),
        ("uid: 996", [web(996), ("other", 996), none], "996 996 996 preflight-uid-taken"),
    ] {
        let service = format!("  services: [{{ name: web, role: control, run: {{ command: [/a], {key} }} }}]\n");
        let file = model::preset(model::Preset::ThreeNode).to_owned() + &service;
        let facts = users.map(|(name, id)| Facts {
            users: [(name.to_owned(), AccountId::from_number(id))].into(),
            ..Facts::default()
        });
        assert_eq!(agreement_summary("service", &file, facts), expected, "{key} {users:?}");
    }
}

#[test]
fn a_service_without_a_time_zone_warns_if_host_time_zones_differ() {
    for (key, third, warns) in [
        ("", "UTC", true),
        ("", SHANGHAI, false),
        ("", "PRC", false),
        ("timeZone: UTC", "UTC", false),
        ("env: { TZ: UTC }", "UTC", false),
    ] {
        let service = format!("  services: [{{ name: web, role: control, run: {{ command: [/a], {key} }} }}]\n");
        let file = model::preset(model::Preset::ThreeNode).to_owned() + &service;
        let facts = [SHANGHAI, SHANGHAI, third].map(|zone| facts_with_zones((zone, None)));
        assert_eq!(agreement_summary("service", &file, facts).contains("service-zones-differ"), warns, "{key} {third}");
        let cluster = model::parse(&file).unwrap();
        let queries = components::by_id("service").unwrap().queries(&cluster, &cluster.hosts[0]);
        assert_eq!(queries.contains(&FactQuery::TimeZone), key.is_empty(), "{key}");
    }
}
