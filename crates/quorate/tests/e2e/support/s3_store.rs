//! An S3 server (moto) on a lab's operator address, with a certificate from its own CA. boto3 inspects its contents.

use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use lab::Site;
use tempfile::TempDir;

use crate::support::eventually;

/// The PyPI packages that moto needs for S3.
const PACKAGES: [&str; 5] =
    ["moto==5.2.7", "flask==3.1.3", "flask-cors==6.1.0", "py-partiql-parser==0.6.3", "PyYAML==6.0.5"];
const PORT: u16 = 9000;
pub const BUCKET: &str = "db-backups";

pub struct Store {
    address: Ipv4Addr,
    directory: TempDir,
    server: Option<Child>,
}

impl Store {
    /// Starts an empty store without a bucket.
    pub fn start(address: Ipv4Addr) -> Self {
        let directory = tempfile::tempdir().unwrap();
        create_certificates(directory.path(), address);
        let mut store = Self { address, directory, server: None };
        store.restart();
        store
    }

    /// Starts the server again, without its previous contents.
    pub fn restart(&mut self) {
        let log = std::fs::File::create(self.directory.path().join("log")).unwrap();
        let server = Command::new(ensure_venv().join("bin/moto_server"))
            .args(["-H", &self.address.to_string(), "-p", &PORT.to_string(), "-c", "store.crt", "-k", "store.key"])
            .current_dir(self.directory.path())
            .stdin(Stdio::null())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap();
        self.server = Some(server);
        eventually("the store listens", Duration::from_secs(20), || {
            std::net::TcpStream::connect((self.address, PORT)).is_ok()
        });
    }

    pub fn create_bucket(&self) {
        self.python("s3.create_bucket(Bucket=bucket)");
    }

    pub fn stop(&mut self) {
        if let Some(mut server) = self.server.take() {
            server.kill().unwrap();
            server.wait().unwrap();
        }
    }

    pub fn endpoint(&self) -> String {
        format!("https://{}:{PORT}", self.address)
    }

    /// The CA certificate, as PEM.
    pub fn ca_certificate(&self) -> Vec<u8> {
        std::fs::read(self.directory.path().join("ca.crt")).unwrap()
    }

    /// The object keys in the bucket.
    pub fn object_keys(&self) -> Vec<String> {
        let print = "for o in s3.list_objects_v2(Bucket=bucket).get('Contents', []): print(o['Key'])";
        self.python(print).lines().map(str::to_owned).collect()
    }

    /// Runs Python code with the client as `s3`, and returns its output.
    #[track_caller]
    pub fn python(&self, lines: &str) -> String {
        let script = format!(
            "import boto3\nbucket = '{BUCKET}'\ns3 = boto3.client('s3', endpoint_url='{}', verify='ca.crt', \
             region_name='us-east-1', aws_access_key_id='a', aws_secret_access_key='b')\n{lines}",
            self.endpoint()
        );
        run(Command::new(ensure_venv().join("bin/python3")).args(["-c", &script]).current_dir(self.directory.path()))
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        self.stop();
    }
}

/// The virtual environment in the lab's cache. It is created in place, because its scripts contain absolute paths.
fn ensure_venv() -> PathBuf {
    let venv = Site::from_env().cache.join(PACKAGES[0]);
    if !venv.join("complete").exists() {
        std::fs::create_dir_all(&venv).unwrap();
        run(Command::new("python3").args(["-m", "venv", "--clear"]).arg(&venv));
        run(Command::new(venv.join("bin/pip")).args(["install", "--quiet"]).args(PACKAGES));
        std::fs::write(venv.join("complete"), "").unwrap();
    }
    venv
}

/// Creates a CA, and a server certificate for the address.
fn create_certificates(directory: &Path, address: Ipv4Addr) {
    std::fs::write(
        directory.join("store.ext"),
        format!("subjectAltName = IP:{address}\nbasicConstraints = CA:FALSE\nextendedKeyUsage = serverAuth\n"),
    )
    .unwrap();
    let key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"];
    let openssl = |args: &[&str]| run(Command::new("openssl").args(args).current_dir(directory));
    let root = ["req", "-x509", "-subj", "/CN=store authority", "-days", "2", "-keyout", "ca.key", "-out", "ca.crt"];
    openssl(&[&root[..], &key].concat());
    let request = ["req", "-subj", "/CN=store", "-keyout", "store.key", "-out", "store.csr"];
    openssl(&[&request[..], &key].concat());
    let sign =
        "x509 -req -in store.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 2 -extfile store.ext -out store.crt";
    openssl(&sign.split(' ').collect::<Vec<_>>());
}

fn run(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|e| panic!("{command:?}: {e}"));
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}
