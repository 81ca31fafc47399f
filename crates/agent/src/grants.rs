//! What the members of a group grant the host that writes, while its beats are not acknowledged: asking for it here,
//! answering from the board.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::mpsc;
use std::time::Duration;

use components::agent_config::{Config, Writer};
use host_system::clock;
use host_system::signed::{self, Challenge, SignedReport};
use serde::{Deserialize, Serialize};

use crate::election::{Grant, Group, LEASE, NOTICE};
use crate::{Error, client, worker};

pub const ROUTE: &str = "/grant";

/// Between two questions to the others.
const ASK: Duration = Duration::from_millis(300);

/// A grant as one agent tells it another, at `/grant`: clocks differ, durations do not.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Told {
    pub host: String,
    pub epoch: u64,
    pub for_ms: u64,
}

impl Told {
    /// What is left of a grant, less the time that balancers need to notice its end.
    pub fn of(grant: &Grant, now: Duration) -> Self {
        let left = grant.until.saturating_sub(now + NOTICE);
        Self { host: grant.host.clone(), epoch: grant.epoch, for_ms: u64::try_from(left.as_millis()).unwrap_or(0) }
    }
}

/// The agents of the group's other members, and what they granted last.
pub struct Others {
    agents: BTreeMap<String, SocketAddr>,
    wish: mpsc::Sender<Question>,
    ends: mpsc::Receiver<Option<Grant>>,
    asked: Option<Duration>,
    granted: Option<Grant>,
}

impl Others {
    pub fn start(config: &Config) -> Result<Self, Error> {
        let (wish, ends) = asker(config.host.clone())?;
        let agent = |w: &Writer| (w.name.clone(), SocketAddr::new(w.address, config.listen.port()));
        let agents = config.writers.iter().filter(|w| w.name != config.host).map(agent).collect();
        Ok(Self { agents, wish, ends, asked: None, granted: None })
    }

    /// Asks those in the view, unless there is somebody in it that nobody knows.
    pub fn ask(&mut self, epoch: u64, view: &Group, now: Duration) {
        if view.strangers > 0 || self.asked.is_some_and(|last| now.saturating_sub(last) < ASK) {
            return;
        }
        self.asked = Some(now);
        let agents = view.hosts.iter().filter_map(|h| self.agents.get(h)).copied().collect();
        let _ = self.wish.send(Question { epoch, agents });
    }

    /// What was granted last; who refuses now has not taken back what he said before.
    pub fn granted(&mut self) -> Option<Grant> {
        self.granted = self.ends.try_iter().flatten().last().or(self.granted.take());
        self.granted.clone()
    }
}

/// Who is to grant this host its epoch.
struct Question {
    epoch: u64,
    agents: Vec<SocketAddr>,
}

/// Asks all agents of a question at a time, and ends with what all of them grant, if they do.
fn asker(me: String) -> Result<(mpsc::Sender<Question>, mpsc::Receiver<Option<Grant>>), Error> {
    let (wish, wishes) = mpsc::channel::<Question>();
    let (end, ends) = mpsc::channel();
    worker::start("grants", move || {
        for Question { epoch, agents } in wishes {
            let sent = clock::now();
            let granted = common(&me, epoch, &told(&agents), agents.len());
            if end.send(granted.map(|time| Grant { host: me.clone(), epoch, until: sent + time })).is_err() {
                return;
            }
        }
    })?;
    Ok((wish, ends))
}

/// A grant extends the writer's lease, so only a signed one counts.
fn fetch(agent: SocketAddr) -> Option<Told> {
    let challenge = Challenge::random(ROUTE);
    let (_, body) = client::get(agent, &challenge.path()).ok()?;
    let report: SignedReport = serde_json::from_str(&body).ok()?;
    challenge.verify(&signed::credentials(), agent.ip(), &report)
}

fn told(agents: &[SocketAddr]) -> Vec<Told> {
    std::thread::scope(|scope| {
        let asked: Vec<_> = agents.iter().map(|agent| scope.spawn(move || fetch(*agent))).collect();
        asked.into_iter().filter_map(|a| a.join().ok().flatten()).collect()
    })
}

/// The shortest of so many grants, if all are for this writer in this epoch. Where there is nobody else, nobody can replace
/// it: who joins now watches it for longer than this.
fn common(me: &str, epoch: u64, told: &[Told], of: usize) -> Option<Duration> {
    let all = told.len() == of && told.iter().all(|t| t.host == me && t.epoch == epoch);
    let shortest = told.iter().map(|t| Duration::from_millis(t.for_ms)).min();
    all.then(|| shortest.unwrap_or(LEASE))
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;

    use super::*;

    fn told(host: &str, epoch: u64, for_ms: u64) -> Told {
        Told { host: host.into(), epoch, for_ms }
    }

    #[test]
    fn an_unsigned_grant_is_ignored() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            assert!(BufReader::new(&stream).lines().any(|line| line.unwrap().is_empty()));
            write!(stream, "HTTP/1.1 200 OK\r\n\r\n{}", serde_json::to_string(&told("a", 3, 2000)).unwrap()).unwrap();
        });
        assert!(super::told(&[address]).is_empty());
    }

    #[test]
    fn all_must_grant_the_same_and_the_shortest_counts() {
        let common = |told: &[Told], of| common("a", 3, told, of).map(|t| t.as_millis());
        assert_eq!(common(&[told("a", 3, 2000), told("a", 3, 900)], 2), Some(900));
        assert_eq!(common(&[told("a", 3, 2000)], 2), None);
        assert_eq!(common(&[told("a", 3, 2000), told("a", 4, 900)], 2), None);
        assert_eq!(common(&[told("a", 3, 2000), told("b", 3, 900)], 2), None);
        assert_eq!(common(&[], 0), Some(2500));
    }

    #[test]
    fn a_grant_is_told_less_what_balancers_need() {
        let grant = Grant { host: "a".into(), epoch: 1, until: Duration::from_secs(14) };
        assert_eq!(Told::of(&grant, Duration::from_secs(11)), told("a", 1, 1500));
        assert_eq!(Told::of(&grant, Duration::from_secs(13)), told("a", 1, 0));
    }
}
