//! Options of `logs`, `config` and `support-bundle`.

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use clap::{Args, Subcommand};
use clap_complete::engine::{ArgValueCandidates, CompletionCandidate};

use super::complete;
use super::time::parse_time;
use super::{CommaList, FileArgs};

pub const LOGS_EXAMPLES: &str = "Examples:
  # Show what all units logged in the last ten minutes
  quorate logs --since 10m
  # Search the last day on all hosts
  quorate logs --since 1d --grep 'connection refused'
  # Follow a service on two hosts
  quorate logs service/shop --follow --host node1,node2";

pub const CONFIG_EXAMPLES: &str = "Examples:
  # Print the applied file without having a cluster file
  quorate config show --ssh root@10.88.0.11
  # Show what revision 5 changed
  quorate config diff --from 4 --to 5";

#[derive(Debug, Args)]
pub struct LogsArgs {
    /// A component such as etcd, a service, or a unit; defaults to all of the cluster's units
    #[arg(value_name = "COMPONENT", add = ArgValueCandidates::new(log_sources))]
    pub component: Option<String>,
    #[command(flatten)]
    pub file: FileArgs,
    /// Start at this time, such as 1h, '2 hours ago', yesterday or '2026-11-20 14:05' (UTC)
    #[arg(long, short = 'S', value_name = "TIME", value_parser = parse_time, allow_hyphen_values = true)]
    pub since: Option<i64>,
    /// End at this time
    #[arg(long, short = 'U', value_name = "TIME", value_parser = parse_time, allow_hyphen_values = true)]
    pub until: Option<i64>,
    /// Read only these hosts, such as node1,node2; may be repeated
    #[arg(long, value_name = "HOST", add = ArgValueCandidates::new(complete::hosts))]
    pub host: Vec<CommaList>,
    /// Show only messages that contain this text, ignoring case; not a regular expression
    #[arg(long, short, value_name = "TEXT", allow_hyphen_values = true)]
    pub grep: Option<String>,
    /// Show only this syslog level and more severe ones, such as err, warning or a number from 0 to 7
    #[arg(long, short, value_name = "LEVEL", add = ArgValueCandidates::new(priorities))]
    pub priority: Option<String>,
    /// Print new entries until interrupted
    #[arg(long, short, conflicts_with = "until")]
    pub follow: bool,
    /// Show the newest N entries; defaults to 100, or to the maximum of 100000 with --since
    #[arg(long, short = 'n', value_name = "N")]
    pub lines: Option<usize>,
    /// Print JSON; with --follow, one object per line
    #[arg(long)]
    pub json: bool,
}

fn priorities() -> Vec<CompletionCandidate> {
    ops::logs::PRIORITIES.map(CompletionCandidate::new).into()
}

fn log_sources() -> Vec<CompletionCandidate> {
    let sources = complete::cluster().map(|cluster| components::logs::sources(&cluster));
    sources.into_iter().flatten().map(|source| CompletionCandidate::new(source.name)).collect()
}

#[derive(Debug, Subcommand)]
pub enum ConfigAction {
    /// Print the applied cluster file, or an earlier revision
    Show {
        /// Print this revision instead of the current one
        #[arg(long, value_name = "N")]
        revision: Option<u64>,
        #[command(flatten)]
        source: ConfigSource,
    },
    /// Compare the applied file with your file, or two revisions
    Diff {
        /// The old side; defaults to the current revision
        #[arg(long, value_name = "N")]
        from: Option<u64>,
        /// The new side; defaults to your file
        #[arg(long, value_name = "N")]
        to: Option<u64>,
        #[command(flatten)]
        source: ConfigSource,
    },
    /// List the stored revisions, with who applied each and when
    Revisions {
        #[command(flatten)]
        source: ConfigSource,
    },
}

/// Where the revisions are read from.
#[derive(Debug, Args)]
pub struct ConfigSource {
    #[command(flatten)]
    pub file: FileArgs,
    /// Find the cluster through any one of its hosts instead of the cluster file. The user defaults to root
    #[arg(long, value_name = "[USER@]ADDRESS[:PORT]")]
    pub ssh: Option<String>,
    /// SSH private key; defaults to ~/.ssh/id_ed25519 and the keys in ssh-agent
    #[arg(long, short, value_name = "FILE", requires = "ssh")]
    pub identity: Option<PathBuf>,
    /// Prompt for an SSH password instead of using a key
    #[arg(long, requires = "ssh", conflicts_with = "identity")]
    pub ask_password: bool,
    /// Prompt for the sudo password
    #[arg(long, requires = "ssh")]
    pub ask_sudo_password: bool,
    /// Connect through this bastion, with the same key
    #[arg(long, value_name = "[USER@]ADDRESS[:PORT]", requires = "ssh")]
    pub bastion: Option<String>,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

/// Splits `[USER@]ADDRESS[:PORT]`. As in the cluster file, the address is an IP address.
pub fn parse_destination(text: &str) -> Option<(Option<&str>, SocketAddr)> {
    let (user, target) = text.rsplit_once('@').map_or((None, text), |(user, target)| (Some(user), target));
    let bare = target.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(target);
    let socket = bare.parse::<IpAddr>().map(|address| SocketAddr::new(address, 22)).or_else(|_| target.parse()).ok()?;
    let is_name = |user: &str| {
        !user.is_empty()
            && !user.starts_with('-')
            && !user.contains(|c: char| c.is_whitespace() || c.is_control() || c == ':')
    };
    (socket.port() != 0 && user.is_none_or(is_name)).then_some((user, socket))
}

#[derive(Debug, Args)]
pub struct SupportBundleArgs {
    #[command(flatten)]
    pub file: FileArgs,
    /// Output file, which must not exist; defaults to quorate-support-CLUSTER-TIME.tar.gz
    #[arg(long, short, value_name = "FILE")]
    pub output: Option<PathBuf>,
    /// Include logs from this time, such as 1h, yesterday or '2026-11-20 14:05' (UTC)
    #[arg(long, value_name = "TIME", value_parser = parse_time, allow_hyphen_values = true, default_value = "24h")]
    pub since: i64,
    /// Include logs up to this time
    #[arg(long, value_name = "TIME", value_parser = parse_time, allow_hyphen_values = true)]
    pub until: Option<i64>,
    /// The most log entries for each component on each host
    #[arg(long, short = 'n', value_name = "N", default_value_t = ops::support::DEFAULT_LINES)]
    pub lines: usize,
    /// Print JSON
    #[arg(long)]
    pub json: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn destinations_are_parsed_as_user_ip_address_and_port() {
        for (text, user, socket) in [
            ("10.0.0.1", None, "10.0.0.1:22"),
            ("li@10.0.0.1:2222", Some("li"), "10.0.0.1:2222"),
            ("li@fd00::1", Some("li"), "[fd00::1]:22"),
            ("[fd00::1]", None, "[fd00::1]:22"),
            ("[fd00::1]:2222", None, "[fd00::1]:2222"),
        ] {
            assert_eq!(parse_destination(text), Some((user, socket.parse().unwrap())), "{text}");
        }
        for text in ["", "node1", "@10.0.0.1", "-x@10.0.0.1", "li:pw@10.0.0.1", "10.0.0.1:0", "10.0.0.1:99999"] {
            assert_eq!(parse_destination(text), None, "{text}");
        }
    }
}
