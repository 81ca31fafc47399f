//! The hooks that a service's unit runs before its start, after its start, and before its stop.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;
use std::{fs, thread};

use host_system::resources::file::write_flag;
use host_system::{Error, command, network};
use net::probes::greeting::probe_greeting;
use retry::Retry;
use wire::Note;
use wire::service::{Check, spec_file};

use super::instance::{check_ready, read_spec, run_check, runtime_file, spec};
use super::start_failure::StartFailure;

/// The time for every gateway to notice a change. The agent probes twice a second, and gateways poll it more often.
const GATEWAY_NOTICE_DELAY: Duration = Duration::from_millis(1200);
/// The wait for the database after a boot or a first deployment. Afterwards, the server starts regardless.
const DATABASE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a server without a health check must stay up.
const MIN_UPTIME: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The addresses of `HOST:PORT` or `[IPV6]:PORT`.
fn resolve(authority: &str) -> Vec<SocketAddr> {
    let parts = authority.rsplit_once(':').and_then(|(host, port)| Some((host, port.parse().ok()?)));
    let Some((host, port)) = parts else { return vec![] };
    let addresses = net::web::look_up(host.trim_matches(['[', ']']), DATABASE_TIMEOUT).unwrap_or_default();
    addresses.into_iter().map(|address| SocketAddr::new(address, port)).collect()
}

fn missing_error(name: &str) -> Error {
    Error::Noted(Note::new("service-missing").with("service", name))
}

/// Runs before the start. From now on, the server is checked against the installed spec.
pub fn starting(name: &str) -> Result<(), Error> {
    host_system::chroot::leave();
    let spec = read_spec(&spec_file(name)).ok_or_else(|| missing_error(name))?;
    write_flag(&runtime_file(name, "out"), "")?;
    // Remove leftover containers. The previous version was stopped by the new unit file, which may not use Docker.
    // Docker may also keep a container across its own restart.
    for container in
        read_spec(&runtime_file(name, "json")).and_then(|previous| previous.docker).iter().chain(&spec.docker)
    {
        let _ = command::run("docker", &["rm", "--force", container], command::DEFAULT_TIMEOUT);
    }
    write_flag(&runtime_file(name, "json"), &serde_json::to_string(&spec).unwrap_or_default())?;
    // Wait for the database's handshake packet: a load balancer accepts connections before it has a backend.
    let responds = |database: &String| resolve(database).into_iter().any(|address| probe_greeting(address).ok);
    Retry::new(DATABASE_TIMEOUT, POLL_INTERVAL).until_true(|| spec.database.as_ref().is_none_or(responds));
    Ok(())
}

/// Waits until the health check passes, and the gateways have noticed.
///
/// # Errors
/// When the server exits, or its start timeout expires.
pub fn started(name: &str) -> Result<(), Error> {
    host_system::chroot::leave();
    await_healthy(name).inspect_err(|error| StartFailure::record(name, error.note()))
}

fn await_healthy(name: &str) -> Result<(), Error> {
    let spec = spec(name).ok_or_else(|| missing_error(name))?;
    let main_pid = std::env::var("MAINPID").ok();
    let has_exited = || main_pid.as_ref().is_some_and(|pid| !Path::new("/proc").join(pid).exists());
    let mut passed = Ok(());
    if spec.check == Check::Runs {
        Retry::new(MIN_UPTIME, POLL_INTERVAL).until_true(has_exited);
    } else {
        Retry::new(Duration::from_secs(spec.start_s.into()), POLL_INTERVAL).until_true(|| {
            passed = check_ready(&spec.check, &spec.published);
            passed.is_ok() || has_exited()
        });
    }
    if has_exited() {
        return Err(Error::Noted(Note::new("service-ended")));
    }
    passed
        .map_err(|why| Error::Noted(Note::new("service-late").with("seconds", spec.start_s).with_note("why", &why)))?;
    let drain_marker = runtime_file(name, "out");
    fs::remove_file(&drain_marker).map_err(Error::file("cannot remove", drain_marker))?;
    thread::sleep(GATEWAY_NOTICE_DELAY);
    Ok(())
}

/// Waits for [`started`] to finish if the gateways may already route to this unit's server. systemd stops a unit that
/// is still starting without draining it.
pub fn await_announced(unit: &str) {
    let Some(name) = wire::service::name_from_unit(unit) else { return };
    Retry::new(3 * GATEWAY_NOTICE_DELAY, POLL_INTERVAL)
        .until_true(|| runtime_file(name, "out").exists() || host_system::systemd::unit(unit).active != "activating");
}

/// Tells the gateways to stop sending traffic, and waits for the connections at these ports to end.
pub fn stopping(name: &str, ports: &[u16], timeout: Duration) -> Result<(), Error> {
    let is_healthy = spec(name).is_some_and(|spec| run_check(&spec.check, None).is_ok());
    if is_healthy && !ports.is_empty() {
        write_flag(&runtime_file(name, "out"), "")?;
        await_drained(ports, timeout);
    }
    Ok(())
}

/// Waits until the gateways know that an instance is drained, and then for the connections at its ports to end.
pub fn await_drained(ports: &[u16], timeout: Duration) {
    thread::sleep(GATEWAY_NOTICE_DELAY);
    Retry::new(timeout, POLL_INTERVAL).until_true(|| !network::has_connections(ports));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_database_is_resolved_by_name_or_address() {
        for (authority, expected) in [("db.localhost:3306", "127.0.0.1:3306"), ("[fd00::1]:3307", "[fd00::1]:3307")] {
            assert_eq!(resolve(authority), [expected.parse::<SocketAddr>().unwrap()]);
        }
        assert!(resolve("db.localhost").is_empty());
    }
}
