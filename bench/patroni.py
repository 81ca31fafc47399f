#!/usr/bin/env python3
"""Compares the downtime and lost writes of Quorate's replicated database with Patroni's, under the same faults."""

import argparse
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import asdict
from functools import partial
from pathlib import Path

from measure.downtime import LOST_HOST, LOST_HOST_RATIO, Trial, downtime, gaps, lost_writes, markdown, meets_goals
from measure.environment import enter
from measure.lab import Lab
from measure.process import PROGRAM, Failed
from measure.report import RESULTS, keep
from peers import Cluster, run_checked
from peers.patroni import PatroniCluster
from peers.quorate import QuorateCluster

SYSTEMS: dict[str, Callable[[Lab, Path], Cluster]] = {
    "patroni-default": partial(PatroniCluster, timing="default"),
    "patroni-shortest": partial(PatroniCluster, timing="shortest"),
    "quorate-safe": partial(QuorateCluster, timing="safe"),
    "quorate-fast": partial(QuorateCluster, timing="fast"),
}
STALL_SECONDS = 10
LOSS_PERCENT, LOSS_SECONDS = 30, 10
QUORUM_SECONDS = 20
"""Patroni's default `loop_wait` + `retry_timeout`, so that it notices the outage."""
CATCH_UP_SECONDS = 20


def wait_for_write(cluster: Cluster) -> None:
    # The response to a write from before the fault can still be on its way.
    time.sleep(0.5)
    cluster.writer.interruption()


def lose_host(cluster: Cluster, primary: str) -> None:
    cluster.lab.kill(primary)
    wait_for_write(cluster)
    cluster.lab.start(primary)


def kill_server(cluster: Cluster, primary: str) -> None:
    cluster.kill_server(primary)


def stall_host(cluster: Cluster, primary: str) -> None:
    cluster.lab.pause(primary)
    time.sleep(STALL_SECONDS)
    cluster.lab.resume(primary)


def drop_packets(cluster: Cluster, primary: str) -> None:
    cluster.lab.drop_packets(primary, LOSS_PERCENT, LOSS_SECONDS)
    time.sleep(LOSS_SECONDS)


def lose_quorum(cluster: Cluster, primary: str) -> None:
    others = [host for host in cluster.lab.hosts if host != primary]
    for host in others:
        # A graceful stop of the leader can wait for a successor. `stop` cancels systemd's restart.
        run_checked(cluster.lab, host, "sh", "-c", "systemctl kill --signal=KILL etcd && systemctl stop etcd")
    time.sleep(QUORUM_SECONDS)
    for host in others:
        if cluster.lab.run(host, "systemctl", "is-active", "etcd").returncode == 0:
            raise Failed(f"etcd was restarted on {host} during the fault")
    for host in others:
        run_checked(cluster.lab, host, "systemctl", "start", "--no-block", "etcd")


FAULTS: dict[str, tuple[str, Callable[[Cluster, str], None]]] = {
    LOST_HOST: ("host powered off", lose_host),
    "server": ("server killed", kill_server),
    "stall": (f"host frozen for {STALL_SECONDS} s", stall_host),
    "loss": (f"{LOSS_PERCENT} % packet loss for {LOSS_SECONDS} s", drop_packets),
    "quorum": (f"no etcd quorum for {QUORUM_SECONDS} s", lose_quorum),
}


def count_lost(cluster: Cluster, acknowledged: list[int]) -> int:
    """Reads the rows on every host, and gives the replicas time to apply them."""
    statement = f"SELECT v FROM bench WHERE v BETWEEN {acknowledged[0]} AND {acknowledged[-1]}"
    deadline = time.monotonic() + CATCH_UP_SECONDS
    while True:
        lost = lost_writes(acknowledged, [set(map(int, cluster.query(host, statement).split())) for host in cluster.lab.hosts])
        if lost == 0 or time.monotonic() > deadline:
            return lost
        time.sleep(0.5)


def run_trials(cluster: Cluster, system: str, faults: list[str], rounds: int) -> Iterator[Trial]:
    """A trial lasts until the cluster is healthy again, so an outage while a host rejoins counts too."""
    writer, checked = cluster.writer, 0
    primary = cluster.wait_until_healthy()
    writer.start()
    try:
        for number in range(rounds):
            for fault in faults:
                wait_for_write(cluster)
                cluster.prepare_fault(primary, phase=(number + 0.5) / rounds)
                start = len(writer.acknowledged) - 1
                FAULTS[fault][1](cluster, primary)
                wait_for_write(cluster)
                previous, primary = primary, cluster.wait_until_healthy()
                writer.interruption()
                end = len(writer.acknowledged)
                times, lost = writer.times[start:end], count_lost(cluster, writer.acknowledged[checked:end])
                yield Trial(system, fault, downtime(times), max(gaps(times)), end - checked, lost, primary != previous)
                checked = end
    finally:
        writer.stopped.set()
        writer.join()


def save_journals(lab: Lab, system: str) -> None:
    logs = RESULTS / "logs"
    logs.mkdir(parents=True, exist_ok=True)
    for host in lab.hosts:
        (logs / f"failover-{system}-{host}.log").write_text(lab.run(host, "journalctl", "-o", "short-precise").stdout)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)

    def add_list(option: str, known: Iterable[str]) -> None:
        def names(text: str) -> list[str]:
            if unknown := set(text.split(",")).difference(known):
                raise argparse.ArgumentTypeError(f"unknown: {', '.join(sorted(unknown))}; choose from {','.join(known)}")
            return list(dict.fromkeys(text.split(",")))

        parser.add_argument(option, type=names, default=list(known), metavar="A,B", help=f"default: {','.join(known)}")

    add_list("--only", FAULTS)
    add_list("--systems", SYSTEMS)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    arguments = parser.parse_args()
    if arguments.rounds < 1:
        parser.error("--rounds must be at least 1")
    return arguments


def main() -> int:
    arguments = parse_arguments()
    enter()
    # Removes the lab on SIGTERM too.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    started, load = time.monotonic(), os.getloadavg()[0]
    trials: list[Trial] = []
    versions, failures = {}, {}
    for system in arguments.systems:
        with tempfile.TemporaryDirectory() as folder, Lab(arguments.quorate.absolute(), "bench-patroni", 3) as lab:
            try:
                cluster = SYSTEMS[system](lab, Path(folder))
                versions[system] = cluster.versions
                for trial in run_trials(cluster, system, arguments.only, arguments.rounds):
                    trials.append(trial)
                    print(f"{time.strftime('%T')}  {system:<16}  {trial.fault:<6}  {trial.downtime:5.2f} s  {trial.lost} lost  "
                          f"{'new' if trial.primary_changed else 'same'} primary", file=sys.stderr)
            except (Failed, OSError, subprocess.TimeoutExpired) as error:
                failures[system] = str(error)
                print(f"{system}: {error}", file=sys.stderr)
            save_journals(lab, system)
    report = markdown(trials, {fault: FAULTS[fault][0] for fault in arguments.only})
    print(f"\n{report}\n\nMedian downtime (min–max) and lost acknowledged writes; rounds: {arguments.rounds}.")
    print(f"Goals: at most {LOST_HOST_RATIO} × Patroni's default downtime for a lost host, and no row worse.")
    print(f"{os.cpu_count()} cores, initial load average {load:.1f}, {(time.monotonic() - started) / 60:.1f} minutes.")
    for packages in dict.fromkeys(versions.values()):
        print(f"Packages: {packages}.")
    for system, failure in failures.items():
        print(f"FAILED, so its rounds are incomplete: {system}: {failure}")
    keep("patroni", {"table": report, "trials": [asdict(t) for t in trials], "versions": versions, "failures": failures})
    return 0 if meets_goals(trials) and not failures else 1


if __name__ == "__main__":
    sys.exit(main())
