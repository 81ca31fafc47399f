//! The table of service instances.

use messages::Texts;
use planner::instances::{Instance, InstanceHealth, SingletonRole, UnitState};
use wire::text::printable;

use super::{BAD, BOLD, WARN, format_utc, table};

const COLUMNS: [&str; 8] = [
    "instance-column-service",
    "column-node",
    "column-state",
    "instance-column-health",
    "instance-column-role",
    "instance-column-since",
    "instance-column-restarts",
    "column-message",
];

pub fn show(instances: &[Instance], texts: &Texts) {
    if instances.is_empty() {
        return println!("{}", texts.plain("instance-list-empty"));
    }
    let mut rows = vec![COLUMNS.map(|id| texts.plain(id)).to_vec()];
    rows.extend(instances.iter().map(|instance| row(instance, texts)));
    let styles = instances.iter().map(|instance| match (instance.health, instance.state) {
        _ if instance.is_stopped() => WARN,
        (InstanceHealth::Unhealthy, _) => BAD,
        (_, UnitState::Unknown) => WARN,
        _ => anstyle::Style::new(),
    });
    for (style, line) in std::iter::once(BOLD).chain(styles).zip(table(&rows)) {
        println!("{style}{line}{style:#}");
    }
}

fn row(instance: &Instance, texts: &Texts) -> Vec<String> {
    let state = match instance.state {
        UnitState::Running => "instance-running",
        UnitState::Starting => "instance-starting",
        UnitState::Restarting => "instance-restarting",
        UnitState::Stopping => "instance-stopping",
        UnitState::Stopped => "instance-stopped",
        UnitState::Failed => "instance-failed",
        UnitState::NotDeployed => "instance-not-deployed",
        UnitState::Unmanaged => "instance-unmanaged",
        UnitState::Unknown => "state-unknown",
    };
    let health = match instance.health {
        InstanceHealth::Healthy => "state-healthy",
        InstanceHealth::Unhealthy => "instance-unhealthy",
        InstanceHealth::Unknown => "state-unknown",
    };
    let role = instance.role.map(|role| match role {
        SingletonRole::Active => texts.plain("instance-active"),
        SingletonRole::Standby => texts.plain("instance-standby"),
    });
    let maintenance = instance.maintenance.then(|| texts.plain("state-maintenance"));
    let messages: Vec<_> = maintenance.into_iter().chain(instance.note.iter().map(|note| texts.note(note))).collect();
    let or_dash = |cell: Option<String>| cell.unwrap_or_else(|| "-".to_owned());
    vec![
        instance.service.clone(),
        instance.host.to_string(),
        texts.plain(state),
        texts.plain(health),
        or_dash(role),
        or_dash(instance.since_ms.map(format_utc)),
        or_dash(instance.restarts.map(|count| count.to_string())),
        printable(&messages.join(&texts.plain("page-semicolon"))).into_owned(),
    ]
}
