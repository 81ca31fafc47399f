//! The Helm release of Rancher 2. It shares its values and its Service with `quorate handover` ([`crate::rancher2`]).

mod images;
mod monitor;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use model::{Cluster, Platform, Version};
use secret::Secret;
use serde_json::{Value, json};
use wire::Note;
use wire::platform::{Account, Chart, Job, Release, Source};

use super::{Configuration, Definition, Http, Kubernetes, Profile, Session};
use crate::rancher2::{self as shared, NAMESPACE, RELEASE, REPLICATED_WEBHOOK_SINCE};
use crate::site::Site;

pub(super) struct Rancher2;

const PROFILE: Profile = Profile {
    id: "rancher-2",
    title: "Rancher",
    release: RELEASE,
    namespace: NAMESPACE,
    stateful_hooks: &[],
    // The data is in etcd. These values select the address and the CA, without which downstream clusters cannot
    // reconnect.
    data_value_pointers: &["/hostname", "/privateCA", "/tls", "/ingress/enabled"],
    administrator: "admin",
    admin_secret_name: shared::PASSWORD_SECRET,
};
/// The first version with the login API that [`monitor`] uses.
const MIN_VERSION: Version = Version(2, 13, 0);
const MANAGEMENT_API: &str = "/apis/management.cattle.io/v3";
const WEBHOOK: &str = "rancher-webhook";
const WEBHOOK_CONFIG_PATH: &str =
    "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/rancher.cattle.io";

fn pending(what: &str) -> Note {
    Note::new("platform-rancher2-awaited").with("what", what)
}

/// Gets an object that Rancher creates at startup, or returns [`pending`].
fn require(kubernetes: &dyn Kubernetes, path: &str) -> Result<Value, Note> {
    kubernetes.get(path)?.ok_or_else(|| pending(path))
}

fn deployment_path(name: &str) -> String {
    format!("/apis/apps/v1/namespaces/{NAMESPACE}/deployments/{name}")
}

impl Definition for Rancher2 {
    fn profile(&self) -> &'static Profile {
        &PROFILE
    }

    fn matches(&self, platform: Platform) -> bool {
        platform.is_rancher_2()
    }

    fn chart(&self, version: Version) -> Chart {
        let (url, name) = (shared::CHART_REPO_URL.to_owned(), RELEASE.to_owned());
        let source = Source::Repository { url, name, version: version.to_string() };
        Chart { source, directory: None, sha256: None, contents: None, version: Some(version.to_string()) }
    }

    fn url(&self, cluster: &Cluster) -> Result<String, Note> {
        Ok(format!("https://{}", shared::hostname(cluster)?))
    }

    fn configure(&self, site: Site<'_>, version: Version) -> Result<Configuration, Note> {
        if version < MIN_VERSION {
            return Err(Note::new("platform-rancher2-old").with("oldest", MIN_VERSION));
        }
        images::require_known_tags(site.cluster, version)?;
        let parse = |file: Secret| {
            model::parse_kubernetes_yaml(file.expose()).map_err(|line| Note::new("chart-output").with("line", line))
        };
        let [values, service] = shared::files(site)?.map(parse);
        Ok(Configuration { values: values?, objects: vec![service?], ..Configuration::default() })
    }

    fn hidden_images(&self, release: &Release, _objects: &[&Value]) -> BTreeSet<String> {
        images::for_release(release)
    }

    fn single_parts(&self, cluster: &Cluster) -> Vec<&'static str> {
        let is_alone = cluster.workers().len() < 2;
        let is_old = cluster.platform.and_then(|platform| platform.version) < Some(REPLICATED_WEBHOOK_SINCE);
        let parts = [
            (RELEASE, is_alone),
            (WEBHOOK, is_alone || is_old),
            ("fleet-controller", is_alone),
            ("gitjob", is_alone),
            ("helmops", is_alone),
            // Its replica count would apply to every downstream cluster too.
            ("fleet-agent", true),
            ("rancher-turtles-controller-manager", true),
            ("capi-controller-manager", true),
        ];
        parts.into_iter().filter_map(|(name, is_single)| is_single.then_some(name)).collect()
    }

    fn login_needs(&self, part: &str, _version: Option<Version>) -> bool {
        [RELEASE, WEBHOOK].contains(&part)
    }

    fn installed_version(&self, release: &Value, kubernetes: &dyn Kubernetes) -> Result<Option<Version>, Note> {
        let server = kubernetes.get(&deployment_path(RELEASE))?.unwrap_or_default();
        let image = server["spec"]["template"]["spec"]["containers"][0]["image"].as_str();
        let tag = image.and_then(|image| image.split('@').next()?.rsplit(':').next());
        let chart = release["chart"]["metadata"]["version"].as_str();
        Ok(tag.into_iter().chain(chart).filter_map(Version::parse).max())
    }

    /// Rancher signs its certificate with `tls-rancher`, and gives `tls-ca` to its agents. Existing Secrets are kept.
    fn prepare(&self, _release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
        let secrets = format!("/api/v1/namespaces/{NAMESPACE}/secrets");
        let create = |name: &str, kind: &str, data: Value| {
            let metadata = json!({ "name": name });
            let secret =
                json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": kind, "data": data });
            kubernetes.create(&secrets, &secret)
        };
        let signer = format!("{secrets}/tls-rancher");
        if kubernetes.get(&signer)?.is_none() {
            let (certificate, key) = kubernetes.generate_ca("rancher-ca")?;
            let data = json!({ "tls.crt": STANDARD.encode(certificate), "tls.key": STANDARD.encode(key.expose()) });
            create("tls-rancher", "kubernetes.io/tls", data)?;
        }
        // Check for existence first: even a duplicate creation calls the webhook, which may be broken at this point.
        if kubernetes.get(&format!("{secrets}/tls-ca"))?.is_none() {
            create("tls-ca", "Opaque", json!({ "cacerts.pem": require(kubernetes, &signer)?["data"]["tls.crt"] }))?;
        }
        Ok(())
    }

    /// Rancher installs and upgrades the webhook's chart itself, some time after its own pods are ready.
    fn converge(&self, release: &Release, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
        let setting = require(kubernetes, &format!("{MANAGEMENT_API}/settings/rancher-webhook-version"))?;
        let app = require(kubernetes, &format!("/apis/catalog.cattle.io/v1/namespaces/{NAMESPACE}/apps/{WEBHOOK}"))?;
        let version = setting["value"].as_str().unwrap_or_default();
        if !version.is_empty() && app["spec"]["chart"]["metadata"]["version"] != version {
            return Err(pending(&format!("{WEBHOOK} {version}")));
        }
        let webhook = require(kubernetes, &deployment_path(WEBHOOK))?;
        let is_scalable = Version::parse(&release.version).is_some_and(|it| it.series() >= REPLICATED_WEBHOOK_SINCE);
        if let Some(wanted) = release.values["webhook"]["replicaCount"].as_u64().filter(|_| is_scalable)
            && webhook["spec"]["replicas"] != wanted
        {
            return Err(pending(&format!("{WEBHOOK} replicaCount={wanted}")));
        }
        // The chart creates this object empty. Until the webhook fills it in, a password would be stored unhashed.
        if require(kubernetes, WEBHOOK_CONFIG_PATH)?["webhooks"][0].is_null() {
            Err(pending(WEBHOOK_CONFIG_PATH))
        } else {
            Ok(())
        }
    }

    /// Rancher creates `admin` with the generated password itself. `first-login` stays set: it opens no registration,
    /// and it shows the vendor's licence terms, which only the administrator can accept.
    fn create_accounts(&self, job: &Job, kubernetes: &dyn Kubernetes, _http: Http<'_>) -> Result<(), Note> {
        // Rancher would never create its administrator if the monitoring account were the first user.
        if require(kubernetes, &format!("{MANAGEMENT_API}/users?limit=1"))?["items"][0].is_null() {
            return Err(pending(PROFILE.administrator));
        }
        // Registered clusters depend on this URL, so an existing value is kept.
        let server_url = format!("{MANAGEMENT_API}/settings/server-url");
        if require(kubernetes, &server_url)?["value"].as_str().is_none_or(str::is_empty) {
            let url = job.release.values["hostname"].as_str().map(|hostname| format!("https://{hostname}"));
            kubernetes.merge(&server_url, &json!({ "value": url.as_ref().unwrap_or(&job.release.url) }))?;
        }
        monitor::create(&job.monitor, kubernetes)
    }

    fn log_in(&self, http: Http<'_>, url: &str, account: &Account) -> Result<Session, Note> {
        monitor::log_in(http, url, account)
    }

    fn log_out(&self, http: Http<'_>, url: &str, session: &Session) -> Result<(), Note> {
        monitor::log_out(http, url, session)
    }

    fn write(&self, http: Http<'_>, url: &str, session: &Session, text: &str) -> Result<(), Note> {
        monitor::write(http, url, session, text)
    }

    fn read(&self, http: Http<'_>, url: &str, session: &Session) -> Result<Option<String>, Note> {
        monitor::read(http, url, session)
    }
}
