//! Backward compatibility with scripts written for the first release, for commands that need no hosts.

use crate::format_1::{assert_json, assert_still_present, recorded_lines};
use crate::run::TestDir;

#[test]
fn every_command_keeps_its_released_flags() {
    let place = TestDir::new();
    for line in ["flags", "dba2f92f flags"].into_iter().flat_map(recorded_lines) {
        let (command, flags) = line.split_once('|').unwrap();
        let words: Vec<_> = command.split_whitespace().chain(["--help"]).collect();
        let help = place.run(&words);
        assert_eq!(help.code, 0, "{help:?}");
        let options: Vec<Vec<&str>> =
            help.stdout.lines().map(|l| l.split([' ', ',']).filter(|w| !w.is_empty()).collect()).collect();
        for flag in flags.split_whitespace() {
            let defines = |words: &&Vec<&str>| {
                let names = words.iter().take_while(|word| word.starts_with('-')).count();
                let takes_value = words.get(names).is_some_and(|word| word.starts_with('<'));
                words[..names].contains(&flag.trim_end_matches('=')) && takes_value == flag.ends_with('=')
            };
            assert!(options.iter().any(|words| defines(&words)), "{command} {flag}:\n{}", help.stdout);
        }
    }
}

#[test]
fn released_json_keys_and_alert_names_still_exist() {
    let place = TestDir::new();
    let lines: [(&str, &[&str]); 3] = [
        ("check", &["check", "--json"]),
        ("survive", &["survive", "--json"]),
        ("survive-without", &["survive", "--json", "--without", "node1"]),
    ];
    for (section, args) in lines {
        assert_json(section, &serde_json::from_str(&place.run(args).stdout).unwrap());
    }
    for (kind, example) in [
        ("galera", crate::run::EXAMPLE),
        ("replication", include_str!("../../../../examples/replication.yaml")),
        ("dba2f92f", include_str!("../e2e/fixtures/released.yaml")),
    ] {
        let backup = "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:";
        std::fs::write(place.path().join("cluster.yaml"), example.replace("    schemas:", backup)).unwrap();
        let rules = place.run(&["alerts"]).stdout;
        let names = rules
            .lines()
            .filter_map(|line| Some(line.split_once("\"alert\": ")?.1.trim_matches(['"', ',']).to_owned()));
        assert_still_present(&format!("{kind} alerts"), &names.collect());
    }
}
