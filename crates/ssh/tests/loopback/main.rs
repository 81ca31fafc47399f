//! Tests the transport against a real OpenSSH server, sudo and shell.

#![allow(clippy::disallowed_methods, reason = "a real sshd is a process")]
#![allow(clippy::unwrap_used, clippy::panic, reason = "a test ends where it fails")]

mod keys;
mod server;

use std::fs;
use std::net::{IpAddr, Ipv4Addr, TcpListener};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use retry::Retry;
use rstest::rstest;
use server::{PASSWORD, Server, keygen, password};
use ssh::{
    AgentStatus, Binary, Connector, Error, Exit, HelperPipe, KeyFileReason, Limits, OnUnknownKey, Phase, Secret,
    Session, Sudo, SudoReason, Target, Trust,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

/// A helper that echoes its input, and therefore every frame.
const ECHO: &str = "#!/bin/sh\n[ \"$1\" = helper ] || exit 64\necho 'the helper runs' >&2\nexec cat\n";

fn echo_helper() -> Binary {
    Binary::new(ECHO.as_bytes())
}

/// The echo helper, made as large as a real one and as hard to compress as machine code.
fn large_helper(megabytes: usize, seed: u64) -> Binary {
    let mut bytes = ECHO.as_bytes().to_vec();
    let mut x = seed;
    while bytes.len() < megabytes * 1024 * 1024 {
        x = x.wrapping_mul(6364136223846793005).wrapping_add(1442695040888963407);
        let word = (x >> 33).to_le_bytes();
        bytes.extend_from_slice(&word);
    }
    Binary::new(bytes)
}

async fn assert_echoes(pipe: &mut HelperPipe, size: usize) {
    let frame: Vec<u8> = (0..size).map(|i| (i % 251) as u8).collect();
    pipe.send(frame.clone()).await.unwrap();
    assert!(pipe.recv().await.unwrap().unwrap() == frame, "{size} bytes came back changed");
}

async fn start_helper(session: &Session, server: &Server, binary: &Binary) -> HelperPipe {
    session.start_helper(binary, &server.helper_dir()).await.unwrap()
}

/// Waits for the mtime that marks a helper as verified. It is set once the file is synced, shortly after the start.
async fn wait_until_verified(server: &Server, binary: &Binary) -> PathBuf {
    let path = PathBuf::from(server.helper_dir()).join(format!("quorate-{}", binary.sha256()));
    let marked = std::time::UNIX_EPOCH + Duration::from_secs(1_000_000_000);
    let retry = Retry::new(Duration::from_secs(5), Duration::from_millis(10));
    while fs::metadata(&path).unwrap().modified().unwrap() != marked {
        assert!(retry.pause_async().await, "{} is never marked as verified", path.display());
    }
    path
}

#[rstest]
#[case("ed25519")]
#[case("rsa")]
#[case("ecdsa")]
#[tokio::test]
async fn every_kind_of_key_logs_in(#[case] key: &str) {
    let server = Server::start();
    let session = server.connector().connect(&server.target("root", server.key(key), None)).await.unwrap();
    let mut exec = session.exec("cat; echo grumble >&2; exit 7").await.unwrap();
    exec.stdin.write_all(b"hello").await.unwrap();
    exec.stdin.shutdown().await.unwrap();
    let mut text = String::new();
    exec.stdout.read_to_string(&mut text).await.unwrap();
    assert_eq!((text.as_str(), exec.wait().await, exec.stderr().as_str()), ("hello", Exit::Status(7), "grumble\n"));
}

#[rstest]
#[case("KexAlgorithms diffie-hellman-group16-sha512")]
#[case("KexAlgorithms diffie-hellman-group14-sha256")]
#[case("KexAlgorithms ecdh-sha2-nistp384")]
#[case("Ciphers aes256-ctr")]
#[case("Ciphers chacha20-poly1305@openssh.com")]
#[tokio::test]
async fn login_works_with_a_server_limited_to_one_cipher_or_key_exchange(#[case] option: &str) {
    let server = Server::with_config(&format!("UsePAM no\n{option}\n"), None);
    let session = server.connector().connect(&server.root_target()).await.unwrap();
    assert_eq!(session.exec("exit 7").await.unwrap().wait().await, Exit::Status(7));
}

#[tokio::test]
async fn a_failed_login_reports_its_cause() {
    let server = Server::start();
    let connector = server.connector();
    let connect = async |auth| connector.connect(&server.target("root", auth, None)).await.unwrap_err();
    let key_file = |name, passphrase| match server.open(name, passphrase) {
        Err(Error::KeyFile { reason, .. }) => reason,
        other => panic!("{other:?}"),
    };

    server.key("ed25519");
    keygen(server.dir.path(), "stranger", "ed25519", "");
    keygen(server.dir.path(), "locked", "ed25519", "open sesame");
    server.authorize("locked");

    let error = connect(server.key_file_auth("stranger")).await;
    assert!(
        matches!(&error, Error::AuthRefused { methods_left, partial: false, .. }
        if methods_left.contains(&"password".to_owned())),
        "{error}"
    );
    assert!(matches!(connect(password("wrong")).await, Error::AuthRefused { .. }));

    fs::copy(server.path("ed25519.pub"), server.path("public")).unwrap();
    assert_eq!(key_file("public", None), KeyFileReason::PublicKey(AgentStatus::NoSocket));
    assert_eq!(key_file("locked", None), KeyFileReason::Encrypted);
    assert_eq!(key_file("nothing", None), KeyFileReason::Missing);
    assert_eq!(key_file("locked", Some("open barley")), KeyFileReason::WrongPassphrase);
    let locked = server.open("locked", Some("open sesame")).unwrap();
    connector.connect(&server.target("root", locked, None)).await.unwrap();
}

#[tokio::test]
async fn keyboard_interactive_login_uses_the_password() {
    let server = Server::with_config("UsePAM yes\nPasswordAuthentication no\nKbdInteractiveAuthentication yes\n", None);
    let connector = server.connector();
    connector.connect(&server.target("ops", password(PASSWORD), None)).await.unwrap();
    let error = connector.connect(&server.target("ops", password("wrong"), None)).await.unwrap_err();
    assert!(matches!(error, Error::AuthRefused { .. }), "{error}");
}

#[tokio::test]
async fn an_unknown_host_key_is_shown_then_pinned_and_a_changed_one_is_refused() {
    let mut server = Server::start();
    let connector = server.connector_with(OnUnknownKey::Refuse);
    let error = connector.connect(&server.root_target()).await.unwrap_err();
    let key = error.unknown_host_key().expect("the key is shown").clone();
    assert!(key.fingerprint.starts_with("SHA256:"), "{error}");

    connector.trust().pin(std::slice::from_ref(&key)).unwrap();
    connector.connect(&server.root_target()).await.unwrap();
    // The pin is persisted, and the server's second key, of another type, does not count as a change.
    server.connector_with(OnUnknownKey::Refuse).connect(&server.root_target()).await.unwrap();

    let old = server.port;
    let other = Server::start();
    server.port = other.port;
    let moved = Trust::open(server.path("moved"), OnUnknownKey::AcceptNew).unwrap();
    let text = fs::read_to_string(server.path("state/known_hosts")).unwrap();
    fs::write(server.path("moved"), text.replace(&old.to_string(), &other.port.to_string())).unwrap();
    drop(moved);
    let moved = Trust::open(server.path("moved"), OnUnknownKey::AcceptNew).unwrap();
    let error = Connector::new(Arc::new(moved), Limits::default()).connect(&server.root_target()).await.unwrap_err();
    match &error {
        Error::HostKeyChanged { offered, pinned, .. } => {
            assert_eq!(pinned.as_slice(), [(1, key.fingerprint)]);
            assert_ne!(pinned[0].1, offered.fingerprint);
        }
        other => panic!("{other}"),
    }
}

#[tokio::test]
async fn an_unreachable_host_fails_within_the_timeout() {
    let server = Server::start();
    let trust = Arc::new(Trust::open(server.path("state/known_hosts"), OnUnknownKey::AcceptNew).unwrap());
    let limit = Duration::from_millis(500);
    let limits = Limits { connect: limit, key_exchange: limit, ..Limits::default() };
    let connector = Connector::new(trust, limits);
    let frozen = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let closed = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap().local_addr().unwrap().port();
    let at = |address: [u8; 4], port| Target { address: IpAddr::from(address), port, ..server.root_target() };
    let full = tokio::net::TcpSocket::new_v4().unwrap();
    full.bind((Ipv4Addr::LOCALHOST, 0).into()).unwrap();
    let full = full.listen(0).unwrap();
    let _queued = std::net::TcpStream::connect(full.local_addr().unwrap()).unwrap();

    for target in [
        // A host that is off: packets vanish, as they do at a listener whose queue is full.
        at([127, 0, 0, 1], full.local_addr().unwrap().port()),
        // A frozen host: the kernel accepts the connection, but no banner follows.
        at([127, 0, 0, 1], frozen.local_addr().unwrap().port()),
        at([127, 0, 0, 1], closed),
    ] {
        let started = Instant::now();
        let error = connector.connect(&target).await.unwrap_err();
        assert!(error.is_offline(), "{error}");
        assert!(started.elapsed() < Duration::from_millis(900), "{error} after {:?}", started.elapsed());
    }
}

#[tokio::test]
async fn helper_is_uploaded_once_and_replaced_when_damaged() {
    let server = Server::start();
    let session = server.connector().connect(&server.root_target()).await.unwrap();
    let binary = large_helper(2, 1);
    let mut pipe = start_helper(&session, &server, &binary).await;
    let full_size = binary.bytes().len() as u64;
    assert!(
        pipe.uploaded_bytes().is_some_and(|bytes| (full_size / 2..=full_size).contains(&bytes)),
        "{:?}",
        pipe.uploaded_bytes()
    );
    for size in [0, 1, 3, 70_000, 5_000_000] {
        assert_echoes(&mut pipe, size).await;
    }
    assert_eq!(pipe.traffic().sent, pipe.traffic().received);
    assert_eq!(pipe.stderr(), "the helper runs\n");
    pipe.finish().await.unwrap();

    let path = wait_until_verified(&server, &binary).await;
    let restart_uploads = async || {
        let mut pipe = start_helper(&session, &server, &binary).await;
        assert_echoes(&mut pipe, 100).await;
        pipe.uploaded_bytes().is_some()
    };
    assert!(!restart_uploads().await, "the second start uploads nothing");

    let damages: [(&str, &dyn Fn()); 4] = [
        ("cut short", &|| fs::OpenOptions::new().write(true).open(&path).unwrap().set_len(100).unwrap()),
        ("changed", &|| fs::write(&path, vec![b'x'; binary.bytes().len()]).unwrap()),
        ("writable by all", &|| fs::set_permissions(&path, fs::Permissions::from_mode(0o777)).unwrap()),
        ("gone", &|| fs::remove_file(&path).unwrap()),
    ];
    for (what, damage) in damages {
        damage();
        assert!(restart_uploads().await, "{what}: uploaded again");
        wait_until_verified(&server, &binary).await;
        assert!(fs::read(&path).unwrap() == *binary.bytes(), "{what}: repaired");
        assert!(!restart_uploads().await, "{what}: settled");
    }
    let files: Vec<_> = fs::read_dir(server.helper_dir()).unwrap().map(|e| e.unwrap().file_name()).collect();
    assert_eq!(files.len(), 1, "{files:?}");
}

#[tokio::test]
async fn the_upload_uses_zstd_only_if_it_works_on_the_host() {
    let server = Server::start();
    let session = server.connector().connect(&server.root_target()).await.unwrap();
    // Large enough for two compressed parts. gzip needs a thousandth of the size, and zstd much less.
    let padded = |filler: u8| Binary::new([ECHO.as_bytes(), &vec![filler; 17 << 20]].concat());
    let mut pipe = start_helper(&session, &server, &padded(b'a')).await;
    assert!(pipe.uploaded_bytes().is_some_and(|bytes| bytes < 5000), "{:?}", pipe.uploaded_bytes());
    assert_echoes(&mut pipe, 100).await;

    let mut exec = session.exec("mount --bind /bin/true $(command -v zstd)").await.unwrap();
    assert_eq!(exec.wait().await, Exit::Status(0));
    let mut pipe = start_helper(&session, &server, &padded(b'b')).await;
    assert!(pipe.uploaded_bytes().is_some_and(|bytes| bytes > 5000), "{:?}", pipe.uploaded_bytes());
    assert_echoes(&mut pipe, 100).await;
}

#[tokio::test]
async fn an_interrupted_upload_leaves_no_file() {
    let server = Server::start();
    let directory = PathBuf::from(server.helper_dir());
    fs::create_dir_all(&directory).unwrap();
    let left_by_crash = directory.join(".upload.old");
    fs::File::create(&left_by_crash).unwrap().set_modified(std::time::UNIX_EPOCH).unwrap();
    let file_count = || fs::read_dir(&directory).unwrap().count();

    let session = server.connector().connect(&server.root_target()).await.unwrap();
    let retry = Retry::new(Duration::from_secs(60), Duration::from_millis(1));
    let has_started = async {
        while left_by_crash.exists() || file_count() == 0 {
            assert!(retry.pause_async().await, "the upload does not start");
        }
    };
    let (binary, helper_dir) = (large_helper(64, 3), server.helper_dir());
    tokio::select! {
        _ = session.start_helper(&binary, &helper_dir) => panic!("the upload has already ended"),
        () = has_started => session.close().await,
    }
    while file_count() > 0 {
        assert!(retry.pause_async().await, "the partial upload remains");
    }
}

#[tokio::test]
async fn shell_profile_output_is_skipped() {
    let server =
        Server::with_config("", Some("echo welcome to $HOSTNAME; printf 'no line end: '; seq 20000; echo oops >&2\n"));
    let session = server.connector().connect(&server.root_target()).await.unwrap();
    let mut pipe = start_helper(&session, &server, &echo_helper()).await;
    assert_echoes(&mut pipe, 1000).await;
}

#[rstest]
#[case::ends("echo go away; exit 3\n", "go away")]
#[case::endless("yes talk\n", "talk")]
#[tokio::test]
async fn a_broken_shell_is_reported_with_its_output(#[case] bashrc: &str, #[case] expected: &str) {
    let server = Server::with_config("", Some(bashrc));
    let session = server.connector().connect(&server.root_target()).await.unwrap();
    let error = session.start_helper(&echo_helper(), &server.helper_dir()).await.err().unwrap();
    assert!(matches!(&error, Error::Shell { output, .. } if output.contains(expected)), "{error}");
}

#[tokio::test]
async fn the_error_of_a_failed_helper_includes_its_output() {
    let server = Server::start();
    let session = server.connector().connect(&server.root_target()).await.unwrap();
    let binary = Binary::new(b"#!/bin/sh\necho 'no such luck' >&2\nexit 9\n".as_slice());
    let mut pipe = start_helper(&session, &server, &binary).await;
    let error = pipe.recv().await.unwrap_err();
    assert!(
        matches!(&error, Error::Helper { exit: Exit::Status(9), output, .. } if output == "no such luck"),
        "{error}"
    );
    // Sending more than the channel's window to an exited helper fails instead of hanging.
    let sending = tokio::time::timeout(Duration::from_secs(5), pipe.send(vec![0; 8 << 20])).await.expect("it hangs");
    assert!(matches!(sending, Err(Error::Helper { exit: Exit::Status(9), .. })));

    let garbage_helper = Binary::new(b"#!/bin/sh\necho Segmentation fault, or so\nsleep 1\n".as_slice());
    let error = start_helper(&session, &server, &garbage_helper).await.recv().await.unwrap_err();
    assert!(matches!(&error, Error::Frame { reason, .. } if reason.to_string().contains("Segmentation")), "{error}");
}

#[tokio::test]
async fn a_wrong_architecture_bad_directory_or_full_disk_fails_the_upload() {
    let server = Server::start();
    let session = server.connector().connect(&server.root_target()).await.unwrap();
    let mut elf = vec![0; 64];
    elf[..6].copy_from_slice(b"\x7fELF\x02\x01");
    elf[18] = if cfg!(target_arch = "x86_64") { 183 } else { 62 };
    let error = session.start_helper(&Binary::new(elf), &server.helper_dir()).await.err().unwrap();
    assert!(matches!(error, Error::Architecture { .. }), "{error}");
    assert!(!PathBuf::from(server.helper_dir()).exists(), "nothing was created before the refusal");

    let error = session.start_helper(&echo_helper(), "/proc/nowhere").await.err().unwrap();
    assert!(matches!(&error, Error::Upload { output, .. } if output.contains("/proc/nowhere")), "{error}");
    // The host runs out of space while the binary is still being sent.
    let full_dir = server.path("full").display().to_string();
    let mut exec =
        session.exec(&format!("mkdir {full_dir}; mount -t tmpfs -o size=1m tmpfs {full_dir}")).await.unwrap();
    assert_eq!(exec.wait().await, Exit::Status(0));
    let error = session.start_helper(&large_helper(8, 2), &format!("{full_dir}/bin")).await.err().unwrap();
    assert!(matches!(&error, Error::Upload { output, .. } if output.contains("No space left")), "{error}");
}

#[tokio::test]
async fn dropping_the_pipe_ends_the_helper() {
    let server = Server::start();
    let session = server.connector().connect(&server.root_target()).await.unwrap();
    let mark = server.path("ended");
    let script = format!("#!/bin/sh\ncat\ntouch {}\n", mark.display());
    drop(start_helper(&session, &server, &Binary::new(script.into_bytes())).await);
    let retry = Retry::new(Duration::from_secs(3), Duration::from_millis(10));
    while !mark.exists() {
        assert!(retry.pause_async().await, "the helper still runs");
    }
}

#[tokio::test]
async fn a_command_behind_sudo_gets_its_input_and_never_the_password() {
    let server = Server::start();
    for user in ["ops", "free"] {
        let target = server.target(user, password(PASSWORD), Some(Sudo::Password(Secret::new(PASSWORD.into()))));
        let session = server.connector().connect(&target).await.unwrap();
        let mut exec = session.exec_as_root("sh -c 'id -u; cat; echo said >&2; exit 3'").await.unwrap();
        exec.stdin.write_all(b"typed").await.unwrap();
        exec.stdin.shutdown().await.unwrap();
        let mut printed = String::new();
        exec.stdout.read_to_string(&mut printed).await.unwrap();
        assert_eq!((printed.as_str(), exec.wait().await), ("0\ntyped", Exit::Status(3)));
        assert!(exec.stderr().ends_with("said\n") && !exec.stderr().contains("password"), "{}", exec.stderr());
    }
}

#[tokio::test]
async fn sudo_starts_the_helper_or_reports_why_it_refused() {
    let server = Server::start();
    let connector = server.connector();
    let with = |text: &str| Some(Sudo::Password(Secret::new(text.into())));
    let start = async |user: &str, sudo| {
        let session = connector.connect(&server.target(user, password(PASSWORD), sudo)).await.unwrap();
        let mut pipe = session.start_helper(&echo_helper(), &server.helper_dir()).await?;
        assert_echoes(&mut pipe, 10_000).await;
        Ok::<_, Error>(pipe)
    };
    let refused = async |user: &str, sudo| match start(user, sudo).await.err().unwrap() {
        Error::Sudo { reason, .. } => reason,
        other => panic!("{other}"),
    };

    start("ops", with(PASSWORD)).await.unwrap();
    start("free", Some(Sudo::NoPassword)).await.unwrap();
    // An unused password must not be sent ahead of the frames.
    start("free", with(PASSWORD)).await.unwrap();

    assert_eq!(refused("ops", with("wrong")).await, SudoReason::PasswordWrong);
    assert_eq!(refused("ops", Some(Sudo::NoPassword)).await, SudoReason::PasswordNeeded);
    assert!(matches!(refused("guest", with(PASSWORD)).await, SudoReason::NotAllowed(_)));
    assert_eq!(refused("terminal", Some(Sudo::NoPassword)).await, SudoReason::NeedsTty);
    assert!(matches!(start("ops", None).await, Err(Error::NotRoot { .. })));
}

#[tokio::test]
async fn the_password_appears_in_no_process_command_line() {
    let server = Server::start();
    let sudo = Some(Sudo::Password(Secret::new(PASSWORD.into())));
    let session = server.connector().connect(&server.target("ops", password(PASSWORD), sudo)).await.unwrap();
    let _pipe = start_helper(&session, &server, &echo_helper()).await;
    let mut checked = 0;
    for entry in fs::read_dir("/proc").unwrap().flatten() {
        if let Ok(line) = fs::read(entry.path().join("cmdline")) {
            checked += 1;
            let line = String::from_utf8_lossy(&line);
            assert!(!line.contains(PASSWORD), "{line}");
        }
    }
    assert!(checked > 3);
}

#[tokio::test]
async fn the_helper_runs_through_a_bastion_and_bastion_errors_are_reported() {
    let (bastion, server) = (Server::start(), Server::start());
    let connector = server.connector();
    let jump_host = Target { host: "door".into(), ..bastion.root_target() };
    let behind = Target { bastion: Some(Box::new(jump_host.clone())), ..server.root_target() };
    let (one, two) = tokio::join!(connector.connect(&behind), connector.connect(&behind));
    let (one, _two) = (one.unwrap(), two.unwrap());
    // Uploads through a bastion are always compressed.
    let binary = large_helper(1, 3);
    let mut pipe = start_helper(&one, &server, &binary).await;
    assert!(pipe.uploaded_bytes().is_some_and(|sent| sent < binary.bytes().len() as u64));
    assert_echoes(&mut pipe, 3_000_000).await;

    let closed = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap().local_addr().unwrap().port();
    let error = connector.connect(&Target { port: closed, ..behind.clone() }).await.unwrap_err();
    assert!(matches!(&error, Error::Bastion { bastion, .. } if bastion == "door") && error.is_offline(), "{error}");
    let wrong_login = Target { auth: password("wrong"), user: "ops".into(), ..jump_host };
    let error = connector.connect(&Target { bastion: Some(Box::new(wrong_login)), ..behind }).await.unwrap_err();
    assert!(
        matches!(&error, Error::Bastion { source, .. } if matches!(**source, Error::AuthRefused { .. })),
        "{error}"
    );
}

#[tokio::test]
async fn waiting_for_a_hung_helper_to_exit_times_out() {
    let server = Server::start();
    let trust = Arc::new(Trust::open(server.path("state/known_hosts"), OnUnknownKey::AcceptNew).unwrap());
    let limits = Limits { start: Duration::from_secs(1), ..Limits::default() };
    let session = Connector::new(trust, limits).connect(&server.root_target()).await.unwrap();
    let binary = Binary::new(b"#!/bin/sh\nexec sleep 4\n".as_slice());
    let pipe = start_helper(&session, &server, &binary).await;
    let error = pipe.finish().await.unwrap_err();
    assert!(matches!(error, Error::Timeout { phase: Phase::Finish, .. }), "{error}");
}

#[tokio::test]
async fn keepalives_detect_a_frozen_host() {
    let server = Server::start();
    let trust = Arc::new(Trust::open(server.path("state/known_hosts"), OnUnknownKey::AcceptNew).unwrap());
    let limits = Limits { keepalive: Duration::from_millis(200), keepalive_max: 2, ..Limits::default() };
    let session = Connector::new(trust, limits).connect(&server.root_target()).await.unwrap();
    // The helper stops its sshd, and resumes it after the keepalives have expired.
    let binary = Binary::new(b"#!/bin/sh\nsleep 0.5; kill -STOP $PPID; sleep 3; kill -CONT $PPID\n".as_slice());
    let mut pipe = start_helper(&session, &server, &binary).await;
    let started = Instant::now();
    let error = pipe.recv().await.unwrap_err();
    assert!(matches!(&error, Error::Lost { .. }) && error.is_offline(), "{error}");
    assert!(started.elapsed() < Duration::from_millis(2500), "{:?}", started.elapsed());
    assert!(!session.is_open());
}

#[tokio::test]
async fn concurrent_uploads_leave_an_intact_helper() {
    let server = Server::start();
    let connector = server.connector();
    let binary = large_helper(4, 6);
    let upload = async || {
        let session = connector.connect(&server.root_target()).await.unwrap();
        assert_echoes(&mut start_helper(&session, &server, &binary).await, 1000).await;
    };
    tokio::join!(upload(), upload(), upload());
    assert!(fs::read(wait_until_verified(&server, &binary).await).unwrap() == *binary.bytes());
}
