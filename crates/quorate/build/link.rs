//! Links the program statically wherever it is built, since it uploads itself to hosts of any distribution.
//!
//! `.cargo/config.toml` does so for builds in this tree. `cargo install --git` reads no such file, and a build script cannot
//! change how the compiler links: so the linker is led to the static library wherever it looks for a shared one.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs, io};

/// All that Rust's own library asks for on Linux with the GNU C library, besides the compiler's support for unwinding.
const LIBRARIES: [&str; 6] = ["c", "m", "rt", "util", "pthread", "dl"];

pub fn statically() -> io::Result<()> {
    let set = |name: &str| env::var(name).unwrap_or_default();
    let gnu = set("CARGO_CFG_TARGET_OS") == "linux" && set("CARGO_CFG_TARGET_ENV") == "gnu";
    let already = set("CARGO_CFG_TARGET_FEATURE").split(',').any(|feature| feature == "crt-static");
    if gnu && already && set("PROFILE") == "debug" {
        // Unoptimised it has 250,000 addresses to relocate at every start, and keepalived starts it every second on every
        // lab host. A release keeps its random place in memory.
        println!("cargo:rustc-link-arg-bins=-static");
        println!("cargo:rustc-link-arg-bins=-Wl,--no-pie");
    }
    if !gnu || already {
        return Ok(());
    }
    if !there("libc.a") {
        println!(
            "cargo:warning=no static C library found (libc.a, in libc6-dev on Debian and glibc-static \
             elsewhere): the binary will work only on hosts whose C library is as new as this machine's"
        );
        return Ok(());
    }
    let directory = PathBuf::from(set("OUT_DIR"));
    for library in LIBRARIES {
        fs::write(directory.join(format!("lib{library}.so")), format!("INPUT(-l:lib{library}.a)\n"))?;
    }
    fs::write(directory.join("libgcc_s.so"), "GROUP(-l:libgcc_eh.a -l:libgcc.a -l:libc.a)\n")?;
    println!("cargo:rustc-link-search=native={}", directory.display());
    println!("cargo:rustc-link-arg-bins=-static-pie");
    Ok(())
}

/// Whether the compiler knows where a library is: it gives back the name alone where it does not.
#[allow(clippy::disallowed_methods)] // starts the compiler, on the machine that builds
fn there(library: &str) -> bool {
    let said = Command::new("cc").arg(format!("-print-file-name={library}")).output();
    said.is_ok_and(|output| Path::new(String::from_utf8_lossy(&output.stdout).trim()).is_absolute())
}
