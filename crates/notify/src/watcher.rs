//! A machine outside the cluster that tells people the one thing that no host can: that all of them are gone.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use components::notify::notifiers;
use model::Cluster;
use secret::Secret;
use wire::Note;

use crate::daemon::{EACH, subject};
use crate::ledger::{Event, Ledger, State, TURN_S};
use crate::message::Words;
use crate::peers::{self, side_by_side};
use crate::send::Sender;

/// For so long nobody must have answered, or somebody again.
const LASTS: Duration = Duration::from_secs(20);
const ALERT: &str = "QuorateSiteLost";

/// Runs until the process is ended; `begins` hears whom it watches. It refuses to begin where nobody answers: that would be
/// a firewall, and no outage.
pub fn watch(
    cluster: &Cluster,
    secrets: &BTreeMap<String, Secret>,
    words: Words<'_>,
    me: &str,
    begins: impl FnOnce(&str),
) -> Result<(), Note> {
    let (hosts, addresses): (Vec<_>, Vec<SocketAddr>) = notifiers(cluster).into_iter().unzip();
    let names = hosts.iter().map(|host| host.name.as_str()).collect::<Vec<_>>().join(", ");
    let answers = || side_by_side(&addresses, |address| peers::ledger(*address)).iter().any(Option::is_some);
    if hosts.is_empty() {
        return Err(Note::new("notify-nobody"));
    }
    if !answers() {
        let places: Vec<_> = addresses.iter().map(SocketAddr::to_string).collect();
        return Err(Note::new("notify-unreached").with("hosts", places.join(", ")));
    }
    begins(&names);
    let sender = Sender { cluster, secrets, words };
    let (mut ledger, mut there, mut agreed, mut tried) = (Ledger::default(), true, Instant::now(), Instant::now());
    // So that a way out that is shut from here shows before it is needed.
    let channels = || sender.channels().map(|c| c.word().to_owned()).collect();
    let greeting = vec![Note::new("event-watched").with("cluster", &cluster.name)];
    ledger.add(Event::now(me, State::Healthy, [].into(), greeting, channels()));
    sender.deliver(&mut ledger);
    loop {
        if answers() == there {
            agreed = Instant::now();
        }
        let changes = agreed.elapsed() >= LASTS;
        if changes {
            (there, agreed) = (!there, Instant::now());
            let (state, alerts, notes) = if there {
                (State::Healthy, [].into(), vec![Note::new("event-site-back").with("cluster", &cluster.name)])
            } else {
                let gone = Note::new("event-site").with("hosts", &names);
                (State::Lost, [ALERT.to_owned()].into(), vec![subject(cluster, State::Lost), gone])
            };
            ledger.add(Event { mailed: sender.mailed(), ..Event::now(me, state, alerts, notes, channels()) });
        }
        if changes || tried.elapsed().as_secs() >= TURN_S {
            tried = Instant::now();
            sender.deliver(&mut ledger);
        }
        std::thread::sleep(EACH);
    }
}
