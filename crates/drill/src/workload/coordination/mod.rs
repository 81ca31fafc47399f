//! The etcd clients. One uses all members, as the platform does. Each member also has a dedicated client, so that its
//! own responses are recorded and a dead member stalls no other client.

use std::sync::Arc;
use std::time::Duration;

use components::Capability;

use super::pace::Ticker;
use super::recorder::{Recorder, Values, micros};
use super::{Coordination, Error, Pace, Work};
use crate::history::{Act, Client, Kind, Outcome};
use gateway::{CallError, Gateway};

pub(super) mod gateway;

/// The state of one client's writer and reader.
struct Pair {
    recorder: Arc<Recorder>,
    gateway: Gateway,
    prefix: String,
    /// All writers. The reader queries them in turn, starting at `own_index`.
    writers: Arc<Vec<Values>>,
    own: usize,
}

/// Creates the task of each client.
pub(super) fn clients(
    recorder: &Arc<Recorder>,
    target: &Coordination,
    prefix: &str,
    pace: &Pace,
) -> Result<Vec<Work>, Error> {
    let client = |name: &str, kind, member: Option<&String>, interval| {
        recorder.client(Client {
            name: name.to_owned(),
            capability: Capability::Coordination,
            kind,
            member: member.cloned(),
            interval: micros(interval),
            timeout: micros(pace.etcd_timeout),
        })
    };
    let mut writers = vec![Values::new(client("etcd-writer", Kind::Write, None, pace.put))];
    let reader = client("etcd-reader", Kind::Read, None, pace.etcd_read);
    let mut readers = Vec::new();
    for (member, _) in &target.members {
        writers.push(Values::new(client(&format!("etcd-writer-{member}"), Kind::Write, Some(member), pace.member)));
        readers.push(client(&format!("etcd-reader-{member}"), Kind::Read, Some(member), pace.member));
    }
    let writers = Arc::new(writers);
    let pair = |members: &[(String, std::net::SocketAddr)], own| {
        Ok::<_, Error>(Pair {
            recorder: Arc::clone(recorder),
            gateway: Gateway::new(target, members, pace.etcd_timeout)?,
            prefix: prefix.to_owned(),
            writers: Arc::clone(&writers),
            own,
        })
    };

    let (mut writing, interval) = (pair(&target.members, 0)?, pace.put);
    let mut work: Vec<Work> = vec![Box::new(move || {
        let mut ticker = Ticker::new(interval);
        while let Some(late) = ticker.next_tick(&writing.recorder) {
            writing.write(late);
        }
    })];
    let (mut reading, interval) = (pair(&target.members, 0)?, pace.etcd_read);
    work.push(Box::new(move || {
        let mut ticker = Ticker::new(interval);
        let mut turn = 0;
        while let Some(late) = ticker.next_tick(&reading.recorder) {
            reading.read(reader, turn, late);
            turn += 1;
        }
    }));
    for (index, (member, reader)) in target.members.iter().zip(readers).enumerate() {
        let (mut both, interval) = (pair(std::slice::from_ref(member), index + 1)?, pace.member);
        work.push(Box::new(move || both.write_and_read(reader, interval)));
    }
    Ok(work)
}

impl Pair {
    fn write_and_read(&mut self, reader: u16, interval: Duration) {
        let mut ticker = Ticker::new(interval);
        let mut turn = 0;
        while let Some(late) = ticker.next_tick(&self.recorder) {
            self.write(late);
            // The read is due when the write ends, so it is never late.
            self.read(reader, turn, 0);
            turn += 1;
        }
    }

    fn write(&mut self, late: u64) {
        let Some(values) = self.writers.get(self.own) else { return };
        let value = values.next();
        let Self { recorder, gateway, prefix, .. } = self;
        let outcome = recorder.run(values.writer, late, || {
            let by = gateway.member();
            let done = gateway.put(prefix, value);
            (Act::Write(value), done.map_or_else(outcome, |()| Outcome::Acknowledged { by }))
        });
        values.ended(value, &outcome);
    }

    /// Reads the highest value of one writer, a different one in each turn.
    fn read(&mut self, reader: u16, turn: usize, late: u64) {
        let Some(values) = self.writers.get((self.own + turn) % self.writers.len()) else { return };
        let known = values.acknowledged();
        let Self { recorder, gateway, prefix, .. } = self;
        recorder.run(reader, late, || {
            let by = gateway.member();
            let about = vec![values.writer];
            match gateway.highest(prefix, values.writer, known) {
                Ok(saw) => (Act::Highest { about, saw: saw.into_iter().collect() }, Outcome::Acknowledged { by }),
                Err(error) => (Act::Highest { about, saw: vec![] }, outcome(error)),
            }
        });
    }
}

fn outcome(error: CallError) -> Outcome {
    match error {
        CallError::NotSent(message) => Outcome::Refused(message),
        CallError::Unknown(message) => Outcome::Unknown(message),
    }
}
