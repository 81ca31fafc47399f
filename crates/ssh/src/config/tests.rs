//! Evaluates realistic SSH configuration files with the real `ssh`, and tests the route selection.

use std::fs;
use std::net::IpAddr;
use std::os::unix::fs::PermissionsExt;
use std::sync::Arc;
use std::time::Duration;

use rstest::rstest;
use tempfile::TempDir;
use wire::Note;

use super::addresses::is_listed;
use super::policy::{Failure, decisive_error};
use super::route_cache::{CachedRoute, RouteCache};
use super::settings::{Hop, Route, Settings, expand};
use super::{Config, Fallback, KeyRequest, LocalMachine, Omitted};
use crate::{Auth, Error, Identity, KeyFileReason, Phase, Routing, Sudo, Target, TriedCredentials};

const ALL_OMITTED: Omitted = Omitted { user: true, port: true, key: true };

struct NoKeys;

impl LocalMachine for NoKeys {
    fn keys(&self, request: KeyRequest) -> Result<Vec<Identity>, Error> {
        match request.files.into_iter().find(|path| path.ends_with("missing")) {
            Some(path) => Err(Error::KeyFile { path, reason: KeyFileReason::Missing }),
            None => Ok(Vec::new()),
        }
    }

    fn sudo(&self, _: bool) -> Result<Sudo, Error> {
        Ok(Sudo::NoPassword)
    }

    fn resolve(&self, _: &str) -> Vec<IpAddr> {
        vec!["2001:db8::9".parse().unwrap(), "192.0.2.9".parse().unwrap()]
    }
}

fn node1() -> Target {
    Target {
        host: "node1".into(),
        address: "10.0.0.1".parse().unwrap(),
        port: 22,
        user: "root".into(),
        auth: Auth::Keys(Vec::new()),
        sudo: None,
        bastion: None,
        routing: Routing::default(),
    }
}

fn fallback(text: impl AsRef<[u8]>, omitted: Omitted) -> (TempDir, Fallback) {
    let home = tempfile::tempdir().unwrap();
    fs::create_dir_all(home.path().join(".ssh/conf.d")).unwrap();
    for (name, text) in [("config", text.as_ref()), ("conf.d/site", b"Host node1\r\n Port 2201\r\n".as_slice())] {
        let path = home.path().join(".ssh").join(name);
        fs::write(&path, text).unwrap();
        fs::set_permissions(path, fs::Permissions::from_mode(0o600)).unwrap();
    }
    let config = Arc::new(Config::find(home.path()).unwrap());
    (home, Fallback::new(config, omitted, ("node1".into(), node1().address), Arc::new(NoKeys)))
}

#[rstest]
#[case::empty("", "", "")]
#[case::unrelated("Host github.com\n User git\n", "", "")]
#[case::defaults("Host node1\n HostName 10.0.0.1\n User root\n Port 22\n", "", "")]
#[case::wildcard("Host *\n User ops\n Port 2222\n", "", "User ops, Port 2222")]
#[case::address("Host 10.0.0.* !10.0.0.9\n ProxyJump gw\n", "ProxyJump gw", "")]
#[case::jump_tokens("Host node1\n User ops\n ProxyJump %r@gw-%n\n", "User ops, ProxyJump ops@gw-node1", "")]
#[case::common_jump_tokens("Host *\n ProxyJump gw-%h\n", "", "ProxyJump gw-10.0.0.1")]
#[case::first_value("Host node?\n User ops\n User other\n", "User ops", "")]
#[case::windows("\u{feff}Host=node1\r\n\tuser = \"ops\"\r\n", "User ops", "")]
#[case::final_pass("\u{feff}Match final host node1\n Port 4\n", "Port 4", "")]
#[case::tokens(
    "Host node1\n HostName %h.example\n IdentityFile \"~/a b\"\n",
    "HostName node1.example, IdentityFile ~/a b",
    ""
)]
#[case::include("Include conf.d/*\n", "Port 2201", "")]
#[case::matched(
    "Host node1\n User ops\nMatch host other\n Port 2\nMatch host node1\n Port 3\n",
    "User ops, Port 3",
    ""
)]
#[case::proxy_command("Host node1\n ProxyCommand sshpass -p hunter2 nc %h %p\n", "ProxyCommand", "")]
#[tokio::test]
async fn ssh_config_supplies_host_specific_and_common_routes(
    #[case] text: &str,
    #[case] specific: &str,
    #[case] common: &str,
) {
    let (_home, fallback) = fallback(text, ALL_OMITTED);
    let candidates = fallback.candidates(&node1()).await;
    let describe = |routes: Vec<Route>| routes.iter().map(|it| it.supplied.to_string()).collect::<Vec<_>>().join("; ");
    assert_eq!(candidates.remarks, []);
    assert_eq!(describe(candidates.specific), specific);
    assert_eq!(describe(Vec::from_iter(candidates.common)), common);
}

#[tokio::test]
async fn the_local_user_is_used_only_if_ssh_config_sets_it() {
    let (_home, without) = fallback("Host node1\n Port 2\n", ALL_OMITTED);
    assert_eq!(without.config.settings("node1", None).await.unwrap().user, None);
    let local = without.config.local_user().await.unwrap();
    for (block, other) in [("Host node1", "Host node2"), ("Match final host node1", "Match final host node2")] {
        let (_home, with) = fallback(format!("{block}\n User {local}"), ALL_OMITTED);
        assert_eq!(with.config.settings("node1", None).await.unwrap().user.as_ref(), Some(&local), "{block}");
        let (_home, without) = fallback(format!("{other}\n User {local}"), ALL_OMITTED);
        assert_eq!(without.config.settings("node1", None).await.unwrap().user, None, "{other}");
    }
}

#[tokio::test]
async fn the_cluster_file_takes_precedence_over_ssh_config() {
    let text = "Host node1\n User ops\n Port 2\n IdentityFile /k\n ProxyJump gw\n";
    let (_home, fallback) = fallback(text, Omitted { user: false, port: false, key: false });
    let candidates = fallback.candidates(&Target { bastion: Some(Box::new(node1())), ..node1() }).await;
    assert!(candidates.specific.is_empty() && candidates.common.is_none());
    assert_eq!(candidates.remarks[0].args["settings"], "User ops, Port 2, IdentityFile /k");
}

#[tokio::test]
async fn an_invalid_or_writable_ssh_config_is_ignored_and_reported() {
    let (_home, broken) = fallback("\u{feff}Host node1\n Prot 2\n", ALL_OMITTED);
    let candidates = broken.candidates(&node1()).await;
    assert!(candidates.specific.is_empty());
    assert!(candidates.remarks[0].args["error.text"].contains(".ssh/config: line 2"), "{:?}", candidates.remarks);

    let (_home, writable) = fallback("User ops\n", ALL_OMITTED);
    fs::set_permissions(&writable.config.path, fs::Permissions::from_mode(0o666)).unwrap();
    assert_eq!(writable.candidates(&node1()).await.remarks[0].args["error.code"], "ssh-config-writable");
}

#[rstest]
#[case::private_group(1000, 1000, 0o664, true)]
#[case::shared_group(1000, 4242, 0o664, false)]
#[case::shared_group_reads(1000, 4242, 0o644, true)]
#[case::foreign_owner(4242, 1000, 0o600, false)]
#[case::root_owns(0, 0, 0o644, true)]
fn an_ssh_config_that_other_users_can_modify_is_ignored(
    #[case] uid: u32,
    #[case] gid: u32,
    #[case] mode: u32,
    #[case] is_used: bool,
) {
    let groups = "root:x:0:\nann:x:1000:\nstaff:x:4242:ann,ops\n";
    assert_eq!(super::query::others_can_modify((uid, gid, mode), ("ann", 1000), groups), !is_used);
}

#[tokio::test]
async fn match_user_sees_the_accounts_of_the_cluster_file_and_of_jump_hosts() {
    let text = "Match host node1 user deploy\n ProxyJump ann@gate\nMatch user ann\n Port 2\n";
    let (_home, fallback) = fallback(text, Omitted { user: false, ..ALL_OMITTED });
    assert!(fallback.candidates(&node1()).await.specific.is_empty());
    let file = Target { user: "deploy".into(), ..node1() };
    let target = fallback.target(&file, &fallback.candidates(&file).await.specific[0], false).await.unwrap();
    let chain: Vec<_> = target.chain().map(|hop| format!("{}@{}", hop.user, hop.endpoint())).collect();
    assert_eq!(chain, ["deploy@10.0.0.1:22", "ann@gate:2"]);
}

#[tokio::test]
async fn unsupported_key_sources_are_reported_once() {
    let (_home, fallback) = fallback("Host node1\n CertificateFile /c\nHost *\n IdentityAgent /a\n", ALL_OMITTED);
    let missing = Error::KeyFile { path: "k".into(), reason: KeyFileReason::Missing };
    let routing = Routing { fallback: Some(fallback), ..Routing::default() };
    let target = Target { auth: Auth::Unavailable(missing.into()), routing, ..node1() };
    let Err(Error::WithSshConfig { notes, .. }) = target.require_key().await else { panic!("no explanation") };
    let codes: Vec<_> = notes.iter().map(|note| note.code.as_str()).collect();
    assert_eq!(codes, ["ssh-config-identity-agent", "ssh-config-certificate-file"]);
}

#[tokio::test]
async fn a_missing_identity_file_is_reported_as_an_ssh_config_error() {
    let (_home, fallback) = fallback("Host node1\n IdentityFile /keys/missing\n", ALL_OMITTED);
    let route = fallback.route(&node1(), "node1").await.unwrap();
    let note = fallback.target(&node1(), &route, false).await.err().unwrap().note();
    assert_eq!(note.args["path"], "/keys/missing");
    assert_eq!(note.args["error.code"], "ssh-config-key-missing");
}

#[tokio::test]
async fn jump_hosts_form_a_chain() {
    let text = "Host node1\n User ops\n ProxyJump b,v@c:3\nHost b\n ProxyJump a\nHost c\n ProxyJump ignored\n\
                Host a\n HostName A.example\n Port 2\nHost *\n User u\n";
    let (_home, fallback) = fallback(text, ALL_OMITTED);
    let route = fallback.route(&node1(), "node1").await.unwrap();
    let target = fallback.target(&node1(), &route, false).await.unwrap();
    assert!(target.sudo.is_some());
    let chain: Vec<_> = target.chain().map(|hop| format!("{}@{}", hop.user, hop.endpoint())).collect();
    assert_eq!(chain, ["ops@10.0.0.1:22", "v@c:3", "u@b:22", "u@a.example:2"]);
    assert_eq!(target.chain().last().unwrap().address.to_string(), "192.0.2.9");
}

#[rstest]
#[case("Host a\n ProxyJump b\nHost b\n ProxyJump a\n", "ssh-config-jump-loop")]
#[case("Host a\n ProxyCommand nc %h %p\n", "ssh-config-proxy-command")]
#[tokio::test]
async fn a_jump_host_loop_or_proxy_command_is_refused(#[case] text: &str, #[case] code: &str) {
    let (_home, fallback) = fallback(text, ALL_OMITTED);
    assert_eq!(fallback.hops(Some("a".into())).await.unwrap_err().note().code, code);
}

#[rstest]
#[case("gw", None, "gw", None)]
#[case("ssh://a@corp@gw:2", Some("a@corp"), "gw", Some(2))]
#[case("[10.0.0.1]", None, "10.0.0.1", None)]
#[case("[fd00::1]", None, "fd00::1", None)]
#[case("u@[fd00::1]:2", Some("u"), "fd00::1", Some(2))]
fn a_proxy_jump_hop_is_parsed_into_user_host_and_port(
    #[case] text: &str,
    #[case] user: Option<&str>,
    #[case] alias: &str,
    #[case] port: Option<u16>,
) {
    assert_eq!(Hop::parse(text), Hop { user: user.map(str::to_owned), alias: alias.to_owned(), port });
}

#[test]
fn percent_tokens_and_variables_are_not_expanded_recursively() {
    let tokens = [('%', "%".to_owned()), ('d', "/home/%h".to_owned()), ('h', "gw".to_owned())];
    let variable = |name: &str| (name == "SITE").then(|| "北京".to_owned());
    assert_eq!(expand("~/${SITE}/%h_%%h_%x${NONE}é", &tokens, variable), "/home/%h/北京/gw_%h_%x${NONE}é");
}

#[test]
fn only_local_addresses_match_in_fib_trie_and_if_inet6() {
    let listing = "  |-- 10.0.0.1\n     /32 universe UNICAST\n  |-- 10.0.0.11\n     /32 host LOCAL\n\
                   fd000000000000000000000000000001 02 40 00 80 eth0\n";
    for (address, expected) in [("10.0.0.11", true), ("10.0.0.1", false), ("fd00::1", true), ("fd00::2", false)] {
        assert_eq!(is_listed(listing, address.parse().unwrap()), expected, "{address}");
    }
}

#[test]
fn cached_routes_are_persisted_and_removed() {
    let directory = tempfile::tempdir().unwrap();
    let open = || RouteCache::for_known_hosts(&directory.path().join("cluster/known_hosts"));
    let (one, two) = ("10.0.0.1:22".parse().unwrap(), "[fd00::2]:22".parse().unwrap());
    let (first, second) = (open(), open());
    first.set(one, Some(CachedRoute::Unproven));
    assert!(open().relies_on_config(one) && !open().relies_on_config(two));
    second.set(two, Some(CachedRoute::Alias("node2".into())));
    first.set(one, None);
    assert_eq!((open().get(one), open().get(two)), (None, Some(CachedRoute::Alias("node2".into()))));
}

fn timeout(phase: Phase) -> Error {
    Error::Timeout { host: "node1".into(), address: String::new(), phase, after: Duration::ZERO }
}

fn refused() -> Error {
    let (host, user) = ("node1".into(), "root".into());
    Error::AuthRefused { host, user, tried: TriedCredentials::Password, methods_left: Vec::new(), partial: false }
}

fn at_bastion(error: Error) -> Error {
    Error::Bastion { host: "node1".into(), bastion: "gw".into(), source: Box::new(error) }
}

fn route(output: &str) -> Route {
    Route { alias: "node1".into(), supplied: Settings::parse("node1", output) }
}

#[rstest]
#[case(timeout(Phase::Connect), true, true)]
#[case(timeout(Phase::Upload), false, false)]
#[case(refused(), true, true)]
#[case(at_bastion(refused()), false, true)]
#[case(at_bastion(Error::KnownHosts { path: "k".into(), reason: Note::new("ssh-binary") }), false, false)]
fn route_fallback_follows_login_failures_but_not_host_key_errors(
    #[case] error: Error,
    #[case] after_file: bool,
    #[case] after_config: bool,
) {
    assert_eq!(Failure { route: Route::default(), error: error.clone() }.allows_another_route(), after_file);
    assert_eq!(Failure { route: route("user ops"), error }.allows_another_route(), after_config);
}

#[test]
fn another_login_is_not_tried_on_an_unreachable_host() {
    let down = Failure { route: Route::default(), error: timeout(Phase::Connect) };
    assert!(down.rules_out(&route("user ops")) && !down.rules_out(&route("proxyjump gw")));
    assert!(!Failure { route: Route::default(), error: refused() }.rules_out(&route("user ops")));
}

#[test]
fn a_down_host_is_reported_as_unreachable_despite_other_route_errors() {
    let no_key = Error::KeyFile { path: "k".into(), reason: KeyFileReason::Missing };
    for (file_error, config_error, expected) in [
        (timeout(Phase::Connect), at_bastion(refused()), vec!["ssh-config-tried"]),
        (no_key, timeout(Phase::Connect), vec!["ssh-config-used", "ssh-config-unused"]),
    ] {
        let failures = [
            Failure { route: Route::default(), error: file_error },
            Failure { route: route("port 2"), error: config_error },
        ];
        let (error, notes) = decisive_error(&failures).unwrap();
        assert!(error.is_offline(), "{error}");
        assert_eq!(notes.iter().map(|note| note.code.as_str()).collect::<Vec<_>>(), expected);
    }
}

#[rstest]
#[case(timeout(Phase::Connect))]
#[case(refused())]
fn a_missing_host_binary_is_reported_after_a_login_on_any_route(#[case] file_error: Error) {
    let missing = Error::Architecture { host: "node1".into(), reason: Note::new(wire::code::SSH_HOST_BINARY) };
    let failures = [
        Failure { route: Route::default(), error: file_error },
        Failure { route: route("proxyjump gw"), error: missing },
    ];
    let (error, notes) = decisive_error(&failures).unwrap();
    assert!(matches!(error, Error::Architecture { .. }), "{error}");
    assert_eq!(
        notes.iter().map(|note| note.code.as_str()).collect::<Vec<_>>(),
        ["ssh-config-used", "ssh-config-unused"]
    );
}
