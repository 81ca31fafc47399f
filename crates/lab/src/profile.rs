//! Profiles: Debian hosts that are configured to resemble other distributions.

use std::str::FromStr;

use crate::{Error, Result};

const COMMON_SCRIPT: &str = include_str!("profiles/common.sh");

/// The kind of system that a lab's hosts imitate.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Profile {
    /// Debian, unchanged.
    #[default]
    Debian,
    /// Bare hosts (see [`crate::Options::bare`]) with the paths, accounts and services of Rocky Linux 9, including
    /// firewalld and NetworkManager.
    Rocky,
    /// Hosts with the services of Ubuntu 24.04: systemd-resolved, systemd-networkd and an active ufw.
    Ubuntu,
    /// Virtual machines are bare and enforce Debian's SELinux policy. Containers are unchanged.
    Selinux,
}

impl Profile {
    const ALL: [Self; 4] = [Self::Debian, Self::Rocky, Self::Ubuntu, Self::Selinux];

    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Debian => "debian",
            Self::Rocky => "rocky",
            Self::Ubuntu => "ubuntu",
            Self::Selinux => "selinux",
        }
    }

    /// The script that derives the profile's root filesystem from Debian's.
    pub(crate) fn script(self) -> Option<String> {
        let own = match self {
            Self::Debian => return None,
            Self::Rocky => include_str!("profiles/rocky.sh"),
            Self::Ubuntu => include_str!("profiles/ubuntu.sh"),
            Self::Selinux => include_str!("profiles/selinux.sh"),
        };
        Some([COMMON_SCRIPT, own].concat())
    }
}

impl FromStr for Profile {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self> {
        Self::ALL.into_iter().find(|profile| profile.name() == text).ok_or_else(|| Error::UnknownProfile {
            requested: text.to_owned(),
            known: Self::ALL.map(Self::name).join(", "),
        })
    }
}
