//! The client that keepalived runs to query this host's agent. It runs every second, so it only opens a short
//! connection.
//!
//! If no agent replies, the client runs the verdict's probes itself. An agent that is restarting, or is down on all
//! hosts, must not by itself cause the loss of the virtual IPs.

use std::io::{self, Write};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

use components::agent_config::Config;
use retry::Retry;
use wire::{AGENT_PORT, CONFIG_DIR, Note};

use crate::board::Verdict;
use crate::{checks, client};

/// How long a check that was already failing waits for a pass. keepalived starts the next check a second after this
/// one.
const RECOVERY_WAIT_LIMIT: Duration = Duration::from_millis(700);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// How long to wait for an agent that is restarting.
const RESTART_WAIT_LIMIT: Duration = Duration::from_millis(600);

/// Prints the verdict as JSON, and exits with success if it passes.
pub fn query_verdict(verdict: &str) -> ExitCode {
    let agent = SocketAddr::from((Ipv4Addr::LOCALHOST, AGENT_PORT));
    let (passes, body) = query_or_probe(agent, &Path::new(CONFIG_DIR).join(crate::CONFIG_FILE), verdict);
    // keepalived closes the other end of the pipe, so write errors are ignored.
    let _ = writeln!(io::stdout(), "{body}");
    if passes { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn query_or_probe(agent: SocketAddr, config: &Path, verdict: &str) -> (bool, String) {
    let path = format!("/verdict/{verdict}");
    let restart = Retry::new(RESTART_WAIT_LIMIT, RESTART_WAIT_LIMIT / 6);
    let recovery = Retry::new(RECOVERY_WAIT_LIMIT, POLL_INTERVAL);
    // A restarting agent returns quickly. Unlike the probes, it knows whether other hosts can reach this one.
    let mut response =
        restart.while_err(|| client::get(agent, &path), |e| e.kind() == io::ErrorKind::ConnectionRefused);
    // If the check was already failing, wait for a pass, so that the address is taken as soon as the service is ready.
    while response.as_ref().is_ok_and(|(status, body)| *status == 503 && is_still_failing(body)) && recovery.pause() {
        response = client::get(agent, &path);
    }
    match response {
        Ok((200, body)) => (true, body),
        Ok((503, body)) => (false, body),
        // Any other status is not an agent's verdict.
        Ok(_) | Err(_) => {
            let verdict = probe(config, verdict);
            let body = serde_json::to_string(&verdict).unwrap_or_default();
            (verdict.ok, body)
        }
    }
}

fn is_still_failing(body: &str) -> bool {
    serde_json::from_str::<serde_json::Value>(body).is_ok_and(|verdict| verdict["still"] == true)
}

/// Computes the verdict without an agent. That is impossible for the database, because the agents elect the writer.
fn probe(config: &Path, name: &str) -> Verdict {
    let failed = |note| Verdict::failed(name, note);
    let config = match crate::config::load::<Config>(config) {
        Ok(config) => config,
        Err(error) => return failed(Note::new("agent-configuration").with("error", error)),
    };
    // For a virtual IP, local health can be probed without the agent. Reachability cannot, so it is assumed.
    let election = config.reach.as_ref().and_then(|r| r.choices.iter().find(|c| c.name == name));
    let Some(probes) = config.verdicts.get(election.map_or(name, |c| &c.verdict)) else {
        return failed(Note::new("agent-silent-here"));
    };
    let round = checks::evaluate(name, host::probes::run_all(probes));
    Verdict { verdict: name.to_owned(), ok: round.ok, note: round.note, age_ms: 0, still: false }
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::net::TcpListener;
    use std::time::Instant;

    use super::*;

    fn mock_server(response: &'static str) -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                let mut stream = stream.unwrap();
                let _ = stream.read(&mut [0; 1024]);
                let _ = stream.write_all(response.as_bytes());
            }
        });
        address
    }

    fn config(gateway: SocketAddr) -> tempfile::Config {
        tempfile::write(&format!(
            r#"{{"host":"node1","listen":"127.0.0.1:1","gateway":[{{"component":"gateway","name":"http","kind":
                {{"http":{{"address":"{gateway}","path":"/healthz","contains":"demo"}}}}}}]}}"#
        ))
    }

    /// A file that is deleted at the end of its test.
    mod tempfile {
        use std::path::PathBuf;

        pub struct Config(pub PathBuf);

        impl Drop for Config {
            fn drop(&mut self) {
                let _ = std::fs::remove_file(&self.0);
            }
        }

        pub fn write(text: &str) -> Config {
            let id = (std::process::id(), std::thread::current().id());
            let path = std::env::temp_dir().join(format!("quorate-agent-{id:?}.json"));
            std::fs::write(&path, text).unwrap();
            Config(path)
        }
    }

    const HEALTHY: &str = "HTTP/1.1 200 OK\r\ncontent-length: 4\r\nconnection: close\r\n\r\ndemo";
    const UNHEALTHY: &str = "HTTP/1.1 503 Service Unavailable\r\ncontent-length: 2\r\nconnection: close\r\n\r\n{}";

    #[test]
    fn the_agents_verdict_overrides_the_probes() {
        let config = config(mock_server(HEALTHY));
        assert!(query_or_probe(mock_server(HEALTHY), &config.0, "gateway").0);
        assert!(!query_or_probe(mock_server(UNHEALTHY), &config.0, "gateway").0);
    }

    #[test]
    fn without_an_agent_the_probes_are_run() {
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let (healthy, unhealthy) = (config(mock_server(HEALTHY)), mock_server(UNHEALTHY));
        assert!(query_or_probe(closed, &healthy.0, "gateway").0);
        let unresponsive = TcpListener::bind("127.0.0.1:0").unwrap();
        let started = Instant::now();
        assert!(query_or_probe(unresponsive.local_addr().unwrap(), &healthy.0, "gateway").0);
        assert!(started.elapsed() < Duration::from_millis(900));
        drop(healthy);
        assert!(!query_or_probe(closed, &config(unhealthy).0, "gateway").0);
        assert!(!query_or_probe(closed, Path::new("/nonexistent/agent.json"), "gateway").0);
    }

    #[test]
    fn an_already_failing_check_waits_briefly_for_recovery() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let still = r#"{"verdict":"gateway","ok":false,"still":true}"#;
        let failed = format!("HTTP/1.1 503 Service Unavailable\r\ncontent-length: {}\r\n\r\n{still}", still.len());
        std::thread::spawn(move || {
            for response in [failed.as_str(), &failed, HEALTHY] {
                let (mut stream, _) = listener.accept().unwrap();
                let _ = stream.read(&mut [0; 1024]);
                stream.write_all(response.as_bytes()).unwrap();
            }
        });
        assert!(query_or_probe(address, Path::new("/nonexistent"), "gateway").0);
        // A newly failing check returns at once, so that the address is released without delay.
        let started = Instant::now();
        assert!(!query_or_probe(mock_server(UNHEALTHY), Path::new("/nonexistent"), "gateway").0);
        assert!(started.elapsed() < RECOVERY_WAIT_LIMIT);
    }

    #[test]
    fn the_query_waits_for_a_restarting_agent() {
        let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let restarted = std::thread::spawn(move || {
            std::thread::sleep(RESTART_WAIT_LIMIT / 3);
            let (mut stream, _) = TcpListener::bind(address).unwrap().accept().unwrap();
            let _ = stream.read(&mut [0; 1024]);
            stream.write_all(UNHEALTHY.as_bytes()).unwrap();
        });
        assert!(!query_or_probe(address, &config(mock_server(HEALTHY)).0, "gateway").0);
        restarted.join().unwrap();
    }

    #[test]
    fn without_an_agent_a_virtual_ip_depends_on_local_probes() {
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let election = r#""reach":{"choices":[{"name":"vip-platform","verdict":"gateway","candidates":[]}]},"host""#;
        for (response, passes) in [(HEALTHY, true), (UNHEALTHY, false)] {
            let config = config(mock_server(response));
            let text = std::fs::read_to_string(&config.0).unwrap().replacen(r#""host""#, election, 1);
            std::fs::write(&config.0, text).unwrap();
            assert_eq!(query_or_probe(closed, &config.0, "vip-platform").0, passes);
        }
    }

    #[test]
    fn the_database_check_fails_without_an_agent() {
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let (passes, body) = query_or_probe(closed, &config(closed).0, "database");
        assert!(!passes && body.contains("agent-silent-here"), "{body}");
    }
}
