//! Faults inside a host. Each is a transient unit with a time limit, which undoes the fault when it stops.

use std::time::Duration;

use wire::fault::STALL_CYCLE;

use crate::{Error, Lab, Result};

const UNIT_PREFIX: &str = "quorate-lab-fault-";

/// Refuses a container's root filesystem, because it is shared with this machine.
const EXHAUST_INODES_SCRIPT: &str = r#"
cd "$1"
[ "$(stat -c %d .)" != "$(stat -c %d /)" ] && [ "$(stat -f -c %d .)" -lt 1000000 ] ||
  { echo "$1 needs a small filesystem of its own; see quorate lab up --filesystem" >&2; exit 1; }
mkdir -p .quorate-lab-inodes
cd .quorate-lab-inodes
seq "$(($(stat -f -c %d .) + 100))" | xargs touch 2>/dev/null || [ "$(stat -f -c %d .)" -lt 100 ]
"#;

impl Lab {
    /// Repeatedly stops and continues a unit's processes, like a starved server.
    pub fn stall(&self, host: &str, unit: &str, duration: Duration) -> Result<()> {
        let check = r#"systemctl is-active -q -- "$1" || { echo "$1 is not running" >&2; exit 1; }"#;
        self.run_checked(host, &["sh", "-c", check, "sh", unit])?;
        let signal = |name: &str| format!(r#"systemctl kill -s {name} -- "$TARGET""#);
        let (stopped, running) = (STALL_CYCLE.0.as_secs_f32(), STALL_CYCLE.1.as_secs_f32());
        let script =
            format!("while :; do {}; sleep {stopped}; {}; sleep {running}; done", signal("STOP"), signal("CONT"));
        self.start_fault(host, unit, duration, &script, &signal("CONT"))
    }

    /// Uses up the inodes of a directory's filesystem. If the host is killed meanwhile, the files stay.
    pub fn exhaust_inodes(&self, host: &str, directory: &str, duration: Duration) -> Result<()> {
        self.run_checked(host, &["sh", "-ec", EXHAUST_INODES_SCRIPT, "sh", directory])?;
        self.start_fault(host, directory, duration, "sleep infinity", r#"rm -rf -- "$TARGET/.quorate-lab-inodes""#)
    }

    /// Ends a host's stalls and frees its inodes now.
    pub fn clear_faults(&self, host: &str) -> Result<()> {
        self.run_checked(host, &["systemctl", "stop", &format!("{UNIT_PREFIX}*")])
    }

    fn start_fault(&self, host: &str, target: &str, duration: Duration, script: &str, undo: &str) -> Result<()> {
        let options = [
            format!("--unit={UNIT_PREFIX}{:08x}", rand::random::<u32>()),
            format!("--setenv=TARGET={target}"),
            format!("--property=RuntimeMaxSec={}ms", duration.as_millis()),
            format!("--property=ExecStopPost=/bin/sh -c '{undo}'"),
        ];
        let options = options.each_ref().map(String::as_str);
        self.run_checked(
            host,
            &[&["systemd-run", "--quiet", "--collect"][..], &options, &["sh", "-c", script]].concat(),
        )
    }

    fn run_checked(&self, host: &str, argv: &[&str]) -> Result<()> {
        match self.exec(host, argv)? {
            output if output.code == 0 => Ok(()),
            output => Err(Error::Command {
                doing: format!("changing the faults of host {host}"),
                program: argv[0].to_owned(),
                status: format!("exit code {}", output.code),
                stderr: output.stderr.trim().to_owned(),
            }),
        }
    }
}
