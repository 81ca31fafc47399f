//! End to end: the real program against real systemd hosts, each test in a lab of its own.
//!
//! What is proved here is proved by looking at the hosts, not by believing the program's own output.
#![allow(clippy::disallowed_methods, clippy::unwrap_used, clippy::expect_used, clippy::panic)]

#[path = "../ended/mod.rs"]
mod ended;
#[path = "../format_1/mod.rs"]
mod format_1;
#[path = "../messages/mod.rs"]
mod messages;
#[path = "../wares/mod.rs"]
mod wares;

mod by_hand;
mod cases;
mod debian;
mod neighbour;
mod prometheus;
mod s3_store;
mod saved;
mod sql_server;
mod support;
mod web;
mod witness;
mod writer;

mod absent;
mod access;
mod answers;
mod arbitrator;
mod backup;
mod bare;
mod beside;
mod block;
mod bootstrap;
mod comes_back;
mod console_browser;
mod console_cluster;
mod console_runs;
mod dashboard;
mod deploy;
mod diagnostics;
mod distant;
mod drift;
mod drill;
mod durability;
mod earlier;
mod events;
mod evidence;
mod export;
mod external;
mod failover;
mod faults;
mod files_backup;
mod firewall;
mod health;
mod history;
mod host_binaries;
mod import;
mod import_publication;
mod installers;
mod integrity;
mod kill_walk;
mod kubeadm;
mod kubernetes;
mod large;
mod library;
mod load;
mod lock;
mod lvs;
mod matrix;
mod members;
mod moves;
mod mysql_servers;
mod networks;
mod nfs;
mod notify;
mod once;
mod operator;
mod outage;
mod outside;
mod outside_services;
mod packages;
mod pair;
mod platform;
mod power;
mod profiles;
mod proxy;
mod rancher;
mod readdress;
mod released;
mod replication;
mod restart;
mod returning;
mod rhel;
mod rolling;
mod room;
mod secrets;
mod service_inputs;
mod services;
mod snapshots;
mod soak;
mod ssh_config;
mod stale_bricks;
mod status;
mod storage;
mod takeover;
mod time;
mod total_loss;
mod tutorials;
mod upgrade;
mod validate;
mod vip;
mod watchdog;
mod whole;
mod workflows;
mod wrong_input;
