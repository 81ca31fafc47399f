//! The file from which `nftables.service` loads its rules. Distributions disagree about it.

use std::path::PathBuf;

use crate::command::{self, DEFAULT_TIMEOUT};

/// Debian's file, and the only one that earlier releases changed.
pub(super) fn default_path() -> PathBuf {
    "/etc/nftables.conf".into()
}

/// The file that the unit loads. Without the unit, an administrator would load the default one by hand.
pub(super) fn path() -> Option<PathBuf> {
    let shown = command::succeed(
        "systemctl",
        &["show", "--property=ExecStart", "--value", "nftables.service"],
        DEFAULT_TIMEOUT,
    );
    let commands = shown.ok()?.stdout;
    if commands.trim().is_empty() { Some(default_path()) } else { loaded_by(&commands) }
}

/// Finds the last `nft -f FILE` in the value of the property `ExecStart`.
fn loaded_by(commands: &str) -> Option<PathBuf> {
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
    fn the_file_is_taken_from_the_command_of_the_unit() {
        for (command, expected) in [
            ("/usr/sbin/nft -f /etc/nftables.conf", Some("/etc/nftables.conf")),
            ("/sbin/nft -f /etc/sysconfig/nftables.conf", Some("/etc/sysconfig/nftables.conf")),
            ("nft -I /etc/nftables --file /etc/site.nft", Some("/etc/site.nft")),
            ("/usr/sbin/nft -f $RULES", None),
            ("/usr/local/bin/load-rules -f /etc/rules.yaml", None),
        ] {
            let shown = format!("{{ path=/sbin/nft ; argv[]={command} ; ignore_errors=no ; pid=0 ; status=0/0 }}\n");
            assert_eq!(loaded_by(&shown), expected.map(PathBuf::from), "{command}");
        }
    }
}
