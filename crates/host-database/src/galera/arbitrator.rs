//! Probes whether the arbitrator's vote counts. garbd does not report that, so the probe queries the members' agents.

use std::net::SocketAddr;
use std::sync::mpsc;
use std::thread;

use host_system::probes::unit;
use net::probes::{PROBE_TIMEOUT, ProbeResult, http};
use wire::Note;

/// The arbitrator's state as one member reports it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MemberView {
    /// The member is not in a primary component, or did not respond.
    NoPrimary,
    /// The member is in a primary component that has no arbitrator.
    WithoutArbitrator,
    WithArbitrator,
}

pub fn probe_arbitrator(unit_name: &str, agents: &[SocketAddr]) -> ProbeResult {
    let (sender, receiver) = mpsc::channel();
    for agent in agents.iter().copied() {
        let sender = sender.clone();
        // If the thread cannot be spawned, the member counts as unresponsive.
        let _ = thread::Builder::new().name("ask".to_owned()).spawn(move || {
            let _ = sender.send(http::metrics(agent).as_deref().map_or(MemberView::NoPrimary, parse_view));
        });
    }
    drop(sender);
    let mut result = unit::probe_active(unit_name);
    if !result.ok {
        return result;
    }
    let mut views = Vec::new();
    // One member that sees the arbitrator is enough. The others may be down, and would delay the probe.
    while let Ok(view) = receiver.recv_timeout(PROBE_TIMEOUT) {
        views.push(view);
        if view == MemberView::WithArbitrator {
            break;
        }
    }
    match combine_views(&views) {
        MemberView::WithArbitrator => result,
        MemberView::WithoutArbitrator => {
            result.note = Some(Note::new("arbitrator-not-counted"));
            ProbeResult { ok: false, ..result }
        }
        MemberView::NoPrimary => {
            result.note = Some(Note::new("arbitrator-no-group"));
            ProbeResult { ok: false, ..result }
        }
    }
}

fn combine_views(views: &[MemberView]) -> MemberView {
    [MemberView::WithArbitrator, MemberView::WithoutArbitrator]
        .into_iter()
        .find(|view| views.contains(view))
        .unwrap_or(MemberView::NoPrimary)
}

fn parse_view(metrics: &str) -> MemberView {
    let value = |name: &str| {
        let parse_line = |line: &str| {
            let rest = line.strip_prefix(name).filter(|rest| rest.starts_with(['{', ' ']))?;
            rest.rsplit(' ').next()?.parse::<u64>().ok()
        };
        metrics.lines().find_map(parse_line)
    };
    match (value("quorate_galera_primary"), value("quorate_galera_arbitrators")) {
        (Some(1), Some(1..)) => MemberView::WithArbitrator,
        (Some(1), _) => MemberView::WithoutArbitrator,
        _ => MemberView::NoPrimary,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_member_of_the_primary_component_can_see_the_arbitrator() {
        let metrics = |primary: u8, arbitrators: u8| {
            parse_view(&format!(
                "# HELP quorate_galera_primary …\nquorate_galera_primary {primary}\n\
                 quorate_galera_arbitrators {arbitrators}\n"
            ))
        };
        assert_eq!(
            [metrics(1, 1), metrics(1, 0), metrics(0, 1)],
            [MemberView::WithArbitrator, MemberView::WithoutArbitrator, MemberView::NoPrimary]
        );
        assert_eq!(
            parse_view("quorate_galera_primary 1\n"),
            MemberView::WithoutArbitrator,
            "an agent of an earlier version"
        );
        let labelled = "quorate_galera_primary{cluster=\"a b\"} 1\nquorate_galera_arbitrators{cluster=\"a b\"} 1\n";
        assert_eq!(parse_view(labelled), MemberView::WithArbitrator);
        assert_eq!(parse_view(""), MemberView::NoPrimary);
    }

    #[test]
    fn one_member_that_sees_the_arbitrator_is_enough() {
        assert_eq!(combine_views(&[MemberView::NoPrimary, MemberView::WithArbitrator]), MemberView::WithArbitrator);
        assert_eq!(
            combine_views(&[MemberView::NoPrimary, MemberView::WithoutArbitrator]),
            MemberView::WithoutArbitrator
        );
        assert_eq!(combine_views(&[]), MemberView::NoPrimary);
    }
}
