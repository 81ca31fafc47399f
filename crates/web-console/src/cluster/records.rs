//! Reads the history from an agent, newest first, up to a fixed size.

use std::collections::{BTreeMap, HashSet};
use std::io;
use std::ops::RangeInclusive;

use history::protocol::{Digests, Request};
use net::framed::call;
use tokio::io::{AsyncRead, AsyncWrite};
use wire::history::{Digest, Line};

/// About 2,500 records. Parsing them takes several times as much memory.
const MAX_BYTES: usize = 512 << 10;
const HOURS_PER_DAY: i64 = 24;

/// The lines that were read last, so that a repeated query fetches only the hours that have changed.
#[derive(Default)]
pub struct HistoryCache {
    hours: BTreeMap<i64, (Digest, String)>,
}

impl HistoryCache {
    /// Loads the history of `days`. Returns whether earlier records were left out.
    pub async fn load(
        &mut self,
        stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
        days: RangeInclusive<i64>,
    ) -> io::Result<bool> {
        let mut previous = std::mem::take(&mut self.hours);
        let (stored, mut bytes): (Digests, usize) = (call(stream, &Request::Days).await?, 0);
        for day in stored.into_keys().rev().filter(|day| days.contains(day)) {
            let hours: Digests = call(stream, &Request::Hours { day }).await?;
            for (hour, digest) in hours.into_iter().rev().filter(|(hour, _)| hour.div_euclid(HOURS_PER_DAY) == day) {
                let text = match previous.remove(&hour).filter(|(known, _)| *known == digest) {
                    Some((_, text)) => text,
                    None => fetch(stream, hour, digest.count).await?,
                };
                let kept = newest_lines(&text, MAX_BYTES - bytes);
                bytes += kept.len();
                if kept.len() < text.len() {
                    // The default digest matches no stored hour, so this partial copy is fetched again.
                    self.hours.insert(hour, (Digest::default(), kept.to_owned()));
                    return Ok(true);
                }
                self.hours.insert(hour, (digest, text));
            }
        }
        Ok(false)
    }

    pub fn texts(&self) -> impl Iterator<Item = &str> {
        self.hours.values().map(|(_, text)| text.as_str())
    }
}

/// Fetches an hour's lines. Beyond `MAX_BYTES`, returns slightly more than that, so that the caller detects truncation.
async fn fetch(stream: &mut (impl AsyncRead + AsyncWrite + Unpin), hour: i64, count: u64) -> io::Result<String> {
    let (mut text, mut known) = (String::new(), HashSet::new());
    while (known.len() as u64) < count {
        let reply: String = call(stream, &Request::Lines { hour, except: known.clone() }).await?;
        let before = known.len();
        for line in reply.lines().filter_map(Line::parse).filter(|line| known.insert(line.id)) {
            text.extend([line.text, "\n"]);
        }
        if known.len() == before {
            break;
        }
        let excess = text.len() - newest_lines(&text, MAX_BYTES + wire::history::MAX_LINE_BYTES + 1).len();
        text.drain(..excess);
    }
    Ok(text)
}

/// The last whole lines that fit in `bytes`.
fn newest_lines(text: &str, bytes: usize) -> &str {
    let mut rest = text;
    while rest.len() > bytes {
        rest = rest.split_once('\n').map_or("", |(_, rest)| rest);
    }
    rest
}

#[cfg(test)]
mod tests {
    use net::framed::{receive, send};
    use wire::history::{DAY_MS, Event, Record};

    use super::*;

    const HOUR_MS: i64 = DAY_MS / HOURS_PER_DAY;

    /// Loads from an agent with records at these times. Also returns the number of requests for lines.
    async fn load(cache: &mut HistoryCache, times: &[i64]) -> (Vec<i64>, bool, usize) {
        let line = |&at_ms: &i64| Record { at_ms, host: "h".repeat(1000), event: Event::Booted }.to_line().unwrap();
        let texts: Vec<_> = times.iter().map(line).collect();
        let lines: Vec<_> = texts.iter().map(|text| Line::parse(text).unwrap()).collect();
        let digests = |unit_ms: i64| {
            let mut digests = Digests::new();
            lines.iter().for_each(|line| digests.entry(line.at_ms / unit_ms).or_default().add(line.id));
            digests
        };
        let (mut client, mut server) = tokio::io::duplex(1 << 16);
        let agent = async {
            let mut fetches = 0;
            while let Ok(request) = receive(&mut server).await {
                match request {
                    Request::Days => send(&mut server, &digests(DAY_MS)).await.unwrap(),
                    Request::Lines { hour, except } => {
                        fetches += 1;
                        let new =
                            lines.iter().filter(|line| line.at_ms / HOUR_MS == hour && !except.contains(&line.id));
                        let text: String = new.take(100).flat_map(|line| [line.text, "\n"]).collect();
                        send(&mut server, &text).await.unwrap();
                    }
                    _ => send(&mut server, &digests(HOUR_MS)).await.unwrap(),
                }
            }
            fetches
        };
        let console = async {
            let incomplete = cache.load(&mut client, 0..=i64::MAX).await.unwrap();
            drop(client);
            incomplete
        };
        let (fetches, incomplete) = tokio::join!(agent, console);
        assert!(cache.texts().map(str::len).sum::<usize>() <= MAX_BYTES);
        let loaded = cache.texts().flat_map(str::lines).map(|text| Line::parse(text).unwrap().at_ms).collect();
        (loaded, incomplete, fetches)
    }

    #[tokio::test]
    async fn only_changed_hours_are_fetched_again() {
        let mut cache = HistoryCache::default();
        assert_eq!(load(&mut cache, &[1, DAY_MS]).await, (vec![1, DAY_MS], false, 2));
        assert_eq!(load(&mut cache, &[1, DAY_MS, DAY_MS + 1]).await, (vec![1, DAY_MS, DAY_MS + 1], false, 1));
    }

    #[tokio::test]
    async fn a_large_history_is_truncated_to_its_newest_records() {
        for step_ms in [1, HOUR_MS / 100] {
            let times: Vec<_> = (0..1500).map(|n| n * step_ms).collect();
            let (loaded, incomplete, _) = load(&mut HistoryCache::default(), &times).await;
            assert!(incomplete && loaded.len() > MAX_BYTES / 1150 && times.ends_with(&loaded), "{}", loaded.len());
        }
    }
}
