//! Processes, read from `/proc`.

use std::ffi::OsStr;
use std::fs;
use std::path::Path;

use ::procfs::FromRead;
use ::procfs::process::{self, Io, Stat};

use crate::Error;
use crate::command::{self, DEFAULT_TIMEOUT};

/// A process as reported by `/proc`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Process {
    pub pid: u32,
    state: char,
    /// In ticks since boot. Together with the PID it identifies a process uniquely.
    pub start_time: u64,
}

impl Process {
    pub fn read(pid: u32) -> Option<Self> {
        Some(Self::from_stat(&read_stat(pid)?))
    }

    fn from_stat(stat: &Stat) -> Self {
        Self { pid: stat.pid.cast_unsigned(), state: stat.state, start_time: stat.starttime }
    }

    /// Whether a signal has stopped the process. A debugger's tracing stop does not count.
    pub fn is_stopped(&self) -> bool {
        self.state == 'T'
    }

    pub fn is_zombie_or_dead(&self) -> bool {
        matches!(self.state, 'Z' | 'X')
    }

    /// Whether the process has exited since this value was read.
    pub fn has_exited(&self) -> bool {
        Self::read(self.pid).is_none_or(|now| now.start_time != self.start_time || now.is_zombie_or_dead())
    }
}

fn read_stat(pid: u32) -> Option<Stat> {
    Stat::from_file(format!("/proc/{pid}/stat")).ok()
}

/// Scheduler state and counters of a process or thread.
pub struct Status {
    pub parent: u32,
    pub state: char,
    pub voluntary_switches: u64,
    pub involuntary_switches: u64,
}

impl Status {
    /// Reads the `status` file in the directory of a process or thread.
    // The `procfs` crate fails if any of some fifty other fields is missing or unusual, which would hide a hung process.
    pub fn read(directory: impl AsRef<Path>) -> Option<Self> {
        let status = String::from_utf8_lossy(&fs::read(directory.as_ref().join("status")).ok()?).into_owned();
        let field = |name: &str| status.lines().find_map(|line| line.strip_prefix(name)).map(str::trim);
        Some(Self {
            parent: field("PPid:")?.parse().ok()?,
            state: field("State:")?.chars().next()?,
            voluntary_switches: field("voluntary_ctxt_switches:")?.parse().ok()?,
            involuntary_switches: field("nonvoluntary_ctxt_switches:")?.parse().ok()?,
        })
    }
}

pub(crate) fn io_counters(pid: u32) -> Option<Io> {
    Io::from_file(format!("/proc/{pid}/io")).ok()
}

/// The PID of this process, followed by those of its ancestors.
pub fn ancestry() -> impl Iterator<Item = u32> {
    std::iter::successors(Some(std::process::id()), |pid| {
        Some(read_stat(*pid)?.ppid.cast_unsigned()).filter(|parent| *parent > 0)
    })
}

/// A variable of the environment that a process was started with.
pub fn environment_variable(pid: u32, name: &str) -> Option<String> {
    let mut environment = process::Process::new(pid.cast_signed()).ok()?.environ().ok()?;
    environment.remove(OsStr::new(name))?.into_string().ok()
}

/// The file descriptor and inode of each socket that a process has open.
// The `procfs` crate makes four system calls for each descriptor instead of one, and fencing scans every process.
pub fn open_sockets(pid: u32) -> impl Iterator<Item = (i32, String)> {
    fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten().filter_map(|entry| {
        let target = fs::read_link(entry.path()).ok()?;
        let inode = target.to_str()?.strip_prefix("socket:[")?.strip_suffix(']')?;
        Some((entry.file_name().to_str()?.parse().ok()?, inode.to_owned()))
    })
}

/// The processes of a unit, including those in nested cgroups.
pub fn unit_processes(unit: &str) -> Result<Vec<Process>, Error> {
    let group = unit_property(unit, "ControlGroup")?;
    let group = group.trim();
    if group.is_empty() {
        return Ok(vec![]);
    }
    let inside = |pid: &u32| cgroups(*pid).lines().any(|l| is_in_cgroup(l, group));
    Ok(pids()?.filter(inside).filter_map(Process::read).collect())
}

pub fn pids() -> Result<impl Iterator<Item = u32>, Error> {
    // The `procfs` crate opens each process's directory, and hides those that it cannot open.
    let entries = fs::read_dir("/proc").map_err(Error::file("cannot list", "/proc"))?.flatten();
    Ok(entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok()))
}

pub fn cgroups(pid: u32) -> String {
    fs::read_to_string(format!("/proc/{pid}/cgroup")).unwrap_or_default()
}

/// The path in a line of `/proc/PID/cgroup`, if the line is for systemd's hierarchy.
pub fn systemd_path(line: &str) -> Option<&str> {
    let mut fields = line.splitn(3, ':');
    let (_, kind, path) = (fields.next()?, fields.next()?, fields.next()?);
    matches!(kind, "" | "name=systemd").then_some(path)
}

/// Whether a line of `/proc/PID/cgroup` is for this cgroup or a nested one.
fn is_in_cgroup(line: &str, group: &str) -> bool {
    let rest = systemd_path(line).and_then(|path| path.strip_prefix(group));
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

pub fn unit_property(unit: &str, names: &str) -> Result<String, Error> {
    Ok(command::run_checked("systemctl", &["show", "-p", names, "--value", "--", unit], DEFAULT_TIMEOUT)?.stdout)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stat_is_parsed_with_parentheses_or_non_utf8_in_the_name() {
        let parse = |stat: &[u8]| Stat::from_read(stat).ok().map(|stat| Process::from_stat(&stat));
        let fields = b" T 1 7 7 0 -1 4194560 1 0 0 0 0 0 0 0 20 0 1 0 4711 1 1 0 0 0 0 0 0 0 0 0 0 0 0 0";
        for name in [&b"7 (a) R (b))"[..], b"7 (\xff)"] {
            assert_eq!(parse(&[name, fields].concat()), Some(Process { pid: 7, state: 'T', start_time: 4711 }));
        }
        assert_eq!(parse(b"7 (a"), None);
    }

    #[test]
    fn a_unit_includes_its_nested_cgroups() {
        let group = "/system.slice/a.service";
        for line in ["0::/system.slice/a.service", "1:name=systemd:/system.slice/a.service/inner"] {
            assert!(is_in_cgroup(line, group), "{line}");
        }
        for line in ["0::/system.slice/a.service2", "0::/system.slice", "5:cpu:/system.slice/a.service", ""] {
            assert!(!is_in_cgroup(line, group), "{line}");
        }
    }
}
