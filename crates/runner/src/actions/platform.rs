//! Inspects a platform that another installer has deployed on the cluster, and updates Rainbond's region records.

use std::time::Duration;

use components::ClusterFacts;
use components::inspection::region::{self, SingleHostRegion};
use components::inspection::{self, Check};
use model::{Cluster, HostName, Role};
use wire::Note;
use wire::database::external::{ExternalServer, Rows, Statement};

use crate::Error;
use crate::actions::maintenance;
use crate::connection::call;
use crate::connection::fleet::Fleet;
use crate::observe::facts;
use crate::observe::health::stored_secrets;

/// Allows for the three-second timeouts of the platform's commands and of each wait for its database.
const QUERY_TIMEOUT: Duration = Duration::from_secs(8);

/// The components' checks, followed by those of the platform if one is installed.
pub async fn checks(cluster: &Cluster, fleet: &mut Fleet) -> Vec<Check> {
    crate::observe::checks::component_checks(cluster, fleet)
        .await
        .into_iter()
        .chain(platform_checks(cluster, fleet).await)
        .collect()
}

/// The capabilities that the components' checks find impaired on some hosts.
pub async fn impairments(cluster: &Cluster, fleet: &Fleet) -> Vec<inspection::Impairment> {
    crate::observe::checks::component_checks(cluster, fleet)
        .await
        .into_iter()
        .filter_map(|check| check.impairment)
        .collect()
}

/// Refuses to stop hosts if a capability would then depend on hosts that fail one of the components' checks.
pub async fn stop_refusal(cluster: &Cluster, hosts: &[HostName], fleet: &mut Fleet) -> Option<Note> {
    let impairments = impairments(cluster, fleet).await;
    let in_maintenance = maintenance::stoppable_hosts(maintenance::entries(fleet).await);
    impairments.iter().find_map(|impairment| impairment.refusal(hosts, &in_maintenance))
}

async fn platform_checks(cluster: &Cluster, fleet: &mut Fleet) -> Vec<Check> {
    if !inspection::applies_to(cluster) {
        return vec![];
    }
    let mut facts =
        facts::collect(cluster, fleet, QUERY_TIMEOUT, |host| inspection::discovery_queries(cluster, host)).await.facts;
    let first = ClusterFacts { cluster, facts: &facts, recover_with: None };
    for (host, more) in
        facts::collect(cluster, fleet, QUERY_TIMEOUT, |host| inspection::queries(first, host)).await.facts
    {
        facts.entry(host).or_default().answers.extend(more.answers);
    }
    let view = ClusterFacts { cluster, facts: &facts, recover_with: None };
    let mut checks = inspection::checks(view);
    if inspection::is_installed(view)
        && let Some((Regions { login_host, .. }, rows)) = Regions::read(cluster, fleet).await
        && let Some(rows) = rows.transpose()
    {
        checks.extend(region::check(cluster, &login_host, rows.as_ref()));
    }
    checks
}

/// Access to Rainbond's region records.
pub struct Regions {
    /// A host from which the platform's account may log in to the database.
    login_host: HostName,
    server: ExternalServer,
}

impl Regions {
    async fn read(cluster: &Cluster, fleet: &mut Fleet) -> Option<(Self, Result<Option<Rows>, Note>)> {
        let listing = region::list_statement(cluster, &stored_secrets(fleet).await.ok()?.passwords)?;
        let control_host =
            cluster.with_role(Role::Control).into_iter().find(|host| fleet.links.contains_key(&host.name))?;
        let regions = Self { login_host: control_host.name.clone(), server: listing.server.clone() };
        let rows = regions.query(fleet, listing).await;
        Some((regions, rows))
    }

    /// The region addresses that point to a single host.
    pub async fn host_bound_addresses(
        cluster: &Cluster,
        fleet: &mut Fleet,
    ) -> Result<(Self, Vec<SingleHostRegion>), Error> {
        let no_region_error = || Note::new("region-none");
        let (regions, rows) = Self::read(cluster, fleet).await.ok_or_else(no_region_error)?;
        Ok((regions, region::single_host_regions(cluster, &rows?.ok_or_else(no_region_error)?)))
    }

    /// Points a region address that is bound to a single host at the cluster's endpoints.
    pub async fn update(&self, fleet: &mut Fleet, address: &SingleHostRegion) -> Result<(), Error> {
        match self.query(fleet, address.update(self.server.clone())).await? {
            Some(Rows { changed: 1.., .. }) => Ok(()),
            _ => {
                let mut note = address.note("region-changed");
                note.args.remove("lines");
                Err(note.into())
            }
        }
    }

    async fn query(&self, fleet: &mut Fleet, statement: Statement) -> Result<Option<Rows>, Note> {
        let request = |host: &HostName| (*host == self.login_host).then(|| call::sql(statement.clone()));
        let answer = fleet.call_all(QUERY_TIMEOUT, request).await.remove(&self.login_host);
        answer.unwrap_or_else(|| Err(Note::new("host-absent").with("host", &self.login_host)))
    }
}
