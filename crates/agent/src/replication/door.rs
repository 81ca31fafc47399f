//! The door of the primary: its gate and its virtual IP, in the order in which the protocol asks, with nothing slow
//! beside them.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::Duration;

use failover::Event;
use host_database::replication::{Gate, Site, withdraw};
use host_system::clock;
use host_system::vip::{Vip, announce};

use super::Inbox;

/// When, after the address was taken, it is announced again: a switch may have been busy, and a host that was cut off
/// may have announced it last.
const AGAIN: [Duration; 5] = [
    Duration::from_millis(200),
    Duration::from_millis(500),
    Duration::from_secs(1),
    Duration::from_secs(2),
    Duration::from_secs(4),
];
/// Interval of later announcements. While keepalived hands the address over to the agents, another host may announce it
/// long after the primary has taken it.
const REFRESH: Duration = Duration::from_secs(2);
/// Before what failed is tried again.
const RETRY: Duration = Duration::from_millis(200);

/// What is asked of the door.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ask {
    Open(Duration),
    /// Without the virtual IP.
    Read(Duration),
    Shut,
    Withdraw,
    Admit(BTreeSet<String>),
}

/// The door of this host.
pub struct Door {
    pub gate: Gate,
    /// The endpoint's address, and while it moves the former one.
    pub vips: Vec<Vip>,
    /// For each of them that is on a service network, the host's address there.
    pub service_addresses: BTreeMap<IpAddr, IpAddr>,
    pub site: Site,
    pub inbox: Inbox,
}

#[derive(Default)]
struct State {
    /// When the address was taken, and how often it was announced since.
    held: Option<(Duration, usize)>,
    /// When the address was last announced.
    announced: Duration,
    /// The interface that each address was last put on.
    interfaces: BTreeMap<IpAddr, String>,
    /// Who is to be admitted and is not yet.
    owed: Option<BTreeSet<String>>,
    /// Who was admitted last.
    admitted: Option<BTreeSet<String>>,
    /// Whether it could not be shut.
    ajar: bool,
}

impl Door {
    /// Works until the driver is gone.
    pub fn run(&self, asks: &Receiver<Ask>) {
        let mut state = State::default();
        loop {
            let next = state.next(clock::now());
            match asks.recv_timeout(next) {
                Ok(ask) => self.carry_out(ask, &mut state),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
            if state.ajar {
                self.shut(&mut state);
            }
            if let Some(hosts) = state.owed.take() {
                self.admit(hosts, &mut state);
            }
            self.announce(&mut state);
        }
    }

    fn carry_out(&self, ask: Ask, state: &mut State) {
        match ask {
            Ask::Open(until) => self.open(until, state),
            Ask::Read(until) => {
                self.let_in(|gate| gate.lend(until), state);
            }
            Ask::Shut => self.shut(state),
            Ask::Withdraw => {
                state.held = None;
                for error in self.vips.iter().filter_map(|vip| withdraw(vip, &self.gate).err()) {
                    tracing::warn!(%error, "cannot release the virtual IP; it will expire");
                }
            }
            Ask::Admit(hosts) => state.owed = Some(hosts),
        }
    }

    /// Whether clients are in now.
    fn let_in(&self, how: impl Fn(&Gate) -> Result<bool, host_system::Error>, state: &mut State) -> bool {
        state.ajar = false;
        let done = how(&self.gate).or_else(|error| {
            self.build_again(&error, state)?;
            how(&self.gate)
        });
        match done {
            Ok(true) => return true,
            Ok(false) => tracing::warn!("the lease expired before client access was enabled"),
            Err(error) => tracing::error!(%error, "cannot enable client access to the database"),
        }
        false
    }

    fn placed_vips(&self) -> impl Iterator<Item = Vip> {
        let own =
            |vip: &Vip| self.service_addresses.get(&vip.address).or(self.site.addresses.get(&self.site.me)).copied();
        self.vips.iter().map(move |vip| vip.following(own(vip)))
    }

    fn open(&self, until: Duration, state: &mut State) {
        if !self.let_in(|gate| gate.open(until), state) {
            return;
        }
        for vip in self.placed_vips() {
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

    /// Somebody may have loaded other rules into the packet filter, and thrown everything away before. Whoever could copy the
    /// log can do so again, and everybody else is shut out.
    fn build_again(&self, error: &host_system::Error, state: &mut State) -> Result<(), host_system::Error> {
        tracing::warn!(%error, "rebuilding the database's nftables rules");
        self.gate.prepare()?;
        state.owed = state.owed.take().or_else(|| state.admitted.clone());
        Ok(())
    }

    fn shut(&self, state: &mut State) {
        state.ajar = false;
        if let Err(error) = self.gate.shut() {
            tracing::error!(%error, "cannot block client access to the database; access will expire with the lease");
            state.ajar = true;
        }
    }

    fn admit(&self, hosts: BTreeSet<String>, state: &mut State) {
        let addresses: Vec<IpAddr> = hosts.iter().filter_map(|h| self.site.addresses.get(h)).copied().collect();
        match self.gate.admit(&addresses) {
            Ok(()) => {
                state.admitted = Some(hosts.clone());
                self.inbox.event(Event::Admitted(hosts));
            }
            Err(error) => {
                tracing::error!(%error, "cannot allow replicas through the database's nftables rules");
                state.owed = Some(hosts);
                if let Err(error) = self.build_again(&error, state) {
                    tracing::error!(%error, "cannot create the database's nftables rules");
                }
            }
        }
    }

    fn announce(&self, state: &mut State) {
        let Some((since, times)) = &mut state.held else { return };
        let due = times.checked_sub(1).map_or(Some(Duration::ZERO), |t| AGAIN.get(t).copied());
        if due.is_some_and(|due| clock::now().saturating_sub(*since) >= due) {
            *times += 1;
            self.send_announcement(state);
        }
    }

    fn send_announcement(&self, state: &mut State) {
        state.announced = clock::now();
        for error in self.placed_vips().filter_map(|vip| announce(&vip).err()) {
            tracing::warn!(%error, "cannot announce the virtual IP");
        }
    }
}

impl State {
    fn needs_refresh(&self, now: Duration) -> bool {
        self.held.is_some_and(|(_, times)| times > AGAIN.len()) && now >= self.announced + REFRESH
    }

    /// How long there is nothing to do.
    fn next(&self, now: Duration) -> Duration {
        if self.owed.is_some() || self.ajar {
            return RETRY;
        }
        let announcement = self.held.and_then(|(since, times)| Some(since + *AGAIN.get(times.checked_sub(1)?)?));
        announcement.map_or(Duration::from_secs(60), |at| at.saturating_sub(now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timed_announcements_end_after_a_few_seconds() {
        let state = |times| State { held: Some((Duration::from_secs(10), times)), ..State::default() };
        let next = |times, ms| state(times).next(Duration::from_millis(ms)).as_millis();
        assert_eq!(next(1, 10_050), 150);
        assert_eq!(next(5, 12_500), 1500);
        assert_eq!(next(6, 15_000), 60_000);
        assert_eq!(State { ajar: true, ..state(6) }.next(Duration::ZERO), RETRY);
    }

    #[test]
    fn only_a_held_address_is_announced_again() {
        let announced = Duration::from_secs(14);
        let state = State { held: Some((Duration::from_secs(10), 6)), announced, ..State::default() };
        assert!(!state.needs_refresh(announced + REFRESH / 2));
        assert!(state.needs_refresh(announced + REFRESH));
        assert!(!State { held: None, ..state }.needs_refresh(announced + REFRESH));
    }
}
