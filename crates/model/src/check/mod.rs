//! Validation: turns the parsed file into a cluster that all other crates can trust.
//!
//! All findings are collected, so that one run of `quorate check` shows everything that must be corrected. A check is
//! skipped if its input is already invalid, so that one mistake causes one finding.

mod accounts;
mod availability;
mod backend_tls;
mod backup;
mod bootstrap;
mod compose;
mod console;
mod control_plane;
mod database;
mod endpoint_proxy;
mod endpoints;
mod export;
mod failure_domains;
mod fields;
mod files;
mod files_backup;
mod hosts;
mod http_proxy;
mod install;
mod kubelet;
mod kubelet_values;
mod kubernetes;
mod names;
mod networks;
mod node_labels;
mod node_sources;
mod notify;
mod owners;
mod paths;
mod platform;
mod quorum;
mod routes;
mod run;
mod service_addresses;
mod service_context;
mod services;
mod settings;
mod singleton;
mod ssh;
mod storage;
mod suspicious;
mod time;
mod time_zones;
mod urls;
mod vips;

pub use names::is_database_name;

use crate::problem::{Problem, Problems, Span, printable};
use crate::types::{Cluster, ETCD_PORTS, Engines, Etcd, FileWarning, Firewall, Owner};
use crate::yaml::At;
use crate::{codes, raw, suggest};

const API_VERSION: &str = "quorate.dev/v1alpha1";
const KIND: &str = "Cluster";
/// The default version, which Debian 12 packages.
const ETCD_VERSION: &str = "3.4";
/// The versions that Debian packages. Others would need packages from another source.
const ETCD_VERSIONS: [&str; 1] = [ETCD_VERSION];

/// The problems and warnings collected so far.
struct Findings<'t> {
    problems: Vec<Problem>,
    warnings: Vec<FileWarning>,
    /// The cluster file's text, for the checks that depend on how a value is written.
    text: &'t str,
}

impl<'t> Findings<'t> {
    fn new(text: &'t str) -> Self {
        Self { problems: Vec::new(), warnings: Vec::new(), text }
    }

    fn add(&mut self, problem: Problem) {
        self.problems.push(problem);
    }

    fn warn(&mut self, kind: &'static str, args: &[(&'static str, &str)]) {
        let args = args.iter().map(|(name, value)| (*name, printable(value))).collect();
        self.warnings.push(FileWarning::Misread { kind, args });
    }

    /// The name that was probably meant. Skipped after 100 problems, which usually have one cause, because comparing
    /// every pair of names is slow.
    fn nearest<'n>(&self, name: &str, names: impl IntoIterator<Item = &'n str>) -> &'n str {
        let is_under_limit = self.problems.len() < 100;
        is_under_limit.then(|| suggest::nearest(name, names)).flatten().unwrap_or("none")
    }

    fn source_text(&self, span: Span) -> &'t str {
        self.text.get(span.offset..span.offset + span.len).unwrap_or_default()
    }

    /// The first of these keys that is in the mapping without a value, which the parser treats as absent.
    fn find_empty_key(&self, mapping: Span, keys: &[&'static str]) -> &'static str {
        let indent = mapping.column as usize - 1;
        let mut lines = self.text.get(mapping.offset..).unwrap_or_default().lines();
        let first = lines.next().unwrap_or_default();
        let inside = |line: &&str| line.trim().is_empty() || line.len() - line.trim_start().len() >= indent;
        let entries: Vec<&str> = std::iter::once(first).chain(lines.take_while(inside)).collect();
        let empty = |key: &&&str| {
            entries.iter().any(|line| {
                let rest = line.trim_start().strip_prefix(**key).and_then(|rest| rest.strip_prefix(':'));
                rest.is_some_and(|rest| rest.trim().is_empty() || rest.trim_start().starts_with('#'))
            })
        };
        keys.iter().find(empty).copied().unwrap_or("none")
    }

    /// Returns the number if it is within the bounds, and reports it otherwise.
    fn number<T: TryFrom<i64>>(&mut self, key: &str, value: &At<i64>, min: i64, max: i64) -> Option<T> {
        // The parser reads `8_080` as 8080, but the author may have meant another number.
        let written = self.source_text(value.span);
        if written.contains('_') && written.bytes().all(|b| b.is_ascii_digit() || b == b'_') {
            let finding = codes::NOT_DECIMAL.at(value.span).arg("written", written);
            self.add(finding.arg("meant", value.value));
            return None;
        }
        let number = (min..=max).contains(&value.value).then(|| T::try_from(value.value).ok()).flatten();
        if number.is_none() {
            let finding = codes::OUT_OF_RANGE.at(value.span);
            self.add(finding.arg("key", key).arg("value", value.value).arg("min", min).arg("max", max));
        }
        number
    }

    fn port(&mut self, value: &At<i64>) -> Option<u16> {
        self.number("port", value, 1, i64::from(u16::MAX))
    }
}

pub(crate) fn check(file: &mut raw::File, text: &str) -> Result<Cluster, Problems> {
    let mut found = Findings::new(text);
    let runs = file.spec.services.iter_mut().filter_map(|service| service.run.as_mut());
    runs.for_each(|run| files::split_entries(&mut run.value, &found));
    file.spec.services.iter_mut().for_each(|service| compose::expand(service, &mut found));
    // A partly converted service would cause misleading findings.
    if !found.problems.is_empty() {
        found.problems.sort_by_key(|p| (p.span, p.code));
        return Err(Problems(found.problems));
    }
    let file = &*file;
    check_header(&file.api_version, &file.kind, &mut found);
    names::check_label("cluster", &file.metadata.name, &mut found);
    let spec = &file.spec;
    let networks = networks::check(&spec.networks, &mut found);
    let hosts = hosts::check(&spec.hosts, spec.ssh.as_ref(), &networks, &mut found);
    service_addresses::check(&hosts, &networks, &mut found);
    quorum::check(&spec.hosts, spec.database.as_ref(), &hosts, &mut found);
    let mut database = spec.database.as_ref().and_then(|d| database::check(d, &hosts, &mut found));
    let platform = platform::check(spec, &hosts, &mut found);
    let for_pods = spec.platform.as_ref().is_some_and(|at| at.value.storage_class.is_some());
    let storage = spec.storage.as_ref().and_then(|s| storage::check(s, &hosts, platform, for_pods, &mut found));
    let availability =
        spec.availability.as_ref().map(|a| availability::cluster_wide(a, &mut found)).unwrap_or_default();
    let mut endpoints = endpoints::check(spec, &networks, &hosts, &mut found);
    let context =
        service_context::ServiceContext { spec, hosts: &hosts, endpoints: &endpoints, database: database.as_ref() };
    let mut services = services::check(context, &mut found);
    if storage.is_some() == spec.storage.is_some() {
        storage::check_dependent_services(&mut services, &spec.services, storage.as_ref(), &mut found);
        let mut singletons = singleton::SingletonChecker::new(context, &networks, storage.as_ref());
        singletons.check_services(&mut services, &mut found);
        let requested = spec.storage.as_ref().and_then(|at| at.value.export.as_ref());
        services.extend(requested.and_then(|at| export::check(at, &mut singletons, platform, &mut found)));
    }
    let firewall =
        fields::parse_keyword("firewall", spec.firewall.as_ref(), &Firewall::ALL, Firewall::as_str, &mut found);
    let engines = spec.engines.as_ref().map(|at| engines(at, &mut found));
    let notify = spec.notify.as_ref().map(|at| notify::check(at, &mut found));
    let time = spec.time.as_ref().map(|raw| time::check(raw, file, &mut found));
    let console = spec.console.as_ref().map(|raw| console::check(raw, spec, &hosts, &endpoints, &mut found));
    let mut bootstrap = spec.bootstrap.as_ref().map(|at| bootstrap::check(at, spec, (&hosts, &endpoints), &mut found));
    let written = spec.database.as_ref().map(|at| &at.value);
    let context = kubernetes::Context {
        networks: &networks,
        hosts: &hosts,
        endpoints: &endpoints,
        database: written,
        storage: storage.as_ref(),
    };
    let requested =
        spec.platform.as_ref().zip(platform).and_then(|(at, it)| kubernetes::check(at, it, context, &mut found));
    if found.problems.is_empty() {
        kubernetes::require_nodes(&hosts, platform.filter(|_| requested.is_some()), &mut found);
    }
    let (mut kubernetes, kubernetes_lacks) =
        requested.map_or((None, None), |it| (it.clone().ok(), it.err().map(str::to_owned)));
    if let Some((platform, kubernetes)) = platform.zip(kubernetes.as_mut()) {
        install::add_rainbond_registry(platform, &services, &mut endpoints, kubernetes);
    }
    if let Some((pair, kubernetes)) = bootstrap.as_mut().zip(kubernetes.as_ref()) {
        pair.mirrors.extend(kubernetes.image_repository.split('/').next().map(str::to_owned));
        let platform_registries =
            platform.filter(|_| kubernetes.install.is_some()).map_or(&[][..], |it| it.image_registries());
        // The bootstrap pair must not override a mirror that the cluster file configures.
        let unmirrored = platform_registries.iter().filter(|registry| !kubernetes.mirrors.contains_key(**registry));
        pair.mirrors.extend(unmirrored.map(|registry| (*registry).to_owned()));
        pair.mirrors.retain(|registry| !endpoints.iter().any(|e| e.pair && e.names.contains(registry)));
        pair.mirrors.sort();
        pair.mirrors.dedup();
    }
    let others = files_backup::OtherBackups {
        database: database.as_mut().and_then(|database| database.backup.as_mut()),
        kubernetes: kubernetes.as_ref().and_then(|kubernetes| kubernetes.backup.as_ref()),
    };
    let requested = spec.storage.as_ref().and_then(|at| at.value.backup.as_ref()).zip(storage.as_ref());
    let files_backup =
        requested.and_then(|(at, storage)| files_backup::check(at, (storage, &hosts), others, &mut found));
    let offline = platform::offline(spec, &mut found);
    // With Rainbond 6, etcd keeps port 2379, because Rainbond's gateway uses the alternative port 12379.
    let platform_has_etcd =
        platform.is_some_and(|p| p.kind.uses_etcd() && !(p.is_rainbond_6() && kubernetes.is_some()));
    let avoid_default_ports = platform_has_etcd && endpoints.iter().any(|e| e.ports_by == Owner::Platform);
    let etcd_by = owners::etcd_owner(spec, &hosts, &services, &mut found);
    let etcd = etcd(spec.etcd.as_ref(), etcd_by, avoid_default_ports, &mut found);
    if found.problems.is_empty() {
        suspicious::check(spec, &mut found);
        let (hosts, respelled) = hosts::finish(hosts);
        let empty_tls =
            spec.endpoints.iter().filter(|raw| raw.tls.empty).map(|raw| FileWarning::EmptyTls(raw.name.value.clone()));
        Ok(Cluster {
            name: file.metadata.name.value.clone(),
            networks: networks.into_iter().filter_map(networks::CheckedNetwork::finish).collect(),
            hosts,
            respelled,
            endpoints,
            etcd,
            database,
            storage,
            platform,
            services,
            availability,
            firewall,
            engines,
            notify,
            time,
            bootstrap,
            console,
            offline,
            kubernetes,
            kubernetes_lacks,
            files_backup,
            warnings: empty_tls.chain(found.warnings).collect(),
        })
    } else {
        found.problems.sort_by_key(|p| (p.span, p.code));
        Err(Problems(found.problems))
    }
}

/// The problems in the header alone; empty if the header cannot be parsed.
pub(crate) fn header_problems(text: &str) -> Vec<Problem> {
    let mut found = Findings::new(text);
    if let Ok(read) = crate::yaml::read::<raw::Header>(text) {
        check_header(&read.api_version, &read.kind, &mut found);
    }
    found.problems
}

fn check_header(api_version: &At<String>, kind: &At<String>, found: &mut Findings) {
    for (code, at, expected) in [(codes::API_VERSION, api_version, API_VERSION), (codes::KIND, kind, KIND)] {
        // `kind` is case-insensitive.
        let is_valid = if expected == KIND { at.value.eq_ignore_ascii_case(KIND) } else { at.value == expected };
        if !is_valid {
            found.add(code.at(at.span).arg("found", &at.value).arg("expected", expected));
        }
    }
}

fn engines(at: &At<raw::Engines>, found: &mut Findings) -> Engines {
    match at.value.from.as_slice() {
        [keyword] if keyword.trim() == "packages" => Engines::Packages,
        images => Engines::Image {
            paths: images
                .iter()
                .map(|path| paths::local_path(&At { value: path.clone(), span: at.span }, found))
                .collect(),
            signer: at.value.signer.as_ref().map(|key| key.trim().to_owned()),
        },
    }
}

/// Validates the etcd settings. `avoid_default_ports` is set if the platform's own etcd needs the default ports.
fn etcd(raw: Option<&raw::Etcd>, by: Owner, avoid_default_ports: bool, found: &mut Findings) -> Etcd {
    let version = match raw.and_then(|e| e.version.as_ref()) {
        Some(at) if !ETCD_VERSIONS.contains(&at.value.as_str()) => {
            found.add(codes::ETCD_VERSION.at(at.span).arg("version", &at.value));
            ETCD_VERSION
        }
        Some(at) => &at.value,
        None => ETCD_VERSION,
    };
    let [client, peer] = ETCD_PORTS.map(|port| if avoid_default_ports { port + 10_000 } else { port });
    let written = [raw.and_then(|e| e.client_port.as_ref()), raw.and_then(|e| e.peer_port.as_ref())];
    let client_port = written[0].and_then(|at| found.number("clientPort", at, 1, u16::MAX.into())).unwrap_or(client);
    let peer_port = written[1].and_then(|at| found.number("peerPort", at, 1, u16::MAX.into())).unwrap_or(peer);
    if let Some(at) = written.into_iter().flatten().last().filter(|_| client_port == peer_port) {
        found.add(codes::ETCD_PORT_TWICE.at(at.span).arg("port", client_port));
    }
    Etcd { by, version: version.to_owned(), client_port, peer_port }
}
