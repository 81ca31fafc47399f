//! State transfers that Galera starts by itself.

use crate::everyday::scene::{LIMIT, Mode, Scene};
use crate::support::{Demo, eventually};

#[test]
fn a_full_state_transfer_is_recorded_in_the_history() {
    let mut scene = Scene::new(Demo::deployed("e2e-galera-copied"), Mode::Galera);
    scene.begin();
    let has_copy = || scene.demo.run(&["history", "--json"]).expect(0).stdout.contains("history-galera-copied");
    scene.demo.sh(scene.member, "systemctl restart mariadb");
    scene.await_health();
    assert!(!has_copy());
    // No donor has the writes of another cluster.
    let change_uuid = "sed -i 's/^uuid:.*/uuid: 11111111-1111-1111-1111-111111111111/' /var/lib/mysql/grastate.dat";
    scene.demo.sh(scene.member, &format!("systemctl stop mariadb && {change_uuid} && systemctl start mariadb"));
    eventually("the copy is recorded", LIMIT, has_copy);
}
