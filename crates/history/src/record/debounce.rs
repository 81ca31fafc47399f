//! Confirms a change only after it has persisted, and backdates it to its start.

#[derive(Clone, Debug)]
pub(super) struct Debounced<T> {
    pub confirmed: T,
    candidate: Option<Candidate<T>>,
}

#[derive(Clone, Debug)]
struct Candidate<T> {
    value: T,
    seen_ms: i64,
    began_ms: i64,
}

impl<T: PartialEq> Debounced<T> {
    pub fn new(confirmed: T) -> Self {
        Self { confirmed, candidate: None }
    }

    /// If `value` has differed from the confirmed value for `hold_ms`, confirms it and returns its start time.
    /// `began_ms` is used only when a value is first seen.
    pub fn update(&mut self, value: T, began_ms: i64, now_ms: i64, hold_ms: i64) -> Option<i64> {
        let earlier = self.candidate.take().filter(|candidate| candidate.value == value);
        if value == self.confirmed {
            return None;
        }
        let candidate = earlier.unwrap_or(Candidate { value, seen_ms: now_ms, began_ms });
        if now_ms - candidate.seen_ms < hold_ms {
            self.candidate = Some(candidate);
            return None;
        }
        self.confirmed = candidate.value;
        Some(candidate.began_ms)
    }

    pub fn is_pending(&self) -> bool {
        self.candidate.is_some()
    }
}
