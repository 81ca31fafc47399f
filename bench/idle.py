#!/usr/bin/env python3
"""Measures the memory and CPU time of Quorate's daemons on idle database hosts."""

import argparse
import os
import signal
import sys
import tempfile
import time
from dataclasses import asdict, dataclass
from pathlib import Path
from statistics import median

from measure.ceilings import Ceilings
from measure.cluster import FOUNDATION, cluster_file
from measure.lab import Lab
from measure.process import PROGRAM, Failed, environment, measured
from measure.report import keep

MODES: dict[str, dict[str, dict[str, str]]] = {
    "galera": {"galera": {}},
    "replication, safe": {"replication": {"timing": "safe"}},
    "replication, fast": {"replication": {"timing": "fast"}},
}
UNITS = ("quorate-agent", "quorate-galera-recover", "quorate-relay-forwarder", "quorate-watchdog")
MAX_MIB, MAX_PERCENT = 30, 2
# The history recorder probes the endpoints for ten seconds after a change.
WARM_UP_SECONDS = 15


@dataclass
class Sample:
    unit: str
    mib: float
    percent: float


def main_pids(lab: Lab) -> dict[tuple[str, str], str]:
    """The main process of each running unit, by host and unit."""
    pids = {
        (host, unit): lab.run(host, "systemctl", "show", "-p", "MainPID", "--value", unit).stdout.strip()
        for host in lab.hosts
        for unit in UNITS
    }
    return {key: pid for key, pid in pids.items() if pid != "0"}


def read_usage(lab: Lab, host: str, pid: str) -> tuple[float, float, float]:
    """The time of the reading, the CPU seconds including those of exited children, and the resident MiB."""
    reading = lab.run(host, "cat", f"/proc/{pid}/stat", f"/proc/{pid}/status")
    if reading.returncode != 0:
        raise Failed(f"process {pid} on {host} has exited")
    stat, *status = reading.stdout.splitlines()
    ticks = sum(map(int, stat.rsplit(")", 1)[1].split()[11:15]))
    kib = next(int(line.split()[1]) for line in status if line.startswith("VmRSS"))
    return time.monotonic(), ticks / os.sysconf("SC_CLK_TCK"), kib / 1024


def sample(lab: Lab, pids: dict[tuple[str, str], str], seconds: int) -> list[Sample]:
    before = {(host, unit): read_usage(lab, host, pid) for (host, unit), pid in pids.items()}
    time.sleep(seconds)
    samples = []
    for (host, unit), (started, used_before, _) in before.items():
        now, used, mib = read_usage(lab, host, pids[host, unit])
        samples.append(Sample(unit, mib, 100 * (used - used_before) / (now - started)))
    return samples


def measure(program: Path, mode: str, rounds: int, seconds: int) -> list[Sample]:
    with tempfile.TemporaryDirectory() as directory, Lab(program, f"bench{os.getpid()}", FOUNDATION) as lab:
        work = Path(directory)
        (work / "cluster.yaml").write_text(cluster_file(lab, MODES[mode]))
        command = [str(program), "apply", "cluster.yaml", "--yes", "--accept-new-host-keys"]
        measured(command, env=environment(work), cwd=work, log=work / "apply.log", limit=300).expect_success()
        pids = main_pids(lab)
        time.sleep(WARM_UP_SECONDS)
        return [found for _ in range(rounds) for found in sample(lab, pids, seconds)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--seconds", type=int, default=10, help="of each round (default: 10)")
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    options = parser.parse_args()
    # Takes the lab down, like an interruption from the keyboard.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))

    ceilings, results = Ceilings(), {}
    print("| mode | daemon | resident, largest | share of one core |\n|---|---|--:|--:|")
    for mode in MODES:
        samples = measure(options.quorate.absolute(), mode, options.rounds, options.seconds)
        results[mode] = [asdict(found) for found in samples]
        for unit in sorted({found.unit for found in samples}):
            mib = max(found.mib for found in samples if found.unit == unit)
            cpu = [found.percent for found in samples if found.unit == unit]
            print(f"| {mode} | {unit} | {mib:.1f} MiB | {median(cpu):.1f} % ({min(cpu):.1f} to {max(cpu):.1f}) |")
            ceilings.check(f"{mode}, {unit}", mib, MAX_MIB, "MiB")
            ceilings.check(f"{mode}, {unit}", median(cpu), MAX_PERCENT, "%")
    keep("idle", results)
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
