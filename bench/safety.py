#!/usr/bin/env python3
"""Write throughput of each database mode, on a fast and on a slow disk.

Runs sysbench's oltp_write_only through the database's virtual IP against `replication` with both values of `durability`,
and against Galera behind HAProxy, with backups enabled.

The baseline is asynchronous replication, which Quorate does not deploy: the same servers, with a primary that does not wait
for acknowledgements and replicas that do not flush their relay logs. The agents would undo that, so they are stopped and
the client connects to the primary's own address."""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from dataclasses import asdict, dataclass
from functools import partial
from itertools import product
from pathlib import Path
from statistics import median

from measure import slow_disk
from measure.cluster import DATABASE_VIP, cluster_file
from measure.lab import Lab
from measure.process import PROGRAM, Failed, environment, measured
from measure.report import keep

ASYNC, GALERA, GALERA_SERIAL = "asynchronous", "galera", "galera, 1 applier"
DISK, MEMORY = "replicaDisk", "replicaMemory"
TABLES, ROWS = 4, 10_000
FORWARDER_PORT = 63132


@dataclass
class Round:
    per_second: float
    p95_ms: float
    busy: float
    """Of this machine's processors, while it ran."""
    waiting: float
    """Of the same: idle, with somebody waiting for the disk."""


class Client:
    """sysbench on the operator's machine."""

    def __init__(self, folder: Path, address: str, password: str, seconds: int):
        # A file, for arguments are seen by everybody.
        self.secret, self.address, self.seconds = folder / "sysbench.cnf", address, seconds
        with open(os.open(self.secret, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "w") as file:
            file.write(f"mysql-password={password}\n")

    def call(self, word: str, *options: str) -> str:
        command = ["sysbench", f"--config-file={self.secret}", f"--mysql-host={self.address}", "--mysql-user=platform",
                   "--mysql-db=platform", f"--tables={TABLES}", f"--table-size={ROWS}", *options, "oltp_write_only", word]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=self.seconds + 120)
        if done.returncode != 0:
            raise Failed(f"sysbench {word}: {done.stdout[-2000:]}{done.stderr}")
        return done.stdout

    def round(self, threads: int) -> Round:
        before = processors()
        told = self.call("run", f"--threads={threads}", f"--time={self.seconds}")
        used = [after - first for first, after in zip(before, processors())]
        rate = re.search(r"transactions:\s+\d+\s+\(([\d.]+) per sec", told)
        late = re.search(r"95th percentile:\s+([\d.]+)", told)
        if not rate or not late:
            raise Failed(f"sysbench said something else: {told}")
        # user nice system idle iowait irq softirq …
        total = sum(used[:8])
        return Round(float(rate[1]), float(late[1]), 1 - (used[3] + used[4]) / total, used[4] / total)


def processors() -> list[int]:
    return [int(word) for word in Path("/proc/stat").read_text().splitlines()[0].split()[1:]]


class Deployed:
    """A fresh lab with the database in it."""

    def __init__(self, program: str, folder: Path, lab: Lab, database: dict):
        self.program, self.folder, self.lab = program, folder, lab
        self.environment = environment(folder)
        self.file = folder / "cluster.yaml"
        self.apply(database)
        self.password = self.call("secret", "show", "platform").strip()

    def apply(self, database: dict) -> None:
        self.file.write_text(cluster_file(self.lab, database))
        self.call("apply", "--yes", "--accept-new-host-keys")
        self.settle()

    def call(self, *words: str, fine=(0,)) -> str:
        run = measured([self.program, *words, str(self.file)], env=self.environment, cwd=self.folder,
                       log=self.folder / f"{words[0]}.log", limit=300)
        return run.out if run.code in fine else run.expect_success().out

    def settle(self):
        deadline = time.monotonic() + 90
        while json.loads(self.call("status", "--json", fine=(0, 3, 4)))["state"] != "healthy":
            if time.monotonic() > deadline:
                raise Failed("the database did not become whole")
            time.sleep(0.5)

    def primary(self) -> str:
        return json.loads(self.call("db", "status", "--json", fine=(0, 3, 4)))["primary"]

    def sql(self, host: str, statement: str) -> str:
        done = self.lab.run(host, "mariadb", "-NBe", statement)
        if done.returncode != 0:
            raise Failed(f"{host}: {statement}: {done.stderr}")
        return done.stdout.strip()

    def waited(self, primary: str) -> tuple[int, int]:
        """How many commits a replica has confirmed, and how many nobody waited for."""
        told = dict(line.split("\t") for line in self.sql(primary, "SHOW STATUS LIKE 'Rpl_semi_sync_master%tx'").splitlines())
        return int(told["Rpl_semi_sync_master_yes_tx"]), int(told["Rpl_semi_sync_master_no_tx"])

    def backlog(self, primary: str) -> int:
        """The number of transactions that the slowest replica has not applied."""
        sequence = {host: int(self.sql(host, "SELECT @@gtid_binlog_pos").rsplit("-", 1)[1]) for host in self.lab.hosts}
        return sequence[primary] - min(sequence.values())

    def end_agents(self):
        """The servers go on as they are: by their files the agents' end is not theirs."""
        for host in self.lab.hosts:
            done = self.lab.run(
                host, "sh", "-ec",
                "mkdir -p /run/systemd/system/quorate-agent.service.d; cd /run/systemd/system/quorate-agent.service.d;"
                "printf '[Service]\\nRestart=no\\n' > bench.conf; systemctl daemon-reload;"
                "systemctl kill --signal=KILL quorate-agent; nft flush ruleset")
            if done.returncode != 0:
                raise Failed(f"{host}: {done.stderr}")


def replication(program: str, chosen, folder: Path, lab: Lab, note):
    database = Deployed(program, folder, lab, {"replication": {}})
    client = Client(folder, lab.address(DATABASE_VIP), database.password, chosen.seconds)
    client.call("prepare")
    database.settle()
    client.round(max(chosen.threads))

    def measure(mode: str, primary: str) -> None:
        before = database.waited(primary)
        for _ in range(chosen.rounds):
            for threads in chosen.threads:
                note(mode, threads, client.round(threads))
        backlog = database.backlog(primary)
        confirmed, unconfirmed = (now - then for now, then in zip(database.waited(primary), before))
        summary = f"{mode}: {confirmed} commits were confirmed by a replica, {unconfirmed} were not"
        if confirmed if mode == ASYNC else (unconfirmed or not confirmed):
            raise Failed(summary)
        for host in lab.hosts.keys() - {primary}:
            if (f"\t{FORWARDER_PORT}\t" in database.sql(host, "SHOW SLAVE STATUS")) != (mode == DISK):
                raise Failed(f"{mode}: {host} has the wrong route to the primary")
        print(f"{summary}; the slowest replica ended {backlog} transactions behind", flush=True)

    measure(DISK, database.primary())
    database.apply({"replication": {"durability": MEMORY}})
    # The replicas leave the forwarder when they follow the next primary.
    database.call("db", "switchover")
    database.settle()
    measure(MEMORY, database.primary())
    database.settle()
    primary = database.primary()
    database.end_agents()
    client.address = lab.hosts[primary]
    database.sql(primary, "SET GLOBAL rpl_semi_sync_master_enabled = 0")
    measure(ASYNC, primary)
    for host in lab.hosts:
        if host != primary and database.sql(host, "SHOW STATUS LIKE 'Slave_running'").split()[-1] != "ON":
            raise Failed(f"{host} does not follow")


def galera(program: str, chosen, folder: Path, lab: Lab, note):
    # Backups enable the binary log, which every member then flushes too.
    backup = {"to": {"directory": {"path": "/srv"}}}
    database = Deployed(program, folder, lab, {"galera": {}, "backup": backup})
    client = Client(folder, lab.address(DATABASE_VIP), database.password, chosen.seconds)
    client.call("prepare")
    for mode, settings, appliers in ((GALERA, {}, "8"), (GALERA_SERIAL, {"applierThreads": 1}, "1")):
        database.apply({"galera": settings, "backup": backup})
        deadline = time.monotonic() + 60
        while any(database.sql(host, "SELECT @@wsrep_slave_threads") != appliers for host in lab.hosts):
            if time.monotonic() > deadline:
                raise Failed(f"the members did not change to {appliers} appliers")
            time.sleep(0.5)
        client.round(max(chosen.threads))
        for _ in range(chosen.rounds):
            for threads in chosen.threads:
                note(mode, threads, client.round(threads))


def flush_ms(folder: Path) -> float:
    """How long this machine's disk takes to make 4 KiB last, in the middle."""
    took = []
    with open(folder / "flush", "wb", buffering=0) as file:
        for _ in range(200):
            begun = time.monotonic()
            file.write(b"x" * 4096)
            os.fdatasync(file.fileno())
            took.append(time.monotonic() - begun)
    return median(took) * 1000


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=int, default=20, help="of each round")
    parser.add_argument("--threads", type=lambda text: [int(t) for t in text.split(",")], default=[1, 16],
                        help="clients at a time, such as 1,16")
    parser.add_argument("--flush-delays", type=lambda text: [float(t) for t in text.split(",")], default=[0, 2],
                        metavar="MS", help="milliseconds to add to each flush of the servers, one run each, such as 0,2")
    parser.add_argument("--quorate", default=str(PROGRAM), metavar="PATH")
    chosen = parser.parse_args()
    program = str(Path(chosen.quorate).absolute())
    seen: dict[tuple[float, str, int], list[Round]] = {}

    def note(delay: float, mode: str, threads: int, found: Round):
        seen.setdefault((delay, mode, threads), []).append(found)
        print(f"+{delay:g} ms {mode:<17} {threads:>3} clients  {found.per_second:>7.1f}/s  p95 {found.p95_ms:.1f} ms  "
              f"busy {found.busy:.0%}, waiting {found.waiting:.0%}", flush=True)

    load = os.getloadavg()
    for delay in chosen.flush_delays:
        for name, measure in (("bench-safety-r", replication), ("bench-safety-g", galera)):
            with tempfile.TemporaryDirectory(dir="/var/tmp") as made, Lab(Path(program), name, 3) as lab:
                flush = flush_ms(Path(made))
                if delay:
                    slow_disk.install(lab, Path(made), delay)
                measure(program, chosen, Path(made), lab, partial(note, delay))
                if delay:
                    slow_disk.verify(lab)
    print("\n| added to each flush | mode | clients | transactions/s | relative to asynchronous | p95 | processors busy |")
    print("|--:|---|--:|--:|--:|--:|--:|")
    for delay, mode, threads in product(chosen.flush_delays, (ASYNC, MEMORY, DISK, GALERA, GALERA_SERIAL), chosen.threads):
        rounds = seen[delay, mode, threads]
        rate = median(r.per_second for r in rounds)
        ratio = rate / median(r.per_second for r in seen[delay, ASYNC, threads])
        late, busy = median(r.p95_ms for r in rounds), median(r.busy for r in rounds)
        spread = f"{min(r.per_second for r in rounds):.0f} to {max(r.per_second for r in rounds):.0f}"
        print(f"| {delay:g} ms | {mode} | {threads} | {rate:.0f} ({spread}) | {ratio:.2f} | {late:.1f} ms | {busy:.0%} |")
    print(f"\nmedians of {chosen.rounds} rounds of {chosen.seconds} s; a flush of this machine's disk took {flush:.2f} ms; "
          f"load before: {load[0]:.1f}; {os.cpu_count()} processors carry client, hosts and all three servers")
    kept = [
        {"flushDelayMs": delay, "mode": mode, "clients": threads, "rounds": [asdict(r) for r in rounds]}
        for (delay, mode, threads), rounds in seen.items()
    ]
    keep("safety", {"flushMs": flush, "load": load, "seen": kept})
    return 0


if __name__ == "__main__":
    sys.exit(main())
