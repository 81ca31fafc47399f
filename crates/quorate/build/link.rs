//! Selects the linker options. The binary is static, because it uploads itself to hosts of any distribution.
//!
//! `.cargo/config.toml` covers builds in this tree. `cargo install --git` ignores that file, and a build script cannot
//! set `crt-static`, so linker scripts redirect each shared library to its static archive.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

/// The libraries that Rust's standard library links on Linux with glibc, apart from `libgcc_s`.
const LIBRARIES: [&str; 6] = ["c", "m", "rt", "util", "pthread", "dl"];
/// Merges identical functions, and packs the relocations, which every process reads at startup.
const SIZE_OPTIONS: [&str; 2] = ["-Wl,--icf=all", "-Wl,-z,pack-relative-relocs"];

pub fn configure_static() -> io::Result<()> {
    let variable = |name: &str| env::var(name).unwrap_or_default();
    let is_gnu = variable("CARGO_CFG_TARGET_OS") == "linux" && variable("CARGO_CFG_TARGET_ENV") == "gnu";
    let is_static = variable("CARGO_CFG_TARGET_FEATURE").split(',').any(|feature| feature == "crt-static");
    if is_gnu && is_static && variable("PROFILE") == "debug" {
        // A debug PIE has 250,000 relocations at every start, and keepalived starts it every second on every lab host.
        // Release builds keep ASLR.
        println!("cargo:rustc-link-arg-bins=-static");
        println!("cargo:rustc-link-arg-bins=-Wl,--no-pie");
        // Without PIE, GCC's startup code reads all unwind tables, which takes half of a short run. It skips these
        // weak functions if they are null, and the unwinder then uses the linker's index, as it does in a PIE.
        for function in ["__register_frame_info", "__deregister_frame_info"] {
            println!("cargo:rustc-link-arg-bins=-Wl,--wrap={function},--defsym=__wrap_{function}=0");
        }
    }
    if !is_gnu || is_static {
        return Ok(());
    }
    if !has_library("libc.a") {
        println!(
            "cargo:warning=no static C library found (libc.a, in libc6-dev on Debian and glibc-static \
             elsewhere): the binary will work only on hosts whose C library is as new as this machine's"
        );
        return Ok(());
    }
    let directory = PathBuf::from(variable("OUT_DIR"));
    for library in LIBRARIES {
        fs::write(directory.join(format!("lib{library}.so")), format!("INPUT(-l:lib{library}.a)\n"))?;
    }
    fs::write(directory.join("libgcc_s.so"), "GROUP(-l:libgcc_eh.a -l:libgcc.a -l:libc.a)\n")?;
    println!("cargo:rustc-link-search=native={}", directory.display());
    println!("cargo:rustc-link-arg-bins=-static-pie");
    Ok(())
}

/// Adds those [`SIZE_OPTIONS`] with which a static test program links and runs. GNU ld rejects the first, and glibc
/// before 2.36 crashes with the second.
pub fn reduce_size() -> io::Result<()> {
    let variable = |name: &str| env::var(name).unwrap_or_default();
    let is_native_linux = variable("CARGO_CFG_TARGET_OS") == "linux" && variable("HOST") == variable("TARGET");
    // Another linker would not be the one that is tested.
    let is_customized = env::var_os("RUSTC_LINKER").is_some() || variable("CARGO_ENCODED_RUSTFLAGS").contains("link");
    if !is_native_linux || is_customized || variable("PROFILE") != "release" {
        return Ok(());
    }
    let source = PathBuf::from(variable("OUT_DIR")).join("link_test.rs");
    fs::write(&source, "fn main() {}")?;
    for option in SIZE_OPTIONS.into_iter().filter(|option| runs_with(&source, option)) {
        println!("cargo:rustc-link-arg-bins={option}");
    }
    Ok(())
}

#[allow(clippy::disallowed_methods)] // runs the compiler on the build machine
fn runs_with(source: &Path, option: &str) -> bool {
    let succeeds = |command: &mut Command| command.output().is_ok_and(|output| output.status.success());
    let program = source.with_extension("");
    let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_default());
    rustc.args(["-Ctarget-feature=+crt-static", &format!("-Clink-arg={option}"), "-o"]).args([&program, source]);
    // A crash may leave a core dump in the working directory.
    succeeds(&mut rustc) && succeeds(Command::new(program).current_dir(source.with_file_name("")))
}

/// `cc -print-file-name` prints an absolute path only if it finds the library.
#[allow(clippy::disallowed_methods)] // runs the compiler on the build machine
fn has_library(library: &str) -> bool {
    let result = Command::new("cc").arg(format!("-print-file-name={library}")).output();
    result.is_ok_and(|output| Path::new(String::from_utf8_lossy(&output.stdout).trim()).is_absolute())
}
