//! The file from which `nftables.service` loads its rules. Its path differs by distribution.

use std::path::PathBuf;

use crate::command::{self, DEFAULT_TIMEOUT};

/// Debian's file, and the only one that earlier releases changed.
pub(super) fn default_path() -> PathBuf {
    "/etc/nftables.conf".into()
}

/// The file that the unit loads. Without the unit, an administrator would load the default one by hand.
pub(super) fn path() -> Option<PathBuf> {
    let output = command::run_checked(
        "systemctl",
        &["show", "--property=ExecStart", "--value", "nftables.service"],
        DEFAULT_TIMEOUT,
    );
    let commands = output.ok()?.stdout;
    if commands.trim().is_empty() { Some(default_path()) } else { parse_exec_start(&commands) }
}

/// Finds the last `nft -f FILE` in the value of the property `ExecStart`.
fn parse_exec_start(commands: &str) -> Option<PathBuf> {
    let file = |command: &str| {
        let mut words = command.split(" ; ").next()?.split(' ');
        words.next().filter(|program| program.rsplit('/').next() == Some("nft"))?;
        words.find(|word| matches!(*word, "-f" | "--file"))?;
        words.next().filter(|path| path.starts_with('/')).map(PathBuf::from)
    };
    commands.rsplit("argv[]=").find_map(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rules_file_is_parsed_from_exec_start() {
        for (command, expected) in [
            ("/usr/sbin/nft -f /etc/nftables.conf", Some("/etc/nftables.conf")),
            ("/sbin/nft -f /etc/sysconfig/nftables.conf", Some("/etc/sysconfig/nftables.conf")),
            ("nft -I /etc/nftables --file /etc/site.nft", Some("/etc/site.nft")),
            ("/usr/sbin/nft -f $RULES", None),
            ("/usr/local/bin/load-rules -f /etc/rules.yaml", None),
        ] {
            let exec_start =
                format!("{{ path=/sbin/nft ; argv[]={command} ; ignore_errors=no ; pid=0 ; status=0/0 }}\n");
            assert_eq!(parse_exec_start(&exec_start), expected.map(PathBuf::from), "{command}");
        }
    }
}
