//! The step that installs the platform.

use model::{Cluster, InstallInputs, Preset};

use crate::common::World;

fn cluster(inputs: Option<InstallInputs>) -> Cluster {
    let mut cluster = crate::common::cluster(Preset::Cloudpods);
    cluster.kubernetes.as_mut().unwrap().install.as_mut().unwrap().inputs = inputs;
    cluster
}

#[test]
fn the_helm_release_step_runs_last_and_carries_no_secret() {
    let plan = World::new(cluster(Some(InstallInputs::default())), false).plan();
    let release = plan.steps.last().unwrap();
    assert_eq!((release.id.as_str(), &release.blocked), ("release/node1/once", &None));
    assert_eq!(release.needs.len(), plan.steps.len() - 1);
    assert!(release.limit_s > model::Install::DEFAULT_TIMEOUT_S);
    assert!(!release.resources.iter().any(wire::Resource::carries_secret));
}

#[test]
fn the_release_step_runs_on_any_control_host_and_needs_install_inputs() {
    let releases = |world: World| {
        let ids = world.plan().steps.into_iter().map(|step| step.id);
        ids.filter(|id| id.starts_with("release/") && id.ends_with("/once")).collect::<Vec<_>>()
    };
    assert_eq!(
        releases(World::new(cluster(Some(InstallInputs::default())), false).without("node1")),
        ["release/node2/once"]
    );
    assert!(releases(World::new(cluster(None), false)).is_empty());
}
