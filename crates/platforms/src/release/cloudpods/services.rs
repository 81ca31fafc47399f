//! The services that the Cloudpods operator starts for the multi-cloud edition (CMP), and their images.
//!
//! The source is `pkg/apis/onecloud/v1alpha1/defaults.go` of cloudpods-operator 3.11 and 4.0.

use model::Version;
use serde_json::{Value, json};

pub(super) struct Service {
    /// Its key in the OnecloudCluster's `spec`.
    pub key: &'static str,
    /// The default name of its image, and the value of its pods' label `app`.
    pub name: &'static str,
    /// The name of its Deployment and of its Service.
    pub deployment: &'static str,
}

macro_rules! services {
    ($($key:literal => $name:literal,)*) => {
        &[$(Service { key: $key, name: $name, deployment: concat!("default-cloudpods-", $name) }),*]
    };
}

/// In the order in which the operator creates them.
pub(super) const ALL: &[Service] = services! {
    "keystone" => "keystone",
    "victoriaMetrics" => "victoria-metrics",
    "regionServer" => "region",
    "scheduler" => "scheduler",
    "kubeserver" => "kubeserver",
    "webconsole" => "webconsole",
    "glance" => "glance",
    "ansibleserver" => "ansibleserver",
    "apiGateway" => "apigateway",
    "esxiagent" => "esxi-agent",
    "monitor" => "monitor",
    "cloudmon" => "cloudmon",
    "web" => "web",
    "logger" => "logger",
    "climc" => "climc",
    "cloudproxy" => "cloudproxy",
    "cloudevent" => "cloudevent",
    "devtool" => "devtool",
    "yunionconf" => "yunionconf",
    "notify" => "notify",
    "cloudid" => "cloudid",
    "scheduledtask" => "scheduledtask",
};

pub(super) const OPERATOR: &str = "default-cloudpods-operator";

/// The services that a login needs. They keep their state in the database. Others, such as region, rely on in-memory
/// locks and fail all unfinished tasks when they start, so a second replica would be unsafe.
pub(super) const REPLICATED: [&str; 4] = ["keystone", "apiGateway", "web", "yunionconf"];

pub(super) fn replicated() -> impl Iterator<Item = &'static Service> {
    ALL.iter().filter(|service| REPLICATED.contains(&service.key))
}

/// Long enough for a reboot, so that no replica is rescheduled.
const TOLERATION_S: u32 = 300;

/// Tolerations that keep a replica on its node while the node reboots.
pub(super) fn tolerations() -> [Value; 2] {
    ["unreachable", "not-ready"].map(|state| {
        let key = format!("node.kubernetes.io/{state}");
        json!({ "key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": TOLERATION_S })
    })
}

/// The operator writes an empty string for a field that is not set.
fn text(value: &Value) -> Option<&str> {
    value.as_str().filter(|text| !text.is_empty())
}

/// Ignores the suffix of a build such as `v4.0.3-20260606.0`.
pub(super) fn version(spec: &Value) -> Option<Version> {
    Version::parse(text(&spec["version"])?.split('-').next()?)
}

/// The tags that are compiled into the operator.
struct Tags {
    etcd: &'static str,
    busybox: &'static str,
    victoria_metrics: &'static str,
    guacd: &'static str,
}

fn tags(spec: &Value) -> Tags {
    if version(spec).is_some_and(|version| version.0 < 4) {
        Tags { etcd: "3.4.6", busybox: "1.28.0-glibc", victoria_metrics: "v1.95.1", guacd: "1.5.3" }
    } else {
        Tags { etcd: "3.5.12", busybox: "1.37.0-glibc", victoria_metrics: "v1.129.1-1", guacd: "1.6.0" }
    }
}

fn repository<'v>(spec: &'v Value, part: &'v Value) -> &'v str {
    text(&part["repository"]).or(text(&spec["imageRepository"])).unwrap_or_default()
}

/// An image reference. `tag` is the default tag for an image that does not follow Cloudpods' version.
fn image(spec: &Value, part: &Value, name: &str, tag: Option<&str>) -> String {
    let tag = text(&part["tag"]).or(tag).or(text(&spec["version"])).unwrap_or_default();
    format!("{}/{}:{tag}", repository(spec, part), text(&part["imageName"]).unwrap_or(name))
}

pub(super) fn is_enabled(spec: &Value, key: &str) -> bool {
    spec[key]["disable"] != true
}

impl Service {
    /// The image of its first container.
    pub fn image(&self, spec: &Value) -> String {
        let tag = (self.key == "victoriaMetrics").then(|| tags(spec).victoria_metrics);
        image(spec, &spec[self.key], self.name, tag)
    }
}

/// All images that the operator starts for this `spec`.
pub(super) fn images(spec: &Value) -> Vec<String> {
    let (tags, etcd) = (tags(spec), &spec["etcd"]);
    let others = [
        ("hostdeployer", image(spec, &spec["hostdeployer"], "host-deployer", None)),
        ("webconsole", image(spec, &spec["webconsole"]["guacd"], "guacd", Some(tags.guacd))),
        ("etcd", format!("{}/etcd:{}", repository(spec, etcd), text(&etcd["version"]).unwrap_or(tags.etcd))),
        ("etcd", format!("{}/busybox:{}", repository(spec, etcd), tags.busybox)),
    ];
    let all = ALL.iter().map(|service| (service.key, service.image(spec))).chain(others);
    all.filter(|(key, _)| is_enabled(spec, key)).map(|(_, image)| image).collect()
}
