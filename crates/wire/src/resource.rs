//! What a host must look like, piece by piece.
//!
//! A resource is observed, compared and, where it differs, changed by the helper. The comparison holds nothing
//! volatile: applying a resource to its own result changes nothing.

use std::net::SocketAddr;
use std::path::PathBuf;

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::database::external::ExternalServer;
use crate::firewall::Opening;
use crate::kubernetes::Work;
use crate::storage::Growth;
use crate::upload::{Entry, Upload};

/// One piece of a host's desired state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Resource {
    /// A distribution package, any version; or the same programs out of an image of Quorate's own, by its digest.
    Package {
        name: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        image: Option<String>,
        /// The newest version that the host's package source offers.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        newest: bool,
        /// Units that must change over to its programs.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        touches: Vec<Touch>,
    },
    /// An upstream release of a program that Kubernetes nodes need.
    Release(crate::upstream::Install),
    /// A container's image in its runtime's store, by its digest: loaded from an archive on the host, or pulled.
    ContainerImage {
        reference: String,
        archive: Option<PathBuf>,
        /// Docker's store, not podman's.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        docker: bool,
    },
    /// A system account without login.
    User {
        name: String,
    },
    /// The same with fixed numbers. The units in `touches` are stopped before an existing account is renumbered.
    ServiceUser {
        name: String,
        id: crate::service::AccountId,
        touches: Vec<Touch>,
    },
    Directory {
        path: PathBuf,
        owner: String,
        group: String,
        mode: u32,
    },
    /// A whole file. `touches` names the units that must take up a change.
    File {
        path: PathBuf,
        content: String,
        owner: String,
        group: String,
        mode: u32,
        touches: Vec<Touch>,
        /// Beginnings of lines that count at a unit's next start alone: where only they change, nothing that runs is
        /// disturbed.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        later: Vec<String>,
    },
    /// The operator's own settings of the local database server: a file for everybody to read, written once the server has
    /// said that it understands them.
    ServerSettings {
        path: PathBuf,
        content: String,
        touches: Vec<Touch>,
    },
    /// A file that holds a secret, which programs on the host read.
    SecretFile {
        path: PathBuf,
        owner: String,
        group: String,
        mode: u32,
        /// The name among the cluster's secrets.
        secret: String,
        /// The whole file, with [`SECRET`] in the secret's place; `None`: it is the secret and nothing else.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        around: Option<String>,
        /// Where there are any, they are the whole file, and `secret` only says what it is.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pieces: Vec<crate::service::Piece>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        touches: Vec<Touch>,
        /// Filled in on the way to a host; never part of a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<Secret>,
    },
    /// A file or directory from the operator's machine.
    Upload(Upload),
    /// What a host that makes backups must know and nobody else may read, as JSON
    /// ([`crate::backup::Credentials`]); root only.
    BackupCredentials {
        path: PathBuf,
        /// Filled in on the way to a host; never part of a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        credentials: Option<crate::backup::Credentials>,
    },
    /// A marked block inside a file that others write too, such as `/etc/hosts`.
    Block {
        path: PathBuf,
        marker: String,
        content: String,
    },
    /// A kernel setting's live value; the file that keeps it over a reboot is a [`Resource::File`].
    Sysctl {
        key: String,
        value: String,
    },
    /// A private key and a certificate chain, issued by the cluster's intermediate authority.
    /// Renewed when it is missing, damaged, names other subjects, or has less than a third of its life left.
    Certificate(Certificate),
    /// Rules that let these in, among those of the host's own firewall and in its own way; nothing where it refuses none.
    Openings {
        openings: Vec<Opening>,
    },
    /// Persistent SELinux labels for the files that systemd must execute or read.
    SelinuxLabels,
    /// The program itself, for units to run: [`crate::PROGRAM`], a copy of the running helper.
    Program {
        touches: Vec<Touch>,
    },
    /// Whether a unit is enabled and runs.
    Unit {
        name: String,
        enabled: bool,
        active: bool,
    },
    /// A unit that the agent starts and stops, each time in a role: never at boot, never by systemd itself. What must be is
    /// that it does not start at boot, that it runs, and that it runs with what its files say; a restart is asked of the
    /// agent, after the lead was handed over where it is here.
    Piloted {
        unit: String,
        /// The address, with its prefix length, that the agent puts on an interface; taken back with the unit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        address: Option<String>,
    },
    /// A file under `/run` that tells the next start of a unit something once. Always written, never drift.
    Flag {
        path: PathBuf,
        content: String,
    },
    /// Ends a unit at once, without its consent. Only for servers that wait for peers and hold no data open: such a
    /// MariaDB ignores every polite request.
    Kill {
        unit: String,
    },
    /// Makes a unit owe a restart or reload although none of its files has changed. A later [`Resource::Unit`] in the
    /// same step performs it.
    Touch(Touch),
    /// Seeds a pristine MariaDB as a member of a new Galera cluster: it knows the cluster's identity and all its
    /// members before it first starts, and works only once all of them are connected.
    GaleraSeed {
        /// This host.
        member: String,
        /// Every member, this host included.
        members: Vec<String>,
        /// Filled in by the operator's program, once per run, the same for all members; never part of a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        seed: Option<GaleraSeed>,
    },
    /// Lets a stopped member of a Galera cluster lead its recovery. Galera remembers who left last and refuses any
    /// other, also where all have the same position or where nobody left in order; the plan has compared positions.
    GaleraLead {
        /// This host.
        member: String,
        /// Others may have writes that it lacks: it begins another history, so that they copy everything.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        anew: bool,
    },
    /// Waits until this account can log in through the database endpoint.
    SqlLogin {
        host: String,
        port: u16,
        user: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        password: Option<Secret>,
    },
    /// Who belongs to an etcd cluster that runs, changed by asking these members.
    EtcdMember {
        member: String,
        through: Vec<SocketAddr>,
        change: EtcdChange,
        /// Of Kubernetes' etcd, not of the cluster's own.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        of_kubernetes: bool,
    },
    Kubernetes(Work),
    /// The platform's Helm release.
    Platform(crate::platform::Update),
    /// An empty directory that nobody can write into while nothing is mounted there.
    MountPoint {
        path: PathBuf,
    },
    /// Makes an empty directory a brick of GlusterFS.
    NewBrick(crate::storage::NewBrick),
    Growth(Growth),
    /// A database (schema) with its character set.
    SqlSchema {
        name: String,
        charset: String,
        /// `None`: the server's own choice.
        collation: Option<String>,
        /// Whether a schema that is there must have them as well. Otherwise they are for making it, and what an
        /// application has made of it since is left, and told.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        held: bool,
    },
    /// The same on a server that somebody else keeps: made where it is missing, never changed.
    ExternalSchema {
        server: ExternalServer,
        name: String,
        charset: String,
        collation: Option<String>,
    },
    /// A database account and exactly these privileges.
    SqlAccount {
        user: String,
        host: String,
        auth: SqlAuth,
        grants: Vec<Grant>,
        /// The schemas of the cluster file: privileges on those of others are left alone. `None`: on nothing else.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        within: Option<Vec<String>>,
    },
    /// The table in which Galera's members agree on one writer, with its only row.
    SqlWriterTable,
    /// What only an engine's own program can tell and change, such as a policy inside it. Argument lists, never a shell.
    Command {
        /// Unique on its host, such as `cache/limit`.
        name: String,
        /// Prints what it is now.
        shows: Vec<String>,
        /// What is printed when all is as it must be, without the space around it.
        wanted: String,
        /// Makes it so.
        sets: Vec<String>,
        /// Takes it back; empty where it goes with the engine.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        unsets: Vec<String>,
        /// The name among the cluster's secrets of what `sets` reads from its standard input.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        secret: Option<String>,
        /// Filled in on the way to a host; never part of a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<Secret>,
    },
    /// What Quorate once made on the host and no file asks for any more, by its key in the manifest: made again what it
    /// was before.
    TakeBack {
        key: String,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Certificate {
    /// Directory and stem: `<dir>/<name>.crt`, `<dir>/<name>.key`, and the root as `<dir>/ca.crt`.
    pub dir: PathBuf,
    pub name: String,
    pub owner: String,
    pub common_name: String,
    /// DNS names and IP addresses.
    pub subjects: Vec<String>,
    pub touches: Vec<Touch>,
    /// Filled in by the operator's program when the plan is carried out; never part of a plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub issued: Option<Issued>,
    /// The root that the chain must end in, PEM.
    #[serde(default)]
    pub root: String,
    /// Whether the chain is handed out with its root. MariaDB's own clients, from 11.4 on, then take it on the host itself
    /// without being told of the authority.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub with_root: bool,
    /// Its program reads the certificate for each connection, and the root only when it starts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub read_each_time: bool,
    /// For a server that anybody may speak to: etcd and the database let nobody in by it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub serves_only: bool,
    /// Its root file is for the clients of such servers too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub trusts_servers: bool,
    /// What a root that is trusted no more needs instead, where that is more than a new certificate does.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub distrust: Vec<Touch>,
    /// One of [Kubernetes' authorities](crate::kubernetes::AUTHORITIES), where that issues it and is its root.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authority: Option<String>,
}

impl Certificate {
    /// The paths of the chain, the key and the root.
    pub fn paths(&self) -> [PathBuf; 3] {
        [format!("{}.crt", self.name), format!("{}.key", self.name), "ca.crt".to_owned()]
            .map(|name| self.dir.join(name))
    }
}

/// What a comparison calls a root that was trusted and is no more.
pub const FORMER_ROOT: &str = "former root";

/// Fresh identities of a Galera cluster and its members, as UUIDs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GaleraSeed {
    pub cluster: String,
    pub members: std::collections::BTreeMap<String, String>,
}

/// What becomes of a member of etcd.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum EtcdChange {
    /// This host's member comes, without a vote; a file tells the next start of its unit whom it joins. What it was before
    /// it lost its data goes.
    Join { peer_url: String, flag: PathBuf },
    /// It votes, once it has everything that the others have.
    Vote,
    /// What stands in etcd under this prefix goes.
    Forget { prefix: String },
    /// From its next start on it serves other hosts again.
    Open,
    /// The member may start although an integrity check has rejected its data.
    AcceptDamaged,
    /// Clears the CORRUPT alarm, which etcd stores with the data, on a member that is now the only one.
    Disarm,
    /// A directory is made beside its data, with what this snapshot has and with it as the only member.
    Restore { snapshot: PathBuf, peer_url: String },
    /// What it has is set aside: it comes again, or goes on with what was restored.
    SetAside { restored: bool },
    /// It goes, by its name or, where it has never started and has none, by its address.
    Leave { peer_url: String },
    /// This host closes the connections from a lost member's address to its own peer port.
    Disconnect { address: std::net::IpAddr, peer_port: u16 },
    /// This host's stopped member starts with a proxy that leads from each former peer address in `moved` to the new one,
    /// and to the other `peers`. The proxy ends with the helper. `flag` is the environment file of one start.
    StartRedirected { moved: Vec<(SocketAddr, SocketAddr)>, peers: Vec<SocketAddr>, flag: PathBuf },
    /// Members with a former peer address get the new one.
    UpdatePeers { moved: Vec<(SocketAddr, SocketAddr)> },
    /// Replaces a host's former name by `member` in the keys that consist of one of the `prefixes` and the name, and in
    /// JSON values. `fields` lists those by key and JSON pointer.
    RenameHost { former: String, prefixes: Vec<String>, fields: Vec<(String, String)> },
}

/// A certificate on its way to a host.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Issued {
    /// Leaf first, then the intermediate, PEM.
    pub chain: String,
    pub key: Secret,
}

/// A unit that uses a file, and what it needs to take up a change.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Touch {
    pub unit: String,
    pub effect: UnitEffect,
}

/// What brings a change into a running unit, weakest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum UnitEffect {
    Reload,
    Restart,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SqlAuth {
    /// The operating system's account of the same name, over the local socket.
    Socket,
    /// A certificate of the cluster's authority, over TCP.
    Certificate,
    /// The same, with exactly this subject.
    Subject(String),
    /// The password of that name among the cluster's secrets; the value is filled in on the way to a host and is
    /// never part of a plan.
    Password {
        name: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<Secret>,
    },
}

/// Privileges on one schema's tables, or on the server (`on` = `*.*`).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grant {
    /// SQL privilege list, such as `SELECT, INSERT`.
    pub privileges: String,
    /// `schema.*` or `schema.table` or `*.*`.
    pub on: String,
}

impl Grant {
    /// Privileges for an account that makes schemas and accounts itself. With them, the schema of `on` is a pattern.
    pub const HANDS_ON: &str = "ALL PRIVILEGES, GRANT OPTION";
}

/// Stands where a secret comes in [`Resource::SecretFile`].
pub const SECRET: &str = "@SECRET@";

impl Resource {
    /// A package of the distribution.
    pub fn package(name: &str) -> Self {
        Self::Package { name: name.to_owned(), image: None, newest: false, touches: vec![] }
    }

    /// What identifies the resource on its host, such as `file:/etc/hosts`.
    pub fn key(&self) -> String {
        match self {
            Self::Package { name, .. } => format!("package:{name}"),
            Self::Release(install) => format!("{}:{}", crate::upstream::KIND, install.project.name()),
            Self::ContainerImage { reference, docker: true, .. } => format!("containerImage:docker:{reference}"),
            Self::ContainerImage { reference, .. } => format!("containerImage:{reference}"),
            Self::User { name } | Self::ServiceUser { name, .. } => format!("user:{name}"),
            Self::Directory { path, .. } => format!("directory:{}", path.display()),
            Self::File { path, .. } | Self::ServerSettings { path, .. } => format!("file:{}", path.display()),
            Self::BackupCredentials { path, .. } => format!("file:{}", path.display()),
            Self::Upload(Upload { path, entry: Entry::Directory, .. }) => format!("directory:{}", path.display()),
            Self::Upload(Upload { path, .. }) => format!("file:{}", path.display()),
            Self::Block { path, marker, .. } => format!("block:{}:{marker}", path.display()),
            Self::Sysctl { key, .. } => format!("sysctl:{key}"),
            Self::Certificate(c) => format!("certificate:{}", c.dir.join(&c.name).display()),
            Self::Openings { .. } => "openings:firewall".to_owned(),
            Self::SelinuxLabels => "selinux:labels".to_owned(),
            Self::Program { .. } => format!("program:{}", crate::PROGRAM),
            Self::Unit { name, .. } | Self::Piloted { unit: name, .. } => format!("unit:{name}"),
            Self::Flag { path, .. } => format!("flag:{}", path.display()),
            Self::Kill { unit } => format!("kill:{unit}"),
            Self::Touch(touch) => format!("touch:{}", touch.unit),
            Self::GaleraSeed { member, .. } => format!("galeraSeed:{member}"),
            Self::MountPoint { path } => format!("mountPoint:{}", path.display()),
            Self::NewBrick(brick) => format!("newBrick:{}", brick.directory.display()),
            Self::Growth(growth) => growth.key(),
            Self::SqlLogin { user, .. } => format!("sqlLogin:{user}"),
            Self::GaleraLead { member, .. } => format!("galeraLead:{member}"),
            Self::EtcdMember { member, change, .. } => match change {
                EtcdChange::Join { .. } => format!("etcdJoin:{member}"),
                EtcdChange::Vote => format!("etcdVote:{member}"),
                EtcdChange::Forget { prefix } => format!("etcdForget:{prefix}"),
                EtcdChange::AcceptDamaged => format!("etcdAcceptDamaged:{member}"),
                EtcdChange::Disarm => format!("etcdDisarm:{member}"),
                EtcdChange::Open => format!("etcdOpen:{member}"),
                EtcdChange::Restore { .. } => format!("etcdRestore:{member}"),
                EtcdChange::SetAside { .. } => format!("etcdSetAside:{member}"),
                EtcdChange::Leave { .. } => format!("etcdLeave:{member}"),
                EtcdChange::Disconnect { .. } => format!("etcdDisconnect:{member}"),
                EtcdChange::StartRedirected { .. } => format!("etcdRedirectedStart:{member}"),
                EtcdChange::UpdatePeers { .. } => format!("etcdPeerUrls:{member}"),
                EtcdChange::RenameHost { .. } => format!("etcdHostKeys:{member}"),
            },
            Self::Kubernetes(work) => work.key(),
            Self::Platform(update) => format!("platform:{}", update.platform),
            Self::SecretFile { path, .. } => format!("file:{}", path.display()),
            Self::SqlSchema { name, .. } => format!("schema:{name}"),
            Self::ExternalSchema { server, name, .. } => format!("schema:{name}@{}", server.place()),
            Self::SqlAccount { user, host, .. } => format!("account:{user}@{host}"),
            Self::SqlWriterTable => "table:quorate.writer".to_owned(),
            Self::Command { name, .. } => format!("command:{name}"),
            Self::TakeBack { key } => format!("takeBack:{key}"),
        }
    }

    /// The configuration and certificate files that it replaces.
    pub fn files(&self) -> Vec<PathBuf> {
        match self {
            Self::File { path, .. } | Self::ServerSettings { path, .. } | Self::SecretFile { path, .. } => {
                vec![path.clone()]
            }
            Self::Upload(upload) if upload.entry != Entry::Directory => vec![upload.path.clone()],
            Self::Certificate(certificate) => certificate.paths().into(),
            _ => vec![],
        }
    }

    /// Whether it asks for a file to be absent.
    pub fn removes_file(&self) -> bool {
        matches!(self, Self::Upload(Upload { entry: Entry::Removed, .. }))
    }

    /// The unit that it keeps running.
    pub fn running_unit(&self) -> Option<&str> {
        match self {
            Self::Unit { name, active: true, .. } | Self::Piloted { unit: name, .. } => Some(name),
            _ => None,
        }
    }

    /// Units that must take up a change of this resource.
    pub fn touches(&self) -> &[Touch] {
        match self {
            Self::File { touches, .. }
            | Self::ServerSettings { touches, .. }
            | Self::SecretFile { touches, .. }
            | Self::Upload(Upload { touches, .. })
            | Self::Package { touches, .. }
            | Self::ServiceUser { touches, .. }
            | Self::Program { touches } => touches,
            Self::Certificate(c) => &c.touches,
            Self::Touch(touch) => std::slice::from_ref(touch),
            _ => &[],
        }
    }

    /// Those of them that must, when this is what changes.
    pub fn touched_by(&self, changes: &[Change]) -> &[Touch] {
        let of_leaf = |change: &Change| change.aspect == "certificate";
        let former_root = |change: &Change| change.aspect == FORMER_ROOT;
        let later = match self {
            Self::File { later, .. } => later,
            Self::Certificate(Certificate { distrust, .. })
                if !distrust.is_empty() && changes.iter().any(former_root) =>
            {
                return distrust;
            }
            Self::Certificate(Certificate { read_each_time: true, .. })
                if !changes.is_empty() && changes.iter().all(of_leaf) =>
            {
                return &[];
            }
            _ => return self.touches(),
        };
        let at_once = |text: &str| {
            let counts = |line: &&str| !later.iter().any(|beginning| line.starts_with(beginning.as_str()));
            text.lines().filter(counts).map(str::to_owned).collect::<Vec<_>>()
        };
        let idle = |change: &Change| change.aspect == "content" && at_once(&change.before) == at_once(&change.after);
        if !changes.is_empty() && !later.is_empty() && changes.iter().all(idle) { &[] } else { self.touches() }
    }

    /// Whether it changes who belongs to a group.
    pub fn changes_members(&self) -> bool {
        matches!(self, Self::EtcdMember { .. })
    }

    /// Whether a host tells only after it is written what must take it up.
    pub fn is_taken_up_later(&self) -> bool {
        matches!(self, Self::SecretFile { path, .. } if path.starts_with(crate::kubernetes::PKI))
    }

    /// Whether it acts once and leaves no state to compare: such resources stand in steps, never in what a host must
    /// look like.
    pub fn is_act(&self) -> bool {
        matches!(
            self,
            Self::Flag { .. }
                | Self::Kill { .. }
                | Self::Touch(_)
                | Self::GaleraSeed { .. }
                | Self::GaleraLead { .. }
                | Self::SqlLogin { .. }
                | Self::NewBrick(_)
                | Self::Growth(_)
                | Self::EtcdMember { .. }
                | Self::Kubernetes(_)
                | Self::TakeBack { .. }
        )
    }

    /// Whether an act takes away for a while what serves.
    pub fn disturbs(&self) -> bool {
        matches!(
            self,
            Self::Kubernetes(
                Work::Master { restarts: true, .. } | Work::Kubelet { .. } | Work::Enrol { rolling: true, .. }
            )
        )
    }

    /// Whether a step with this act ends when the act does: what its component awaits comes with other steps.
    pub fn ends_step(&self) -> bool {
        matches!(self, Self::Kubernetes(Work::Join { .. } | Work::Joined))
    }

    /// Whether an act goes through an endpoint of the cluster, whose virtual IP must be there by then.
    pub fn uses_endpoint(&self) -> bool {
        matches!(self, Self::Kubernetes(Work::Register { .. }))
    }

    /// Whether an act is safe only in a run with all others of its kind.
    pub fn is_joint(&self) -> bool {
        matches!(self, Self::Growth(_))
    }

    /// Whether an act takes away what serves until the next pass of the run.
    pub fn suspends(&self) -> bool {
        matches!(self, Self::Growth(Growth::Hold))
    }

    /// Whether an act downloads, waits for pods, or goes through all of a brick.
    pub fn takes_long(&self) -> bool {
        matches!(self, Self::Kubernetes(_) | Self::Growth(Growth::Mark { .. }))
    }

    /// For a resource that depends on the whole cluster, and so follows all other steps: the time limit of its step.
    pub fn final_step_limit_s(&self) -> Option<u64> {
        if let Self::Platform(update) = self { Some(update.limit_s()) } else { None }
    }

    /// Fills in identities that are made up for one run, by `identity`: the same for a name on every host.
    pub fn identify(&mut self, mut identity: impl FnMut(&str) -> String) {
        if let Self::GaleraSeed { members, seed, .. } = self {
            let members = members.iter().map(|m| (m.clone(), identity(m))).collect();
            *seed = Some(GaleraSeed { cluster: identity(""), members });
        }
    }

    /// Whether a change of it is made together with the restart that it needs, on one host after another.
    pub fn rolls(&self, difference: &Difference) -> bool {
        matches!(self, Self::Package { newest: true, .. }) && matches!(difference, Difference::Differs(_))
    }

    /// Whether it is about a unit running: such resources come last on their host.
    pub fn is_unit(&self) -> bool {
        matches!(self, Self::Unit { .. } | Self::Piloted { .. })
    }
}

/// How a host's piece compares with what it must be.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Comparison {
    /// [`Resource::key`].
    pub key: String,
    pub difference: Difference,
    /// Whether Quorate left it as it is wanted now, and somebody else has changed it since.
    pub drift: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Difference {
    None,
    Missing,
    Differs(Vec<Change>),
    /// It differs in what is somebody else's to change: told, and left.
    Left(Vec<Change>),
    /// It could not be looked at; the text is the operating system's.
    Unknown(String),
}

impl Difference {
    /// Whether applying would change something.
    pub fn is_change(&self) -> bool {
        !matches!(self, Self::None | Self::Left(_))
    }
}

/// One aspect that differs. Contents of secret files are never carried.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Change {
    /// Such as `content`, `mode`, `enabled`, `restartOwed`.
    pub aspect: String,
    pub before: String,
    pub after: String,
}

impl Change {
    /// The aspect of a block whose last line is missing. Only the operator knows where it belongs.
    pub const BLOCK_END: &str = "end";
}
