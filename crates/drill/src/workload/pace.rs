//! The request rates and timeouts of the clients.

use std::time::{Duration, Instant};

use super::recorder::{Recorder, micros};

/// The interval and timeout of each client. Intervals are at most a second.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pace {
    /// The number of persistent database connections. Each writes one value per `session_write`.
    pub sessions: u16,
    pub session_write: Duration,
    /// A database write over a new connection.
    pub new_connection_write: Duration,
    pub database_read: Duration,
    /// A write to etcd by the client that knows all members.
    pub etcd_write: Duration,
    /// A write and a read at each individual etcd member.
    pub etcd_member: Duration,
    pub etcd_read: Duration,
    /// An HTTP request and a bare TCP connection through the platform's endpoint.
    pub probe: Duration,
    /// The timeout of each step of a database client (connection, response), and of each probe as a whole.
    pub timeout: Duration,
    /// The timeout of etcd requests. It is shorter, because the client can try another member.
    pub etcd_timeout: Duration,
}

impl Default for Pace {
    fn default() -> Self {
        let ms = Duration::from_millis;
        Self {
            sessions: 2,
            session_write: ms(20),
            new_connection_write: ms(50),
            database_read: ms(50),
            etcd_write: ms(20),
            etcd_member: ms(100),
            etcd_read: ms(50),
            probe: ms(20),
            timeout: ms(1000),
            etcd_timeout: ms(500),
        }
    }
}

impl Pace {
    /// The default pace, with no interval shorter than `interval`.
    pub fn at_most_every(interval: Duration) -> Self {
        let mut pace = Self::default();
        let Self {
            session_write: session,
            new_connection_write: visit,
            database_read,
            etcd_write: put,
            etcd_member: member,
            etcd_read,
            probe,
            ..
        } = &mut pace;
        for field in [session, visit, database_read, put, member, etcd_read, probe] {
            *field = interval.max(*field);
        }
        pace
    }

    /// The pace of a probe that costs `factor` times as much as a gateway's page. The factor applies to the default
    /// interval only: the drill counts one second without a successful request as an outage.
    pub(super) fn for_costly_probe(&self, factor: u32) -> Self {
        Self { probe: self.probe.max(factor * Self::default().probe), ..self.clone() }
    }
}

/// A client's schedule.
pub(super) struct Ticker {
    interval: Duration,
    due: Instant,
}

impl Ticker {
    pub fn new(interval: Duration) -> Self {
        Self { interval, due: Instant::now() }
    }

    /// Waits for the next tick, without catching up on ticks missed during the last operation. Returns the delay in
    /// microseconds, or `None` if the workload has stopped.
    pub fn next_tick(&mut self, recorder: &Recorder) -> Option<u64> {
        self.due = (self.due + recorder.interval(self.interval)).max(Instant::now());
        self.wait(recorder)
    }

    /// Waits for the next tick at a fixed rate, regardless of earlier operations.
    pub fn next_fixed_tick(&mut self, recorder: &Recorder) -> Option<u64> {
        self.due += recorder.interval(self.interval);
        self.wait(recorder)
    }

    fn wait(&self, recorder: &Recorder) -> Option<u64> {
        std::thread::sleep(self.due.saturating_duration_since(Instant::now()));
        (!recorder.stopped()).then(|| micros(self.due.elapsed()))
    }
}

/// The limit of concurrent operations of one kind: the number that become due during `waits` consecutive timeouts.
pub(super) fn max_in_flight(interval: Duration, timeout: Duration, waits: u32) -> usize {
    let interval_us = interval.as_micros().max(1);
    usize::try_from((timeout * waits).as_micros().div_ceil(interval_us)).unwrap_or(usize::MAX).clamp(8, 256)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_longer_interval_slows_only_the_faster_clients() {
        let ms = Duration::from_millis;
        assert_eq!(Pace::at_most_every(ms(20)), Pace::default());
        let slower = Pace::at_most_every(ms(80));
        assert_eq!(
            [slower.probe, slower.new_connection_write, slower.etcd_member, slower.timeout],
            [80, 80, 100, 1000].map(ms)
        );
    }

    #[test]
    fn slow_down_lengthens_the_request_interval_until_resumed() {
        let (recorder, mut ticker) = (Recorder::new("test"), Ticker::new(Duration::from_millis(1)));
        let start = ticker.due;
        ticker.next_fixed_tick(&recorder).unwrap();
        assert!(recorder.slow_down() && !recorder.slow_down());
        ticker.next_fixed_tick(&recorder).unwrap();
        assert_eq!(recorder.resume_pace(), Duration::from_secs(2));
        ticker.next_fixed_tick(&recorder).unwrap();
        assert_eq!(ticker.due - start, Duration::from_millis(2002));
        assert_eq!(recorder.snapshot().marks.iter().map(|mark| &mark.what).collect::<Vec<_>>(), ["slow"]);
    }

    #[test]
    fn a_longer_interval_is_not_multiplied_for_costly_probes() {
        let ms = Duration::from_millis;
        for (interval, factor, expected) in [(20, 5, 100), (20, 10, 200), (80, 10, 200), (200, 10, 200), (250, 5, 250)]
        {
            assert_eq!(Pace::at_most_every(ms(interval)).for_costly_probe(factor).probe, ms(expected), "{interval}");
        }
    }
}
