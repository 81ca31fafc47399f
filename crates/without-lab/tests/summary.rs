//! Ends `cargo test` with a list of the tests that it did not run.

fn main() {
    // cargo-nextest asks for a list of tests, and scripts/test prints its own summary.
    if std::env::args().any(|argument| argument == "--list") || std::env::var_os("QUORATE_TEST_SCRIPT").is_some() {
        return;
    }
    println!("\nnot run: the tests on lab hosts and against a real sshd. Run `make test` as root for those.");
    if !without_lab::is_privileged() {
        println!("not run: the tests of GlusterFS brick attributes, which need root.");
    }
    for tool in without_lab::missing_tools() {
        println!("not run: the checks that use {tool}, which is not installed. `make deps` installs it.");
    }
}
