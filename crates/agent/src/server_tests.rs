//! Tests of the HTTP server over real sockets.

use std::io::{Read, Write};
use std::net::TcpStream as Client;
use std::time::Instant;

use retry::Retry;

use super::*;
use crate::board::{Board, DrainState, ProbeRound};
use crate::router;

/// Starts a server on a free loopback port. It runs until the returned runtime is dropped.
fn server(board: &Arc<Board>, max_connections: usize) -> (tokio::runtime::Runtime, SocketAddr) {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let free = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    runtime.spawn(accept_loop(
        bind(free),
        router(Arc::clone(board)),
        tokio::sync::mpsc::channel(1).0,
        Arc::new(Semaphore::new(max_connections)),
        None,
    ));
    Retry::new(Duration::from_secs(5), Duration::from_millis(5)).until_true(|| Client::connect(free).is_ok());
    (runtime, free)
}

fn send(address: SocketAddr, request: &str) -> String {
    let mut client = Client::connect(address).unwrap();
    client.set_read_timeout(Some(Duration::from_secs(5))).unwrap();
    client.write_all(request.as_bytes()).unwrap();
    let mut response = String::new();
    client.read_to_string(&mut response).unwrap();
    response
}

fn get(address: SocketAddr, path: &str) -> String {
    send(address, &format!("GET {path} HTTP/1.0\r\n\r\n"))
}

#[test]
fn the_verdict_route_serves_cached_health_check_results() {
    let board = Arc::new(Board::new("node1"));
    let (_runtime, address) = server(&board, 8);
    let starting = get(address, "/verdict/database");
    assert!(starting.starts_with("HTTP/1.0 503") && starting.contains("agent-starting"), "{starting}");

    board.publish("database", ProbeRound { ok: true, ..ProbeRound::default() });
    assert!(get(address, "/verdict/database").starts_with("HTTP/1.0 200"));
    let note = Some(wire::Note::new("agent-other-writes").with("host", "node2"));
    board.publish("database", ProbeRound { note, ..ProbeRound::default() });
    let failing = get(address, "/verdict/database");
    assert!(failing.starts_with("HTTP/1.0 503"), "{failing}");
    assert!(failing.contains(r#""note":{"code":"agent-other-writes","args":{"host":"node2"}}"#), "{failing}");

    let old = time_ago(Duration::from_secs(3));
    board.publish_at("gateway", ProbeRound { ok: true, ..ProbeRound::default() }, old);
    let stale = get(address, "/verdict/gateway");
    assert!(stale.starts_with("HTTP/1.0 503") && stale.contains("agent-stale"), "{stale}");
}

#[test]
fn a_drained_member_keeps_its_sessions_only_while_it_is_the_writer() {
    let board = Arc::new(Board::new("node1"));
    let (_runtime, address) = server(&board, 8);
    let drain = |has_clients, age_s| Some(DrainState { has_clients, at: time_ago(Duration::from_secs(age_s)) });
    for (is_writer, state, expected, case) in [
        (true, None, ["200", "200"], "no drain"),
        (true, drain(true, 0), ["404", "200"], "transactions finish on the writer"),
        (false, drain(false, 0), ["404", "503"], "new connections wait for the successor"),
        (false, drain(true, 0), ["503", "503"], "HAProxy must close the sessions of a former writer"),
        (false, drain(false, 2), ["503", "503"], "a session may have been opened since"),
        (false, None, ["503", "503"], "the drain has ended"),
    ] {
        board.publish("database", ProbeRound { ok: is_writer, ..ProbeRound::default() });
        board.set_drain(state);
        let paths = [components::server::DRAIN_CHECK_PATH, "/verdict/database"];
        assert_eq!(paths.map(|path| get(address, path)[9..12].to_owned()), expected, "{case}");
    }
}

#[test]
fn a_restarted_agent_delays_the_response_until_it_has_a_result() {
    let board = Arc::new(Board::new("node1"));
    let (_runtime, address) = server(&board, 8);
    let pending = std::thread::spawn(move || get(address, "/verdict/database"));
    for note in [Some(wire::Note::new("agent-unconfirmed")), None] {
        std::thread::sleep(Duration::from_millis(40));
        board.publish("database", ProbeRound { ok: note.is_none(), note, ..ProbeRound::default() });
    }
    assert!(pending.join().unwrap().starts_with("HTTP/1.0 200"));
}

fn time_ago(age: Duration) -> Duration {
    crate::clock::now().saturating_sub(age)
}

#[test]
fn healthz_and_metrics_are_served_and_invalid_requests_are_rejected() {
    let (_runtime, address) = server(&Arc::new(Board::new("node1")), 8);
    let health = get(address, "/healthz");
    assert!(health.starts_with("HTTP/1.0 200") && health.contains(r#""host":"node1""#), "{health}");
    assert!(get(address, "/metrics").contains("quorate_agent_info{host=\"node1\""));
    assert!(get(address, "/").starts_with("HTTP/1.0 404"));
    assert!(get(address, "/verdict/etcd").starts_with("HTTP/1.0 404"));
    assert!(send(address, "POST /verdict/database HTTP/1.0\r\n\r\n").starts_with("HTTP/1.0 405"));
    assert!(send(address, "nonsense\r\n\r\n").starts_with("HTTP/1.1 400"));
}

#[test]
fn slow_clients_are_disconnected() {
    let (_runtime, address) = server(&Arc::new(Board::new("node1")), 4);
    let mut slow: Vec<_> = (0..4).map(|_| Client::connect(address).unwrap()).collect();
    for client in &mut slow {
        client.write_all(b"GET /heal").unwrap();
    }
    // All permits are taken, so the request waits until the first slow client times out.
    let started = Instant::now();
    assert!(get(address, "/healthz").contains("200"));
    assert!(started.elapsed() < Duration::from_millis(2500), "{:?}", started.elapsed());
}

#[test]
fn bind_retries_until_the_address_is_available() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let address = taken.local_addr().unwrap();
    let bound = runtime.spawn(bind(address));
    std::thread::sleep(Duration::from_millis(300));
    assert!(!bound.is_finished());
    drop(taken);
    let listener = runtime.block_on(async { timeout(Duration::from_secs(5), bound).await }).unwrap().unwrap();
    assert_eq!(listener.local_addr().unwrap(), address);
}
