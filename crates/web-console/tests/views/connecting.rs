//! The stages before the first observation, and around a run.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

use futures_util::StreamExt;
use web_console::api::Stage;
use web_console::source::Source;
use web_console::views::{Monitor, RunAwareSource};

use crate::support::{GALERA, Scenario, english, eventually, scripted, start};

/// Reads the event stream, because a single request waits while the console is connecting.
async fn until_connecting(monitor: &Arc<Monitor>) {
    let events = Arc::clone(monitor).events(english()).take(100);
    assert!(events.any(|live| std::future::ready(live.stage == Stage::Connecting)).await);
}

#[tokio::test]
async fn a_slow_first_connection_is_not_shown_as_missing_keys() {
    let (source, monitor) = start(Scenario { lacks_keys: true, ..Scenario::default() });
    eventually(&monitor, |live| live.stage == Stage::NotConnected).await;
    source.scenario.send_modify(|scene| scene.hangs = true);
    until_connecting(&monitor).await;
}

#[tokio::test]
async fn polling_pauses_during_the_first_deployment_and_resumes_without_backoff() {
    // The first source never connects, as during a long back-off.
    let (stuck, fresh) =
        (scripted(Scenario { lacks_keys: true, ..Scenario::default() }), scripted(Scenario::new(GALERA, &[])));
    let (sources, is_used) = ([Arc::clone(&stuck), fresh], AtomicBool::new(false));
    let new_source = move || -> Arc<dyn Source> { sources[usize::from(is_used.swap(true, SeqCst))].clone() };
    let running = Arc::new(AtomicBool::new(false));
    let is_running = Arc::clone(&running);
    let source = RunAwareSource::start(new_source, move || is_running.load(SeqCst));
    let monitor = Monitor::start(source.clone(), "operator".to_owned());
    eventually(&monitor, |live| live.stage == Stage::NotConnected).await;

    running.store(true, SeqCst);
    until_connecting(&monitor).await;
    let observations = stuck.observations.load(SeqCst);
    tokio::time::sleep(10 * source.interval()).await;
    assert_eq!(stuck.observations.load(SeqCst), observations);

    running.store(false, SeqCst);
    eventually(&monitor, |live| live.stage == Stage::Observed).await;
    running.store(true, SeqCst);
    assert!(!source.is_paused(), "a deployed cluster is observed during a run");
}

#[tokio::test]
async fn the_cluster_is_shown_as_not_deployed_until_the_first_deployment_ends() {
    let hosts = scripted(Scenario { is_undeployed: true, ..Scenario::default() });
    let (shared, running) = (Arc::clone(&hosts), Arc::new(AtomicBool::new(false)));
    let is_running = Arc::clone(&running);
    let source = RunAwareSource::start(move || -> Arc<dyn Source> { shared.clone() }, move || is_running.load(SeqCst));
    let monitor = Monitor::start(source.clone(), "operator".to_owned());
    eventually(&monitor, |live| live.stage == Stage::NotDeployed).await;

    running.store(true, SeqCst);
    let observations = hosts.observations.load(SeqCst);
    tokio::time::sleep(10 * source.interval()).await;
    assert_eq!(monitor.live(&english()).await.stage, Stage::NotDeployed);
    assert_eq!(hosts.observations.load(SeqCst), observations);

    hosts.scenario.send_modify(|scene| scene.hangs = true);
    running.store(false, SeqCst);
    until_connecting(&monitor).await;
}
