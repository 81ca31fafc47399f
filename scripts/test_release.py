import os
import platform
import shutil
import subprocess
import tarfile
import tempfile
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parent
STAND_IN = r"""
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
int main(int count, char **words) {
    if (!strcmp(words[1], "man")) return mkdir(words[2], 0755) || chdir(words[2]) || !fopen("quorate.1", "w");
    puts(strcmp(words[1], "--version") ? words[1] : "quorate 1.2.3 (build 1.2.3+abc)");
}
"""


class Release(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.keyring = self.enterContext(tempfile.TemporaryDirectory())

    def execute(self, *command, status=0, **variables):
        environment = {name: os.environ[name] for name in os.environ if not name.startswith(("GIT_", "QUORATE_"))}
        environment |= {"GNUPGHOME": self.keyring, "SIGNING_KEY": "", "TAG": "", "ARCH": "", **variables}
        result = subprocess.run(command, cwd=self.directory, env=environment, capture_output=True, text=True)
        self.assertEqual(result.returncode, status, result.stderr)
        return result.stdout + result.stderr

    def test_a_release_is_refused_before_anything_is_installed_or_built(self):
        (self.directory / "scripts").mkdir()
        for name in ["release", "common"]:
            shutil.copy(SCRIPTS / name, self.directory / "scripts")
        (self.directory / "Cargo.toml").write_text('version = "1.2.3"\n')
        (self.directory / "CHANGELOG.md").write_text("## 1.2.3 (unreleased)\n")
        self.execute("git", "init")
        self.execute("git", "add", ".")
        self.execute("git", "-c", "user.name=Test", "-c", "user.email=", "commit", "--no-gpg-sign", "--message=Test")
        self.assertIn("QUORATE_BUILD_ID", self.execute("scripts/release", status=1, QUORATE_BUILD_ID="x"))
        self.assertIn("v1.2.4", self.execute("scripts/release", status=1, TAG="v1.2.4"))
        self.assertIn("unreleased", self.execute("scripts/release", status=1, TAG="v1.2.3"))
        self.assertIn("no secret key", self.execute("scripts/release", status=1, SIGNING_KEY="absent"))
        (self.directory / "untracked").touch()
        self.assertIn("untracked", self.execute("scripts/release", status=1))

    def test_only_files_that_match_their_checksums_are_signed(self):
        self.addCleanup(self.execute, "gpgconf", "--kill", "gpg-agent")
        self.execute("gpg", "--batch", "--passphrase=", "--quick-generate-key", "Test", "ed25519")
        (self.directory / "package").write_text("built")
        (self.directory / "SHA256SUMS").write_text(self.execute("sha256sum", "package"))
        self.execute(SCRIPTS / "sign", ".", SIGNING_KEY="Test")
        self.execute("gpg", "--verify", "SHA256SUMS.asc", "SHA256SUMS")
        (self.directory / "package").write_text("damaged")
        self.execute(SCRIPTS / "sign", ".", status=1, SIGNING_KEY="Test")

    def test_packages_are_complete_and_reproducible(self):
        (self.directory / "main.c").write_text(STAND_IN)
        self.execute("cc", "-static", "-o", "quorate", "main.c")
        package = [SCRIPTS / "package", self.directory / "quorate"]
        first, second = self.directory / "first", self.directory / "second"
        self.assertIn("host-binaries", self.execute(*package, first, status=1, STRICT="1"))
        for out in [first, second]:
            self.execute(*package, out)
        checksums = (first / "SHA256SUMS").read_text()
        self.assertEqual((len(checksums.splitlines()), checksums), (3, (second / "SHA256SUMS").read_text()))
        self.execute("dpkg-deb", "--extract", next(first.glob("*.deb")), "deb")
        self.execute(SCRIPTS / "check_links.py", "deb/usr/share/doc/quorate")
        self.assertIn("THIRD-PARTY-NOTICES.txt", (self.directory / "deb/usr/share/doc/quorate/copyright").read_text())
        name = f"quorate-1.2.3-linux-{platform.machine()}"
        with tarfile.open(first / f"{name}.tar.gz") as archive:
            self.assertEqual(archive.extractfile(f"{name}/share/quorate/cluster.schema.json").read(), b"schema\n")
            self.assertIn(b"\nglibc ", archive.extractfile(f"{name}/share/doc/quorate/THIRD-PARTY-NOTICES.txt").read())
