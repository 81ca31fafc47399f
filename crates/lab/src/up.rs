//! Creates and boots a lab.

use crate::lab::Lab;
use crate::names::Names;
use crate::options::{HostSpec, Hosts, Options, check_hosts, numbered_hosts, operator_address};
use crate::site::create_dir;
use crate::state::{Emulation, HostKind, HostState, Power, State, lab_subnets, lock_lab};
use crate::{Error, Profile, Result, command, disk, faults, links, network, ready, saved, subnets, vm};

impl Lab {
    /// Creates a lab and waits until every host's sshd answers. After an error, the partial lab is kept for inspection;
    /// remove it with [`Lab::down`] or by name.
    pub fn up(options: Options) -> Result<Self> {
        options.check()?;
        if !nix::unistd::geteuid().is_root() {
            return Err(Error::NotRoot);
        }
        command::check_tools(options.vm_system().map(|_| options.vm_architecture))?;
        let root = options.container_system().root(&options.site)?;
        let emulated = match options.vm_system() {
            Some(system) => Some((system.root(&options.site)?, system.kernel(&options.site)?)),
            None => None,
        };
        let (lab, lock) = Self::reserve(&options, root)?;
        if let Some(saved) = &lab.state.saved {
            saved::prepare_from_saved(&lab.dir, &lab.state, saved)?;
        } else {
            let logins = disk::Credentials::create(&lab.dir, &lab.state.root, &options.authorized_keys)?;
            for host in &lab.state.hosts {
                let emulated = emulated.as_ref().filter(|_| host.kind == HostKind::Vm);
                let root = emulated.map_or(&lab.state.root, |(root, _)| root);
                disk::prepare(&lab.dir, &lab.state, host, root, &logins)?;
                if let Some((root, kernel)) = emulated {
                    vm::prepare(&lab.dir, host, root, kernel)?;
                }
            }
        }
        lab.state.hosts.iter().try_for_each(|host| lab.power_on(host))?;
        ready::wait(&lab.names, &lab.dir, &lab.state.cuts, &lab.state.hosts, options.boot_timeout)?;
        drop(lock);
        Ok(lab)
    }

    /// Reserves the name, the subnet and the bridge. The state is written before the bridge is created.
    fn reserve(options: &Options, root: std::path::PathBuf) -> Result<(Self, std::fs::File)> {
        let site = &options.site;
        let _site_lock = site.lock()?;
        let dir = site.lab_dir(&options.name);
        if dir.exists() {
            return Err(Error::Exists(options.name.clone()));
        }
        let mut used = subnets::used_subnets();
        used.extend(lab_subnets(site));
        let mut saved_state = None;
        let (subnet, hosts, reserved) = match &options.hosts {
            Hosts::Count(count, requested) => {
                let subnet = subnets::choose(*requested, &used)?;
                (subnet, numbered_hosts(*count, subnet)?, Vec::new())
            }
            Hosts::Listed { subnet, hosts, reserved } => {
                (subnets::choose(Some(*subnet), &used)?, hosts.clone(), reserved.clone())
            }
            Hosts::Saved(dir) => {
                let state = saved_state.insert(State::read(dir, &options.name)?);
                let host = |h: &HostState| HostSpec { name: h.name.clone(), address: h.address };
                let hosts = state.hosts.iter().map(host).collect();
                (subnets::choose(Some(state.subnet), &used)?, hosts, Vec::new())
            }
        };
        check_hosts(subnet, &hosts)?;
        crate::capacity::ensure(hosts.len())?;
        if let Some(unknown) = options.vms.iter().find(|vm| hosts.iter().all(|h| h.name != **vm)) {
            let known = hosts.iter().map(|h| h.name.as_str()).collect::<Vec<_>>().join(", ");
            return Err(Error::NoSuchHost { lab: options.name.clone(), host: unknown.clone(), known });
        }
        let operator = match &saved_state {
            Some(state) => state.operator,
            None => operator_address(subnet, &hosts, &reserved)?,
        };
        let hosts = hosts.into_iter().zip(1..).map(|(h, index)| HostState {
            kind: if options.vms.contains(&h.name) { HostKind::Vm } else { HostKind::Container },
            size: options.vm_size,
            name: h.name,
            address: h.address,
            links: [].into(),
            index,
            power: Power::On,
        });
        let mut hosts: Vec<_> = hosts.collect();
        used.push((subnet, format!("{subnet} of the lab's first network")));
        let specs = saved_state.as_ref().map_or_else(|| options.networks.clone(), links::saved_network_specs);
        let networks = links::allocate(&specs, &mut hosts, used)?;
        let names = Names::new(&site.state, &options.name);
        let state = State {
            name: options.name.clone(),
            subnet,
            operator,
            layer: saved_state.as_ref().map_or(&options.layer, |state| &state.layer).clone(),
            root: saved_state.map_or(root, |state| state.root),
            emulation: Emulation {
                architecture: options.vm_architecture,
                selinux: options.profile == Profile::Selinux,
            },
            hosts,
            networks,
            cuts: Vec::new(),
            filesystems: options
                .filesystems
                .iter()
                .cloned()
                .chain(options.nested.then(crate::nested::filesystems).into_iter().flatten())
                .collect(),
            saved: match &options.hosts {
                Hosts::Saved(dir) => Some(dir.clone()),
                _ => None,
            },
            volatile: options.volatile,
            nested: options.nested.then(|| crate::nested::v1_cgroups(&names.bridge())).transpose()?,
        };
        create_dir(&dir, 0o700)?;
        let lock = lock_lab(site, &options.name)?;
        state.save(site)?;
        // An earlier lab of this name may have crashed and had its directory removed manually.
        network::remove(&names)?;
        faults::remove(&names)?;
        network::create_bridge(&names, 0, subnet, operator, &dir)?;
        for (additional, number) in state.networks.iter().zip(1..) {
            network::create_bridge(&names, number, additional.subnet, additional.operator, &dir)?;
        }
        Ok((Self { site: site.clone(), dir, names, state }, lock))
    }
}
