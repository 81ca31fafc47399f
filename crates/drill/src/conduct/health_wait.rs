//! Waits for a healthy cluster before a trial.

use std::time::Duration;

/// Repeats `check` until it succeeds or `gives_up`. `announce` gets the first problem, so that the wait is not silent.
pub(super) fn poll<T>(
    mut check: impl FnMut() -> Result<T, String>,
    gives_up: impl Fn() -> bool,
    announce: impl FnOnce(String),
    pause: Duration,
) -> Result<T, String> {
    let mut announce = Some(announce);
    loop {
        match check() {
            Err(problem) if !gives_up() => announce.take().into_iter().for_each(|announce| announce(problem.clone())),
            result => return result,
        }
        std::thread::sleep(pause);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_wait_is_announced() {
        for (problems, gives_up, is_healthy, expected) in [
            (vec![], false, true, None),
            (vec!["node3", "etcd"], false, true, Some("node3")),
            (vec!["node3"], true, false, None),
        ] {
            let (mut problems, mut announced) = (problems.into_iter().map(str::to_owned), None);
            let check = || problems.next().map_or(Ok(()), Err);
            let result = poll(check, || gives_up, |problem| announced = Some(problem), Duration::ZERO);
            assert_eq!((result.is_ok(), announced.as_deref()), (is_healthy, expected));
        }
    }
}
