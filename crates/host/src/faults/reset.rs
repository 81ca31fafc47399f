//! Resets the host without warning its peers.

use std::io::Write;
use std::path::Path;
use std::time::Duration;
use std::{fs, thread};

use rustix::system::{RebootCommand, reboot};

use super::network;

/// Lets the reply reach the CLI, so that it knows that the fault was injected.
const REPLY_DELAY: Duration = Duration::from_millis(200);
/// Exists if systemd runs in a container.
const CONTAINER_MARKER: &str = "/run/systemd/container";
const SYSRQ_TRIGGER_FILE: &str = "/proc/sysrq-trigger";

/// Resets the host after a short delay, without syncing disks or stopping services.
pub fn reset_soon(id: &str) {
    let id = id.to_owned();
    thread::spawn(move || {
        thread::sleep(REPLY_DELAY);
        // In a container, writing this file would reset the machine that runs the container.
        if !Path::new(CONTAINER_MARKER).exists() && fs::write(SYSRQ_TRIGGER_FILE, "b").is_ok() {
            return;
        }
        // In a container or without sysrq, the kernel ends all processes and closes their connections gracefully. Peers
        // must not see that. A host without nftables is reset regardless.
        let _ = network::isolate(&id);
        if let Err(error) = reboot(RebootCommand::Restart) {
            let _ = writeln!(std::io::stderr(), "quorate helper: cannot reset the host: {error}");
        }
    });
}
