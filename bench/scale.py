#!/usr/bin/env python3
"""Checks that time and memory grow at most linearly with the hosts, and compares a run without changes with pyinfra."""

import argparse
import os
import signal
import sys
from dataclasses import asdict
from pathlib import Path

from measure import environment
from measure.ceilings import Ceilings
from measure.process import PROGRAM
from measure.report import RESULTS, keep
from measure.rounds import Deployment, deployment
from measure.tools import Pyinfra, Quorate, Tool

OF_PYINFRA = 0.1


def figures(result: Deployment) -> dict[str, float]:
    return {
        "deployment (s)": result.healthy,
        "deployment (MiB)": result.deploy_peak_kib / 1024,
        "no changes (s)": result.noop,
        "no changes (MiB)": result.peak_kib / 1024,
    }


def measure(kind: type[Tool], program: Path, hosts: int, noops: int) -> Deployment:
    logs = RESULTS / "logs"
    logs.mkdir(parents=True, exist_ok=True)
    result = deployment(kind, program, f"bench{os.getpid()}", hosts, noops, logs, f"scale-{hosts}-{kind.name}")
    compared = figures(result) if kind is Quorate else {"no changes (s)": result.noop}
    shown = "  ".join(f"{what} {value:.2f}" for what, value in compared.items())
    print(f"{kind.name:8}{hosts:4} hosts  {shown}  load before {result.load:.1f}", flush=True)
    return result


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--small", type=int, default=10, metavar="HOSTS", help="default: 10")
    parser.add_argument("--large", type=int, default=100, metavar="HOSTS", help="default: 100")
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    chosen = parser.parse_args()
    if not 5 <= chosen.small < chosen.large:
        parser.error("--small must be at least 5, and less than --large")
    program = Quorate.program = chosen.quorate.absolute()
    # Takes the lab down, like an interruption from the keyboard.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    environment.prepare()

    small = measure(Quorate, program, chosen.small, 3)
    large = measure(Quorate, program, chosen.large, 3)
    baseline = measure(Pyinfra, program, chosen.large, 1)
    keep("scale", [asdict(result) for result in (small, large, baseline)])

    ratios = [(f"growth of {what}", value / figures(small)[what], large.hosts / small.hosts)
              for what, value in figures(large).items()]
    ratios.append(("no changes, relative to pyinfra", large.noop / baseline.noop, OF_PYINFRA))
    ceilings = Ceilings()
    for what, ratio, ceiling in ratios:
        print(f"{what}: {ratio:.3f} (at most {ceiling:g})")
        ceilings.check(what, ratio, ceiling, "x")
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
