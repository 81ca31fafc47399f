//! Component checks that only `status` runs. Each probe can run on any one of the component's hosts.

use components::Component;
use components::component::ReportByHost;
use components::inspection::Check;
use model::Cluster;
use wire::Probe;

use crate::connection::call;
use crate::connection::fleet::Fleet;
use crate::connection::link::Link;
use crate::observe::network_check::{self, PROBE_TIMEOUT, TRIES};

pub(crate) async fn component_checks(cluster: &Cluster, fleet: &Fleet) -> Vec<Check> {
    let mut all = Vec::new();
    for component in components::all() {
        for (name, probe) in component.monitoring().status_probes(cluster) {
            let hosts = component.hosts(cluster);
            let links: Vec<_> = hosts.into_iter().filter_map(|host| fleet.links.get(&host.name)).collect();
            all.extend(check(*component, &links, name, probe).await);
        }
        if let Some(survey) = component.monitoring().survey(cluster) {
            all.extend(network_check::run(*component, &survey, &component.hosts(cluster), fleet).await);
        }
    }
    all
}

/// `None` if the check does not apply, or if no host could run it. The hosts' own probes then show why.
async fn check(component: &dyn Component, links: &[&Link], name: &'static str, probe: Probe) -> Option<Check> {
    let mut result = None;
    for link in links.iter().cycle().take(TRIES) {
        let Ok(mut reports) = link.call(call::probe(vec![probe.clone()]), PROBE_TIMEOUT).await else { continue };
        let Some(report) = reports.pop().filter(|report| report.ok) else { continue };
        if report.readings.contains_key(wire::probe::NOT_APPLICABLE) {
            return None;
        }
        let fault = report.note.clone().map(|note| (link.host.clone(), note));
        let remark = component.monitoring().status_remark(&ReportByHost::from([(link.host.clone(), report)]));
        let passed = fault.is_none();
        result = Check::from_items(name, [fault]).map(|check| Check { remark, ..check });
        if passed {
            break;
        }
    }
    result
}
