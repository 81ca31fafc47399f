//! Tests with malformed but signed bundles, and with truncated archives.

use std::collections::BTreeSet;
use std::fs;
use std::io::Write;
use std::path::Path;

use bundle::parts::Parts;
use bundle::{Bundle, archive};
use engine_image::Key;
use net::oci;
use serde_json::{Value, json};
use wire::Note;

use crate::bundles::create::sign;
use crate::bundles::writer::Writer;
use crate::bundles::{CreateOptions, Recipe, create, recipe};

fn root_cause_code(note: &Note) -> String {
    note.inner("why").map_or_else(|| note.code.clone(), |why| root_cause_code(&why))
}

/// Opens a bundle with one manifest, whose only layer `change` modifies. Returns the error code.
fn open_modified(name: Option<&str>, change: impl Fn(&mut Value)) -> String {
    let temp_dir = tempfile::tempdir().unwrap();
    let path = temp_dir.path().join("b.tar");
    let (mut writer, mut referenced) = (Writer::resume(Parts::new(&path, None)).unwrap(), BTreeSet::new());
    let mut add = |bytes: &[u8]| {
        let (digest, size) = writer.add(&mut &*bytes).unwrap().unwrap();
        referenced.insert(digest.clone());
        json!({ "digest": digest, "size": size, "annotations": { oci::TITLE_ANNOTATION: "files/a" } })
    };
    let (config, mut layer) = (add(b"{}"), add(b"text"));
    change(&mut layer);
    let mut top = add(json!({ "schemaVersion": 2, "config": config, "layers": [layer] }).to_string().as_bytes());
    top["annotations"] = name.map_or(Value::Null, |name| json!({ oci::NAME_ANNOTATION: name }));
    let index = json!({ "schemaVersion": 2, "manifests": [top], "annotations": { oci::CREATED_ANNOTATION: "1" } });
    sign(
        writer,
        &referenced,
        index.to_string().as_bytes(),
        &Key::load_or_create(&temp_dir.path().join("key")).unwrap(),
    )
    .unwrap();
    Bundle::open(&path, None).err().map(|note| root_cause_code(&note)).unwrap_or_default()
}

#[test]
fn a_signed_but_malformed_bundle_is_rejected() {
    assert_eq!([open_modified(None, |_| ()), open_modified(Some("a:1"), |_| ())], ["", ""]);
    assert_eq!(
        open_modified(None, |layer| layer["annotations"][oci::TITLE_ANNOTATION] = "files/../../../etc/passwd".into()),
        "bundle-name-refused"
    );
    assert_eq!(open_modified(Some("../../a:1"), |_| ()), "bundle-name-refused");
    assert_eq!(
        open_modified(Some("a:1"), |layer| layer["urls"] = json!(["https://example.com/layer"])),
        "bundle-foreign"
    );
    assert_eq!(open_modified(Some("a:1"), |layer| layer["digest"] = "sha256:../../x".into()), "bundle-manifest");
    assert_eq!(open_modified(Some("a:1"), |layer| layer["size"] = u64::MAX.into()), "bundle-damaged");
    assert_eq!(open_modified(Some("a:1"), |layer| layer["more"] = " ".repeat(5 << 20).into()), "bundle-too-large");
}

fn build(temp_dir: &Path, recipe: &Recipe, part_size: Option<u64>) -> Result<Bundle, Vec<Note>> {
    let key_file = &temp_dir.join("key");
    let (key, output) = (&Key::load_or_create(key_file).unwrap(), &temp_dir.join("b.tar"));
    let (directory, home) = (temp_dir, temp_dir);
    create(&CreateOptions {
        recipe,
        cluster: None,
        directory,
        home,
        credential_files: &[],
        helm_repositories: "".as_ref(),
        output,
        part_size,
        previous: None,
        key,
        key_file,
        now_s: 1,
        on_item: &|_| (),
        on_warning: &drop,
    })
}

fn recipe_with_files(names: &[&str]) -> Recipe {
    let file = |name: &&str| recipe::File { from: (*name).to_owned(), name: None, sha256: None };
    Recipe { files: names.iter().map(file).collect(), ..Recipe::default() }
}

#[test]
fn an_interrupted_build_resumes_to_identical_bytes() {
    let temp_dir = tempfile::tempdir().unwrap();
    let temp_dir = temp_dir.path();
    for (name, size) in [("dropped", 900), ("a", 700), ("b", 0), ("c", 1024)] {
        fs::write(temp_dir.join(name), name.bytes().cycle().take(size).collect::<Vec<_>>()).unwrap();
    }
    let joined = |bundle: Bundle| {
        bundle.verify().unwrap();
        let bytes: Vec<u8> = bundle.files().iter().flat_map(|path| fs::read(path).unwrap()).collect();
        bundle.files().iter().for_each(|path| fs::remove_file(path).unwrap());
        bytes
    };
    let recipe = recipe_with_files(&["a", "b", "c"]);
    let expected = joined(build(temp_dir, &recipe, None).unwrap());
    for cut in (0..6000).step_by(333) {
        let failed =
            build(temp_dir, &recipe_with_files(&["dropped", "absent", "a", "b", "c"]), Some(1000)).unwrap_err();
        assert_eq!(failed.iter().map(root_cause_code).collect::<Vec<_>>(), ["bundle-unreadable", "bundle-incomplete"]);
        Parts::new(&temp_dir.join(".b.tar.quorate-building/parts-1000"), Some(1000)).truncate(cut).unwrap();
        assert!(joined(build(temp_dir, &recipe, Some(1000)).unwrap()) == expected, "cut at {cut}");
    }
}

#[test]
fn corruption_and_truncation_are_detected() {
    let temp_dir = tempfile::tempdir().unwrap();
    fs::write(temp_dir.path().join("a"), "some text").unwrap();
    let intact = build(temp_dir.path(), &recipe_with_files(&["a"]), None).unwrap();
    let path = temp_dir.path().join("b.tar");
    let bytes = fs::read(&path).unwrap();
    let is_accepted = |bytes: &[u8]| {
        fs::write(&path, bytes).unwrap();
        let opened = Bundle::open(&path, Some(&intact.signer)).and_then(|bundle| bundle.verify().map(|_| bundle));
        opened.inspect(|bundle| assert_eq!(bundle.content(), intact.content())).is_ok()
    };
    let text = bytes.windows(9).position(|found| found == b"some text").unwrap();
    for at in (0..bytes.len()).step_by(37).chain([text]) {
        let mut changed = bytes.clone();
        changed[at] ^= 1;
        assert!(!is_accepted(&changed) || at != text);
        assert!(!is_accepted(&bytes[..at]) || at + 512 >= bytes.len(), "cut at {at}");
    }
    let mut stray = archive::header("x", 0).unwrap();
    stray.as_old_mut().name[..4].copy_from_slice(b"../x");
    stray.set_cksum();
    assert!(is_accepted(&bytes) && !is_accepted(&[&stray.as_bytes()[..], &bytes].concat()));
}

#[test]
fn an_oversized_chart_and_the_signing_key_are_rejected() {
    let temp_dir = tempfile::tempdir().unwrap();
    let packed = |bytes: &[u8]| {
        let mut packed = flate2::write::GzEncoder::new(vec![], flate2::Compression::fast());
        packed.write_all(bytes).and_then(|()| packed.finish()).unwrap()
    };
    let bomb = [packed(archive::header("c/big", 101 << 20).unwrap().as_bytes()), packed(&vec![0; 1 << 20]).repeat(101)];
    fs::write(temp_dir.path().join("c.tgz"), bomb.concat()).unwrap();
    let charts = vec![recipe::Chart { from: "c.tgz".to_owned(), name: None, version: None }];
    let failed = build(temp_dir.path(), &Recipe { charts, ..recipe_with_files(&["key"]) }, None).unwrap_err();
    assert_eq!(
        failed.iter().map(root_cause_code).collect::<Vec<_>>(),
        ["bundle-chart-bursts", "bundle-own-key", "bundle-incomplete"]
    );
}
