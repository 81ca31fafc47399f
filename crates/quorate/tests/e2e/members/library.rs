//! The workflows of the `ops` crate, driven as a server would drive them: spawned on a runtime, without the CLI.

use std::sync::{Arc, Mutex};

use ops::apply::Outcome;
use ops::node::{NewHost, RemoveOptions};
use ops::{
    Answer, ClusterFile, Event, Failure, Frontend, Kind, Phase, Preview, Question, SecretPrompt, Session, Settings,
    UnknownHostKeys,
};
use tokio::runtime::Runtime;
use tokio_util::sync::CancellationToken;

use crate::support::Demo;

/// Records the calls to a front end, and serializes their arguments as the web console would.
#[derive(Default)]
struct Recorder {
    declines: bool,
    cancels_after: Option<Phase>,
    cancellation: CancellationToken,
    phases: Mutex<Vec<Phase>>,
    previews: Mutex<Vec<String>>,
}

impl Frontend for Recorder {
    fn event(&self, event: Event<'_>) {
        serde_json::to_string(&event).unwrap();
        match event {
            Event::PhaseStarted(Phase::Run | Phase::Execute { .. }) => {}
            Event::PhaseStarted(phase) => self.phases.lock().unwrap().push(phase.clone()),
            Event::PhaseEnded(phase) if self.cancels_after.as_ref() == Some(phase) => self.cancellation.cancel(),
            _ => {}
        }
    }

    fn confirm<'a>(&'a self, preview: &'a Preview, _: &'a Question) -> Answer<'a> {
        Box::pin(async move {
            self.previews.lock().unwrap().push(serde_json::to_string(preview).unwrap());
            !self.declines
        })
    }

    fn secret(&self, prompt: SecretPrompt<'_>) -> std::io::Result<secret::Secret> {
        panic!("unexpected prompt: {prompt:?}")
    }
}

/// Runs a workflow in a task of its own. Returns its outcome, its phases and its previews.
fn spawn<T: serde::Serialize + Send + 'static, F: Future<Output = Result<T, Failure>> + Send + 'static>(
    (runtime, demo): (&Runtime, &Demo),
    recorder: Recorder,
    workflow: impl FnOnce(Session, ClusterFile) -> F,
) -> (Result<T, Failure>, Vec<Phase>, Vec<String>) {
    let settings = Settings {
        state_directory: demo.state().join("quorate"),
        unknown_host_keys: UnknownHostKeys::Accept,
        binary: Some(ssh::Binary::new(std::fs::read(&demo.binary).unwrap())),
        ..Settings::from_environment()
    };
    let (file, recorder) = (ClusterFile::load(&demo.file(), &settings).unwrap(), Arc::new(recorder));
    let session = Session::new(settings, recorder.clone(), recorder.cancellation.clone());
    let outcome = runtime.block_on(runtime.spawn(workflow(session, file))).unwrap();
    if let Ok(result) = &outcome {
        serde_json::to_string(result).unwrap();
    }
    let (phases, previews) = (recorder.phases.lock().unwrap().clone(), recorder.previews.lock().unwrap().clone());
    (outcome, phases, previews)
}

#[test]
fn a_host_is_replaced_and_the_cluster_upgraded_after_a_safety_backup() {
    let (demo, runtime) = (Demo::from_preset("e2e-library", model::Preset::ThreeNode, 4), Runtime::new().unwrap());
    let site = (&runtime, &demo);
    let target = "    backup: { to: { directory: { host: node1, path: /srv/backup } } }\n    schemas:\n";
    demo.add_backups("    schemas:\n", target);
    demo.sh("node1", "mkdir /srv/backup");
    let apply = async |session, file| ops::apply::apply(&session, &file, &Default::default()).await;
    let applied = spawn(site, Recorder::default(), apply).0.unwrap();
    assert!(matches!(&applied, Outcome::Applied(report) if report.is_complete()), "{applied:?}");

    let address = demo.lab.host("node4").unwrap().address.into();
    let replace = move |session, file| async move {
        let options = RemoveOptions { skip_ca_rotation: true, ..RemoveOptions::default() };
        ops::node::replace(&session, &file, &"node3".into(), &NewHost::new("node4".into(), address), options).await
    };
    let has_database = |host| demo.try_sh(host, "systemctl is-active mariadb").0 == 0;
    let (declined, phases, previews) = spawn(site, Recorder { declines: true, ..Recorder::default() }, replace);
    assert_eq!((declined.unwrap_err().kind, phases, previews.len()), (Kind::Input, vec![], 1));
    assert!(previews[0].contains("galera/node4/run") && !has_database("node4"), "{previews:?}");

    // After a cancellation that follows the join, no host leaves, and the same request resumes the replacement.
    let cancels = Recorder { cancels_after: Some(Phase::JoinSuccessors), ..Recorder::default() };
    assert_eq!(spawn(site, cancels, replace).0.unwrap_err().kind, Kind::Cancelled);
    assert_eq!(["node3", "node4"].map(has_database), [true, true]);

    let (replaced, phases, previews) = spawn(site, Recorder::default(), replace);
    assert!(replaced.unwrap().report.unwrap().is_complete() && previews.len() == 1);
    assert_eq!(phases, [Phase::CopyImage, Phase::JoinSuccessors, Phase::RemoveHosts, Phase::Reconfigure]);
    assert_eq!(["node3", "node4"].map(has_database), [false, true]);
    assert!(demo.cluster().host(&"node3".into()).is_none());

    let hosts = ["node1", "node2", "node4"];
    crate::changes::upgrade::offer_newer_packages(&demo, hosts);
    let upgrade = async |session, file| ops::upgrade::upgrade(&session, &file, &Default::default()).await;
    let upgraded = || hosts.map(|host| demo.sh(host, "dpkg-query -W etcd-server").contains("+newer1"));
    let list =
        || spawn(site, Recorder::default(), async |session, file| ops::backup::list(&session, &file).await).0.unwrap();
    assert!(list().backups.is_empty());
    // After a cancellation between the two phases, the backup exists and no package has changed.
    let cancels = Recorder { cancels_after: Some(Phase::SafetyBackup), ..Recorder::default() };
    assert_eq!(spawn(site, cancels, upgrade).0.unwrap_err().kind, Kind::Cancelled);
    let stored = list();
    assert!(matches!(&stored.backups[..], [backup] if backup.verified.is_some()) && !stored.snapshots.is_empty());
    assert_eq!(upgraded(), [false; 3]);

    let (outcome, phases, _) = spawn(site, Recorder::default(), upgrade);
    assert!(outcome.unwrap().report.unwrap().is_complete());
    assert!(matches!(&phases[..], [Phase::SafetyBackup, Phase::Backup { .. }, Phase::UpgradeEngines]), "{phases:?}");
    assert_eq!(upgraded(), [true; 3]);
    // The workflows are over, so their connections and helpers must be gone although the runtime lives on.
    crate::support::eventually("no helper is left", std::time::Duration::from_secs(20), || {
        demo.try_sh("node1", "pgrep -f '[ ]helper$'").0 == 1
    });
}
