//! The notifier of a host. All of them watch; the first that answers enters events, and they send in turns.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{fs, io};

use components::notify::{Config, ESTABLISHED, LEDGER, TROUBLE, notifiers, secret_file};
use model::{Cluster, HostName};
use secret::Secret;
use serde::Serialize;
use wire::{AGENT_PORT, Note};

use crate::alarms::{Alarms, Evaluator, Severity, lines};
use crate::ledger::{Event, Ledger, State, TURN_S, has_turn};
use crate::message::Words;
use crate::patience::Patience;
use crate::peers::{self, side_by_side};
use crate::promql::Metrics;
use crate::send::Sender;
use crate::{Error, feedback};

/// Between two rounds.
pub const EACH: Duration = Duration::from_secs(2);
/// Seconds for which a cluster that was never well is taken to be in its first deployment.
const DEPLOYING_S: u64 = 600;
/// Seconds after which every notifier is taken to have a secret that this one has got.
const SPREAD_S: i64 = 10;
/// An unfinished run that began longer ago was abandoned.
const LONGEST_RUN: Duration = Duration::from_secs(components::COPY_LIMIT);

fn read(path: &Path) -> Result<String, Error> {
    fs::read_to_string(path).map_err(|source| Error::Read { path: path.to_owned(), source })
}

/// What a host's notifier is told.
pub fn configuration(path: &Path) -> Result<Config, Error> {
    serde_json::from_str(&read(path)?).map_err(|error| Error::Read { path: path.to_owned(), source: error.into() })
}

/// Runs until the process is ended. `path` is the file that `config` was read from. `unfinished_run_age` returns
/// the time since a run that has not finished began on this host.
pub fn run(
    config: &Config,
    path: &Path,
    words: Words<'_>,
    unfinished_run_age: fn() -> Option<Duration>,
) -> Result<(), Error> {
    let cluster = &config.cluster;
    let secret = |(name, _): (String, _)| Ok((name.clone(), Secret::new(read(&secret_file(&name))?)));
    let secrets: BTreeMap<_, _> = cluster.notify_secrets().into_iter().map(secret).collect::<Result<_, Error>>()?;
    let changed_s = secrets.keys().filter_map(|name| Some(fs::metadata(secret_file(name)).ok()?.mtime())).max();
    let all: Vec<_> = notifiers(cluster).into_iter().map(|(host, address)| (host.name.clone(), address)).collect();
    let address = all.iter().find(|(host, _)| *host == config.host).ok_or(Error::NotHere)?.1;
    let listener = TcpListener::bind(address).map_err(|source| Error::Listen { address, source })?;
    // One that is lost or damaged comes back from the others.
    let ledger: Ledger = load(LEDGER);
    let shown = Arc::new(Mutex::new(ledger.clone()));
    let served = Arc::clone(&shown);
    std::thread::spawn(move || peers::serve(&listener, &served));
    let mut notifier = Notifier {
        host: &config.host,
        all,
        evaluator: Evaluator::new(cluster, load(ESTABLISHED))?,
        metrics: Metrics::default(),
        sender: Sender { cluster, secrets: &secrets, words },
        started: Instant::now(),
        changed_s,
        patience: Patience::default(),
        ledger,
        shown,
        tried: 0,
        refused: BTreeMap::new(),
    };
    let mut last_modified = None;
    loop {
        let begun = Instant::now();
        let modified = fs::metadata(path).and_then(|file| file.modified()).ok();
        if modified != last_modified
            && let Ok(next) = configuration(path)
        {
            notifier.evaluator.prepare_for(&next.cluster);
            last_modified = modified;
        }
        notifier.round(unfinished_run_age);
        std::thread::sleep(EACH.saturating_sub(begun.elapsed()));
    }
}

struct Notifier<'a> {
    host: &'a HostName,
    /// This one among them.
    all: Vec<(HostName, SocketAddr)>,
    evaluator: Evaluator<'a>,
    metrics: Metrics,
    sender: Sender<'a>,
    started: Instant,
    /// When a URL or a password was written last, in seconds since 1970.
    changed_s: Option<i64>,
    patience: Patience,
    ledger: Ledger,
    /// As the others get it, and as it is on the disk.
    shown: Arc<Mutex<Ledger>>,
    /// The last turn in which this one has sent.
    tried: u64,
    /// Why channels did not take a message then.
    refused: BTreeMap<&'static str, String>,
}

impl Notifier<'_> {
    fn round(&mut self, unfinished_run_age: fn() -> Option<Duration>) {
        let cluster = self.sender.cluster;
        let of =
            |host: &model::Host| Some((host.name.clone(), peers::metrics(SocketAddr::new(host.address, AGENT_PORT))?));
        self.metrics.record(side_by_side(&cluster.hosts, of).into_iter().flatten(), self.started.elapsed().as_secs());
        // Last, so that what another one has just sent is known.
        let (place, of) = self.copy_ledgers();
        let changing = unfinished_run_age().is_some_and(|age| age < LONGEST_RUN);
        let mut alarms = self.evaluator.alarms(&self.metrics, changing);
        feedback::suppress(&mut alarms, cluster, &self.ledger);
        save(ESTABLISHED, &self.evaluator.established);
        if let Some(event) = self.event(&alarms, changing).filter(|_| place == 0) {
            self.ledger.add(event);
            self.keep();
        }
        let now_s = u64::try_from(crate::now_s()).unwrap_or_default();
        if has_turn(place, of, now_s) && self.tried != now_s / TURN_S {
            self.tried = now_s / TURN_S;
            // During a backoff, the notifier that was rejected keeps showing the server's full answer.
            let waiting = self.ledger.mail.backoff(crate::now_s()).is_some();
            let answer = self.refused.remove_entry("email").filter(|_| waiting);
            self.refused = self.sender.deliver(&mut self.ledger);
            self.refused.extend(answer);
        }
        self.keep();
        self.refused.retain(|channel, _| self.ledger.owed(channel).is_some());
        if self.refused.is_empty() {
            match self.sender.skipped_recipients(&self.ledger) {
                Some(note) => save(TROUBLE, &note),
                None => drop(fs::remove_file(TROUBLE)),
            }
        } else {
            let channels = self.refused.keys().copied().collect::<Vec<_>>().join(", ");
            let errors = self.refused.values().map(String::as_str).collect::<Vec<_>>().join("; ");
            save(TROUBLE, &Note::new("notify-not-taken").with("channel", channels).with("error", errors));
        }
    }

    /// This one's place among those that answer, and their number.
    fn copy_ledgers(&mut self) -> (usize, usize) {
        let me = self.host;
        let ask = |(host, address): &(HostName, SocketAddr)| {
            if host == me { Some(Ledger::default()) } else { peers::ledger(*address) }
        };
        let ledgers = side_by_side(&self.all, ask);
        let place =
            self.all.iter().zip(&ledgers).take_while(|((host, _), _)| host != me).filter(|(_, l)| l.is_some()).count();
        let of = ledgers.iter().flatten().count();
        ledgers.into_iter().flatten().for_each(|ledger| self.ledger.merge(ledger));
        (place, of)
    }

    /// What people should be told now.
    fn event(&mut self, alarms: &Alarms, changing: bool) -> Option<Event> {
        let (running_s, last) = (self.started.elapsed().as_secs(), self.ledger.last());
        let channels: BTreeSet<String> = self.sender.channels().map(|channel| channel.word().to_owned()).collect();
        let news =
            self.patience.is_news(alarms, &last.map(|event| event.alerts.clone()).unwrap_or_default(), running_s);
        let mailed = self.sender.mailed();
        // A new channel or URL gets a message at once, so that a wrong one shows before the first failure.
        let untried = |event: &Event| {
            self.changed_s.is_some_and(|changed_s| event.at_s < changed_s && changed_s + SPREAD_S < crate::now_s())
        };
        let first =
            last.is_none_or(|event| !channels.is_subset(&event.channels) || event.mailed != mailed || untried(event));
        let due = match last {
            None => alarms.is_empty() || (news && !changing) || running_s >= DEPLOYING_S,
            Some(event) => news || (first && alarms.keys().eq(&event.alerts)),
        };
        let (cluster, severity) = (self.sender.cluster, alarms.values().map(|alarm| alarm.severity).max());
        let state = match severity {
            None | Some(Severity::Advisory) => State::Healthy,
            Some(Severity::Degraded) => State::Degraded,
            Some(Severity::Outage) => State::Lost,
        };
        let mut notes = vec![match severity {
            Some(Severity::Advisory) => Note::new("event-warning").with("cluster", &cluster.name),
            _ => subject(cluster, state),
        }];
        notes.extend(first.then(|| Note::new("event-first")));
        notes.extend(lines(alarms));
        due.then(|| Event {
            mailed,
            ..Event::now(self.host.as_str(), state, alarms.keys().cloned().collect(), notes, channels)
        })
    }

    fn keep(&self) {
        let mut shown = self.shown.lock().unwrap_or_else(PoisonError::into_inner);
        if *shown != self.ledger {
            shown.clone_from(&self.ledger);
            drop(shown);
            save(LEDGER, &self.ledger);
        }
    }
}

pub fn subject(cluster: &Cluster, state: State) -> Note {
    let note = match state {
        State::Healthy => Note::new("event-well"),
        State::Degraded => Note::new("event-degraded"),
        State::Lost => Note::new("event-down"),
    };
    note.with("cluster", &cluster.name)
}

impl Event {
    /// Not in a ledger yet.
    pub fn now(
        seen_from: &str,
        state: State,
        alerts: BTreeSet<String>,
        notes: Vec<Note>,
        channels: BTreeSet<String>,
    ) -> Self {
        let (seen_from, at_s) = (seen_from.to_owned(), crate::now_s());
        Self { number: 0, seen_from, at_s, state, alerts, notes, channels, owed: BTreeSet::new(), mailed: 0 }
    }
}

fn load<T: serde::de::DeserializeOwned + Default>(path: &str) -> T {
    fs::read(path).ok().and_then(|text| serde_json::from_slice(&text).ok()).unwrap_or_default()
}

/// As a whole or not at all. A full disk is just when people must be told, so that goes on without it.
fn save(path: &str, content: &impl Serialize) {
    let saved = || -> io::Result<()> {
        let text = serde_json::to_vec(content)?;
        if fs::read(path).is_ok_and(|there| there == text) {
            return Ok(());
        }
        atomic_file::write(Path::new(path), &text, atomic_file::DEFAULT_MODE)
    };
    if let Err(error) = saved() {
        tracing::warn!(path, %error, "cannot write");
    }
}
