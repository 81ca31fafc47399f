//! Moves keepalived's instances to the interfaces that have the host's own addresses now.
//!
//! If its interface becomes a bridge port, keepalived receives no advertisements and becomes a second VRRP master. The
//! rewritten files are those that `apply` would write, so they are not drift.

use std::collections::BTreeMap;
use std::fs;
use std::net::IpAddr;

use components::{VIP_DROP_IN, VIP_SETTINGS, VIP_UNIT};
use host_system::command::{self, DEFAULT_TIMEOUT};
use host_system::{Error, store, systemd};

const INSTANCE: &str = "\nvrrp_instance ";

/// The contents of keepalived's files that contain interface names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct KeepalivedFiles {
    settings: String,
    drop_in: String,
}

impl KeepalivedFiles {
    pub(super) fn read() -> Option<Self> {
        Some(Self { settings: fs::read_to_string(VIP_SETTINGS).ok()?, drop_in: fs::read_to_string(VIP_DROP_IN).ok()? })
    }

    /// The files rewritten for `interfaces`, which maps the host's addresses to their interfaces; `None` if nothing
    /// changes.
    pub(super) fn with_interfaces(
        &self,
        cluster_address: IpAddr,
        interfaces: &BTreeMap<IpAddr, String>,
    ) -> Option<Self> {
        let mut sections: Vec<String> = self.settings.split(INSTANCE).map(str::to_owned).collect();
        let mut drop_in = self.drop_in.clone();
        for section in &mut sections {
            let text = section.clone();
            if let Some((old, new)) = word_after(&text, "lvs_sync_daemon").zip(interfaces.get(&cluster_address)) {
                *section = text.replace(&format!(" lvs_sync_daemon {old} "), &format!(" lvs_sync_daemon {new} "));
            }
            let own = word_after(&text, "unicast_src_ip").or_else(|| word_after(&text, "mcast_src_ip"));
            let new = own.and_then(|own| interfaces.get(&own.parse::<IpAddr>().ok()?));
            let Some((old, new)) = word_after(&text, "interface").zip(new) else { continue };
            *section = section.replace(&format!(" interface {old}\n"), &format!(" interface {new}\n"));
            for address in text.lines().filter_map(|line| line.trim().strip_suffix(&format!(" dev {old}"))) {
                let (from, to) = (format!(" {address} dev {old}\n"), format!(" {address} dev {new}\n"));
                *section = section.replace(&from, &to);
                drop_in = drop_in.replace(&from, &to);
            }
        }
        let settings = sections.join(INSTANCE);
        (settings != self.settings).then_some(Self { settings, drop_in })
    }

    pub(super) fn install(&self) -> Result<(), Error> {
        store::replace(VIP_DROP_IN.as_ref(), self.drop_in.as_bytes(), 0o644)?;
        systemd::reload()?;
        // Written last, so that an earlier failure is retried in the next round.
        store::replace(VIP_SETTINGS.as_ref(), self.settings.as_bytes(), 0o644)?;
        command::run_checked("systemctl", &["--no-block", "try-restart", VIP_UNIT], DEFAULT_TIMEOUT).map(drop)
    }
}

/// The first argument of the first line with this keyword.
fn word_after<'t>(text: &'t str, keyword: &str) -> Option<&'t str> {
    text.lines().map(str::split_whitespace).find_map(|mut words| (words.next()? == keyword).then(|| words.next())?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn files(cluster: &str, service: &str) -> KeepalivedFiles {
        let instance = |network: u8, name: &str, key: &str| {
            format!(
                "{INSTANCE}a {{\n interface {name}\n {key} 10.0.{network}.1\n 10.0.{network}.100/32 dev {name}\n}}\n"
            )
        };
        let instances = instance(0, cluster, "unicast_src_ip") + &instance(1, service, "mcast_src_ip");
        KeepalivedFiles {
            settings: format!(" router_id e0\n lvs_sync_daemon {cluster} id 1\n{instances}"),
            drop_in: format!("del 10.0.0.100/32 dev {cluster}\ndel 10.0.1.100/32 dev {service}\n"),
        }
    }

    #[test]
    fn each_vrrp_instance_moves_to_the_interface_of_its_source_address() {
        let (cluster, service) = (IpAddr::from([10, 0, 0, 1]), IpAddr::from([10, 0, 1, 1]));
        for (before, now) in
            [(["e0", "e1"], ["br0", "e1"]), (["e0", "e0"], ["e0", "e0.7"]), (["e0", "e1"], ["e1", "e0"])]
        {
            let interfaces = [(cluster, now[0].to_owned()), (service, now[1].to_owned())].into();
            let moved = files(before[0], before[1]).with_interfaces(cluster, &interfaces);
            assert_eq!(moved, Some(files(now[0], now[1])));
            assert_eq!(files(now[0], now[1]).with_interfaces(cluster, &interfaces), None);
        }
        assert_eq!(
            files("e0", "e1").with_interfaces(cluster, &BTreeMap::new()),
            None,
            "missing addresses move nothing"
        );
    }
}
