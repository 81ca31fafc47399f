//! `bundle create` against servers with logins, quotas, mirrors, proxies and self-signed certificates.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::atomic::{AtomicI32, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::{Duration, Instant};

use base64::Engine as _;
use net::hash;
use serde_json::{Value, json};

use crate::bundle_fixtures::{chart, image};
use crate::run::{CommandOutput, TestDir};

/// The status line with any additional headers, and the body.
type Reply = (String, Vec<u8>);

fn status(line: &str) -> Reply {
    (line.to_owned(), vec![])
}

fn ok(body: impl Into<Vec<u8>>) -> Reply {
    ("200 OK".to_owned(), body.into())
}

fn basic(login: &str) -> String {
    format!("authorization: Basic {}", base64::engine::general_purpose::STANDARD.encode(login))
}

fn target(request: &str) -> &str {
    request.split(' ').nth(1).unwrap()
}

struct Server {
    address: String,
    requests: Arc<Mutex<Vec<String>>>,
}

impl Server {
    fn start(handler: impl Fn(&str) -> Reply + Send + 'static) -> Self {
        Self::layered(|stream| stream, handler)
    }

    /// Writes its certificate, which is marked as a CA, to `server.crt`.
    fn self_signed(place: &TestDir, handler: impl Fn(&str) -> Reply + Send + 'static) -> Self {
        let key = rcgen::KeyPair::generate().unwrap();
        let mut params = rcgen::CertificateParams::new(["127.0.0.1".to_owned()]).unwrap();
        params.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        let certificate = params.self_signed(&key).unwrap();
        write(place, "server.crt", &certificate.pem());
        let config = rustls::ServerConfig::builder_with_provider(net::crypto::provider());
        let config = config.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
        let config = config.with_single_cert(vec![certificate.der().clone()], key.serialize_der().try_into().unwrap());
        let config = Arc::new(config.unwrap());
        let tls =
            move |stream| rustls::StreamOwned::new(rustls::ServerConnection::new(config.clone()).unwrap(), stream);
        Self::layered(tls, handler)
    }

    fn layered<S: Read + Write>(
        layer: impl Fn(std::net::TcpStream) -> S + Send + 'static,
        handler: impl Fn(&str) -> Reply + Send + 'static,
    ) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let server = Self { address: listener.local_addr().unwrap().to_string(), requests: Arc::default() };
        let requests = Arc::clone(&server.requests);
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten().map(layer) {
                let lines =
                    BufReader::new(&mut stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty());
                let request = lines.collect::<Vec<_>>().join("\n");
                if request.is_empty() {
                    continue;
                }
                let (status, body) = handler(&request);
                let head = format!("HTTP/1.1 {status}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n", body.len());
                let body = if request.starts_with("HEAD") { vec![] } else { body };
                requests.lock().unwrap().push(request);
                let _ = stream.write_all(&[head.into_bytes(), body].concat());
            }
        });
        server
    }

    fn count(&self, text: &str) -> usize {
        self.requests.lock().unwrap().iter().filter(|request| request.contains(text)).count()
    }
}

/// Serves the image layouts `a` and `b` as repositories, under any prefix.
fn registry(place: &TestDir) -> impl Fn(&str) -> Reply + use<> {
    let root = place.path().to_owned();
    for name in ["a", "b"] {
        image(&root.join(name), name.as_bytes());
    }
    move |request: &str| {
        let parts: Vec<_> = target(request).rsplit('/').collect();
        let layout = root.join(parts[2]);
        let index: Value = serde_json::from_slice(&fs::read(layout.join("index.json")).unwrap()).unwrap();
        let digest = if parts[0].contains(':') { parts[0] } else { index["manifests"][0]["digest"].as_str().unwrap() };
        let body = fs::read(layout.join("blobs").join(digest.replace(':', "/"))).unwrap();
        (format!("200 OK\r\ndocker-content-digest: {digest}"), body)
    }
}

fn write(place: &TestDir, name: &str, text: &str) {
    fs::create_dir_all(place.path().join(name).parent().unwrap()).unwrap();
    fs::write(place.path().join(name), text).unwrap();
}

/// Runs `bundle create` and returns its stderr. Every password in these tests contains `hunter`, which must not leak.
#[track_caller]
fn create(place: &TestDir, code: i32, recipe: &str, variables: &[(&str, &str)]) -> String {
    write(place, "bundle.yaml", &format!("name: site\n{recipe}"));
    let _ = fs::remove_file(place.path().join("bundle.tar"));
    let ended =
        CommandOutput::from(place.command().args(["bundle", "create"]).envs(variables.to_vec()).output().unwrap());
    assert_eq!(ended.code, code, "{ended:?}");
    let bundle = fs::read(place.path().join("bundle.tar")).unwrap_or_default();
    assert!(!format!("{ended:?}{}", String::from_utf8_lossy(&bundle)).contains("hunter"), "{ended:?}");
    ended.stderr
}

fn both_images(address: &str) -> String {
    format!("plainHttp: ['{address}']\nimages: ['{address}/a:1', '{address}/b:1']\n")
}

#[test]
fn a_self_signed_registry_is_accepted_once_its_certificate_is_trusted() {
    let place = TestDir::new();
    let server = Server::self_signed(&place, registry(&place));
    let recipe = format!("images: ['{}/a:1']\n", server.address);
    assert!(create(&place, 1, &recipe, &[]).contains("`authorities`"));
    assert_eq!(server.count("GET"), 0);
    create(&place, 0, &format!("{recipe}authorities: server.crt"), &[]);
    create(&place, 0, &recipe, &[("SSL_CERT_FILE", "server.crt")]);
}

#[test]
fn a_bundle_that_exceeds_the_registry_rate_limit_completes_in_several_runs() {
    static QUOTA: AtomicI32 = AtomicI32::new(3);
    let place = TestDir::new();
    let images = registry(&place);
    let server = Server::start(move |request| {
        let counted = request.starts_with("GET") && target(request).contains("/manifests/");
        if counted && QUOTA.fetch_sub(1, Ordering::SeqCst) <= 0 {
            status("429 Quota\r\nretry-after: 21600")
        } else {
            images(request)
        }
    });
    assert!(create(&place, 1, &both_images(&server.address), &[]).contains("registryMirrors"));
    QUOTA.store(1, Ordering::SeqCst);
    create(&place, 0, &both_images(&server.address), &[]);

    // The next bundle fetches only the manifests of the tag that has moved.
    image(&place.path().join("b"), b"changed");
    QUOTA.store(2, Ordering::SeqCst);
    let next = place.run(&["bundle", "create", "--from", "bundle.tar", "-o", "next.tar"]);
    assert_eq!((next.code, QUOTA.load(Ordering::SeqCst)), (0, 0), "{next:?}");
    assert_eq!(place.run(&["bundle", "verify", "next.tar"]).code, 0);
}

#[test]
fn a_throttled_token_server_is_retried_after_the_requested_delay() {
    let (place, first) = (TestDir::new(), OnceLock::new());
    let tokens = Server::start(move |request| match first.get_or_init(Instant::now).elapsed() {
        elapsed if elapsed < Duration::from_secs(2) => status("429 Slow\r\nretry-after: 2"),
        _ if request.contains(&basic("me:hunter2")) => ok(r#"{"token":"good"}"#),
        _ => status("401 No"),
    });
    let challenge = format!("401 No\r\nwww-authenticate: Bearer realm=\"http://{}/\"", tokens.address);
    let images = registry(&place);
    let server = Server::start(
        move |request| if request.contains("Bearer good") { images(request) } else { status(&challenge) },
    );
    let login = json!({ "auths": { &server.address: { "auth": "bWU6aHVudGVyMg==" } } });
    write(&place, ".config/helm/registry/config.json", &login.to_string());
    create(&place, 0, &both_images(&server.address), &[]);
    assert_eq!(tokens.count("GET"), 3);
}

#[test]
fn a_mirror_is_tried_first_and_images_keep_their_names() {
    let place = TestDir::new();
    let (upstream, images) = (Server::start(registry(&place)), registry(&place));
    let query = format!("?ns={}", upstream.address.replace(':', "%3A"));
    let mirror = Server::start(move |request| {
        if target(request).starts_with("/v2/hub/a/") && target(request).ends_with(&query) {
            images(&request.replace(&query, ""))
        } else {
            status("401 No\r\nwww-authenticate: Basic")
        }
    });
    let address = &upstream.address;
    write(&place, ".docker/config.json", &json!({ "auths": { address: { "auth": "bWU6aHVudGVyMg==" } } }).to_string());
    let recipe = |login| {
        format!("{}registryMirrors: {{ '{address}': 'http://{login}{}/v2/hub' }}", both_images(address), mirror.address)
    };
    create(&place, 2, &recipe("me:hunter2@"), &[]);
    assert!(create(&place, 0, &recipe(""), &[]).contains(&mirror.address));
    assert_eq!((upstream.count("/v2/a/"), mirror.count("authorization")), (0, 0));
    let listed: Value = serde_json::from_str(&place.run(&["bundle", "inspect", "--json"]).stdout).unwrap();
    let names: Vec<_> = listed["images"].as_object().unwrap().keys().cloned().collect();
    assert_eq!(names, ["a", "b"].map(|name| format!("{}/{name}:1", address.replace(':', "-"))));
}

#[test]
fn each_hop_of_a_download_selects_its_own_proxy() {
    let place = TestDir::new();
    let storage = Server::start(|_| ok("content"));
    let url = format!("http://{}/file", storage.address);
    let redirect = format!("302 Found\r\nlocation: {url}");
    let origin = Server::start(move |_| status(&redirect));
    let proxy = Server::start(move |request| {
        let allowed = target(request) == url && request.contains(&format!("proxy-{}", basic("me:hunter/2")));
        if allowed { ok("content") } else { status("403 No") }
    });
    let socks = Server::layered(
        |mut stream| {
            stream.read_exact(&mut [0; 3]).and_then(|()| stream.write_all(&[5, 0])).unwrap();
            stream.read_exact(&mut [0; 10]).and_then(|()| stream.write_all(&[5, 0, 0, 1, 0, 0, 0, 0, 0, 0])).unwrap();
            stream
        },
        |_| ok("content"),
    );
    let recipe = format!(
        "files: [{{ from: 'http://{}/file', sha256: {} }}]",
        origin.address,
        hash::digest_bytes(b"content").hex()
    );
    let (http, all) = (format!("http://me:hunter%2F2@{}", proxy.address), format!("socks5://{}", socks.address));
    let counts = || [&origin, &storage, &proxy, &socks].map(|server| server.count("GET"));
    create(&place, 0, &recipe, &[("http_proxy", &http), ("all_proxy", &all), ("no_proxy", &origin.address)]);
    assert_eq!(counts(), [1, 0, 1, 0]);
    create(&place, 0, &recipe, &[("http_proxy", &http), ("NO_PROXY", "corp.test, 127.0.0.0/8")]);
    assert_eq!(counts(), [2, 1, 1, 0]);
    create(&place, 0, &recipe, &[("ALL_PROXY", &all)]);
    assert_eq!(counts(), [2, 1, 1, 1]);
    let refused = create(&place, 1, &recipe.replace("http:", "https:"), &[("HTTPS_PROXY", &http), ("all_proxy", &all)]);
    assert!(refused.contains(&proxy.address) && proxy.count("CONNECT") > 0, "{refused}");
}

#[test]
fn a_chart_repository_login_is_sent_only_to_its_origin() {
    let place = TestDir::new();
    chart(place.path(), "1.0.0");
    let packed = fs::read(place.path().join("web.tgz")).unwrap();
    let cdn = Server::start(move |_| ok(packed.clone()));
    let elsewhere = format!("http://{}/web.tgz", cdn.address);
    let server = Server::self_signed(&place, move |request| {
        let authority = request.lines().find_map(|line| line.strip_prefix("host: ")).unwrap();
        let entry = |url: &str| json!([{ "version": "1.0.0", "urls": [url] }]);
        let entries = json!({
            "absolute": entry(&format!("https://{authority}/web.tgz")),
            "relative": entry("../web.tgz"),
            "foreign": entry(&elsewhere),
        });
        match target(request) {
            _ if !request.contains(&basic("bob@example.com:hunter/2")) => status("401 No"),
            "/repo/index.yaml" => ok(json!({ "entries": entries }).to_string()),
            "/web.tgz" => status("302 Found\r\nlocation: /moved.tgz"),
            "/moved.tgz" => status(&format!("302 Found\r\nlocation: {elsewhere}")),
            _ => status("404 No"),
        }
    });
    let address = &server.address;
    let recipe = |login: &str| {
        let entry = |name| format!("- {{ from: 'https://{login}{address}/repo', name: {name}, version: 1.0.0 }}\n");
        format!("charts:\n{}", ["absolute", "relative", "foreign"].map(entry).concat())
    };
    let trusted = [("SSL_CERT_FILE", "server.crt")];
    let save = |path: &str| {
        let login = "username: bob@example.com\n  password: hunter/2\n  caFile: server.crt\n  certFile: \"\"";
        let text =
            format!("apiVersion: \"\"\nrepositories:\n- name: own\n  url: https://{address}/{path}\n  {login}\n");
        write(&place, ".config/helm/repositories.yaml", &text);
    };
    save("rep");
    assert!(create(&place, 1, &recipe(""), &trusted).contains("helm repo add"));
    create(&place, 1, &recipe("bob:hunter/2@"), &trusted);
    create(&place, 0, &recipe("bob%40example.com:hunter%2F2@"), &trusted);
    save("repo/");
    create(&place, 0, &recipe(""), &[]);
    assert_eq!((cdn.count("GET"), cdn.count("authorization")), (6, 0));
}
