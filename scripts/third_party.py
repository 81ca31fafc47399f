#!/usr/bin/env python3
"""Prints the third-party notices, or a CycloneDX SBOM, of the Linux binaries that this machine builds. Needs Debian.

Usage: scripts/third_party.py notices|sbom ARCH...
"""

import html
import json
import os
import platform
import re
import subprocess
import sys
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import quote

ROOT = Path(__file__).resolve().parent.parent
LICENCE_PATH = re.compile(r"(^|/)\.?((un)?licen[cs]e|copying|copyright|notice)", re.IGNORECASE)
# The C and assembly code in crates: its project and licence. The crate's licence files cover it.
BUNDLED_C = {"ring": ("boringssl", "Apache-2.0 AND ISC"), "zstd-sys": ("zstd", "BSD-3-Clause")}
PREFACE = """Third-party notices for Quorate {version}

The Quorate binaries contain the software below. Identical licence texts are printed once.

The GNU C Library (glibc) is linked statically, under the GNU Lesser General Public License 2.1 or later. You may modify
it, link Quorate with your version, and reverse engineer Quorate to debug your modifications. To relink:

1. Get the source package that the glibc entry below names, from the distribution or its archive of old packages:
   apt-get source glibc=VERSION
2. Modify it, build it with dpkg-buildpackage, and install the resulting libc6 and libc6-dev on a machine of the
   binary's architecture.
3. On that machine, run `cargo clean` and `make build` in the source code of Quorate {version} (Apache-2.0).
"""


@dataclass
class Component:
    kind: str  # the type and namespace of its package URL
    name: str
    version: str
    licence: str
    texts: list[str] = field(default_factory=list)
    description: str = ""
    qualifiers: str = ""
    dependencies: set[str] = field(default_factory=set)

    @property
    def purl(self) -> str:
        version = f"@{quote(self.version)}" if self.version else ""
        return f"pkg:{self.kind}/{quote(self.name)}{version}{self.qualifiers}"


def run(*command: str | Path) -> str:
    return subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def read(path: Path) -> str:
    return path.read_text(encoding="utf-8", errors="replace").strip("\n")


def linked_crates(tree: str) -> dict[str, set[str]]:
    """Maps "NAME vVERSION" to its dependencies, from the output of `cargo tree --prefix depth`."""
    graph: dict[str, set[str]] = {}
    parents: list[str] = []
    for depth, crate in re.findall(r"^(\d+)(\S+ v\S+)", tree, re.MULTILINE):
        del parents[int(depth) :]
        graph.setdefault(crate, set())
        if parents:
            graph[parents[-1]].add(crate)
        parents.append(crate)
    return graph


def crate_component(package: dict[str, Any], standard_texts: Path) -> Component:
    name, directory = package["name"], Path(package["manifest_path"]).parent
    licence = package["license"]
    if not licence:
        clarified = tomllib.loads(read(ROOT / "deny.toml"))["licenses"]["clarify"]
        licence = next((entry["expression"] for entry in clarified if entry["crate"] == name), "")
    files = sorted(path for path in directory.rglob("*") if LICENCE_PATH.search(str(path.relative_to(directory))))
    crate = Component("cargo", name, package["version"], re.sub(" */ *", " OR ", licence))
    crate.texts = [read(path) for path in files if path.is_file() and path.suffix != ".rs"]
    if not crate.texts:
        crate.description = f"The crate has no licence file. Authors: {', '.join(package['authors']) or 'not stated'}."
        paths = [standard_texts / f"{word}.txt" for word in re.findall(r"[\w.-]+", licence)]
        crate.texts = [read(path) for path in paths if path.exists()]
    if not licence or not crate.texts:
        raise LookupError(f"the crate {name} has no licence name or no licence text")
    return crate


def crates(architectures: list[str], root: Component, standard_texts: Path) -> Iterator[Component]:
    """The linked crates and their C code. Adds the direct dependencies of all workspace crates to `root`."""
    targets = [f"{architecture}-unknown-linux-gnu" for architecture in architectures]
    # Unlike `cargo metadata`, `cargo tree` omits the features that only tests and build scripts enable.
    options = "--locked --package=quorate --edges=normal,no-proc-macro --prefix=depth --color=never".split()
    graph = linked_crates(run("cargo", "tree", *options, *(f"--target={target}" for target in targets)))
    filters = [f"--filter-platform={target}" for target in targets]
    metadata = json.loads(run("cargo", "metadata", "--locked", "--format-version=1", *filters))
    packages = {f"{package['name']} v{package['version']}": package for package in metadata["packages"]}
    found = {key: crate_component(packages[key], standard_texts) for key in graph if packages[key]["source"]}
    for key, dependencies in graph.items():
        found.get(key, root).dependencies |= {found[other].purl for other in dependencies if other in found}
    for key, crate in sorted(found.items()):
        yield crate
        if packages[key]["links"]:
            if crate.name not in BUNDLED_C:
                raise LookupError(f"the crate {crate.name} links a native library; add it to BUNDLED_C")
            name, licence = BUNDLED_C[crate.name]
            version = crate.version.partition(f"+{name}.")[2]
            library = Component("generic", name, version, licence, crate.texts, f"C code in the crate {crate.name}.")
            crate.dependencies.add(library.purl)
            yield library


def npm_packages(notices: str) -> Iterator[Component]:
    """The packages in the notices that Vite writes for the console's bundle."""
    for section in re.split(r"^## (?=\S+ - \d)", notices, flags=re.MULTILINE)[1:]:
        match = re.fullmatch(r"(\S+) - (\S+) \(([^\n]+)\)\n+(\S.*| .*)", section, re.DOTALL)
        if not match:
            raise LookupError(f"the npm package {section.split()[0]} has no licence name or no licence text")
        yield Component("npm", match[1], match[2], match[3], [match[4].rstrip()], "Part of the web console.")


def rust_library(documents: Path) -> Component:
    own, *dependencies = read(documents / "COPYRIGHT-library.html").split("<h3>📦 ")
    # The page also lists the dependencies of the library's tests and of other targets.
    shipped = {path.name[3:].split("-")[0] for path in Path(run("rustc", "--print=target-libdir")).glob("*.rlib")}
    parts = [own] + [part for part in dependencies if re.split(r"-\d", part)[0].replace("-", "_") in shipped]
    texts = [re.sub(r"\n\s*\n", "\n\n", html.unescape(re.sub("<[^>]*>", "", part))).strip() for part in parts]
    texts += [read(path) for path in sorted(documents.glob("licenses/*.txt")) if path.stem in own]
    version = run("rustc", "--version").split()[1]
    return Component("generic", "rust-std", version, "MIT OR Apache-2.0", texts, "The Rust standard library.")


def c_runtime(architecture: str, standard_texts: Path) -> Iterator[Component]:
    """glibc and libgcc of the compiler that scripts/host-binaries links with."""
    cross_compiler = os.environ.get(f"CC_{architecture}_unknown_linux_gnu", f"{architecture}-linux-gnu-gcc")
    compiler = "cc" if architecture == platform.machine() else cross_compiler
    archive = Path(run(compiler, "-print-file-name=libc.a"))
    # Debian's file list has either spelling of the path, because /lib is a link.
    owner = run("dpkg-query", "--search", "*" + str(archive.resolve()).removeprefix("/usr")).split(": ")[0]
    fields = run("dpkg-query", "--show", "--showformat=${Built-Using}, ${source:Package} (= ${source:Version})", owner)
    source = re.search(r"\bglibc \(= (.*?)\)", fields)
    if not source:
        raise LookupError(f"the package {owner} is not built from glibc")
    package, distribution = owner.split(":")[0], platform.freedesktop_os_release()
    texts = [read(Path("/usr/share/doc", package, "copyright")), read(Path("/usr/share/common-licenses/LGPL-2.1"))]
    linked = f"Linked statically into the {architecture} binary."
    description = f"{linked} Source package: glibc {source[1]} of {distribution['PRETTY_NAME']}, through {package}."
    qualifiers = "?arch=" + {"x86_64": "amd64", "aarch64": "arm64"}[architecture]
    kind = f"deb/{distribution['ID']}"
    yield Component(kind, "glibc", source[1], "LGPL-2.1-or-later", texts, description, qualifiers)
    licences = ["GPL-3.0-or-later", "GCC-exception-3.1"]
    texts = [read(standard_texts / f"{licence}.txt") for licence in licences]
    version = run(compiler, "-dumpfullversion")
    yield Component("generic", "libgcc", version, " WITH ".join(licences), texts, linked, qualifiers)


def inventory(architectures: list[str]) -> tuple[Component, list[Component]]:
    """Quorate, and everything that its binaries contain."""
    package = tomllib.loads(read(ROOT / "Cargo.toml"))["workspace"]["package"]
    root = Component("generic", "quorate", package["version"], package["license"])
    documents = Path(run("rustc", "--print=sysroot"), "share/doc/rust")
    components = [part for name in architectures for part in c_runtime(name, documents / "licenses")]
    components.append(rust_library(documents))
    components += npm_packages(read(ROOT / "crates/web-console/assets/third-party-licenses.txt"))
    root.dependencies = {component.purl for component in components}
    return root, components + list(crates(architectures, root, documents / "licenses"))


def notices(root: Component, components: list[Component]) -> str:
    sections = [PREFACE.format(version=root.version)]
    numbers: dict[str, int] = {}
    for component in components:
        title = f"{component.name} {component.version}".strip()
        sections.append(f"{'=' * 80}\n{title} ({component.licence})\n{component.description}".strip() + "\n")
        for text in component.texts:
            words = " ".join(text.split())
            if words in numbers:
                sections.append(f"See text {numbers[words]} above.\n")
            else:
                numbers[words] = len(numbers) + 1
                sections.append(f"--- Text {numbers[words]} ---\n{text}\n")
    return "\n".join(sections)


def sbom(root: Component, components: list[Component]) -> str:
    def entry(part: Component, kind: str) -> dict[str, object]:
        fields = {"type": kind, "bom-ref": part.purl, "purl": part.purl, "name": part.name, "version": part.version}
        details = {"description": part.description, "licenses": [{"expression": part.licence}]}
        return {key: value for key, value in {**fields, **details}.items() if value}

    document = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.6",
        "version": 1,
        "metadata": {"component": entry(root, "application")},
        "components": [entry(component, "library") for component in components],
        # An entry without dependencies would claim that there are none, which is known only for crates.
        "dependencies": [
            {"ref": part.purl, "dependsOn": sorted(part.dependencies)}
            for part in [root, *components]
            if part.dependencies or part.kind == "cargo"
        ],
    }
    return json.dumps(document, indent=2) + "\n"


if __name__ == "__main__":
    formats = {"notices": notices, "sbom": sbom}
    if len(sys.argv) < 3 or sys.argv[1] not in formats or not set(sys.argv[2:]) <= {"x86_64", "aarch64"}:
        sys.exit(__doc__)
    try:
        sys.stdout.buffer.write(formats[sys.argv[1]](*inventory(sorted(set(sys.argv[2:])))).encode())
    except (LookupError, OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"third_party: {error}")
