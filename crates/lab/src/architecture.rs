//! The processors that emulated hosts can have, and how QEMU emulates each.

use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::{Error, Result};

/// The architecture of an emulated host. Containers have that of this machine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Architecture {
    #[default]
    X86_64,
    Aarch64,
}

impl Architecture {
    /// Its name in Debian's packages.
    pub(crate) fn debian(self) -> &'static str {
        match self {
            Self::X86_64 => "amd64",
            Self::Aarch64 => "arm64",
        }
    }

    /// The emulator, and the Debian package that contains it.
    pub(crate) fn emulator(self) -> (&'static str, &'static str) {
        match self {
            Self::X86_64 => ("qemu-system-x86_64", "qemu-system-x86"),
            Self::Aarch64 => ("qemu-system-aarch64", "qemu-system-arm"),
        }
    }

    /// The emulator's options for the board and the processor.
    ///
    /// Both processors are old on purpose. Programs would use the wide vector instructions and the pointer authentication
    /// of newer ones, which are the slowest to emulate. Both have AES instructions.
    pub(crate) fn hardware(self) -> [&'static str; 4] {
        match self {
            Self::X86_64 => ["-machine", "q35", "-cpu", "Westmere,+rdrand"],
            Self::Aarch64 => ["-machine", "virt", "-cpu", "cortex-a72"],
        }
    }

    /// The kernel's name for the serial port.
    pub(crate) fn console(self) -> &'static str {
        match self {
            Self::X86_64 => "ttyS0",
            Self::Aarch64 => "ttyAMA0",
        }
    }
}

impl FromStr for Architecture {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self> {
        match text {
            "x86_64" | "amd64" => Ok(Self::X86_64),
            "aarch64" | "arm64" => Ok(Self::Aarch64),
            _ => Err(Error::NoArchitecture(text.to_owned())),
        }
    }
}
