//! All messages for operators, in English and Chinese, from the Fluent catalogues under `locales`.

mod details;

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::{Arc, LazyLock, OnceLock};

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::{FluentArgs, FluentResource, FluentValue};
use wire::Note;
use wire::note::{FILE_KEY, INSTEAD_OF_APPLY};

pub use crate::details::Details;

/// Embeds the catalogues of one language, except those of components.
macro_rules! catalogue {
    ($language:literal: $($name:literal)*) => {
        [$(($name, include_str!(concat!("../locales/", $language, "/", $name, ".ftl")))),*]
    };
}

const ENGLISH_CATALOGUES: [(&str, &str); 35] = catalogue!("en": "backup" "bundle" "change" "cli" "codes" "console" "console-runs" "console-views" "counted" "diagnostics"
    "drill" "engines" "firewall" "history" "incident" "instances" "keep" "login" "maintenance" "notes" "page" "problems" "reach"
    "restore" "survive" "terminal" "typed" "dashboard" "database-tls"
    "import" "import-check" "import-dump" "import-job" "import-publish" "import-rows");
const CHINESE_CATALOGUES: [(&str, &str); 35] = catalogue!("zh-CN": "backup" "bundle" "change" "cli" "codes" "console" "console-runs" "console-views" "diagnostics"
    "drill" "engines" "firewall" "help" "history" "incident" "instances" "keep" "login" "maintenance" "notes" "page" "problems"
    "reach" "restore" "survive" "terminal" "typed" "dashboard" "database-tls"
    "import" "import-check" "import-dump" "import-job" "import-publish" "import-rows");

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Language {
    English,
    Chinese,
}

type Bundle = FluentBundle<FluentResource>;

impl Language {
    fn tag(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::Chinese => "zh-CN",
        }
    }

    /// The Fluent bundle with this crate's messages and those of all components.
    fn bundle(self) -> &'static Bundle {
        static ENGLISH: LazyLock<Bundle> = LazyLock::new(|| Language::English.build_bundle());
        static CHINESE: LazyLock<Bundle> = LazyLock::new(|| Language::Chinese.build_bundle());
        match self {
            Self::English => &ENGLISH,
            Self::Chinese => &CHINESE,
        }
    }

    fn sources(self) -> Vec<&'static str> {
        let own = match self {
            Self::English => ENGLISH_CATALOGUES,
            Self::Chinese => CHINESE_CATALOGUES,
        };
        let component_catalogues = components::messages().map(|w| match self {
            Self::English => w.english,
            Self::Chinese => w.chinese,
        });
        own.into_iter().map(|(_, text)| text).chain(component_catalogues).collect()
    }

    fn build_bundle(self) -> Bundle {
        let mut bundle = FluentBundle::new_concurrent(self.tag().parse().into_iter().collect());
        // Unicode bidi isolation marks around arguments would end up in terminals and copied commands.
        bundle.set_use_isolating(false);
        for source in self.sources() {
            // A malformed message is skipped, and later shown as its identifier. A test parses all catalogues.
            let resource = FluentResource::try_new(source.to_owned()).unwrap_or_else(|(partial, _)| partial);
            bundle.add_resource_overriding(resource);
        }
        bundle
    }
}

type Values<'v> = HashMap<Cow<'static, str>, FluentValue<'v>>;

/// Formats a message, with English as the fallback. `id` may name an attribute, such as `problem-x.hint`.
fn look_up(language: Language, id: &str, values: &Values<'_>) -> Option<String> {
    let (message, attribute) = id.split_once('.').map_or((id, None), |(message, attribute)| (message, Some(attribute)));
    let arguments: FluentArgs<'_> = values.iter().map(|(k, v)| (k.clone(), v.clone())).collect();
    [language, Language::English].into_iter().find_map(|language| {
        let bundle = language.bundle();
        let message = bundle.get_message(message)?;
        let pattern = match attribute {
            Some(attribute) => message.get_attribute(attribute)?.value(),
            None => message.value()?,
        };
        Some(bundle.format_pattern(pattern, Some(&arguments), &mut vec![]).into_owned())
    })
}

/// Converts digits to a number, so that a message can select a plural form. Values that would not round-trip, such as
/// `007` or a transaction ID, remain strings.
fn fluent_value(text: &str) -> FluentValue<'_> {
    let number =
        text.len() <= 15 && text.bytes().all(|b| b.is_ascii_digit()) && (text == "0" || !text.starts_with('0'));
    match text.parse::<u64>() {
        Ok(value) if number => FluentValue::from(value),
        _ => FluentValue::from(text),
    }
}

/// Formats milliseconds since 1970 as a UTC date and time.
pub fn format_utc(ms: i64) -> String {
    time::OffsetDateTime::from_unix_timestamp(ms / 1000)
        .map(|t| {
            format!(
                "{:04}-{:02}-{:02} {:02}:{:02}:{:02} UTC",
                t.year(),
                u8::from(t.month()),
                t.day(),
                t.hour(),
                t.minute(),
                t.second()
            )
        })
        .unwrap_or_default()
}

/// A rewrite that is applied to every message before it is shown.
type RewriteFn = Arc<dyn Fn(&str) -> String + Send + Sync>;

/// Formats messages in one language.
#[derive(Clone)]
pub struct Texts {
    language: Language,
    rewrite: Option<RewriteFn>,
    /// The IDs by which the capability `control` is shown: `service/NAME` for each of its services, `control` for the
    /// rest.
    control_subjects: Arc<OnceLock<Vec<String>>>,
}

impl Texts {
    /// Selects the requested language, or else that of the locale variables.
    pub fn choose(requested: Option<&str>) -> Self {
        let from_environment = ["LC_ALL", "LC_MESSAGES", "LANG"]
            .iter()
            .find_map(|name| std::env::var(name).ok().filter(|v| !v.is_empty()))
            .unwrap_or_default();
        let wanted = requested.map_or(from_environment, str::to_owned).to_lowercase();
        let language = if wanted.starts_with("zh") { Language::Chinese } else { Language::English };
        Self { language, rewrite: None, control_subjects: Arc::default() }
    }

    /// Makes later messages refer to the capability `control` by the names of this cluster's services.
    pub fn set_service_names(&self, cluster: &model::Cluster) {
        let control = model::Capability::Control;
        // The services of a platform are parts of its control plane, unless Quorate runs them.
        let is_control_service =
            |s: &&model::Service| s.capability == control && (cluster.platform.is_none() || s.run.is_some());
        let mut subjects: Vec<_> =
            cluster.services.iter().filter(is_control_service).map(|s| components::service_leaf(&s.name)).collect();
        if subjects.is_empty() || cluster.platform.is_some() || cluster.kubernetes.is_some() {
            subjects.insert(0, control.id().to_owned());
        }
        // Only the first call has an effect, because a command works on one cluster.
        let _ = self.control_subjects.set(subjects);
    }

    /// The display name of a service (`service/NAME`), a network link (`link/NETWORK`) or a capability.
    pub fn subject(&self, id: &str) -> String {
        match id.split_once('/') {
            Some((components::LINK, network)) => self.get("subject-link", &[("network", network.to_owned())]),
            Some((_, service)) => self.get("subject-service", &[("service", service.to_owned())]),
            None => self.find(&format!("capability-{id}"), &[]).unwrap_or_else(|| id.to_owned()),
        }
    }

    /// The display name of a capability. For `control`, it lists the services that provide it.
    pub fn capability(&self, id: &str) -> String {
        match self.control_subjects.get().filter(|_| id == model::Capability::Control.id()) {
            Some(subjects) => subjects.iter().map(|id| self.subject(id)).collect::<Vec<_>>().join(" + "),
            None => self.subject(id),
        }
    }

    /// The display name of an active role: a virtual IP, a singleton service, a component or the database writer.
    pub fn role(&self, choice: &str) -> String {
        match choice.split_once('-') {
            Some(("vip", endpoint)) => self.get("leads-address", &[("endpoint", endpoint.to_owned())]),
            Some(("service", service)) => self.get("leads-service", &[("service", service.to_owned())]),
            _ if components::by_id(choice).is_some() => self.plain(&format!("component-{choice}")),
            _ => self.plain("leads-writes"),
        }
    }

    /// Sets a rewrite that is applied to every message.
    #[must_use]
    pub fn with_rewrite(self, revise: impl Fn(&str) -> String + Send + Sync + 'static) -> Self {
        Self { rewrite: Some(Arc::new(revise)), ..self }
    }

    /// A copy in another language. It keeps the rewrite, but not the service names.
    #[must_use]
    pub fn in_language(&self, language: &str) -> Self {
        Self { rewrite: self.rewrite.clone(), ..Self::choose(Some(language)) }
    }

    /// Applies the rewrite to text that was formatted without it.
    pub fn apply_rewrite(&self, text: &str) -> String {
        self.rewrite.as_ref().map_or_else(|| text.to_owned(), |revise| revise(text))
    }

    /// Applies the rewrite to a command line, as if it were quoted in a message.
    pub fn command(&self, line: &str) -> String {
        if !line.starts_with("quorate ") || line.contains(['`', '\\']) {
            return line.to_owned();
        }
        self.apply_rewrite(&format!("`{line}`")).trim_matches('`').to_owned()
    }

    /// The commands that a note asks the operator to run.
    pub fn commands(&self, note: &Note) -> Vec<String> {
        note.args.get("lines").into_iter().flat_map(|lines| lines.lines()).map(|line| self.command(line)).collect()
    }

    /// Formats a message. A missing message yields its identifier, which tests detect and which is never fatal.
    pub fn get(&self, id: &str, arguments: &[(&'static str, String)]) -> String {
        self.find(id, arguments).unwrap_or_else(|| id.to_owned())
    }

    /// Formats a message without arguments.
    pub fn plain(&self, id: &str) -> String {
        self.get(id, &[])
    }

    /// Joins items with the language's list separator.
    pub fn list(&self, items: impl IntoIterator<Item = String>) -> String {
        Vec::from_iter(items).join(&self.plain("page-list-separator"))
    }

    /// Like [`Self::get`], but `None` if the message is missing.
    pub fn find(&self, id: &str, arguments: &[(&'static str, String)]) -> Option<String> {
        let values: Values<'_> = arguments.iter().map(|(k, v)| (Cow::Borrowed(*k), fluent_value(v))).collect();
        self.look_up(id, &values)
    }

    fn look_up(&self, id: &str, values: &Values<'_>) -> Option<String> {
        let text = look_up(self.language, id, values)?;
        Some(match &self.rewrite {
            Some(revise) => revise(&text),
            None => text,
        })
    }

    /// Translates a note (a message code with arguments), including its causes and its [`Details`].
    pub fn note(&self, note: &Note) -> String {
        format!("{}{}", self.summary(note), self.details(note))
    }

    /// Like [`Self::note`], without the details.
    pub fn summary(&self, note: &Note) -> String {
        // An argument may be a nested note, which is translated in place.
        let translate = |name: &str, text| match note.inner(name) {
            Some(inner) if name == "why" => FluentValue::from(self.summary(&inner)),
            Some(inner) => FluentValue::from(self.note(&inner)),
            None if name == "lines" && str::contains(text, "quorate ") => {
                FluentValue::from(self.commands(note).join("\n"))
            }
            None => self.translate_code(name, text).map_or_else(|| fluent_value(text), FluentValue::from),
        };
        let mut values: Values<'_> = note.args.iter().map(|(k, v)| (Cow::Owned(k.clone()), translate(k, v))).collect();
        // A message quotes its one-line log only if it has neither a reason nor a log block.
        if let Some(log) = values.get_mut("log") {
            match note.inner("reason") {
                Some(reason) => *log = FluentValue::from(self.summary(&reason)),
                None if note.args.contains_key(details::LOG_LINES) => *log = self.plain("log-follows").into(),
                None => {}
            }
        }
        for (milliseconds, name) in [("at_ms", "at"), ("since_ms", "since")] {
            if let Some(at) = note.args.get(milliseconds).and_then(|ms| ms.parse().ok()) {
                values.insert(Cow::Borrowed(name), FluentValue::from(format_utc(at)));
            }
        }
        if let Some(affected) = note.args.get(components::AFFECTED) {
            let names = self.list(affected.split(", ").map(|id| self.subject(id)));
            values.extend(
                ["capability", "capabilities"].map(|name| (Cow::Borrowed(name), FluentValue::from(names.clone()))),
            );
        }
        let mut text = self.look_up(&format!("note-{}", note.code), &values).unwrap_or_else(|| note.to_string());
        if let Some(command) = note.args.get(INSTEAD_OF_APPLY) {
            text = text.replace(&self.apply_rewrite("`quorate apply`"), &self.apply_rewrite(&format!("`{command}`")));
        }
        let key = note.args.get(FILE_KEY).map(|key| format!("{key}: "));
        let causes =
            note.causes().filter_map(|cause| Some(format!("\n  {}: {}", cause.args.get("host")?, self.note(&cause))));
        key.into_iter().chain([text]).chain(causes).collect()
    }

    /// Translates an argument whose value is a code, or one of Quorate's own error phrases.
    fn translate_code(&self, argument: &str, code: &str) -> Option<String> {
        let list = |kind| {
            let items = code.split(", ").map(|item| self.translate_code(kind, item).unwrap_or_else(|| item.to_owned()));
            Some(self.list(items))
        };
        let services_only =
            self.control_subjects.get().is_some_and(|subjects| subjects.iter().all(|id| id.contains('/')));
        let kind = match argument {
            "capabilities" => return list("capability"),
            "componentList" => return list("component"),
            "leads" => return Some(self.list(code.split(", ").map(|choice| self.role(choice)))),
            "placements" => {
                let format_placement = |(id, hosts)| format!("{} {hosts}", self.plain(&format!("component-{id}")));
                return Some(
                    code.split("; ")
                        .filter_map(|it| it.split_once(' '))
                        .map(format_placement)
                        .collect::<Vec<_>>()
                        .join("; "),
                );
            }
            "watch" => return self.find(&format!("watch-{code}"), &[]),
            "capability" if services_only => return Some(self.capability(code)),
            "component" if code.starts_with("service/") || code.starts_with("link/") => {
                return Some(self.subject(code));
            }
            // The operating system's error messages are in English. One with a prefix, such as a path, is not
            // translated.
            "error" if code.ends_with(')') && !code.contains(':') => {
                return self
                    .find(&format!("os-error-{}", code.rsplit_once("(os error ")?.1.trim_end_matches(')')), &[]);
            }
            "why" => "reason",
            "capability" | "component" | "error" | "verb" => argument,
            _ => return None,
        };
        let is_code = code.len() <= 40 && code.bytes().all(|b| b.is_ascii_lowercase() || b == b' ' || b == b'-');
        is_code.then(|| self.find(&format!("{kind}-{}", code.replace(' ', "-")), &[])).flatten()
    }

    /// Translates the agent's reason code for a database server's state. An unknown code is returned unchanged.
    pub fn reason(&self, code: &str) -> String {
        self.translate_code("why", code).unwrap_or_else(|| code.to_owned())
    }

    /// The first clause of a note, without its consequence, remedy or parenthesized error.
    pub fn first_clause(&self, note: &Note) -> String {
        let text = self.summary(note);
        let end = [" (", "（", ": ", "：", "; ", "；", ". ", "。"].iter().filter_map(|mark| text.find(mark)).min();
        end.and_then(|end| text.get(..end)).unwrap_or(&text).to_owned()
    }

    pub fn is_english(&self) -> bool {
        self.language == Language::English
    }

    /// The BCP 47 language tag.
    pub fn language_tag(&self) -> &'static str {
        self.language.tag()
    }

    /// Formats a cluster file problem: its message, or the attribute `part` (`reason` or `hint`).
    pub fn problem(&self, problem: &model::Problem, part: Option<&str>) -> String {
        let id = format!("problem-{}{}", problem.code, part.map(|p| format!(".{p}")).unwrap_or_default());
        let arguments: Vec<_> = problem.args.iter().map(|(k, v)| (*k, v.clone())).collect();
        self.get(&id, &arguments)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cluster_file_problems_are_translated_in_both_languages() {
        let problem = model::parse("apiVersion: x\n").unwrap_err().0.remove(0);
        for language in ["en", "zh_CN.UTF-8"] {
            let texts = Texts::choose(Some(language));
            for part in [None, Some("reason"), Some("hint")] {
                assert!(!texts.problem(&problem, part).contains("problem-"), "{language} {part:?}");
            }
        }
    }

    #[test]
    fn only_the_no_changes_message_claims_that_nothing_was_changed() {
        let claims = ["no changes were made", "nothing was changed", "nothing was done", "未做任何", "没有做任何"];
        for language in [Language::English, Language::Chinese] {
            let lines = language.sources().into_iter().flat_map(str::lines).map(str::to_lowercase);
            let found: Vec<_> = lines.filter(|line| claims.iter().any(|claim| line.contains(claim))).collect();
            assert!(matches!(&found[..], [only] if only.starts_with("no-changes =")), "{found:#?}");
        }
    }

    #[test]
    fn sections_that_messages_cite_exist_in_the_manual() {
        let docs = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs");
        let mut cited = 0;
        for language in [Language::English, Language::Chinese] {
            for line in language.sources().into_iter().flat_map(str::lines) {
                let page = line.split_once(" docs/").and_then(|(_, rest)| rest.split_once(".md"));
                let title = line.rsplit_once('“').and_then(|(_, rest)| rest.split_once('”'));
                let Some(((page, _), (title, _))) = page.zip(title) else { continue };
                let text = std::fs::read_to_string(docs.join(format!("{page}.md"))).unwrap();
                assert!(text.contains(&format!("# {title}")), "{line}");
                cited += 1;
            }
        }
        assert!(cited > 0);
    }

    #[test]
    fn the_control_capability_is_shown_as_its_service_names() {
        let services = "  services: [{ name: wiki, role: control, run: { unit: wiki } }]\n";
        let cluster = model::parse(&(model::preset(model::Preset::ThreeNode).to_owned() + services)).unwrap();
        for language in ["en", "zh"] {
            let texts = Texts::choose(Some(language));
            let refusal = Note::new("stop-loses").with("capabilities", "control").with("down", "none");
            let guarded = texts.note(&refusal.clone().with(components::AFFECTED, "service/wiki"));
            texts.set_service_names(&cluster);
            for text in [guarded, texts.note(&refusal), texts.capability("control")] {
                assert!(text.contains("wiki") && !text.contains(&texts.plain("capability-control")), "{text}");
            }
        }
    }

    #[test]
    fn the_empty_bootstrap_pair_note_mentions_apt_only_if_packages_are_enabled() {
        let mut cluster = model::parse(include_str!("../../../examples/offline.yaml")).unwrap();
        let report = wire::ProbeReport {
            component: components::registry::ID.to_owned(),
            name: "whole".to_owned(),
            ok: true,
            note: None,
            readings: [(wire::registry::SERVED_GENERATION.to_owned(), "0".to_owned())].into(),
            took_ms: 0,
        };
        let reports = std::collections::BTreeMap::from([(model::HostName::from("node1"), vec![report])]);
        for packages in [true, false] {
            cluster.bootstrap.as_mut().unwrap().packages = packages;
            let remarks = components::registry::remarks(&cluster, &reports);
            for language in ["en", "zh"] {
                let text = Texts::choose(Some(language)).note(&remarks[0]);
                assert!(text.contains("quorate bootstrap push"), "{text}");
                assert_eq!(text.contains("apt-get"), packages, "{text}");
            }
        }
    }

    #[test]
    fn common_errors_of_the_operating_system_are_translated() {
        let note = Note::new("file-unreadable").with("path", "a").with("error", std::io::Error::from_raw_os_error(2));
        assert!(Texts::choose(Some("en")).note(&note).contains("No such file"));
        assert!(Texts::choose(Some("zh")).note(&note).contains("文件或目录不存在（os error 2）"));
    }

    #[test]
    fn a_note_can_suggest_a_command_other_than_apply() {
        let note = Note::new("database-silent").with("error", "-").with(INSTEAD_OF_APPLY, "quorate node readdress");
        for language in ["en", "zh"] {
            let texts = Texts::choose(Some(language)).with_rewrite(|text| {
                text.replace("apply`", "apply a.yaml`").replace("readdress`", "readdress a.yaml`")
            });
            let text = texts.note(&note);
            assert!(text.contains("`quorate node readdress a.yaml`") && !text.contains("apply"), "{text}");
        }
    }

    #[test]
    fn translated_lists_have_the_separator_of_their_language() {
        for (language, separator) in [("en", ", "), ("zh", "、")] {
            let texts = Texts::choose(Some(language));
            let expected = ["database", "storage"].map(|id| texts.subject(id)).join(separator);
            for argument in ["capabilities", components::AFFECTED] {
                let text =
                    texts.note(&Note::new("stop-loses").with(argument, "database, storage").with("down", "none"));
                assert!(text.contains(&expected), "{text}");
            }
        }
    }

    #[test]
    fn counts_select_the_plural_form() {
        let texts = Texts::choose(Some("en"));
        let text = |hosts: &str| texts.get("plan-empty", &[("hosts", hosts.to_owned())]);
        assert_eq!([text("1"), text("3")], ["nothing to change on 1 host", "nothing to change on 3 hosts"]);
    }

    #[test]
    fn numeric_looking_arguments_are_not_reformatted() {
        let texts = Texts::choose(Some("en"));
        for value in ["0", "1", "007", "1234567", "999999999999999", "18446744073709551615", "1.10", "", "１"] {
            assert!(
                texts.get("destroy-kept", &[("kind", "data".to_owned()), ("names", value.to_owned())]).ends_with(value),
                "{value}"
            );
        }
    }

    /// Finds the codes in `Note::new` calls and in `wire::code`.
    #[test]
    fn every_note_code_has_a_message_in_both_languages() {
        let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let (mut pending, mut missing) = (vec![root], Vec::new());
        while let Some(directory) = pending.pop() {
            for entry in std::fs::read_dir(directory).unwrap().flatten() {
                let path = entry.path();
                if path.is_dir() && !path.ends_with("tests") && !path.ends_with("target") {
                    pending.push(path);
                } else if path.extension().is_some_and(|e| e == "rs") {
                    let text = std::fs::read_to_string(&path).unwrap();
                    let text = text.split("#[cfg(test)]").next().unwrap();
                    let marker = if path.ends_with("wire/src/code.rs") { " = \"" } else { "Note::new(\"" };
                    for code in text.split(marker).skip(1).filter_map(|r| r.split('"').next()) {
                        if code.starts_with('-') || code.ends_with('-') {
                            continue; // a prefix or a suffix
                        }
                        for language in [Language::English, Language::Chinese] {
                            let start = format!("note-{code} =");
                            if !language.sources().iter().any(|text| text.lines().any(|l| l.starts_with(&start))) {
                                missing.push(format!("{}: note-{code} ({})", language.tag(), path.display()));
                            }
                        }
                    }
                }
            }
        }
        missing.sort();
        missing.dedup();
        assert!(missing.is_empty(), "no text for:\n{}", missing.join("\n"));
    }

    #[test]
    fn catalogues_parse_and_components_have_both_languages() {
        let keys = |text: &str| {
            let key = |l: &str| Some(l.split_once(" =")?.0.to_owned()).filter(|k| !k.starts_with(' '));
            text.lines().filter_map(key).collect::<std::collections::BTreeSet<_>>()
        };
        for catalogue in components::messages() {
            assert_eq!(keys(catalogue.english), keys(catalogue.chinese));
        }
        for (language, own) in [(Language::English, ENGLISH_CATALOGUES), (Language::Chinese, CHINESE_CATALOGUES)] {
            for text in language.sources() {
                assert!(FluentResource::try_new(text.to_owned()).is_ok(), "{text}");
            }
            let files = std::fs::read_dir(format!("locales/{}", language.tag())).unwrap().count();
            assert_eq!(files, own.len(), "a file of texts is not in the catalogue");
        }
        assert_eq!(Texts::choose(Some("zh")).plain("component-etcd"), "etcd");
    }

    #[test]
    fn every_failover_reason_has_a_message_in_both_languages() {
        let node = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../failover/src/node");
        let markers = [
            "fence(\"",
            "lose_lease(\"",
            "return Some(\"",
            "  Some(\"",
            "stand_down(now, \"",
            "waits = \"",
            "waits: \"",
        ];
        let catalogues = ["en", "zh-CN"].map(|l| std::fs::read_to_string(format!("locales/{l}/codes.ftl")).unwrap());
        let mut count = 0;
        for file in std::fs::read_dir(node).unwrap().flatten() {
            let source = std::fs::read_to_string(file.path()).unwrap();
            for code in markers.iter().flat_map(|b| source.split(b).skip(1)).filter_map(|rest| rest.split('"').next()) {
                assert!(catalogues.iter().all(|c| c.contains(&format!("\nreason-{code} = "))), "no text for {code}");
                count += 1;
            }
        }
        assert!(count > 20, "{count}");
    }

    #[test]
    fn codes_inside_a_note_are_translated() {
        let fenced = Note::new("replication-fenced").with("why", "lease-over");
        let timeout = Note::new("database-silent").with("error", "no answer in time");
        let unit = Note::new("unit-failed").with("unit", "nginx").with("verb", "start").with("log", "-");
        let english = Texts::choose(Some("en"));
        assert!(english.note(&fenced).contains("(its lease has expired)"), "{}", english.note(&fenced));
        assert!(english.note(&unit).starts_with("nginx failed to start"), "{}", english.note(&unit));
        let chinese = Texts::choose(Some("zh"));
        for (note, text) in [(fenced, "租约已到期"), (timeout, "请求超时"), (unit, "nginx 启动失败")] {
            assert!(chinese.note(&note).contains(text), "{}", chinese.note(&note));
        }
        let killed = Note::new("history-server-killed").with("trigger", "server-silent");
        assert!(english.note(&killed).contains("unresponsive"), "a code that selects a variant must not be translated");
        let other = Note::new("replication-fenced").with("why", "another code");
        assert!(english.note(&other).contains("(another code)"));
    }

    #[test]
    fn nested_notes_are_translated() {
        let refused = Note::new("ssh-unreachable").with("address", "10.0.0.1:22");
        let refused = refused.with_note("error", &Note::new("ssh-connection-refused"));
        let bastion = Note::new("ssh-bastion").with("bastion", "10.0.0.9").with_note("error", &refused);
        let note = Note::new("host-unreachable").with("host", "alpha").with_note("error", &bastion);
        assert_eq!(
            Texts::choose(Some("en")).note(&note),
            "unreachable: through the bastion 10.0.0.9: connection refused, no SSH server is listening \
             (10.0.0.1:22)"
        );
        let chinese = Texts::choose(Some("zh")).note(&note);
        assert!(chinese.contains("经跳板机 10.0.0.9：连接被拒绝") && !chinese.contains("refused"), "{chinese}");
    }

    #[test]
    fn outdated_cluster_file_messages_suggest_config_show() {
        for language in ["en", "zh"] {
            for (code, base, expected) in [
                ("file-stale", "known", true),
                ("file-differs", "older", true),
                ("file-differs", "unknown", true),
                ("file-differs", "current", false),
            ] {
                let text = Texts::choose(Some(language)).note(&Note::new(code).with("base", base));
                assert_eq!(text.contains("`quorate config show`"), expected, "{text}");
            }
        }
    }
}
