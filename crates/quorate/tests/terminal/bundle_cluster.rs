//! Bundles derived from a cluster file. Scripts stand in for kubeadm and Helm; the lab tests use the real ones.

use std::fs;

use serde_json::{Value, json};

use crate::bundle_fixtures::{image, noise};
use crate::messages::{Expected, Says, msg};
use crate::run::TestDir;

/// The fake Helm prints the chart's pod, and a second pod if the values contain `extraPod`.
const SOURCES: &str = r#"set -e
mkdir -p k/v1.34.3/bin/linux/$arch helm/$system chart
for name in kubeadm kubelet kubectl; do
  file=k/v1.34.3/bin/linux/$arch/$name
  printf '#!/bin/sh\n' > $file; sha256sum $file > $file.sha256
done
cat > helm/$system/helm <<'END'
#!/bin/sh
cat "$3/pod.yaml"
case $(cat) in
  *extraPod*) sed 's|team/web|team/extra|' "$3/pod.yaml";;
  *breaks-helm*) printf 'level=WARN %0400d\nError: bad value breaks-helm\n\nUse --debug flag\n' 0 >&2; exit 1;;
esac
END
for version in 2.14.4 2.15.0; do
  printf 'name: rancher\nversion: %s\n' $version > chart/Chart.yaml
  printf -- '---\napiVersion: v1\nkind: Pod\nspec: { containers: [{ image: "team/web:%s" }] }\n' $version > chart/pod.yaml
  tar -czf chart-$version.tgz chart
done
cd helm; file=helm-v4.2.0-$system.tar.gz; tar -czf $file $system; sha256sum $file > $file.sha256sum
"#;

const CLUSTER: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: absent.key }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts: [{ name: node1, address: 10.88.0.11, roles: [control, bootstrap] }]
  endpoints:
    - { name: control, vip: 10.88.0.100, names: [rancher.example.com] }
    - { name: bootstrap, host: node1, ports: [5443], names: [bootstrap.example.com] }
  bootstrap: { signer: pending, packages: false } # kept
  platform:
    kind: rancher
    version: 2.14.4
    kubernetes: 1.34.3
    install: { values: { quorateImages: ['team/hidden:1'] } }
";

struct Site(TestDir);

impl Site {
    fn new() -> Self {
        let site = Self(TestDir::new());
        let arch = wire::Architecture::NATIVE.debian_name();
        assert_eq!(site.0.shell(&format!("arch={arch}; system=linux-{arch}; {SOURCES}")).code, 0);
        fs::write(site.0.path().join("cluster.yaml"), CLUSTER).unwrap();
        site.recipe("2.14.4", 1);
        site
    }

    /// Supplies every image, so that none is pulled.
    fn recipe(&self, version: &str, seed: u64) {
        image(&self.0.path().join(version), &noise(seed, 1000));
        let web = format!("team/web:{version}");
        let names = [web.as_str(), "team/hidden:1", "registry.k8s.io/pause:3.9"];
        let recipe = json!({
            "name": "site", "cluster": "cluster.yaml", "kubernetes": [{ "version": "1.34.3", "programs": "k" }],
            "platform": { "helmFrom": "helm", "chart": format!("chart-{version}.tgz") },
            "archives": names.map(|name| json!({ "from": version, "as": name })),
        });
        fs::write(self.0.path().join("bundle.yaml"), recipe.to_string()).unwrap();
    }

    fn file(&self) -> String {
        fs::read_to_string(self.0.path().join("cluster.yaml")).unwrap()
    }

    fn edit(&self, from: &str, to: &str) {
        assert!(self.file().contains(from), "{from}");
        fs::write(self.0.path().join("cluster.yaml"), self.file().replace(from, to)).unwrap();
    }

    /// Any download fails at a closed local port.
    #[track_caller]
    fn assert_output(&self, code: i32, args: &str, expected: &[Expected]) -> String {
        let ended = self.0.shell(&format!("all_proxy=http://127.0.0.1:1 $quorate {args}"));
        let all = format!("{}{}", ended.stdout, ended.stderr);
        assert!(ended.code == code && expected.iter().all(|text| all.says(text)), "{}: {all}", ended.code);
        all
    }

    fn listed(&self, bundle: &str, kind: &str) -> Vec<String> {
        let all: Value = serde_json::from_str(&self.0.run(&["bundle", "inspect", bundle, "--json"]).stdout).unwrap();
        all[kind].as_object().unwrap().keys().cloned().collect()
    }
}

#[test]
fn a_bundle_has_helm_the_chart_and_the_platforms_images() {
    let site = Site::new();
    site.assert_output(0, "bundle create", &[msg!("note-bundle-without-engines")]);
    let images = ["docker.io/team/hidden:1", "docker.io/team/web:2.14.4", "registry.k8s.io/pause:3.9"];
    assert_eq!(site.listed("bundle.tar", "images"), images);
    let helm = format!("helm-v4.2.0-linux-{}.tar.gz", wire::Architecture::NATIVE.debian_name());
    let files = site.listed("bundle.tar", "files");
    let platform_files: Vec<_> = files.iter().filter_map(|path| path.strip_prefix("files/platform/")).collect();
    let chart = ["rancher-2-2.14.4.images", "rancher-2-2.14.4.tgz", "rancher-2-2.14.4.tgz.sha256"];
    assert_eq!(platform_files, [&[helm.as_str(), &format!("{helm}.sha256sum")][..], &chart].concat());
    assert!(files.iter().any(|path| path.ends_with("/kubelet")), "{files:?}");
}

#[test]
fn the_first_bundle_sets_the_signer_and_another_key_is_refused() {
    let site = Site::new();
    site.assert_output(1, "apply --yes", &[msg!("note-bootstrap-signer-pending")]);
    site.assert_output(0, "bundle create", &[msg!("note-bundle-signer-written"), msg!("bundle-signer-trusted")]);
    let signer = model::parse(&site.file()).unwrap().bootstrap.unwrap().signer;
    assert_eq!(site.file(), CLUSTER.replace("pending", &signer));
    site.assert_output(0, &format!("bundle verify --signer {signer}"), &[]);
    site.assert_output(
        2,
        "bundle create cluster.yaml -o other.tar --key other.key",
        &[msg!("note-bundle-cluster-signer")],
    );
}

#[test]
fn apply_lists_all_content_missing_from_the_bundle_before_it_connects() {
    let site = Site::new();
    site.assert_output(0, "bundle create", &[]);
    let lacks = |names: &str| {
        site.assert_output(2, "apply --yes --from bundle.tar", &[msg!("note-bundle-lacks-platform", names = names)]);
    };
    site.edit("['team/hidden:1']", "['team/hidden:2'], extraPod: true");
    lacks("docker.io/team/extra:2.14.4, docker.io/team/hidden:2");
    site.edit("2.14.4", "2.15.0");
    lacks("files/platform/rancher-2-2.15.0.tgz, files/platform/rancher-2-2.15.0.tgz.sha256");
    site.edit("install: {", "install: { helm: 4.2.1,");
    lacks("files/platform/helm-v4.2.1-linux-*");
}

#[test]
fn images_from_an_unmirrored_registry_are_refused() {
    let site = Site::new();
    site.edit("team/hidden", "hub.example.com/hidden");
    assert_eq!(site.0.shell("sed -i 's|team/hidden|hub.example.com/hidden|' bundle.yaml").code, 0);
    let unmirrored = [msg!("note-bundle-platform-unmirrored", registries = "hub.example.com")];
    site.assert_output(0, "bundle create", &unmirrored);
    site.assert_output(2, "apply --yes --from bundle.tar", &unmirrored);
}

#[test]
fn an_incremental_bundle_keeps_the_previous_version() {
    let site = Site::new();
    site.assert_output(0, "bundle create", &[]);
    site.edit("2.14.4", "2.15.0");
    site.recipe("2.15.0", 2);
    site.assert_output(0, "bundle create --from bundle.tar -o next.tar", &[]);
    site.assert_output(0, "bundle create --from next.tar -o last.tar", &[]);
    site.assert_output(0, "bundle verify last.tar", &[]);
    let difference = site.assert_output(0, "bundle diff bundle.tar last.tar --json", &[]);
    let difference: Value = serde_json::from_str(&difference).unwrap();
    assert_eq!(difference["removed"], json!([]));
    assert_eq!(difference["changed"], json!(["docker.io/team/hidden:1", "registry.k8s.io/pause:3.9"]));
    assert!(site.listed("last.tar", "images").contains(&"docker.io/team/web:2.15.0".to_owned()));
}

#[test]
fn a_wrong_chart_and_a_failing_helm_leave_no_bundle_and_show_no_secret() {
    let site = Site::new();
    let pin = format!("install: {{ sha256: {},", "ab".repeat(32));
    site.edit("install: {", &pin);
    site.assert_output(1, "bundle create", &[msg!("note-chart-pin-mismatch", expected = "ab".repeat(32))]);
    site.edit(&pin, "install: { valuesFiles: [secret.yaml],");
    site.assert_output(2, "bundle create", &[msg!("note-source-missing")]);
    fs::write(site.0.path().join("secret.yaml"), "password: breaks-helm\n").unwrap();
    let output = site.assert_output(
        1,
        "bundle create",
        &[msg!("note-bundle-helm-failed", said = "Error: bad value [redacted]")],
    );
    assert!(!output.contains("--debug") && !output.contains("recipe"), "{output}");
    assert!(!output.contains("breaks-helm") && !site.0.path().join("bundle.tar").exists(), "{output}");
}

#[test]
fn a_chart_whose_version_differs_from_the_cluster_file_is_refused() {
    let site = Site::new();
    site.recipe("2.15.0", 1);
    site.assert_output(1, "bundle create", &[msg!("note-chart-version", actual = "2.15.0", expected = "2.14.4")]);
}

#[test]
fn a_missing_unpacked_or_damaged_chart_is_explained() {
    let site = Site::new();
    let unreadable = [msg!("note-bundle-platform-chart-unreadable")];
    let chart = site.0.path().join("chart-2.14.4.tgz");
    let archive = fs::read(&chart).unwrap();
    // The gzip header, and then an invalid block.
    fs::write(&chart, [&archive[..10], &[0xff_u8; 64][..]].concat()).unwrap();
    site.assert_output(1, "bundle create", &[msg!("note-chart-invalid"), msg!("error-damaged-archive")]);
    let chinese = site.0.shell("all_proxy=http://127.0.0.1:1 $quorate --lang zh bundle create").stderr;
    assert!(chinese.contains("文件已损坏") && !chinese.contains("deflate"), "{chinese}");
    fs::remove_file(&chart).unwrap();
    site.assert_output(1, "bundle create", &unreadable);
    fs::create_dir(&chart).unwrap();
    site.assert_output(1, "bundle create", &unreadable);
}
