//! `quorate lab`: creates test hosts on this machine, and injects faults into them.
//!
//! This module only translates arguments into calls to the `lab` crate. The caller reads the cluster file that `--file`
//! names, and passes it in.

use std::fs;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{Args, Subcommand};
use lab::{
    Architecture, Cut, Error, Filesystem, Hosts, IpNet, Ipv4Net, Lab, NetworkSpec, Options, Profile, Release, Site,
};
use model::{Cluster, DEFAULT_SSH_KEY, EndpointKind, SshAuth};

use super::{lab_inject, lab_networks};
use crate::render;

/// What to do with a lab.
#[derive(Debug, Args)]
pub struct LabArgs {
    /// Lab name; multiple labs can run at the same time
    #[arg(long, global = true, default_value = "default")]
    name: String,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Create hosts and wait until they accept SSH connections
    Up {
        /// Number of hosts, named node1 to nodeN
        #[arg(required_unless_present = "file", conflicts_with = "file")]
        count: Option<usize>,
        /// Take the hosts' names and addresses from a cluster file
        #[arg(long, short, value_name = "CLUSTER.YAML")]
        file: Option<PathBuf>,
        /// Subnet of the hosts, such as 10.88.0.0/24; defaults to an unused one
        #[arg(long, conflicts_with = "file")]
        subnet: Option<Ipv4Net>,
        /// Attach all hosts to an additional network; the first one is called cluster
        #[arg(long = "network", value_name = "NAME[=SUBNET]", conflicts_with = "file")]
        networks: Vec<NetworkSpec>,
        /// Mount a separate filesystem of this size on each host, such as /var/lib/mysql=400M
        #[arg(long = "filesystem", value_name = "DIRECTORY=SIZE")]
        filesystems: Vec<Filesystem>,
        /// Run these hosts as virtual machines: slower, but killing one is a real power failure
        #[arg(long = "vm", value_name = "HOST[,HOST…]", value_delimiter = ',')]
        vms: Vec<String>,
        /// Architecture of the virtual machines: x86_64, or aarch64 (always bare)
        #[arg(long = "vm-arch", value_name = "ARCH", default_value = "x86_64")]
        vm_architecture: Architecture,
        /// System that the hosts imitate: debian, rocky (always bare), ubuntu, or selinux (virtual machines only)
        #[arg(long, default_value = "debian")]
        profile: Profile,
        /// Debian release: bookworm (12), trixie (13), or bullseye (11) with --bare
        #[arg(value_parser = Release::parse_any, long, default_value = "bookworm")]
        release: Release,
        /// Create hosts with only systemd and sshd: no engines or package manager
        #[arg(long)]
        bare: bool,
        /// Allow the hosts to run containers; implied by a cluster file with Kubernetes
        #[arg(long, conflicts_with = "vms")]
        nested: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Run a command as root on a host and return its exit code
    Exec {
        host: String,
        #[arg(last = true, required = true, value_name = "COMMAND")]
        command: Vec<String>,
    },
    /// Power off hosts without a shutdown
    Kill {
        #[arg(required = true)]
        hosts: Vec<String>,
    },
    /// Power on hosts with their existing disks
    Start {
        #[arg(required = true)]
        hosts: Vec<String>,
    },
    /// Freeze hosts
    Pause {
        #[arg(required = true)]
        hosts: Vec<String>,
    },
    /// Resume frozen hosts
    Resume {
        #[arg(required = true)]
        hosts: Vec<String>,
    },
    /// Isolate a host or partition the network: `cut node1`, `cut node1,node2 node3,operator`
    Cut {
        #[arg(value_name = "HOST[,HOST…]")]
        side: String,
        #[arg(value_name = "HOST[,HOST…]")]
        from: Option<String>,
        /// Cut only the hosts' links to this network
        #[arg(long, value_name = "NAME", conflicts_with = "from")]
        network: Option<String>,
        /// Also take the carrier away, as if the cable were pulled
        #[arg(long, requires = "network")]
        unplug: bool,
    },
    /// Inject a partial fault for a limited time: `inject node3 loss 30`
    Inject(lab_inject::InjectArgs),
    /// Clear all partitions and injected faults, or only the partition created with these arguments
    Heal {
        #[arg(value_name = "HOST[,HOST…]")]
        side: Option<String>,
        #[arg(value_name = "HOST[,HOST…]", requires = "side")]
        from: Option<String>,
        /// Restore only the hosts' links to this network
        #[arg(long, value_name = "NAME", requires = "side", conflicts_with = "from")]
        network: Option<String>,
    },
    /// Give one host another address, or move all hosts to another subnet
    Move {
        /// The host; without it, all hosts move
        #[arg(requires = "address")]
        host: Option<String>,
        /// Its new address in the lab's subnet
        address: Option<std::net::Ipv4Addr>,
        /// The new subnet of all hosts; defaults to an unused one
        #[arg(long, conflicts_with = "host")]
        subnet: Option<Ipv4Net>,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Undo a fault when its time has come: runs beside the lab for a program that may die
    #[command(hide = true)]
    Supervise,
    /// Show the state of each host: running, paused, cut, dead
    Status {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Remove the lab and all its resources
    Down {
        /// Remove all labs, including leftovers from crashes
        #[arg(long)]
        all: bool,
        /// Also let traffic to the subnets of removed labs leave this machine again
        #[arg(long)]
        unblock: bool,
    },
}

impl LabArgs {
    /// The cluster file to read before [`run`].
    pub fn file(&self) -> Option<&Path> {
        match &self.action {
            Action::Up { file, .. } => file.as_deref(),
            _ => None,
        }
    }
}

/// Runs the subcommand. `cluster` is the content of [`LabArgs::file`], if any.
///
/// # Errors
/// Errors of the `lab` crate, which are worded for the operator.
pub fn run(args: LabArgs, cluster: Option<&Cluster>) -> Result<ExitCode, Error> {
    let site = Site::from_env();
    let open = || Lab::open(&site, &args.name);
    let on_hosts = |hosts: &[String], act: fn(&mut Lab, &[&str]) -> lab::Result<()>| {
        act(&mut open()?, &hosts.iter().map(String::as_str).collect::<Vec<_>>())
    };
    match &args.action {
        Action::Up {
            count,
            subnet,
            networks,
            filesystems,
            vms,
            vm_architecture,
            profile,
            release,
            bare,
            nested,
            json,
            ..
        } => {
            let mut options = Options { site: site.clone(), ..Options::new(&args.name, count.unwrap_or_default()) };
            options.hosts = match cluster {
                Some(cluster) => hosts_of(cluster)?,
                None => Hosts::Count(count.unwrap_or_default(), *subnet),
            };
            options.networks = cluster.map_or_else(|| Ok(networks.clone()), lab_networks::from_cluster)?;
            options.authorized_keys = cluster.map(public_keys).unwrap_or_default();
            options.filesystems.clone_from(filesystems);
            options.vms.clone_from(vms);
            options.vm_architecture = *vm_architecture;
            options.profile = *profile;
            options.release = *release;
            options.bare = *bare;
            options.nested = *nested || cluster.is_some_and(|it| it.kubernetes.is_some() && vms.is_empty());
            if !options.has_cached_roots() {
                eprintln!("building the lab's root filesystem from Debian packages (about a minute, first use only)");
            }
            let lab = Lab::up(options)?;
            if *json { render::json(&lab_json(&lab)) } else { print_lab(&lab) }
        }
        Action::Exec { host, command } => {
            let argv: Vec<&str> = command.iter().map(String::as_str).collect();
            let code = open()?.exec_attached(host, &argv)?;
            return Ok(ExitCode::from(u8::try_from(code).unwrap_or(1)));
        }
        Action::Kill { hosts } => on_hosts(hosts, Lab::kill_all)?,
        Action::Start { hosts } => on_hosts(hosts, Lab::start_all)?,
        Action::Pause { hosts } => on_hosts(hosts, Lab::pause_all)?,
        Action::Resume { hosts } => on_hosts(hosts, Lab::resume_all)?,
        Action::Cut { side, network: Some(network), unplug, .. } => {
            let mut lab = open()?;
            lab_networks::cuts(&lab, side, network, &[*unplug])?.into_iter().try_for_each(|cut| lab.cut(cut))?;
        }
        Action::Heal { side: Some(side), network: Some(network), .. } => {
            let mut lab = open()?;
            lab_networks::cuts(&lab, side, network, &[false, true])?.iter().try_for_each(|cut| lab.heal_cut(cut))?;
        }
        Action::Cut { side, from, .. } => {
            cuts(side, from.as_deref()).into_iter().try_for_each(|cut| open()?.cut(cut))?
        }
        Action::Inject(fault) => lab_inject::inject(&mut open()?, fault)?,
        Action::Heal { side: None, .. } => lab_inject::heal(&mut open()?)?,
        Action::Heal { side: Some(side), from, .. } => {
            cuts(side, from.as_deref()).iter().try_for_each(|cut| open()?.heal_cut(cut))?;
        }
        Action::Move { host, address, subnet, json } => {
            let mut lab = open()?;
            match host.as_ref().zip(*address) {
                Some((host, address)) => lab.readdress(host, address)?,
                None => lab.move_subnet(*subnet)?,
            }
            print_status(&lab, *json)?;
        }
        Action::Supervise => lab::supervise(&site)?,
        Action::Status { json } => print_status(&open()?, *json)?,
        Action::Down { all, unblock } => down(&site, (!all).then_some(args.name.as_str()), *unblock)?,
    }
    Ok(ExitCode::SUCCESS)
}

/// Removes the named lab, or all labs.
fn down(site: &Site, name: Option<&str>, unblock: bool) -> Result<(), Error> {
    let blocked_before = lab::blocked_subnets()?;
    match name {
        Some(name) if !lab::down(site, name)? => eprintln!("there was no lab named {name}"),
        Some(_) => {}
        None => lab::down_all(site)?.iter().for_each(|name| eprintln!("removed {name}")),
    }
    for subnet in lab::blocked_subnets()? {
        if unblock {
            lab::unblock(subnet)?;
            eprintln!("unblocked {subnet}");
        } else if !blocked_before.contains(&subnet) {
            eprintln!("traffic to {subnet} stays blocked; to reach real hosts there, repeat this with --unblock");
        }
    }
    Ok(())
}

/// The hosts of a cluster file, as lab hosts.
fn hosts_of(cluster: &Cluster) -> Result<Hosts, Error> {
    let networks: Vec<IpNet> = cluster.networks.iter().map(|n| n.cidr).collect();
    let hosts: Vec<_> = cluster.hosts.iter().map(|h| (h.name.to_string(), h.address)).collect();
    let vips = cluster.endpoints.iter().filter_map(|e| match &e.kind {
        EndpointKind::Vip(vip) => Some(vip.address),
        _ => None,
    });
    Hosts::listed(&networks, &hosts, &vips.collect::<Vec<IpAddr>>())
}

/// The public keys for the cluster file's SSH keys, if a `.pub` file exists next to the private key.
fn public_keys(cluster: &Cluster) -> Vec<String> {
    let mut keys = Vec::new();
    for host in &cluster.hosts {
        let path = match &host.ssh.auth {
            SshAuth::KeyFile(path) => path.clone(),
            SshAuth::UsualKeys => DEFAULT_SSH_KEY.into(),
            SshAuth::Password(_) => continue,
        };
        let home = std::env::var_os("HOME").map(PathBuf::from).unwrap_or_default();
        let path = path.strip_prefix("~").map_or_else(|_| path.clone(), |rest| home.join(rest));
        let Ok(key) = fs::read_to_string(format!("{}.pub", path.display())) else { continue };
        if !keys.contains(&key) {
            keys.push(key);
        }
    }
    keys
}

/// The partitions to create: between `side` and `from`, or without `from`, one that isolates each host of `side`.
fn cuts(side: &str, from: Option<&str>) -> Vec<Cut> {
    let names = |side: &str| side.split(',').map(str::to_owned).collect::<Vec<_>>();
    match from {
        Some(from) => vec![Cut::Between(names(side), names(from))],
        None => names(side).into_iter().map(Cut::Host).collect(),
    }
}

fn lab_json(lab: &Lab) -> serde_json::Value {
    serde_json::json!({
        "name": lab.name(),
        "subnet": lab.subnet(),
        "operator": lab.operator(),
        "networks": lab.networks(),
        "keyFile": lab.key_file(),
        "opsPasswordFile": lab.password_file(),
        "hosts": lab.hosts().iter().map(|h| serde_json::json!({ "name": h.name, "address": h.address })).collect::<Vec<_>>(),
    })
}

fn print_lab(lab: &Lab) {
    for host in lab.hosts() {
        println!("{:<16} {}", host.name, host.address);
    }
    lab_networks::print(lab);
    println!("root logs in with the key {}", lab.key_file().display());
    println!("ops logs in with it too, or with the password in {}", lab.password_file().display());
}

fn print_status(lab: &Lab, json: bool) -> Result<(), Error> {
    let hosts = lab.status()?;
    if json {
        render::json(
            &serde_json::json!({ "name": lab.name(), "subnet": lab.subnet(), "networks": lab.networks(), "hosts": hosts }),
        );
        return Ok(());
    }
    for host in &hosts {
        let pid = host.pid.map(|p| format!("pid {p}")).unwrap_or_default();
        let cut = match host.cut_from.as_slice() {
            [] => String::new(),
            others => format!("cut from {}", others.join(", ")),
        };
        let line =
            format!("{:<16} {:<15} {:<8} {pid:<12} {cut}", host.name, host.address.to_string(), host.health.as_str());
        println!("{}", line.trim_end());
        host.cut_links.iter().for_each(|network| println!("{:<16} link to {network} is cut", ""));
    }
    lab_networks::print(lab);
    Ok(())
}
