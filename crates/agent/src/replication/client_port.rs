//! Controls access to the primary database: its nftables rules (the gate) and its virtual IP. Commands run in the order
//! in which the failover protocol sends them, on a thread that does no slow work.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::Duration;

use failover::Event;
use host_database::replication::{Gate, ReplicationHost, release_address};
use host_system::clock;
use host_system::vip::{Vip, announce};

use super::Inbox;

/// The times after acquiring the address at which it is announced again. A switch may have been busy, or a partitioned
/// host may have announced it last.
const ANNOUNCEMENT_SCHEDULE: [Duration; 5] = [
    Duration::from_millis(200),
    Duration::from_millis(500),
    Duration::from_secs(1),
    Duration::from_secs(2),
    Duration::from_secs(4),
];
/// Interval of later announcements. While keepalived hands the address over to the agents, another host may announce it
/// long after the primary has taken it.
const REFRESH_INTERVAL: Duration = Duration::from_secs(2);
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Command {
    /// Allows clients and holds the virtual IP until this time.
    Open(Duration),
    /// Like `Open`, but without the virtual IP.
    OpenReadOnly(Duration),
    Close,
    ReleaseVip,
    AdmitReplicas(BTreeSet<String>),
}

pub struct ClientPort {
    pub gate: Gate,
    /// The endpoint's virtual IP, and the previous one during an address change.
    pub vips: Vec<Vip>,
    /// Maps each virtual IP on a service network to this host's address on that network.
    pub service_addresses: BTreeMap<IpAddr, IpAddr>,
    pub site: ReplicationHost,
    pub inbox: Inbox,
}

#[derive(Default)]
struct State {
    /// When the virtual IP was acquired, and how many times it has been announced since.
    held: Option<(Duration, usize)>,
    announced_at: Duration,
    /// The interface that each address was last assigned to.
    interfaces: BTreeMap<IpAddr, String>,
    /// The replicas that still have to be admitted through the gate.
    pending_admission: Option<BTreeSet<String>>,
    /// The replicas that were last admitted.
    admitted: Option<BTreeSet<String>>,
    /// Closing the gate has failed, and must be retried.
    close_failed: bool,
}

impl ClientPort {
    /// Executes commands until the driver drops its sender.
    pub fn run(&self, commands: &Receiver<Command>) {
        let mut state = State::default();
        loop {
            let next = state.time_until_next_action(clock::now());
            match commands.recv_timeout(next) {
                Ok(command) => self.execute(command, &mut state),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
            if state.close_failed {
                self.close(&mut state);
            }
            if let Some(hosts) = state.pending_admission.take() {
                self.admit(hosts, &mut state);
            }
            self.announce(&mut state);
        }
    }

    fn execute(&self, command: Command, state: &mut State) {
        match command {
            Command::Open(until) => self.open(until, state),
            Command::OpenReadOnly(until) => {
                self.open_gate(|gate| gate.open_without_address(until), state);
            }
            Command::Close => self.close(state),
            Command::ReleaseVip => {
                state.held = None;
                for error in self.vips.iter().filter_map(|vip| release_address(vip, &self.gate).err()) {
                    tracing::warn!(%error, "cannot release the virtual IP; it will expire");
                }
            }
            Command::AdmitReplicas(hosts) => state.pending_admission = Some(hosts),
        }
    }

    /// Opens the gate with `open`, and returns whether clients have access now.
    fn open_gate(&self, open: impl Fn(&Gate) -> Result<bool, host_system::Error>, state: &mut State) -> bool {
        state.close_failed = false;
        let result = open(&self.gate).or_else(|error| {
            self.rebuild_rules(&error, state)?;
            open(&self.gate)
        });
        match result {
            Ok(true) => return true,
            Ok(false) => tracing::warn!("the lease expired before client access was enabled"),
            Err(error) => tracing::error!(%error, "cannot enable client access to the database"),
        }
        false
    }

    fn vips_with_interfaces(&self) -> impl Iterator<Item = Vip> {
        let host_address =
            |vip: &Vip| self.service_addresses.get(&vip.address).or(self.site.addresses.get(&self.site.me)).copied();
        self.vips.iter().map(move |vip| vip.on_current_interface(host_address(vip)))
    }

    fn open(&self, until: Duration, state: &mut State) {
        if !self.open_gate(|gate| gate.open(until), state) {
            return;
        }
        for vip in self.vips_with_interfaces() {
            // A bridge may have another MAC address, so the announcements begin again.
            if state
                .interfaces
                .insert(vip.address, vip.interface.clone())
                .is_some_and(|previous| previous != vip.interface)
            {
                state.held = None;
            }
            match vip.hold(until) {
                Ok(()) => state.held = state.held.or(Some((clock::now(), 0))),
                Err(error) => tracing::error!(%error, "cannot acquire the virtual IP"),
            }
        }
        // Tied to a lease renewal rather than a timer, so that a deposed primary attracts no clients.
        if state.needs_refresh(clock::now()) {
            self.send_announcement(state);
        }
    }

    /// Recreates the nftables rules, which another tool may have flushed. The replicas that were admitted are admitted
    /// again, and all other hosts are blocked.
    fn rebuild_rules(&self, error: &host_system::Error, state: &mut State) -> Result<(), host_system::Error> {
        tracing::warn!(%error, "rebuilding the database's nftables rules");
        self.gate.prepare()?;
        state.pending_admission = state.pending_admission.take().or_else(|| state.admitted.clone());
        Ok(())
    }

    fn close(&self, state: &mut State) {
        state.close_failed = false;
        if let Err(error) = self.gate.close() {
            tracing::error!(%error, "cannot block client access to the database; access will expire with the lease");
            state.close_failed = true;
        }
    }

    fn admit(&self, hosts: BTreeSet<String>, state: &mut State) {
        let addresses: Vec<IpAddr> = hosts.iter().filter_map(|h| self.site.addresses.get(h)).copied().collect();
        match self.gate.admit(&addresses) {
            Ok(()) => {
                state.admitted = Some(hosts.clone());
                self.inbox.send_event(Event::ReplicasAdmitted(hosts));
            }
            Err(error) => {
                tracing::error!(%error, "cannot allow replicas through the database's nftables rules");
                state.pending_admission = Some(hosts);
                if let Err(error) = self.rebuild_rules(&error, state) {
                    tracing::error!(%error, "cannot create the database's nftables rules");
                }
            }
        }
    }

    fn announce(&self, state: &mut State) {
        let Some((since, times)) = &mut state.held else { return };
        let due = times.checked_sub(1).map_or(Some(Duration::ZERO), |t| ANNOUNCEMENT_SCHEDULE.get(t).copied());
        if due.is_some_and(|due| clock::now().saturating_sub(*since) >= due) {
            *times += 1;
            self.send_announcement(state);
        }
    }

    fn send_announcement(&self, state: &mut State) {
        state.announced_at = clock::now();
        for error in self.vips_with_interfaces().filter_map(|vip| announce(&vip).err()) {
            tracing::warn!(%error, "cannot announce the virtual IP");
        }
    }
}

impl State {
    fn needs_refresh(&self, now: Duration) -> bool {
        self.held.is_some_and(|(_, times)| times > ANNOUNCEMENT_SCHEDULE.len())
            && now >= self.announced_at + REFRESH_INTERVAL
    }

    fn time_until_next_action(&self, now: Duration) -> Duration {
        if self.pending_admission.is_some() || self.close_failed {
            return RETRY_INTERVAL;
        }
        let announcement =
            self.held.and_then(|(since, times)| Some(since + *ANNOUNCEMENT_SCHEDULE.get(times.checked_sub(1)?)?));
        announcement.map_or(Duration::from_secs(60), |at| at.saturating_sub(now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scheduled_vip_announcements_end_after_a_few_seconds() {
        let state = |times| State { held: Some((Duration::from_secs(10), times)), ..State::default() };
        let next = |times, ms| state(times).time_until_next_action(Duration::from_millis(ms)).as_millis();
        assert_eq!(next(1, 10_050), 150);
        assert_eq!(next(5, 12_500), 1500);
        assert_eq!(next(6, 15_000), 60_000);
        assert_eq!(State { close_failed: true, ..state(6) }.time_until_next_action(Duration::ZERO), RETRY_INTERVAL);
    }

    #[test]
    fn vip_announcements_are_refreshed_only_while_the_vip_is_held() {
        let announced = Duration::from_secs(14);
        let state = State { held: Some((Duration::from_secs(10), 6)), announced_at: announced, ..State::default() };
        assert!(!state.needs_refresh(announced + REFRESH_INTERVAL / 2));
        assert!(state.needs_refresh(announced + REFRESH_INTERVAL));
        assert!(!State { held: None, ..state }.needs_refresh(announced + REFRESH_INTERVAL));
    }
}
