//! What-if analysis: calculates the failure tolerance (`quorate survive`) and the topology from a cluster file alone.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use messages::Texts;
use model::{Capability, Cluster, Endpoint, EndpointKind, Host, HostName};
use ops::Failure;
use report::phrases;
use survival::survey::{CapabilitySurvey, SinglePointOfFailure, SurveyOptions, survey, survey_scope};
use survival::{Loss, LossSet};
use tokio::sync::Semaphore;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use wire::Note;

use crate::api::{
    CapabilityOutlook, LossView, Message, Named, PlannedEndpoint, PlannedHost, SinglePointView, SurveyView, Topology,
    WhatIf,
};
use crate::error::{ApiError, ApiResult, blocking};
use crate::language::Language;
use crate::views::Monitor;
use crate::workspace::Workspace;

/// One calculation at a time bounds the memory that clients can demand.
static CALCULATION_PERMITS: Semaphore = Semaphore::const_new(1);

pub struct Calculator {
    monitor: Arc<Monitor>,
    workspace: Option<Arc<Workspace>>,
}

impl Calculator {
    pub fn new(monitor: Arc<Monitor>, workspace: Option<Arc<Workspace>>) -> Self {
        Self { monitor, workspace }
    }

    fn cluster(&self, text: Option<&str>) -> Result<Arc<Cluster>, ApiError> {
        match (text, self.monitor.cluster(), &self.workspace) {
            (Some(text), _, Some(workspace)) => Ok(Arc::new(ops::ClusterFile::validate(&workspace.path, text)?)),
            (Some(_), _, None) => Err(ApiError::new(StatusCode::FORBIDDEN, Note::new("console-read-only"))),
            (None, Some(observed), _) => Ok(observed),
            (None, None, Some(workspace)) => Ok(Arc::new(workspace.load()?.cluster)),
            (None, None, None) => Err(Failure::failed(Note::new("console-not-observed")).into()),
        }
    }
}

/// Runs one calculation at a time. Acquires the permit before spawning, so that a request that is abandoned while
/// queued costs nothing.
pub async fn calculate<T: Send + 'static>(work: impl FnOnce() -> Result<T, ApiError> + Send + 'static) -> ApiResult<T> {
    let permit = CALCULATION_PERMITS.acquire().await;
    let result = blocking(move || {
        let _permit = permit;
        work()
    });
    result.await.map(Json)
}

pub fn routes() -> OpenApiRouter<Arc<Calculator>> {
    OpenApiRouter::new().routes(routes!(what_if)).routes(routes!(planned_topology))
}

/// Calculates the failure tolerance without some hosts.
#[utoipa::path(post, path = "/api/what-if", request_body = WhatIf, responses((status = OK, body = SurveyView)))]
async fn what_if(
    State(calculator): State<Arc<Calculator>>,
    Language(texts): Language,
    Json(request): Json<WhatIf>,
) -> ApiResult<SurveyView> {
    calculate(move || {
        let cluster = calculator.cluster(request.text.as_deref())?;
        let without: BTreeSet<HostName> = request.without.iter().map(|name| name.as_str().into()).collect();
        if let Some(unknown) = without.iter().find(|name| cluster.host(name).is_none()) {
            let hosts = ops::comma_separated(cluster.hosts.iter().map(|host| &host.name));
            return Err(Failure::input(Note::new("unknown-host").with("host", unknown).with("hosts", hosts)).into());
        }
        Ok(view(&cluster, without.into_iter().collect(), &texts)?)
    })
    .await
}

/// The hosts and endpoints of the observed cluster, or else of the saved file.
#[utoipa::path(get, path = "/api/topology", responses((status = OK, body = Topology)))]
async fn planned_topology(State(calculator): State<Arc<Calculator>>, Language(texts): Language) -> ApiResult<Topology> {
    calculate(move || Ok(topology(&*calculator.cluster(None)?, &texts))).await
}

/// A service, or the remainder of its capability.
struct Part {
    name: Named,
    survey: CapabilitySurvey,
    single_points: Vec<SinglePointOfFailure>,
}

/// Splits the capabilities that have services, as `status` does: one service can fail while the others work.
fn service_parts(cluster: &Cluster, options: &SurveyOptions, texts: &Texts) -> Result<Vec<Part>, Failure> {
    let split: BTreeSet<_> = components::named_services(cluster).map(|service| service.capability).collect();
    let part = |scope: &components::Scope| {
        let capability = scope.subject.capability.id();
        let id =
            scope.subject.service.as_ref().map_or_else(|| capability.to_owned(), |name| format!("{capability}/{name}"));
        let (survey, single_points) =
            survey_scope(cluster, scope, options).map_err(|error| Failure::failed(error.to_string()))?;
        Ok(Part { name: Named { title: texts.subject(&id), id }, survey, single_points })
    };
    components::scopes(cluster).iter().filter(|scope| split.contains(&scope.subject.capability)).map(part).collect()
}

pub fn view(cluster: &Cluster, without: Vec<HostName>, texts: &Texts) -> Result<SurveyView, Failure> {
    texts.set_service_names(cluster);
    let options = SurveyOptions { failed_hosts: without, ..SurveyOptions::default() };
    let survey = survey(cluster, &options).map_err(|error| Failure::failed(error.to_string()))?;
    let parts = service_parts(cluster, &options, texts)?;
    let parts_of = |capability: Capability| parts.iter().filter(move |part| part.survey.capability == capability);
    let loss_view = |loss: &Loss| LossView { title: phrases::loss(texts, loss), hosts: affected_hosts(cluster, loss) };
    let outlook = |Named { id, title }: Named, result: &CapabilitySurvey| CapabilityOutlook {
        id,
        title,
        works: result.works,
        tolerance: result.margin,
        tolerance_settled: result.margin_settled,
        fatal_sets: result.smallest.iter().map(|set| set.iter().map(loss_view).collect()).collect(),
        availability: result.availability.map(|availability| availability.availability),
        downtime_minutes_per_year: result.availability.map(|availability| availability.minutes_per_year),
    };
    let whole = |result: &CapabilitySurvey| outlook(Named::capability(result.capability.id(), texts), result);
    let rows = |result: &CapabilitySurvey| {
        let rows: Vec<_> = parts_of(result.capability).map(|part| outlook(part.name.clone(), &part.survey)).collect();
        if rows.is_empty() { vec![whole(result)] } else { rows }
    };
    let taken_down = |point: &&SinglePointOfFailure| {
        let affected =
            parts_of(point.capability).filter(|part| part.single_points.iter().any(|it| it.loss == point.loss));
        let titles: Vec<_> = affected.map(|part| part.name.title.as_str()).collect();
        let named = Named::capability(point.capability.id(), texts);
        if titles.is_empty() { named } else { Named { title: titles.join(" + "), ..named } }
    };
    let mut by_loss: BTreeMap<&Loss, Vec<&SinglePointOfFailure>> = BTreeMap::new();
    survey.single_points.iter().for_each(|point| by_loss.entry(&point.loss).or_default().push(point));
    let single_point = |(loss, points): (&Loss, Vec<&SinglePointOfFailure>)| {
        let components = points.iter().flat_map(|point| point.components.clone()).collect();
        SinglePointView {
            loss: loss_view(loss),
            capabilities: points.iter().map(taken_down).collect(),
            // After a loss, the remedy is to bring the lost hosts back.
            remedies: if survey.without.is_empty() { phrases::remedies(texts, loss, &components) } else { vec![] },
        }
    };
    let single_part = |note: &wire::Note| SinglePointView {
        loss: LossView { title: note.args.get("parts").cloned().unwrap_or_default(), hosts: vec![] },
        capabilities: vec![Named::capability(Capability::Platform.id(), texts)],
        remedies: vec![texts.note(note)],
    };
    let single_parts = survey.single_parts.iter().map(single_part);
    Ok(SurveyView {
        without: survey.without.iter().map(ToString::to_string).collect(),
        capabilities: survey.capabilities.iter().map(whole).collect(),
        subjects: survey.capabilities.iter().flat_map(rows).collect(),
        single_points: by_loss.into_iter().map(single_point).chain(single_parts).collect(),
        split_brains: survey.split_brains.iter().map(|note| Message::from_note(note, texts)).collect(),
        data_loss_risks: survey.data_loss_risks.iter().map(|note| Message::from_note(note, texts)).collect(),
    })
}

fn affected_hosts(cluster: &Cluster, loss: &Loss) -> Vec<String> {
    if let Loss::Host(host) | Loss::Component { host, .. } = loss {
        return vec![host.to_string()];
    }
    let lost = LossSet::new(cluster, std::slice::from_ref(loss));
    cluster.hosts.iter().filter(|host| !lost.is_up("", &host.name)).map(|host| host.name.to_string()).collect()
}

pub fn topology(cluster: &Cluster, texts: &Texts) -> Topology {
    let mut placed: BTreeMap<&HostName, Vec<String>> = BTreeMap::new();
    let mut titles = Vec::new();
    for (id, hosts) in components::all().iter().flat_map(|component| component.parts(cluster)) {
        hosts.iter().for_each(|host| placed.entry(&host.name).or_default().push(id.clone()));
        titles.extend((!hosts.is_empty()).then(|| Named::component(&id, texts)));
    }
    let host = |host: &Host| PlannedHost {
        name: host.name.to_string(),
        address: host.address.to_string(),
        roles: host.roles.iter().map(|role| role.as_str().to_owned()).collect(),
        domains: host.failure_domain.clone(),
        components: placed.get(&host.name).cloned().unwrap_or_default(),
    };
    Topology {
        name: cluster.name.clone(),
        hosts: cluster.hosts.iter().map(host).collect(),
        endpoints: cluster.endpoints.iter().map(|endpoint| planned_endpoint(cluster, endpoint)).collect(),
        components: titles,
    }
}

pub fn planned_endpoint(cluster: &Cluster, endpoint: &Endpoint) -> PlannedEndpoint {
    let (address, candidates) = match &endpoint.kind {
        EndpointKind::Vip(vip) => (vip.address.to_string(), vip.candidates.clone()),
        EndpointKind::External { address } | EndpointKind::Dns { name: address } => {
            let backends = components::external_balancer::hosts(cluster, endpoint);
            (address.clone(), backends.iter().map(|host| host.name.clone()).collect())
        }
        EndpointKind::Host { host } => {
            (cluster.host(host).map(|host| host.address.to_string()).unwrap_or_default(), vec![host.clone()])
        }
    };
    PlannedEndpoint {
        name: endpoint.name.clone(),
        address,
        is_virtual: matches!(endpoint.kind, EndpointKind::Vip(_)),
        candidates: candidates.iter().map(ToString::to_string).collect(),
    }
}
