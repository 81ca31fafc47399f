//! Health and guards while etcd (the coordination capability) is read-only. Existing leases are renewed, so their
//! holders keep serving, but no other host can acquire one: a capability works and tolerates no failure. The same holds
//! for a member in failsafe mode, which keeps serving while etcd is down.

use std::collections::BTreeMap;

use components::{Capability, Losses, Rule};
use model::HostName;
use wire::{FAILSAFE, Note, ProbeReport, READ_ONLY};

use crate::reports::ClusterReports;

/// The reports with read-only members counted as working, if there are any and the capability only needs leases from
/// them.
pub(crate) fn reports_with_leases(
    seen: ClusterReports<'_>,
    capability: Capability,
    rule: &Rule,
) -> Option<BTreeMap<HostName, Vec<ProbeReport>>> {
    let read_only = |report: &ProbeReport| {
        report.readings.contains_key(READ_ONLY) && rule.leaves().iter().any(|(leaf, _)| *leaf == report.component)
    };
    if capability == Capability::Coordination || !seen.reports.values().flatten().any(read_only) {
        return None;
    }
    let foundation = components::with_dependencies(seen.cluster, capability);
    // A control plane that shares this etcd must write to it.
    let writes = |report: &ProbeReport| {
        let rules = components::by_id(&report.component).map_or(vec![], |c| c.failure_model().rules(seen.cluster));
        rules.iter().any(|(served, _)| *served != Capability::Coordination && foundation.contains(served))
    };
    if !foundation.contains(&Capability::Coordination)
        || seen.reports.values().flatten().any(|r| read_only(r) && writes(r))
    {
        return None;
    }
    let mut reports = seen.reports.clone();
    for report in reports.values_mut().flatten() {
        report.ok |= read_only(report);
    }
    Some(reports)
}

/// The rule without coordination, if the capability needs that only for a component which is serving without it.
pub(crate) fn failsafe_rule(seen: ClusterReports<'_>, capability: Capability, rule: &Rule) -> Option<Rule> {
    let failsafe = &seen.reports.values().flatten().find(|report| report.readings.contains_key(FAILSAFE))?.component;
    let Rule::All(parts) = rule else { return None };
    let foundation = components::with_dependencies(seen.cluster, capability);
    let dependents = components::all().iter().filter(|component| {
        let dependencies = component.failure_model().dependencies(seen.cluster);
        dependencies.iter().any(|(upper, lower)| *lower == Capability::Coordination && foundation.contains(upper))
    });
    let mut coordination = components::requirements(seen.cluster);
    coordination.retain(|requirement| requirement.subject.capability == Capability::Coordination);
    let remaining = parts.iter().filter(|part| coordination.iter().all(|requirement| requirement.rule != **part));
    dependents.map(|component| component.id()).eq([failsafe.as_str()]).then(|| Rule::All(remaining.cloned().collect()))
}

/// The reports that the guard uses to restart a member of the read-only etcd itself. Its members still form the quorum
/// that renews leases, so they count as working. `None` for other components, and if no quorum can exist without this
/// member.
pub(crate) fn reports_for_restart(
    seen: ClusterReports<'_>,
    component: &str,
    host: &HostName,
) -> Option<BTreeMap<HostName, Vec<ProbeReport>>> {
    seen.reports.values().flatten().find(|r| r.component == component && r.readings.contains_key(READ_ONLY))?;
    let remains_up = |_: &str, other: &HostName| other != host;
    let rules = components::by_id(component)?.failure_model().rules(seen.cluster);
    if !rules.iter().all(|(_, rule)| rule.holds(Losses::AtOnce, &remains_up)) {
        return None;
    }
    let mut reports = seen.reports.clone();
    for report in reports.values_mut().flatten().filter(|report| report.component == component) {
        report.ok |= report.readings.remove(READ_ONLY).is_some();
    }
    Some(reports)
}

/// Refuses to stop a component that a capability without failover depends on. `stops` selects components on hosts.
pub(crate) fn guard(seen: ClusterReports<'_>, stops: &dyn Fn(&str, &HostName) -> bool) -> Result<(), Note> {
    // The platform needs leases only through its database, which is guarded separately. Its other parts stay
    // repairable.
    let guarded = components::capabilities(seen.cluster).into_iter().filter(|(it, _)| *it != Capability::Platform);
    for (capability, rule) in guarded {
        if let Some(rule) = failsafe_rule(seen, capability, &rule)
            && rule.leaves().into_iter().any(|(component, host)| seen.is_up(component, host) && stops(component, host))
        {
            return Err(Note::new(FAILSAFE));
        }
        let Some(reports) = reports_with_leases(seen, capability, &rule) else { continue };
        let leased = ClusterReports { reports: &reports, ..seen };
        let up = |component: &str, host: &HostName| leased.is_up(component, host);
        let affected = rule.leaves().into_iter().any(|(component, host)| up(component, host) && stops(component, host));
        if affected && rule.as_settled(&up).holds(Losses::AtOnce, &up) {
            return Err(Note::new("guard-no-failover").with("capability", capability.id()));
        }
    }
    Ok(())
}
