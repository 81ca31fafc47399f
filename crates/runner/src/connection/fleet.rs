//! Connects to all hosts of a cluster, and sends requests to them in parallel.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use model::{Cluster, Host, HostName};
use ssh::{Connector, HELPER_DIR, HostBinaries, HostKey, Limits, Session, Target, Trust};
use tokio::task::JoinSet;
use wire::{Note, Request, code};

use crate::Error;
use crate::connection::call::Call;
use crate::connection::link::Link;
use crate::connection::throttle::Throttle;
use crate::connection::timeouts;

/// The result of a call on each host that received it.
pub type Replies<R> = BTreeMap<HostName, Result<R, Note>>;

/// The connected hosts, and the error of each absent (unconnected) host.
///
/// A connection closes when the last clone of its [`Link`] is dropped. The helper then releases the run lock and exits.
#[derive(Clone, Default)]
pub struct Fleet {
    pub links: BTreeMap<HostName, Link>,
    pub absent: BTreeMap<HostName, Note>,
}

pub fn comma_separated<'a>(hosts: impl IntoIterator<Item = &'a HostName>) -> String {
    hosts.into_iter().map(HostName::as_str).collect::<Vec<_>>().join(", ")
}

/// The outcome of connecting to all hosts.
pub enum ConnectOutcome {
    Fleet(Fleet),
    /// Some hosts refused the login, or offered a key other than the pinned one. The operator must check them before
    /// any host is changed. The other hosts can still be queried.
    Refused(Fleet, Error),
    /// Host keys that the operator has not confirmed yet. Nothing was sent to these hosts.
    UnknownKeys(Vec<HostKey>),
}

/// Connects to every target and starts the helper there.
///
/// An unreachable host is recorded in [`Fleet::absent`], and is not an error.
pub async fn connect(
    targets: Vec<Target>,
    trust: Arc<Trust>,
    limits: Limits,
    binaries: &HostBinaries,
) -> ConnectOutcome {
    net::open_files::raise_limit();
    let connector = Arc::new(Connector::new(trust, timeouts::for_connections(limits, targets.len())));
    let mut tasks = JoinSet::new();
    // The binaries are hashed while the hosts are connected.
    let loading = binaries.clone();
    let _hashing = tokio::spawn(async move { loading.load().await });
    for target in targets {
        let (connector, binaries) = (Arc::clone(&connector), binaries.clone());
        tasks.spawn(async move {
            let host = HostName(target.host.clone());
            let start = |session: Session| {
                let (host, binaries) = (host.clone(), binaries.clone());
                async move {
                    let pipe = session.start_helper(&binaries, HELPER_DIR).await?;
                    Ok::<_, ssh::Error>(Link::new(host, session, pipe))
                }
            };
            let outcome = connector.connect_and(&target, start).await;
            (host, outcome)
        });
    }
    let (mut fleet, mut unknown, mut refused) = (Fleet::default(), Vec::new(), Vec::new());
    while let Some(joined) = tasks.join_next().await {
        let Ok((host, outcome)) = joined else { continue };
        match outcome {
            Ok(link) => {
                fleet.links.insert(host, link);
            }
            Err(error) if error.is_offline() => {
                let note = Note::new(code::HOST_UNREACHABLE).with("host", &host).with_note("error", &error.note());
                fleet.absent.insert(host, note);
            }
            Err(error) => match error.unknown_host_key() {
                Some(key) => unknown.push(key.clone()),
                None => {
                    let note = Note::new(code::HOST_REFUSES).with("host", &host).with_note("error", &error.note());
                    fleet.absent.insert(host, note);
                    refused.push(error);
                }
            },
        }
    }
    refused.sort_by(|a, b| a.host().cmp(&b.host()));
    match refused.len() {
        0 => {}
        1 => return ConnectOutcome::Refused(fleet, refused.remove(0).into()),
        _ => return ConnectOutcome::Refused(fleet, Error::Hosts(refused)),
    }
    unknown.sort_by(|a, b| a.host.cmp(&b.host));
    // Every host behind a bastion reports the bastion's key.
    unknown.dedup();
    if unknown.is_empty() { ConnectOutcome::Fleet(fleet) } else { ConnectOutcome::UnknownKeys(unknown) }
}

impl Fleet {
    /// Calls every connected host in parallel. A host that does not answer becomes absent.
    pub async fn call_all<R: Send + 'static>(
        &mut self,
        limit: Duration,
        call: impl Fn(&HostName) -> Option<Call<R>>,
    ) -> Replies<R> {
        let answers = call_each(&self.links, limit, call).await;
        self.mark_disconnected(&answers);
        answers
    }

    /// Marks the hosts that timed out or disconnected as absent.
    pub fn mark_disconnected<R>(&mut self, answers: &Replies<R>) {
        for (host, answer) in answers {
            if let Err(note) = answer
                && note.is_disconnect()
            {
                self.links.remove(host);
                self.absent.insert(host.clone(), note.clone());
            }
        }
    }

    /// Returns the successful results. A host with any error is absent from now on.
    pub(crate) fn successes_marking_absent<R>(&mut self, replies: Replies<R>) -> BTreeMap<HostName, R> {
        self.mark_disconnected(&replies);
        for (host, note) in replies.iter().filter_map(|(host, reply)| Some((host, reply.as_ref().err()?))) {
            self.links.remove(host);
            self.absent.entry(host.clone()).or_insert_with(|| note.clone());
        }
        successes(replies)
    }

    /// Adds each absent host's connection error to an error that their absence caused.
    pub fn add_connection_errors(&self, note: Note) -> Note {
        self.absent
            .iter()
            .fold(note, |note, (host, why)| note.caused_by(host.as_str(), why.inner("error").as_ref().unwrap_or(why)))
    }

    /// Whether a host is absent only because this machine lacks its binary. The host is up, so a verdict or a change
    /// that skips it would be wrong.
    pub fn lacks_host_binary(&self) -> bool {
        self.absent.values().any(|why| why.inner("error").is_some_and(|error| error.code == code::SSH_HOST_BINARY))
    }

    /// The error if no host returned a cluster state. The cluster is known not to exist only if all hosts answered.
    pub fn missing_state_error(&self) -> Note {
        if self.absent.is_empty() {
            Note::new("state-none")
        } else {
            self.add_connection_errors(Note::new("state-unreachable"))
        }
    }

    /// Requests sent to each host so far.
    pub fn round_trips(&self) -> BTreeMap<HostName, u64> {
        self.links.iter().map(|(h, l)| (h.clone(), l.round_trips())).collect()
    }
}

/// Calls these hosts in parallel.
pub async fn call_each<R: Send + 'static>(
    links: &BTreeMap<HostName, Link>,
    limit: Duration,
    call: impl Fn(&HostName) -> Option<Call<R>>,
) -> Replies<R> {
    let calls = links.iter().filter_map(|(host, link)| Some((link.clone(), call(host)?))).collect();
    send_all(calls, limit).await
}

/// Like [`call_each`], for calls that derive from the component definitions. Skips hosts that are not in `cluster`.
pub async fn call_hosts<R: Send + 'static>(
    cluster: &Cluster,
    links: &BTreeMap<HostName, Link>,
    limit: Duration,
    call: impl Fn(&Host) -> Option<Call<R>>,
) -> Replies<R> {
    let dictionary = components::request_dictionary(cluster);
    for link in links.values() {
        link.offer_dictionary(&dictionary);
    }
    let calls = components::memoized(cluster, || {
        cluster.hosts.iter().filter_map(|host| Some((links.get(&host.name)?.clone(), call(host)?))).collect()
    });
    send_all(calls, limit).await
}

async fn send_all<R: Send + 'static>(calls: Vec<(Link, Call<R>)>, limit: Duration) -> Replies<R> {
    let limit = limit.saturating_add(timeouts::extra_for_hosts(calls.len()));
    let window = Arc::new(Throttle::for_probes(calls.len()));
    let mut tasks = JoinSet::new();
    for (link, call) in calls {
        // Probes have a time limit of their own on the host, which does not grow with the number of hosts.
        let has_probes = matches!(call.request, Request::Probe { .. } | Request::Finish { .. });
        let window = Arc::clone(&window);
        tasks.spawn(async move {
            let reply = link.call(call, limit);
            let reply = if has_probes { window.run(reply).await } else { reply.await };
            (link.host.clone(), reply)
        });
    }
    let mut answers = BTreeMap::new();
    while let Some(joined) = tasks.join_next().await {
        if let Ok((host, answer)) = joined {
            answers.insert(host, answer);
        }
    }
    answers
}

/// The results of the hosts on which a call succeeded.
pub(crate) fn successes<R>(replies: Replies<R>) -> BTreeMap<HostName, R> {
    replies.into_iter().filter_map(|(host, reply)| Some((host, reply.ok()?))).collect()
}

/// Like [`successes`], and adds the other hosts to `failures`.
pub(crate) fn partition<R>(replies: Replies<R>, failures: &mut BTreeMap<HostName, Note>) -> BTreeMap<HostName, R> {
    failures.extend(replies.iter().filter_map(|(host, reply)| Some((host.clone(), reply.as_ref().err()?.clone()))));
    successes(replies)
}
