//! The watchdog: restarts keepalived and the proxies when they hang, and keeps each virtual IP on one host.
//!
//! A virtual IP is held either under a lease, with a lifetime that the kernel enforces, or by keepalived as VRRP
//! master. So a permanent assignment of it (a *copy*) that keepalived does not claim is stray, whichever program added
//! it.

mod hang;
mod interfaces;
mod keepalived;
mod stalling;

use std::collections::BTreeMap;
use std::io::Read;
use std::net::{IpAddr, Shutdown, TcpStream};
use std::time::Duration;
use std::{fs, io, thread};

use components::VIP_UNIT;
use host_system::addresses::{self, Assignment};
use host_system::command::{self, DEFAULT_TIMEOUT};
use host_system::resources::unit;
use host_system::store::Store;
use host_system::{Error, history, processes, systemd};
use sd_notify::NotifyState;
use wire::Note;
use wire::watchdog::{CONFIGURATION, Config, Wakeup};

use self::hang::{HangDetector, Thread};
use self::stalling::StallingUnits;
use crate::{faults, probes};

const ROUND_INTERVAL: Duration = Duration::from_millis(500);
/// Rounds before a new copy is evaluated. Meanwhile a lease holder gives its copy a lifetime again.
const GRACE_ROUNDS: u32 = 3;
/// Rounds before keepalived is queried again after it did not answer.
const RETRY_ROUNDS: u32 = 10;
/// Rounds before keepalived is queried again after it confirmed a copy. It logs each query, and removes its own address
/// when it stops being master.
const RECHECK_ROUNDS: u32 = 600;

struct Watchdog {
    store: Store,
    detectors: BTreeMap<String, HangDetector>,
    stalling: StallingUnits,
    /// Permanent copies of virtual IPs, with the rounds left until each is evaluated.
    copies: BTreeMap<Assignment, u32>,
    /// The interface that had each of the host's own addresses in the previous round.
    interfaces: BTreeMap<IpAddr, String>,
}

pub fn run() -> ! {
    systemd::disable_core_dumps();
    let store = Store::new(wire::STATE_DIR);
    let mut watchdog = Watchdog {
        store,
        detectors: BTreeMap::new(),
        stalling: StallingUnits::default(),
        copies: BTreeMap::new(),
        interfaces: BTreeMap::new(),
    };
    let mut logged = None;
    loop {
        let _ = sd_notify::notify(&[NotifyState::Watchdog]);
        let error = load().and_then(|config| watchdog.round(&config)).err().map(|error| error.to_string());
        if let Some(error) = error.as_ref().filter(|_| error != logged) {
            tracing::error!(%error, "the watchdog failed and will retry");
        }
        logged = error;
        thread::sleep(ROUND_INTERVAL);
    }
}

fn load() -> Result<Config, Error> {
    let config = fs::read(CONFIGURATION).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
    config.map_err(Error::file("cannot read", CONFIGURATION))
}

impl Watchdog {
    fn round(&mut self, config: &Config) -> Result<(), Error> {
        let hung: Vec<_> =
            config.units.iter().filter(|(name, wakeup)| self.is_hung(name, wakeup)).map(|(name, _)| name).collect();
        let mut outcome = self.check_addresses(config, hung.iter().any(|name| *name == VIP_UNIT));
        // A unit that a drill has frozen must stay frozen, because the drill's prediction assumes that.
        for name in hung.into_iter().filter(|name| !faults::is_frozen(&self.store, name)) {
            self.detectors.remove(name);
            outcome = outcome.and(restart(name));
        }
        outcome
            .and(self.stalling.update(config.units.keys()))
            .and(crate::pause::end_if_missed())
            .and(crate::pause::ensure_pinned())
    }

    /// Whether the unit is in the manifest. Until then, it may run with a configuration that is not the cluster's.
    fn manages(&self, name: &str) -> bool {
        self.store.owns(&format!("unit:{name}")).unwrap_or(false)
    }

    fn is_hung(&mut self, name: &str, wakeup: &Wakeup) -> bool {
        let processes = processes::pids(name);
        // keepalived's checker process survives the reload that removes its last check, and then sleeps indefinitely. Only
        // the VRRP process always has a timer, for its scripts.
        let essential = processes.iter().copied().find(|id| name == VIP_UNIT && keepalived::is_vrrp_process(*id));
        let threads = processes.into_iter().flat_map(Thread::all_of).collect();
        self.detectors.entry(name.to_owned()).or_default().is_hung(threads, essential, || wake(wakeup))
            && self.manages(name)
    }

    fn check_addresses(&mut self, config: &Config, keepalived_hangs: bool) -> Result<(), Error> {
        if config.virtual_ips.is_empty() {
            return Ok(());
        }
        let all = addresses::list().map_err(|error| Error::Other(format!("cannot list IP addresses: {error}")))?;
        let locate = |own: &IpAddr| Some((*own, all.iter().find(|it| it.address == *own)?.interface.clone()));
        let interfaces = config.service_addresses.values().chain([&config.address]).filter_map(locate).collect();
        let settled = std::mem::replace(&mut self.interfaces, interfaces) == self.interfaces;
        let copies = all.into_iter().filter(|copy| copy.permanent && config.virtual_ips.contains(&copy.address));
        let removed = self.remove_strays(config, copies.filter(|copy| !copy.is_local_only()), keepalived_hangs);
        if settled
            && config.units.contains_key(VIP_UNIT)
            && let Some(files) =
                interfaces::KeepalivedFiles::read().and_then(|it| it.with_interfaces(config.address, &self.interfaces))
            && self.manages(VIP_UNIT)
        {
            tracing::warn!(interfaces = ?self.interfaces, "an address has moved to another interface; moving keepalived");
            files.install()?;
        }
        removed
    }

    fn remove_strays(
        &mut self,
        config: &Config,
        copies: impl Iterator<Item = Assignment>,
        keepalived_hangs: bool,
    ) -> Result<(), Error> {
        let (known, mut held) = (std::mem::take(&mut self.copies), None);
        for copy in copies {
            let own = config.service_addresses.get(&copy.address).unwrap_or(&config.address);
            let wait = match known.get(&copy).copied().unwrap_or(GRACE_ROUNDS) {
                _ if keepalived_hangs => None,
                rounds @ 1.. => Some(rounds - 1),
                _ if self.interfaces.get(own) != Some(&copy.interface) => None,
                _ => match held.get_or_insert_with(keepalived::held_addresses) {
                    None => Some(RETRY_ROUNDS),
                    Some(held) => held
                        .iter()
                        .any(|net| (net.addr(), net.prefix_len()) == (copy.address, copy.prefix))
                        .then_some(RECHECK_ROUNDS),
                },
            };
            if let Some(rounds) = wait {
                self.copies.insert(copy, rounds);
            } else {
                tracing::warn!(address = %copy.address, interface = %copy.interface, "removing a stray virtual IP");
                copy.remove().map_err(|error| Error::Other(format!("cannot remove {}: {error}", copy.address)))?;
            }
        }
        Ok(())
    }
}

/// Wakes an idle worker, for example by connecting to it, and returns whether work is now pending. The kernel queues a
/// connection even if no worker accepts it.
fn wake(wakeup: &Wakeup) -> bool {
    match wakeup {
        Wakeup::Timer => true,
        Wakeup::Unix(path) => {
            probes::haproxy::connect(path).err().is_none_or(|error| error.kind() == io::ErrorKind::WouldBlock)
        }
        Wakeup::Tcp(address) => TcpStream::connect_timeout(address, ROUND_INTERVAL).is_ok_and(is_unanswered),
    }
}

/// An answered connection does not prove that the workers were woken: a DNAT rule may have sent it to another server.
fn is_unanswered(mut stream: TcpStream) -> bool {
    let sent = stream.set_read_timeout(Some(ROUND_INTERVAL)).and_then(|()| stream.shutdown(Shutdown::Write));
    sent.and_then(|()| stream.read_exact(&mut [0])).is_err_and(|error| error.kind() == io::ErrorKind::WouldBlock)
}

fn restart(name: &str) -> Result<(), Error> {
    // systemd's own timeouts cover a unit that is starting or stopping.
    if !unit::is_running_state(&systemd::unit(name).active) {
        return Ok(());
    }
    tracing::warn!(unit = name, "restarting a hung unit");
    history::record_repair(None, Note::new("history-hung-unit").with("unit", name));
    // A hung process ignores SIGTERM, and systemd refuses to restart a frozen cgroup.
    command::run("systemctl", &["thaw", name], DEFAULT_TIMEOUT)?;
    command::run("systemctl", &["kill", "--signal=KILL", name], DEFAULT_TIMEOUT)?;
    command::run_checked("systemctl", &["--no-block", "restart", name], DEFAULT_TIMEOUT).map(drop)
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn a_tcp_wakeup_counts_as_pending_only_while_it_is_unanswered() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let answered = TcpStream::connect(address).unwrap();
        listener.accept().unwrap().0.shutdown(Shutdown::Both).unwrap();
        assert!(!is_unanswered(answered));
        assert!(wake(&Wakeup::Tcp(address)));
    }
}
