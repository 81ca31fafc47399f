//! The console on the operator's machine.

use std::convert::Infallible;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;

use axum::Extension;
use messages::Texts;
use ops::{Failure, Settings};
use secret::Secret;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;
use wire::Note;

use crate::api::{Mode, SessionInfo};
use crate::guard::Guard;
use crate::runs::Runs;
pub use crate::runs::StoppingRun;
use crate::server::OperatorParts;
use crate::session::Sessions;
use crate::ssh_source::SshSource;
use crate::views::{Monitor, RunAwareSource};
use crate::workspace::Workspace;
use crate::{listen, server};

/// A running console. Dropping it stops the server.
pub struct Console {
    address: SocketAddr,
    sessions: Arc<Sessions>,
    runs: Arc<Runs>,
    server: JoinHandle<Infallible>,
}

impl Console {
    /// Listens on loopback only. Port 0 selects a free one. The file need not exist yet. Responses use the language of
    /// each request, and the command rewriting of `texts` (see `Texts::with_rewrite`).
    pub async fn start(file: PathBuf, settings: Settings, port: u16, texts: Texts) -> Result<Self, Failure> {
        crate::design::check_path(&file)?;
        let listen_error =
            |error| Failure::input(Note::new("console-cannot-listen").with("port", port).with("error", error));
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await.map_err(listen_error)?;
        let address = listener.local_addr().map_err(listen_error)?;
        let sessions = Arc::new(Sessions::with_links(SessionInfo {
            mode: Mode::Operator,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            served_by: settings.operator.clone(),
            file: Some(std::path::absolute(&file).unwrap_or_else(|_| file.clone()).display().to_string()),
        }));
        let workspace = Arc::new(Workspace::new(file, settings));
        let runs = Runs::new(Arc::clone(&workspace));
        let (watched, watched_runs) = (Arc::clone(&workspace), Arc::clone(&runs));
        let source = RunAwareSource::start(
            move || Arc::new(SshSource::new(Arc::clone(&watched))),
            move || watched_runs.running_command().is_some(),
        );
        let monitor = Monitor::start(source, workspace.settings.operator.clone());
        let hosts = ["127.0.0.1", "localhost"].map(Into::into).into();
        let guard = Guard { sessions: Arc::clone(&sessions), hosts, site_chain: None };
        let router = server::router(guard, monitor, Some(OperatorParts { workspace, runs: Arc::clone(&runs) }));
        let router = router.layer(Extension(texts));
        Ok(Self { address, sessions, runs, server: tokio::spawn(listen::serve(listener, router, None)) })
    }

    /// A single-use sign-in link. The token is in the URL fragment, which browsers omit from requests and referrers.
    pub fn new_link(&self) -> Secret {
        Secret::new(format!("http://{}/#token={}", self.address, self.sessions.new_link_token().expose()))
    }

    /// Refuses new operations, and stops the current one at its next safe point.
    pub fn stop(&self) -> Option<StoppingRun> {
        self.runs.shut_down()
    }
}

impl Drop for Console {
    fn drop(&mut self) {
        self.server.abort();
    }
}
