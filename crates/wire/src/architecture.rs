//! The processor architectures of hosts.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// Displayed and serialized as `uname -m` prints it. Data that earlier releases stored defaults to x86_64.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Architecture {
    #[default]
    #[serde(rename = "x86_64", alias = "amd64")]
    X86_64,
    #[serde(rename = "aarch64", alias = "arm64")]
    Aarch64,
}

impl Architecture {
    pub const ALL: [Self; 2] = [Self::X86_64, Self::Aarch64];
    /// The architecture of the running binary.
    pub const NATIVE: Self = if cfg!(target_arch = "aarch64") { Self::Aarch64 } else { Self::X86_64 };

    /// The name that `uname -m` prints.
    pub const fn name(self) -> &'static str {
        match self {
            Self::X86_64 => "x86_64",
            Self::Aarch64 => "aarch64",
        }
    }

    /// The name that Debian, Go and container images use.
    pub const fn debian_name(self) -> &'static str {
        match self {
            Self::X86_64 => "amd64",
            Self::Aarch64 => "arm64",
        }
    }
}

impl fmt::Display for Architecture {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The architecture is unknown or unsupported.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected x86_64 (amd64) or aarch64 (arm64)")]
pub struct ParseArchitectureError;

impl FromStr for Architecture {
    type Err = ParseArchitectureError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let found = Self::ALL.into_iter().find(|known| [known.name(), known.debian_name()].contains(&text));
        found.ok_or(ParseArchitectureError)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uname_and_debian_architecture_names_are_accepted() {
        for architecture in Architecture::ALL {
            for name in [architecture.name(), architecture.debian_name()] {
                assert_eq!(name.parse(), Ok(architecture));
                assert_eq!(serde_json::from_value::<Architecture>(name.into()).unwrap(), architecture);
            }
        }
        assert!("armv7l".parse::<Architecture>().is_err());
    }
}
