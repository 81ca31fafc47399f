//! A trial: one or more simultaneous faults, and the basic events of the fault tree that they correspond to.

use components::Capability;
use model::{Cluster, Host, HostName};
use serde::{Deserialize, Serialize};
use survival::Loss;
use wire::Fault;
use wire::fault::{Cut, Direction, Impairment};

/// One fault on one host.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HostFault {
    pub host: HostName,
    pub how: InjectionMethod,
}

/// How a fault is injected.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum InjectionMethod {
    /// Powers the host off from outside. Test hosts only.
    Kill,
    /// Pauses the host. Test hosts only.
    Pause,
    /// Injected by the helper process on the host.
    Fault(Fault),
}

/// The faults of one test, without their predicted effects.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Trial {
    /// In `--fault` syntax.
    pub name: String,
    #[serde(rename = "strikes")]
    pub faults: Vec<HostFault>,
    /// The failed hosts and components, as basic events of the fault tree. There is none for a fault that the host's
    /// service manager repairs immediately.
    pub losses: Vec<Loss>,
    #[serde(default)]
    pub partition: Option<Partition>,
}

/// A network partition between two groups of hosts. The clients and the operator's machine are on the far side.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Partition {
    pub near: Vec<HostName>,
    pub far: Vec<HostName>,
}

/// The injection methods that a drill may use.
#[derive(Clone, Copy, Debug, Default)]
pub struct AllowedMethods {
    /// The hosts are test hosts on this machine: they can be killed and paused from outside.
    pub lab: bool,
    /// Hosts may be reset.
    pub power: bool,
}

impl Trial {
    /// The simultaneous loss of these hosts, by the most severe method available.
    pub fn of_hosts(cluster: &Cluster, hosts: &[HostName], allowed: AllowedMethods) -> Self {
        let (verb, how): (_, fn() -> InjectionMethod) = match allowed {
            AllowedMethods { lab: true, .. } => ("kill", || InjectionMethod::Kill),
            AllowedMethods { power: true, .. } => ("reset", || InjectionMethod::Fault(Fault::Reset)),
            _ => ("cut", || isolate_host(Direction::Both)),
        };
        let names: Vec<_> = cluster.hosts.iter().map(|h| &h.name).filter(|h| hosts.contains(h)).collect();
        Self {
            name: names.iter().map(|h| format!("{verb} host {h}")).collect::<Vec<_>>().join(" + "),
            faults: names.iter().map(|h| HostFault { host: (*h).clone(), how: how() }).collect(),
            losses: names.iter().map(|h| Loss::Host((*h).clone())).collect(),
            partition: None,
        }
    }

    /// The loss of one component on one host, or `None` if the component supports no faults.
    pub fn of_component(cluster: &Cluster, component: &str, host: &Host) -> Option<Self> {
        let failures = supported_faults(cluster, component, host);
        Some(Self::of_fault(component, host, failures.into_iter().next()?))
    }

    fn of_fault(component: &str, host: &Host, fault: Fault) -> Self {
        let (verb, momentary) = (verb_of(&fault), matches!(fault, Fault::Kill { .. } | Fault::Setting { .. }));
        let loss = Loss::Component { component: component.to_owned(), host: host.name.clone() };
        Self {
            name: format!("{verb} {component} {}", host.name),
            faults: vec![HostFault { host: host.name.clone(), how: InjectionMethod::Fault(fault) }],
            losses: if momentary { vec![] } else { vec![loss] },
            partition: None,
        }
    }

    /// Combines two trials into simultaneous faults.
    fn combine(mut self, other: Self) -> Self {
        self.name = format!("{} + {}", self.name, other.name);
        self.faults.extend(other.faults);
        self.losses.extend(other.losses);
        self.partition = self.partition.or(other.partition);
        self
    }

    /// Whether the trial kills the server that has this component's data. The host restarts it immediately.
    pub(crate) fn crashes(&self, component: &str, host: &HostName) -> bool {
        let data_unit = components::by_leaf(component).and_then(|component| component.data_unit());
        self.faults.iter().filter(|fault| fault.host == *host).any(
            |fault| matches!(&fault.how, InjectionMethod::Fault(Fault::Kill { unit }) if Some(unit.as_str()) == data_unit),
        )
    }

    /// Whether the trial degrades a member that keeps running, and so may keep an active role.
    pub fn degrades_member(&self) -> bool {
        let degrades =
            |fault: &Fault| matches!(fault, Fault::Stall { .. } | Fault::ExhaustInodes { .. } | Fault::ReadLock);
        self.faults.iter().any(|host_fault| matches!(&host_fault.how, InjectionMethod::Fault(fault) if degrades(fault)))
    }

    /// Whether any of its losses is partial. These take longer to detect, and need not cause an outage.
    pub fn is_partial(&self) -> bool {
        self.degrades_member()
            || self.faults.iter().any(|s| matches!(s.how, InjectionMethod::Fault(Fault::Impair { .. })))
    }

    /// The hosts that can send packets but receive none.
    pub fn inbound_blocked(&self) -> impl Iterator<Item = &HostName> {
        let inbound_blocked = |s: &&HostFault| match &s.how {
            InjectionMethod::Fault(Fault::Cut(cut)) => cut.direction == Direction::In && cut.from.is_empty(),
            _ => false,
        };
        self.faults.iter().filter(inbound_blocked).map(|s| &s.host)
    }

    /// The hosts, or units on them, that are paused or isolated and later resume with stale state.
    pub fn resuming_with_stale_state(&self) -> impl Iterator<Item = (&HostName, Option<&str>)> {
        let sides = self.partition.iter().flat_map(|p| p.near.iter().chain(&p.far));
        let affected = self.faults.iter().filter_map(|s| match &s.how {
            InjectionMethod::Pause | InjectionMethod::Fault(Fault::Cut(_) | Fault::Impair { .. } | Fault::ReadLock) => {
                Some((&s.host, None))
            }
            InjectionMethod::Fault(Fault::Freeze { unit } | Fault::Stall { unit }) => {
                Some((&s.host, Some(unit.as_str())))
            }
            _ => None,
        });
        affected.chain(sides.map(|host| (host, None)))
    }

    /// Whether a host may keep a virtual IP while it is isolated or paused.
    pub fn may_duplicate_vip(&self) -> bool {
        let is_keepalived =
            |unit: &str| unit.trim_end_matches(".service") == components::VIP_UNIT.trim_end_matches(".service");
        let may_keep_vip = |s: &HostFault| match &s.how {
            InjectionMethod::Pause
            | InjectionMethod::Fault(Fault::Cut(_) | Fault::CutLink { .. } | Fault::Impair { .. }) => true,
            InjectionMethod::Fault(Fault::Freeze { unit }) => is_keepalived(unit),
            _ => false,
        };
        self.partition.is_some() || self.faults.iter().any(may_keep_vip)
    }
}

fn verb_of(fault: &Fault) -> &'static str {
    match fault {
        Fault::Kill { .. } => "kill",
        Fault::Freeze { .. } => "freeze",
        Fault::Stop { .. } => "stop",
        Fault::Fill { .. } => "fill",
        Fault::Cut(_) | Fault::CutLink { .. } => "cut",
        Fault::Impair { .. } => "impair",
        Fault::Stall { .. } => "stall",
        Fault::ExhaustInodes { .. } => "inodes",
        Fault::ReadLock => "lock",
        Fault::Setting { .. } => "misconfigure",
        Fault::Reset => "reset",
    }
}

fn parse_impairment(words: &[&str]) -> Option<Impairment> {
    Some(match words {
        ["loss", percent] => {
            Impairment::Loss { percent: percent.trim_end_matches('%').parse().ok().filter(|it| (1..100).contains(it))? }
        }
        ["mtu", bytes] => Impairment::Mtu { bytes: bytes.parse().ok().filter(|it| *it >= 576)? },
        ["flap"] => Impairment::Flap,
        _ => return None,
    })
}

/// Isolates a host from all other machines.
fn isolate_host(direction: Direction) -> InjectionMethod {
    // The SSH exemption is set at injection time, when the operator's address is known.
    InjectionMethod::Fault(Fault::Cut(Cut { from: vec![], direction, except_ssh_of: None }))
}

/// An invalid fault specification.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseFaultError {
    #[error("`{0}` is not a valid fault; examples: {EXAMPLES}")]
    Syntax(String),
    #[error("there is no host `{name}` in the file; there are {hosts}")]
    UnknownHost { name: String, hosts: String },
    #[error("`{component}` does not run on {host}, or supports no faults there; available: {running}")]
    UnknownComponent { component: String, host: String, running: String },
    #[error("{component} on {host} does not support this fault: {verb}")]
    UnsupportedFault { component: String, host: String, verb: String },
    #[error("{0} needs test hosts (--lab): a real host cannot be stopped or switched off from outside")]
    LabOnly(String),
    #[error("`reset host` performs a hard reset; add --allow-power to allow it")]
    ResetNotAllowed,
    #[error("{0} cannot be cut from itself; list it on one side only")]
    HostOnBothSides(String),
    #[error("only one cut between groups of hosts can be made at a time; `cut host` isolates a single host")]
    MultiplePartitions,
    #[error("{0} is targeted twice, and the first fault already takes it down; remove one of them")]
    DuplicateHost(String),
}

const EXAMPLES: &str = "kill host node2, pause host node2, cut host node2 [in|out], cut node1 from node2,node3, \
                        reset host node2, stop etcd node2, kill galera node2, freeze vip node1, fill galera node3, \
                        cut link/service node1, impair host node3 loss 30, impair host node3 mtu 1400, \
                        impair host node3 flap, stall etcd node3, \
                        inodes galera node3, lock galera node3, misconfigure galera node3; \
                        several at once with +";

/// Parses a fault in `--fault` syntax.
///
/// # Errors
/// If the syntax is invalid, a name is not in the cluster file, or `allowed` does not allow the fault.
pub fn parse(text: &str, cluster: &Cluster, allowed: AllowedMethods) -> Result<Trial, ParseFaultError> {
    let mut parts = text.split('+').map(|part| parse_one(part.trim(), cluster, allowed));
    let first = parts.next().ok_or_else(|| ParseFaultError::Syntax(text.to_owned()))??;
    let trial = parts.try_fold(first, |trial, part| {
        let part = part?;
        // Both partitions would count as losses, but only one would be injected.
        if trial.partition.is_some() && part.partition.is_some() {
            return Err(ParseFaultError::MultiplePartitions);
        }
        Ok(trial.combine(part))
    })?;
    let takes_host_down = |how: &InjectionMethod| {
        matches!(how, InjectionMethod::Kill | InjectionMethod::Pause | InjectionMethod::Fault(Fault::Reset))
    };
    for (index, fault) in trial.faults.iter().enumerate() {
        let mut others = trial.faults[..index].iter().filter(|s| s.host == fault.host);
        if others.any(|other| other == fault || takes_host_down(&fault.how) || takes_host_down(&other.how)) {
            return Err(ParseFaultError::DuplicateHost(fault.host.to_string()));
        }
    }
    Ok(trial)
}

fn parse_one(text: &str, cluster: &Cluster, allowed: AllowedMethods) -> Result<Trial, ParseFaultError> {
    let host = |name: &str| {
        cluster.host(&name.into()).ok_or_else(|| ParseFaultError::UnknownHost {
            name: name.to_owned(),
            hosts: cluster.hosts.iter().map(|h| h.name.as_str()).collect::<Vec<_>>().join(", "),
        })
    };
    let words: Vec<&str> = text.split_whitespace().collect();
    match words.as_slice() {
        [verb @ ("kill" | "pause"), "host", name] => {
            let how = if *verb == "kill" { InjectionMethod::Kill } else { InjectionMethod::Pause };
            if !allowed.lab {
                return Err(ParseFaultError::LabOnly((*verb).to_owned() + " host"));
            }
            Ok(host_trial(text, host(name)?, how))
        }
        ["reset", "host", name] if allowed.power => {
            Ok(host_trial(text, host(name)?, InjectionMethod::Fault(Fault::Reset)))
        }
        ["reset", "host", _] => Err(ParseFaultError::ResetNotAllowed),
        ["cut", "host", name, rest @ ..] => {
            let direction = match rest {
                [] => Direction::Both,
                ["in"] => Direction::In,
                ["out"] => Direction::Out,
                _ => return Err(ParseFaultError::Syntax(text.to_owned())),
            };
            Ok(host_trial(text, host(name)?, isolate_host(direction)))
        }
        ["impair", "host", name, rest @ ..] => {
            let impairment = parse_impairment(rest).ok_or_else(|| ParseFaultError::Syntax(text.to_owned()))?;
            let others = cluster.hosts.iter().filter(|other| other.name.as_str() != *name);
            let peers = others.flat_map(Host::own_addresses).collect();
            Ok(host_trial(
                text,
                host(name)?,
                InjectionMethod::Fault(Fault::Impair { impairment, peers, except_ssh_of: None }),
            ))
        }
        ["cut", near, "from", far] => {
            let list = |names: &str| names.split(',').map(host).collect::<Result<Vec<&Host>, _>>();
            let (near, far) = (list(near)?, list(far)?);
            match near.iter().find(|n| far.iter().any(|f| f.name == n.name)) {
                Some(both) => Err(ParseFaultError::HostOnBothSides(both.name.to_string())),
                None => Ok(partition_trial(text, &near, &far)),
            }
        }
        // The other verbs apply only to components.
        [_, "host", _] => Err(ParseFaultError::Syntax(text.to_owned())),
        [verb, component, name] => {
            let host = host(name)?;
            component_fault(verb, component, cluster, host)
        }
        _ => Err(ParseFaultError::Syntax(text.to_owned())),
    }
}

fn host_trial(name: &str, host: &Host, how: InjectionMethod) -> Trial {
    Trial {
        name: name.to_owned(),
        faults: vec![HostFault { host: host.name.clone(), how }],
        losses: vec![Loss::Host(host.name.clone())],
        partition: None,
    }
}

/// A partition. For all other machines, the near hosts are lost.
fn partition_trial(name: &str, near: &[&Host], far: &[&Host]) -> Trial {
    let names = |hosts: &[&Host]| hosts.iter().map(|h| h.name.clone()).collect();
    Trial {
        name: name.to_owned(),
        faults: vec![],
        losses: near.iter().map(|h| Loss::Host(h.name.clone())).collect(),
        partition: Some(Partition { near: names(near), far: names(far) }),
    }
}

/// All parts that can fail independently, with their hosts.
fn parts(cluster: &Cluster) -> impl Iterator<Item = (String, Vec<&Host>)> {
    components::all().iter().flat_map(|c| c.parts(cluster))
}

fn supported_faults(cluster: &Cluster, part: &str, host: &Host) -> Vec<Fault> {
    let runs_on_host = components::hosts_of(cluster, part).iter().any(|h| h.name == host.name);
    let Some(component) = components::by_leaf(part).filter(|_| runs_on_host) else { return vec![] };
    let modes = component.failure_model().failure_modes(cluster, host, part);
    let partial = modes.clone().into_iter().filter_map(|fault| match fault {
        Fault::Freeze { unit } if component.data_unit().is_some() => Some(Fault::Stall { unit }),
        Fault::Fill { directory } => Some(Fault::ExhaustInodes { directory }),
        _ => None,
    });
    modes.into_iter().chain(partial).collect()
}

fn component_fault(verb: &str, component: &str, cluster: &Cluster, host: &Host) -> Result<Trial, ParseFaultError> {
    let supported = supported_faults(cluster, component, host);
    if supported.is_empty() {
        let running: Vec<_> =
            parts(cluster).map(|(id, _)| id).filter(|id| !supported_faults(cluster, id, host).is_empty()).collect();
        return Err(ParseFaultError::UnknownComponent {
            component: component.to_owned(),
            host: host.name.to_string(),
            running: running.join(", "),
        });
    }
    let fault = supported.into_iter().find(|fault| verb_of(fault) == verb);
    let unsupported = || ParseFaultError::UnsupportedFault {
        component: component.to_owned(),
        host: host.name.to_string(),
        verb: verb.to_owned(),
    };
    fault.map(|fault| Trial::of_fault(component, host, fault)).ok_or_else(unsupported)
}

/// The trials of a drill: every single failure, whether it is tolerated or not, and every pair of hosts if `order` is
/// at least 2.
pub fn trials(cluster: &Cluster, order: usize, with_components: bool, allowed: AllowedMethods) -> Vec<Trial> {
    let hosts: Vec<&HostName> = cluster.hosts.iter().map(|h| &h.name).collect();
    let mut trials: Vec<Trial> =
        hosts.iter().map(|h| Trial::of_hosts(cluster, std::slice::from_ref(*h), allowed)).collect();
    if with_components {
        for (part, hosts) in parts(cluster) {
            trials.extend(hosts.into_iter().filter_map(|h| Trial::of_component(cluster, &part, h)));
        }
    }
    if order >= 2 {
        for (index, first) in hosts.iter().enumerate() {
            for second in &hosts[index + 1..] {
                let pair = [(*first).clone(), (*second).clone()];
                trials.push(Trial::of_hosts(cluster, &pair, allowed));
            }
        }
    }
    trials
}

/// The capabilities that the workload exercises in every cluster that has them.
pub const ALWAYS_EXERCISED: [Capability; 3] = [Capability::Coordination, Capability::Database, Capability::Ingress];
