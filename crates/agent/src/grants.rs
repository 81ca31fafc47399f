//! What the members of a group grant the host that writes, while its beats are not acknowledged: asking for it here,
//! answering from the board.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::mpsc;
use std::time::Duration;

use components::agent_config::{Config, Writer};
use host_system::clock;
use serde::{Deserialize, Serialize};

use crate::election::{Grant, Group, LEASE, NOTICE, Row};
use crate::{Error, client, worker};

pub const ROUTE: &str = "/grant";

/// Between two questions to the others.
const ASK: Duration = Duration::from_millis(300);
/// For each answer beyond those that are needed. The lease would end during a full timeout.
const GRACE: Duration = Duration::from_millis(100);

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
    me: String,
    agents: BTreeMap<String, SocketAddr>,
    wish: mpsc::Sender<Question>,
    ends: mpsc::Receiver<Option<Grant>>,
    asked: Option<Duration>,
    granted: Option<Grant>,
}

impl Others {
    pub fn start(config: &Config) -> Result<Self, Error> {
        let (wish, ends) = asker()?;
        let agent = |w: &Writer| (w.name.clone(), SocketAddr::new(w.address, config.listen.port()));
        let agents = config.writers.iter().filter(|w| w.name != config.host).map(agent).collect();
        Ok(Self { me: config.host.clone(), agents, wish, ends, asked: None, granted: None })
    }

    /// Asks those in the view, unless there is somebody in it that nobody knows. `excused` of them need not grant.
    pub fn ask(&mut self, epoch: u64, view: &Group, excused: usize, now: Duration) {
        if view.strangers == 0 {
            let agents: Vec<_> = view.hosts.iter().filter_map(|h| self.agents.get(h)).copied().collect();
            let needed = agents.len().saturating_sub(excused);
            self.send(Question { writer: self.me.clone(), epoch, needed, agents }, now);
        }
    }

    /// Asks the writer whether it is busy, unless it is this host.
    pub fn ask_writer(&mut self, row: &Row, now: Duration) {
        if let Some(&agent) = self.agents.get(&row.host) {
            self.send(Question { writer: row.host.clone(), epoch: row.epoch, needed: 1, agents: vec![agent] }, now);
        }
    }

    fn send(&mut self, question: Question, now: Duration) {
        if self.asked.is_none_or(|last| now.saturating_sub(last) >= ASK) {
            self.asked = Some(now);
            let _ = self.wish.send(question);
        }
    }

    /// What was granted last; who refuses now has not taken back what he said before.
    pub fn granted(&mut self) -> Option<Grant> {
        self.granted = self.ends.try_iter().flatten().last().or(self.granted.take());
        self.granted.clone()
    }
}

/// The agents that are to grant a writer its epoch.
struct Question {
    writer: String,
    epoch: u64,
    needed: usize,
    agents: Vec<SocketAddr>,
}

/// Asks all agents of a question at a time, and ends with what they grant, if enough of them do.
fn asker() -> Result<(mpsc::Sender<Question>, mpsc::Receiver<Option<Grant>>), Error> {
    let (wish, wishes) = mpsc::channel::<Question>();
    let (end, ends) = mpsc::channel();
    worker::start("grants", move || {
        for question in &wishes {
            // Questions pile up while an agent is unreachable.
            let Question { writer, epoch, needed, agents } = wishes.try_iter().last().unwrap_or(question);
            let sent = clock::now();
            let granted = common(&writer, epoch, &told(&agents, needed), needed);
            if end.send(granted.map(|time| Grant { host: writer, epoch, until: sent + time })).is_err() {
                return;
            }
        }
    })?;
    Ok((wish, ends))
}

/// A grant extends the writer's lease, so only a signed one counts.
fn fetch(agent: SocketAddr) -> Option<Told> {
    client::get_signed(agent, ROUTE)
}

fn told(agents: &[SocketAddr], needed: usize) -> Vec<Told> {
    let (sender, answers) = mpsc::channel();
    for (&agent, sender) in agents.iter().zip(std::iter::repeat(sender)) {
        std::thread::spawn(move || fetch(agent).map(|told| sender.send(told)));
    }
    let mut told: Vec<_> = answers.iter().take(needed).collect();
    told.extend(std::iter::from_fn(|| answers.recv_timeout(GRACE).ok()));
    told
}

/// The shortest of so many grants, if all are for this writer in this epoch. Where there is nobody else, nobody can replace
/// it: who joins now watches it for longer than this.
fn common(me: &str, epoch: u64, told: &[Told], of: usize) -> Option<Duration> {
    let all = told.len() >= of && told.iter().all(|t| t.host == me && t.epoch == epoch);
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
        assert!(super::told(&[address], 1).is_empty());
    }

    #[test]
    fn a_member_that_was_excused_still_counts_if_it_answers() {
        assert_eq!(common("a", 3, &[told("a", 3, 2000), told("a", 3, 0)], 1), Some(Duration::ZERO));
        assert_eq!(common("a", 3, &[told("a", 3, 2000), told("b", 4, 900)], 1), None);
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
