//! Typed fact queries: the constructor of a query determines the type of its answer.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use crate::facts::{DirectoryFacts, EtcdMember, GaleraPosition, ReplicaFacts};
use crate::{
    BlockedTraffic, Disk, ExternalError, ExternalFacts, ExternalServer, Fact, FactQuery, Facts, FirewallRule, Note,
};
use crate::{UnitFacts, database, kubernetes, service, storage};

/// A [`FactQuery`] whose answer has the type `A`. `into()` returns the form that is sent to a host.
pub struct Query<A> {
    request: FactQuery,
    read: fn(&Fact) -> Option<&A>,
}

impl<A> From<Query<A>> for FactQuery {
    fn from(query: Query<A>) -> Self {
        query.request
    }
}

impl Facts {
    /// The answer to a query, or `None` if it was not sent to this host. Replies are validated on arrival with
    /// [`Facts::answers_all`], so `None` never hides an answer of the wrong type.
    pub fn get<A>(&self, query: &Query<A>) -> Option<&A> {
        self.answers.get(&query.request.key()).and_then(query.read)
    }

    /// Whether each query has an answer of its type.
    pub fn answers_all(&self, queries: &[FactQuery]) -> bool {
        queries.iter().all(|query| self.answers.get(&query.key()).is_some_and(|fact| query.accepts(fact)))
    }
}

/// Each row is `constructor(arguments): FactQuery variant => Fact variant(type of the answer)`.
macro_rules! queries {
    ($($name:ident($($argument:ident: $type:ty),*): $query:ident $([$value:expr])? $({$($fields:tt)*})?
        => $fact:ident($answer:ty);)*) => {
        $(
            #[doc = concat!("See [`FactQuery::", stringify!($query), "`].")]
            pub fn $name($($argument: $type),*) -> Query<$answer> {
                Query {
                    request: FactQuery::$query $(($value))? $({$($fields)*})?,
                    read: |fact| if let Fact::$fact(answer) = fact { Some(answer) } else { None },
                }
            }
        )*

        impl FactQuery {
            fn accepts(&self, fact: &Fact) -> bool {
                match self {
                    $(Self::$query { .. } => matches!(fact, Fact::$fact(_)),)*
                }
            }
        }
    };
}

/// A program's output, or its last error lines.
pub type Output = Result<String, String>;
/// The status and the beginning of the body, or the reason for no response.
pub type Page = Result<(u16, String), String>;
/// Package versions by name.
pub type Versions = BTreeMap<String, String>;

queries! {
    unit(name: impl Into<String>): Unit[name.into()] => Unit(UnitFacts);
    file(path: impl Into<PathBuf>): File[path.into()] => File(Option<String>);
    exists(path: impl Into<PathBuf>): Exists[path.into()] => Exists(bool);
    directory(path: impl Into<PathBuf>): Directory[path.into()] => Directory(DirectoryFacts);
    disk(path: impl Into<PathBuf>): Disk[path.into()] => Disk(Option<Disk>);
    flush_time(path: impl Into<PathBuf>): FlushTime[path.into()] => FlushTime(Option<Duration>);
    printed(run: Vec<String>, input: Option<PathBuf>): Printed { run, input } => Printed(Output);
    kernel(oldest: (u32, u32), modules: Vec<String>): Kernel { oldest, modules } => Obstacle(Option<Note>);

    packages(names: Vec<String>): Packages[names] => Packages(Versions);
    offered(names: Vec<String>): Offered[names] => Packages(Versions);
    package_lists(): PackageLists => Printed(Output);
    reboot(): Reboot => Printed(Output);

    answers(address: IpAddr): Answers[address] => Answers(Option<String>);
    vrids(): Vrids => Vrids(Vec<u8>);
    vrids_at(address: IpAddr): VridsAt[address] => Vrids(Vec<u8>);
    firewall(openings: Vec<FirewallRule>): Firewall[openings] => Firewall(Option<BlockedTraffic>);
    page(url: String): Page[url] => Page(Page);
    trusted_page(url: String): TrustedPage[url] => Page(Page);
    service_check(name: String, check: service::Check, published: Vec<SocketAddr>):
        ServiceCheck { name, check, published } => Obstacle(Option<Note>);

    etcd_members(address: SocketAddr, ca: PathBuf, certificate: PathBuf, key: PathBuf):
        EtcdMembers { address, ca, certificate, key } => EtcdMembers(Result<Vec<EtcdMember>, String>);
    kubernetes(): Kubernetes => Kubernetes(Box<kubernetes::NodeFacts>);
    platform(id: impl Into<String>): Platform[id.into()] => Platform(Result<crate::platform::Installed, Note>);
    placement(source: crate::placement::Source): Placement[source] => Placement(crate::placement::Reading);

    galera(): Galera => Galera(GaleraPosition);
    replication(): Replication => Replication(Box<ReplicaFacts>);
    time_zone(): TimeZone => TimeZone(database::time_zone::ZoneFacts);
    server_settings(path: PathBuf, content: String): ServerSettings { path, content } => ServerSettings(Option<Note>);
    other_server(from_image: bool): OtherServer { from_image } => Obstacle(Option<Note>);
    inherited_options(): InheritedOptions => Obstacle(Option<Note>);
    external(server: ExternalServer, schemas: Vec<String>):
        External { server, schemas } => External(Result<Box<ExternalFacts>, ExternalError>);

    brick(path: impl Into<PathBuf>): Brick[path.into()] => Brick(storage::BrickFacts);
    mount_point(path: impl Into<PathBuf>): MountPoint[path.into()] => Obstacle(Option<Note>);
    export(examination: storage::nfs::ExportCheck): Export[examination] => Export(Option<storage::nfs::ExportCheckResult>);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_or_wrongly_typed_fact_answers_are_rejected() {
        let facts = |fact: Option<Fact>| Facts {
            answers: fact.map(|fact| (FactQuery::Reboot.key(), fact)).into_iter().collect(),
            ..Facts::default()
        };
        let answered = facts(Some(Fact::Printed(Ok("kernel".to_owned()))));
        assert!(answered.answers_all(&[reboot().into()]));
        assert_eq!(answered.get(&reboot()), Some(&Ok("kernel".to_owned())));
        for unexpected in [None, Some(Fact::Exists(false))] {
            assert!(!facts(unexpected).answers_all(&[reboot().into()]));
        }
    }
}
