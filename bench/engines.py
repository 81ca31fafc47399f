#!/usr/bin/env python3
"""Hosts that lack the engines, until all is healthy: with Quorate's image, and with apt, which installs the same packages
from files on the hosts before Quorate deploys."""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from statistics import median

from measure.ceilings import Ceilings
from measure.cluster import cluster_file
from measure.lab import Lab
from measure.process import PROGRAM, Failed, environment, measured
from measure.report import keep

HOSTS = 3
AIM_APT, AIM_PRESENT = 0.5, 1.5
LIMIT = 600
APT = "DEBIAN_FRONTEND=noninteractive apt-get --quiet --yes"
IMAGE, PRESENT, INSTALLED = "from the image", "packages present", "apt alone"


def deploy(program: Path, lab: Lab, *options: str) -> float:
    """Seconds from the start of `apply` to its end, which is when everything works."""
    with tempfile.TemporaryDirectory() as made:
        folder = Path(made)
        file = folder / "cluster.yaml"
        file.write_text(cluster_file(lab))
        command = [str(program), "apply", str(file), "--yes", "--accept-new-host-keys", *options]
        log = folder / "apply.log"
        return measured(command, env=environment(folder), cwd=folder, log=log, limit=LIMIT).expect_success().seconds


def on(lab: Lab, host: str, script: str, stdin: Path | None = None) -> str:
    command = ["ssh", "-i", str(lab.key), "-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null",
               "-o", "LogLevel=ERROR", f"root@{lab.hosts[host]}", script]
    with open(stdin or os.devnull, "rb") as given:
        done = subprocess.run(command, stdin=given, capture_output=True, text=True, check=False, timeout=LIMIT)
    if done.returncode != 0:
        raise Failed(f"{host}: {script}: {done.stdout[-1000:]}{done.stderr[-1000:]}")
    return done.stdout


def packages(program: Path, image: Path) -> list[str]:
    """Those that the image is made of."""
    shown = subprocess.run([program, "engines", "show", "--json", image], capture_output=True, text=True, check=True)
    return sorted(json.loads(shown.stdout)["packages"])


def installed(lab: Lab, wanted: list[str], archives: Path) -> float:
    """Seconds that apt takes on the slowest host. `archives` keeps the packages' files between rounds."""
    names = " ".join(wanted)
    gone = on(lab, "node1", f"{APT} --simulate purge --auto-remove {names}")
    if not any(archives.iterdir()):
        subprocess.run(["apt-get", "--quiet", "update"], capture_output=True, check=True)
    versions = re.findall(r"^Purg (\S+) \[(\S+)\]", gone, re.MULTILINE)
    for name, version in versions:
        if not list(archives.glob(f"{name}_*.deb")):
            subprocess.run(["apt-get", "download", f"{name}={version}"], cwd=archives, capture_output=True, check=True)
    packed = archives.with_suffix(".tar")
    subprocess.run(["tar", "--create", "--file", packed, "--directory", archives, "."], check=True)
    for host in lab.hosts:
        on(lab, host, f"mkdir /root/archives && tar -xf - -C /root/archives && {APT} purge --auto-remove {names}", packed)

    def one(host: str) -> float:
        started = time.monotonic()
        on(lab, host, f"{APT} install /root/archives/*.deb")
        return time.monotonic() - started

    with ThreadPoolExecutor(len(lab.hosts)) as pool:
        return max(pool.map(one, lab.hosts))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    chosen = parser.parse_args()
    program = chosen.quorate.absolute()
    seconds: dict[str, list[float]] = {IMAGE: [], PRESENT: [], INSTALLED: []}
    with tempfile.TemporaryDirectory() as made:
        folder = Path(made)
        image, archives = folder / "engines.img", folder / "archives"
        archives.mkdir()
        subprocess.run([program, "engines", "build", "--output", image, "--key", folder / "key"], check=True)
        for round_ in range(1, chosen.rounds + 1):
            with Lab(program, "bench-engines", HOSTS, "--bare") as lab:
                seconds[IMAGE].append(deploy(program, lab, "--engines", str(image)))
            with Lab(program, "bench-engines", HOSTS) as lab:
                seconds[PRESENT].append(deploy(program, lab))
            with Lab(program, "bench-engines", HOSTS) as lab:
                seconds[INSTALLED].append(installed(lab, packages(program, image), archives))
            print(f"{round_:>3}  " + "  ".join(f"{what} {times[-1]:.1f} s" for what, times in seconds.items()), flush=True)
    middle = {what: median(times) for what, times in seconds.items()}
    with_apt = middle[INSTALLED] + middle[PRESENT]
    print(f"\nmedians: {IMAGE} {middle[IMAGE]:.1f} s; apt, then Quorate {with_apt:.1f} s; {PRESENT} {middle[PRESENT]:.1f} s")
    print(f"ratios: {middle[IMAGE] / with_apt:.2f} (aim {AIM_APT}), {middle[IMAGE] / middle[PRESENT]:.2f} (aim {AIM_PRESENT})")
    keep("engines", seconds)
    ceilings = Ceilings()
    ceilings.check("image relative to APT", middle[IMAGE] / with_apt, AIM_APT, "x")
    ceilings.check("image relative to preinstalled packages", middle[IMAGE] / middle[PRESENT], AIM_PRESENT, "x")
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
