//! Each fault that a host injects is undone even if the operator dies. The requesting process group is killed right
//! after the host's reply. The fault and the recovery are observed independently of Quorate.

use std::cell::Cell;
use std::net::{IpAddr, SocketAddr, TcpStream, UdpSocket};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use lab::{Health, Lab, LabGuard, Options, Site, Supervisor, Undo};
use runner::Fleet;
use runner::connection::fleet::ConnectOutcome;
use ssh::{Auth, Binary, Limits, OnUnknownKey, Target, Trust};
use wire::fault::{Cut, Direction};
use wire::{Fault, Injection, LockRequest, Note, Reply, Request};

use crate::support::eventually;

const LAB: &str = "e2e-faults";
const CLUSTER: &str = "faults";
const UNIT: &str = "drilled.service";
/// The delay until a host undoes a fault. It leaves time to observe the fault on a busy machine.
const UNDO_DELAY: Duration = Duration::from_secs(5);
/// Longer than any wait, so that a recovery proves an explicit undo.
const LONG_UNDO_DELAY: Duration = Duration::from_secs(120);
/// Slack for a busy machine.
const LIMIT: Duration = Duration::from_secs(60);

/// An operator with a connection to one host and the run lock there.
pub struct Operator {
    runtime: tokio::runtime::Runtime,
    fleet: Fleet,
    token: u64,
}

impl Operator {
    pub fn new(lab: &Lab, host: &str) -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let keys = runtime.block_on(ssh::Keys::new(None)).load_file(&lab.key_file(), &mut |_, _| Ok(None)).unwrap();
        let target = Target {
            host: host.to_owned(),
            address: lab.host(host).unwrap().address.into(),
            port: 22,
            user: "root".to_owned(),
            auth: Auth::Keys(keys),
            sudo: None,
            bastion: None,
            routing: Default::default(),
        };
        let known_hosts = lab.dir().join(format!("known_hosts-{}", std::process::id()));
        let trust = Arc::new(Trust::open(known_hosts, OnUnknownKey::AcceptNew).unwrap());
        let binary = Binary::new(std::fs::read(env!("CARGO_BIN_EXE_quorate")).unwrap());
        let binaries = ssh::HostBinaries::from(&binary);
        let connecting = runner::connection::fleet::connect(vec![target], trust, Limits::default(), &binaries);
        let ConnectOutcome::Fleet(fleet) = runtime.block_on(connecting) else { panic!("an unknown key") };
        assert!(fleet.absent.is_empty(), "{:?}", fleet.absent);
        let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap().as_millis();
        Self { runtime, fleet, token: now.try_into().unwrap() }
    }

    pub fn request(&self, request: Request) -> Result<Reply, Note> {
        let link = self.fleet.links.values().next().unwrap();
        self.runtime.block_on(link.request(request, LIMIT))
    }

    fn take_lock(&self) {
        let (holder, run) = ("a test".to_owned(), "drill".to_owned());
        let request = LockRequest::Acquire { token: self.token, holder, run, control: true };
        assert_eq!(self.request(Request::Lock(request)).unwrap(), Reply::Lock(wire::LockGrant::Granted));
    }

    fn inject(&self, id: &str, fault: Fault, after: Duration) -> Result<Reply, Note> {
        let injection = Injection {
            id: id.to_owned(),
            cluster: CLUSTER.to_owned(),
            token: self.token,
            fault,
            undo_after_ms: after.as_millis().try_into().unwrap(),
        };
        self.request(Request::Inject(injection))
    }

    fn undo(&self, id: &str) {
        assert_eq!(self.request(Request::Undo { id: id.to_owned() }).unwrap(), Reply::Undone);
    }

    /// The note codes of leftover faults on the host.
    fn residue(&self) -> Vec<String> {
        match self.request(Request::Residue) {
            Ok(Reply::Residue(notes)) => notes.into_iter().map(|n| n.code).collect(),
            other => panic!("{other:?}"),
        }
    }

    fn assert_refused(&self, id: &str, fault: Fault, code: &str) {
        let refused = self.inject(id, fault, LONG_UNDO_DELAY).unwrap_err();
        assert_eq!(refused.code, code, "{refused}");
        assert_eq!(self.residue(), [] as [&str; 0], "{code}");
    }
}

/// Two hosts: faults are injected on node1, and node2 observes them.
struct Scene {
    lab: LabGuard,
}

impl Scene {
    fn new() -> Self {
        let filesystems = vec!["/var/lib/etcd=64M".parse().unwrap()];
        let scene = Self { lab: LabGuard::up(Options { filesystems, ..Options::new(LAB, 2) }).unwrap() };
        // A unit with child processes and a heartbeat.
        let unit = "[Service]\nExecStart=/bin/sh -c 'exec 9> /var/lib/etcd/held; sleep infinity & while :; do date +%%s%%N > /run/tick; sleep 0.05; \
                    done'\n[Install]\nWantedBy=multi-user.target\n";
        scene.sh(&format!("printf '%s' \"{unit}\" > /etc/systemd/system/{UNIT}; systemctl enable --now {UNIT}"));
        // The first connection uploads the binary, which must not affect later timings.
        assert_eq!(scene.operator().request(Request::Ping).unwrap(), Reply::Pong);
        scene
    }

    #[track_caller]
    fn sh_on(&self, host: &str, script: &str) -> (i32, String) {
        let output = self.lab.exec(host, &["sh", "-c", script]).unwrap();
        (output.code, format!("{}{}", output.stdout, output.stderr))
    }

    #[track_caller]
    fn sh(&self, script: &str) -> String {
        let (code, output) = self.sh_on("node1", script);
        assert_eq!(code, 0, "{script}: {output}");
        output
    }

    fn is_active(&self) -> bool {
        self.sh_on("node1", &format!("systemctl is-active {UNIT}")).0 == 0
    }

    /// Whether the unit's heartbeat advances.
    fn is_ticking(&self) -> bool {
        let tick = "stat -c %Y%Z /run/tick; cat /run/tick";
        self.sh_on("node1", &format!("{tick} > /run/one; sleep 0.4; {tick} | cmp -s - /run/one")).0 != 0
    }

    fn is_writable(&self) -> bool {
        let write = "f=/var/lib/etcd/w; head -c 100000 /dev/urandom > $f && sync $f; e=$?; rm -f $f; exit $e";
        self.sh_on("node1", write).0 == 0
    }

    /// Whether node2 can ping node1.
    fn answers_ping(&self) -> bool {
        self.sh_on("node2", &format!("ping -c1 -W1 {}", self.address("node1"))).0 == 0
    }

    fn accepts_ssh(&self) -> bool {
        let address = SocketAddr::from((self.address("node1"), 22));
        TcpStream::connect_timeout(&address, Duration::from_millis(500)).is_ok()
    }

    fn address(&self, host: &str) -> IpAddr {
        self.lab.host(host).unwrap().address.into()
    }

    fn operator(&self) -> Operator {
        Operator::new(&self.lab, "node1")
    }

    /// Requests a fault from a separate process, and kills that process once the host has replied.
    fn inject_and_kill_operator(&self, id: &str, fault: &Fault) {
        let marker = self.lab.dir().join(format!("injected-{id}"));
        let mut operator = subprocess("orders_a_fault_until_killed")
            .env("FAULT", serde_json::to_string(fault).unwrap())
            .env("FAULT_ID", id)
            .spawn()
            .unwrap();
        eventually(&format!("{id} is injected"), LIMIT, || {
            assert_eq!(operator.try_wait().unwrap(), None, "the operator of {id} failed");
            // An isolated host's reply arrives only after it has healed.
            marker.exists() || !self.accepts_ssh()
        });
        kill_group(&mut operator);
    }

    /// Asserts that the fault takes effect and is undone automatically.
    fn assert_self_heals(&self, id: &str, fault: Fault, broken: impl Fn() -> bool) {
        self.inject_and_kill_operator(id, &fault);
        let injected = Instant::now();
        assert!(broken(), "{id}: nothing is broken");
        let seen = injected.elapsed();
        assert!(seen < UNDO_DELAY, "{id}: seen only after {seen:?}");
        eventually(&format!("{id} is undone"), UNDO_DELAY + LIMIT, || !broken());
        let healed = injected.elapsed();
        let operator = self.operator();
        eventually(&format!("nothing is left of {id}"), LIMIT, || operator.residue().is_empty());
        println!("{id}: healed {healed:?} after the injection");
    }
}

/// Runs an ignored test of this executable in its own process group.
fn subprocess(name: &str) -> Command {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command.args(["--exact", &format!("drills::faults::{name}"), "--ignored", "--nocapture"]);
    command.stdout(Stdio::null()).process_group(0);
    command
}

fn kill_group(child: &mut std::process::Child) {
    Command::new("kill").args(["-KILL", "--", &format!("-{}", child.id())]).status().unwrap();
    child.wait().unwrap();
}

#[test]
#[ignore = "a part of the test below, run by it in a process of its own"]
fn orders_a_fault_until_killed() {
    let lab = Lab::open(&Site::from_env(), LAB).unwrap();
    let id = std::env::var("FAULT_ID").unwrap();
    let fault = serde_json::from_str(&std::env::var("FAULT").unwrap()).unwrap();
    let operator = Operator::new(&lab, "node1");
    operator.take_lock();
    assert_eq!(operator.inject(&id, fault, UNDO_DELAY).unwrap(), Reply::Injected);
    std::fs::write(lab.dir().join(format!("injected-{id}")), "").unwrap();
    std::thread::sleep(LONG_UNDO_DELAY * 10);
}

#[test]
fn every_injected_fault_is_reverted_after_the_cli_is_killed() {
    let scene = Scene::new();
    let unit = || UNIT.to_owned();
    let cut = |from: Vec<IpAddr>, direction, except| Fault::Cut(Cut { from, direction, except_ssh_of: except });
    let started = Instant::now();

    scene.assert_self_heals("kill", Fault::Kill { unit: unit() }, || !scene.is_active());
    scene.assert_self_heals("freeze", Fault::Freeze { unit: unit() }, || scene.is_active() && !scene.is_ticking());
    let is_stopped = format!("grep -q '^State:.T' /proc/$(systemctl show -p MainPID --value {UNIT})/status");
    scene.assert_self_heals("stall", Fault::Stall { unit: unit() }, || {
        (0..10).any(|_| scene.sh_on("node1", &is_stopped).0 == 0)
    });
    scene.assert_self_heals("inodes", Fault::ExhaustInodes { directory: "/var/lib/etcd".into() }, || {
        !scene.is_writable()
    });
    let (impairment, peers) = (lab::Impairment::Mtu { bytes: 1400 }, vec![scene.address("node2")]);
    let large = format!("ping -c1 -W1 -s 1450 {}", scene.address("node1"));
    scene.assert_self_heals("mtu", Fault::Impair { impairment, peers, except_ssh_of: None }, || {
        scene.answers_ping() && scene.sh_on("node2", &large).0 != 0
    });
    scene.assert_self_heals("stop", Fault::Stop { unit: unit() }, || !scene.is_active());
    // A service that failed on a full disk is restarted once there is space.
    let is_unit_stopped = Cell::new(false);
    scene.assert_self_heals("fill", Fault::Fill { directory: "/var/lib/etcd".into() }, || {
        let full = !scene.is_writable();
        if !is_unit_stopped.replace(true) {
            scene.sh(&format!("systemctl stop {UNIT}"));
        }
        full
    });
    eventually("the service on the disk runs again", LIMIT, || scene.is_active());
    scene.assert_self_heals("cut-all", cut(vec![], Direction::Both, None), || !scene.accepts_ssh());
    scene.assert_self_heals("cut-in", cut(vec![scene.address("node2")], Direction::In, None), || {
        scene.accepts_ssh() && !scene.answers_ping()
    });
    isolation_keeps_only_the_operators_ssh(&scene);
    a_full_disk_fault_is_undone_after_a_reset(&scene);
    refusals(&scene);
    leftover_faults_are_found_and_undone(&scene);
    println!("all faults of hosts: {:?}", started.elapsed());

    supervisors_heal_the_lab(scene);
}

/// Only the operator's SSH passes. The host does not answer ARP for its virtual IP.
fn isolation_keeps_only_the_operators_ssh(scene: &Scene) {
    let vip = format!("{}100", scene.lab.operator().to_string().trim_end_matches(char::is_numeric));
    scene.sh(&format!("ip address add {vip}/32 dev host0"));
    let neighbour = |args: &[&str]| {
        let output = Command::new("ip").args(["neighbour"]).args(args).output().unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    let answers_for = |address: &str| {
        neighbour(&["flush", "to", address]);
        let socket = UdpSocket::bind("0.0.0.0:0").unwrap();
        (0..8).any(|_| {
            let _ = socket.send_to(&[], (address, 9));
            std::thread::sleep(Duration::from_millis(100));
            neighbour(&["show", "to", address]).contains("lladdr")
        })
    };
    assert!(answers_for(&vip), "the address is there before the cut");

    let operator = scene.operator();
    operator.take_lock();
    let fault = Fault::Cut(Cut {
        from: vec![],
        direction: Direction::Both,
        except_ssh_of: Some(IpAddr::V4(scene.lab.operator())),
    });
    assert_eq!(operator.inject("cut-off", fault, LONG_UNDO_DELAY).unwrap(), Reply::Injected);
    assert!(!scene.answers_ping());
    assert!(!answers_for(&vip), "a host that is cut off holds on to its virtual IP");
    // ARP for the host's own address must still work across the cut.
    scene.sh("ip neigh flush all");
    assert!(answers_for(&scene.address("node1").to_string()));
    assert_eq!(operator.request(Request::Ping).unwrap(), Reply::Pong);
    assert!(!scene.operator().residue().is_empty(), "and a new connection is possible");
    operator.undo("cut-off");
    assert!(scene.answers_ping());
    operator.undo("cut-off");
    assert_eq!(operator.residue(), [] as [&str; 0]);
    scene.sh(&format!("ip address del {vip}/32 dev host0"));
}

/// A fault that survives a reset is undone at the next boot.
fn a_full_disk_fault_is_undone_after_a_reset(scene: &Scene) {
    let operator = scene.operator();
    operator.take_lock();
    let fill = Fault::Fill { directory: "/var/lib/etcd".into() };
    assert_eq!(operator.inject("fill-reset", fill, LONG_UNDO_DELAY * 10).unwrap(), Reply::Injected);
    assert!(!scene.is_writable());
    let before = scene.lab.status().unwrap()[0].pid;
    assert_eq!(operator.inject("reset", Fault::Reset, LONG_UNDO_DELAY * 10).unwrap(), Reply::Injected);
    eventually("the host has been reset", LIMIT, || {
        let pid = scene.lab.status().unwrap()[0].pid;
        pid.is_some() && pid != before && scene.accepts_ssh()
    });
    drop(operator);
    eventually("the unit runs again", LIMIT, || scene.is_active());
    assert!(scene.is_writable());
    assert_eq!(scene.operator().residue(), [] as [&str; 0]);
}

fn refusals(scene: &Scene) {
    let operator = scene.operator();
    operator.take_lock();
    let fill = |directory: &str| Fault::Fill { directory: directory.into() };
    operator.assert_refused("a", fill("/usr"), "fault-fill-shared");
    operator.assert_refused("a", fill("/tmp"), "fault-fill-shared");
    operator.assert_refused("a/b", Fault::Reset, "fault-bad-id");
    operator.assert_refused("a", Fault::Stop { unit: "ssh.service".into() }, "fault-unit-refused");
    operator.assert_refused("a", Fault::Kill { unit: "etcd.service".into() }, "fault-unit-not-running");
    let older = Operator { token: operator.token - 1, ..scene.operator() };
    older.assert_refused("a", Fault::Reset, "lock-lost");

    // The injection fails halfway, on a read-only filesystem. Its undo timer must be removed.
    scene.sh(&format!("systemctl stop {UNIT}; mount -o remount,ro /var/lib/etcd"));
    operator.assert_refused("a", fill("/var/lib/etcd"), "host-error");
    scene.sh(&format!("mount -o remount,rw /var/lib/etcd; systemctl start {UNIT}"));

    let freeze = || Fault::Freeze { unit: UNIT.into() };
    // No fault is injected if its undo cannot be scheduled.
    scene.sh("mv /usr/bin/systemd-run /usr/bin/systemd-run.away");
    operator.assert_refused("a", freeze(), "host-error");
    assert!(scene.is_ticking());
    scene.sh("mv /usr/bin/systemd-run.away /usr/bin/systemd-run");

    assert_eq!(operator.inject("twice", freeze(), LONG_UNDO_DELAY).unwrap(), Reply::Injected);
    assert_eq!(operator.inject("twice", freeze(), LONG_UNDO_DELAY).unwrap_err().code, "fault-exists");
    assert!(!scene.is_ticking());
    operator.undo("twice");
    assert!(scene.is_ticking());
    assert_eq!(operator.residue(), [] as [&str; 0]);
}

/// Leftover faults are found even without a record, and an undo by ID removes them.
fn leftover_faults_are_found_and_undone(scene: &Scene) {
    let operator = scene.operator();
    scene.sh("nft add table inet quorate-drill-lost");
    scene.sh("touch /var/lib/etcd/.quorate-drill-lost");
    scene.sh("printf '[Service]\\nExecStart=/bin/true\\n' > /etc/systemd/system/quorate-drill-lost.service");
    scene.sh("systemd-run --quiet --on-active=600 --unit=quorate-drill-lost.service");
    let unit = r#"{"cluster":"faults","entries":[{"key":"unit:drilled.service","before":"nothing"}]}"#;
    scene.sh(&format!("echo '{unit}' > /var/lib/quorate/manifest.json; systemctl kill -s STOP {UNIT}"));
    let mut found = operator.residue();
    found.dedup();
    assert_eq!(found, ["residue-table", "residue-unit", "residue-file", "residue-frozen"]);
    operator.undo("lost");
    assert_eq!(operator.residue(), ["residue-frozen"]);
    scene.sh(&format!("systemctl kill -s CONT {UNIT}"));
    assert_eq!(operator.residue(), [] as [&str; 0]);

    // Uninstalling a cluster also undoes its faults.
    operator.take_lock();
    assert_eq!(operator.inject("last", Fault::Freeze { unit: UNIT.into() }, LONG_UNDO_DELAY).unwrap(), Reply::Injected);
    let withdraw = Request::Withdraw { token: operator.token, cluster: CLUSTER.into(), delete_data: false };
    assert!(matches!(operator.request(withdraw), Ok(Reply::Withdrawn { .. })));
    assert!(scene.is_ticking());
    assert_eq!(operator.residue(), [] as [&str; 0]);
}

#[test]
#[ignore = "a part of the test above, run by it in a process of its own"]
fn breaks_hosts_from_outside_until_killed() {
    let mut lab = Lab::open(&Site::from_env(), LAB).unwrap();
    let program = env!("CARGO_BIN_EXE_quorate").into();
    let supervisor = Supervisor { program, args: ["lab", "--name", LAB, "supervise"].map(str::to_owned).into() };
    drop(lab.arm_undo_with(&supervisor, UNDO_DELAY, Undo::Start(vec!["node1".into()])).unwrap());
    drop(lab.arm_undo_with(&supervisor, UNDO_DELAY, Undo::Resume(vec!["node2".into()])).unwrap());
    lab.kill("node1").unwrap();
    lab.pause("node2").unwrap();
    std::fs::write(lab.dir().join("broken"), "").unwrap();
    std::thread::sleep(LONG_UNDO_DELAY * 10);
}

/// A killed and a paused host are recovered by `quorate lab supervise`.
fn supervisors_heal_the_lab(scene: Scene) {
    let broken: &Path = &scene.lab.dir().join("broken");
    let mut operator = subprocess("breaks_hosts_from_outside_until_killed").spawn().unwrap();
    eventually("two hosts are broken", LIMIT, || broken.exists());
    kill_group(&mut operator);
    let health = || scene.lab.status().unwrap().into_iter().map(|h| h.health).collect::<Vec<_>>();
    assert_eq!(health(), [Health::Dead, Health::Paused]);
    eventually("the supervisors have healed the lab", UNDO_DELAY + LIMIT, || scene.lab.pending_undo_jobs().is_empty());
    assert_eq!(health(), [Health::Running; 2]);
    assert!(scene.answers_ping());
}
