//! The `.sql` files are the output of `SHOW CREATE` on the servers that they are named after.

mod accounts;
mod definitions;
mod server;

use std::collections::BTreeMap;

use wire::database::import::{Catalog, Flavor, Object, ObjectKind, Options, Schema, Severity, SourceServer, Table};

use super::statement::Statement;
use super::{TargetFacts, plan};
use crate::Plan;

const MYSQL_5: &str = include_str!("mysql-5.7.sql");
const MYSQL_8: &str = include_str!("mysql-8.4.sql");
const MARIADB: &str = include_str!("mariadb-11.8.sql");
/// The collations of MariaDB 10.6 that the tests need, then the additions of 10.11 and 11.8.
const COLLATIONS: [&str; 3] = [
    "latin1_bin latin1_swedish_ci utf8mb3_bin utf8mb3_general_ci utf8mb4_bin utf8mb4_general_ci utf8mb4_nopad_bin \
     utf8mb4_unicode_520_ci utf8mb4_unicode_520_nopad_ci",
    "utf8mb3_uca1400_ai_ci utf8mb4_uca1400_ai_ci utf8mb4_uca1400_as_cs utf8mb4_uca1400_nopad_ai_ci \
     utf8mb4_uca1400_nopad_as_cs utf8mb4_uca1400_german2_nopad_ai_ci",
    "utf8mb4_0900_ai_ci utf8mb4_0900_as_cs utf8mb4_0900_bin",
];

/// Parses `NAME=VALUE;NAME=VALUE`.
fn variables(text: &str) -> BTreeMap<String, String> {
    text.split(';').filter_map(|it| it.split_once('=')).map(|(name, value)| (name.into(), value.into())).collect()
}

fn target(version: &str) -> TargetFacts {
    let known = 1 + ["10.6", "10.11", "11.8"].iter().position(|it| *it == version).unwrap();
    TargetFacts {
        variables: variables(&format!("version={version}.9-MariaDB")),
        collations: COLLATIONS[..known].iter().flat_map(|names| names.split_whitespace()).map(Into::into).collect(),
        ..TargetFacts::default()
    }
}

/// The schema `shop` on a running server, read by an account with all privileges.
fn catalog(version: &str, definitions: &str) -> Catalog {
    let mut schema = Schema { name: "shop".into(), ..Schema::default() };
    for create in definitions.split(";\n\n").map(|it| it.trim_end().trim_end_matches(';')).filter(|it| !it.is_empty()) {
        let statement = Statement::new(create, "");
        let kinds = ["TABLE", "SEQUENCE", "VIEW", "FUNCTION", "PROCEDURE", "TRIGGER", "EVENT"];
        let at = statement.all().find(|&index| statement.is_any(index, &kinds)).unwrap();
        let (name, create) = (statement.name(at + 1), create.to_owned());
        let kind = match statement.text(at) {
            "VIEW" => ObjectKind::View,
            "FUNCTION" => ObjectKind::Function,
            "PROCEDURE" => ObjectKind::Procedure,
            "TRIGGER" => ObjectKind::Trigger,
            "EVENT" => ObjectKind::Event,
            _ => {
                schema.tables.push(Table {
                    name,
                    create,
                    time_zone: None,
                    data_bytes: 300 << 20,
                    index_bytes: 100 << 20,
                });
                continue;
            }
        };
        schema.objects.push(Object { kind, name, create, sql_mode: None, time_zone: None, collation_connection: None });
    }
    let server = SourceServer {
        flavor: if version.contains("MariaDB") { Flavor::MariaDb } else { Flavor::MySql },
        version: version.into(),
        is_live: true,
        is_encrypted: true,
        account: "importer@%".into(),
        grants: vec!["GRANT ALL PRIVILEGES ON *.* TO 'importer'@'%'".into()],
        ..SourceServer::default()
    };
    Catalog { server, schemas: vec![schema], accounts: Vec::new() }
}

fn convert(source: &str, definitions: &str, to: &str) -> Plan {
    plan(&catalog(source, definitions), &target(to), &Options::default())
}

/// The codes of the findings with this severity, without their common prefix.
fn codes(plan: &Plan, severity: Severity) -> String {
    let found = plan.check.findings.iter().filter(|finding| finding.severity == severity);
    found.map(|finding| finding.note.code.trim_start_matches("import-check-")).collect::<Vec<_>>().join(" ")
}

fn argument<'p>(plan: &'p Plan, code: &str, name: &str) -> &'p str {
    let code = format!("import-check-{code}");
    let finding = plan.check.findings.iter().find(|finding| finding.note.code == code);
    &finding.unwrap_or_else(|| panic!("no {code} in {:#?}", plan.check.findings)).note.args[name]
}
