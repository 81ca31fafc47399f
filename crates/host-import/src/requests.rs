//! Handles the CLI's import requests. The worker runs the import itself.

use std::time::{SystemTime, UNIX_EPOCH};

use host_system::Error;
use import::Plan;
use wire::Note;
use wire::database::import::{ImportReply, ImportRequest, Options, Origin, Status};

use crate::job::Job;
use crate::record::Holder;
use crate::target::Target;
use crate::{catalog, load, record, rehearsal, source, unit};

/// Handles a request on the local server. `is_abandoned` reports whether the CLI has disconnected.
pub fn handle_request(request: ImportRequest, is_abandoned: &dyn Fn() -> bool) -> Result<ImportReply, Error> {
    let target = Target::local()?;
    let ImportRequest::Check { origin, options } = &request else {
        return handle_request_for(&target, request, is_abandoned);
    };
    let plan = plan(&target, origin, options)?;
    let rehearsed = rehearsal::rehearse_locally(&target, &plan);
    let mut check = plan.check;
    check.findings.extend(rehearsed);
    check.findings.sort_by_key(|finding| finding.severity);
    Ok(ImportReply::Checked(Box::new(check)))
}

/// Like [`handle_request`], for any target server. Skips the scratch server test, which needs a database host.
pub fn handle_request_for(
    target: &Target,
    request: ImportRequest,
    is_abandoned: &dyn Fn() -> bool,
) -> Result<ImportReply, Error> {
    match request {
        ImportRequest::Status => status(target),
        ImportRequest::Check { origin, options } => {
            Ok(ImportReply::Checked(Box::new(plan(target, &origin, &options)?.check)))
        }
        ImportRequest::Begin { origin, options } => {
            let plan = plan(target, &origin, &options)?;
            if is_abandoned() {
                return Err(Error::Noted(Note::new("import-job-aborted")));
            }
            begin(target, &origin, options, &plan)?;
            status(target)
        }
        ImportRequest::StartWorker { id, source } => {
            // An operator without the source's password can still restart the worker.
            let source = source.or_else(|| unit::load().ok()?.filter(|stored| stored.id == id)?.source);
            unit::start(&unit::Assignment { id, source }).map(|()| ImportReply::Accepted)
        }
        ImportRequest::Dump(request) => {
            load::handle_dump_request(target, request, is_abandoned).map(|()| ImportReply::Accepted)
        }
        ImportRequest::Order { id, order } => {
            record::submit_command(&mut target.writer()?, &id, order)?;
            status(target)
        }
    }
}

fn status(target: &Target) -> Result<ImportReply, Error> {
    let mut session = target.reader()?;
    let status = record::status(&mut session)?.map(Box::new);
    Ok(ImportReply::Status { status, is_writer: target.is_writer(&mut session)? })
}

pub fn plan(target: &Target, origin: &Origin, options: &Options) -> Result<Plan, Error> {
    match origin {
        Origin::Server(server) => {
            let catalog = catalog::read(&mut source::open(server)?, server, options)?;
            catalog::plan(target, &catalog, options, false)
        }
        Origin::Dump { catalog, .. } => catalog::plan(target, catalog, options, false),
    }
}

fn begin(target: &Target, origin: &Origin, options: Options, plan: &Plan) -> Result<(), Error> {
    crate::refresh::require_no_errors(plan)?;
    let (source, is_dump) = match origin {
        Origin::Server(server) => (server.host_port(), false),
        Origin::Dump { name, .. } => (name.clone(), true),
    };
    let mut session = target.bulk_writer()?;
    // IDs increase even if the clock does not.
    let last: u64 = record::status(&mut session)?.and_then(|last| last.id.parse().ok()).unwrap_or(0);
    let status = Status {
        id: (unix_ms() / 1000).max(last + 1).to_string(),
        source,
        is_dump,
        schemas: plan.check.schemas.clone(),
        deferred: import::connected_tables(plan, plan.check.deferred.clone()).into_iter().collect(),
        downtime_seconds: plan.check.downtime_seconds,
        login_warnings: import::login_warnings(&plan.check),
        ..Status::default()
    };
    let loader = is_dump.then(|| Holder::new(target, true));
    record::create(&mut session, &Job { status, options, ..Job::default() }, plan, loader.as_ref())
}

pub(crate) fn unix_ms() -> u64 {
    let elapsed = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX)
}
