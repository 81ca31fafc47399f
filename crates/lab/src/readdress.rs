//! Changes host addresses as an administrator would: on the interface and on the disk. Nothing is restarted.

use std::fs;
use std::net::Ipv4Addr;

use ipnet::Ipv4Net;

use crate::command::run;
use crate::disk::Disk;
use crate::error::IoContext;
use crate::options::{HostSpec, check_hosts};
use crate::state::{HostKind, State, lab_subnets};
use crate::{Error, Health, Lab, Result, containment, subnets};

/// Arguments: the former and the new address, each with its prefix length, and the gateway.
const READDRESS_SCRIPT: &str = r#"set -eu
device=$(ip -o -4 address show to "${1%/*}/32" | cut -d' ' -f2)
sed -i -e "s|^ADDRESS=.*|ADDRESS=$2|" -e "s|^GATEWAY=.*|GATEWAY=$3|" /etc/lab-network
ip address delete "$1" dev "$device"
ip address replace "$2" dev "$device"
ip route replace default via "$3" dev "$device"
# The network manager of a profile must not bring the former address back.
if [ -x /usr/lib/lab/configure-network ]; then
  ADDRESS=$2 GATEWAY=$3 /usr/lib/lab/configure-network
  if command -v nmcli >/dev/null; then nmcli connection reload && nmcli device reapply "$device"; else networkctl reload; fi
fi
"#;

impl Lab {
    /// Gives one host another address of the lab's subnet.
    pub fn readdress(&mut self, host: &str, address: Ipv4Addr) -> Result<()> {
        let _lock = self.lock_and_reload()?;
        if address == self.state.operator {
            return Err(Error::DuplicateAddress(address));
        }
        let mut next = self.state.clone();
        next.host_mut(host)?.address = address;
        self.check_move(&next)?;
        self.move_to(next)
    }

    /// Moves all hosts and the bridge to another subnet, by default a free one. Each address keeps its host bits.
    pub fn move_subnet(&mut self, subnet: Option<Ipv4Net>) -> Result<()> {
        let _site_lock = self.site.lock()?;
        let _lock = self.lock_and_reload()?;
        let mut used = subnets::used_subnets();
        used.extend(lab_subnets(&self.site));
        let (former, subnet) = (self.state.subnet, subnets::choose(subnet, &used)?);
        let moved = |address: Ipv4Addr| {
            Ipv4Addr::from(subnet.network().to_bits() | (address.to_bits() & former.hostmask().to_bits()))
        };
        let mut next = State { subnet, operator: moved(self.state.operator), ..self.state.clone() };
        next.hosts.iter_mut().for_each(|host| host.address = moved(host.address));
        self.check_move(&next)?;
        containment::confine(subnet)?;
        // The bridge keeps its former address too, so packets to the former subnet stay in this lab.
        let address = format!("{}/{}", next.operator, subnet.prefix_len());
        let args = ["address", "add", &address, "broadcast", "+", "dev", &self.names.bridge()];
        run("adding an address to the lab's bridge", "ip", &args, &[])?;
        self.move_to(next)
    }

    fn check_move(&self, next: &State) -> Result<()> {
        let hosts: Vec<_> = next.hosts.iter().map(|h| HostSpec { name: h.name.clone(), address: h.address }).collect();
        check_hosts(next.subnet, &hosts)?;
        for (status, host) in self.status()?.iter().zip(&next.hosts).filter(|(old, host)| old.address != host.address) {
            let (state, hint) = match (host.kind, status.health) {
                (HostKind::Vm, _) => ("a virtual machine", "only containers can change their address"),
                (_, Health::Paused) => ("paused", "resume it first"),
                _ => continue,
            };
            return Err(Error::WrongState { lab: next.name.clone(), host: host.name.clone(), state, hint });
        }
        Ok(())
    }

    fn move_to(&mut self, next: State) -> Result<()> {
        let gateway = next.operator.to_string();
        for (old, host) in self.status()?.iter().zip(&next.hosts).filter(|(old, host)| old.address != host.address) {
            let former = format!("{}/{}", old.address, self.state.subnet.prefix_len());
            let address = format!("{}/{}", host.address, next.subnet.prefix_len());
            if old.health == Health::Dead {
                let path = Disk::of(&self.dir, host.index).upper.join("etc/lab-network");
                // If the lab started from a snapshot, the directory exists only in a lower overlay layer.
                fs::create_dir_all(path.with_file_name("")).doing("cannot create", &path)?;
                fs::write(&path, format!("ADDRESS={address}\nGATEWAY={gateway}\n")).doing("cannot write", &path)?;
                continue;
            }
            let output =
                self.exec(&host.name, &["sh", "-c", READDRESS_SCRIPT, "readdress", &former, &address, &gateway])?;
            if output.code != 0 {
                return Err(Error::Command {
                    doing: format!("changing the address of host {}", host.name),
                    program: "ip".to_owned(),
                    status: format!("exit code {}", output.code),
                    stderr: output.stderr,
                });
            }
        }
        self.state = next;
        self.state.save(&self.site)
    }
}
