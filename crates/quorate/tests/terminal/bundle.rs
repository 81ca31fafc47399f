//! Creates and inspects bundles, and reads them with standard tools.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::path::Path;
use std::sync::{Arc, Mutex};

use serde_json::Value;

use crate::bundle_fixtures::{chart, image, noise};
use crate::messages::{Expected, Says, msg};
use crate::run::{CommandOutput, TestDir};

const RECIPE: &str = "name: site 1
archives: [{ from: image, as: hub.example.com/team/web:1 }]
charts: [{ from: web.tgz }]
files: [{ from: big.iso }, { from: 文档, as: docs }]
";

fn dir_with_bundle_sources() -> TestDir {
    let place = TestDir::new();
    image(&place.path().join("image"), &noise(1, 300_000));
    chart(place.path(), "1.2.0+b");
    fs::create_dir(place.path().join("文档")).unwrap();
    for (name, bytes) in [("big.iso", noise(2, 2 << 20)), ("文档/a b.txt", vec![]), ("bundle.yaml", RECIPE.into())] {
        fs::write(place.path().join(name), bytes).unwrap();
    }
    place
}

#[track_caller]
fn assert_output(code: i32, ended: CommandOutput, expected: &[Expected]) -> String {
    let all = format!("{}{}", ended.stdout, ended.stderr);
    assert!(ended.code == code && expected.iter().all(|text| all.says(text)), "{}: {all}", ended.code);
    ended.stdout
}

#[test]
fn a_split_bundle_is_an_oci_layout_with_a_signed_repository() {
    let place = dir_with_bundle_sources();
    let saved = format!("\u{feff}{}", RECIPE.replace("name: ", "name：").replace('\n', "\r\n"));
    fs::write(place.path().join("bundle.yaml"), saved).unwrap();
    let created = assert_output(
        0,
        place.run(&["bundle", "create", "--part-size", "1M"]),
        &["bundle.tar.003".into(), "images 1, charts 1, files 2".into()],
    );
    let signer = created.rsplit("signer: ").next().unwrap().trim();
    let verified =
        assert_output(0, place.run(&["bundle", "verify", "--signer", signer]), &[msg!("bundle-signer-matches")]);
    assert!(!verified.says(msg!("bundle-signer")), "{verified}");
    assert_output(0, place.run(&["bundle", "verify"]), &[msg!("bundle-signer-unchecked"), signer.into()]);
    assert_output(
        2,
        place.run(&["bundle", "verify", "--signer", &"A".repeat(128)]),
        &[msg!("note-bundle-other-signer")],
    );
    assert_output(2, place.run(&["bundle", "create"]), &[msg!("note-bundle-exists")]);
    let listed: Value =
        serde_json::from_str(&place.run(&["bundle", "inspect", "bundle.tar.001", "--json"]).stdout).unwrap();
    let names = |kind: &str| listed[kind].as_object().unwrap().keys().cloned().collect::<Vec<_>>().join(", ");
    assert_eq!(names("images"), "charts/web:1.2.0_b, hub.example.com/team/web:1");
    let files = "charts/index.yaml, charts/web-1.2.0+b.tgz, debian/InRelease, debian/Packages, files/big.iso, files/docs/a b.txt";
    assert_eq!(names("files"), files);

    fs::write(place.path().join("key.asc"), signer::keyring(signer).unwrap()).unwrap();
    let blob = |path: &str| format!("out/blobs/{}", listed["files"][path].as_str().unwrap().replace(':', "/"));
    let (release, index) = (blob("debian/InRelease"), blob("charts/index.yaml"));
    let script = format!(
        "set -e; mkdir out; cat bundle.tar.* | tar -xC out; test -e out/oci-layout; cmp big.iso {}; cat {index}
         sed '/^[-=]/d' key.asc | base64 -d > key.gpg; gpgv --keyring ./key.gpg {release}",
        blob("files/big.iso")
    );
    if without_lab::has_tool("gpgv") {
        assert_output(
            0,
            place.shell(&script),
            &["Good signature".into(), r#""appVersion": "1.10""#.into(), r#""hidden": "true""#.into()],
        );
    }

    assert_output(
        2,
        place.shell("printf x | dd of=bundle.tar.002 bs=1 seek=9 conv=notrunc; $quorate bundle verify"),
        &["files/big.iso".into()],
    );
    for part in ["bundle.tar.001", "bundle.tar.002"] {
        assert_output(
            2,
            place.shell(&format!("mv {part} away; $quorate bundle inspect; code=$?; mv away {part}; exit $code")),
            &[part.into()],
        );
    }
    assert_output(
        2,
        place.shell("rm bundle.tar.003; $quorate bundle verify"),
        &["bundle.tar.003".into(), "missing".into()],
    );
    assert_output(2, place.run(&["bundle", "verify", "web.tgz"]), &[msg!("note-bundle-none")]);
}

#[test]
fn an_empty_checksum_in_a_recipe_causes_a_warning() {
    let place = TestDir::new();
    fs::write(place.path().join("bundle.yaml"), "name: site\nfiles:\n  - from: cluster.yaml\n    sha256:\n").unwrap();
    assert_output(0, place.run(&["bundle", "create"]), &[msg!("no-value", key = "sha256", line = 4)]);
}

#[test]
fn a_new_engine_signing_key_is_reported_once() {
    let place = TestDir::new();
    // An existing output stops the build before it downloads anything.
    fs::write(place.path().join("existing.img"), "").unwrap();
    for is_new in [true, false] {
        let ended = place.run(&["engines", "build", "--output", "existing.img", "--key", "new.key"]);
        assert!(ended.stderr.says(msg!("note-engines-exists")) && place.path().join("new.key").exists(), "{ended:?}");
        assert_eq!(ended.stderr.says(msg!("note-engines-new-key", path = "new.key")), is_new, "{ended:?}");
    }
}

#[test]
fn an_incremental_bundle_contains_only_the_difference() {
    let place = dir_with_bundle_sources();
    assert_output(0, place.run(&["bundle", "create"]), &[]);
    let change = "sed -i 's/, { from: 文档, as: docs }/, { from: bundle.yaml }/' bundle.yaml; $quorate bundle create --from bundle.tar -o next.tar";
    assert_output(0, place.shell(change), &[msg!("bundle-partial", size = "2.3 MiB")]);
    assert!(fs::metadata(place.path().join("next.tar")).unwrap().len() < 20_000);
    assert_output(0, place.run(&["bundle", "verify", "next.tar"]), &[]);
    assert_output(
        0,
        place.run(&["bundle", "diff", "bundle.tar", "next.tar"]),
        &["+ files/bundle.yaml\n- files/docs/a b.txt\n1 new, 0 changed".into()],
    );
}

/// A registry that requires a token, redirects blob requests, and cuts off every full download halfway. It also serves
/// a chart repository, and logs all requests.
fn flaky_registry(directory: &Path) -> (String, Arc<Mutex<Vec<String>>>) {
    let (listener, directory) = (TcpListener::bind("127.0.0.1:0").unwrap(), directory.to_owned());
    let (address, requests) = (listener.local_addr().unwrap().to_string(), Arc::<Mutex<Vec<String>>>::default());
    let (server_address, log) = (address.clone(), Arc::clone(&requests));
    let read = move |name: &str| fs::read(directory.join(name)).unwrap();
    let blob =
        move |read: &dyn Fn(&str) -> Vec<u8>, digest: &str| read(&format!("image/blobs/{}", digest.replace(':', "/")));
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let lines: Vec<_> =
                BufReader::new(&stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()).collect();
            let header = |name| lines.iter().find_map(|line| line.strip_prefix(name)).unwrap_or_default();
            let (path, from) =
                (lines[0].split(' ').nth(1).unwrap(), header("range: bytes=").trim_end_matches('-').parse().ok());
            let (last, authorization) = (path.rsplit('/').next().unwrap(), header("authorization: "));
            log.lock().unwrap().push(format!("{path} {from:?} {authorization}"));
            let top = || {
                serde_json::from_slice::<Value>(&read("image/index.json")).unwrap()["manifests"][0]["digest"].clone()
            };
            let (status, body) = match path.split('/').nth(1).unwrap() {
                "v2" if authorization != "Bearer good" => {
                    (format!("401 No\r\nwww-authenticate: Bearer realm=\"http://{server_address}/token/\""), vec![])
                }
                "v2" if last == "1.2.0_b" => ("200 OK".to_owned(), read("chart.json")),
                "v2" if last == "1" => ("200 OK".to_owned(), blob(&read, top().as_str().unwrap())),
                "v2" if path.contains("/manifests/sha256") => ("200 OK".to_owned(), blob(&read, last)),
                "v2" if path.contains("/blobs/") => (format!("307 Go\r\nlocation: /store/{last}"), vec![]),
                "token" if authorization == "Basic bWU6aHVudGVyMg==" => {
                    ("200 OK".to_owned(), br#"{"token":"good"}"#.into())
                }
                "store" => (
                    if from.is_some() { "206 Rest" } else { "200 OK" }.to_owned(),
                    blob(&read, last).split_off(from.unwrap_or(0)),
                ),
                "charts" if last == "index.yaml" => {
                    ("200 OK".to_owned(), b"entries:\n  web:\n  - { version: 1.2.0+b, urls: [web.tgz] }".into())
                }
                "charts" => ("200 OK".to_owned(), read(last)),
                _ => ("404 None".to_owned(), vec![]),
            };
            let sent = if path.starts_with("/store") && from.is_none() { body.len() / 2 } else { body.len() };
            let head = format!("HTTP/1.1 {status}\r\ncontent-length: {}\r\nconnection: close\r\n\r\n", body.len());
            let _ = stream.write_all(&[head.as_bytes(), &body[..sent]].concat());
        }
    });
    (address, requests)
}

#[test]
fn all_download_failures_are_listed_and_the_next_run_resumes() {
    let place = dir_with_bundle_sources();
    let (server, requests) = flaky_registry(place.path());
    let create = |tags: &str, version: &str, files: &str| {
        let images: Vec<_> = tags.split(' ').map(|tag| format!("'{server}/web:{tag}'")).collect();
        let chart = format!("{{ from: 'http://{server}/charts', name: web, version: {version} }}");
        let recipe = format!(
            "name: a\nplainHttp: ['{server}']\nimages: [{}]\ncharts: [{chart}]\nfiles: [{files}]",
            images.join(", ")
        );
        fs::write(place.path().join("bundle.yaml"), recipe).unwrap();
        place.run(&["bundle", "create"])
    };
    assert_output(1, create("1", "1.2.0+b", ""), &["docker login".into()]);
    fs::create_dir(place.path().join(".docker")).unwrap();
    let login = serde_json::json!({ "auths": { &server: { "auth": "bWU6aHVudGVyMg==" } } });
    fs::write(place.path().join(".docker/config.json"), login.to_string()).unwrap();
    let failed = create("2 1", "9", &format!("{{ from: absent }}, {{ from: 'http://me:hunter2@{server}/a' }}"));
    assert!(!failed.stderr.contains("hunter2"), "{failed:?}");
    assert_output(
        1,
        failed,
        &[
            msg!("note-bundle-download-status", status = 404).on("web:2"),
            msg!("note-bundle-chart-unlisted", versions = "1.2.0+b"),
            msg!("note-bundle-unreadable", path = "*absent"),
            "`sha256`".into(),
            msg!("note-bundle-incomplete", count = 4),
        ],
    );
    let stored = || {
        std::mem::take(&mut *requests.lock().unwrap())
            .into_iter()
            .filter(|line| line.starts_with("/store"))
            .collect::<Vec<_>>()
    };
    let first = stored();
    assert!(
        first.len() == 4 && first.iter().filter(|line| line.contains("Some(")).count() == 2,
        "each download resumes at its offset: {first:?}"
    );
    assert!(first.iter().all(|line| !line.contains("Bearer")), "no token follows a redirect: {first:?}");
    assert_output(0, create("1", "1.2.0+b", ""), &["images 1, charts 1".into()]);
    assert_eq!(stored(), [""; 0]);
    assert_output(0, place.shell("$quorate bundle verify && ! ls -d .bundle.tar*"), &[]);
}

#[test]
fn a_recipe_accepts_a_plain_path_for_a_file_or_chart() {
    let place = dir_with_bundle_sources();
    fs::write(
        place.path().join("bundle.yaml"),
        "name: a\ncharts: [web.tgz]\nfiles:\n- big.iso\n- { from: web.tgz, as: 1.10 }",
    )
    .unwrap();
    assert_output(0, place.run(&["bundle", "create"]), &["charts 1".into()]);
    assert_output(0, place.run(&["bundle", "inspect"]), &["files/big.iso".into(), "files/1.10".into()]);
    fs::write(place.path().join("bundle.yaml"), "name: a\nfiles: [{ form: a }]").unwrap();
    assert_output(2, place.run(&["bundle", "create", "-o", "next.tar"]), &["form".into(), "from".into()]);
}

#[test]
fn a_chart_is_pulled_from_an_oci_registry() {
    let place = dir_with_bundle_sources();
    let (packed, blobs) = (fs::read(place.path().join("web.tgz")).unwrap(), place.path().join("image/blobs/sha256"));
    let digest = net::hash::digest_bytes(&packed);
    fs::write(blobs.join(digest.hex()), &packed).unwrap();
    let kind = "application/vnd.cncf.helm.chart.content.v1.tar+gzip";
    let layer = serde_json::json!({ "mediaType": kind, "digest": digest, "size": packed.len() });
    let config = serde_json::json!({ "digest": digest, "size": 0 });
    let manifest = serde_json::json!({ "schemaVersion": 2, "config": config, "layers": [layer] });
    fs::write(place.path().join("chart.json"), manifest.to_string()).unwrap();
    let (server, _) = flaky_registry(place.path());
    fs::create_dir(place.path().join(".docker")).unwrap();
    let login = serde_json::json!({ "auths": { &server: { "auth": "bWU6aHVudGVyMg==" } } });
    fs::write(place.path().join(".docker/config.json"), login.to_string()).unwrap();
    let chart = format!("{{ from: 'oci://{server}/charts', name: web, version: 1.2.0+b }}");
    fs::write(place.path().join("bundle.yaml"), format!("name: a\nplainHttp: ['{server}']\ncharts: [{chart}]"))
        .unwrap();
    assert_output(0, place.run(&["bundle", "create"]), &["charts 1".into()]);
    assert_output(
        0,
        place.run(&["bundle", "inspect", "--json"]),
        &["charts/web-1.2.0+b.tgz".into(), digest.hex().into()],
    );
}

#[test]
fn likely_recipe_and_option_mistakes_are_reported() {
    let place = dir_with_bundle_sources();
    fs::create_dir(place.path().join("disk")).unwrap();
    let files = RECIPE.replace("{ from: big.iso }", "{ from: web.tgz, as: bin/ }, { from: disk }");
    fs::write(place.path().join("bundle.yaml"), format!("{files}platforms: [x86_64, linux/aarch64, s390x]")).unwrap();
    assert_output(2, place.run(&["bundle", "create", "-o", "new/"]), &["--output".into()]);
    assert_output(
        0,
        place.run(&["bundle", "create"]),
        &[
            msg!("note-bundle-no-platform", has = "linux/amd64, linux/s390x", platforms = "linux/arm64"),
            msg!("note-bundle-empty-directory", path = "*disk"),
        ],
    );
    assert_output(0, place.run(&["bundle", "inspect"]), &["files/bin/web.tgz".into()]);
    assert_output(
        2,
        place.run(&["bundle", "create", "-o", "next.tar", "--from", "bundle.tar", "--key", "typo"]),
        &[msg!("note-bundle-former-signer")],
    );
    assert!(!place.path().join("typo").exists());
}
