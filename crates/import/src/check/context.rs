//! The facts that all checks share, and the findings that they collect.

use std::collections::{BTreeMap, BTreeSet};

use wire::Note;
use wire::database::import::{Finding, Flavor, Severity, SourceServer, TableId};

/// A derived variable: the default time zone's offsets in January and July, in minutes, such as `60 120`.
pub const UTC_OFFSETS: &str = "utc_offsets";
/// A derived variable: `1` if the time zone tables are loaded.
pub const NAMED_TIME_ZONES: &str = "named_time_zones";
const SHOWN_NAMES: usize = 5;
const LOGIN_CODES: [&str; 6] = [
    "import-check-account-host",
    "import-check-account-proxy",
    "import-check-client-certificate",
    "import-check-empty-password",
    "import-check-password",
    "import-check-secondary-password",
];

/// The state of the server that receives the import.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TargetFacts {
    /// The global variables of [`super::variable_names`], and the derived variables above.
    pub variables: BTreeMap<String, String>,
    /// Full names, such as `utf8mb3_general_ci`.
    pub collations: BTreeSet<String>,
    /// The selected schemas that have tables, views, routines or events.
    pub occupied_schemas: BTreeSet<String>,
    /// Tables in other schemas with foreign keys into `occupied_schemas`.
    pub dependent_tables: Vec<TableId>,
    /// User and host. The host of a role is empty.
    pub accounts: BTreeSet<(String, String)>,
    /// `None` if it is unknown, or if the data is already staged.
    pub free_bytes: Option<u64>,
}

pub(super) struct Context<'a> {
    pub source: &'a SourceServer,
    pub target: &'a TargetFacts,
    /// The affected names, by cause.
    findings: BTreeMap<(Severity, Note), BTreeSet<String>>,
}

impl<'a> Context<'a> {
    pub fn new(source: &'a SourceServer, target: &'a TargetFacts) -> Self {
        Self { source, target, findings: BTreeMap::new() }
    }

    pub fn is_from_mysql(&self) -> bool {
        self.source.flavor == Flavor::MySql
    }

    /// Empty if the source has no such variable.
    pub fn source_variable(&self, name: &str) -> &'a str {
        self.source.variables.get(name).map_or("", String::as_str)
    }

    pub fn target_variable(&self, name: &str) -> &'a str {
        self.target.variables.get(name).map_or("", String::as_str)
    }

    /// Records a finding about the whole source.
    pub fn report(&mut self, severity: Severity, note: Note) {
        self.findings.entry((severity, note)).or_default();
    }

    pub fn refuse(&mut self, note: Note, name: &str) {
        self.add(Severity::Error, note, name);
    }

    pub fn warn(&mut self, note: Note, name: &str) {
        self.add(Severity::Warning, note, name);
    }

    pub fn report_conversion(&mut self, note: Note, name: &str) {
        self.add(Severity::Conversion, note, name);
    }

    fn add(&mut self, severity: Severity, note: Note, name: &str) {
        self.findings.entry((severity, note)).or_default().insert(name.to_owned());
    }

    pub fn refused_names(&self) -> BTreeSet<String> {
        let errors = self.findings.iter().filter(|((severity, _), _)| *severity == Severity::Error);
        errors.flat_map(|(_, names)| names).cloned().collect()
    }

    /// One finding per cause, ordered by severity.
    pub fn into_findings(self) -> Vec<Finding> {
        let finding = |((severity, note), names): ((Severity, Note), BTreeSet<String>)| match names.len() {
            0 => Finding { severity, note },
            // Each of these accounts needs the operator's action.
            count if is_login_warning(&note) => {
                Finding { severity, note: note.with("count", count).with("names", Vec::from_iter(names).join(", ")) }
            }
            count => Finding { severity, note: note.with("count", count).with("names", abbreviate(&names)) },
        };
        self.findings.into_iter().map(finding).collect()
    }
}

pub(super) fn is_login_warning(note: &Note) -> bool {
    LOGIN_CODES.contains(&note.code.as_str())
}

pub(super) fn abbreviate(names: &BTreeSet<String>) -> String {
    let shown = names.iter().take(SHOWN_NAMES).map(String::as_str);
    shown.chain((names.len() > SHOWN_NAMES).then_some("…")).collect::<Vec<_>>().join(", ")
}

/// The major and minor version. Missing or unparsable parts are zero.
pub(super) fn major_minor(version: &str) -> (u32, u32) {
    let mut numbers = version.trim_start_matches("5.5.5-").split(['.', '-']).map(|part| part.parse().unwrap_or(0));
    (numbers.next().unwrap_or(0), numbers.next().unwrap_or(0))
}
