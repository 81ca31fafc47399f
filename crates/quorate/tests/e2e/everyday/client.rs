//! An application that writes ten 2 KB rows a second through the virtual IP, and records each acknowledgement.

use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use mysql::prelude::Queryable;
use runner::observe::facts::now_ms;

use super::scene::{LIMIT, Scene};
use crate::support::eventually;
use crate::support::writer::connect_with_timeout;

/// One timeout per session. The long one sees slow commits complete, and the short one soon leaves a dead host, so a
/// gap measures the database and not a timeout.
const TIMEOUTS: [Duration; 2] = [Duration::from_secs(10), Duration::from_secs(1)];
const INTERVAL: Duration = Duration::from_millis(200);

/// The sessions end when this is dropped.
pub struct Client(Arc<Mutex<Recording>>);

#[derive(Default)]
pub struct Recording {
    pub acknowledged: Vec<u64>,
    /// The time of each acknowledgement, followed by the end of the recording.
    times_ms: Vec<i64>,
}

impl Client {
    pub fn start(scene: &Scene) -> Self {
        Self::with_sessions(|timeout| {
            let (address, password, mut open) = (scene.demo.database_vip(), scene.password.clone(), None);
            move |value| {
                // A literal, so that the client's packets are large too.
                let insert = format!("INSERT INTO written VALUES ({value}, '{}')", "x".repeat(2048));
                open = open.take().or_else(|| connect_with_timeout(&address, &password, timeout).ok());
                open.take_if(|connection| connection.query_drop(insert).is_err());
                open.is_some()
            }
        })
    }

    /// `session` takes a timeout and returns a function that sends a value and reports whether it was acknowledged.
    pub fn with_sessions<S: FnMut(u64) -> bool + Send + 'static>(session: impl Fn(Duration) -> S) -> Self {
        let client = Self(Arc::default());
        for (number, timeout) in (0..).zip(TIMEOUTS) {
            let (recording, mut send) = (Arc::downgrade(&client.0), session(timeout));
            std::thread::spawn(move || {
                while recording.strong_count() > 0 {
                    let value = now_ms().unsigned_abs() * 10 + number;
                    if send(value)
                        && let Some(recording) = recording.upgrade()
                    {
                        let mut recording = recording.lock().unwrap();
                        recording.acknowledged.push(value);
                        recording.times_ms.push(now_ms());
                    }
                    std::thread::sleep(INTERVAL);
                }
            });
        }
        client
    }

    #[track_caller]
    pub fn await_writes(&self) {
        let count = || self.0.lock().unwrap().acknowledged.len();
        let goal = count() + 5;
        eventually("writes are acknowledged", LIMIT, || count() >= goal);
    }

    pub fn stop(self) -> Recording {
        let mut recording = std::mem::take(&mut *self.0.lock().unwrap());
        recording.times_ms.push(now_ms());
        recording
    }
}

impl Recording {
    pub fn period(&self) -> Range<i64> {
        self.times_ms[0]..*self.times_ms.last().unwrap()
    }

    /// The periods without an acknowledgement.
    pub fn gaps(&self, longer_than_ms: i64) -> Vec<Range<i64>> {
        let gaps = self.times_ms.windows(2).map(|pair| pair[0]..pair[1]);
        gaps.filter(|gap| gap.end - gap.start > longer_than_ms).collect()
    }
}
