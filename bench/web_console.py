#!/usr/bin/env python3
"""Measures the web console: what-if on 100 hosts, drawing 1,000 hosts, and the memory of the in-cluster server."""

import argparse
import json
import os
import ssl
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from statistics import median
from typing import Any
from urllib.request import HTTPSHandler, ProxyHandler, Request, build_opener

from history import install_history, shell
from measure.ceilings import Ceilings
from measure.cluster import cluster_file
from measure.lab import Lab
from measure.process import PROGRAM, environment, measured
from measure.report import keep
from survive import cluster

ROOT = Path(__file__).resolve().parent.parent
PORT = 9350
VIEWERS = 10
VIEWS = ["status", "topology", "history", "history?sinceMs=0&limit=2000", "alerts", "backups", "certificates", "probes"]


class Client:
    def __init__(self, origin: str, secret: str, ca: str | None = None) -> None:
        self.origin = origin
        self.opener = build_opener(ProxyHandler({}), HTTPSHandler(context=ssl.create_default_context(cadata=ca)))
        self.headers = {"Content-Type": "application/json"}
        self.headers["Authorization"] = f"Bearer {self.call('session', {'secret': secret})['token']}"

    def open(self, route: str, body: object = None) -> Any:
        data = None if body is None else json.dumps(body).encode()
        return self.opener.open(Request(f"{self.origin}/api/{route}", data, self.headers), timeout=120)

    def call(self, route: str, body: object = None) -> Any:
        with self.open(route, body) as response:
            return json.load(response)


def what_if_ms(program: Path, folder: Path) -> float:
    """The median over requests that each switch off another host."""
    (folder / "cluster.yaml").write_text(cluster(100))
    command = [str(program), "console"]
    with subprocess.Popen(command, cwd=folder, env=environment(folder), stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as console:
        try:
            assert console.stdout
            origin, secret = console.stdout.readline().strip().split("/#token=")
            client, times = Client(origin, secret), []
            for host in range(100):
                start = time.perf_counter()
                client.call("what-if", {"without": [f"n{host}"]})
                times.append((time.perf_counter() - start) * 1000)
            return median(times)
        finally:
            console.terminate()


def drawing_ms(program: Path, folder: Path) -> dict[str, float]:
    file, result = folder / "large.yaml", folder / "drawing.json"
    file.write_text(cluster(1000))
    variables = {"QUORATE_PROGRAM": str(program), "CONSOLE_CLUSTER_FILE": str(file), "CONSOLE_RESULT": str(result)}
    subprocess.run([ROOT / "scripts/web", "test", "benchmark.spec"], env=os.environ | variables, check=True)
    return {page: median(times) for page, times in json.loads(result.read_text()).items()}


def server_mb(program: Path, folder: Path) -> dict[str, float]:
    """The peak resident memory of the server on one host, at each stage."""
    with Lab(program, "bench-console", 3) as lab:
        file, document = folder / "lab.yaml", json.loads(cluster_file(lab))
        document["spec"]["console"] = {}
        file.write_text(json.dumps(document))
        host, address = next(iter(lab.hosts.items()))

        def run(*words: str) -> str:
            command = [str(program), *words, str(file), "--accept-new-host-keys"]
            ended = measured(command, env=environment(folder), cwd=folder, log=folder / "log", limit=600)
            return str(ended.expect_success().out).strip()

        def peak() -> float:
            script = "grep VmHWM /proc/$(systemctl show -p MainPID --value quorate-console)/status"
            return int(shell(lab, host, script).split()[1]) * 1024 / 1e6

        def view(_: int) -> None:
            with client.open("status/events") as events:
                for route in VIEWS:
                    client.call(route)
                    events.readline()
                client.call("what-if", {"without": [host]})

        def peak_with_viewers() -> float:
            with ThreadPoolExecutor(VIEWERS) as pool:
                list(pool.map(view, range(3 * VIEWERS)))
            return peak()

        run("apply", "--yes")
        ca = shell(lab, host, "cat /etc/quorate/pki/ca.crt")
        client = Client(f"https://{address}:{PORT}", run("secret", "show", "console/password"), ca)
        memory = {"idle": peak(), f"{VIEWERS} viewers": peak_with_viewers()}
        install_history(program, lab, file)
        memory[f"{VIEWERS} viewers, 100,000 events"] = peak_with_viewers()
        return memory


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    program = parser.parse_args().quorate.absolute()
    with tempfile.TemporaryDirectory() as made:
        folder = Path(made)
        rows = [("what-if on 100 hosts", what_if_ms(program, folder), 100, "ms")]
        rows += [(f"1,000 hosts: {page}", ms, 1000, "ms") for page, ms in drawing_ms(program, folder).items()]
        rows += [(f"in-cluster server: {stage}", mb, 40, "MB") for stage, mb in server_mb(program, folder).items()]
    ceilings = Ceilings()
    for what, value, ceiling, unit in rows:
        print(f"{what:48} {value:7.1f} {unit}")
        ceilings.check(what, value, ceiling, unit)
    keep("web-console", {what: value for what, value, _, _ in rows})
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
