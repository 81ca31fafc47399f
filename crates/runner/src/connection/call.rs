//! Typed requests to a helper: the constructor of a request determines the type of its reply.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use ::backup::BackupCandidate;
use model::HostName;
use secret::Secret;
use wire::database::external::{Rows, Statement};
use wire::database::import::{ImportReply, ImportRequest};
use wire::database::replication::{self, Status, TableComparison};
use wire::history::{Event, HistoryReply, HistoryRequest, Index};
use wire::logs::{LogPage, LogRequest};
use wire::maintenance::{Drain, Maintenance};
use wire::registry::{BootstrapReply, BootstrapRequest, Catalogue, Digest, Generation, Uploads};
use wire::state::Revision;
use wire::{AccessGrant, AccessRequest};
use wire::{
    BackupReply, BackupRequest, ClusterState, Comparison, FactQuery, Facts, HostRecord, Injection, LockGrant,
    LockRequest, Note, Probe, ProbeReport, Reply, Request, Resource, SnapshotReply, SnapshotRequest, StartedRun,
    StepRequest, StepResult,
};

/// A [`Request`] whose reply has the type `R`. [`Link::call`](crate::connection::link::Link::call) sends it.
pub struct Call<R> {
    pub(crate) request: Request,
    pub(crate) reader: Reader<R>,
}

/// Extracts the result of one call from its reply.
pub(crate) struct Reader<R>(Box<dyn FnOnce(Reply) -> Option<R> + Send>);

impl<R> Reader<R> {
    /// Fails if the host's agent refused the request, or if the reply is of another type.
    pub(crate) fn read(self, host: &HostName, reply: Reply) -> Result<R, Note> {
        match reply {
            Reply::Database(replication::AgentReply::Refused(note)) => Err(note),
            // The agent may be of another version until `apply` updates it. The helper is always this binary.
            Reply::Database(_) => self.0(reply).ok_or_else(|| Note::new("host-odd-answer").with("host", host)),
            reply => self.0(reply).ok_or_else(|| Note::new("host-answer").with("host", host)),
        }
    }
}

impl<R: 'static> Call<R> {
    /// Converts the result. `None` rejects the reply as unexpected.
    pub(crate) fn and_then<T>(self, convert: impl FnOnce(R) -> Option<T> + Send + 'static) -> Call<T> {
        let Self { request, reader: Reader(read) } = self;
        Call { request, reader: Reader(Box::new(|reply| read(reply).and_then(convert))) }
    }
}

/// Each row is `constructor(arguments): Request variant => Reply pattern`, followed by `-> type = value` unless the
/// reply is only an acknowledgement.
macro_rules! calls {
    ($($visibility:vis $name:ident($($argument:ident: $type:ty),*):
        $request:ident $([$inner:expr])? $({$($fields:tt)*})?
        => $reply:ident $(($pattern:pat))? $({$($bound:tt)*})? $(-> $result:ty = $value:expr)?;)*) => {$(
        #[doc = concat!("See [`Request::", stringify!($request), "`].")]
        #[allow(unused_parens, clippy::double_parens, clippy::unused_unit, reason = "empty for an acknowledgement")]
        $visibility fn $name($($argument: $type),*) -> Call<($($result)?)> {
            let read = |reply| match reply {
                Reply::$reply $(($pattern))? $({$($bound)*})? => Some(($($value)?)),
                _ => None,
            };
            Call { request: Request::$request $(($inner))? $({$($fields)*})?, reader: Reader(Box::new(read)) }
        }
    )*};
}

calls! {
    unchecked_facts(queries: Vec<FactQuery>): Facts { queries } => Facts(facts) -> Facts = *facts;
    pub observe(resources: Vec<Resource>, lock: Option<LockRequest>): Observe { resources, lock }
        => Comparison { observed, lock } -> (Vec<Comparison>, Option<LockGrant>) = (observed, lock);
    pub validate(steps: Vec<Vec<Resource>>): Validate { steps } => Validated(warnings) -> Vec<Note> = warnings;
    pub probe(probes: Vec<Probe>): Probe { probes } => Probed(reports) -> Vec<ProbeReport> = reports;
    pub kept(): Kept => Kept(record) -> HostRecord = *record;
    pub revisions(): Revisions => Revisions(revisions) -> Vec<Revision> = revisions;
    pub logs(request: LogRequest): Logs[request] => Logs(page) -> LogPage = page;
    pub agent_metrics(agent: SocketAddr): AgentMetrics[agent] => AgentMetrics(text) -> Option<String> = text;

    pub lock(request: LockRequest): Lock[request] => Lock(grant) -> LockGrant = grant;
    pub store(token: u64, state: Box<ClusterState>): Store { token, state } => Stored;
    pub begin(token: u64, begun: StartedRun): Begin { token, begun } => Noted;
    pub act(act: StepRequest): Act[act] => Acted(result) -> StepResult = result;
    pub revert(token: u64, cluster: String, units: Vec<String>): Revert { token, cluster, units } => Noted;
    pub close_connections_to(token: u64, address: IpAddr): HangUp { token, address } => Noted;
    pub addressed(token: u64, generation: u64): Addressed { token, generation } => Noted;
    pub end(token: u64, generation: Option<u64>): End { token, generation } => Noted;
    pub finish(probes: Vec<Probe>, token: u64, generation: Option<u64>): Finish { probes, token, generation }
        => Finished { reports, .. } -> Vec<ProbeReport> = reports;
    pub withdraw(token: u64, cluster: String, delete_data: bool): Withdraw { token, cluster, delete_data }
        => Withdrawn { removed, kept } -> (Vec<String>, Vec<String>) = (removed, kept);

    pub maintenance(me: String, list: Maintenance): Maintenance { me, list } => Noted;
    pub drain(work: Drain): Drain[work] => Noted;
    pub access(request: AccessRequest): Access[request] => Access(grants) -> Vec<AccessGrant> = grants;
    pub fence_node(node: String, removed: bool): FenceNode { node, removed } => Noted;
    pub reboot(): Reboot => Noted;

    pub inject(injection: Injection): Inject[injection] => Injected;
    pub undo(id: String): Undo { id } => Undone;
    pub residue(): Residue => Residue(notes) -> Vec<Note> = notes;

    pub history_index(first_day: i64): History[HistoryRequest::Index { first_day }]
        => History(HistoryReply::Index(index)) -> Index = index;
    pub history_read(days: Vec<i64>): History[HistoryRequest::Read { days }]
        => History(HistoryReply::Days(days)) -> Vec<String> = days;
    pub history_append(event: Event): History[HistoryRequest::Append(event)] => Noted;
    pub history_configure(token: u64, text: Option<String>): History[HistoryRequest::Configure { token, text }] => Noted;

    pub database_status(): Database[replication::AgentRequest::Status {}]
        => Database(replication::AgentReply::Status(status)) -> Status = *status;
    pub database_order(order: replication::AgentRequest): Database[order] => Database(replication::AgentReply::Accepted);
    pub pause(pause: Option<wire::database::pause::Pause>): Pause[pause] => Noted;
    pub verify_tables(): VerifyTables => Verified(verification) -> TableComparison = verification;
    pub inspect_tables(): InspectTables => Verified(verification) -> TableComparison = verification;
    pub sql(statement: Statement): Sql[statement] => Rows(rows) -> Option<Rows> = rows;
    pub backup(request: BackupRequest): Backup[request] => Backup(reply) -> BackupReply = *reply;
    pub import(request: ImportRequest): Import[request] => Import(reply) -> ImportReply = *reply;

    pub snapshot_load(take_or_open: SnapshotRequest): Snapshot[take_or_open]
        => Snapshot(SnapshotReply::Kept { bytes, warning, .. }) -> (u64, Option<Note>) = (bytes, warning);
    pub snapshot_read(at: u64): Snapshot[SnapshotRequest::Read { at }]
        => Snapshot(SnapshotReply::Piece { data }) -> String = data;
    pub snapshot_write(at: u64, data: String): Snapshot[SnapshotRequest::Write { at, data }]
        => Snapshot(SnapshotReply::Kept { path, bytes, .. }) -> (PathBuf, u64) = (path, bytes);
    pub snapshot_authorities(name: String, identity: Secret):
        Snapshot[SnapshotRequest::OpenAuthorities { name, identity }]
        => Snapshot(SnapshotReply::Authorities(text)) -> Option<Secret> = text;
    pub snapshot_drop(): Snapshot[SnapshotRequest::Drop] => Snapshot(SnapshotReply::Dropped);

    pub image_held(digest: String): EnginesHeld { digest } => Engines { bytes, whole } -> Received = (bytes, whole);
    pub image_export(digest: String, at: u64): EnginesExport { digest, at } => EnginesChunk(data) -> String = data;
    pub image_put(digest: String, checksum: String, size: u64, at: u64, ahead: bool, data: Vec<u8>):
        Engines { digest, checksum, size, at, ahead, data } => Engines { bytes, whole } -> Received = (bytes, whole);

    pub upload_begin(token: u64, files: Vec<(PathBuf, Digest)>): Upload[wire::upload::UploadRequest::Begin { token, files }]
        => Upload(wire::upload::UploadReply::Lacking(digests)) -> Vec<Digest> = digests;
    pub upload_put(token: u64, digest: Digest, size: u64, at: u64, data: String):
        Upload[wire::upload::UploadRequest::Put { token, digest, size, at, data }] => Upload(wire::upload::UploadReply::Staged);
    pub upload_read(path: PathBuf, at: u64): Upload[wire::upload::UploadRequest::Read { path, at }]
        => Upload(wire::upload::UploadReply::Chunk(data)) -> String = data;

    pub registry_state(): Bootstrap[BootstrapRequest::Look]
        => Bootstrap(BootstrapReply::Holding { generation, newest, uploaded, misses_uploads })
        -> RegistryState = RegistryState { generation: generation.map(|it| *it), newest, uploaded, misses_uploads };
    pub registry_catalogue(digest: Digest): Bootstrap[BootstrapRequest::Catalogue(digest)]
        => Bootstrap(BootstrapReply::Catalogue(catalogue)) -> Catalogue = catalogue;
    pub registry_uploads(): Bootstrap[BootstrapRequest::Uploads] => Bootstrap(BootstrapReply::Uploads(uploads)) -> Uploads = uploads;
    pub registry_lacks(blobs: Blobs): Bootstrap[BootstrapRequest::Lacks(blobs)] => Bootstrap(BootstrapReply::Lacking(blobs)) -> Blobs = blobs;
    pub registry_put(digest: Digest, size: u64, at: u64, data: Vec<u8>): Bootstrap[BootstrapRequest::Put { digest, size, at, data }]
        => Bootstrap(BootstrapReply::Has { bytes, whole }) -> Received = (bytes, whole);
    pub registry_borrow(blobs: Blobs): Bootstrap[BootstrapRequest::Borrow(blobs)] => Bootstrap(BootstrapReply::Done);
    pub registry_stage(generation: Generation): Bootstrap[BootstrapRequest::Stage(generation)] => Bootstrap(BootstrapReply::Done);
    pub registry_flip(generation: Generation): Bootstrap[BootstrapRequest::Flip(generation)] => Bootstrap(BootstrapReply::Done);
    pub registry_pushed(number: u64): Bootstrap[BootstrapRequest::Pushed(number)] => Bootstrap(BootstrapReply::Done);
    pub registry_verify(): Bootstrap[BootstrapRequest::Verify] => Bootstrap(BootstrapReply::Damaged(names)) -> Vec<String> = names;
    pub registry_order(host: Option<String>): Bootstrap[BootstrapRequest::Order(host)] => Bootstrap(BootstrapReply::Done);
}

/// See [`Request::Facts`]. A reply is accepted only if it answers every query, which [`Facts::get`] relies on.
pub fn facts(queries: Vec<FactQuery>) -> Call<Facts> {
    unchecked_facts(queries.clone()).and_then(move |facts| facts.answers_all(&queries).then_some(facts))
}

/// See [`BackupRequest::Maker`].
pub fn backup_candidate() -> Call<BackupCandidate> {
    backup(BackupRequest::Maker).and_then(|reply| match reply {
        BackupReply::Maker { serves, writes, behind } => {
            Some(BackupCandidate { is_serving: serves, is_writer: writes, is_behind: behind })
        }
        _ => None,
    })
}

/// The number of bytes that a host has of a file, and whether the file is complete.
pub type Received = (u64, bool);
/// Each blob's size in a request, or the number of bytes that the host already has in a reply.
pub type Blobs = BTreeMap<Digest, u64>;

/// The fields of [`BootstrapReply::Holding`].
#[derive(Default)]
pub struct RegistryState {
    pub generation: Option<Generation>,
    pub newest: u64,
    pub uploaded: (usize, u64),
    pub misses_uploads: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read<R>(call: Call<R>, reply: Reply) -> Result<R, Note> {
        call.reader.read(&"node1".into(), reply)
    }

    #[test]
    fn a_call_accepts_only_the_reply_to_its_request() {
        let unexpected = Some(Note::new("host-answer").with("host", "node1"));
        assert_eq!(residue().request, Request::Residue);
        assert_eq!(read(residue(), Reply::Residue(vec![])), Ok(vec![]));
        assert_eq!(read(residue(), Reply::Noted).err(), unexpected);
        assert_eq!(read(registry_verify(), Reply::Bootstrap(BootstrapReply::Done)).err(), unexpected);

        let refusal = Reply::Database(replication::AgentReply::Refused(Note::new("agent-starting")));
        assert_eq!(read(database_status(), refusal), Err(Note::new("agent-starting")));

        assert!(read(facts(vec![]), Reply::Facts(Box::default())).is_ok());
        assert_eq!(read(facts(vec![FactQuery::Reboot]), Reply::Facts(Box::default())).err(), unexpected);
    }
}
