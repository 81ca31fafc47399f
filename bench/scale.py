#!/usr/bin/env python3
"""Checks that time, memory and traffic grow at most linearly, and compares a run without changes with pyinfra."""

import argparse
import os
import signal
import sys
from dataclasses import asdict
from pathlib import Path
from statistics import median

from measure import environment
from measure.ceilings import Ceilings
from measure.process import PROGRAM
from measure.report import NOOP_RATIO, RESULTS, keep, with_range
from measure.rounds import Deployment, deployment
from measure.tools import Pyinfra, Quorate, Tool

NOOPS = 3


def figures(results: list[Deployment]) -> dict[tuple[str, str], list[float]]:
    """The samples of each measurement, by its name and unit."""
    return {
        ("deployment", "s"): [result.healthy for result in results],
        ("deployment, memory", "MiB"): [result.deploy_peak_kib / 1024 for result in results],
        ("deployment, traffic", "MiB"): [result.deploy_bytes / 2**20 for result in results],
        ("no changes", "s"): [seconds for result in results for seconds in result.noops],
        ("no changes, memory", "MiB"): [result.peak_kib / 1024 for result in results],
        ("no changes, traffic", "KiB"): [count / 1024 for result in results for count in result.noop_bytes],
    }


def measure(kind: type[Tool], program: Path, hosts: int, rounds: int) -> list[Deployment]:
    logs = RESULTS / "logs"
    logs.mkdir(parents=True, exist_ok=True)
    lab_name, label = f"bench{os.getpid()}", f"scale-{hosts}-{kind.name}"
    results = [deployment(kind, program, lab_name, hosts, NOOPS, logs, label) for _ in range(rounds)]
    print(f"{kind.name}, {hosts} hosts, load before {results[0].load:.1f}")
    for (what, unit), values in figures(results).items():
        if kind is Quorate or what == "no changes":
            print(f"  {what}: {with_range(values, unit)}", flush=True)
    return results


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--small", type=int, default=10, metavar="HOSTS", help="default: 10")
    parser.add_argument("--large", type=int, default=100, metavar="HOSTS", help="default: 100")
    parser.add_argument("--rounds", type=int, default=3, help="deployments of each size by Quorate (default: 3)")
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    chosen = parser.parse_args()
    if not 5 <= chosen.small < chosen.large:
        parser.error("--small must be at least 5, and less than --large")
    program = Quorate.program = chosen.quorate.absolute()
    # Takes the lab down, like an interruption from the keyboard.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    environment.prepare()

    small = measure(Quorate, program, chosen.small, chosen.rounds)
    large = measure(Quorate, program, chosen.large, chosen.rounds)
    baseline = measure(Pyinfra, program, chosen.large, 1)
    keep("scale", [asdict(result) for result in (*small, *large, *baseline)])

    ratios = [(f"growth of {what}", median(values) / median(figures(small)[what, unit]), chosen.large / chosen.small)
              for (what, unit), values in figures(large).items()]
    ours, theirs = (median(figures(results)["no changes", "s"]) for results in (large, baseline))
    ratios.append(("no changes, relative to pyinfra", ours / theirs, NOOP_RATIO))
    ceilings = Ceilings()
    for what, ratio, ceiling in ratios:
        print(f"{what}: {ratio:.3f} (at most {ceiling:g})")
        ceilings.check(what, ratio, ceiling, "x")
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
