//! The choice of a host binary, with files that have only an ELF header and a build ID.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use rstest::rstest;
use tempfile::TempDir;

use super::*;

const X86_64: u8 = 62;
const AARCH64: u8 = 183;
const MARKER: &str = "build=0.1.0+aa;";

fn elf(machine: u8, marker: &str) -> Vec<u8> {
    let mut bytes = vec![0; 64];
    bytes[..6].copy_from_slice(b"\x7fELF\x02\x01");
    bytes[18] = machine;
    bytes.extend(marker.as_bytes());
    bytes
}

fn truncated() -> Vec<u8> {
    let mut bytes = elf(AARCH64, MARKER);
    // The section headers start beyond the end.
    bytes[41] = 1;
    bytes
}

struct Machine(TempDir);

impl Machine {
    fn new() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    fn install(&self, directory: &str, architecture: &str, bytes: &[u8]) -> PathBuf {
        let path = self.0.path().join(directory).join(format!("quorate-linux-{architecture}"));
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, bytes).unwrap();
        fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).unwrap();
        path
    }

    fn binaries(&self, own: Option<u8>) -> HostBinaries {
        let directories = ["first", "second"].map(|name| self.0.path().join(name)).to_vec();
        let search = HostBinarySearch { build_id: BuildId::from_marker(MARKER).unwrap(), directories };
        HostBinaries::new(own.map(|machine| Binary::new(elf(machine, "own"))), Some(search), self.0.path())
    }

    fn refusal(&self) -> String {
        let note = self.binaries(Some(X86_64)).select("aarch64").unwrap_err();
        assert_eq!(note.code, code::SSH_HOST_BINARY);
        note.inner("error").unwrap().code
    }
}

#[rstest]
#[case::x86_64_operator(Some(X86_64), "own", MARKER)]
#[case::aarch64_operator(Some(AARCH64), MARKER, "own")]
#[case::macos_operator(None, MARKER, MARKER)]
fn each_host_gets_the_binary_for_its_architecture(
    #[case] own: Option<u8>,
    #[case] for_x86_64: &str,
    #[case] for_aarch64: &str,
) {
    let machine = Machine::new();
    machine.install("first", "x86_64", &elf(X86_64, MARKER));
    machine.install("second", "aarch64", &elf(AARCH64, MARKER));
    let binaries = machine.binaries(own);
    assert_eq!(binaries.select("x86_64").unwrap().bytes().to_vec(), elf(X86_64, for_x86_64));
    assert_eq!(binaries.select("aarch64").unwrap().bytes().to_vec(), elf(AARCH64, for_aarch64));
    assert_eq!(binaries.select("loongarch64").unwrap_err().code, "ssh-architecture");
}

#[rstest]
#[case::other_release(elf(AARCH64, "build=0.1.0+bb;"), "ssh-host-binary-release")]
#[case::earlier_release(elf(AARCH64, ""), "ssh-host-binary-unidentified")]
#[case::other_architecture(elf(X86_64, MARKER), "ssh-host-binary-invalid")]
#[case::script(format!("#!/bin/sh\n# {MARKER}\n").into_bytes(), "ssh-host-binary-invalid")]
#[case::empty(vec![], "ssh-host-binary-invalid")]
#[case::truncated(truncated(), "ssh-host-binary-invalid")]
fn an_unusable_host_binary_is_refused_until_a_usable_one_exists(#[case] bytes: Vec<u8>, #[case] expected: &str) {
    let machine = Machine::new();
    assert_eq!(machine.refusal(), "ssh-host-binary-missing");
    machine.install("first", "aarch64", &bytes);
    assert_eq!(machine.refusal(), expected);
    assert_eq!(machine.refusal(), expected, "from the cache");
    assert!(machine.binaries(Some(X86_64)).select("x86_64").is_ok(), "other hosts are not affected");
    machine.install("second", "aarch64", &elf(AARCH64, MARKER));
    assert!(machine.binaries(Some(X86_64)).select("aarch64").is_ok());
}

#[test]
fn a_world_writable_host_binary_is_refused() {
    let machine = Machine::new();
    let path = machine.install("first", "aarch64", &elf(AARCH64, MARKER));
    fs::set_permissions(path, fs::Permissions::from_mode(0o666)).unwrap();
    assert_eq!(machine.refusal(), "ssh-host-binary-unprotected");
}

#[test]
fn a_replaced_host_binary_is_checked_again() {
    let machine = Machine::new();
    machine.install("first", "aarch64", &elf(AARCH64, MARKER));
    assert!(machine.binaries(Some(X86_64)).select("aarch64").is_ok());
    machine.install("first", "aarch64", &elf(AARCH64, "build=0.10.0+aa;"));
    assert_eq!(machine.refusal(), "ssh-host-binary-release");
}
