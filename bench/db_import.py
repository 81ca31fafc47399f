#!/usr/bin/env python3
"""Times `quorate db import` from MySQL 8.0 against `mysqldump | mysql`, and measures its memory and its cutover pause."""

import argparse
import json
import os
import shlex
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path

from measure.ceilings import Ceilings
from measure.cluster import DATABASE_VIP, cluster_file
from measure.environment import enter
from measure.lab import Lab
from measure.mysql import PASSWORD, PORT, SCHEMA, TABLES, Source, running_source
from measure.process import PROGRAM, Failed, Run, environment, measured
from measure.report import keep, table

HOST = "node1"
TIME_RATIO = 0.6
PAUSE_SECONDS = 5.0
SMALL_FRACTION = 4
"""The first round has this many times less data."""
MEMORY_GROWTH, MEMORY_SLACK_MIB = 1.25, 16
LIMIT = 3600.0


@dataclass
class Round:
    mib: int
    seconds: dict[str, float] = field(default_factory=dict)
    peak_mib: dict[str, float] = field(default_factory=dict)
    pause_seconds: float = 0.0


class Cluster:
    def __init__(self, program: Path, lab: Lab, folder: Path) -> None:
        self.program, self.lab, self.folder = program, lab, folder
        self.file = folder / "cluster.yaml"
        self.file.write_text(cluster_file(lab, {"single": {}}))

    def execute(self, *command: str) -> Run:
        variables = {**environment(self.folder), "SOURCE_PASSWORD": PASSWORD}
        return measured(list(command), env=variables, cwd=self.folder, log=self.folder / "log", limit=LIMIT).expect_success()

    def shell(self, script: str) -> Run:
        return self.execute("bash", "-o", "pipefail", "-c", script)

    def quorate(self, *words: str) -> Run:
        return self.execute(str(self.program), *words, str(self.file), "--accept-new-host-keys")

    def sql(self, statements: str) -> str:
        done = self.lab.run(HOST, "mariadb", "-NBe", statements, limit=LIMIT)
        if done.returncode != 0:
            raise Failed(f"{statements}: {done.stderr}")
        return str(done.stdout)

    def verify_and_empty(self, source: Source) -> None:
        for name in TABLES:
            summary = f"SELECT COUNT(*), SUM(CRC32(CONCAT_WS('|', id, owner, created, title, body))) FROM {SCHEMA}.{name}"
            if self.sql(summary) != source.sql(summary):
                raise Failed(f"{name} differs from the source")
        self.sql(f"DROP DATABASE {SCHEMA}")
        # The next measurement must not pay for this one's writes.
        os.sync()


@contextmanager
def host_memory(lab: Lab, peaks: dict[str, float], label: str) -> Iterator[None]:
    """Records the peak resident memory of the helper and the worker. It reads this machine's /proc, which costs the least."""
    namespace = lab.run(HOST, "readlink", "/proc/self/ns/pid").stdout.strip()
    stop = threading.Event()

    def sample() -> None:
        while not stop.wait(0.25):
            for process in Path("/proc").glob("[0-9]*"):
                with suppress(OSError, IndexError, ValueError):
                    if os.readlink(process / "ns/pid") != namespace:
                        continue
                    program, command = (process / "cmdline").read_text().split("\0")[:2]
                    if "quorate" in program and command in ("helper", "import-worker"):
                        kib = int((process / "status").read_text().split("VmHWM:")[1].split()[0])
                        key = f"{label}: {command}"
                        peaks[key] = max(peaks.get(key, 0), kib / 1024)

    thread = threading.Thread(target=sample)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


class Application(threading.Thread):
    """Writes to the source, and tries the other server after each failure."""

    def __init__(self, servers: list[tuple[str, int]]) -> None:
        super().__init__(daemon=True)
        self.servers = servers
        self.acknowledged: dict[int, float] = {}
        self.has_moved, self.stopped = threading.Event(), threading.Event()

    def run(self) -> None:
        import pymysql  # type: ignore

        attempt = value = 0
        while not self.stopped.wait(0.01):
            host, port = self.servers[attempt % 2]
            with suppress(pymysql.MySQLError, OSError):
                with pymysql.connect(host=host, port=port, user="app", password=PASSWORD, autocommit=True) as connection:
                    while not self.stopped.wait(0.005):
                        value += 1
                        connection.cursor().execute(f"INSERT INTO {SCHEMA}.written VALUES ({value})")
                        self.acknowledged[value] = time.monotonic()
                        if attempt % 2:
                            self.has_moved.set()
            attempt += 1


def cutover_pause(cluster: Cluster, source: Source) -> float:
    """The longest time between two acknowledged writes."""
    application = Application([(source.address, PORT), (cluster.lab.address(DATABASE_VIP), 3306)])
    application.start()
    time.sleep(2)
    outcome = json.loads(cluster.quorate("db", "cutover", "--yes", "--json").out)["outcome"]
    has_moved = application.has_moved.wait(30)
    application.stopped.set()
    application.join()
    stored = set(map(int, cluster.sql(f"SELECT v FROM {SCHEMA}.written").split()))
    if not has_moved or not stored >= application.acknowledged.keys():
        raise Failed("the application could not write to the cluster, or an acknowledged write is lost")
    source.sql(outcome["resumeSource"])
    times = list(application.acknowledged.values())
    return max(later - earlier for earlier, later in zip(times, times[1:]))


def measure(cluster: Cluster, source: Source, mib: int, with_baselines: bool) -> Round:
    result = Round(mib)
    source.fill(mib)
    dump = cluster.folder / "dump.sql"
    mysqldump = shlex.join([*source.client("mysqldump"), "--single-transaction", "--databases", SCHEMA])
    cluster.shell(f"{mysqldump} > {dump}")
    os.sync()

    def run_import(label: str, *words: str) -> None:
        with host_memory(cluster.lab, result.peak_mib, label):
            run = cluster.quorate("db", "import", "--yes", *words)
        result.seconds[label], result.peak_mib[f"{label}: CLI"] = run.seconds, run.peak_kib / 1024

    run_import("server", "--from", f"root@{source.address}:{PORT}", "--password-env", "SOURCE_PASSWORD")
    result.pause_seconds = cutover_pause(cluster, source)
    cluster.verify_and_empty(source)
    run_import("dump", "--dump", str(dump))
    cluster.verify_and_empty(source)
    if with_baselines:
        # Without TLS and without the virtual IP, so that only the server limits the baseline.
        mysql = shlex.join([*source.client("mysql", "loader", cluster.lab.hosts[HOST], 3306), "--ssl-mode=DISABLED"])
        for label, script in [("server", f"{mysqldump} | {mysql}"), ("dump", f"{mysql} < {dump}")]:
            result.seconds[f"{label} baseline"] = cluster.shell(script).seconds
            cluster.verify_and_empty(source)
    return result


def report(small: Round, large: Round) -> int:
    ceilings = Ceilings()
    rows = []
    for label, baseline in [("server", "mysqldump, piped into mysql"), ("dump", "mysql < FILE")]:
        ours, theirs = large.seconds[label], large.seconds[f"{label} baseline"]
        rows.append([f"{label} ({baseline})", f"{ours:.1f} s", f"{theirs:.1f} s", f"{ours / theirs:.2f}"])
    print("\n".join(table([f"{large.mib} MiB", "db import", "baseline", "ratio"], rows)), end="\n\n")
    ceilings.check("import relative to mysqldump", large.seconds["server"] / large.seconds["server baseline"], TIME_RATIO, "x")
    rows = []
    if small.peak_mib.keys() != large.peak_mib.keys():
        raise Failed("the memory of a process was measured in only one round")
    for name, peak in sorted(large.peak_mib.items()):
        rows.append([name, f"{small.peak_mib[name]:.0f} MiB", f"{peak:.0f} MiB"])
        ceilings.check(f"memory of {name}", peak, small.peak_mib[name] * MEMORY_GROWTH + MEMORY_SLACK_MIB, "MiB")
    rows.append(["cutover pause", f"{small.pause_seconds:.2f} s", f"{large.pause_seconds:.2f} s"])
    print("\n".join(table(["", f"{small.mib} MiB", f"{large.mib} MiB"], rows)))
    ceilings.check("cutover pause", max(small.pause_seconds, large.pause_seconds), PAUSE_SECONDS, "s")
    keep("db-import", [asdict(small), asdict(large)])
    return ceilings.report()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--mib", type=int, default=1024, help="the size of the rows")
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    chosen = parser.parse_args()
    enter()
    program = chosen.quorate.absolute()
    with tempfile.TemporaryDirectory(dir="/var/tmp") as made, Lab(program, "bench-import", 1) as lab:
        cluster = Cluster(program, lab, Path(made))
        cluster.quorate("apply", "--yes")
        cluster.sql(f"CREATE USER loader IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON {SCHEMA}.* TO loader")
        # This machine has the first address of the lab's network.
        with running_source(Path(made), lab.address(1)) as source:
            small = measure(cluster, source, chosen.mib // SMALL_FRACTION, with_baselines=False)
            large = measure(cluster, source, chosen.mib, with_baselines=True)
    return report(small, large)


if __name__ == "__main__":
    sys.exit(main())
