//! Probes that request a page or open a connection through an endpoint. They are sent at a fixed rate, regardless of
//! earlier probes. Many may hang at once, so each request has a thread from a pool.

use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use components::Capability;
use net::http::{GetRequest, Response};
use tokio::net::TcpStream;
use tokio::task::{JoinError, JoinSet, spawn_blocking};
use tokio::time::{Instant, sleep_until};

use super::pace::max_in_flight;
use super::recorder::{Recorder, micros};
use super::{Bootstrap, ClientTask, Discovery, Error, HttpTarget, Kubernetes, Pace};
use crate::history::{Client, ClientKind, Operation, OperationKind, Outcome};

const MAX_BODY: usize = 64 * 1024;

pub(super) fn clients(
    recorder: &Arc<Recorder>,
    (name, capability): (&str, Capability),
    target: &HttpTarget,
    pace: &Pace,
) -> Result<ClientTask, Error> {
    let runtime = runtime()?;
    let client = |what: &str, kind| register(recorder, format!("{name}-{what}"), capability, kind, pace);
    let page = client("page", ClientKind::Http);
    let connection = client("connection", ClientKind::Connect);
    let (recorder, target, interval, timeout) =
        (Arc::clone(recorder), Arc::new(target.clone()), pace.probe, pace.timeout);
    Ok(Box::new(move || {
        let address = target.address;
        let pages = {
            let recorder = Arc::clone(&recorder);
            async move {
                probe_loop(&recorder, page, interval, timeout, || {
                    let target = Arc::clone(&target);
                    async move { request_page(&target, timeout).await }
                })
                .await;
            }
        };
        let connect = probe_loop(&recorder, connection, interval, timeout, || connect(address));
        runtime.block_on(async { tokio::join!(pages, connect) });
    }))
}

/// One client that requests several pages at once, and succeeds if any of them does.
pub(super) fn any_page_client(
    recorder: &Arc<Recorder>,
    (name, capability): (&str, Capability),
    targets: &[HttpTarget],
    pace: &Pace,
) -> Result<ClientTask, Error> {
    let runtime = runtime()?;
    let (interval, timeout) = (pace.probe, pace.timeout);
    let client = register(recorder, name.to_owned(), capability, ClientKind::Http, pace);
    let first = move |targets: Vec<HttpTarget>| async move {
        let mut requests: JoinSet<_> =
            targets.into_iter().map(|target| async move { request_page(&target, timeout).await }).collect();
        let mut answer = Err(String::new());
        while answer.is_err()
            && let Some(next) = requests.join_next().await
        {
            answer = propagate_panic(next)?;
        }
        answer
    };
    let (recorder, targets) = (Arc::clone(recorder), targets.to_vec());
    Ok(Box::new(move || runtime.block_on(probe_loop(&recorder, client, interval, timeout, || first(targets.clone())))))
}

/// One client that fetches a manifest, a chart, a file and a package from the bootstrap pair, over a new connection each time.
pub(super) fn bootstrap_client(recorder: &Arc<Recorder>, target: &Bootstrap, pace: &Pace) -> Result<ClientTask, Error> {
    let (Bootstrap { service, discovery: found, ca }, timeout) = (target.clone(), pace.timeout);
    let cache = Mutex::default();
    let fetch = move || {
        let address = match &found {
            Discovery::At(address) => *address,
            Discovery::ByName(servers) => {
                resolve(&cache, || net::dns::resolve_address(servers, &service.name, timeout))
                    .ok_or_else(|| wire::Note::new("bootstrap-unresolved").with("name", &service.name))?
            }
        };
        net::registry::Client::new(&service, address, ca.as_bytes(), timeout).query_and_check()
    };
    blocking_client(recorder, ("bootstrap-fetch", Capability::Artifacts), pace, move || Ok(Some(fetch()?.status.host)))
}

/// Caches the answer for its TTL, as a site's resolver does. That accounts for most of a failover's downtime.
fn resolve(
    cache: &Mutex<Option<(IpAddr, std::time::Instant)>>,
    lookup: impl FnOnce() -> Option<(IpAddr, Duration)>,
) -> Option<IpAddr> {
    let cached = || cache.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((address, _)) = cached().filter(|(_, until)| std::time::Instant::now() < *until) {
        return Some(address);
    }
    let (address, ttl) = lookup()?;
    *cached() = Some((address, std::time::Instant::now() + ttl));
    Some(address)
}

/// One client that writes to Kubernetes, over a new connection each time.
pub(super) fn kubernetes_client(
    recorder: &Arc<Recorder>,
    target: &Kubernetes,
    pace: &Pace,
) -> Result<ClientTask, Error> {
    let (Kubernetes { address, ca, identity, .. }, timeout, clock) =
        (target.clone(), pace.timeout, Arc::clone(recorder));
    blocking_client(recorder, ("kubernetes-write", Capability::Control), pace, move || {
        let api = net::kubernetes::Api::new(address, ca.as_bytes(), identity.expose().as_bytes(), timeout)?;
        api.write_config_map("quorate-drill", &clock.now().to_string()).map(|()| None)
    })
}

/// A client whose calls block, each on a thread of its own.
fn blocking_client(
    recorder: &Arc<Recorder>,
    (name, capability): (&str, Capability),
    pace: &Pace,
    call: impl Fn() -> Result<Option<String>, wire::Note> + Send + Sync + 'static,
) -> Result<ClientTask, Error> {
    let runtime = runtime()?;
    let (interval, timeout) = (pace.probe, pace.timeout);
    let client = register(recorder, name.to_owned(), capability, ClientKind::Http, pace);
    let (recorder, call) = (Arc::clone(recorder), Arc::new(call));
    let probe = move || {
        let call = Arc::clone(&call);
        async move {
            let seen = propagate_panic(spawn_blocking(move || call()).await)?;
            seen.map_err(|note| note.to_string())
        }
    };
    Ok(Box::new(move || runtime.block_on(probe_loop(&recorder, client, interval, timeout, probe))))
}

/// Passes a task's panic on to the client's thread. As a failed probe, it would look like an outage of the cluster.
fn propagate_panic<T>(joined: Result<T, JoinError>) -> Result<T, String> {
    joined.map_err(|error| match error.try_into_panic() {
        Ok(payload) => std::panic::resume_unwind(payload),
        Err(error) => error.to_string(),
    })
}

fn runtime() -> Result<tokio::runtime::Runtime, Error> {
    tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(Error::Thread)
}

fn register(recorder: &Recorder, name: String, capability: Capability, kind: ClientKind, pace: &Pace) -> u16 {
    let (interval, timeout) = (micros(pace.probe), micros(pace.timeout));
    recorder.add_client(Client { name, capability, kind, member: None, interval, timeout })
}

/// Sends probes at a fixed rate until the workload stops, and then waits for those in flight.
async fn probe_loop<F>(
    recorder: &Arc<Recorder>,
    client: u16,
    interval: Duration,
    timeout: Duration,
    probe: impl Fn() -> F,
) where
    F: Future<Output = Result<Option<String>, String>> + Send + 'static,
{
    let limit = max_in_flight(interval, timeout, 1) + 8;
    let mut in_flight = JoinSet::new();
    let mut due = Instant::now();
    while !recorder.stopped() {
        due += recorder.interval(interval);
        sleep_until(due).await;
        while in_flight.try_join_next().map(propagate_panic).is_some() {}
        let late = micros(due.elapsed());
        let sent = recorder.now();
        if in_flight.len() >= limit {
            let (act, outcome) = (OperationKind::Probe, Outcome::Unsent);
            recorder.record(Operation { client, sent, ended: sent, late, act, outcome });
            continue;
        }
        let (recorder, probe) = (Arc::clone(recorder), probe());
        in_flight.spawn(async move {
            let outcome = match tokio::time::timeout(timeout, probe).await {
                Ok(Ok(by)) => Outcome::Acknowledged { by },
                Ok(Err(message)) => Outcome::Refused(message),
                Err(_) => Outcome::Unknown("no answer in time".to_owned()),
            };
            recorder.record(Operation {
                client,
                sent,
                ended: recorder.now(),
                late,
                act: OperationKind::Probe,
                outcome,
            });
        });
    }
    while in_flight.join_next().await.map(propagate_panic).is_some() {}
}

async fn connect(address: SocketAddr) -> Result<Option<String>, String> {
    TcpStream::connect(address).await.map(|_| None).map_err(|e| e.to_string())
}

/// Requests the page. Returns the host that served it, if the page reports it.
async fn request_page(target: &HttpTarget, timeout: Duration) -> Result<Option<String>, String> {
    let HttpTarget { address, host, path, .. } = target.clone();
    let send = move || GetRequest { address, host: &host, path: &path, timeout, max_body: MAX_BODY }.send();
    let Response { status, body, .. } = match propagate_panic(spawn_blocking(send).await)? {
        Ok(response) => response,
        // This is not a refusal: `probe_loop` reaches the same deadline, and records the outcome as unknown.
        Err(error) if error.kind() == ErrorKind::TimedOut => return std::future::pending().await,
        Err(error) if error.kind() == ErrorKind::InvalidData => {
            return Err(format!("answered with invalid HTTP: {error}"));
        }
        Err(error) => return Err(error.to_string()),
    };
    if target.expected.is_empty() && (200..400).contains(&status) {
        return Ok(None);
    }
    if status != 200 {
        return Err(format!("answered with {status}"));
    }
    let rest = body.split_once(&target.expected).map(|(_, rest)| rest);
    let rest = rest.ok_or_else(|| format!("answered with a page without {:?}", target.expected))?;
    Ok(rest.strip_prefix(' ').and_then(|r| r.split_whitespace().next()).map(str::to_owned))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_in_a_probe_ends_its_client() {
        let recorder = Arc::new(Recorder::new("d"));
        let stopper = Arc::clone(&recorder);
        let call = move || {
            stopper.stop();
            panic!("a bug in the probe")
        };
        let client = blocking_client(&recorder, ("probe", Capability::Ingress), &Pace::default(), call).unwrap();
        assert!(std::thread::spawn(client).join().is_err());
    }
}
