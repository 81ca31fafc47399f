#!/usr/bin/env python3
"""How long a fourth and a fifth host take to join a running Galera cluster, beside what the slowest engine needs by itself:
both database servers start over with an empty directory and copy everything from the others."""

import argparse
import json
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

NEW = ["node4", "node5"]
LIMIT = 900
AIM = 1.5
ADDED, ALONE = "added by Quorate", "joined by Galera alone"
FILL = "CREATE TABLE IF NOT EXISTS data (id SERIAL, t LONGBLOB); INSERT INTO data (t) " \
       "SELECT CONCAT(RANDOM_BYTES(1024), REPEAT(MD5(RAND()), 1600)) FROM seq_1_to_1000"
"""50 MiB."""
REJOIN = "systemctl stop mariadb && rm -rf /var/lib/mysql/* && systemctl start mariadb && " \
       "until mariadb -NBe \"SHOW STATUS LIKE 'wsrep_local_state_comment'\" 2>/dev/null | grep -q Synced; do sleep 0.1; done"


def on(lab: Lab, host: str, script: str) -> None:
    done = lab.run(host, "sh", "-c", script, limit=LIMIT)
    if done.returncode != 0:
        raise Failed(f"{host}: {script}: {done.stderr[-1000:]}")


def joined(lab: Lab) -> float:
    """Seconds until both new members have everything again, without anybody's help."""
    started = time.monotonic()
    with ThreadPoolExecutor(len(NEW)) as pool:
        list(pool.map(lambda host: on(lab, host, REJOIN), NEW))
    return time.monotonic() - started


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--mib", type=int, default=500, help="how much data the database has (default: 500)")
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    chosen = parser.parse_args()
    program = chosen.quorate.absolute()
    seconds: dict[str, list[float]] = {ADDED: [], ALONE: []}
    for round_ in range(1, chosen.rounds + 1):
        with tempfile.TemporaryDirectory() as made, Lab(program, "bench-grow", 3 + len(NEW)) as lab:
            folder = Path(made)
            file = folder / "cluster.yaml"
            given = {"env": environment(folder), "cwd": folder, "log": folder / "log", "limit": LIMIT}
            new = {host: lab.hosts.pop(host) for host in NEW}
            file.write_text(cluster_file(lab))
            apply = [str(program), "apply", str(file), "--yes", "--accept-new-host-keys"]
            measured(apply, **given).expect_success()
            for _ in range(chosen.mib // 50):
                on(lab, "node1", f"mariadb platform -e '{FILL}'")
            document = json.loads(file.read_text())
            roles = ["control", "gateway", "database"]
            document["spec"]["hosts"] += [{"name": n, "address": a, "roles": roles} for n, a in new.items()]
            file.write_text(json.dumps(document))
            seconds[ADDED].append(measured(apply, **given).expect_success().seconds)
            seconds[ALONE].append(joined(lab))
        print(f"{round_:>3}  " + "  ".join(f"{what} {times[-1]:.1f} s" for what, times in seconds.items()), flush=True)
    middle = {what: median(times) for what, times in seconds.items()}
    print("\nmedians: " + "; ".join(f"{what} {value:.1f} s" for what, value in middle.items()))
    print(f"ratio: {middle[ADDED] / middle[ALONE]:.2f} (aim {AIM})")
    keep("grow", seconds)
    ceilings = Ceilings()
    ceilings.check("growth relative to Galera alone", middle[ADDED] / middle[ALONE], AIM, "x")
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
