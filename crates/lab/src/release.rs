//! The Debian releases that lab hosts can run.

use std::str::FromStr;

use crate::{Error, Result};

/// A Debian release.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Release {
    /// Debian 11, only for testing an old systemd. Its engines (MariaDB, etcd and so on) are too old.
    Bullseye,
    /// Debian 12.
    #[default]
    Bookworm,
    /// Debian 13.
    Trixie,
}

impl Release {
    /// The releases with usable engines, the default first.
    pub const ALL: [Self; 2] = [Self::Bookworm, Self::Trixie];

    /// Parses the name of any release that hosts can run, including those without engines.
    pub fn parse_any(text: &str) -> Result<Self> {
        if text == Self::Bullseye.suite() { Ok(Self::Bullseye) } else { text.parse() }
    }

    /// The codename in package sources.
    pub fn suite(self) -> &'static str {
        match self {
            Self::Bullseye => "bullseye",
            Self::Bookworm => "bookworm",
            Self::Trixie => "trixie",
        }
    }
}

impl FromStr for Release {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self> {
        Self::ALL.into_iter().find(|r| r.suite() == text).ok_or_else(|| Error::UnknownRelease {
            requested: text.to_owned(),
            known: Self::ALL.map(Self::suite).join(", "),
        })
    }
}
