use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use rstest::rstest;

use super::*;

const A: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJdD7y3aLq454yWBdwLWbieU1ebz9/cu7/QEXn9OIeZJ";
const B: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGMsnPEfBPX2I6HG0S5X1Ll1i0cFAGw/R0wCGtzuH7oB";

fn key(openssh: &str) -> PublicKey {
    PublicKey::from_openssh(openssh).unwrap()
}

/// The verdict on key A, in a word.
fn key_match(text: &str, location: &str) -> &'static str {
    match KnownHosts::parse(text).match_key(location, &key(A)) {
        KeyMatch::Known => "known",
        KeyMatch::New => "new",
        KeyMatch::Changed(_) => "changed",
        KeyMatch::Revoked(_) => "revoked",
        KeyMatch::Unreadable(_) => "unreadable",
    }
}

#[rstest]
#[case::plain("10.0.0.1 {A}", "known")]
#[case::other("10.0.0.1 {B}", "changed")]
#[case::both("10.0.0.1 {B}\n10.0.0.1 {A}", "known")]
#[case::tabs("10.0.0.1\t{A}\tnode1", "known")]
#[case::blanks(" \t10.0.0.1 \t {A}  node 1 ", "known")]
#[case::comments("# 10.0.0.1 {B}\n\n  # 10.0.0.1 {B}\n \t\n10.0.0.1 {A}", "known")]
#[case::windows("10.0.0.1 {A}\r\n", "known")]
#[case::joined("# x\n\u{feff}10.0.0.1 {B}", "changed")]
#[case::joined_revocation("10.0.0.1 {A}\n\u{feff}@revoked * {A}", "revoked")]
#[case::names("node1,10.0.0.1 {B}", "changed")]
#[case::longer("10.0.0.10,110.0.0.1 {B}", "new")]
#[case::port("[10.0.0.1]:2222 {B}", "new")]
#[case::star("10.0.0.* {B}", "changed")]
#[case::question("10.0.?.1 {B}", "changed")]
#[case::negated("10.0.0.*,!10.0.0.1 {B}", "new")]
#[case::negated_first("!10.0.0.1,* {B}", "new")]
#[case::only_negated("!10.0.0.2 {B}", "new")]
#[case::revoked("10.0.0.1 {A}\n@revoked * {A}", "revoked")]
#[case::revoked_elsewhere("10.0.0.1 {A}\n@revoked 10.0.0.2 {A}", "known")]
#[case::other_revoked("@revoked\t10.0.0.1 {B}", "new")]
#[case::authority("@cert-authority * {A}", "new")]
#[case::marker("@revokd * {A}\n10.0.0.1 {A}", "unreadable")]
#[case::damaged("10.0.0.1 ssh-ed25519 AAAAC3Nza", "unreadable")]
#[case::damaged_beside("10.0.0.1 ssh-ed25519 AAAAC3Nza\n10.0.0.1 {A}", "known")]
#[case::damaged_revocation("@revoked * ssh-ed25519 AAAAC3Nza\n10.0.0.1 {A}", "unreadable")]
#[case::no_break_space("10.0.0.1\u{a0}{B}", "unreadable")]
#[case::not_ours("hello\n10.0.0.2 ssh-ed25519 AAAA", "new")]
#[case::damaged_hash("|1|abc|def {B}", "unreadable")]
fn lines_are_read_as_openssh_does(#[case] text: &str, #[case] expected: &str) {
    assert_eq!(key_match(&text.replace("{A}", A).replace("{B}", B), "10.0.0.1"), expected);
}

/// Made by `ssh-keygen -H`.
#[test]
fn hashed_names_are_found() {
    let text = format!("|1|JhX7jUDC3q3SNT1+lPJrGZaiW4M=|FfwNReAb84oFox+aGiItIW+SnNI= {B}");
    assert_eq!(key_match(&text, "192.168.1.61"), "changed");
    assert_eq!(key_match(&text, "192.168.1.62"), "new");
}

const HOSTS: [&str; 4] = ["10.0.0.1", "10.0.0.2", "[10.0.0.1]:2222", "fd00::1"];

fn line() -> impl Strategy<Value = String> {
    let names = prop::collection::vec(
        prop::sample::select(vec![
            "10.0.0.1",
            "!10.0.0.1",
            "10.0.0.2",
            "10.0.0.*",
            "[10.0.0.?]:*",
            "fd00::1",
            "*",
            "n",
        ]),
        1..3,
    );
    let marker = prop::sample::select(vec!["", "", "", "@revoked ", "@cert-authority "]);
    (marker, names, prop::bool::ANY).prop_map(|(m, n, a)| format!("{m}{} {}", n.join(","), if a { A } else { B }))
}

fn lines() -> impl Strategy<Value = Vec<String>> {
    prop::collection::vec(line(), 0..5)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2000, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    /// Whitespace, comments and line endings do not change the result.
    #[test]
    fn layout_does_not_change_the_result(lines in lines(), blank in "[ \t]{1,3}", end in "[ \t]{0,2}\r?\n(#.*\n|[ \t]*\n)?") {
        let clean = lines.join("\n");
        let laid_out: String = lines.iter().map(|l| format!("{blank}{}{end}", l.replace(' ', &blank))).collect();
        for host in HOSTS {
            prop_assert_eq!(key_match(&clean, host), key_match(&laid_out, host), "{}", host);
        }
    }

    /// Corrupting a pinned line never makes a changed key look like a new host.
    #[test]
    fn a_damaged_line_never_widens_trust(at in 0..100usize, noise in "[^\r\n]{1,3}", lines in lines()) {
        let pin = format!("10.0.0.1 {B}");
        // Only after the name: a line with a corrupted name refers to another host.
        let named = "10.0.0.1 ".len();
        let place = named + at % (pin.len() - named);
        let damaged = format!("{}{noise}{}", &pin[..place], &pin[place + 1..]);
        // Other lines that match the host could pin the key.
        let others: Vec<_> = lines.into_iter().filter(|l| key_match(l, "10.0.0.1") == "new").collect();
        let text = format!("{}\n{damaged}\n", others.join("\n"));
        prop_assert!(["changed", "unreadable"].contains(&key_match(&text, "10.0.0.1")), "{}", text);
    }

    #[test]
    fn arbitrary_text_does_not_panic(text in ".{0,200}", lines in lines()) {
        let text = format!("{text}\n{}", lines.join("\n"));
        for host in HOSTS {
            key_match(&text, host);
        }
    }

    #[test]
    fn globs_match_like_a_naive_implementation(pattern in "[ab*?]{0,8}", text in "[ab]{0,8}") {
        fn plain(pattern: &[u8], text: &[u8]) -> bool {
            match (pattern.first(), text.first()) {
                (None, None) => true,
                (Some(b'*'), _) => plain(&pattern[1..], text) || (!text.is_empty() && plain(pattern, &text[1..])),
                (Some(p), Some(t)) => (*p == b'?' || p == t) && plain(&pattern[1..], &text[1..]),
                _ => false,
            }
        }
        prop_assert_eq!(matches_glob(&pattern, &text), plain(pattern.as_bytes(), text.as_bytes()));
    }
}

#[rstest]
#[case::same_key_at_another_address("10.0.0.1", A, "node1", true)]
#[case::another_key("10.0.0.1", B, "node1", false)]
#[case::a_clone_with_another_name("10.0.0.1", A, "node2", false)]
#[case::only_another_port("[10.0.0.2]:2222", A, "node1", false)]
fn a_pin_proves_that_a_host_has_moved(#[case] at: &str, #[case] pin: &str, #[case] label: &str, #[case] moved: bool) {
    let (host, address) = ("node1".to_owned(), "10.0.0.2".parse().unwrap());
    let offered = HostKey {
        host,
        hostname: None,
        address,
        port: 22,
        algorithm: String::new(),
        fingerprint: String::new(),
        key: key(A),
    };
    assert_eq!(KnownHosts::parse(&format!("{at} {pin} {label}\n")).has_moved(&offered), moved);
}

#[test]
fn a_pin_follows_its_host_and_others_stay() {
    let (former, other) = (format!("10.0.0.1 {A} node1\n"), format!("# note\n10.0.0.3 {B} node3\n"));
    let unproven = format!("{former}{other}");
    assert_eq!(follow(&unproven, "10.0.0.2", "node1", "db1"), unproven);
    let both = format!("{former}{other}10.0.0.2 {A} node1\n");
    assert_eq!(follow(&both, "10.0.0.2", "node1", "db1"), format!("{other}10.0.0.2 {A} db1\n"));
}
