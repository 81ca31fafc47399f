//! The questions that every component answers.

pub(crate) mod agreement;
pub(crate) mod authorities;
pub(crate) mod package;
mod rule;

use std::collections::BTreeMap;
use std::path::Path;

use model::{Cluster, Host, HostName};
use serde::{Deserialize, Serialize};
use wire::engines::Image;
use wire::query::Query;
use wire::reach::Choice;
use wire::{FactQuery, Facts, Fault, Note, Probe, ProbeReport, Resource};

use crate::shared::ids;

pub use agreement::Agreement;
pub use authorities::OwnAuthorities;
pub use package::Package;
pub use rule::{Capability, Losses, Rule, quorum, succession};

/// Where a question is asked: one host of a cluster, as observed.
#[derive(Clone, Copy)]
pub struct At<'a> {
    pub cluster: &'a Cluster,
    pub host: &'a Host,
    pub facts: &'a Facts,
}

impl<'a> At<'a> {
    /// What the host answered to a query.
    pub fn fact<A>(&self, query: &Query<A>) -> Option<&'a A> {
        self.facts.get(query)
    }

    /// The interface that carries the host's address; what a VIP is put on.
    pub fn interface(&self) -> Option<&str> {
        self.facts
            .interfaces
            .iter()
            .find(|i| i.addresses.iter().any(|(a, _)| *a == self.host.address))
            .map(|i| i.name.as_str())
    }
}

/// All hosts as observed. A host that is missing from `facts` was not reached.
#[derive(Clone, Copy)]
pub struct ClusterFacts<'a> {
    pub cluster: &'a Cluster,
    pub facts: &'a BTreeMap<HostName, Facts>,
    /// The member whose data shall count after a full outage, by the operator's word, whatever the others have.
    pub recover_with: Option<&'a HostName>,
}

impl<'a> ClusterFacts<'a> {
    /// What a host answered to a query.
    pub fn fact<A>(&self, host: &HostName, query: &Query<A>) -> Option<&'a A> {
        self.facts.get(host)?.get(query)
    }

    /// Whether an engine of ours has come up on a host before, whatever it does now.
    pub fn came_up(&self, host: &HostName, unit: &str) -> bool {
        self.facts.get(host).is_some_and(|f| f.came_up.iter().any(|u| u == unit))
    }

    /// Hosts of the list that were not reached.
    pub fn absent<'h>(&self, hosts: &[&'h Host]) -> Vec<&'h Host> {
        hosts.iter().copied().filter(|h| !self.facts.contains_key(&h.name)).collect()
    }
}

/// How a member comes into its group.
#[derive(Clone, Debug, PartialEq)]
pub enum Start {
    /// As the unit's own configuration says.
    Plain,
    /// With one-shot flags, after the members named have started.
    With { flags: Vec<Resource>, after: Vec<HostName> },
    /// Only these acts now; the start is decided again after them.
    Clear(Vec<Resource>),
    /// Not now: what is missing may come with another pass of this run, with a host that is away, or by the operator's
    /// word. The rest is done meanwhile.
    Waits(Note),
    /// By no run of this file: the reason. Nothing is begun then, on any host.
    Refused(Note),
}

/// Seconds: a member that copies everything from another before it works.
pub const COPY_LIMIT: u64 = 3600;

/// How the members of a group come, decided from what was observed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Membership {
    pub starts: BTreeMap<HostName, Start>,
    /// The member that clients are connected to: it is disturbed after all others, and their connections end then.
    pub last: Option<HostName>,
    /// The members at which alone a new version is tried, each with the unit whose restart clients notice: they come before all others.
    pub first: Vec<(HostName, String)>,
    /// Members that the engine counts and the file does not name.
    pub strangers: Vec<String>,
    /// What a member still has to do in its group once its unit runs.
    pub then: BTreeMap<HostName, Vec<Resource>>,
    /// Where its start ends a service that only the whole change brings back: the components that run on every host before it.
    /// All hosts are configured by then too, so that little is left that could fail.
    pub when_ready: Option<&'static [&'static str]>,
    /// What the operator should know of it before it begins.
    pub remarks: Vec<Note>,
}

/// State that exists once per cluster, inside an engine, and is made through one of its hosts.
#[derive(Clone, Debug, PartialEq)]
pub struct Once {
    pub through: HostName,
    pub resources: Vec<Resource>,
}

/// How many hosts may be disturbed at once, and what a restart takes away.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rollout {
    /// Nothing runs that a change could disturb.
    Still,
    /// Changes are taken up one host after another; each is seen to work before the next.
    OneByOne,
}

/// A question that a host's agent answers at any moment, by its name: whether something here serves. Balancers ask it, and
/// the virtual IPs that may come to the host.
pub type VerdictName = &'static str;

/// What a component has to do with the addresses at which clients come: it matters when one of them moves.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Addresses {
    /// Decides which host holds which address.
    pub places: bool,
    /// Something answers there by its work: that comes before any name points to a new address.
    pub serves: bool,
    /// Leads clients from the former address to the new one, or takes them in at the former one no longer.
    pub leads: bool,
}

/// Texts in the two languages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Words {
    pub english: &'static str,
    pub chinese: &'static str,
}

/// A number among a probe's readings that is worth a curve of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Metric {
    /// Such as `quorate_backup_age_seconds`; the component's identifier is a label.
    pub name: &'static str,
    pub help: &'static str,
    /// Its name in [`ProbeReport::readings`].
    pub reading: &'static str,
}

/// A number that the agent finds out by its own work for a component, not by a probe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gauge {
    pub name: &'static str,
    pub help: &'static str,
    /// Prometheus' type.
    pub kind: &'static str,
}

impl Gauge {
    pub const fn new(name: &'static str, help: &'static str) -> Self {
        Self { name, help, kind: "gauge" }
    }

    /// One that only grows.
    pub const fn counter(name: &'static str, help: &'static str) -> Self {
        Self { name, help, kind: "counter" }
    }
}

/// A reading that should wake somebody although every member still works, or would hide that it does not.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Watch {
    /// Unique in its component, such as `receive-queue`; the words for the operator are under `watch-<component>-<name>`.
    pub name: &'static str,
    /// When it fires, in PromQL over what the agents export.
    pub expression: String,
    /// Seconds that it must last.
    pub hold_s: u64,
    /// Whether something is lost already.
    pub critical: bool,
}

/// Something that a component listens for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Port {
    Tcp(u16, Caller),
    /// The same of somebody else's server: let through, and never wanted free.
    Theirs(u16, Caller),
    /// The cluster's hosts send to it.
    Udp(u16),
    /// What the other hosts that may hold a virtual IP say of it.
    Vrrp,
}

/// Who uses a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Caller {
    /// Programs on the host itself.
    Host,
    /// The cluster's hosts, this one among them.
    Peers,
    /// Whoever uses the platform.
    Clients,
}

/// The engine behind a component, by the package that tells its version. Versions are major and minor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Engine {
    pub package: &'static str,
    /// The oldest that can do what is asked of it.
    pub oldest: (u32, u32),
    /// Those that tests deploy.
    pub run: &'static [(u32, u32)],
    pub steps: Steps,
    /// Files beside its data in which it notes the version that opened them last. Empty where it refuses newer data itself.
    pub noted: &'static [&'static str],
}

/// How a running group gets to a newer minor or major version of its engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Steps {
    Any,
    /// To the next minor version; from some only as of a patch release, which is the last of the three numbers.
    OneMinor {
        as_of: &'static [(u32, u32, u32)],
    },
    /// Each member with the data that it has: none can copy those of another version.
    WithoutCopies,
}

/// How much a finding matters; the gravest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Severity {
    /// Applying would fail, or break something.
    Error,
    /// It works, at a risk that the operator should have chosen.
    Warning,
    /// Something to know.
    Info,
}

/// What a component finds on a host before anything is changed there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    pub severity: Severity,
    pub note: Note,
    /// Every member would find the same: it is said once, and of no host.
    pub of_cluster: bool,
}

/// How a group goes back to a snapshot of its data.
#[derive(Clone, Copy)]
pub struct Snapshots {
    /// The members that have data, and whether they have a quorum.
    pub members: fn(ClusterFacts<'_>) -> (Vec<HostName>, bool),
    /// What hosts do, in this order, until the one with the snapshot in this file is the only one with data.
    pub restore: fn(&Cluster, &HostName, &Path) -> Vec<HostWork>,
}

/// What one host does at a time.
pub type HostWork = (HostName, Vec<Resource>);

/// Who brings a component to a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deployable {
    /// This version of Quorate.
    Now,
    /// A later version: the file may ask for it and the rules know it, but `apply` cannot bring it about yet.
    Later,
    /// Another installer, on these same hosts: relied upon, never deployed.
    Elsewhere,
}

/// One engine, or one piece of a host's configuration, that Quorate deploys.
///
/// All answers are pure functions: the same file and the same observations give the same answers. Only the functions in
/// [`OwnAuthorities`] make keys.
pub trait Component: Sync {
    /// The identifier in steps, probes and rules.
    fn id(&self) -> &'static str;

    /// Its texts for the operator, in the form of Fluent: notes, names of its watches. Those of all components are one
    /// catalogue with the program's own.
    fn words(&self) -> Words {
        Words::default()
    }

    /// The hosts that it runs on; empty when the file has no use for it.
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host>;

    /// What of it fails by itself and is counted by itself, by its name in rules and probes: `ID/NAME` where it is not one
    /// whole.
    fn parts<'c>(&self, cluster: &'c Cluster) -> Vec<(String, Vec<&'c Host>)> {
        vec![(self.id().to_owned(), self.hosts(cluster))]
    }

    /// Who brings it to a host of [`Self::hosts`].
    fn deployable(&self, cluster: &Cluster, host: &Host) -> Deployable {
        let _ = (cluster, host);
        Deployable::Now
    }

    /// The engine that is installed for it, where its version matters.
    fn engine(&self) -> Option<Engine> {
        None
    }

    /// What must be known of a host before the other questions can be answered.
    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        let _ = (cluster, host);
        Vec::new()
    }

    /// What preflight must know of a host besides, and no other run asks for.
    fn checks(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        let _ = (cluster, host);
        Vec::new()
    }

    /// What the answers to [`Self::checks`] show.
    fn findings(&self, at: At<'_>) -> Vec<Finding> {
        let _ = at;
        Vec::new()
    }

    /// What preflight says of it by the file alone, whichever hosts answer.
    fn findings_in_file(&self, cluster: &Cluster) -> Vec<(Severity, Note)> {
        let _ = cluster;
        Vec::new()
    }

    /// The memory that the file gives it for a buffer pool, in MiB.
    fn pool_mib(&self, cluster: &Cluster) -> Option<u32> {
        let _ = cluster;
        None
    }

    /// Whether its configuration comes before that of all others on its host: who it is, and who is let in. What it
    /// runs works before its host is given a certificate.
    fn prepares_host(&self) -> bool {
        false
    }

    /// Whether its configuration says where packages come from: it follows that of [`Self::after`], and comes before any is
    /// installed on its host.
    fn names_package_source(&self) -> bool {
        false
    }

    /// What the host must look like; units last. Nothing, where somebody else deploys it or nobody yet.
    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let _ = at;
        Vec::new()
    }

    /// Resources that depend on other hosts' facts, which [`Self::desired`] does not see.
    fn agreement(&self, _view: ClusterFacts<'_>) -> Agreement {
        Agreement::default()
    }

    /// Components whose work on the same host comes before this one starts running.
    fn after(&self) -> &'static [&'static str] {
        &[]
    }

    /// Components whose work on every host comes before this one starts running.
    fn after_everywhere(&self) -> &'static [&'static str] {
        &[]
    }

    /// Components that start only after this one's work on the same host: [`Self::after`], said from the other side. A
    /// virtual IP comes after what answers there.
    fn before(&self) -> &'static [&'static str] {
        if self.endpoints().is_empty() { &[] } else { &[ids::VIP] }
    }

    /// Components that start only after this one's work on every host, such as the services that use it.
    fn before_everywhere(&self) -> &'static [&'static str] {
        &[]
    }

    /// Whether `apply --from` pushes the bundle of a cluster with Kubernetes first: its packages or programs may be there.
    fn needs_bundle(&self) -> bool {
        false
    }

    /// Components that are configured on the same host before this one starts running, although they run after it.
    fn after_configuring(&self) -> &'static [&'static str] {
        &[]
    }

    /// Components whose new version works on every host before this one, where it runs already, is told of it.
    fn after_replacing(&self) -> &'static [&'static str] {
        &[]
    }

    /// How members come, where that cannot be read from the file.
    fn membership(&self, view: ClusterFacts<'_>) -> Membership {
        let _ = view;
        Membership::default()
    }

    /// Whether each of those refusals is about its host alone, and never about the group or the room in it.
    fn refuses_hosts_alone(&self) -> bool {
        self.data_unit().is_none()
    }

    /// Why a cluster that runs cannot be brought from one file to the other, whatever its hosts say.
    fn unchangeable(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        let _ = (before, after);
        None
    }

    /// How long a member may take from its start until it works, in seconds, where that is not what any unit may take.
    /// `start` is the answer of [`Self::membership`].
    fn start_limit(&self, view: ClusterFacts<'_>, host: &HostName, start: &Start) -> Option<u64> {
        let _ = (view, host, start);
        None
    }

    /// Whether a start with this flag bootstraps a cluster by itself: two of them would bootstrap two.
    fn bootstraps_alone(&self, flag: &Resource) -> bool {
        let _ = flag;
        false
    }

    /// What one of the others does when a member leaves for good, before it stops.
    fn remove_member(&self, cluster: &Cluster, leaving: &HostName) -> Vec<Resource> {
        let _ = (cluster, leaving);
        vec![]
    }

    /// What the others try before a member counts as lost, where one that goes on would spoil what its successor has.
    fn liveness_probe(&self, cluster: &Cluster, lost: &Host) -> Option<Probe> {
        let _ = (cluster, lost);
        None
    }

    /// How it goes back to a snapshot, where it has any.
    fn snapshots(&self) -> Option<Snapshots> {
        None
    }

    /// After another component went back to a snapshot: whether a member still goes by what it had stored there before.
    /// `None` where it stores nothing there that must be found out again.
    fn remembers(&self, view: ClusterFacts<'_>) -> Option<bool> {
        let _ = view;
        None
    }

    /// State inside the engine, made once for the cluster.
    fn once(&self, view: ClusterFacts<'_>) -> Option<Once> {
        let _ = view;
        None
    }

    /// Accounts of the database that it logs in with by a password, which is made up: each is a secret of the cluster by its
    /// own name.
    fn logins(&self, cluster: &Cluster) -> Vec<&'static str> {
        let _ = cluster;
        vec![]
    }

    /// Further secrets of its own that are made up, by their names, which have a slash.
    fn secrets(&self, cluster: &Cluster) -> Vec<&'static str> {
        let _ = cluster;
        vec![]
    }

    /// The unit that serves data which lie on its host. It never goes with other leftovers: a file that no longer wants
    /// it on a host where it has served is refused.
    fn data_unit(&self) -> Option<&'static str> {
        None
    }

    /// Directories that it alone has made for its data: `destroy` names them, and removes them with `--delete-data`.
    fn data_directories(&self) -> &'static [&'static str] {
        &[]
    }

    /// Whether a successor may get its copy after the host before it has left, where the group has no room for both.
    fn joins_afterwards(&self) -> bool {
        false
    }

    /// Those of these hosts from which it moves others' work away before they stop, provided that it works on any host.
    fn drains<'c>(&self, cluster: &'c Cluster, hosts: &[HostName]) -> Vec<&'c Host> {
        let _ = (cluster, hosts);
        Vec::new()
    }

    /// The authorities that it has apart from the cluster's.
    fn authorities(&self) -> Option<OwnAuthorities> {
        None
    }

    /// Whether a restart of it interrupts nobody, for what it looks after goes on for longer.
    fn restarts_unnoticed(&self, cluster: &Cluster) -> bool {
        let _ = cluster;
        false
    }

    /// How changes that disturb it are rolled out.
    fn rollout(&self) -> Rollout {
        Rollout::Still
    }

    /// Whether its files come together with the restart that takes them up, and are made what they were if that fails.
    fn rolls_back(&self) -> bool {
        false
    }

    /// What the version that runs on a host still reads, as keys of resources: no leftovers, whatever the file says.
    fn in_use(&self, facts: &Facts) -> Vec<String> {
        let _ = facts;
        Vec::new()
    }

    /// What it contributes to the rules of capabilities.
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let _ = cluster;
        Vec::new()
    }

    /// Where both sides of a network partition would go on writing.
    fn split_brains(&self, cluster: &Cluster) -> Vec<Note> {
        let _ = cluster;
        Vec::new()
    }

    /// Which capabilities (the first of each pair) also need all that another one needs.
    fn rests_on(&self, cluster: &Cluster) -> Vec<(Capability, Capability)> {
        let _ = cluster;
        Vec::new()
    }

    /// How it fails on a host by itself: for as long as one of these lasts, its leaf of the rules does not hold there. A
    /// killed unit lasts until its service manager has started it again.
    fn failures(&self, cluster: &Cluster, host: &Host) -> Vec<Fault> {
        let _ = (cluster, host);
        Vec::new()
    }

    /// The same of one of its [parts](Self::parts).
    fn failures_of(&self, part: &str, cluster: &Cluster, host: &Host) -> Vec<Fault> {
        let _ = part;
        self.failures(cluster, host)
    }

    /// How one sees that it works on a host.
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let _ = (cluster, host);
        Vec::new()
    }

    /// What only `status` asks, of any one of its hosts, each with the name of its line. A report that is not ok says that this
    /// host cannot tell; a note beside ok is the fault.
    fn status_probes(&self, cluster: &Cluster) -> Vec<(&'static str, Probe)> {
        let _ = cluster;
        Vec::new()
    }

    /// Whether alerts count its members: not where no agent sees them, as it takes root to look.
    fn counted(&self) -> bool {
        true
    }

    /// Whether the one on this host is among them.
    fn counted_on(&self, cluster: &Cluster, host: &Host) -> bool {
        let _ = (cluster, host);
        true
    }

    /// What the host's agent sees of it all the time, with the verdict that rests on it: alerts and metrics come from there.
    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<VerdictName>, Probe)> {
        let probes = if self.counted() { self.probes(cluster, host) } else { vec![] };
        probes.into_iter().map(|probe| (None, probe)).collect()
    }

    /// Numbers that its probes read, for the agents' metrics.
    fn metrics(&self) -> &'static [Metric] {
        &[]
    }

    /// The same of what the agent does for it, such as an election.
    fn gauges(&self) -> &'static [Gauge] {
        &[]
    }

    /// What must be seen on a host before a step that starts or changes the component counts as done: what the
    /// component can do by itself, where its probes also depend on others.
    fn awaits(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        self.probes(cluster, host)
    }

    /// What only the reports of all hosts together show, as a remark on one of them, which names its `part` where there
    /// are several. Reports of every reached host.
    fn together(&self, cluster: &Cluster, reports: &BTreeMap<HostName, Vec<ProbeReport>>) -> Vec<(HostName, Note)> {
        let _ = (cluster, reports);
        Vec::new()
    }

    /// What the same reports show that is worth a word, and no fault.
    fn remarks(&self, cluster: &Cluster, reports: &BTreeMap<HostName, Vec<ProbeReport>>) -> Vec<Note> {
        let _ = (cluster, reports);
        Vec::new()
    }

    /// Of which hosts one is chosen to answer for all, and where the others try each of them. Who is not reached where
    /// another one is leaves it to that one.
    fn choices(&self, cluster: &Cluster) -> Vec<Choice> {
        let _ = cluster;
        Vec::new()
    }

    /// Readings to be woken by, beside the number of members that work.
    fn watches(&self, cluster: &Cluster) -> Vec<Watch> {
        let _ = cluster;
        Vec::new()
    }

    /// The packages that it needs, with what their scripts do: for hosts that get the engines from an image.
    fn packages(&self) -> Vec<Package> {
        vec![]
    }

    /// What it wants of a host that gets the engines from this image. The operator's own packages are no engines.
    fn in_image(&self, at: At<'_>, image: &Image) -> Vec<Resource> {
        let resources = self.desired(at);
        if self.packages().is_empty() { resources } else { crate::installed::inside(resources, image, &at.facts.links) }
    }

    /// Why this image will not do for it on a host.
    fn refuses_image(&self, at: At<'_>, image: &Image) -> Option<Note> {
        let _ = (at, image);
        None
    }

    /// Whether clients are connected through it and lose their connections soon after it takes up another configuration.
    fn cuts_connections(&self) -> bool {
        false
    }

    /// Another component on this host that is down for a while when it carries out this act.
    fn takes_along(&self, cluster: &Cluster, host: &HostName, act: &Resource) -> Option<&'static str> {
        let _ = (cluster, host, act);
        None
    }

    /// The endpoints that are its own, by their names, each with what users come for. Unless the file leads one through
    /// something else, its virtual IP comes after this component, to a host where the verdict of its identifier is good.
    fn endpoints(&self) -> &'static [(&'static str, Capability)] {
        &[]
    }

    /// Its part where a virtual IP moves.
    fn addresses(&self, cluster: &Cluster) -> Addresses {
        let _ = cluster;
        Addresses::default()
    }

    /// What must get through to it on a host.
    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        let _ = (cluster, host);
        Vec::new()
    }

    /// The processes that listen on its ports, by their names in the kernel.
    fn processes(&self) -> &'static [&'static str] {
        &[]
    }
}

/// The failures of an engine that is one unit, with its data in a directory.
pub fn unit_failures(unit: &str, data: Option<&str>) -> Vec<Fault> {
    let unit = || unit.to_owned();
    let mut failures = vec![Fault::Stop { unit: unit() }, Fault::Kill { unit: unit() }, Fault::Freeze { unit: unit() }];
    failures.extend(data.map(|directory| Fault::Fill { directory: directory.into() }));
    failures
}
