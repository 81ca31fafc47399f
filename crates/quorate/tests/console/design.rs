//! Checking and saving the cluster file.

use std::fs;

use serde_json::{Value, json};

use crate::support::{Console, EXAMPLE, Reply};

fn save(console: &Console, text: &str, based_on: &Value) -> Reply {
    console.call("PUT", "/api/file", json!({ "text": text, "basedOn": based_on }))
}

#[test]
fn every_template_is_valid_and_has_a_title() {
    let console = Console::start();
    for language in ["en", "zh-CN"] {
        let headers = [("authorization", console.authorization.as_str()), ("accept-language", language)];
        let all = console.send("GET", "/api/templates", &headers, String::new()).expect(200);
        let templates = all["templates"].as_array().unwrap();
        assert_eq!(templates.iter().filter(|template| template["isGuide"] == true).count(), 5);
        for template in templates {
            assert!(!template.to_string().contains("console-template"), "{template}");
            let analysis = console.call("POST", "/api/analysis", json!({ "text": template["text"] })).expect(200);
            assert_eq!(analysis["problems"], json!([]));
            assert_eq!(template["hosts"], analysis["topology"]["hosts"].as_array().unwrap().len());
            assert!(!analysis["survey"]["capabilities"].as_array().unwrap().is_empty());
        }
    }
}

#[test]
fn saving_never_overwrites_an_edit_made_elsewhere() {
    let console = Console::start();
    assert_eq!(console.get("/api/file").expect(200)["text"], Value::Null);
    let first = save(&console, EXAMPLE, &Value::Null).expect(200)["version"].clone();
    assert_eq!(fs::read_to_string(console.file()).unwrap(), EXAMPLE);

    let (elsewhere, mine) = (format!("{EXAMPLE}# elsewhere\n"), format!("{EXAMPLE}# mine\n"));
    fs::write(console.file(), &elsewhere).unwrap();
    for based_on in [&first, &Value::Null] {
        assert_eq!(save(&console, &mine, based_on).refusal(409), "console-file-changed");
    }
    let current = console.get("/api/file").expect(200)["version"].clone();
    save(&console, "kind: [", &current).expect(422);
    assert_eq!(fs::read_to_string(console.file()).unwrap(), elsewhere);

    save(&console, &mine, &current).expect(200);
    assert_eq!(fs::read_to_string(console.file()).unwrap(), mine);
}

#[test]
fn saving_preserves_utf16_encoding_and_crlf_line_endings() {
    let console = Console::start();
    let utf16 = |text: &str| -> Vec<u8> {
        format!("\u{feff}{}", text.replace('\n', "\r\n")).encode_utf16().flat_map(u16::to_le_bytes).collect()
    };
    fs::write(console.file(), utf16(EXAMPLE)).unwrap();
    let file = console.get("/api/file").expect(200);
    assert_eq!(file["text"], EXAMPLE);
    let edited = format!("{EXAMPLE}# 机房\n");
    let saved = save(&console, &edited, &file["version"]).expect(200);
    assert_eq!(fs::read(console.file()).unwrap(), utf16(&edited));
    assert_eq!(console.get("/api/file").expect(200), saved);
}

#[test]
fn problem_offsets_are_utf16_code_units() {
    let text = format!("# 集群 😀\n{}", EXAMPLE.replace("10.88.0.12", "10.88.0.312"));
    let analysis = Console::start().call("POST", "/api/analysis", json!({ "text": text })).expect(200);
    let [from, to] = ["from", "to"].map(|end| analysis["problems"][0][end].as_u64().unwrap() as usize);
    assert_eq!(String::from_utf16(&text.encode_utf16().collect::<Vec<_>>()[from..to]).unwrap(), "10.88.0.312");
    assert_eq!(analysis["survey"], Value::Null);
}

#[test]
fn a_database_without_backups_gets_a_warning() {
    let console = Console::start();
    let backup = "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:";
    for (text, expected) in [
        (EXAMPLE, true),
        (&EXAMPLE.replace("    schemas:", backup), false),
        (include_str!("../../../../examples/rainbond-5.17-external.yaml"), false),
        (include_str!("../../../../examples/kubernetes.yaml"), false),
    ] {
        let analysis = console.call("POST", "/api/analysis", json!({ "text": text })).expect(200);
        assert_eq!(analysis["problems"], json!([]));
        let mut warnings = analysis["warnings"].as_array().unwrap().iter();
        assert_eq!(warnings.any(|warning| warning["code"] == "backup-not-configured"), expected, "{text}");
    }
}

#[test]
fn the_schema_is_that_of_the_binary_and_every_key_has_a_chinese_description() {
    let console = Console::start();
    assert_eq!(console.get("/api/schema").expect(200), model::schema());
    let headers = [("authorization", console.authorization.as_str()), ("accept-language", "zh-CN")];
    let schema = console.send("GET", "/api/schema", &headers, String::new()).expect(200);
    let types = schema["$defs"].as_object().unwrap().values().chain([&schema]);
    for (key, property) in types.filter_map(|each| each["properties"].as_object()).flatten() {
        assert!(property["description"].as_str().unwrap().contains('。'), "{key}: {property}");
    }
    let schedule = schema["$defs"]["Backup"]["properties"]["schedule"]["description"].as_str().unwrap();
    assert!(schedule.contains("`daily 02:30`\n") && !schedule.contains("Default"), "{schedule}");
}
