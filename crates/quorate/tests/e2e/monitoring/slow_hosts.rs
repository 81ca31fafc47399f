//! Hosts behind a slow link or with a slow login are reachable. Lost hosts are still reported quickly.

use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use crate::large::cluster_file;
use crate::support::{Demo, eventually};

const ROUND_TRIP: Duration = Duration::from_millis(200);
/// Simulates a name server that times out: once while sshd authenticates, and once while it opens the session.
const SLOW_LOGIN: &str = "sed -i -e '1i account optional pam_exec.so /bin/sleep 6' \
                          -e '1i session optional pam_exec.so type=open_session /bin/sleep 6' /etc/pam.d/sshd";

fn unreachable(demo: &Demo, code: i32) -> Vec<String> {
    let status = demo.status().expect(code).json();
    let hosts = status["hosts"].as_array().unwrap().iter().filter(|host| host["reached"] == false);
    hosts.map(|host| host["host"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn a_slow_link_and_a_slow_login_are_not_an_outage() {
    let mut demo = Demo::with("e2e-distant", &cluster_file(6), 6);
    demo.sh("node4", &format!("cat > /root/delay.py <<'END'\n{}END", include_str!("../fixtures/delay.py")));
    demo.sh("node4", &format!("systemd-run python3 /root/delay.py {}", ROUND_TRIP.as_secs_f64() / 2.0));
    let ssh_address = SocketAddr::new(demo.cluster().hosts[3].address, 22);
    eventually("the link is delayed", Duration::from_secs(30), || {
        let started = Instant::now();
        TcpStream::connect_timeout(&ssh_address, Duration::from_secs(1)).is_ok() && started.elapsed() >= ROUND_TRIP
    });
    demo.apply().expect(0);

    demo.sh("node4", SLOW_LOGIN);
    let started = Instant::now();
    assert_eq!(unreachable(&demo, 0), [""; 0]);
    assert!(started.elapsed() >= Duration::from_secs(12), "the login was not slow: {:?}", started.elapsed());
    demo.apply().expect(0);

    demo.sh("node4", "sed -i /pam_exec/d /etc/pam.d/sshd");
    demo.lab.kill("node5").unwrap();
    demo.lab.pause("node6").unwrap();
    let started = Instant::now();
    assert_eq!(unreachable(&demo, 3), ["node5", "node6"]);
    // Only the duration proves that lost hosts do not get the longer timeout of a slow login.
    assert!(started.elapsed() < Duration::from_secs(15), "{:?}", started.elapsed());
}
