//! How QEMU emulates each architecture.

use crate::Architecture;

pub(crate) struct Emulator {
    pub(crate) program: &'static str,
    /// The Debian package that contains the QEMU binary.
    pub(crate) package: &'static str,
    /// The options for the machine type and the CPU model.
    pub(crate) hardware: [&'static str; 4],
    /// Whether each processor has its own thread: `multi` or `single`.
    pub(crate) thread_mode: &'static str,
    /// The kernel's name for the serial port.
    pub(crate) console: &'static str,
}

impl Emulator {
    /// Both CPU models are old on purpose. Guests would use the wide vector instructions and the pointer authentication
    /// of newer ones, which are the slowest to emulate. Both models have AES instructions.
    pub(crate) fn of(architecture: Architecture) -> Self {
        match architecture {
            Architecture::X86_64 => Self {
                program: "qemu-system-x86_64",
                package: "qemu-system-x86",
                hardware: ["-machine", "q35", "-cpu", "Westmere,+rdrand"],
                // In QEMU 7.2, one thread can keep a translation of code that another has just changed. Linux patches
                // its own x86 code through a temporary breakpoint, so that processor would trap forever.
                thread_mode: "single",
                console: "ttyS0",
            },
            Architecture::Aarch64 => Self {
                program: "qemu-system-aarch64",
                package: "qemu-system-arm",
                hardware: ["-machine", "virt", "-cpu", "cortex-a72"],
                thread_mode: "multi",
                console: "ttyAMA0",
            },
        }
    }
}
