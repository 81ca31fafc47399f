//! Key authentication: file encodings, passphrases, ssh-agent and certificates.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use retry::Retry;
use ssh::{AgentStatus, Auth, Error, KeyFileReason, Keys, Secret, Target};

use crate::server::{Server, keygen};

/// A real ssh-agent on a socket next to the server's files.
struct Agent {
    socket: PathBuf,
    child: Child,
}

impl Agent {
    fn start(server: &Server) -> Self {
        let socket = server.path("agent");
        let mut command = Command::new("ssh-agent");
        let child = command.arg("-D").arg("-a").arg(&socket).stdout(Stdio::null()).spawn().unwrap();
        let retry = Retry::new(Duration::from_secs(10), Duration::from_millis(10));
        assert!(retry.until_true(|| socket.exists()), "ssh-agent did not start");
        Self { socket, child }
    }

    fn add(&self, key: &Path) {
        self.run(&[key.as_os_str().to_str().unwrap()]);
    }

    fn run(&self, args: &[&str]) {
        let mut command = Command::new("ssh-add");
        let status = command.arg("-q").args(args).env("SSH_AUTH_SOCK", &self.socket).stdin(Stdio::null()).status();
        assert!(status.unwrap().success(), "{args:?}");
    }

    async fn keys(&self) -> Keys {
        Keys::new(Some(self.socket.clone())).await
    }
}

impl Drop for Agent {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn no_passphrase(_: &Path, _: usize) -> Result<Option<Secret>, wire::Note> {
    Ok(None)
}

#[tokio::test]
async fn a_key_file_logs_in_with_any_encoding_or_line_ending() {
    let server = Server::start();
    server.key("ed25519");
    let private = fs::read_to_string(server.path("ed25519")).unwrap();
    let public = fs::read_to_string(server.path("ed25519.pub")).unwrap();
    let utf16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
    let connector = server.connector();
    for (name, bytes) in [
        ("mark", [b"\xef\xbb\xbf", private.as_bytes()].concat()),
        ("trail", private.replace('\n', " \t\n").into_bytes()),
        ("indent", private.lines().map(|l| format!("  {l}\n")).collect::<String>().into_bytes()),
        ("windows", private.replace('\n', "\r\n").into_bytes()),
        ("returns", private.replace('\n', "\r").into_bytes()),
        ("utf16", utf16(&format!("\u{feff}{private}"))),
        ("both", format!("{public}{private}").into_bytes()),
    ] {
        fs::write(server.path(name), bytes).unwrap();
        let auth = server.open(name, None).unwrap_or_else(|e| panic!("{name}: {e}"));
        connector.connect(&server.target("root", auth, None)).await.unwrap_or_else(|e| panic!("{name}: {e}"));
    }
    // The private key is next to the public one.
    connector.connect(&server.target("root", server.key_file_auth("ed25519.pub"), None)).await.unwrap();
    for name in ["alone", "ALONE.PUB"] {
        fs::write(server.path(name), format!("\u{feff}{public}")).unwrap();
        let error = server.open(name, None).unwrap_err();
        assert!(
            matches!(error, Error::KeyFile { reason: KeyFileReason::PublicKey(AgentStatus::NoSocket), .. }),
            "{error}"
        );
    }
}

#[tokio::test]
async fn a_passphrase_is_prompted_for_once_and_never_with_ssh_agent() {
    let server = Server::start();
    let mut keys = Keys::new(None).await;
    for (name, kind) in [("locked", "ed25519"), ("pem", "rsa")] {
        keygen(server.dir.path(), name, kind, "open sesame");
        server.authorize(name);
    }
    // The format that OpenSSL and older ssh-keygen write.
    let rewritten = Command::new("ssh-keygen")
        .args(["-q", "-p", "-m", "PEM", "-P", "open sesame", "-N", "open sesame", "-f"])
        .arg(server.path("pem"))
        .stdout(Stdio::null())
        .status();
    assert!(rewritten.unwrap().success());
    for name in ["locked", "pem"] {
        let mut prompts = 0;
        let mut prompt = |_: &Path, failed_attempts: usize| {
            prompts += 1;
            Ok(Some(Secret::new(if failed_attempts == 0 { "open barley" } else { "open sesame" }.into())))
        };
        for _ in 0..3 {
            let auth = Auth::Keys(keys.load_file(&server.path(name), &mut prompt).unwrap());
            server.connector().connect(&server.target("root", auth, None)).await.unwrap();
        }
        assert_eq!(prompts, 2, "{name}: one wrong answer and one right one");
    }

    let agent = Agent::start(&server);
    // Adds a decrypted copy, because ssh-add has no terminal for the passphrase.
    fs::copy(server.path("locked"), server.path("open")).unwrap();
    let opened = Command::new("ssh-keygen")
        .args(["-q", "-p", "-P", "open sesame", "-N", "", "-f"])
        .arg(server.path("open"))
        .stdout(Stdio::null())
        .status();
    assert!(opened.unwrap().success());
    agent.add(&server.path("open"));
    let auth = Auth::Keys(agent.keys().await.load_file(&server.path("locked"), &mut no_passphrase).unwrap());
    server.connector().connect(&server.target("root", auth, None)).await.unwrap();
}

#[tokio::test]
async fn ssh_agent_keys_log_in_directly_and_through_a_bastion() {
    let (server, jump_server) = (Server::start(), Server::start());
    let agent = Agent::start(&server);
    for kind in ["ed25519", "rsa", "ecdsa"] {
        server.key(kind);
        agent.add(&server.path(kind));
        fs::remove_file(server.path(kind)).unwrap();
        // Only the agent has the private key. Either path identifies it through the `.pub` file.
        for name in [kind.to_owned(), format!("{kind}.pub")] {
            let auth = Auth::Keys(agent.keys().await.load_file(&server.path(&name), &mut no_passphrase).unwrap());
            server.connector().connect(&server.target("root", auth, None)).await.unwrap();
        }
    }
    fs::copy(server.path("authorized"), jump_server.path("authorized")).unwrap();
    // No key is configured, and the default key file does not exist.
    let default_keys = Auth::Keys(agent.keys().await.default_keys(&server.path("none"), &mut no_passphrase).unwrap());
    let bastion = Target { host: "door".into(), ..jump_server.target("root", default_keys.clone(), None) };
    let behind = Target { bastion: Some(Box::new(bastion)), ..server.target("root", default_keys, None) };
    server.connector().connect(&behind).await.unwrap();

    // An agent that fails to sign, or that lacks the key, is reported as the cause.
    let auth = Auth::Keys(agent.keys().await.load_file(&server.path("rsa.pub"), &mut no_passphrase).unwrap());
    agent.run(&["-D"]);
    let error = server.connector().connect(&server.target("root", auth, None)).await.unwrap_err();
    assert!(matches!(error, Error::SigningFailed { .. }), "{error}");
    let error = agent.keys().await.load_file(&server.path("rsa.pub"), &mut no_passphrase).unwrap_err();
    assert!(
        matches!(error, Error::KeyFile { reason: KeyFileReason::PublicKey(AgentStatus::KeyNotLoaded), .. }),
        "{error}"
    );
    drop(agent);
    let error =
        Keys::new(Some(server.path("agent"))).await.load_file(&server.path("rsa.pub"), &mut no_passphrase).unwrap_err();
    assert!(
        matches!(error, Error::KeyFile { reason: KeyFileReason::PublicKey(AgentStatus::Unresponsive(_)), .. }),
        "{error}"
    );
}

/// A server that accepts only certificates.
struct CaServer {
    ca: tempfile::TempDir,
    server: Server,
}

impl CaServer {
    fn start() -> Self {
        let ca = tempfile::tempdir().unwrap();
        keygen(ca.path(), "ca", "ed25519", "");
        let options = format!("UsePAM no\nTrustedUserCAKeys {}\n", ca.path().join("ca.pub").display());
        Self { server: Server::with_config(&options, None), ca }
    }

    fn sign(&self, name: &str, principal: &str) {
        let mut command = Command::new("ssh-keygen");
        command.args(["-q", "-I", "me", "-n", principal, "-s"]).arg(self.ca.path().join("ca"));
        assert!(command.arg(self.server.path(&format!("{name}.pub"))).status().unwrap().success());
    }

    async fn log_in(&self, auth: Auth) -> Result<(), Error> {
        self.server.connector().connect(&self.server.target("root", auth, None)).await.map(drop)
    }
}

#[tokio::test]
async fn a_certificate_next_to_the_key_logs_in() {
    let site = CaServer::start();
    let (server, agent) = (&site.server, Agent::start(&site.server));
    for kind in ["ed25519", "ecdsa", "rsa"] {
        keygen(server.dir.path(), kind, kind, "");
        let refused = site.log_in(server.key_file_auth(kind)).await.unwrap_err();
        assert!(matches!(refused, Error::AuthRefused { .. }), "{refused}");
        site.sign(kind, "root");
        site.log_in(server.key_file_auth(kind)).await.unwrap();
        agent.add(&server.path(kind));
        fs::remove_file(server.path(kind)).unwrap();
        site.log_in(Auth::Keys(agent.keys().await.load_file(&server.path(kind), &mut no_passphrase).unwrap()))
            .await
            .unwrap();
    }
}

#[tokio::test]
async fn a_renewed_certificate_on_disk_logs_in_with_the_key_in_the_agent() {
    let site = CaServer::start();
    let (server, agent) = (&site.server, Agent::start(&site.server));
    for kind in ["ed25519", "rsa"] {
        keygen(server.dir.path(), kind, kind, "");
        // The agent keeps a certificate that the server refuses.
        site.sign(kind, "former");
        agent.add(&server.path(kind));
        let mut encrypt = Command::new("ssh-keygen");
        encrypt.args(["-q", "-p", "-P", "", "-N", "open sesame", "-f"]).arg(server.path(kind)).stdout(Stdio::null());
        assert!(encrypt.status().unwrap().success());
        site.sign(kind, "root");
        for name in [kind.to_owned(), format!("{kind}.pub")] {
            let keys = agent.keys().await.load_file(&server.path(&name), &mut no_passphrase).unwrap();
            site.log_in(Auth::Keys(keys)).await.unwrap_or_else(|error| panic!("{name}: {error}"));
        }
    }
}

#[tokio::test]
async fn a_certificate_only_in_the_agent_logs_in_although_its_key_is_on_disk() {
    let site = CaServer::start();
    let (agent, key) = (Agent::start(&site.server), site.server.path("id"));
    keygen(site.server.dir.path(), "id", "ed25519", "");
    site.sign("id", "root");
    agent.add(&key);
    fs::remove_file(site.server.path("id-cert.pub")).unwrap();
    let mut keys = agent.keys().await;
    for offered in
        [keys.default_keys(&key, &mut no_passphrase).unwrap(), keys.load_file(&key, &mut no_passphrase).unwrap()]
    {
        assert_eq!(offered.len(), 2, "the key and the certificate, once each");
        site.log_in(Auth::Keys(offered)).await.unwrap();
    }
}
