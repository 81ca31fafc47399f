//! The daemons' own sessions on a server that stalls.

use std::time::Duration;

use host_database::mariadb::Session;

use super::scene::wait;
use crate::support::sql_server::{Engine, SqlServer};

#[test]
fn a_late_response_is_not_the_result_of_the_next_query() {
    let server = SqlServer::on_loopback(Engine::MariaDb, &[]);
    let mut session = Session::open_at(&server.as_target().socket, Duration::from_secs(2)).unwrap();
    assert!(session.first::<u8>("SELECT SLEEP(3)").unwrap_err().is_timeout());
    wait(2);
    assert!(session.first::<u8>("SELECT 1").unwrap_err().is_timeout());
}
