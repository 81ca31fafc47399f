//! Asking this host's agent, for keepalived: once a second, so nothing but one short connection.
//!
//! When no agent answers, the verdict's own probes are run instead: an agent that is being restarted, or is dead on
//! all hosts, must not by itself take the virtual IPs away.

use std::io::{self, Write};
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use components::agent_config::Config;
use wire::{AGENT_PORT, CONFIG_DIR, Note};

use crate::board::Verdict;
use crate::{checks, client};

/// How long a "no" that is no news waits to become a "yes": keepalived asks again a second after it last did.
const PATIENCE: Duration = Duration::from_millis(700);
const PAUSE: Duration = Duration::from_millis(50);
/// For an agent that is being restarted.
const RESTART: Duration = Duration::from_millis(600);

/// Prints the verdict as JSON; success means "yes".
pub fn ask(verdict: &str) -> ExitCode {
    let agent = SocketAddr::from((Ipv4Addr::LOCALHOST, AGENT_PORT));
    let (yes, words) = decide(agent, &Path::new(CONFIG_DIR).join(crate::CONFIG), verdict);
    // keepalived closes the other end of the pipe; that is no reason to fail.
    let _ = writeln!(io::stdout(), "{words}");
    if yes { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn decide(agent: SocketAddr, config: &Path, verdict: &str) -> (bool, String) {
    let path = format!("/verdict/{verdict}");
    let begun = Instant::now();
    let mut answer = client::get(agent, &path);
    // One that is restarted is back in a moment, and knows whether others reach this host; the probes do not.
    while answer.as_ref().is_err_and(|e| e.kind() == io::ErrorKind::ConnectionRefused) && begun.elapsed() < RESTART {
        std::thread::sleep(RESTART / 6);
        answer = client::get(agent, &path);
    }
    // Who is told "no" again waits for a "yes" instead, so an address is taken as soon as there is one to serve.
    while answer.as_ref().is_ok_and(|(status, body)| *status == 503 && is_still_no(body)) && begun.elapsed() < PATIENCE
    {
        std::thread::sleep(PAUSE);
        answer = client::get(agent, &path);
    }
    match answer {
        Ok((200, body)) => (true, body),
        Ok((503, body)) => (false, body),
        // Another status is not an agent's.
        Ok(_) | Err(_) => {
            let verdict = probe(config, verdict);
            let words = serde_json::to_string(&verdict).unwrap_or_default();
            (verdict.ok, words)
        }
    }
}

fn is_still_no(body: &str) -> bool {
    serde_json::from_str::<serde_json::Value>(body).is_ok_and(|verdict| verdict["still"] == true)
}

/// The verdict without an agent. The database's cannot be had so: who writes is agreed on between agents.
fn probe(config: &Path, name: &str) -> Verdict {
    let no = |note| Verdict::no(name, note);
    let config = match crate::config::load::<Config>(config) {
        Ok(config) => config,
        Err(error) => return no(Note::new("agent-configuration").with("error", error)),
    };
    // Of a virtual IP, what works here is known without the agent; whether others reach it is not, and is taken for granted.
    let choice = config.reach.as_ref().and_then(|r| r.choices.iter().find(|c| c.name == name));
    let Some(probes) = config.verdicts.get(choice.map_or(name, |c| &c.verdict)) else {
        return no(Note::new("agent-silent-here"));
    };
    let answer = checks::judge(name, host::probes::run_all(probes));
    Verdict { verdict: name.to_owned(), ok: answer.ok, note: answer.note, age_ms: 0, still: false }
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::net::TcpListener;

    use super::*;

    fn agent(answer: &'static str) -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                let mut stream = stream.unwrap();
                let _ = stream.read(&mut [0; 1024]);
                let _ = stream.write_all(answer.as_bytes());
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

    /// A file that goes away with its test.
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

    const WELL: &str = "HTTP/1.1 200 OK\r\ncontent-length: 4\r\nconnection: close\r\n\r\ndemo";
    const ILL: &str = "HTTP/1.1 503 Service Unavailable\r\ncontent-length: 2\r\nconnection: close\r\n\r\n{}";

    #[test]
    fn the_agents_word_counts_when_it_answers() {
        let config = config(agent(WELL));
        assert!(decide(agent(WELL), &config.0, "gateway").0);
        assert!(!decide(agent(ILL), &config.0, "gateway").0);
    }

    #[test]
    fn without_an_agent_the_probes_are_run() {
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let (well, ill) = (config(agent(WELL)), agent(ILL));
        assert!(decide(closed, &well.0, "gateway").0);
        let mute = TcpListener::bind("127.0.0.1:0").unwrap();
        let since = Instant::now();
        assert!(decide(mute.local_addr().unwrap(), &well.0, "gateway").0);
        assert!(since.elapsed() < Duration::from_millis(900));
        drop(well);
        assert!(!decide(closed, &config(ill).0, "gateway").0);
        assert!(!decide(closed, Path::new("/nonexistent/agent.json"), "gateway").0);
    }

    #[test]
    fn a_no_that_is_no_news_waits_for_a_yes() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let still = r#"{"verdict":"gateway","ok":false,"still":true}"#;
        let no = format!("HTTP/1.1 503 Service Unavailable\r\ncontent-length: {}\r\n\r\n{still}", still.len());
        std::thread::spawn(move || {
            for answer in [no.as_str(), &no, WELL] {
                let (mut stream, _) = listener.accept().unwrap();
                let _ = stream.read(&mut [0; 1024]);
                stream.write_all(answer.as_bytes()).unwrap();
            }
        });
        assert!(decide(address, Path::new("/nonexistent"), "gateway").0);
        // A host that leaves its address to others does so at once.
        let since = Instant::now();
        assert!(!decide(agent(ILL), Path::new("/nonexistent"), "gateway").0);
        assert!(since.elapsed() < PATIENCE);
    }

    #[test]
    fn an_agent_that_is_started_again_is_waited_for() {
        let address = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let back = std::thread::spawn(move || {
            std::thread::sleep(RESTART / 3);
            let (mut stream, _) = TcpListener::bind(address).unwrap().accept().unwrap();
            let _ = stream.read(&mut [0; 1024]);
            stream.write_all(ILL.as_bytes()).unwrap();
        });
        assert!(!decide(address, &config(agent(WELL)).0, "gateway").0);
        back.join().unwrap();
    }

    #[test]
    fn without_an_agent_a_virtual_ip_goes_by_what_works_here() {
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let choice = r#""reach":{"choices":[{"name":"vip-platform","verdict":"gateway","candidates":[]}]},"host""#;
        for (answer, yes) in [(WELL, true), (ILL, false)] {
            let config = config(agent(answer));
            let text = std::fs::read_to_string(&config.0).unwrap().replacen(r#""host""#, choice, 1);
            std::fs::write(&config.0, text).unwrap();
            assert_eq!(decide(closed, &config.0, "vip-platform").0, yes);
        }
    }

    #[test]
    fn a_database_without_an_agent_may_not_be_written() {
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let (yes, words) = decide(closed, &config(closed).0, "database");
        assert!(!yes && words.contains("agent-silent-here"), "{words}");
    }
}
