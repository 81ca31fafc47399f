//! The resources that make up a host's desired state.
//!
//! A resource is observed, compared and, where it differs, changed by the helper. Applying a resource is idempotent,
//! because the comparison ignores volatile state.

use std::net::SocketAddr;
use std::path::PathBuf;

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::database::account::{Grant, SqlAuth};
use crate::database::external::ExternalServer;
use crate::firewall::FirewallRule;
use crate::kubernetes::NodeOperation;
use crate::storage::VolumeExpansion;
use crate::trigger::UnitTrigger;
use crate::upload::{Entry, Upload};

/// One piece of a host's desired state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Resource {
    /// A distribution package in any version, or the same programs from the engine image with the digest `image`.
    Package {
        name: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        image: Option<String>,
        /// The newest version that the host's package source offers.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        newest: bool,
        /// Units that must switch to the package's new programs.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        touches: Vec<UnitTrigger>,
    },
    /// An upstream release of a program that Kubernetes nodes need.
    Release(crate::upstream::Install),
    /// A container image in its runtime's store, by digest. It is loaded from an archive on the host, or pulled.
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
    /// A system account with a fixed UID and GID. The units in `touches` are stopped before an existing account is
    /// renumbered.
    ServiceUser {
        name: String,
        id: crate::service::AccountId,
        touches: Vec<UnitTrigger>,
    },
    Directory {
        path: PathBuf,
        owner: String,
        group: String,
        mode: u32,
    },
    /// A whole file. `touches` lists the units to reload or restart when it changes.
    File {
        path: PathBuf,
        content: String,
        owner: String,
        group: String,
        mode: u32,
        touches: Vec<UnitTrigger>,
        /// Prefixes of lines that matter only at a unit's next start. A change to only these lines causes no reload or
        /// restart.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        later: Vec<String>,
    },
    /// The operator's own settings for the local database server. The file is world-readable, and is written only after
    /// the server has validated them.
    ServerSettings {
        path: PathBuf,
        content: String,
        touches: Vec<UnitTrigger>,
    },
    /// A file that holds a secret, which programs on the host read.
    SecretFile {
        path: PathBuf,
        owner: String,
        group: String,
        mode: u32,
        /// The name among the cluster's secrets.
        secret: String,
        /// A template of the file, with [`SECRET_PLACEHOLDER`] as the placeholder. `None` if the file contains only the
        /// secret.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        around: Option<String>,
        /// If not empty, these make up the whole file, and `secret` is only a label.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        pieces: Vec<crate::service::SecretPiece>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        touches: Vec<UnitTrigger>,
        /// Set only when sent to a host, never in a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<Secret>,
    },
    /// A file or directory from the operator's machine.
    Upload(Upload),
    /// The secrets of a backup host, as JSON ([`crate::backup::Credentials`]). Readable only by root.
    BackupCredentials {
        path: PathBuf,
        /// Set only when sent to a host, never in a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        credentials: Option<crate::backup::Credentials>,
    },
    /// A marked block inside a file that others write too, such as `/etc/hosts`.
    Block {
        path: PathBuf,
        marker: String,
        content: String,
    },
    /// The live value of a kernel setting. A separate [`Resource::File`] persists it across reboots.
    Sysctl {
        key: String,
        value: String,
    },
    /// A private key and a certificate chain, issued by the cluster's intermediate CA. Renewed if it is missing or
    /// damaged, has different subjects, or has less than a third of its lifetime left.
    Certificate(Certificate),
    /// Rules that allow this traffic, added to the host's own firewall in its native form. None are added if the
    /// firewall blocks none of it.
    Openings {
        openings: Vec<FirewallRule>,
    },
    /// Persistent SELinux labels for the files that systemd must execute or read.
    SelinuxLabels,
    /// The Quorate binary that units run: [`crate::PROGRAM`], a copy of the running helper.
    Program {
        touches: Vec<UnitTrigger>,
    },
    /// Whether a unit is enabled and runs.
    Unit {
        name: String,
        enabled: bool,
        active: bool,
    },
    /// A unit that only the agent starts and stops, each time with a role. Its desired state: not started at boot,
    /// running, and using its current files. Restarts are requested from the agent, after a switchover if this host is
    /// the primary.
    Piloted {
        unit: String,
        /// The address, with its prefix length, that the agent adds to an interface. It is removed with the unit.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        address: Option<String>,
    },
    /// A file under `/run` with a one-time instruction for a unit's next start. Always written, and never drift.
    Flag {
        path: PathBuf,
        content: String,
    },
    /// Kills a unit immediately. Only for servers that are waiting for peers and have no data open: MariaDB ignores
    /// graceful shutdown requests in that state.
    Kill {
        unit: String,
    },
    /// Records a pending restart or reload of a unit although none of its files has changed. A later [`Resource::Unit`]
    /// in the same step performs it.
    Touch(UnitTrigger),
    /// Seeds a pristine MariaDB as a member of a new Galera cluster: it knows the cluster's identity and all its
    /// members before it first starts, and works only once all of them are connected.
    GaleraSeed {
        /// This host.
        member: String,
        /// Every member, this host included.
        members: Vec<String>,
        /// Filled in by the CLI once per run, and the same for all members; never part of a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        seed: Option<GaleraSeed>,
    },
    /// Allows a stopped Galera member to bootstrap the cluster in a recovery. Galera allows only the member that left
    /// last, even if all have the same position or none shut down cleanly. The plan has already compared the positions.
    GaleraLead {
        /// This host.
        member: String,
        /// Other members may have writes that this one lacks. It starts a new history, so that they need an SST.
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
    /// A membership change in a running etcd cluster, requested through the members in `through`.
    EtcdMember {
        member: String,
        through: Vec<SocketAddr>,
        change: EtcdChange,
        /// For Kubernetes' etcd instead of the cluster's own.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        of_kubernetes: bool,
    },
    Kubernetes(NodeOperation),
    /// The platform's Helm release.
    Platform(crate::platform::Update),
    /// An empty directory that is not writable while nothing is mounted on it.
    MountPoint {
        path: PathBuf,
    },
    /// Initialises an empty directory as a GlusterFS brick.
    NewBrick(crate::storage::NewBrick),
    /// A step in adding replica sets to the GlusterFS volume.
    Growth(VolumeExpansion),
    /// A database (schema) with its character set.
    SqlSchema {
        name: String,
        charset: String,
        /// `None`: the server's own choice.
        collation: Option<String>,
        /// Whether the character set and collation are enforced on an existing schema. Otherwise they apply only at
        /// creation, and an application's later changes are reported but not reverted.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        held: bool,
    },
    /// A schema on an external server. It is created if missing, and never changed.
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
        /// The schemas in the cluster file. Privileges on other schemas are left untouched. With `None`, the account
        /// keeps no other privileges.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        within: Option<Vec<String>>,
    },
    /// The table in which Galera's members agree on one writer, with its only row.
    SqlWriterTable,
    /// State that only an engine's own tool can read and change, such as an internal policy. Commands are argument
    /// lists, and never run in a shell.
    Command {
        /// Unique on its host, such as `cache/limit`.
        name: String,
        /// The command that prints the current state.
        shows: Vec<String>,
        /// Its output in the desired state, without surrounding whitespace.
        wanted: String,
        /// The command that sets the desired state.
        sets: Vec<String>,
        /// The command that reverts it. Empty if the state is removed with the engine.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        unsets: Vec<String>,
        /// The name of the cluster secret that `sets` reads from its standard input.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        secret: Option<String>,
        /// Set only when sent to a host, never in a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        value: Option<Secret>,
    },
    /// Reverts a resource that Quorate created and that is no longer desired. `key` identifies it in the manifest.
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
    pub touches: Vec<UnitTrigger>,
    /// Filled in by the CLI when the plan is executed; never part of a plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub issued: Option<IssuedCertificate>,
    /// The root that the chain must end in, PEM.
    #[serde(default)]
    pub root: String,
    /// Whether the served chain includes its root. MariaDB's own clients, from 11.4 on, then accept the chain on the
    /// local host without a configured CA.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub with_root: bool,
    /// The program reloads the certificate for each connection, but reads the root only at startup.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub read_each_time: bool,
    /// For a client-facing server. etcd and the database do not accept it as a client certificate.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub serves_only: bool,
    /// Its root file also contains the CAs that verify `serves_only` certificates.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub trusts_servers: bool,
    /// Used instead of `touches` when a root CA is removed, if that needs other reloads or restarts than a renewal.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub distrust: Vec<UnitTrigger>,
    /// The [Kubernetes CA](crate::kubernetes::CA_STEMS) that is both issuer and root, if any.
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

/// The [`Change::aspect`] of a root CA that is no longer trusted.
pub const FORMER_ROOT: &str = "former root";

/// Fresh identities of a Galera cluster and its members, as UUIDs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GaleraSeed {
    pub cluster: String,
    pub members: std::collections::BTreeMap<String, String>,
}

/// An operation on an etcd member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum EtcdChange {
    /// Adds this host's member as a learner. The file `flag` tells the unit's next start which cluster to join. If the
    /// member has lost its data, its old entry is removed.
    Join { peer_url: String, flag: PathBuf },
    /// Promotes the learner once it has caught up.
    Vote,
    /// Deletes all keys with this prefix.
    Forget { prefix: String },
    /// Lets the member serve other hosts again from its next start.
    Open,
    /// The member may start although an integrity check has rejected its data.
    AcceptDamaged,
    /// Clears the CORRUPT alarm, which etcd stores with the data, on a member that is now the only one.
    Disarm,
    /// Restores this snapshot as a single-member cluster, into a new directory next to the member's data.
    Restore { snapshot: PathBuf, peer_url: String },
    /// Moves the member's data aside. It then joins again or, with `restored`, continues with the restored data.
    SetAside { restored: bool },
    /// Removes the member by name or, if it has never started and has no name, by peer URL.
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

/// A newly issued certificate and its key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IssuedCertificate {
    /// Leaf first, then the intermediate, PEM.
    pub chain: String,
    pub key: Secret,
}

/// The placeholder for the secret in [`Resource::SecretFile`].
pub const SECRET_PLACEHOLDER: &str = "@SECRET@";

impl Resource {
    /// A package of the distribution.
    pub fn package(name: &str) -> Self {
        Self::Package { name: name.to_owned(), image: None, newest: false, touches: vec![] }
    }

    /// The resource's identifier on its host, such as `file:/etc/hosts`.
    pub fn key(&self) -> String {
        match self {
            Self::Package { name, .. } => format!("package:{name}"),
            Self::Release(install) => format!("{}:{}", crate::upstream::RESOURCE_KIND, install.project.name()),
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
            Self::ExternalSchema { server, name, .. } => format!("schema:{name}@{}", server.host_port()),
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

    /// The units to reload or restart when this resource changes.
    pub fn triggers(&self) -> &[UnitTrigger] {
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

    /// The reloads and restarts that these specific changes require.
    pub fn triggered_by(&self, changes: &[Change]) -> &[UnitTrigger] {
        let is_leaf_change = |change: &Change| change.aspect == "certificate";
        let removes_root = |change: &Change| change.aspect == FORMER_ROOT;
        let later = match self {
            Self::File { later, .. } => later,
            Self::Certificate(Certificate { distrust, .. })
                if !distrust.is_empty() && changes.iter().any(removes_root) =>
            {
                return distrust;
            }
            Self::Certificate(Certificate { read_each_time: true, .. })
                if !changes.is_empty() && changes.iter().all(is_leaf_change) =>
            {
                return &[];
            }
            _ => return self.triggers(),
        };
        let live_lines = |text: &str| {
            let is_live = |line: &&str| !later.iter().any(|prefix| line.starts_with(prefix.as_str()));
            text.lines().filter(is_live).map(str::to_owned).collect::<Vec<_>>()
        };
        let is_deferred =
            |change: &Change| change.aspect == "content" && live_lines(&change.before) == live_lines(&change.after);
        if !changes.is_empty() && !later.is_empty() && changes.iter().all(is_deferred) { &[] } else { self.triggers() }
    }

    /// Whether it is an operation on an etcd member.
    pub fn is_member_operation(&self) -> bool {
        matches!(self, Self::EtcdMember { .. })
    }

    /// Whether the restarts that it requires are known only after it is written, in the run's next pass.
    pub fn restarts_in_next_pass(&self) -> bool {
        matches!(self, Self::SecretFile { path, .. } if path.starts_with(crate::kubernetes::PKI))
    }

    /// Whether it is a one-time action that leaves no state to compare. Actions occur in steps, never in a host's
    /// desired state.
    pub fn is_action(&self) -> bool {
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

    /// Whether the action temporarily interrupts a running service.
    pub fn is_disruptive(&self) -> bool {
        matches!(
            self,
            Self::Kubernetes(
                NodeOperation::Master { restarts: true, .. }
                    | NodeOperation::Kubelet { .. }
                    | NodeOperation::Enrol { rolling: true, .. }
            )
        )
    }

    /// Whether the step ends with this action, without waiting for its component's probes, which depend on other steps.
    pub fn ends_step(&self) -> bool {
        matches!(self, Self::Kubernetes(NodeOperation::Join { .. } | NodeOperation::Joined))
    }

    /// Whether the action uses a cluster endpoint, whose virtual IP must be assigned by then.
    pub fn uses_endpoint(&self) -> bool {
        matches!(self, Self::Kubernetes(NodeOperation::Register { .. }))
    }

    /// Whether the action is safe only in a run that includes all other actions of its kind.
    pub fn requires_all_hosts(&self) -> bool {
        matches!(self, Self::Growth(_))
    }

    /// Whether the action stops a service until the run's next pass.
    pub fn suspends(&self) -> bool {
        matches!(self, Self::Growth(VolumeExpansion::Hold))
    }

    /// Whether the action downloads, waits for pods, or walks a whole brick.
    pub fn is_long_running(&self) -> bool {
        matches!(self, Self::Kubernetes(_) | Self::Growth(VolumeExpansion::Mark { .. }))
    }

    /// For a resource that depends on the whole cluster, and so follows all other steps: the time limit of its step.
    pub fn final_step_limit_s(&self) -> Option<u64> {
        if let Self::Platform(update) = self { Some(update.limit_s()) } else { None }
    }

    /// Fills in the UUIDs that are generated for one run. `identity` must map a name to the same UUID for every host.
    pub fn assign_uuids(&mut self, mut identity: impl FnMut(&str) -> String) {
        if let Self::GaleraSeed { members, seed, .. } = self {
            let members = members.iter().map(|m| (m.clone(), identity(m))).collect();
            *seed = Some(GaleraSeed { cluster: identity(""), members });
        }
    }

    /// Whether the change is applied together with its restart, one host at a time.
    pub fn is_rolling(&self, difference: &Difference) -> bool {
        matches!(self, Self::Package { newest: true, .. }) && matches!(difference, Difference::Differs(_))
    }

    /// Whether it controls the run state of a unit. Such resources are applied last on their host.
    pub fn is_unit(&self) -> bool {
        matches!(self, Self::Unit { .. } | Self::Piloted { .. })
    }
}

/// The difference between a resource's actual and desired state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Comparison {
    /// See [`Resource::key`].
    pub key: String,
    pub difference: Difference,
    /// Whether Quorate had already applied this desired state, and it has since been changed outside Quorate.
    pub drift: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Difference {
    None,
    Missing,
    Differs(Vec<Change>),
    /// It differs in a way that Quorate does not manage. The difference is reported, but not changed.
    Left(Vec<Change>),
    /// It could not be inspected. The text is the operating system's error.
    Unknown(String),
}

impl Difference {
    /// Whether applying would change something.
    pub fn is_change(&self) -> bool {
        !matches!(self, Self::None | Self::Left(_))
    }
}

/// One aspect that differs. It never includes the contents of secret files.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Change {
    /// Such as `content`, `mode`, `enabled`, `restartOwed`.
    pub aspect: String,
    pub before: String,
    pub after: String,
}

impl Change {
    /// The aspect of a [`Resource::Block`] whose end marker is missing. Only the operator knows where the block ends.
    pub const BLOCK_END: &str = "end";
}
