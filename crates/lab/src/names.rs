//! The names of a lab's bridges, interfaces and cgroups, derived from its state directory and its name.
//!
//! Because the names are derived, the leftovers of a crash can be found without a state file. Interface names have at
//! most 15 characters, so they contain a short hash instead of the lab's name.

use std::path::{Path, PathBuf};

use sha2::{Digest, Sha256};

use crate::{Error, Result};

/// The prefix in the names of a lab's interfaces, tables and cgroups.
pub const PREFIX: &str = "qlab";

/// The resource names of one lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Names {
    tag: String,
}

impl Names {
    /// The names of the lab called `lab` whose state is kept under `state`.
    pub fn new(state: &Path, lab: &str) -> Self {
        let mut hash = Sha256::new();
        hash.update(state.as_os_str().as_encoded_bytes());
        hash.update([0]);
        hash.update(lab);
        let tag = hash.finalize().iter().take(2).map(|b| format!("{b:02x}")).collect();
        Self { tag }
    }

    /// Recovers the names from a bridge, cgroup or table found on the machine; `None` if it is not a lab's.
    pub fn from_bridge_name(found: &str) -> Option<Self> {
        let tag = found.strip_prefix(PREFIX)?;
        let is_lab_tag = tag.len() == 4 && tag.bytes().all(|b| b.is_ascii_digit() || (b'a'..=b'f').contains(&b));
        is_lab_tag.then(|| Self { tag: tag.to_owned() })
    }

    /// The bridge; the nftables table and the cgroup have the same name.
    pub fn bridge(&self) -> String {
        format!("{PREFIX}{}", self.tag)
    }

    /// The systemd-nspawn or QEMU machine name of the host with this index, counted from 1.
    pub fn machine_name(&self, index: usize) -> String {
        format!("{PREFIX}{}-{index:03}", self.tag)
    }

    /// This machine's end of a container's veth pair on the first network, as systemd-nspawn names it.
    pub fn first_interface(&self, index: usize) -> String {
        format!("vb-{}", self.machine_name(index))
    }

    /// The MAC address of a virtual machine's network interface.
    pub fn mac(&self, index: usize, network: usize) -> String {
        let (a, b) = self.tag.split_at(2);
        format!("02:52:{a}:{b}:{network:02x}:{index:02x}")
    }

    /// The bridge of the network with this number; the first network has the number 0.
    pub fn bridge_of(&self, network: usize) -> String {
        if network == 0 { self.bridge() } else { format!("{}n{network}", self.bridge()) }
    }

    /// This machine's end of the host's veth pair or TAP device on the network with this number.
    pub fn host_interface(&self, index: usize, network: usize) -> String {
        if network == 0 { self.first_interface(index) } else { format!("v{network}-{}", self.machine_name(index)) }
    }

    /// Whether an interface is a host interface or an additional bridge of this lab.
    pub fn owns_interface(&self, interface: &str) -> bool {
        first_bridge_of(interface) == Some(self.bridge().as_str())
    }
}

/// Given the name of a host's interface or of an additional bridge, returns that of its lab's first bridge.
pub fn first_bridge_of(interface: &str) -> Option<&str> {
    let is_number = |c: char| c.is_ascii_digit();
    match interface.strip_prefix('v') {
        Some(rest) => Some(rest.strip_prefix(|c| c == 'b' || is_number(c))?.strip_prefix('-')?.rsplit_once('-')?.0),
        None => interface.strip_suffix(is_number)?.strip_suffix('n'),
    }
}

/// The directory of the host with this index inside the lab's directory.
pub fn host_dir(lab_dir: &Path, index: usize) -> PathBuf {
    lab_dir.join(format!("host{index:03}"))
}

/// Checks a lab's or a host's name: it becomes a directory, a hostname and part of overlay options.
pub fn check(what: &'static str, name: &str, max: usize) -> Result<()> {
    let is_allowed = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    let is_valid = !name.is_empty()
        && name.len() <= max
        && name.bytes().all(is_allowed)
        && !name.starts_with('-')
        && !name.ends_with('-');
    if is_valid { Ok(()) } else { Err(Error::BadName { what, name: name.to_owned(), max }) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interface_names_have_at_most_15_characters() {
        let names = Names::new(Path::new("/var/lib/quorate-lab"), "a-lab-with-a-rather-long-name");
        assert_eq!(names.bridge().len(), 8);
        assert_eq!(names.first_interface(250).len(), 15);
        assert_eq!(names.host_interface(250, 9).len(), 15);
    }

    #[test]
    fn names_depend_on_the_state_directory_and_the_lab_name() {
        assert_ne!(Names::new(Path::new("/a"), "default"), Names::new(Path::new("/b"), "default"));
        assert_ne!(Names::new(Path::new("/a"), "one"), Names::new(Path::new("/a"), "two"));
    }

    #[test]
    fn only_lab_bridges_and_interfaces_are_recognized() {
        let names = Names::new(Path::new("/a"), "default");
        assert_eq!(Names::from_bridge_name(&names.bridge()), Some(names.clone()));
        for foreign in ["qlab", "qlabtest", "qlab12345", "docker0", "br0", "qlabABCD", "virbr0"] {
            assert_eq!(Names::from_bridge_name(foreign), None, "{foreign}");
        }
        assert!(names.owns_interface(&names.first_interface(1)));
        assert!(names.owns_interface(&names.host_interface(1, 2)) && names.owns_interface(&names.bridge_of(2)));
        assert!(!names.owns_interface("vb-node1"));
        assert!(!names.owns_interface(&names.bridge()));
    }

    #[test]
    fn lab_names_must_be_dns_labels() {
        for good in ["default", "a", "t-1", "node1"] {
            assert!(check("lab", good, 32).is_ok(), "{good}");
        }
        for bad in ["", "-a", "a-", "A", "a.b", "a/b", "a,b", "a:b", "ä", &"x".repeat(33)] {
            assert!(check("lab", bad, 32).is_err(), "{bad}");
        }
    }
}
