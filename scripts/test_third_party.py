import json
import platform
import tempfile
import unittest
from pathlib import Path

from third_party import Component, crate_component, inventory, linked_crates, notices, npm_packages, sbom


def crate(licence, files):
    with tempfile.TemporaryDirectory() as directory:
        for name, text in {"standard/MIT.txt": "standard", **{f"crate/{k}": v for k, v in files.items()}}.items():
            Path(directory, name).parent.mkdir(parents=True, exist_ok=True)
            Path(directory, name).write_text(text)
        manifest = f"{directory}/crate/Cargo.toml"
        package = {"name": "a", "version": "1.0.0", "license": licence, "authors": ["A"], "manifest_path": manifest}
        return crate_component(package, Path(directory, "standard"))


class ThirdParty(unittest.TestCase):
    def test_the_trees_of_several_targets_are_merged(self):
        tree = "0q v1 (/q)\n1a v1\n2b v2\n1b v2 (*)\n\n0q v1 (/q)\n1c v1"
        expected = {"q v1": {"a v1", "b v2", "c v1"}, "a v1": {"b v2"}, "b v2": set(), "c v1": set()}
        self.assertEqual(linked_crates(tree), expected)

    def test_licences_of_vendored_code_are_included(self):
        found = crate("MIT/Apache-2.0", {"LICENSE": "own", "vendor/COPYING": "vendored", "src/license.rs": "code"})
        self.assertEqual((found.licence, found.texts), ("MIT OR Apache-2.0", ["own", "vendored"]))

    def test_a_crate_without_a_licence_file_gets_the_standard_text(self):
        self.assertEqual(crate("MIT", {}).texts, ["standard"])

    def test_a_missing_licence_is_an_error(self):
        self.assertRaises(LookupError, crate, "Zlib", {})
        self.assertRaises(LookupError, crate, None, {"LICENSE": "own"})
        self.assertRaises(LookupError, list, npm_packages("## a - 1.0.0 (MIT)\n\n## b - 1.0.0 (MIT)\n\ntext"))

    def test_scoped_npm_packages_have_valid_package_urls(self):
        (package,) = npm_packages("# Licenses\n\n## @a/b - 1.0.0 (MIT)\n\ntext\n## Heading\n")
        self.assertEqual((package.purl, package.texts), ("pkg:npm/%40a/b@1.0.0", ["text\n## Heading"]))

    def test_identical_texts_are_printed_once(self):
        first, second = (Component("cargo", "a", "1", "MIT", [text]) for text in ["same words", " same\nwords"])
        self.assertEqual(notices(first, [first, second]).count("words"), 1)

    def test_the_sbom_of_this_workspace_lists_only_linked_code(self):
        document = json.loads(sbom(*inventory([platform.machine()])))
        names = {component["name"] for component in document["components"]}
        self.assertLessEqual({"tokio", "ring", "boringssl", "zstd-sys", "react", "rust-std", "glibc"}, names)
        self.assertFalse({"proptest", "cc", "serde_derive", "vite", "planner"} & names)
        reachable = {purl for entry in document["dependencies"] for purl in entry["dependsOn"]}
        self.assertEqual(reachable, {component["bom-ref"] for component in document["components"]})
