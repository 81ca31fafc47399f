//! The etcd clients. One uses all members, as applications do. Each member also has a dedicated client, so that its
//! own responses are recorded and a dead member stalls no other client.

use std::sync::Arc;
use std::time::Duration;

use components::Capability;

use super::pace::Ticker;
use super::recorder::{Recorder, WriterSequence, micros};
use super::{ClientTask, Coordination, Error, Pace};
use crate::history::{Client, ClientKind, OperationKind, Outcome};
use gateway::{CallError, Gateway};

pub(super) mod gateway;

/// The state of one client's writer and reader.
struct EtcdClient {
    recorder: Arc<Recorder>,
    gateway: Gateway,
    prefix: String,
    /// All writers. The reader queries them in turn, starting at `own_index`.
    writers: Arc<Vec<WriterSequence>>,
    own_index: usize,
}

/// Creates the task of each client.
pub(super) fn clients(
    recorder: &Arc<Recorder>,
    target: &Coordination,
    prefix: &str,
    pace: &Pace,
) -> Result<Vec<ClientTask>, Error> {
    let client = |name: &str, kind, member: Option<&String>, interval| {
        recorder.add_client(Client {
            name: name.to_owned(),
            capability: Capability::Coordination,
            kind,
            member: member.cloned(),
            interval: micros(interval),
            timeout: micros(pace.etcd_timeout),
        })
    };
    let mut writers = vec![WriterSequence::new(client("etcd-writer", ClientKind::Write, None, pace.etcd_write))];
    let reader = client("etcd-reader", ClientKind::Read, None, pace.etcd_read);
    let mut readers = Vec::new();
    for (member, _) in &target.members {
        writers.push(WriterSequence::new(client(
            &format!("etcd-writer-{member}"),
            ClientKind::Write,
            Some(member),
            pace.etcd_member,
        )));
        readers.push(client(&format!("etcd-reader-{member}"), ClientKind::Read, Some(member), pace.etcd_member));
    }
    let writers = Arc::new(writers);
    let pair = |members: &[(String, std::net::SocketAddr)], own| {
        Ok::<_, Error>(EtcdClient {
            recorder: Arc::clone(recorder),
            gateway: Gateway::new(target, members, pace.etcd_timeout)?,
            prefix: prefix.to_owned(),
            writers: Arc::clone(&writers),
            own_index: own,
        })
    };

    let (mut writing, interval) = (pair(&target.members, 0)?, pace.etcd_write);
    let mut work: Vec<ClientTask> = vec![Box::new(move || {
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
        let (mut both, interval) = (pair(std::slice::from_ref(member), index + 1)?, pace.etcd_member);
        work.push(Box::new(move || both.write_and_read(reader, interval)));
    }
    Ok(work)
}

impl EtcdClient {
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
        let Some(values) = self.writers.get(self.own_index) else { return };
        let value = values.next();
        let Self { recorder, gateway, prefix, .. } = self;
        let outcome = recorder.run(values.writer, late, || {
            let by = gateway.current_member();
            let done = gateway.put(prefix, value);
            (OperationKind::Write(value), done.map_or_else(outcome, |()| Outcome::Acknowledged { by }))
        });
        values.record_outcome(value, &outcome);
    }

    /// Reads the highest value of one writer, a different one in each turn.
    fn read(&mut self, reader: u16, turn: usize, late: u64) {
        let Some(values) = self.writers.get((self.own_index + turn) % self.writers.len()) else { return };
        let known = values.acknowledged();
        let Self { recorder, gateway, prefix, .. } = self;
        recorder.run(reader, late, || {
            let by = gateway.current_member();
            let about = vec![values.writer];
            match gateway.highest(prefix, values.writer, known) {
                Ok(saw) => {
                    (OperationKind::Highest { about, saw: saw.into_iter().collect() }, Outcome::Acknowledged { by })
                }
                Err(error) => (OperationKind::Highest { about, saw: vec![] }, outcome(error)),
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
