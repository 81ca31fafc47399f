//! The preflight check for a distribution that disables IP forwarding in `/etc/sysctl.conf`, as Kylin V10 does.

use wire::Note;
use wire::query::{self, Query};

use crate::{Finding, HostFacts, Severity};

pub fn sysctl_conf() -> Query<Option<String>> {
    query::file("/etc/sysctl.conf")
}

pub fn finding(at: HostFacts<'_>) -> Option<Finding> {
    let line = disabling_line(at.fact(&sysctl_conf())?.as_deref()?)?;
    let fix = format!("sed -i '{line}s/^/# /' /etc/sysctl.conf");
    let note = Note::new("kubernetes-forwarding-overridden").with("lines", fix);
    Some(Finding { severity: Severity::Warning, note, is_cluster_wide: false })
}

/// The number of the last line that sets forwarding, if it disables it.
fn disabling_line(text: &str) -> Option<usize> {
    let setting = |(line, number): (&str, usize)| {
        let (key, value) = line.split_once('=')?;
        let key = key.trim().trim_start_matches('-').replace('/', ".");
        ["net.ipv4.ip_forward", "net.ipv4.conf.all.forwarding"]
            .contains(&key.as_str())
            .then(|| (number, value.trim() == "0"))
    };
    let (number, disables) = text.lines().zip(1..).filter_map(setting).last()?;
    disables.then_some(number)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_ip_forward_setting_takes_precedence() {
        for (text, expected) in [
            ("kernel.sysrq=0\nnet.ipv4.ip_forward=0\n", Some(2)),
            (" -net/ipv4/ip_forward = 0 \n", Some(1)),
            ("net.ipv4.ip_forward=1\nnet.ipv4.conf.all.forwarding=0\n", Some(2)),
            ("net.ipv4.ip_forward=0\nnet.ipv4.ip_forward=1\n", None),
            ("#net.ipv4.ip_forward=0\nnet.ipv4.ip_forward_use_pmtu=0\n", None),
        ] {
            assert_eq!(disabling_line(text), expected, "{text}");
        }
    }
}
