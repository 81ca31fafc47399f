//! Imports of files that the engines' own dump programs wrote.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::Command;

use wire::database::import::Phase;

use super::LIMIT;
use super::cluster::{Cluster, kill, status_of};
use super::contents::{Contents, SCHEMAS, Sql};
use super::servers::SINGLE;
use super::source::Source;
use crate::messages::{Says, msg};
use crate::support::sql_server::{Engine, MYSQL_8_0};
use crate::support::{CommandOutput, Demo, eventually};

fn start_source(engine: Engine, cluster: &Cluster) -> Source {
    let source = Source::start(engine, cluster.demo.lab.operator());
    // The dump programs round a FLOAT, and write an invalid ENUM value like the empty one.
    source.server.execute(["UPDATE shop.types SET small = id + 0.25, size = IF(size + 0 = 0, 'large', size)"]);
    source
}

fn dump(source: &Source, path: &Path, arguments: &[&str]) {
    let mut program =
        source.server.program(if source.server.engine == Engine::MariaDb { "mariadb-dump" } else { "mysqldump" });
    program.args(["--user=root", "--socket", &source.server.socket()]).args(arguments);
    CommandOutput::from(program.stdout(File::create(path).unwrap()).output().unwrap()).expect(0);
}

fn compress(path: &Path, program: &str, extension: &str) -> PathBuf {
    CommandOutput::from(Command::new(program).args(["-1", "--keep"]).arg(path).output().unwrap()).expect(0);
    path.with_extension(format!("sql.{extension}"))
}

fn load(cluster: &Cluster, path: &Path, options: &[&str]) -> CommandOutput {
    cluster.run(&[&["import", "--yes", "--dump", path.to_str().unwrap()], options].concat())
}

/// Every file is truncated in the middle. An uncompressed one is also truncated between two statements.
fn truncated_copies_are_refused(cluster: &Cluster, path: &Path) {
    let (bytes, schemas) = (fs::read(path).unwrap(), cluster.schemas());
    let between_statements = bytes.windows(16).rposition(|window| window == b"\nUNLOCK TABLES;\n").map(|at| at + 16);
    let is_plain = path.extension().is_some_and(|extension| extension == "sql");
    for length in between_statements.filter(|_| is_plain).into_iter().chain([bytes.len() / 2]) {
        let truncated = path.with_file_name("truncated").with_extension(path.extension().unwrap());
        fs::write(&truncated, &bytes[..length]).unwrap();
        let result = load(cluster, &truncated, &[]);
        let reason =
            ["cut-stream", "cut-statement", "no-trailer"].map(|code| msg!(&format!("note-import-dump-{code}")));
        assert!(result.code > 0 && reason.iter().any(|reason| result.stderr.says(reason)), "{result:?}");
        assert_eq!(cluster.schemas(), schemas);
    }
}

#[test]
fn dumps_are_loaded_completely_or_not_at_all() {
    let cluster = Cluster::new(Demo::deployed_as("e2e-import-dumps", SINGLE, 1), "node1");
    let path = |name: &str| cluster.demo.directory().join(name);
    let (schemas, source) = (cluster.schemas(), start_source(MYSQL_8_0, &cluster));
    source.add_bulk();
    dump(&source, &path("mysql.sql"), &[["--routines", "--events", "--databases"], SCHEMAS].concat());
    let compressed = compress(&path("mysql.sql"), "gzip", "gz");
    truncated_copies_are_refused(&cluster, &path("mysql.sql"));
    truncated_copies_are_refused(&cluster, &compressed);

    let command = cluster.spawn(&["import", "--yes", "--dump", compressed.to_str().unwrap()]);
    eventually("rows arrive", LIMIT, || {
        let rows = |schema| cluster.try_query(&format!("SELECT id FROM {schema}.bulk LIMIT 1")).ok();
        cluster.staged_shop().and_then(rows).is_some_and(|rows| !rows.is_empty())
    });
    kill(command);
    eventually("the worker rolls the load back", LIMIT, || cluster.status().phase == Phase::Aborted);
    cluster.assert_no_leftovers();
    assert_eq!(cluster.schemas(), schemas);

    assert_eq!(status_of(load(&cluster, &compressed, &[])).phase, Phase::Done);
    Contents::read(&cluster).assert_equals(&Contents::read(&source));
    cluster.assert_stored_programs();
    load(&cluster, &compressed, &[]).expect(1);

    // A dump with the default options names no schema. This one goes into the schema of the cluster file.
    dump(&source, &path("archive.sql"), &["archive"]);
    load(&cluster, &path("archive.sql"), &[]).expect(2);
    load(&cluster, &path("archive.sql"), &["--as", "platform"]).expect(0);
    Contents::of_schema(&cluster, "platform").assert_equals(&Contents::of_schema(&source, "archive"));
    drop(source);

    let source = start_source(Engine::MariaDb, &cluster);
    dump(&source, &path("mariadb.sql"), &["--all-databases", "--routines", "--events", "--single-transaction"]);
    let compressed = compress(&path("mariadb.sql"), "zstd", "zst");
    truncated_copies_are_refused(&cluster, &compressed);
    load(&cluster, &compressed, &["--replace"]).expect(0);
    Contents::read(&cluster).assert_equals(&Contents::read(&source));
    cluster.assert_stored_programs();
    cluster.assert_no_leftovers();
    cluster.demo.wait_for_recovery("the cluster is healthy");
}
