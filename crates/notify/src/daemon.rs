//! The notifier daemon. All notifiers evaluate the alerts, the first responding one records events, and they take turns
//! to send.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{fs, io};

use components::notify::{
    Config, DELIVERY_ERROR_FILE, ESTABLISHED_ALERTS_FILE, EVENT_LOG_FILE, notifiers, secret_file,
};
use model::{Cluster, HostName};
use secret::Secret;
use serde::Serialize;
use wire::{AGENT_PORT, Note};

use crate::alarms::{Alarms, Evaluator, Severity};
use crate::debounce::Debouncer;
use crate::ledger::{Event, Ledger, State, TURN_S, has_turn};
use crate::lines::message_lines;
use crate::message::Translator;
use crate::peers::{self, parallel_map};
use crate::promql::{INSTANCE, Metrics};
use crate::scrapes::Scrapes;
use crate::send::Sender;
use crate::{Error, loop_prevention};

/// The interval between two rounds.
pub const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// Seconds for which a cluster that was never healthy counts as being in its first deployment.
const FIRST_DEPLOYMENT_GRACE_S: u64 = 600;
/// Seconds after which a changed secret is assumed to have reached every notifier.
const SECRET_PROPAGATION_S: i64 = 10;
/// An unfinished run that is older than this counts as abandoned.
const MAX_RUN_AGE: Duration = Duration::from_secs(components::COPY_TIMEOUT_S);

fn read(path: &Path) -> Result<String, Error> {
    fs::read_to_string(path).map_err(|source| Error::Read { path: path.to_owned(), source })
}

/// Reads the notifier's configuration file.
pub fn read_config(path: &Path) -> Result<Config, Error> {
    serde_json::from_str(&read(path)?).map_err(|error| Error::Read { path: path.to_owned(), source: error.into() })
}

/// Runs until the process is terminated. `path` is the file that `config` was read from. `unfinished_run_age` returns
/// the age of an unfinished run on this host.
pub fn run(
    config: &Config,
    path: &Path,
    translate: Translator<'_>,
    unfinished_run_age: fn() -> Option<Duration>,
) -> Result<(), Error> {
    let cluster = &config.cluster;
    let secret = |(name, _): (String, _)| Ok((name.clone(), Secret::new(read(&secret_file(&name))?)));
    let secrets: BTreeMap<_, _> = cluster.notify_secrets().into_iter().map(secret).collect::<Result<_, Error>>()?;
    let secrets_changed_s = secrets.keys().filter_map(|name| Some(fs::metadata(secret_file(name)).ok()?.mtime())).max();
    let all: Vec<_> = notifiers(cluster).into_iter().map(|(host, address)| (host.name.clone(), address)).collect();
    let address = all.iter().find(|(host, _)| *host == config.host).ok_or(Error::HostNotConfigured)?.1;
    let listener = TcpListener::bind(address).map_err(|source| Error::Listen { address, source })?;
    // A lost or damaged ledger is restored from the other notifiers.
    let ledger: Ledger = load(EVENT_LOG_FILE);
    let published = Arc::new(Mutex::new(ledger.clone()));
    let served = Arc::clone(&published);
    std::thread::spawn(move || peers::serve(&listener, &served));
    let mut notifier = Notifier {
        host: &config.host,
        notifiers: all,
        evaluator: Evaluator::new(cluster, load(ESTABLISHED_ALERTS_FILE))?,
        scrapes: Scrapes::default(),
        metrics: Metrics::default(),
        sender: Sender { cluster, secrets: &secrets, translate },
        started: Instant::now(),
        secrets_changed_s,
        debouncer: Debouncer::default(),
        ledger,
        published,
        last_turn: 0,
        delivery_errors: BTreeMap::new(),
    };
    let mut last_modified = None;
    loop {
        let round_start = Instant::now();
        let modified = fs::metadata(path).and_then(|file| file.modified()).ok();
        if modified != last_modified
            && let Ok(next) = read_config(path)
        {
            notifier.evaluator.silence_removed(&next.cluster);
            last_modified = modified;
        }
        notifier.run_round(unfinished_run_age);
        std::thread::sleep(POLL_INTERVAL.saturating_sub(round_start.elapsed()));
    }
}

struct Notifier<'a> {
    host: &'a HostName,
    /// All notifiers, including this one.
    notifiers: Vec<(HostName, SocketAddr)>,
    evaluator: Evaluator<'a>,
    scrapes: Scrapes,
    metrics: Metrics,
    sender: Sender<'a>,
    started: Instant,
    /// When a channel's URL or password file was last written, in Unix seconds.
    secrets_changed_s: Option<i64>,
    debouncer: Debouncer,
    ledger: Ledger,
    /// The copy of the ledger that is served to peers and saved to disk.
    published: Arc<Mutex<Ledger>>,
    /// The number of the last turn (a time slot of [`TURN_S`]) in which this notifier attempted delivery.
    last_turn: u64,
    /// The delivery errors of that turn, by channel.
    delivery_errors: BTreeMap<&'static str, String>,
}

impl Notifier<'_> {
    fn run_round(&mut self, unfinished_run_age: fn() -> Option<Duration>) {
        let cluster = self.sender.cluster;
        let scrape = |host: &model::Host| {
            Some((host.name.clone(), peers::scrape_metrics(SocketAddr::new(host.address, AGENT_PORT))?))
        };
        let is_impaired = self.metrics.values("quorate_network_impaired", &[(INSTANCE, self.host.as_str())]) == [1.0];
        let (responses, now_s) = (parallel_map(&cluster.hosts, scrape), self.started.elapsed().as_secs());
        self.metrics.record(self.scrapes.merge(responses.into_iter().flatten(), now_s, is_impaired), now_s);
        // Merge after the scrape, so that the peers' latest deliveries are known.
        let (index, count) = self.merge_peer_ledgers();
        let changing = unfinished_run_age().is_some_and(|age| age < MAX_RUN_AGE);
        let mut alarms = self.evaluator.alarms(&self.metrics, changing);
        loop_prevention::suppress(&mut alarms, cluster, &self.ledger);
        save(ESTABLISHED_ALERTS_FILE, &self.evaluator.established);
        if let Some(event) = self.due_event(&alarms, changing).filter(|_| index == 0) {
            self.ledger.add(event);
            self.publish_ledger();
        }
        let now_s = u64::try_from(crate::now_s()).unwrap_or_default();
        if has_turn(index, count, now_s) && self.last_turn != now_s / TURN_S {
            self.last_turn = now_s / TURN_S;
            // During a backoff, keep reporting the mail server's full error. The ledger has only its reply code.
            let in_backoff = self.ledger.mail.backoff_reason(crate::now_s()).is_some();
            let mail_error = self.delivery_errors.remove_entry("email").filter(|_| in_backoff);
            self.delivery_errors = self.sender.deliver(&mut self.ledger);
            self.delivery_errors.extend(mail_error);
        }
        self.publish_ledger();
        self.delivery_errors.retain(|channel, _| self.ledger.oldest_pending(channel).is_some());
        if self.delivery_errors.is_empty() {
            match self.sender.skipped_recipients(&self.ledger) {
                Some(note) => save(DELIVERY_ERROR_FILE, &note),
                None => drop(fs::remove_file(DELIVERY_ERROR_FILE)),
            }
        } else {
            let channels = self.delivery_errors.keys().copied().collect::<Vec<_>>().join(", ");
            let errors = self.delivery_errors.values().map(String::as_str).collect::<Vec<_>>().join("; ");
            save(DELIVERY_ERROR_FILE, &Note::new("notify-not-taken").with("channel", channels).with("error", errors));
        }
    }

    /// Merges the peers' ledgers. Returns this notifier's index among the responding ones, and their number.
    fn merge_peer_ledgers(&mut self) -> (usize, usize) {
        let own_host = self.host;
        let fetch = |(host, address): &(HostName, SocketAddr)| {
            if host == own_host { Some(Ledger::default()) } else { peers::fetch_ledger(*address) }
        };
        let ledgers = parallel_map(&self.notifiers, fetch);
        let index = self
            .notifiers
            .iter()
            .zip(&ledgers)
            .take_while(|((host, _), _)| host != own_host)
            .filter(|(_, l)| l.is_some())
            .count();
        let count = ledgers.iter().flatten().count();
        ledgers.into_iter().flatten().for_each(|ledger| self.ledger.merge(ledger));
        (index, count)
    }

    /// The event to record, if a notification is due.
    fn due_event(&mut self, alarms: &Alarms, changing: bool) -> Option<Event> {
        let (running_s, last) = (self.started.elapsed().as_secs(), self.ledger.last());
        let channels: BTreeSet<String> = self.sender.channels().map(|channel| channel.name().to_owned()).collect();
        let alarms_changed = self.debouncer.should_notify(
            alarms,
            &last.map(|event| event.alerts.clone()).unwrap_or_default(),
            running_s,
        );
        let mail_settings_hash = self.sender.mail_settings_hash();
        // A new channel or URL gets a test message immediately, so that a misconfiguration is noticed before an outage.
        let predates_secrets = |event: &Event| {
            self.secrets_changed_s.is_some_and(|secrets_changed_s| {
                event.at_s < secrets_changed_s && secrets_changed_s + SECRET_PROPAGATION_S < crate::now_s()
            })
        };
        let needs_test_message = last.is_none_or(|event| {
            !channels.is_subset(&event.channels)
                || event.mail_settings_hash != mail_settings_hash
                || predates_secrets(event)
        });
        let due = match last {
            None => alarms.is_empty() || (alarms_changed && !changing) || running_s >= FIRST_DEPLOYMENT_GRACE_S,
            Some(event) => alarms_changed || (needs_test_message && alarms.keys().eq(&event.alerts)),
        };
        let (state, mut notes) = heading(self.sender.cluster, alarms, last.map(|event| event.state));
        notes.extend(needs_test_message.then(|| Note::new("event-first")));
        notes.extend(message_lines(alarms));
        due.then(|| Event {
            mail_settings_hash,
            ..Event::now(self.host.as_str(), state, alarms.keys().cloned().collect(), notes, channels)
        })
    }

    fn publish_ledger(&self) {
        let mut published = self.published.lock().unwrap_or_else(PoisonError::into_inner);
        if *published != self.ledger {
            published.clone_from(&self.ledger);
            drop(published);
            save(EVENT_LOG_FILE, &self.ledger);
        }
    }
}

/// The state that the alarms amount to, and the first lines of its message. `previous` is the last notified state.
pub(crate) fn heading(cluster: &Cluster, alarms: &Alarms, previous: Option<State>) -> (State, Vec<Note>) {
    let severity = alarms.values().map(|alarm| alarm.severity).max();
    let state = match severity {
        None | Some(Severity::Advisory) => State::Healthy,
        Some(Severity::Degraded) => State::Degraded,
        Some(Severity::Outage) => State::Lost,
    };
    let mut notes = vec![match severity {
        Some(Severity::Advisory) => Note::new("event-warning").with("cluster", &cluster.name),
        _ => subject(cluster, state),
    }];
    // Without alarms, the subject says so.
    let has_ended = previous == Some(State::Lost) && state != State::Lost && severity.is_some();
    notes.extend(has_ended.then(|| Note::new("event-outage-ended")));
    (state, notes)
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
    /// Creates an event. [`Ledger::add`] assigns its number.
    pub fn now(
        seen_from: &str,
        state: State,
        alerts: BTreeSet<String>,
        notes: Vec<Note>,
        channels: BTreeSet<String>,
    ) -> Self {
        let (seen_from, at_s) = (seen_from.to_owned(), crate::now_s());
        Self {
            number: 0,
            seen_from,
            at_s,
            state,
            alerts,
            notes,
            channels,
            pending_channels: BTreeSet::new(),
            mail_settings_hash: 0,
        }
    }
}

fn load<T: serde::de::DeserializeOwned + Default>(path: &str) -> T {
    fs::read(path).ok().and_then(|text| serde_json::from_slice(&text).ok()).unwrap_or_default()
}

/// Writes atomically. Errors are only logged, because notifications must continue when the disk is full.
fn save(path: &str, content: &impl Serialize) {
    let write = || -> io::Result<()> {
        let text = serde_json::to_vec(content)?;
        if fs::read(path).is_ok_and(|existing| existing == text) {
            return Ok(());
        }
        atomic_file::write(Path::new(path), &text, atomic_file::DEFAULT_MODE)
    };
    if let Err(error) = write() {
        tracing::warn!(path, %error, "cannot write");
    }
}
