//! Injects and reverts the faults of a trial. In case this process dies, each fault also has an independent undo: a
//! timer on the host, or a supervisor process outside the test host.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, UdpSocket};
use std::time::Duration;

use model::HostName;
use runner::Fleet;
use wire::fault::{Cut, Direction};
use wire::{Fault, Injection, Note, code};

use super::{Conductor, REQUEST_TIMEOUT, UNDO_TIMEOUT, is_connected};
use crate::lab::{CancelUndo, LabFault};
use crate::trial::{HostFault, InjectionMethod, Partition, Trial};

/// The faults that are currently injected.
pub(super) struct ActiveFaults {
    /// Test hosts that are powered off or paused.
    halted: Vec<LabFault>,
    /// A partition that the lab (the local test environment) applies from outside the test hosts.
    partition: Option<LabFault>,
    undo_cancellers: Vec<CancelUndo>,
    /// The host and identifier of each fault that was sent to a helper.
    injected: Vec<(HostName, String)>,
}

impl Conductor<'_> {
    /// Injects all of the trial's faults at once.
    pub(super) fn inject(
        &mut self,
        fleet: &Fleet,
        trial: &Trial,
        token: u64,
        drill: &str,
    ) -> Result<ActiveFaults, Note> {
        let hosts_with = |wanted: InjectionMethod| -> Vec<String> {
            trial.faults.iter().filter(|s| s.how == wanted).map(|s| s.host.to_string()).collect()
        };
        let halt = |how, fault: fn(Vec<String>) -> LabFault| {
            Some(hosts_with(how)).filter(|hosts| !hosts.is_empty()).map(fault)
        };
        let halted = halt(InjectionMethod::Kill, LabFault::PowerOff)
            .into_iter()
            .chain(halt(InjectionMethod::Pause, LabFault::Pause));
        let cut = trial.partition.as_ref().filter(|_| self.lab.is_some()).map(lab_partition);
        let mut active =
            ActiveFaults { halted: halted.collect(), partition: cut, undo_cancellers: vec![], injected: vec![] };
        // A host behind the lab's partition is unreachable, so its faults must be injected first.
        let is_behind_partition =
            |s: &HostFault| trial.partition.as_ref().is_some_and(|partition| partition.near.contains(&s.host));
        let outcome = if active.partition.is_some() && trial.faults.iter().any(is_behind_partition) {
            self.inject_on_hosts(fleet, trial, token, drill, &mut active)
                .and_then(|()| self.inject_from_lab(&mut active))
        } else {
            self.inject_from_lab(&mut active)
                .and_then(|()| self.inject_on_hosts(fleet, trial, token, drill, &mut active))
        };
        match outcome {
            Ok(()) => Ok(active),
            Err(note) => {
                let undo_errors = self.undo(fleet, active);
                if undo_errors.is_empty() {
                    return Err(note);
                }
                let seconds = self.settings.undo_after_ms / 1000;
                Err(Note::new("drill-half-broken")
                    .with_note("error", &note)
                    .with("left", undo_errors.join("; "))
                    .with("seconds", seconds))
            }
        }
    }

    /// Kills, pauses and partitions test hosts from outside.
    fn inject_from_lab(&mut self, active: &mut ActiveFaults) -> Result<(), Note> {
        if active.halted.is_empty() && active.partition.is_none() {
            return Ok(());
        }
        let after = Duration::from_millis(self.settings.undo_after_ms);
        let lab = self.lab.as_mut().ok_or_else(|| Note::new("drill-no-lab"))?;
        let failed = |e: String| Note::new("drill-not-broken").with("error", e);
        // Schedule every undo before injecting anything.
        for fault in active.halted.iter().chain(&active.partition) {
            active.undo_cancellers.push(lab.schedule_undo(fault, after).map_err(failed)?);
        }
        active.partition.iter().chain(&active.halted).try_for_each(|fault| lab.inject(fault)).map_err(failed)
    }

    /// Injects all other faults through the hosts' helpers.
    fn inject_on_hosts(
        &self,
        fleet: &Fleet,
        trial: &Trial,
        token: u64,
        drill: &str,
        active: &mut ActiveFaults,
    ) -> Result<(), Note> {
        let mut injections = Vec::new();
        let mut host_faults = trial.faults.clone();
        if let (Some(partition), None) = (&trial.partition, &self.lab) {
            host_faults.extend(self.host_partition(partition));
        }
        for (index, host_fault) in host_faults.iter().enumerate() {
            let InjectionMethod::Fault(fault) = &host_fault.how else { continue };
            if !is_connected(fleet, &host_fault.host) {
                let unknown =
                    || Note::new(code::HOST_UNREACHABLE).with("host", &host_fault.host).with("error", "no connection");
                return Err(fleet.absent.get(&host_fault.host).cloned().unwrap_or_else(unknown));
            }
            let injection = Injection {
                id: format!("{drill}-{index}"),
                cluster: self.cluster.name.clone(),
                token,
                fault: self.exempt_own_ssh(fault, &host_fault.host),
                undo_after_ms: self.settings.undo_after_ms,
            };
            active.injected.push((host_fault.host.clone(), injection.id.clone()));
            injections.push((host_fault.host.clone(), injection));
        }
        let answers = self.runtime.block_on(async {
            let mut tasks = tokio::task::JoinSet::new();
            for (host, injection) in injections {
                let Some(link) = fleet.links.get(&host).cloned() else { continue };
                // A host that is reset cannot respond.
                let is_reset = matches!(injection.fault, Fault::Reset);
                tasks.spawn(async move {
                    let answer = link.call(runner::connection::call::inject(injection), REQUEST_TIMEOUT).await;
                    if is_reset { Ok(()) } else { answer }
                });
            }
            tasks.join_all().await
        });
        answers.into_iter().collect()
    }

    /// Exempts the drill's SSH connection from a network fault, so that it can still observe and undo.
    fn exempt_own_ssh(&self, fault: &Fault, host: &HostName) -> Fault {
        let mut fault = fault.clone();
        if let Fault::Cut(Cut { except_ssh_of, .. })
        | Fault::CutLink { except_ssh_of, .. }
        | Fault::Impair { except_ssh_of, .. } = &mut fault
        {
            *except_ssh_of = self.cluster.host(host).and_then(|h| own_address_towards(h.ssh_address()));
        }
        fault
    }

    /// Partitions real hosts with their own packet filters. The near hosts drop packets from the far hosts and the
    /// clients. The far hosts drop packets from the near hosts, because only the receiver can drop a broadcast.
    fn host_partition(&self, partition: &Partition) -> Vec<HostFault> {
        let addresses = |hosts: &[HostName]| -> Vec<IpAddr> {
            hosts.iter().filter_map(|h| self.cluster.host(h)).flat_map(model::Host::own_addresses).collect()
        };
        let cut_from = |host: &HostName, from: Vec<IpAddr>| HostFault {
            host: host.clone(),
            how: InjectionMethod::Fault(Fault::Cut(Cut { from, direction: Direction::Both, except_ssh_of: None })),
        };
        let near = partition.near.iter().map(|host| {
            let own_address = self.cluster.host(host).and_then(|h| own_address_towards(h.ssh_address()));
            cut_from(host, addresses(&partition.far).into_iter().chain(own_address).collect())
        });
        let far = partition.far.iter().map(|host| cut_from(host, addresses(&partition.near)));
        near.chain(far).collect()
    }

    /// Reverts all faults. Returns a message for each one that could not be reverted.
    pub(super) fn undo(&mut self, fleet: &Fleet, active: ActiveFaults) -> Vec<String> {
        let mut errors = Vec::new();
        if let Some(lab) = self.lab.as_mut() {
            errors
                .extend(active.halted.iter().rev().chain(&active.partition).filter_map(|fault| lab.undo(fault).err()));
        }
        if errors.is_empty() {
            errors.extend(active.undo_cancellers.into_iter().filter_map(|cancel| cancel().err()));
        }
        let answers = self.runtime.block_on(async {
            let mut tasks = tokio::task::JoinSet::new();
            for (host, id) in active.injected {
                let Some(link) = fleet.links.get(&host).cloned() else { continue };
                tasks.spawn(async move {
                    let answer = link.call(runner::connection::call::undo(id), UNDO_TIMEOUT).await;
                    // A lost host reverts the fault itself. The check for leftovers verifies that at the end.
                    answer.err().filter(|n| n.code != code::HOST_LOST).map(|n| format!("{host}: {n}"))
                });
            }
            tasks.join_all().await
        });
        errors.extend(answers.into_iter().flatten());
        errors
    }
}

fn lab_partition(partition: &Partition) -> LabFault {
    let names = |hosts: &[HostName]| hosts.iter().map(ToString::to_string).collect();
    LabFault::Partition { near: names(&partition.near), far: names(&partition.far) }
}

/// This machine's address as a host sees it.
fn own_address_towards(host: IpAddr) -> Option<IpAddr> {
    let any: IpAddr = if host.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0)).ok()?;
    // This sends nothing; the kernel only selects the route.
    socket.connect((host, 9)).ok()?;
    socket.local_addr().ok().map(|a| a.ip())
}
