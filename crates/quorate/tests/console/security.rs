//! Sessions, cross-origin requests, and rate and size limits.

use std::io::{Read, Write};
use std::net::TcpStream;

use serde_json::{Value, json};

use crate::support::{Console, quorate};

/// The method and path of every route in the OpenAPI document.
fn routes(console: &Console) -> Vec<(String, String)> {
    let document = console.get("/api/openapi.json").expect(200);
    let mut routes = vec![("GET".to_owned(), "/api/openapi.json".to_owned())];
    for (path, item) in document["paths"].as_object().unwrap() {
        routes
            .extend(item.as_object().unwrap().keys().map(|method| (method.to_uppercase(), path.replace("{id}", "1"))));
    }
    assert!(routes.len() > 8, "{routes:?}");
    routes
}

#[test]
fn every_route_refuses_a_request_without_a_session() {
    let (console, other) = (Console::start(), Console::start());
    let unknown = ("GET".to_owned(), "/api/unknown".to_owned());
    for (method, path) in routes(&console).into_iter().chain([unknown]) {
        if (method.as_str(), path.as_str()) == ("POST", "/api/session") {
            continue;
        }
        let link = format!("Bearer {}", console.used_secret);
        for headers in [&[][..], &[("authorization", other.authorization.as_str())], &[("authorization", &link)]] {
            let code = console.send(&method, &path, headers, String::new()).refusal(401);
            assert_eq!(code, "console-needs-link", "{method} {path}");
        }
    }
}

#[test]
fn every_route_refuses_cross_origin_requests_and_foreign_host_headers() {
    let console = Console::start();
    let session = ("authorization", console.authorization.as_str());
    let cases = [
        (("origin", "http://example.com"), 403),
        (("origin", "http://127.0.0.1:1"), 403),
        (("origin", "null"), 403),
        (("sec-fetch-site", "cross-site"), 403),
        (("sec-fetch-site", "same-site"), 403),
        (("host", "example.com"), 421),
        (("host", "127.0.0.1.example.com"), 421),
        (("host", "example.com@127.0.0.1"), 421),
    ];
    for (method, path) in routes(&console) {
        for (header, status) in cases {
            let reply = console.send(&method, &path, &[session, header], String::new());
            assert_eq!(reply.status, status, "{method} {path} {header:?}");
        }
    }
    console.send("GET", "/", &[("host", "example.com")], String::new()).expect(421);
    // As through an SSH tunnel from another port.
    let tunnel = [session, ("host", "localhost:8080"), ("origin", "http://localhost:8080")];
    console.send("GET", "/api/session", &tunnel, String::new()).expect(200);
}

#[test]
fn a_link_signs_in_once_and_signing_out_ends_the_session() {
    let mut console = Console::start();
    assert_eq!(console.sign_in(&console.used_secret).refusal(401), "console-link-used");
    let secret = console.new_secret();
    console.sign_in(&secret).expect(200);
    assert_eq!(console.get("/api/session").expect(200)["mode"], "operator");
    console.call("DELETE", "/api/session", Value::Null).expect(204);
    console.get("/api/session").expect(401);
}

#[test]
fn sign_in_is_rate_limited_and_sessions_are_not() {
    let console = Console::start();
    let refused = (0..30).map(|_| console.sign_in("guess")).find(|reply| reply.status != 401).unwrap();
    assert_eq!(refused.refusal(429), "console-too-many");
    assert!(refused.headers.contains_key("retry-after"));
    console.get("/api/session").expect(200);
}

#[test]
fn large_bodies_are_refused_before_they_are_read() {
    let console = Console::start();
    let status = |path: &str, rest: String| {
        let mut stream = TcpStream::connect(console.origin.trim_start_matches("http://")).unwrap();
        let request =
            format!("POST {path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: {}\r\n", console.authorization);
        stream.write_all((request + &rest).as_bytes()).unwrap();
        let mut line = [0; 12];
        stream.read_exact(&mut line).unwrap();
        String::from_utf8_lossy(&line).into_owned()
    };
    assert_eq!(status("/api/analysis", "Content-Length: 100000000\r\n\r\n".into()), "HTTP/1.1 413");
    let chunked = format!("Transfer-Encoding: chunked\r\n\r\n1000\r\n{}\r\n", "x".repeat(0x1000));
    assert_eq!(status("/api/session", chunked), "HTTP/1.1 413");
}

#[test]
fn errors_are_json_in_the_language_of_the_request() {
    let console = Console::start();
    assert_eq!(console.call("POST", "/api/what-if", json!({ "without": 1 })).refusal(422), "console-bad-request");
    assert_eq!(console.call("PUT", "/api/what-if", json!({})).refusal(405), "console-bad-request");
    assert_eq!(console.get("/api/unknown").refusal(404), "console-not-found");
    let chinese = console.send("GET", "/api/session", &[("accept-language", "zh-CN,zh;q=0.9")], String::new());
    assert!(!chinese.text.is_ascii(), "{chinese:?}");
}

#[test]
fn the_content_security_policy_forbids_other_origins() {
    let console = Console::start();
    for path in ["/", "/hosts/node1", "/../../etc/passwd"] {
        let page = console.send("GET", path, &[], String::new());
        assert!(page.text.starts_with("<!doctype html>"), "{page:?}");
        let policy = page.headers["content-security-policy"].to_str().unwrap();
        assert!(policy.starts_with("default-src 'none'; script-src 'self';"), "{policy}");
    }
    console.send("GET", "/static/missing.js", &[], String::new()).expect(404);
}

#[test]
fn an_unusable_path_or_port_is_refused_at_startup() {
    let (console, home) = (Console::start(), tempfile::tempdir().unwrap());
    let taken = console.origin.rsplit(':').next().unwrap();
    for args in [&["missing/cluster.yaml"][..], &["."], &["-"], &["--port", taken]] {
        let output = quorate(home.path()).arg("console").args(args).output().unwrap();
        assert_eq!((output.status.code(), output.stdout.len()), (Some(2), 0), "{args:?}");
    }
}
