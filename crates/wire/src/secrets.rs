//! Detects secrets that have been filled in. Plans, logs and journals must contain none.
//!
//! Every variant and field is named here, so that the compiler forces a decision on whether a new one can carry a
//! secret.

use crate::database::account::SqlAuth;
use crate::database::external::ExternalServer;
use crate::kubernetes::NodeOperation;
use crate::platform::Update;
use crate::probe::{Probe, ProbeKind};
use crate::resource::{Certificate, Resource};
use crate::storage::{NewBrick, VolumeExpansion};
use crate::upload::Upload;

impl Resource {
    /// Whether its secret is filled in, as it is when sent to a host.
    pub fn carries_secret(&self) -> bool {
        match self {
            Self::SecretFile {
                value,
                path: _,
                owner: _,
                group: _,
                mode: _,
                secret: _,
                around: _,
                pieces: _,
                touches: _,
            } => value.is_some(),
            Self::Command { value, name: _, shows: _, wanted: _, sets: _, unsets: _, secret: _ } => value.is_some(),
            Self::BackupCredentials { credentials, path: _ } => credentials.is_some(),
            Self::Certificate(Certificate {
                issued,
                dir: _,
                name: _,
                owner: _,
                common_name: _,
                subjects: _,
                touches: _,
                root: _,
                with_root: _,
                read_each_time: _,
                serves_only: _,
                trusts_servers: _,
                distrust: _,
                authority: _,
            }) => issued.is_some(),
            Self::Kubernetes(work) => match work {
                NodeOperation::Enrol { issued, serving, node: _, address: _, rolling: _ } => {
                    issued.is_some() || serving.is_some()
                }
                NodeOperation::Manifests { update, apply: _, forget: _ } => update.is_some(),
                NodeOperation::Fetch { release: _, from: _ }
                | NodeOperation::Register { node: _, endpoint: _, roles: _, taints: _ }
                | NodeOperation::Labels { node: _, wanted: _ }
                | NodeOperation::Master { master: _, restarts: _, write_key: _ }
                | NodeOperation::EncryptSecrets { key: _ }
                | NodeOperation::Join { master: _ }
                | NodeOperation::Joined
                | NodeOperation::Kubelet { version: _, drain: _ }
                | NodeOperation::Addons { addons: _, nodes: _, ready: _ }
                | NodeOperation::NetworkProbe { image: _ }
                | NodeOperation::EtcdSecret
                | NodeOperation::StorageClass { name: _ }
                | NodeOperation::NoStorageClass { name: _ }
                | NodeOperation::Unenrol { node: _ }
                | NodeOperation::Halt { node: _ }
                | NodeOperation::Suspend { node: _, suspension: _ }
                | NodeOperation::Resume { node: _ }
                | NodeOperation::Readdress { node: _, master: _ }
                | NodeOperation::AwaitControlPlane
                | NodeOperation::ForgetAuthorities
                | NodeOperation::TellPods
                | NodeOperation::RestartPods
                | NodeOperation::Leave { node: _ } => false,
            },
            Self::Platform(Update { job, platform: _, version: _, timeout_s: _ }) => job.is_some(),
            Self::SqlLogin { password, host: _, port: _, user: _ } => password.is_some(),
            Self::GaleraSeed { seed, member: _, members: _ } => seed.is_some(),
            Self::ExternalSchema { server, name: _, charset: _, collation: _ } => server.carries_secret(),
            Self::SqlAccount { auth, user: _, host: _, grants: _, within: _ } => match auth {
                SqlAuth::Password { value, name: _ } => value.is_some(),
                SqlAuth::Socket | SqlAuth::Certificate | SqlAuth::Subject(_) => false,
            },
            Self::Package { name: _, image: _, newest: _, touches: _ }
            | Self::Release(crate::upstream::Install { project: _, version: _, from: _, proxy: _ })
            | Self::ContainerImage { reference: _, archive: _, docker: _ }
            | Self::User { name: _ }
            | Self::ServiceUser { name: _, id: _, touches: _ }
            | Self::Directory { path: _, owner: _, group: _, mode: _ }
            | Self::File { path: _, content: _, owner: _, group: _, mode: _, touches: _, later: _ }
            | Self::ServerSettings { path: _, content: _, touches: _ }
            | Self::Upload(Upload { path: _, entry: _, touches: _ })
            | Self::Block { path: _, marker: _, content: _ }
            | Self::Sysctl { key: _, value: _ }
            | Self::Program { touches: _ }
            | Self::Unit { name: _, enabled: _, active: _ }
            | Self::Piloted { unit: _, address: _ }
            | Self::Flag { path: _, content: _ }
            | Self::Kill { unit: _ }
            | Self::Touch(crate::UnitTrigger { unit: _, effect: _ })
            | Self::MountPoint { path: _ }
            | Self::NewBrick(NewBrick { directory: _, place: _, subvolume: _, generation: _, sources: _ })
            | Self::Growth(
                VolumeExpansion::Place { directory: _, place: _ }
                | VolumeExpansion::Mark { directory: _ }
                | VolumeExpansion::Hold
                | VolumeExpansion::Release,
            )
            | Self::TakeBack { key: _ }
            | Self::GaleraLead { member: _, anew: _ }
            | Self::EtcdMember { member: _, through: _, change: _, of_kubernetes: _ }
            | Self::SqlSchema { name: _, charset: _, collation: _, held: _ }
            | Self::Openings { openings: _ }
            | Self::SelinuxLabels
            | Self::SqlWriterTable => false,
        }
    }
}

impl Probe {
    pub fn carries_secret(&self) -> bool {
        match &self.kind {
            ProbeKind::External { server, password_file: _ } => server.carries_secret(),
            ProbeKind::Unit { unit: _ }
            | ProbeKind::UnitIfInstalled { unit: _, configuration: _ }
            | ProbeKind::Etcd { address: _, ca: _, certificate: _, key: _, members: _ }
            | ProbeKind::Galera { members: _ }
            | ProbeKind::Arbitrator { unit: _, agents: _ }
            | ProbeKind::Replication
            | ProbeKind::Mariadb
            | ProbeKind::Http { address: _, path: _, contains: _ }
            | ProbeKind::Agent { address: _ }
            | ProbeKind::Listens { address: _ }
            | ProbeKind::Nfs { address: _ }
            | ProbeKind::Noted { path: _ }
            | ProbeKind::Expected { address: _, seen: _, notes: _, ours: _ }
            | ProbeKind::Interface { address: _, named_in: _ }
            | ProbeKind::Link { address: _ }
            | ProbeKind::NetworkQuality
            | ProbeKind::HaproxyAlive { socket: _ }
            | ProbeKind::HaproxyBackends { socket: _ }
            | ProbeKind::HaproxyWriter { socket: _, backend: _ }
            | ProbeKind::HaproxyReader { socket: _, backend: _ }
            | ProbeKind::Maxscale { settings: _ }
            | ProbeKind::SqlGreeting { address: _ }
            | ProbeKind::Backup { status: _, interval_s: _, directory: _, binlogs_every_s: _ }
            | ProbeKind::Snapshots { directory: _ }
            | ProbeKind::FilesBackup { interval_s: _, directory: _ }
            | ProbeKind::Firewall { openings: _, vips: _ }
            | ProbeKind::Disk { directory: _ }
            | ProbeKind::Service { name: _, notes: _ }
            | ProbeKind::Director { services: _ }
            | ProbeKind::Has { address: _ }
            | ProbeKind::Expiry { certificate: _ }
            | ProbeKind::Certificates { directories: _ }
            | ProbeKind::Connections
            | ProbeKind::Balancer { address: _, sign: _, seldom: _ }
            | ProbeKind::Doors { doors: _ }
            | ProbeKind::Fence
            | ProbeKind::Brick
            | ProbeKind::Bootstrap(_)
            | ProbeKind::Kubernetes(_)
            | ProbeKind::Platform(_)
            | ProbeKind::Mount
            | ProbeKind::Clock { own: _, sources: _ }
            | ProbeKind::Prints { run: _, text: _, input: _ }
            | ProbeKind::GaleraWritable
            | ProbeKind::FailoverPause
            | ProbeKind::Names { addresses: _ }
            | ProbeKind::NameListed { name: _ }
            | ProbeKind::Delegated { path: _, kind: _ }
            | ProbeKind::Schemas { names: _ }
            | ProbeKind::CutOffLoads
            | ProbeKind::Import
            | ProbeKind::TimeZone
            | ProbeKind::Reached { agent: _, choices: _, theirs: _ }
            | ProbeKind::Holds { address: _ } => false,
        }
    }
}

impl ExternalServer {
    fn carries_secret(&self) -> bool {
        let Self { password, host: _, port: _, user: _, tls: _, verify: _ } = self;
        password.is_some()
    }
}
