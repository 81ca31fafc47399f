//! Watches the cluster from an external machine, and reports when all notifiers are unreachable.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use components::notify::notifiers;
use model::Cluster;
use secret::Secret;
use wire::Note;

use crate::daemon::{POLL_INTERVAL, subject};
use crate::ledger::{Event, Ledger, State, TURN_S};
use crate::message::Translator;
use crate::peers::{self, parallel_map};
use crate::send::Sender;

/// How long a change of reachability must last before it is reported.
const DEBOUNCE: Duration = Duration::from_secs(20);
const ALERT: &str = "QuorateSiteLost";

/// Runs until the process is terminated. `on_start` receives the names of the watched hosts. Fails if no notifier
/// responds at the start, which suggests a firewall rather than an outage.
pub fn watch(
    cluster: &Cluster,
    secrets: &BTreeMap<String, Secret>,
    translate: Translator<'_>,
    own_name: &str,
    on_start: impl FnOnce(&str),
) -> Result<(), Note> {
    let (hosts, addresses): (Vec<_>, Vec<SocketAddr>) = notifiers(cluster).into_iter().unzip();
    let names = hosts.iter().map(|host| host.name.as_str()).collect::<Vec<_>>().join(", ");
    let any_responds = || parallel_map(&addresses, |address| peers::fetch_ledger(*address)).iter().any(Option::is_some);
    if hosts.is_empty() {
        return Err(Note::new("notify-nobody"));
    }
    if !any_responds() {
        let address_list: Vec<_> = addresses.iter().map(SocketAddr::to_string).collect();
        return Err(Note::new("notify-unreached").with("hosts", address_list.join(", ")));
    }
    on_start(&names);
    let sender = Sender { cluster, secrets, translate };
    let (mut ledger, mut reachable, mut last_confirmed, mut last_attempt) =
        (Ledger::default(), true, Instant::now(), Instant::now());
    // Send a test message, so that blocked outbound connections are noticed before an outage.
    let channels = || sender.channels().map(|c| c.name().to_owned()).collect();
    let greeting = vec![Note::new("event-watched").with("cluster", &cluster.name)];
    ledger.add(Event::now(own_name, State::Healthy, [].into(), greeting, channels()));
    sender.deliver(&mut ledger);
    loop {
        if any_responds() == reachable {
            last_confirmed = Instant::now();
        }
        let has_changed = last_confirmed.elapsed() >= DEBOUNCE;
        if has_changed {
            (reachable, last_confirmed) = (!reachable, Instant::now());
            let (state, alerts, notes) = if reachable {
                (State::Healthy, [].into(), vec![Note::new("event-site-back").with("cluster", &cluster.name)])
            } else {
                let site_note = Note::new("event-site").with("hosts", &names);
                (State::Lost, [ALERT.to_owned()].into(), vec![subject(cluster, State::Lost), site_note])
            };
            ledger.add(Event {
                mail_settings_hash: sender.mail_settings_hash(),
                ..Event::now(own_name, state, alerts, notes, channels())
            });
        }
        if has_changed || last_attempt.elapsed().as_secs() >= TURN_S {
            last_attempt = Instant::now();
            sender.deliver(&mut ledger);
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}
