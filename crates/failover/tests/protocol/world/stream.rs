//! A replication connection between two servers: the data in flight, and the state of each end.

use super::{Step, World, Write};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Stream {
    pub id: u32,
    pub from: usize,
    pub to: usize,
    /// The replica connected in synchronous mode.
    pub semi: bool,
    /// The index of the next entry to send from the source's log.
    pub next: usize,
    pub in_flight: Vec<Write>,
    /// Acknowledgements in flight.
    pub acks: Vec<u64>,
    /// Whether the connection is still open at the source, and at the replica.
    pub is_source_open: bool,
    pub is_replica_open: bool,
}

impl World {
    fn stream_index(&self, id: u32) -> Option<usize> {
        self.streams.iter().position(|s| s.id == id)
    }

    /// Whether a stream's packets pass the network and the source's firewall.
    fn is_link_open(&self, from: usize, to: usize, is_downstream: bool) -> bool {
        let admitted = self.hosts[from].admitted.contains(&super::host_name(to));
        admitted && if is_downstream { self.can_reach(from, to) } else { self.can_reach(to, from) }
    }

    fn is_responsive(&self, host: usize) -> bool {
        self.hosts[host].process.as_ref().is_some_and(super::Process::is_responsive)
    }

    pub(super) fn connect(&mut self, to: usize) {
        let Some(from) = self.connectable_source(to) else { return };
        let last = self.hosts[to].disk.last_received(self.hosts[to].process.as_ref());
        let resume = self.hosts[from].disk.resume_index(last);
        let id = self.next_stream;
        let Some(process) = &mut self.hosts[to].process else { return };
        let semi = process.semi_replica;
        let Some(copy) = &mut process.replica else { return };
        let Some(next) = resume else {
            copy.diverged = true;
            copy.io = false;
            return;
        };
        copy.stream = Some(id);
        self.next_stream += 1;
        // The source closes its earlier connections from this replica.
        for stream in self.streams.iter_mut().filter(|s| s.to == to) {
            stream.is_source_open &= stream.from != from;
            stream.is_replica_open = false;
        }
        self.streams.push(Stream {
            id,
            from,
            to,
            semi,
            next,
            in_flight: vec![],
            acks: vec![],
            is_source_open: true,
            is_replica_open: true,
        });
    }

    fn connectable_source(&self, to: usize) -> Option<usize> {
        let process = self.hosts[to].process.as_ref().filter(|p| p.is_responsive())?;
        let copy = process.replica.as_ref().filter(|c| c.io && !c.diverged && c.stream.is_none())?;
        let from = copy.from;
        let reachable =
            self.is_link_open(from, to, true) && self.is_link_open(from, to, false) && self.is_responsive(from);
        (reachable && from != to).then_some(from)
    }

    fn can_transmit(&self, stream: &Stream) -> bool {
        let Stream { from, to, .. } = *stream;
        let more = !stream.in_flight.is_empty()
            || (stream.is_source_open && self.is_responsive(from) && stream.next < self.hosts[from].disk.log.len());
        more && stream.is_replica_open && self.is_responsive(to) && self.is_link_open(from, to, true)
    }

    pub(super) fn transmit(&mut self, id: u32) {
        let Some(position) = self.stream_index(id).filter(|p| self.can_transmit(&self.streams[*p])) else { return };
        let stream = &mut self.streams[position];
        if stream.is_source_open
            && let Some(process) = &self.hosts[stream.from].process
            && process.is_responsive()
        {
            let log = &self.hosts[stream.from].disk.log;
            stream.in_flight.extend(&log[stream.next.min(log.len())..]);
            stream.next = log.len();
        }
        let write = stream.in_flight.remove(0);
        let Some(process) = &mut self.hosts[stream.to].process else { return };
        let Some(copy) = process.replica.as_mut().filter(|c| c.stream == Some(id)) else { return };
        if !write.logged {
            return;
        }
        copy.relay.push(write);
        if stream.semi {
            stream.acks.push(write.sequence);
        }
    }

    fn can_acknowledge(&self, stream: &Stream) -> bool {
        !stream.acks.is_empty()
            && stream.is_source_open
            && self.is_responsive(stream.from)
            && self.is_link_open(stream.from, stream.to, false)
    }

    pub(super) fn acknowledge(&mut self, id: u32) {
        let Some(position) = self.stream_index(id).filter(|p| self.can_acknowledge(&self.streams[*p])) else { return };
        let up_to = self.streams[position].acks.remove(0);
        let from = self.streams[position].from;
        let Some(process) = &mut self.hosts[from].process else { return };
        let (done, waiting) = process.waiting.iter().partition(|w| w.sequence <= up_to);
        process.waiting = waiting;
        let done: Vec<Write> = done;
        process.acknowledged += done.len() as u64;
        self.queue_replies(from, &done);
    }

    /// Whether this end can detect the disconnect now, from a packet or by a timeout.
    fn can_detect_disconnect(&self, stream: &Stream, source: bool) -> bool {
        let (is_open, is_peer_open) = if source {
            (stream.is_source_open, stream.is_replica_open)
        } else {
            (stream.is_replica_open, stream.is_source_open)
        };
        let is_blocked = !self.is_link_open(stream.from, stream.to, !source);
        let drained = if source { stream.acks.is_empty() } else { stream.in_flight.is_empty() };
        let host = if source { stream.from } else { stream.to };
        is_open && self.is_responsive(host) && (is_blocked || (!is_peer_open && drained))
    }

    pub(super) fn detect_disconnect(&mut self, id: u32, source: bool) {
        let Some(position) = self.stream_index(id).filter(|p| self.can_detect_disconnect(&self.streams[*p], source))
        else {
            return;
        };
        let stream = &mut self.streams[position];
        if source {
            stream.is_source_open = false;
        } else {
            stream.is_replica_open = false;
            if let Some(copy) = self.hosts[stream.to].process.as_mut().and_then(|p| p.replica.as_mut())
                && copy.stream == Some(id)
            {
                copy.stream = None;
            }
        }
    }

    fn can_apply(&self, host: usize) -> bool {
        let process = self.hosts[host].process.as_ref().filter(|p| p.is_responsive() && !p.is_disk_stuck && !p.locked);
        process.and_then(|p| p.replica.as_ref()).is_some_and(|c| c.sql && !c.relay.is_empty())
    }

    pub(super) fn apply(&mut self, host: usize) {
        if !self.can_apply(host) {
            return;
        }
        let h = &mut self.hosts[host];
        let Some(copy) = h.process.as_mut().and_then(|p| p.replica.as_mut()) else { return };
        let write = copy.relay.remove(0);
        // gtid_strict_mode: an identifier out of order stops the applier.
        if write.sequence == h.disk.next_sequence() {
            h.disk.committed_len = h.disk.log.len();
            h.disk.log.push(write);
        } else {
            copy.relay.insert(0, write);
            copy.sql = false;
        }
    }

    /// Enqueues all spontaneous steps that are possible now and not yet queued.
    pub fn enqueue_possible_steps(&mut self) {
        self.end_streams();
        let mut possible = Vec::new();
        for stream in &self.streams {
            let id = stream.id;
            if self.can_transmit(stream) {
                possible.push(Step::Transmit { stream: id });
            }
            if self.can_acknowledge(stream) {
                possible.push(Step::Acknowledge { stream: id });
            }
            for source in [false, true] {
                if self.can_detect_disconnect(stream, source) {
                    possible.push(Step::DetectDisconnect { stream: id, source });
                }
            }
        }
        for host in 0..self.hosts.len() {
            if self.connectable_source(host).is_some() {
                possible.push(Step::Connect { host });
            }
            if self.can_apply(host) {
                possible.push(Step::Apply { host });
            }
        }
        if self.store.leader.is_some() {
            possible.push(Step::Expire);
        }
        for step in possible {
            if !self.ops.iter().any(|op| op.step == step) && !self.unscheduled.iter().any(|(w, _)| *w == step) {
                self.enqueue(step);
            }
        }
    }

    /// Closes the replica ends that their servers no longer use, and removes closed streams.
    fn end_streams(&mut self) {
        for stream in &mut self.streams {
            let copy = self.hosts[stream.to].process.as_ref().and_then(|p| p.replica.as_ref());
            stream.is_replica_open &= copy.is_some_and(|c| c.stream == Some(stream.id));
        }
        self.streams.retain(|s| s.is_source_open || (s.is_replica_open && self.hosts[s.to].powered));
    }
}
