//! The builds of Quorate that the hosts run.

use std::collections::BTreeMap;

use messages::Texts;
use planner::health::HostHealth;

/// A longer list of hosts is replaced by their number. `status --json` has the build of each host.
const MAX_LISTED_HOSTS: usize = 5;

/// One line if all running agents are of the build `own`. Otherwise, one line for each build, and one for `own`.
pub(super) fn describe(hosts: &[HostHealth], own: &str, texts: &Texts) -> Vec<String> {
    let mut by_build: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for host in hosts {
        if let Some(build) = &host.build {
            by_build.entry(build).or_default().push(host.host.as_str());
        }
    }
    if by_build.keys().all(|build| *build == own) {
        return by_build.keys().map(|_| texts.get("status-build", &[("build", own.to_owned())])).collect();
    }
    let lines = by_build.into_iter().map(|(build, hosts)| {
        let hosts = match hosts.len() {
            ..=MAX_LISTED_HOSTS => hosts.join(", "),
            count => texts.get("status-host-group", &[("count", count.to_string())]),
        };
        texts.get("status-build-on-hosts", &[("build", build.to_owned()), ("hosts", hosts)])
    });
    lines.chain([texts.get("status-build-here", &[("build", own.to_owned())])]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hosts_are_listed_only_if_a_build_differs() {
        let lines = |builds: &[Option<&str>]| {
            let host = |(index, build): (usize, &Option<&str>)| HostHealth {
                host: format!("n{index}").as_str().into(),
                address: String::new(),
                roles: vec![],
                reached: build.is_some(),
                state: planner::health::State::Healthy,
                leads: [].into(),
                build: build.map(str::to_owned),
                isolated: false,
                notes: vec![],
            };
            describe(&Vec::from_iter(builds.iter().enumerate().map(host)), "0.2.0+a", &Texts::choose(Some("en")))
        };
        assert!(lines(&[None]).is_empty());
        assert_eq!(lines(&[Some("0.2.0+a"), None]), ["Quorate 0.2.0+a"]);
        let mixed = lines(&[&[Some("0.1.0"); 2][..], &[Some("0.2.0+a"); 6]].concat());
        assert_eq!(mixed[..2], ["Quorate 0.1.0 on n0, n1", "Quorate 0.2.0+a on 6 hosts"]);
        assert!(mixed[2].contains("0.2.0+a"), "{mixed:?}");
    }
}
