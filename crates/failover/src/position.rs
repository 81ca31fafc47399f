//! Replication positions, as MariaDB global transaction identifiers (GTIDs).
//!
//! Only one primary writes at a time. Within a domain, all logs are therefore prefixes of one another, except for an
//! unacknowledged tail, and the sequence number orders them.

use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// The last transaction of one domain.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Gtid {
    /// `server_id` of the server that wrote it.
    pub server: u32,
    pub sequence: u64,
}

/// The last transaction of each replication domain, in MariaDB's format: `0-1-42,1-1-7`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Position(BTreeMap<u32, Gtid>);

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is not a replication position: expected DOMAIN-SERVER-SEQUENCE, separated by commas")]
pub struct ParsePositionError(String);

impl Position {
    /// A position in the usual domain, 0.
    pub fn at(server: u32, sequence: u64) -> Self {
        Self([(0, Gtid { server, sequence })].into())
    }

    /// Whether this position is at or beyond `other` in every domain of `other`.
    pub fn covers(&self, other: &Self) -> bool {
        other
            .0
            .iter()
            .all(|(domain, other_gtid)| self.0.get(domain).is_some_and(|own| own.sequence >= other_gtid.sequence))
    }

    /// The later of the two positions in each domain.
    #[must_use]
    pub fn max_per_domain(mut self, other: &Self) -> Self {
        for (domain, other_gtid) in &other.0 {
            let own = self.0.entry(*domain).or_insert(*other_gtid);
            if other_gtid.sequence > own.sequence {
                *own = *other_gtid;
            }
        }
        self
    }

    /// The sequence number in domain 0, in which the primary writes.
    pub fn sequence(&self) -> u64 {
        self.0.get(&0).map_or(0, |gtid| gtid.sequence)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// How many transactions this position is behind `other`.
    pub fn behind(&self, other: &Self) -> u64 {
        let own = |domain| self.0.get(domain).map_or(0, |g| g.sequence);
        other.0.iter().map(|(domain, other_gtid)| other_gtid.sequence.saturating_sub(own(domain))).sum()
    }

    pub fn domains(&self) -> impl Iterator<Item = (u32, Gtid)> {
        self.0.iter().map(|(domain, gtid)| (*domain, *gtid))
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, (domain, Gtid { server, sequence })) in self.0.iter().enumerate() {
            let comma = if index == 0 { "" } else { "," };
            write!(f, "{comma}{domain}-{server}-{sequence}")?;
        }
        Ok(())
    }
}

impl FromStr for Position {
    type Err = ParsePositionError;

    fn from_str(text: &str) -> Result<Self, ParsePositionError> {
        let invalid = || ParsePositionError(text.to_owned());
        let mut domains = BTreeMap::new();
        for entry in text.split(',').map(str::trim).filter(|t| !t.is_empty()) {
            let mut parts = entry.split('-');
            let mut next = || parts.next().ok_or_else(invalid);
            let (domain, server, sequence) = (next()?, next()?, next()?);
            let gtid = Gtid {
                server: server.parse().map_err(|_| invalid())?,
                sequence: sequence.parse().map_err(|_| invalid())?,
            };
            if parts.next().is_some() {
                return Err(invalid());
            }
            // `gtid_binlog_state` lists the last GTID of each server. Keep the highest.
            let domain = domain.parse().map_err(|_| invalid())?;
            let highest = domains.entry(domain).or_insert(gtid);
            if gtid.sequence > highest.sequence {
                *highest = gtid;
            }
        }
        Ok(Self(domains))
    }
}

impl TryFrom<String> for Position {
    type Error = ParsePositionError;

    fn try_from(text: String) -> Result<Self, ParsePositionError> {
        text.parse()
    }
}

impl From<Position> for String {
    fn from(position: Position) -> Self {
        position.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn position(text: &str) -> Position {
        text.parse().unwrap()
    }

    #[test]
    fn positions_round_trip_in_mariadb_gtid_format() {
        for text in ["", "0-1-42", "0-1-42,7-3-1"] {
            assert_eq!(position(text).to_string(), text);
        }
        assert_eq!(position(" 0-1-5 , 0-2-9 ").to_string(), "0-2-9");
        for text in ["0-1", "0-1-2-3", "a-1-2", "0-1-x", "0--1-2"] {
            assert!(text.parse::<Position>().is_err(), "{text}");
        }
    }

    #[test]
    fn a_later_position_covers_an_earlier_one() {
        assert!(position("0-2-10").covers(&position("0-1-10")));
        assert!(!position("0-1-9").covers(&position("0-1-10")));
        assert!(position("0-1-9").covers(&position("")));
        assert!(!position("0-1-9").covers(&position("1-1-1")));
        assert_eq!(position("0-1-9").max_per_domain(&position("0-2-11,1-1-1")), position("0-2-11,1-1-1"));
        assert_eq!(position("0-1-9").behind(&position("0-2-11,1-1-1")), 3);
    }
}
