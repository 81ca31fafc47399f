//! Starts, follows and answers runs.

use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::support::{Console, Reply};

/// Long enough for the slowest workflow on a busy machine.
const LIMIT: Duration = Duration::from_secs(900);

pub struct Run<'c> {
    console: &'c Console,
    pub path: String,
}

impl<'c> Run<'c> {
    #[track_caller]
    pub fn start(console: &'c Console, operation: Value) -> Self {
        let summary = console.call("POST", "/api/runs", operation).expect(201);
        Self { console, path: format!("/api/runs/{}", summary["id"]) }
    }

    /// Polls the run's view until it satisfies the condition. Panics if the run prompts or ends first.
    #[track_caller]
    pub fn wait_until(&self, condition: impl Fn(&Value) -> bool) -> Value {
        let deadline = Instant::now() + LIMIT;
        loop {
            let view = self.console.get(&self.path).expect(200);
            if condition(&view) {
                return view;
            }
            assert!(view["summary"]["state"] == "running" && Instant::now() < deadline, "{view:#}");
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    #[track_caller]
    pub fn wait_for_state(&self, state: &str) -> Value {
        self.wait_until(|view| view["summary"]["state"] == state)
    }

    #[track_caller]
    pub fn wait_for_question(&self, kind: &str) -> Value {
        self.wait_until(|view| view["question"]["kind"] == kind)
    }

    pub fn post(&self, action: &str, body: Value) -> Reply {
        self.console.call("POST", &format!("{}/{action}", self.path), body)
    }

    /// Answers the question of this view.
    pub fn answer(&self, view: &Value, confirmed: bool) -> Reply {
        self.post("answer", json!({ "question": view["question"]["id"], "confirmed": confirmed }))
    }

    #[track_caller]
    pub fn confirm(&self, kind: &str) -> &Self {
        self.answer(&self.wait_for_question(kind), true).expect(204);
        self
    }
}

pub fn error_codes(view: &Value) -> Vec<&str> {
    view["errors"].as_array().unwrap().iter().map(|error| error["code"].as_str().unwrap()).collect()
}

pub fn blocks<'v>(view: &'v Value, kind: &str) -> Vec<&'v Value> {
    view["blocks"].as_array().unwrap().iter().filter(|block| block["type"] == kind).collect()
}
