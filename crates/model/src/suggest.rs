//! "Did you mean …?" suggestions: the valid name that is closest to an invalid one.

/// Longer words are not worth comparing and would cost quadratic time on hostile input.
const MAX_CHARS: usize = 64;

/// Quorate's keys and values, each with its equivalents in other tools.
const SYNONYMS: [(&str, &[&str]); 22] = [
    ("control", &["master", "masters", "manage", "manager", "controlplane", "controller", "server"]),
    ("compute", &["worker", "workers", "agent", "slave", "minion"]),
    ("database", &["db", "mysql", "mariadb", "databases"]),
    ("balancer", &["lb", "loadbalancer", "haproxy", "proxy"]),
    ("gateway", &["ingress", "gw", "edge"]),
    ("storage", &["nfs", "glusterfs", "volumes"]),
    ("address", &["ip", "ipaddress", "internalip", "internaladdress", "addr"]),
    ("externalAddress", &["publicip", "externalip", "publicaddress"]),
    ("hosts", &["node", "nodes", "machines", "servers"]),
    ("name", &["hostname", "hostnameoverride", "nodename"]),
    ("roles", &["role"]),
    ("environment", &["env"]),
    ("kubernetes", &["k8s", "kube", "kubeadm"]),
    ("version", &["kubernetesversion", "kubeversion"]),
    ("podNetwork", &["podsubnet", "podcidr", "clustercidr", "networking"]),
    ("serviceNetwork", &["servicesubnet", "servicecidr"]),
    ("networkPlugin", &["cni"]),
    ("args", &["extraargs"]),
    ("registryMirrors", &["mirrors", "mirror", "registries"]),
    ("proxy", &["httpproxy", "httpsproxy"]),
    ("zh-CN", &["cn", "zh", "zhcn", "chinese", "中文"]),
    ("keyFile", &["sshkeypath", "privatekey", "privatekeypath", "identityfile", "sshkey"]),
];

/// Compose keys and `docker run` options without an equivalent, grouped by the keyword of their hint.
const UNSUPPORTED_COMPOSE_KEYS: [(&str, &[&str]); 11] = [
    ("build", &["build", "pull_policy", "pull", "platform"]),
    ("order", &["depends_on", "links", "link"]),
    ("env", &["env_file", "secrets"]),
    ("network", &["networks", "extra_hosts", "add_host", "dns", "hostname", "expose"]),
    ("deploy", &["deploy", "scale", "resources", "memory"]),
    ("logs", &["logging", "log_driver", "log_opt"]),
    ("files", &["configs", "mount", "tmpfs", "volumes_from"]),
    ("directory", &["working_dir", "workdir", "workingDir", "w"]),
    ("stop", &["stop_grace_period", "stop_signal", "stop_timeout"]),
    ("remove", &["labels", "label", "tty", "stdin_open", "profiles", "start_interval", "disable"]),
    (
        "other",
        &[
            "privileged",
            "cap_add",
            "cap_drop",
            "devices",
            "security_opt",
            "sysctls",
            "ulimits",
            "cpus",
            "shm_size",
            "init",
            "read_only",
        ],
    ),
];

pub(crate) fn compose_advice(key: &str) -> Option<&'static str> {
    UNSUPPORTED_COMPOSE_KEYS.iter().find(|(_, keys)| keys.contains(&key)).map(|(advice, _)| *advice)
}

/// The candidate that other tools call `word`.
fn find_synonym<'a>(word: &str, mut candidates: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let word: String = word.chars().filter(|c| !matches!(c, '-' | '_')).flat_map(char::to_lowercase).collect();
    candidates.find(|c| SYNONYMS.iter().any(|(name, synonyms)| name == c && synonyms.contains(&word.as_str())))
}

/// The candidate of which `word` is most likely a synonym or a typo, if any is close enough.
pub(crate) fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let candidates: Vec<&str> = candidates.into_iter().collect();
    if let Some(synonym) = find_synonym(word, candidates.iter().copied()) {
        return Some(synonym);
    }
    let limit = (word.chars().count() / 3).max(1);
    candidates
        .into_iter()
        .filter_map(|c| Some((distance(&word.to_lowercase(), &c.to_lowercase())?, c)))
        .filter(|(d, _)| *d <= limit)
        .min_by_key(|(d, _)| *d)
        .map(|(_, c)| c)
}

/// The edit distance (optimal string alignment): insertions, deletions, substitutions and transpositions.
pub(crate) fn distance(a: &str, b: &str) -> Option<usize> {
    let a: Vec<char> = a.chars().take(MAX_CHARS + 1).collect();
    let b: Vec<char> = b.chars().take(MAX_CHARS + 1).collect();
    if a.len() > MAX_CHARS || b.len() > MAX_CHARS {
        return None;
    }
    let mut rows = vec![vec![0usize; b.len() + 1]; a.len() + 1];
    for (i, row) in rows.iter_mut().enumerate() {
        row[0] = i;
    }
    for (j, cell) in rows[0].iter_mut().enumerate() {
        *cell = j;
    }
    for i in 1..=a.len() {
        for j in 1..=b.len() {
            let differs = usize::from(a[i - 1] != b[j - 1]);
            let mut best = (rows[i - 1][j] + 1).min(rows[i][j - 1] + 1).min(rows[i - 1][j - 1] + differs);
            if i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1] {
                best = best.min(rows[i - 2][j - 2] + 1);
            }
            rows[i][j] = best;
        }
    }
    Some(rows[a.len()][b.len()])
}

#[cfg(test)]
mod tests {
    use super::nearest;

    #[test]
    fn typos_get_a_suggestion_and_unrelated_words_do_not() {
        let keys = ["address", "roles", "name", "failureDomain"];
        for (typed, expected) in [
            ("adress", Some("address")),
            ("Address", Some("address")),
            ("rolse", Some("roles")),
            ("failuredomain", Some("failureDomain")),
            ("naem", Some("name")),
            ("ip", Some("address")),
            ("host-name", Some("name")),
            ("master", None),
            ("colour", None),
            ("", None),
        ] {
            assert_eq!(nearest(typed, keys), expected, "{typed}");
        }
        assert_eq!(nearest("httpProxy", ["etcdProxy", "proxy"]), Some("proxy"));
    }
}
