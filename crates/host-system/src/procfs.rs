//! The processes of a unit, read from `/proc`.

use std::fs;

use crate::Error;
use crate::command::{self, SHORT};

/// A process as reported by `/proc`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Process {
    pub pid: u32,
    state: char,
    /// The start time in ticks since boot. Together with the PID it identifies a process uniquely.
    began: u64,
}

impl Process {
    fn of(pid: u32) -> Option<Self> {
        parse(pid, &fs::read_to_string(format!("/proc/{pid}/stat")).ok()?)
    }

    /// Whether a signal has stopped the process. A debugger's tracing stop does not count.
    pub fn stopped(&self) -> bool {
        self.state == 'T'
    }

    pub fn ended(&self) -> bool {
        matches!(self.state, 'Z' | 'X')
    }

    /// Whether the process has exited since this value was read.
    pub fn gone(&self) -> bool {
        Self::of(self.pid).is_none_or(|now| now.began != self.began || now.ended())
    }
}

/// Reads `/proc/PID/stat`; the name in it may hold spaces and parentheses (proc(5)).
fn parse(pid: u32, stat: &str) -> Option<Process> {
    let mut fields = stat.rsplit_once(')')?.1.split_whitespace();
    let state = fields.next()?.chars().next()?;
    let began = fields.nth(18)?.parse().ok()?;
    Some(Process { pid, state, began })
}

/// The processes of a unit, including those in nested cgroups.
pub fn processes(unit: &str) -> Result<Vec<Process>, Error> {
    let group = property(unit, "ControlGroup")?;
    let group = group.trim();
    if group.is_empty() {
        return Ok(vec![]);
    }
    let inside = |pid: &u32| groups(*pid).lines().any(|l| belongs(l, group));
    Ok(pids()?.filter(inside).filter_map(Process::of).collect())
}

pub fn pids() -> Result<impl Iterator<Item = u32>, Error> {
    let entries = fs::read_dir("/proc").map_err(Error::file("cannot list", "/proc"))?.flatten();
    Ok(entries.filter_map(|e| e.file_name().to_str()?.parse().ok()))
}

pub fn groups(pid: u32) -> String {
    fs::read_to_string(format!("/proc/{pid}/cgroup")).unwrap_or_default()
}

/// The path in a line of `/proc/PID/cgroup`, if the line is for systemd's hierarchy.
pub fn systemd_path(line: &str) -> Option<&str> {
    let mut fields = line.splitn(3, ':');
    let (_, kind, path) = (fields.next()?, fields.next()?, fields.next()?);
    matches!(kind, "" | "name=systemd").then_some(path)
}

/// Whether a line of `/proc/PID/cgroup` names a unit's group or one within.
fn belongs(line: &str, group: &str) -> bool {
    let rest = systemd_path(line).and_then(|path| path.strip_prefix(group));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

pub fn property(unit: &str, names: &str) -> Result<String, Error> {
    Ok(command::succeed("systemctl", &["show", "-p", names, "--value", "--", unit], SHORT)?.stdout)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_state_follows_the_last_parenthesis() {
        let stat = "7 (a) R (b)) T 1 7 7 0 -1 4194560 1 0 0 0 0 0 0 0 20 0 1 0 4711 1 1";
        assert_eq!(parse(7, stat), Some(Process { pid: 7, state: 'T', began: 4711 }));
        assert_eq!(parse(7, "7 (a"), None);
    }

    #[test]
    fn a_unit_includes_its_nested_cgroups() {
        let group = "/system.slice/a.service";
        for line in ["0::/system.slice/a.service", "1:name=systemd:/system.slice/a.service/inner"] {
            assert!(belongs(line, group), "{line}");
        }
        for line in ["0::/system.slice/a.service2", "0::/system.slice", "5:cpu:/system.slice/a.service", ""] {
            assert!(!belongs(line, group), "{line}");
        }
    }
}
