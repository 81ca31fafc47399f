//! The database accounts of MaxScale and of a platform's installer.

use model::{Cluster, PlatformKind};
use wire::{Grant, Resource, SqlAuth};

use super::mode;
use crate::shared::placement;

/// MaxScale's account for monitoring and for loading user accounts.
pub const MAXSCALE: &str = "quorate-maxscale";
/// The tables that MaxScale must read to authenticate clients as the members do.
const GRANT_TABLES: [&str; 7] =
    ["user", "db", "tables_priv", "columns_priv", "procs_priv", "proxies_priv", "roles_mapping"];
/// The account with which the installer creates a schema and an account for each of the platform's services.
pub const INSTALLER: &str = "quorate-installer";

/// MaxScale's account, if the cluster uses MaxScale.
pub fn maxscale(cluster: &Cluster) -> Option<Resource> {
    let grant = |privileges: &str, on: String| Grant { privileges: privileges.to_owned(), on };
    let mut grants = vec![grant("REPLICATION CLIENT, SHOW DATABASES", "*.*".to_owned())];
    grants.extend(GRANT_TABLES.map(|table| grant("SELECT", format!("mysql.{table}"))));
    mode::uses_maxscale(cluster).then(|| Resource::SqlAccount {
        user: MAXSCALE.to_owned(),
        host: "%".to_owned(),
        auth: SqlAuth::Password { name: MAXSCALE.to_owned(), value: None },
        grants,
        within: None,
    })
}

/// The account for Cloudpods' installer, ocadm, in place of the root account that the vendor's guide uses (CP-9). It
/// has and can grant all privileges inside schemas, but cannot write to a read-only server or change replication. ocadm
/// looks for GRANT OPTION among the global privileges.
pub fn installer(cluster: &Cluster) -> Option<Resource> {
    let wanted = cluster.platform?.kind == PlatformKind::Cloudpods && placement::prepares_for_installer(cluster);
    let grant = |privileges: &str, on: &str| Grant { privileges: privileges.to_owned(), on: on.to_owned() };
    (wanted && !cluster.database_members().is_empty()).then(|| Resource::SqlAccount {
        user: INSTALLER.to_owned(),
        host: "%".to_owned(),
        auth: SqlAuth::Password { name: INSTALLER.to_owned(), value: None },
        grants: vec![grant("CREATE USER, RELOAD, GRANT OPTION", "*.*"), grant(Grant::ALL_WITH_GRANT_OPTION, "%.*")],
        within: None,
    })
}
