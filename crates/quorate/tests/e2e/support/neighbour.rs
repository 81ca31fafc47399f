//! An unmanaged MariaDB on a cluster host, installed from the host's packages, with its own port and data.

use crate::support::Demo;

const UNIT: &str = "shop-db";
const OPTIONS: &str = "[mariadbd]\\ndatadir=/srv/shop\\nport=3310\\nsocket=/srv/shop/socket\\npid-file=/srv/shop/pid\\n\
                       innodb_log_file_size=8M\\n";

pub struct Neighbour(&'static str);

impl Neighbour {
    /// `option` is the flag that passes the option file to the server.
    pub fn start(demo: &Demo, host: &'static str, option: &str) -> Self {
        demo.sh(
            host,
            &format!(
                "set -e; printf '{OPTIONS}' > /srv/shop.cnf
                 mariadb-install-db --defaults-file=/srv/shop.cnf --user=mysql >/dev/null
                 printf '[Service]\\nType=notify\\nUser=mysql\\nExecStart=/usr/sbin/mariadbd {option}=/srv/shop.cnf\\n\
                 [Install]\\nWantedBy=multi-user.target\\n' > /etc/systemd/system/{UNIT}.service
                 systemctl enable --quiet --now {UNIT}
                 mariadb --no-defaults --socket=/srv/shop/socket -e 'CREATE DATABASE shop'; sync -f /srv/shop.cnf"
            ),
        );
        Self(host)
    }

    pub fn invocation(&self, demo: &Demo) -> String {
        demo.invocation(self.0, UNIT)
    }

    /// Asserts that after a restart the server has its data and none of the cluster's settings.
    #[track_caller]
    pub fn assert_unchanged(&self, demo: &Demo) {
        let query =
            "mariadb --no-defaults --socket=/srv/shop/socket -NBe 'SELECT @@port, @@extra_port, @@datadir' shop";
        assert_eq!(demo.sh(self.0, &format!("systemctl restart {UNIT} && {query}")), "3310\t0\t/srv/shop/\n");
    }

    pub fn remove(self, demo: &Demo) {
        demo.sh(self.0, &format!("systemctl disable --quiet --now {UNIT} && rm -r /srv/shop"));
    }
}
