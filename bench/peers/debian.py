"""Installs Debian packages on lab hosts, which have no repository."""

import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from engines import APT, on
from measure.lab import Lab
from measure.process import Failed


def install(lab: Lab, folder: Path, *packages: str) -> None:
    """This machine downloads the packages, and the dependencies that the hosts lack, to `folder`."""
    status, archives, packed = folder / "status", folder / "archives", folder / "archives.tar"
    status.write_text(on(lab, "node1", "cat /var/lib/dpkg/status"))
    (archives / "partial").mkdir(parents=True)
    options = [f"-oDir::State::status={status}", f"-oDir::Cache={folder}", "--no-install-recommends", "--download-only"]
    for arguments in (["update"], [*options, "install", *packages]):
        done = subprocess.run(["apt-get", "--quiet", "--yes", *arguments], capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Failed(f"apt-get {' '.join(arguments)}: {done.stderr}")
    subprocess.run(["tar", "--create", "--file", packed, "--directory", folder, archives.name], check=True)
    script = f"tar -xf - -C /root && {APT} -oDpkg::Options::=--force-unsafe-io install /root/archives/*.deb && sync -f /"
    with ThreadPoolExecutor(len(lab.hosts)) as pool:
        list(pool.map(lambda host: on(lab, host, script, packed), lab.hosts))
