//! Shell completion and manual pages.

use crate::run::TestDir;

/// The completion candidates for the last of `words`.
fn completions(place: &TestDir, words: &[&str]) -> String {
    let mut command = place.command();
    command.env("QUORATE_COMPLETE", "fish").arg("--").arg("quorate").args(words);
    String::from_utf8(command.output().unwrap().stdout).unwrap()
}

fn names(output: &str) -> Vec<&str> {
    output.lines().filter_map(|l| l.split('\t').next()).collect()
}

#[test]
fn commands_hosts_and_components_are_completed() {
    let place = TestDir::new();
    assert_eq!(names(&completions(&place, &["sta"])), ["status"]);
    let parts = completions(&place, &["plan", "--only", ""]);
    let parts = names(&parts);
    for part in ["node1", "node3", "etcd", "galera"] {
        assert!(parts.contains(&part), "{part}: {parts:?}");
    }
    assert!(!parts.contains(&"glusterfs"), "the cluster has no glusterfs: {parts:?}");
    std::fs::write(place.path().join("other.yaml"), crate::run::EXAMPLE.replace("node1", "alpha")).unwrap();
    assert_eq!(names(&completions(&place, &["plan", "other.yaml", "--only", "al"])), ["alpha"]);
    std::fs::copy(place.path().join("other.yaml"), place.path().join("shop")).unwrap();
    for option in [&["-f", "shop"][..], &["--file=shop"]] {
        assert_eq!(names(&completions(&place, &[option, &["plan", "--only", "al"]].concat())), ["alpha"]);
    }
    let line = r#"QUORATE_FILE=shop QUORATE_COMPLETE=fish "$quorate" -- quorate plan --only al"#;
    assert_eq!(names(&place.shell(line).stdout), ["alpha"]);
    assert_eq!(names(&completions(&place, &["db", "reinit", "node2"])), ["node2"]);
}

#[test]
fn the_bash_completion_script_works() {
    let place = TestDir::new();
    let line = r#"
        mkdir bin && ln -s "$quorate" bin/quorate && PATH=$PWD/bin:$PATH
        source <(quorate completions bash) || exit 1
        COMP_WORDS=(quorate plan --only no) COMP_CWORD=3 COMP_TYPE=9
        $(complete -p quorate | sed 's/.*-F \([^ ]*\).*/\1/') quorate no --only
        echo "${COMPREPLY[@]}"
    "#;
    let ended = place.shell(line);
    assert!(ended.stdout.contains("node1") && ended.stdout.contains("node2"), "{ended:?}");
}

#[test]
fn the_fish_completion_script_works() {
    if !without_lab::has_tool("fish") {
        return;
    }
    let ended = TestDir::new().shell(
        r#"mkdir bin && ln -s "$quorate" bin/quorate && PATH=$PWD/bin:$PATH
           fish --no-config -c 'quorate completions fish | source; complete --do-complete "quorate plan --only no"'"#,
    );
    assert_eq!(names(&ended.stdout), ["node1", "node2", "node3"], "{ended:?}");
}

/// zsh completes only in its line editor, so the test types into a pseudo-terminal.
#[test]
fn the_zsh_completion_script_works() {
    if !without_lab::has_tool("zsh") {
        return;
    }
    let typing = r#"
        zmodload zsh/zpty
        zpty shell zsh -f -i
        zpty -w shell 'autoload compinit; SETUP; print READY$?'
        zpty -r shell said '*READY[0-9]*'
        zpty -w shell $'quorate plan --only gal\t\C-aprint -r -- GOT$? \C-e END$?'
        zpty -r shell said '*END[0-9]*'
        print -r -- $said
    "#;
    let sourced = "compinit -u -D; source <(quorate completions zsh)";
    let installed = "quorate completions zsh > bin/_quorate; fpath=($PWD/bin $fpath); compinit -u -D";
    for setup in [sourced, installed] {
        let place = TestDir::new();
        std::fs::write(place.path().join("typing"), typing.replace("SETUP", setup)).unwrap();
        let ended =
            place.shell(r#"mkdir bin && ln -s "$quorate" bin/quorate && PATH=$PWD/bin:$PATH timeout 60 zsh -f typing"#);
        assert!(ended.stdout.contains("GOT0 quorate plan --only galera END0"), "{setup}: {ended:?}");
    }
}

#[test]
fn there_is_a_manual_page_for_each_command() {
    let place = TestDir::new();
    assert_eq!(place.run(&["man", "share/man1"]).code, 0);
    let page = |name: &str| std::fs::read_to_string(place.path().join("share/man1").join(name)).unwrap();
    assert!(page("quorate.1").contains("quorate"));
    assert!(page("quorate-plan.1").contains("diff for every file"));
    assert!(page("quorate-plan.1").contains(concat!("quorate ", env!("CARGO_PKG_VERSION"))));
    assert!(page("quorate-backup-restore-db.1").contains("live database"));
    assert!(!place.path().join("share/man1/quorate-helper.1").exists(), "internal commands have no manual page");
}
