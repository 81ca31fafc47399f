//! In a crate whose integration tests are one executable, cargo would ignore a file that `main.rs` does not declare.

use std::fs;

#[test]
fn every_integration_test_file_is_compiled() {
    let mut checked = 0;
    for directory in fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/..")).unwrap().map(|it| it.unwrap().path()) {
        let Ok(main) = fs::read_to_string(directory.join("tests/main.rs")) else { continue };
        let manifest = fs::read_to_string(directory.join("Cargo.toml")).unwrap();
        for path in fs::read_dir(directory.join("tests")).unwrap().map(|it| it.unwrap().path()) {
            if path.extension().is_some_and(|it| it == "rs") || path.join("mod.rs").exists() {
                let name = path.file_stem().unwrap().display();
                let is_declared = main.contains(&format!("mod {name};")) || manifest.contains(&format!("\"{name}\""));
                assert!(is_declared, "declare {} in main.rs", path.display());
                checked += 1;
            }
        }
    }
    assert!(checked > 0);
}
