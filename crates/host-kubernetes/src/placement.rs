//! Lists nodes, volumes, disruption budgets and pods, reduced to the fields that placement analysis needs.

use std::path::Path;
use std::time::{Duration, Instant};

use components::kubernetes::BALANCER;
use components::placement::Collector;
use host_system::command;
use net::sanitize_line;
use serde_json::Value;
use wire::Note;
use wire::placement::{Access, DEADLINE_S, Inventory, PAGE_TIMEOUT_S, Reading, Source};

use super::api;

const PAGE_SIZE: usize = 500;
const PAGE_TIMEOUT: Duration = Duration::from_secs(PAGE_TIMEOUT_S);
const BUDGETS_PATH: &str = "/apis/policy/v1/poddisruptionbudgets";
/// The disruption budgets' path before Kubernetes 1.21.
const BETA_BUDGETS_PATH: &str = "/apis/policy/v1beta1/poddisruptionbudgets";

type Get<'a> = &'a dyn Fn(&str) -> Result<Value, Note>;

pub fn read(source: &Source) -> Reading {
    let deadline = Instant::now() + Duration::from_secs(DEADLINE_S);
    match &source.access {
        Access::Own => {
            let api = api::admin(BALANCER, PAGE_TIMEOUT)?;
            collect(source, deadline, &|path| Ok(api.request("GET", path, None, &[])?.unwrap_or_default())).map(Some)
        }
        Access::Kubectl { programs, kubeconfigs } => {
            let exists = |path: &&String| Path::new(path).exists();
            let Some(kubeconfig) = kubeconfigs.iter().find(exists) else { return Ok(None) };
            let program = programs.iter().find(exists).ok_or_else(|| Note::new("placement-no-kubectl"))?;
            collect(source, deadline, &|path| kubectl(program, kubeconfig, path)).map(Some)
        }
    }
}

fn kubectl(binary: &str, kubeconfig: &str, path: &str) -> Result<Value, Note> {
    let failed = |stderr: &str| {
        Note::new("platform-program-fails").with("program", "kubectl").with("said", sanitize_line(stderr))
    };
    let output = command::run(binary, &["--kubeconfig", kubeconfig, "get", "--raw", path], PAGE_TIMEOUT)
        .map_err(|error| failed(&error.to_string()))?;
    if !output.success() {
        return Err(failed(&output.stderr));
    }
    // The output may contain environment values, so no error quotes it.
    Ok(serde_json::from_str(&output.stdout).unwrap_or_default())
}

fn collect(source: &Source, deadline: Instant, get: Get<'_>) -> Result<Inventory, Note> {
    let mut collector = Collector::new(source);
    list(get, "/api/v1/nodes", deadline, |node| collector.add_node(node))?;
    // RKE leaves only a kubelet's credentials on its nodes, which may list neither volumes nor budgets.
    if let Err(why) = list(get, "/api/v1/persistentvolumes", deadline, |volume| collector.add_volume(volume)) {
        collector.add_list_error(Note::new("placement-no-volumes").with_note("why", &why));
    }
    let mut budgets = |path| list(get, path, deadline, |budget| collector.add_budget(budget));
    if let Err(why) = budgets(BUDGETS_PATH).or_else(|why| budgets(BETA_BUDGETS_PATH).map_err(|_| why)) {
        collector.add_list_error(Note::new("placement-no-budgets").with_note("why", &why));
    }
    list(get, "/api/v1/pods", deadline, |pod| collector.add_pod(pod))?;
    Ok(collector.finish())
}

fn list(get: Get<'_>, path: &str, deadline: Instant, mut add: impl FnMut(&Value)) -> Result<(), Note> {
    let mut token = String::new();
    loop {
        if Instant::now() >= deadline {
            return Err(Note::new("placement-timeout").with("seconds", DEADLINE_S));
        }
        let page = get(&format!("{path}?limit={PAGE_SIZE}&continue={token}"))?;
        if !page["metadata"].is_object() {
            return Err(Note::new("placement-no-list").with("path", path));
        }
        api::items(&page["items"]).for_each(&mut add);
        match page["metadata"]["continue"].as_str().filter(|next| !next.is_empty()) {
            Some(next) => next.clone_into(&mut token),
            None => return Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const PODS: usize = 10_000;

    fn collected(timeout: Duration, get: Get<'_>) -> Result<Inventory, Note> {
        collect(&Source { access: Access::Own, shared_paths: vec![] }, Instant::now() + timeout, get)
    }

    /// An API server of Kubernetes 1.20 that refuses to list volumes.
    fn restricted(path: &str) -> Result<Value, Note> {
        let (resource, query) = path.split_once('?').unwrap();
        let first: usize = query.rsplit('=').next().unwrap().parse().unwrap_or(0);
        let pod = |n: usize| {
            let containers = json!([{ "env": [{ "name": "PASSWORD", "value": "hunter2" }], "args": ["hunter2"] }]);
            json!({ "metadata": { "namespace": "a", "name": format!("p{n}") }, "spec": { "containers": containers } })
        };
        match resource {
            "/api/v1/nodes" | BETA_BUDGETS_PATH => Ok(json!({ "metadata": {}, "items": [] })),
            "/api/v1/pods" => {
                let next = (first + PAGE_SIZE < PODS).then(|| (first + PAGE_SIZE).to_string());
                let items: Vec<_> = (first..first + PAGE_SIZE).map(pod).collect();
                Ok(json!({ "metadata": { "continue": next }, "items": items }))
            }
            _ => Err(Note::new("refused")),
        }
    }

    #[test]
    fn inventory_reads_all_pages_omits_env_values_and_reports_forbidden_lists() {
        let inventory = collected(Duration::from_secs(600), &restricted).unwrap();
        assert_eq!(inventory.workloads.len(), PODS);
        assert_eq!(inventory.gaps.iter().map(|gap| gap.code.as_str()).collect::<Vec<_>>(), ["placement-no-volumes"]);
        let sent = serde_json::to_string(&inventory).unwrap();
        assert!(!sent.contains("hunter2") && sent.len() < 200 * PODS, "{} bytes", sent.len());
    }

    #[test]
    fn an_incomplete_list_of_pods_is_an_error() {
        assert_eq!(collected(Duration::ZERO, &restricted).unwrap_err().code, "placement-timeout");
        let broken = |path: &str| if path.ends_with("=1000") { Ok(Value::Null) } else { restricted(path) };
        assert_eq!(collected(Duration::from_secs(600), &broken).unwrap_err().code, "placement-no-list");
    }
}
