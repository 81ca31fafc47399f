//! The read and write quorums of distributed MinIO, from its command line.
//!
//! MinIO splits the drives of a pool into erasure sets of at most 16. A read needs as many drives of a set as an object
//! has data blocks. A write needs one more if data and parity blocks are equal in number (`cmd/erasure.go`).

use serde_json::Value;
use wire::placement::{Quorum, QuorumBasis};

use super::object::{items, text};

const LARGEST_SET: usize = 16;

#[derive(Clone, Copy)]
struct Pool {
    servers: usize,
    drives_per_server: usize,
}

impl Pool {
    /// From an argument such as `http://minio-{0...3}.minio-svc/export-{0...1}`.
    fn parse(url: &str) -> Option<Self> {
        let (host, path) = url.split_once("://")?.1.split_once('/')?;
        Some(Self { servers: expansion_count(host)?, drives_per_server: expansion_count(path)? })
    }

    /// How many servers can fail while writes succeed, and while reads do.
    fn tolerated_failures(self, parity: Option<usize>) -> Option<(usize, usize)> {
        let drives = self.servers.checked_mul(self.drives_per_server)?;
        let divides = |divisor: usize, number: usize| number.checked_rem(divisor) == Some(0);
        let is_symmetric = |size: usize| divides(size, self.servers) || divides(self.servers, size);
        let set = (2..=LARGEST_SET).rev().find(|size| divides(*size, drives) && is_symmetric(*size))?;
        // `DefaultParityBlocks`. Releases before 2021 used half of the set, which is the same up to 8 drives.
        let parity = parity.unwrap_or(4).min(set / 2);
        let spare_for_writes = if 2 * parity == set { parity - 1 } else { parity };
        let per_server = set.div_ceil(self.servers);
        Some((spare_for_writes / per_server, parity / per_server))
    }
}

/// The number of names that the ranges in a pattern expand to.
fn expansion_count(pattern: &str) -> Option<usize> {
    pattern.split('{').skip(1).try_fold(1_usize, |product, rest| {
        let Some((first, last)) = rest.split_once('}')?.0.split_once("...") else { return Some(product) };
        product.checked_mul(last.parse::<usize>().ok()?.checked_sub(first.parse().ok()?)?.checked_add(1)?)
    })
}

/// The quorum of a container's MinIO cluster; `None` unless the container is a MinIO server with peers.
pub(super) fn quorum(container: &Value) -> Option<Quorum> {
    let variable = |name: &str| items(&container["env"]).find(|it| it["name"] == name).map(|it| text(&it["value"]));
    let arguments = items(&container["command"]).chain(items(&container["args"])).map(text);
    // Charts pass the whole command line to a shell.
    let words = arguments.flat_map(str::split_whitespace).map(|word| word.trim_matches(['"', '\'']));
    let words: Vec<&str> = words.collect();
    let (before, after) = words.split_at(words.iter().position(|word| *word == "server")?);
    if !before.iter().chain([&text(&container["image"])]).any(|word| word.contains("minio")) {
        return None;
    }
    let from_environment = variable("MINIO_VOLUMES").into_iter().flat_map(str::split_whitespace);
    let urls = after.iter().copied().chain(from_environment).filter(|word| word.starts_with("http"));
    let urls: Vec<&str> = urls.collect();
    let pools: Vec<Pool> = if urls.iter().any(|url| url.contains("...")) {
        urls.iter().map(|url| Pool::parse(url)).collect::<Option<_>>()?
    } else {
        // Without ranges, the arguments are the drives of one pool.
        let mut servers: Vec<_> = urls.iter().filter_map(|url| url.split('/').nth(2)).collect();
        servers.sort_unstable();
        servers.dedup();
        vec![Pool { servers: servers.len(), drives_per_server: urls.len().checked_div(servers.len())? }]
    };
    let parity = variable("MINIO_STORAGE_CLASS_STANDARD").and_then(|class| class.strip_prefix("EC:")?.parse().ok());
    let members = pools.iter().try_fold(0_usize, |sum, pool| sum.checked_add(pool.servers))?;
    // Which pods form a set is not known, so all failures are assumed to hit the weakest one.
    let spare: Vec<_> = pools.iter().map(|pool| pool.tolerated_failures(parity)).collect::<Option<_>>()?;
    let (writes, reads) = (spare.iter().map(|it| it.0).min()?, spare.iter().map(|it| it.1).min()?);
    (members > 1).then(|| Quorum {
        basis: QuorumBasis::Minio,
        members,
        needs: members - writes,
        needs_for_reads: members - reads,
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn needs(container: &Value) -> Option<[usize; 3]> {
        quorum(container).map(|quorum| [quorum.members, quorum.needs, quorum.needs_for_reads])
    }

    #[test]
    fn minio_read_and_write_quorums_are_derived_from_erasure_sets() {
        for (drives, expected) in [
            ("http://minio-{0...3}.svc/export", Some([4, 3, 2])),
            ("http://minio-{0...1}.svc/export", Some([2, 2, 1])),
            ("http://minio-{0...2}.svc/export", Some([3, 2, 2])),
            ("http://minio-{0...7}.svc/export", Some([8, 5, 4])),
            ("http://minio-{0...15}.svc/export", Some([16, 12, 12])),
            ("http://minio-{0...3}.svc/export-{0...1}", Some([4, 3, 2])),
            ("http://minio-{0...3}.svc/export-{0...3}", Some([4, 3, 3])),
            ("http://minio-{0...3}.svc/export http://minio-{4...7}.svc/export", Some([8, 7, 6])),
            ("http://a/export http://b/export http://c/export http://d/export", Some([4, 3, 2])),
            ("/data --console-address :9001", None),
            ("http://minio-{3...0}.svc/export", None),
            ("http://minio-{0...18446744073709551615}.svc/export", None),
        ] {
            let line = format!("/usr/bin/docker-entrypoint.sh minio -S /etc/minio/certs/ server {drives}");
            assert_eq!(needs(&json!({ "command": ["/bin/sh", "-ce", line] })), expected, "{drives}");
        }
    }

    #[test]
    fn minio_storage_class_sets_the_parity_and_other_images_are_ignored() {
        let mut container = json!({
            "image": "quay.io/minio/minio", "args": ["server", "http://minio-{0...3}.svc/export"],
            "env": [{ "name": "MINIO_STORAGE_CLASS_STANDARD", "value": "EC:1" }],
        });
        assert_eq!(needs(&container), Some([4, 3, 3]));
        container["image"] = json!("other");
        assert_eq!(needs(&container), None);
    }
}
