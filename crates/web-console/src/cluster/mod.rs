//! The read-only console on a control host. It reads from the agents, and needs neither etcd nor the database.

mod agents;
mod caveats;
mod health;
mod records;
mod source;
mod tls;
mod vip_claims;

pub use agents::{PollResult, PollResults};
pub use health::observation;

use std::fmt::Display;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use components::console::{Config, PASSWORD_FILE, SITE_CHAIN};
use ops::Failure;
use secret::Secret;
use tokio::net::TcpListener;

use self::source::AgentSource;
use crate::api::{Mode, SessionInfo};
use crate::guard::Guard;
use crate::session::Sessions;
use crate::views::Monitor;
use crate::{listen, server};

/// These threads calculate health, what-if analyses and the history. Each costs memory.
const BLOCKING_THREADS: usize = 3;
const BINARY_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Serves until the binary is replaced. systemd then starts the new one.
pub fn run(configuration: &Path) -> Result<(), Failure> {
    let config: Config =
        serde_json::from_str(&read(configuration)?).map_err(|error| unusable_file_error(configuration, error))?;
    let password = Secret::new(read(Path::new(PASSWORD_FILE))?.trim().to_owned());
    if password.expose().is_empty() {
        return Err(unusable_file_error(PASSWORD_FILE, "the file is empty"));
    }
    let mut builder = tokio::runtime::Builder::new_multi_thread();
    let runtime = builder.worker_threads(1).max_blocking_threads(BLOCKING_THREADS).enable_all().build();
    let runtime = runtime.map_err(|error| Failure::failed(format!("cannot start the console's threads: {error}")))?;
    let result = runtime.block_on(serve(config, &password));
    runtime.shutdown_background();
    result
}

async fn serve(Config { host, port, names, cluster }: Config, password: &Secret) -> Result<(), Failure> {
    let site_chain = cluster.console_certificate().map(|_| read(Path::new(SITE_CHAIN))).transpose()?;
    let (acceptor, connector) = tls::load(site_chain.is_some())?;
    // A wildcard address also receives a virtual IP that arrives later.
    let has_ipv6 = names.iter().any(|name| name.parse::<Ipv6Addr>().is_ok());
    let any: IpAddr = if has_ipv6 { Ipv6Addr::UNSPECIFIED.into() } else { Ipv4Addr::UNSPECIFIED.into() };
    let listener = TcpListener::bind((any, port)).await.map_err(|error| {
        Failure::failed(format!("cannot listen on port {port}: {error}. Free the port, or change `console.port`"))
    })?;
    let version = env!("CARGO_PKG_VERSION").to_owned();
    let info = SessionInfo { mode: Mode::Cluster, version, served_by: host.to_string(), file: None };
    let guard = Guard { sessions: Arc::new(Sessions::with_password(info, password)), hosts: names, site_chain };
    let monitor = Monitor::start(Arc::new(AgentSource::start(cluster, host.clone(), connector)), host.to_string());
    tracing::info!(port, "serving the console");
    tokio::select! {
        never = listen::serve(listener, server::router(guard, monitor, None), Some(acceptor)) => {
            match never {}
        }
        () = wait_for_binary_replacement() => tracing::info!("the binary was replaced; restarting"),
    }
    Ok(())
}

async fn wait_for_binary_replacement() {
    // The link's target is named after the binary's checksum.
    let installed = || std::fs::read_link(wire::PROGRAM).ok();
    let running = installed();
    while installed() == running {
        tokio::time::sleep(BINARY_CHECK_INTERVAL).await;
    }
}

fn read(path: &Path) -> Result<String, Failure> {
    std::fs::read_to_string(path).map_err(|error| unusable_file_error(path, error))
}

fn unusable_file_error(path: impl AsRef<Path>, error: impl Display) -> Failure {
    Failure::failed(format!("cannot use {}: {error}. Run `quorate apply` to restore it", path.as_ref().display()))
}
