//! Cases that no request can cause without hosts, such as a panic, an unanswered question or a flood of events.

use std::path::Path;

use futures_util::StreamExt;
use messages::Texts;
use ops::{Frontend, Question, SecretOrigin, SecretPrompt, Settings};
use report::Tone;

use super::*;
use crate::api::{Block, QuestionKind, RunState, RunView};
use crate::runs::request::Request;
use crate::runs::run::Prompt;
use crate::workspace::PromptKey;

fn runs(answer_limit: Duration) -> Arc<Runs> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/three-node.yaml");
    Runs::with_answer_timeout(Arc::new(Workspace::new(path, Settings::from_environment())), answer_limit)
}

/// Starts the workflow, and returns every event of its stream.
async fn follow(
    runs: &Runs,
    workflow: impl AsyncFnOnce(&Context) -> Result<Outcome, Failure> + Send + 'static,
) -> Vec<RunView> {
    let started = runs.start((Operation::Apply, "quorate apply".to_owned()), runs.workspace.load().unwrap(), workflow);
    routes::views(started.ok().unwrap(), Texts::choose(Some("en"))).collect().await
}

fn final_state(views: &[RunView]) -> (RunState, Vec<&str>) {
    let last = views.last().unwrap();
    (last.summary.state, last.errors.iter().map(|error| error.code.as_str()).collect())
}

#[tokio::test]
async fn a_panic_fails_the_run_and_ends_its_tasks() {
    let (runs, held) = (runs(ANSWER_TIMEOUT), Arc::new(()));
    let for_task = Arc::clone(&held);
    let crash = async move |_: &Context| {
        tokio::spawn(async move {
            let _held = for_task;
            std::future::pending::<()>().await;
        });
        panic!("on purpose")
    };
    let views = follow(&runs, crash).await;
    assert_eq!(final_state(&views), (RunState::Failed, vec!["console-run-crashed", "no-changes"]));
    assert_eq!((Arc::strong_count(&held), runs.running_command()), (1, None));
}

#[tokio::test]
async fn an_unanswered_question_is_declined() {
    // A drill asks before it connects.
    let drill = async |context: &Context| {
        let request = Request::Drill { faults: vec![], expect_loss: false };
        workflow::perform(request, context, &Texts::choose(Some("en"))).await
    };
    let views = follow(&runs(Duration::from_millis(50)), drill).await;
    assert_eq!(final_state(&views), (RunState::Cancelled, vec!["console-run-expired", "no-changes"]));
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
    let views = follow(&runs(ANSWER_TIMEOUT), flood).await;
    assert!(views.len() as u128 <= begun.elapsed().as_millis() / 200 + 2, "{}", views.len());
    assert_eq!(views.last().unwrap().blocks.len(), 200);
}

#[tokio::test]
async fn old_runs_are_dropped_and_none_starts_after_the_shutdown() {
    let runs = runs(ANSWER_TIMEOUT);
    for _ in 0..=MAX_RUNS {
        follow(&runs, async |_: &Context| Ok(Outcome::Succeeded)).await;
    }
    assert!(runs.get(1).is_err() && runs.get(2).is_ok());
    assert!(runs.shut_down().is_none());
    let (file, workflow) = (runs.workspace.load().unwrap(), async |_: &Context| Ok(Outcome::Succeeded));
    assert!(runs.start((Operation::Apply, String::new()), file, workflow).is_err());
}

#[test]
fn the_equivalent_command_ends_with_a_non_default_cluster_file() {
    for (path, expected) in [
        ("cluster.yaml", "quorate backup create db"),
        ("sites/my shop.yaml", "quorate backup create db --file 'sites/my shop.yaml'"),
        ("-x.yaml", "quorate backup create db --file ./-x.yaml"),
    ] {
        assert_eq!(request::parse(&Operation::Backup, Path::new(path)).unwrap().1, expected);
    }
}

#[test]
fn the_equivalent_command_of_a_restore_includes_its_services() {
    use serde_json::json;

    let parse = |mut fields: serde_json::Value| {
        let defaults = json!({ "type": "restore", "backup": "latest", "schemas": [], "replace": false });
        for (key, value) in defaults.as_object().unwrap() {
            fields.as_object_mut().unwrap().entry(key).or_insert(value.clone());
        }
        let parsed = request::parse(&serde_json::from_value(fields).unwrap(), Path::new("a.yaml"));
        parsed.map_or_else(|failure| failure.note().unwrap().code.clone(), |(_, command)| command)
    };
    for (fields, expected) in [
        (json!({ "until": "0-1-7" }), "quorate backup verify db latest --until 0-1-7 --file a.yaml"),
        (
            json!({ "tables": ["s.t"], "replace": true, "stopServices": ["a", "b"], "startServices": true }),
            "quorate service stop a b --file a.yaml && quorate backup restore db latest --table s.t --replace --file \
             a.yaml && quorate service start a b --file a.yaml",
        ),
        (
            json!({ "schemas": ["s"], "startServices": true }),
            "quorate backup restore db latest --schema s --file a.yaml",
        ),
        (json!({ "schemas": ["s"], "tables": ["s.t"] }), "restore-schemas-and-tables"),
        (json!({ "stopServices": ["a"] }), "restore-stop-needs-data"),
        (json!({ "schemas": ["s"], "stopServices": ["--all"] }), "console-run-bad-value"),
        (json!({ "tables": ["t"] }), "backup-bad-table"),
    ] {
        assert_eq!(parse(fields), expected);
    }
}

fn idle_run(runs: &Runs) -> Arc<Run> {
    Arc::new(Run::new(1, Operation::Apply, String::new(), runs.workspace.load().unwrap().cluster, Duration::ZERO))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cached_secret_is_reused_only_for_the_same_prompt() {
    let prompt = |cluster, key, repetition| SecretPrompt::Question {
        text: "Password",
        origin: SecretOrigin { cluster, key, repetition },
    };
    let (runs, login) = (runs(ANSWER_TIMEOUT), prompt("shop", "ssh.passwordFrom", 0));
    runs.secret_cache.store(&PromptKey::of(login), &secret::Secret::new("entered".to_owned()));
    let browser = frontend::BrowserFrontend::new(idle_run(&runs), Arc::clone(&runs.secret_cache));
    assert_eq!(browser.secret(login).unwrap().expose(), "entered");
    for other in [
        prompt("shop", "database.accounts[app].passwordFrom", 0),
        prompt("blog", "ssh.passwordFrom", 0),
        prompt("shop", "ssh.passwordFrom", 1),
    ] {
        assert!(browser.secret(other).is_err(), "{other:?}");
    }
}

#[tokio::test]
async fn the_root_ca_distribution_prompt_does_not_time_out() {
    let run = idle_run(&runs(ANSWER_TIMEOUT));
    let reply = run.ask(Prompt::from_question(&Question::RootDistributed, &run.operation));
    assert!(tokio::time::timeout(Duration::from_millis(50), reply).await.is_err());
}

#[test]
fn replacing_a_lost_host_needs_a_dangerous_confirmation() {
    for lost in [false, true] {
        let [old, name, address] = Default::default();
        let prompt = Prompt::from_question(&Question::Proceed, &Operation::ReplaceHost { old, name, address, lost });
        assert_eq!(matches!(prompt, Prompt::Confirm { kind: QuestionKind::ConfirmDangerous, .. }), lost);
    }
}

#[test]
fn plan_remarks_list_the_blocked_steps() {
    let step = planner::Step {
        id: "etcd/a/run".to_owned(),
        number: 1,
        component: "etcd".to_owned(),
        host: "a".into(),
        stage: planner::Stage::Run,
        resources: vec![],
        changes: vec![],
        needs: vec![],
        awaits: vec![],
        disturbs: false,
        blocked: Some(Note::new("workflow-stopped")),
        limit_s: 1,
    };
    let (cluster, absent, leftovers, differs, remarks) = Default::default();
    let plan = planner::Plan { cluster, steps: vec![step], absent, leftovers, differs, remarks };
    let blocks = plan::PlanProgress::new(&plan, 1).blocks(&Texts::choose(Some("en")));
    let [Block::Plan { remarks, .. }] = blocks.as_slice() else { panic!("expected only a plan") };
    assert_eq!(Vec::from_iter(remarks.iter().map(|it| it.message.code.as_str())), ["workflow-stopped", "plan-summary"]);
}

#[tokio::test]
async fn suggested_commands_keep_the_cluster_file_in_every_language() {
    use axum::extract::FromRequestParts;

    let revised = Texts::choose(Some("en")).with_rewrite(|text| text.replace("status`", "status shop.yaml`"));
    let request = axum::http::Request::builder().header("accept-language", "zh-CN").extension(revised);
    let (mut parts, ()) = request.body(()).unwrap().into_parts();
    let texts = crate::language::Language::from_request_parts(&mut parts, &()).await.unwrap().0;
    let note = Note::new("console-run-crashed").with("error", "-").with("lines", "quorate status");
    let message = crate::api::Message::from_note(&note, &texts);
    assert!(!texts.is_english() && message.text.contains("`quorate status shop.yaml`"), "{}", message.text);
    assert_eq!(message.commands, ["quorate status shop.yaml"]);
}
