//! The faults that no request can provoke: a panic, an unanswered question, a flood of events.

use std::path::Path;

use futures_util::StreamExt;
use messages::Texts;
use ops::Settings;
use report::Tone;

use super::*;
use crate::api::{RunState, RunView};
use crate::runs::request::Request;

fn runs(answer_limit: Duration) -> Arc<Runs> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/three-node.yaml");
    Runs::with_answer_limit(Arc::new(Workspace::new(path, Settings::from_environment())), answer_limit)
}

/// Every event of the run's stream.
async fn follow(
    runs: &Runs,
    workflow: impl AsyncFnOnce(&Context) -> Result<Outcome, Failure> + Send + 'static,
) -> Vec<RunView> {
    let started = runs.start((Operation::Apply, "quorate apply".to_owned()), runs.workspace.load().unwrap(), workflow);
    routes::views(started.ok().unwrap(), Texts::choose(Some("en"))).collect().await
}

fn ending(views: &[RunView]) -> (RunState, Vec<&str>) {
    let last = views.last().unwrap();
    (last.summary.state, last.errors.iter().map(|error| error.code.as_str()).collect())
}

#[tokio::test]
async fn a_panic_fails_the_run_and_ends_its_tasks() {
    let (runs, held) = (runs(ANSWER_LIMIT), Arc::new(()));
    let for_task = Arc::clone(&held);
    let crash = async move |_: &Context| {
        tokio::spawn(async move {
            let _held = for_task;
            std::future::pending::<()>().await;
        });
        panic!("on purpose")
    };
    let views = follow(&runs, crash).await;
    assert_eq!(ending(&views), (RunState::Failed, vec!["console-run-crashed", "no-changes"]));
    assert_eq!((Arc::strong_count(&held), runs.running()), (1, None));
}

#[tokio::test]
async fn an_unanswered_question_is_declined() {
    // A drill asks before it connects.
    let drill = async |context: &Context| {
        let request = Request::Drill { faults: vec![], expect_loss: false };
        workflow::perform(request, context, &Texts::choose(Some("en"))).await
    };
    let views = follow(&runs(Duration::from_millis(50)), drill).await;
    assert_eq!(ending(&views), (RunState::Cancelled, vec!["console-run-expired", "no-changes"]));
}

#[tokio::test]
async fn events_are_coalesced() {
    let flood = async |context: &Context| {
        for _ in 0..200 {
            context.run.write(|transcript| transcript.add_text(Tone::Plain, "state-healthy", vec![]));
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
        Ok(Outcome::Succeeded)
    };
    let begun = std::time::Instant::now();
    let views = follow(&runs(ANSWER_LIMIT), flood).await;
    assert!(views.len() as u128 <= begun.elapsed().as_millis() / 200 + 2, "{}", views.len());
    assert_eq!(views.last().unwrap().blocks.len(), 200);
}

#[tokio::test]
async fn old_runs_are_dropped_and_none_starts_after_the_shutdown() {
    let runs = runs(ANSWER_LIMIT);
    for _ in 0..=MAX_RUNS {
        follow(&runs, async |_: &Context| Ok(Outcome::Succeeded)).await;
    }
    assert!(runs.get(1).is_err() && runs.get(2).is_ok());
    runs.shut_down().await;
    let (file, workflow) = (runs.workspace.load().unwrap(), async |_: &Context| Ok(Outcome::Succeeded));
    assert!(runs.start((Operation::Apply, String::new()), file, workflow).is_err());
}

#[test]
fn the_command_names_any_other_file_last() {
    for (path, expected) in [
        ("cluster.yaml", "quorate db backup"),
        ("sites/my shop.yaml", "quorate db backup 'sites/my shop.yaml'"),
        ("-x.yaml", "quorate db backup ./-x.yaml"),
    ] {
        assert_eq!(request::parse(&Operation::Backup, Path::new(path)).unwrap().1, expected);
    }
}
