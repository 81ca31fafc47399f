//! Starts `quorate console` in a directory of its own, and calls its API.

use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};

use serde_json::{Value, json};
use ureq::http::{HeaderMap, Request};

pub const EXAMPLE: &str = include_str!("../../../../examples/three-node.yaml");

pub struct Console {
    directory: tempfile::TempDir,
    process: Child,
    links: BufReader<ChildStdout>,
    /// Such as `http://127.0.0.1:1234`.
    pub origin: String,
    /// The secret of the one-time link that was used to sign in.
    pub used_secret: String,
    pub authorization: String,
}

#[derive(Debug)]
pub struct Reply {
    pub status: u16,
    pub headers: HeaderMap,
    pub text: String,
}

impl Reply {
    #[track_caller]
    pub fn expect(&self, status: u16) -> Value {
        assert_eq!(self.status, status, "{}", self.text);
        serde_json::from_str(&self.text).unwrap_or_default()
    }

    /// Asserts the status, and returns the code of the first error.
    #[track_caller]
    pub fn refusal(&self, status: u16) -> String {
        self.expect(status)["errors"][0]["code"].as_str().unwrap_or_else(|| panic!("{self:?}")).to_owned()
    }
}

/// The binary, without the environment of the user who runs the tests.
pub fn quorate(home: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    command.current_dir(home).env_clear().env("HOME", home);
    command
}

impl Console {
    /// Starts a console in an empty directory, and signs in.
    pub fn start() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let mut command = quorate(directory.path());
        let mut process = command.arg("console").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let links = BufReader::new(process.stdout.take().unwrap());
        let [origin, used_secret, authorization] = Default::default();
        let mut console = Self { directory, process, links, origin, used_secret, authorization };
        (console.origin, console.used_secret) = console.read_link();
        let session = console.sign_in(&console.used_secret).expect(200);
        console.authorization = format!("Bearer {}", session["token"].as_str().unwrap());
        console
    }

    fn read_link(&mut self) -> (String, String) {
        let mut line = String::new();
        self.links.read_line(&mut line).unwrap();
        let (origin, secret) = line.trim().split_once("/#token=").unwrap();
        (origin.to_owned(), secret.to_owned())
    }

    /// Presses Enter, and returns the secret of the new link.
    pub fn new_secret(&mut self) -> String {
        self.process.stdin.as_mut().unwrap().write_all(b"\n").unwrap();
        self.read_link().1
    }

    pub fn file(&self) -> PathBuf {
        self.directory.path().join("cluster.yaml")
    }

    pub fn sign_in(&self, secret: &str) -> Reply {
        self.send("POST", "/api/session", &[], json!({ "secret": secret }).to_string())
    }

    /// A request without a session, unless the headers have one.
    pub fn send(&self, method: &str, path: &str, headers: &[(&str, &str)], body: String) -> Reply {
        let agent = ureq::Agent::config_builder().http_status_as_error(false).proxy(None).build().new_agent();
        let request = Request::builder().method(method).uri(format!("{}{path}", self.origin));
        let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
        let mut response = match body.as_str() {
            "" => agent.run(request.body(()).unwrap()),
            _ => agent.run(request.header("content-type", "application/json").body(body).unwrap()),
        }
        .unwrap();
        let text = response.body_mut().read_to_string().unwrap();
        Reply { status: response.status().as_u16(), headers: response.headers().clone(), text }
    }

    /// A request with the session. `Value::Null` sends no body.
    pub fn call(&self, method: &str, path: &str, body: Value) -> Reply {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.send(method, path, &[("authorization", &self.authorization)], body)
    }

    pub fn get(&self, path: &str) -> Reply {
        self.call("GET", path, Value::Null)
    }
}

impl Drop for Console {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
