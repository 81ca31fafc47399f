//! Answers the fact queries that components need to compute a host's desired state.

use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, thread};

use host_database::mariadb::{self, external};
use host_database::{galera, replication};
use host_storage::glusterfs;
use host_system::resources::package;
use host_system::{Error, command, disk, firewall, kernel, network, reboot, systemd};
use wire::{Fact, FactQuery};

/// Answers all queries in parallel.
pub fn answer_all(queries: &[FactQuery]) -> Result<BTreeMap<String, Fact>, Error> {
    thread::scope(|scope| {
        let running: Vec<_> = queries.iter().map(|query| (query.key(), scope.spawn(move || answer(query)))).collect();
        // Join all threads first, because the scope panics for one that has panicked and was not joined.
        let ended: Vec<_> = running.into_iter().map(|(key, thread)| (key, thread.join())).collect();
        let crashed = |key| Error::Other(format!("the query {key} crashed; please report this as a bug"));
        ended.into_iter().map(|(key, fact)| fact.map(|fact| (key.clone(), fact)).map_err(|_| crashed(key))).collect()
    })
}

fn answer(query: &FactQuery) -> Fact {
    match query {
        FactQuery::Unit(name) => Fact::Unit(systemd::unit(name)),
        FactQuery::File(path) => Fact::File(fs::read_to_string(path).ok()),
        FactQuery::Exists(path) => Fact::Exists(fs::exists(path).unwrap_or(false)),
        FactQuery::Directory(path) => Fact::Directory(wire::DirectoryFacts {
            exists: path.is_dir(),
            own_disk: disk::is_on_root_or_database_disk(path),
        }),
        FactQuery::Packages(names) => {
            Fact::Packages(package::versions(names).into_iter().chain(host_system::image::versions(names)).collect())
        }
        FactQuery::Offered(names) => Fact::Packages(package::installed_or_candidate_versions(names)),
        FactQuery::PackageLists => Fact::Printed(package::update_lists()),
        FactQuery::TimeZone => Fact::TimeZone(mariadb::time_zone::facts()),
        FactQuery::Reboot => Fact::Printed(Ok(reboot::pending_reason())),
        FactQuery::Platform(id) => Fact::Platform(host_platform::installed(id)),
        FactQuery::Kubernetes => Fact::Kubernetes(Box::new(host_kubernetes::facts())),
        FactQuery::Placement(source) => Fact::Placement(host_kubernetes::read_placement(source)),
        FactQuery::Galera => Fact::Galera(galera::facts()),
        FactQuery::Replication => Fact::Replication(Box::new(replication::facts())),
        FactQuery::EtcdMembers { address, ca, certificate, key } => Fact::EtcdMembers(if Path::new(key).exists() {
            host_etcd::members(*address, ca, certificate, key)
        } else {
            Err("no certificate yet".to_owned())
        }),
        FactQuery::Answers(address) => Fact::Answers(network::resolve_mac(*address)),
        FactQuery::External { server, schemas } => Fact::External(external::collect_facts(server, schemas)),
        FactQuery::Firewall(openings) => Fact::Firewall(firewall::blocked_traffic(openings)),
        FactQuery::Disk(directory) => Fact::Disk(disk::usage_of_directory(directory)),
        FactQuery::FlushTime(directory) => Fact::FlushTime(disk::flush_time(directory)),
        FactQuery::Printed { run, input } => Fact::Printed(command_output(run, input.as_deref())),
        FactQuery::ServerSettings { path, content } => {
            Fact::ServerSettings(mariadb::settings::find_rejection(path, content))
        }
        FactQuery::OtherServer { from_image } => Fact::Obstacle(mariadb::foreign_servers::find_conflict(*from_image)),
        FactQuery::InheritedOptions => Fact::Obstacle(mariadb::inherited_options::options()),
        FactQuery::ServiceCheck { name, check, published } => {
            Fact::Obstacle(host_service::check_refusal(name, check, published))
        }
        FactQuery::Kernel { oldest, modules } => Fact::Obstacle(kernel::check_requirements(*oldest, modules)),
        FactQuery::Brick(directory) => Fact::Brick(glusterfs::brick::facts(directory)),
        FactQuery::MountPoint(path) => Fact::Obstacle(host_storage::mount_point::obstacle(path)),
        FactQuery::Export(examination) => {
            Fact::Export(host_storage::nfs::export_check::check_unless_mounted(examination))
        }
        FactQuery::TrustedPage(url) => {
            Fact::Page(net::web::fetch_page_verified(url).map_err(|error| error.to_string()))
        }
        FactQuery::Page(url) => Fact::Page(net::web::fetch_page_unverified(url).map_err(|error| error.to_string())),
        FactQuery::Vrids => Fact::Vrids(network::listen_for_vrids(None).unwrap_or_default()),
        FactQuery::VridsAt(address) => Fact::Vrids(network::listen_for_vrids(Some(*address)).unwrap_or_default()),
    }
}

fn command_output(argv: &[String], input: Option<&Path>) -> Result<String, String> {
    let output = command::run_argv_with_input_file(argv, input, command::DEFAULT_TIMEOUT).map_err(|e| e.to_string())?;
    let message = if output.stderr.trim().is_empty() { &output.stdout } else { &output.stderr };
    if output.success() { Ok(output.stdout) } else { Err(net::sanitize_line(message)) }
}
