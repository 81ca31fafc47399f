//! A running lab: status, command execution and fault injection.

use std::collections::BTreeMap;
use std::fs::File;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use ipnet::Ipv4Net;
use serde::Serialize;

use crate::cgroup::Cgroup;
use crate::command::{Output, capture, exit_code};
use crate::faults::{self, OPERATOR};
use crate::names::Names;
use crate::state::{self, Cut, HostKind, HostState, Power, State, lock_lab};
use crate::{Error, Result, Site, container, down, network, ready, vm};

/// The boot timeout of a restarted host.
const RESTART_TIMEOUT: Duration = Duration::from_secs(60);

/// A handle to a lab. Several processes may hold handles to the same lab, because each change takes the lab's lock and
/// rereads its state.
#[derive(Clone, Debug)]
pub struct Lab {
    pub(crate) site: Site,
    pub(crate) dir: PathBuf,
    pub(crate) names: Names,
    pub(crate) state: State,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Health {
    Running,
    /// Frozen and unreachable.
    Paused,
    /// Running but unreachable.
    Cut,
    /// Killed, or powered off from inside.
    Dead,
}

impl Health {
    /// The label that `quorate lab status` prints.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Paused => "paused",
            Self::Cut => "cut",
            Self::Dead => "dead",
        }
    }
}

/// One line of a lab's status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct HostStatus {
    pub name: String,
    pub address: Ipv4Addr,
    pub health: Health,
    /// The PID on this machine of the host's init process, or of QEMU for a virtual machine.
    pub pid: Option<u32>,
    /// The hosts (or the operator) from which a [`Cut::Between`] separates it.
    pub cut_from: Vec<String>,
    /// Its addresses on the additional networks, by network name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub addresses: BTreeMap<String, Ipv4Addr>,
    /// The networks to which its link is cut by [`Cut::Link`].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub cut_links: Vec<String>,
}

impl Lab {
    /// Opens an existing lab.
    pub fn open(site: &Site, name: &str) -> Result<Self> {
        let state = State::load(site, name)?;
        Ok(Self { site: site.clone(), dir: site.lab_dir(name), names: Names::new(&site.state, name), state })
    }

    pub fn name(&self) -> &str {
        &self.state.name
    }

    /// The network that the hosts and the operator's machine share.
    pub fn subnet(&self) -> Ipv4Net {
        self.state.subnet
    }

    /// The address of the operator's machine on the bridge.
    pub fn operator(&self) -> Ipv4Addr {
        self.state.operator
    }

    /// The hosts, in the order in which they were given.
    pub fn hosts(&self) -> &[HostState] {
        &self.state.hosts
    }

    pub fn host(&self, name: &str) -> Result<&HostState> {
        self.state.host(name)
    }

    /// The directory of the lab: keys, disks, console logs.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// The private SSH key that root and `ops` accept on every host.
    pub fn key_file(&self) -> PathBuf {
        state::key_file(&self.dir)
    }

    /// The file with the password of the user `ops`, for SSH and sudo.
    pub fn password_file(&self) -> PathBuf {
        state::password_file(&self.dir)
    }

    /// A container's journal directory on this machine, for `journalctl --directory`. Also readable while the host is
    /// off or paused.
    pub fn journal(&self, host: &str) -> Result<PathBuf> {
        Ok(crate::disk::Disk::of(&self.dir, self.host(host)?.index).upper.join("var/log/journal"))
    }

    /// The path of a host's console log.
    pub fn console(&self, host: &str) -> Result<PathBuf> {
        Ok(crate::disk::Disk::of(&self.dir, self.host(host)?.index).console)
    }

    /// Runs a command as root in a host, and returns its output regardless of the exit code.
    pub fn exec(&self, host: &str, argv: &[&str]) -> Result<Output> {
        self.exec_with_stdin(host, argv, &[])
    }

    /// Like [`Self::exec`], with input.
    pub fn exec_with_stdin(&self, host: &str, argv: &[&str], stdin: &[u8]) -> Result<Output> {
        let mut command = self.exec_command(host, argv)?;
        capture(&format!("running a command in host {host}"), &mut command, stdin)
    }

    /// Like [`Self::exec`], but attached to this process's terminal. Returns the exit code.
    pub fn exec_attached(&self, host: &str, argv: &[&str]) -> Result<i32> {
        let mut command = self.exec_command(host, argv)?;
        command.stdin(Stdio::inherit()).stdout(Stdio::inherit()).stderr(Stdio::inherit());
        let status = command.status().map_err(|e| Error::Command {
            doing: format!("running a command in host {host}"),
            program: "nsenter".to_owned(),
            status: e.to_string(),
            stderr: String::new(),
        })?;
        Ok(exit_code(status))
    }

    /// Simulates a power loss: isolates the host, then kills all its processes. Its disk is kept, but a virtual machine
    /// loses its page cache.
    pub fn kill(&mut self, host: &str) -> Result<()> {
        self.kill_all(&[host])
    }

    /// Kills several hosts. All are isolated before the first process is killed.
    pub fn kill_all(&mut self, hosts: &[&str]) -> Result<()> {
        let (_lock, cgroups) = self.set_power(hosts, Power::Off)?;
        cgroups.iter().try_for_each(Cgroup::kill)
    }

    /// Boots a host from its existing disk, and waits until its sshd answers.
    pub fn start(&mut self, host: &str) -> Result<()> {
        self.start_all(&[host])
    }

    /// Boots hosts in parallel, and waits until all answer. Running hosts are not restarted.
    pub fn start_all(&mut self, hosts: &[&str]) -> Result<()> {
        let paused = self.status()?.into_iter().find(|h| h.health == Health::Paused && hosts.contains(&&*h.name));
        if let Some(host) = paused {
            return Err(self.wrong_state(&host.name, "paused", "resume it instead"));
        }
        let (_lock, cgroups) = self.set_power(hosts, Power::On)?;
        let started: Vec<HostState> = hosts.iter().map(|h| self.host(h).cloned()).collect::<Result<_>>()?;
        for (host, cgroup) in started.iter().zip(&cgroups) {
            if !cgroup.is_populated() {
                self.power_on(host)?;
            }
        }
        ready::wait(&self.names, &self.dir, &self.state.cuts, &started, RESTART_TIMEOUT)
    }

    /// Freezes a host's processes and drops all its traffic, including ARP.
    pub fn pause(&mut self, host: &str) -> Result<()> {
        self.pause_all(&[host])
    }

    /// Pauses several hosts at the same time.
    pub fn pause_all(&mut self, hosts: &[&str]) -> Result<()> {
        self.require_alive(hosts, "start it first")?;
        let (_lock, cgroups) = self.set_power(hosts, Power::Paused)?;
        cgroups.iter().try_for_each(|c| c.freeze(true))
    }

    /// Thaws a paused host, and then reconnects it.
    pub fn resume(&mut self, host: &str) -> Result<()> {
        self.resume_all(&[host])
    }

    /// Thaws paused hosts, and then reconnects all of them.
    pub fn resume_all(&mut self, hosts: &[&str]) -> Result<()> {
        for cgroup in self.require_alive(hosts, "start it instead")? {
            cgroup.freeze(false)?;
        }
        self.set_power(hosts, Power::On).map(drop)
    }

    /// Adds a network fault. Cuts accumulate until [`Lab::heal`] or [`Lab::heal_cut`].
    pub fn cut(&mut self, cut: Cut) -> Result<()> {
        let _lock = self.lock_and_reload()?;
        for name in cut.names().filter(|n| matches!(cut, Cut::Host(_) | Cut::Impaired { .. }) || *n != OPERATOR) {
            self.state.host(name)?;
        }
        let unplugged = self.unplugged_interface(&cut)?;
        if !self.state.cuts.contains(&cut) {
            self.state.cuts.push(cut);
        }
        self.state.save(&self.site)?;
        unplugged.iter().try_for_each(|interface| network::set_carrier(interface, false))?;
        faults::apply(&self.names, &self.state.hosts, &self.state.cuts)
    }

    /// Undoes all cuts. Paused and dead hosts stay as they are.
    pub fn heal(&mut self) -> Result<()> {
        self.retain_cuts(|_| false)
    }

    /// Undoes only this cut. Succeeds if it is already undone.
    pub fn heal_cut(&mut self, cut: &Cut) -> Result<()> {
        self.retain_cuts(|c| c != cut)
    }

    fn retain_cuts(&mut self, should_keep: impl Fn(&Cut) -> bool) -> Result<()> {
        let _lock = self.lock_and_reload()?;
        for cut in self.state.cuts.iter().filter(|cut| !should_keep(cut)) {
            self.unplugged_interface(cut)?.iter().try_for_each(|name| network::set_carrier(name, true))?;
        }
        self.state.cuts.retain(should_keep);
        self.state.save(&self.site)?;
        faults::apply(&self.names, &self.state.hosts, &self.state.cuts)
    }

    /// The interface that loses its carrier through this cut, if any. Fails if the link cannot be cut in this way.
    fn unplugged_interface(&self, cut: &Cut) -> Result<Option<String>> {
        let Cut::Link { host: name, network, unplugged } = cut else { return Ok(None) };
        let host = self.state.hosts.iter().find(|host| host.name == *name);
        match host {
            Some(host) if host.networks().all(|own| own != *network) => {
                Err(self.wrong_state(name, "not on this network", "see `quorate lab status`"))
            }
            _ if !unplugged => Ok(None),
            Some(host) if host.kind == HostKind::Container => Ok(Some(self.names.host_interface(host.index, *network))),
            _ => Err(self.wrong_state(name, "not a container", "cut its link without `--unplug`")),
        }
    }

    /// The current status of each host, in order.
    pub fn status(&self) -> Result<Vec<HostStatus>> {
        let state = State::load(&self.site, &self.state.name)?;
        let host_status = |host: &HostState| {
            let cgroup = self.host_cgroup(host.index)?;
            let pid = match host.kind {
                HostKind::Container => cgroup.init_pid(),
                HostKind::Vm => cgroup.qemu_pid(),
            };
            let health = match (pid, host.power) {
                (None, _) | (_, Power::Off) => Health::Dead,
                (Some(_), Power::Paused) => Health::Paused,
                (Some(_), Power::On) if faults::is_isolated(host, &state.cuts) => Health::Cut,
                (Some(_), Power::On) => Health::Running,
            };
            let cut_from = faults::partitioned_peers(&host.name, &state.cuts);
            let is_cut = |(number, _): &(usize, &str)| faults::is_link_cut(&host.name, *number, &state.cuts);
            let cut_links = state.network_names().enumerate().filter(is_cut).map(|(_, name)| name.to_owned()).collect();
            let addresses = state.addresses_of(host);
            Ok(HostStatus {
                name: host.name.clone(),
                address: host.address,
                health,
                pid,
                cut_from,
                addresses,
                cut_links,
            })
        };
        state.hosts.iter().map(host_status).collect()
    }

    /// Removes the lab completely.
    pub fn down(self) -> Result<()> {
        down::down(&self.site, &self.state.name).map(drop)
    }

    /// Starts a host in the background.
    pub(crate) fn power_on(&self, host: &HostState) -> Result<()> {
        match host.kind {
            HostKind::Container => container::start(&self.dir, &self.names, &self.state, host),
            HostKind::Vm => vm::start(&self.dir, &self.names, &self.state, host),
        }
    }

    /// The command line that runs a command in a host.
    fn exec_command(&self, host: &str, argv: &[&str]) -> Result<Command> {
        let host = self.host(host)?;
        match host.kind {
            HostKind::Container => container::exec_command(&self.names, &self.state, host, argv),
            HostKind::Vm => vm::exec_command(&self.dir, &self.names, &self.state, host, argv),
        }
    }

    fn host_cgroup(&self, index: usize) -> Result<Cgroup> {
        Ok(self.lab_cgroup()?.host(index))
    }

    pub(crate) fn lab_cgroup(&self) -> Result<Cgroup> {
        Cgroup::of_lab(&self.names.bridge())
    }

    /// Takes the lab's lock and reads its state again: another process may have changed it.
    pub(crate) fn lock_and_reload(&mut self) -> Result<File> {
        let lock = lock_lab(&self.site, &self.state.name)?;
        self.state = State::load(&self.site, &self.state.name)?;
        Ok(lock)
    }

    /// Records the hosts' power state and updates the nftables rules. Returns the lab's lock, and the hosts' cgroups in
    /// order.
    fn set_power(&mut self, hosts: &[&str], power: Power) -> Result<(File, Vec<Cgroup>)> {
        let lock = self.lock_and_reload()?;
        let mut cgroups = Vec::new();
        for name in hosts {
            let host = self.state.host_mut(name)?;
            host.power = power;
            let index = host.index;
            cgroups.push(self.host_cgroup(index)?);
        }
        self.state.save(&self.site)?;
        faults::apply(&self.names, &self.state.hosts, &self.state.cuts)?;
        Ok((lock, cgroups))
    }

    /// Fails if a host is dead. Returns the hosts' cgroups in order.
    fn require_alive(&self, hosts: &[&str], hint: &'static str) -> Result<Vec<Cgroup>> {
        let alive = |name: &&str| {
            let cgroup = self.host_cgroup(self.host(name)?.index)?;
            if cgroup.is_populated() { Ok(cgroup) } else { Err(self.wrong_state(name, "dead", hint)) }
        };
        hosts.iter().map(alive).collect()
    }

    fn wrong_state(&self, host: &str, state: &'static str, hint: &'static str) -> Error {
        Error::WrongState { lab: self.state.name.clone(), host: host.to_owned(), state, hint }
    }
}
