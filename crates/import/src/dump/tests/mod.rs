//! Dumps in the formats of the common tools, and files that must be refused.

mod definitions;
mod encodings;
mod handwritten;
mod integrity;
mod rows;
mod scripts;

use wire::database::import::Batch;

use super::{DumpError, Selection, Summary, decompress, read};

const MYSQLDUMP: &str = include_str!("mysqldump.sql");
const PHPMYADMIN: &str = include_str!("phpmyadmin.sql");

fn shop_selection() -> Selection {
    Selection { default_schema: Some("shop".into()), ..Selection::default() }
}

fn read_as(file: &[u8], selection: &Selection) -> Result<(Summary, Vec<Batch>), DumpError> {
    let mut batches = Vec::new();
    let summary = read(&mut decompress(file)?, selection, &mut |batch| batches.push(batch))?;
    Ok((summary, batches))
}

fn read_ok(file: impl AsRef<[u8]>) -> (Summary, Vec<Batch>) {
    read_as(file.as_ref(), &shop_selection())
        .unwrap_or_else(|error| panic!("{error:?}: {}", file.as_ref().escape_ascii()))
}

/// The problem's code without its prefix, and its line.
fn refusal(file: impl AsRef<[u8]>) -> (String, Option<u64>) {
    let Err(error) = read_as(file.as_ref(), &shop_selection()) else {
        panic!("accepted: {}", file.as_ref().escape_ascii())
    };
    (error.problem.code.replace("import-dump-", ""), error.line)
}

fn warnings(summary: &Summary) -> Vec<String> {
    summary.findings.iter().map(|finding| finding.note.code.replace("import-dump-", "")).collect()
}

fn values(batch: &Batch) -> &str {
    str::from_utf8(&batch.values).unwrap()
}
