#!/usr/bin/env python3
"""Times `quorate history` over 100,000 events against `quorate status`, and measures the memory that recording takes."""

import argparse
import ctypes
import json
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path
from statistics import median

from measure.ceilings import Ceilings
from measure.cluster import cluster_file
from measure.lab import Lab
from measure.process import PROGRAM, Failed, environment, measured
from measure.report import keep

DIRECTORY = "/var/lib/quorate/history"
EVENTS = 100_000
DAYS = 300
COMMANDS = {
    "status": ["status"],
    "latest 100 events": ["history"],
    "search of all events": ["history", "--since", "1y", "--component", "database"],
    "availability": ["history", "--since", "1y", "--availability"],
    "print all events": ["history", "--since", "1y"],
}


def write_history(folder: Path, hosts: list[str]) -> None:
    """Members that fail and recover, in the format of docs/design/history.md."""
    checksum = ctypes.CDLL("libxxhash.so.0").XXH64
    checksum.argtypes, checksum.restype = [ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64], ctypes.c_uint64
    step_ms = DAYS * 86_400_000 // (EVENTS // 2)
    first_ms = int(time.time() - (DAYS + 1) * 86_400) * 1000
    days: dict[str, list[str]] = defaultdict(list)
    for number in range(EVENTS // 2):
        component = "galera" if number % 1000 == 0 else "gateway"
        reason = {"code": "port-silent", "args": {"address": "127.0.0.1:80", "error": "Connection refused (os error 111)"}}
        down_ms = 3000 + number % 9000
        for offset_ms, event in [
            (0, {"memberFailed": {"component": component, "reason": reason}}),
            (down_ms, {"memberRecovered": {"component": component, "downMs": down_ms}}),
        ]:
            at_ms = first_ms + number * step_ms + offset_ms
            record = {"atMs": at_ms, "host": hosts[number % len(hosts)], "event": event}
            fields = json.dumps(record, separators=(",", ":"))[1:]
            line = f'{{"id":"{checksum(fields.encode(), len(fields), 0):016x}",{fields}\n'
            days[time.strftime("%Y-%m-%d", time.gmtime(at_ms // 1000))].append(line)
    for day, lines in days.items():
        (folder / f"{day}.jsonl").write_text("".join(lines))


def shell(lab: Lab, host: str, script: str) -> str:
    done = lab.run(host, "sh", "-c", script, limit=120)
    if done.returncode != 0:
        raise Failed(f"{host}: {script}: {done.stderr[-1000:]}")
    return str(done.stdout)


def install_history(program: Path, lab: Lab, file: Path) -> None:
    """One host gets the files, and the others copy them from it."""
    folder = file.parent
    source = folder / "history"
    source.mkdir()
    write_history(source, list(lab.hosts))
    first = next(iter(lab.hosts))
    upload = f"tar -C {source} -c . | {program} exec -f {file} {first} tar -C {DIRECTORY} -x --no-overwrite-dir"
    measured(["sh", "-c", upload], env=environment(folder), cwd=folder, log=folder / "log", limit=60).expect_success()
    shell(lab, first, f"chown -R quorate: {DIRECTORY}")
    for host in lab.hosts:
        shell(lab, host, f"until [ $(cat {DIRECTORY}/*.jsonl | wc -l) -ge {EVENTS} ]; do sleep 2; done")


def agent_mb(lab: Lab) -> float:
    """The largest resident memory of an agent, after it has had time to settle."""
    time.sleep(20)
    script = "grep VmRSS /proc/$(systemctl show -p MainPID --value quorate-agent)/status"
    return max(int(shell(lab, host, script).split()[1]) for host in lab.hosts) * 1024 / 1e6


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    parser.add_argument("--baseline", type=Path, metavar="PATH", help="a release without history, for the memory")
    chosen = parser.parse_args()
    program = chosen.quorate.absolute()
    seconds: dict[str, list[float]] = defaultdict(list)
    memory: dict[str, float] = {}
    with tempfile.TemporaryDirectory() as made, Lab(program, "bench-history", 3) as lab:
        folder = Path(made)
        file = folder / "cluster.yaml"
        file.write_text(cluster_file(lab))

        def run(binary: Path, words: list[str]) -> float:
            command = [str(binary), *words, str(file), "--accept-new-host-keys"]
            ended = measured(command, env=environment(folder), cwd=folder, log=folder / "log", limit=600)
            return ended.expect_success().seconds

        if chosen.baseline:
            run(chosen.baseline.absolute(), ["apply", "--yes"])
            memory["without history"] = agent_mb(lab)
        run(program, ["apply", "--yes"])
        memory["with an empty history"] = agent_mb(lab)

        install_history(program, lab, file)
        memory["with 100,000 events"] = agent_mb(lab)
        for _ in range(chosen.rounds):
            for name, words in COMMANDS.items():
                seconds[name].append(run(program, words))
    middle = {name: median(times) for name, times in seconds.items()}
    for name, value in middle.items():
        print(f"{name:24} {value:6.2f} s  {value / middle['status']:5.2f} x status")
    for name, value in memory.items():
        print(f"agent {name:24} {value:5.1f} MB")
    keep("history", {"seconds": seconds, "agentMb": memory})
    ceilings = Ceilings()
    for name in ["latest 100 events", "search of all events", "availability"]:
        ceilings.check(f"{name} relative to status", middle[name] / middle["status"], 2, "x")
    if chosen.baseline:
        ceilings.check("memory for recording", memory["with 100,000 events"] - memory["without history"], 5, "MB")
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
