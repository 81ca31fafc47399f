//! The database's primary, and the role and lag of each member.

use messages::Texts;
use model::{DatabaseMode, HostName};

use crate::api::{ComponentStatus, Condition, DatabaseMember, DatabaseStatus, Named};
use crate::source::Observation;

const PRIMARY: &str = "primary";

pub(super) fn view(observation: &Observation, states: &[ComponentStatus], texts: &Texts) -> Option<DatabaseStatus> {
    let Observation { cluster, health, reports, .. } = observation;
    let configured = &cluster.database.as_ref()?.mode;
    let (mode, engine) = match configured {
        DatabaseMode::Galera(_) => ("galera", "galera"),
        DatabaseMode::Replication(_) => ("replication", "replication"),
        DatabaseMode::Single => ("single", "mariadb"),
        DatabaseMode::External { .. } => ("external", "external"),
    };
    let state = |component: &str, host: &HostName| {
        let mut members = states.iter().filter(|it| it.id == component).flat_map(|it| &it.members);
        members.find(|member| member.host == host.0).map_or(Condition::Down, |member| member.state)
    };
    let reading = |host: &HostName, name: &str| {
        let mut engine_reports = reports.get(host)?.iter().filter(|report| report.component == engine);
        engine_reports.find_map(|report| report.readings.get(name)).map(String::as_str)
    };
    let is_writer =
        |host: &HostName| health.hosts.iter().any(|it| it.host == *host && it.leads.contains(history::WRITER));
    let role = |host: &HostName| match (configured, reading(host, wire::reading::ROLE)) {
        (DatabaseMode::Replication(_), Some(PRIMARY)) => PRIMARY,
        (DatabaseMode::Replication(_), Some("replica")) => "replica",
        (DatabaseMode::Galera(_), _) if is_writer(host) => PRIMARY,
        (DatabaseMode::Galera(_), _) => "member",
        (DatabaseMode::Single, _) if state(engine, host) != Condition::Down => PRIMARY,
        _ => "unknown",
    };
    let member = |host: &HostName, component: &str, role: &str| DatabaseMember {
        host: host.to_string(),
        role: Named { id: role.to_owned(), title: texts.plain(&format!("console-database-{role}")) },
        state: state(component, host),
        lag_ms: reading(host, "lagMs").filter(|_| role == "replica").and_then(|lag| lag.parse().ok()),
    };
    let servers = cluster.database_members().into_iter().map(|host| member(&host.name, engine, role(&host.name)));
    let arbitrator = cluster.arbitrator().map(|host| member(&host.name, "arbitrator", "arbitrator"));
    let members: Vec<_> = servers.chain(arbitrator).collect();
    let primaries: Vec<_> = members.iter().filter(|member| member.role.id == PRIMARY).collect();
    // If several claim the role, it is unknown which one clients reach.
    let primary = if let [only] = primaries[..] { Some(only.host.clone()) } else { None };
    Some(DatabaseStatus { mode: mode.to_owned(), primary, members })
}
