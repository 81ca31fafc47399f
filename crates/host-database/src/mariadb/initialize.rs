//! Creates the system tables in an empty data directory, such as a disk that was mounted after the package was installed.

use std::path::Path;
use std::time::Duration;
use std::{fs, io};

use components::server::INSTALL_DB;
use host_system::resources::unit;
use host_system::{Error, command, mounts};

use super::{DATA_DIR, UNIT, foreign_schemas, was_ever_healthy};

const TIMEOUT: Duration = Duration::from_secs(300);
const SYSTEM_SCHEMA: &str = "mysql";
const STAGING_DIR: &str = ".quorate-init";

/// Does nothing if the server has ever run in this cluster: its data may then be on a disk that is not mounted.
pub fn initialize_if_empty() -> Result<(), Error> {
    let data = Path::new(DATA_DIR);
    let has_data = data.join(SYSTEM_SCHEMA).exists() || !foreign_schemas().is_empty();
    if has_data || was_ever_healthy() || mounts::find_unmounted(data).is_some() || !unit::is_stopped(UNIT) {
        return Ok(());
    }
    let staging = data.join(STAGING_DIR);
    let _ = fs::remove_dir_all(&staging);
    fs::create_dir_all(&staging).map_err(Error::file("cannot create", &staging))?;
    command::run_checked("chown", &["mysql:mysql", DATA_DIR, &staging.to_string_lossy()], command::DEFAULT_TIMEOUT)?;
    let directory = format!("--datadir={}", staging.display());
    let arguments = [&INSTALL_DB[1..], &[directory.as_str(), "--skip-log-bin", "--loose-wsrep-on=OFF"]].concat();
    command::run_checked(INSTALL_DB[0], &arguments, TIMEOUT)?;
    activate(&staging, data).map_err(Error::file("cannot initialize", data))
}

/// Moves the new files into the data directory. The system schema is last, because its presence marks the directory as
/// initialized.
fn activate(staging: &Path, data: &Path) -> io::Result<()> {
    // A start that failed for lack of system tables leaves tablespace and log files behind.
    let leftovers = data.join(".quorate-old").join(host_system::clock::now_ms().to_string());
    for entry in fs::read_dir(data)? {
        let name = entry?.file_name();
        if name != "lost+found" && !name.to_string_lossy().starts_with('.') {
            fs::create_dir_all(&leftovers)?;
            fs::rename(data.join(&name), leftovers.join(&name))?;
        }
    }
    for entry in fs::read_dir(staging)? {
        let name = entry?.file_name();
        if name != SYSTEM_SCHEMA {
            fs::rename(staging.join(&name), data.join(&name))?;
        }
    }
    let directory = fs::File::open(data)?;
    rustix::fs::syncfs(&directory)?;
    fs::rename(staging.join(SYSTEM_SCHEMA), data.join(SYSTEM_SCHEMA))?;
    fs::remove_dir(staging)?;
    directory.sync_all()
}
