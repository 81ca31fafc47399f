#!/usr/bin/env python3
"""Requests a second and their 99th percentile through Quorate's gateway, beside nginx as the Rancher guide configures it,
on a host like it and in front of the same servers. With --lvs, through an emulated director in front of two gateways."""

import argparse
import json
import re
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from statistics import median
from urllib.request import ProxyHandler, build_opener

from measure.ceilings import Ceilings
from measure.cluster import PLATFORM_VIP, cluster_file
from measure.lab import Lab
from measure.process import PROGRAM, Failed, environment, measured
from measure.report import keep

SERVERS = ["node3", "node4"]
DIRECTOR = "node6"
GUIDE = """
upstream servers { SERVERS keepalive 200; }
map $http_upgrade $connection_upgrade { default Upgrade; '' close; }
server {
    listen 81;
    location / {
        proxy_set_header Host $host;
        proxy_set_header X-Forwarded-Proto $scheme;
        proxy_set_header X-Forwarded-Port $server_port;
        proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
        proxy_pass http://servers;
        proxy_http_version 1.1;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection $connection_upgrade;
        proxy_read_timeout 900s;
    }
}
"""
# The guide's `close` undoes its own `keepalive`.
TUNED = "server { listen 82; access_log off; " + GUIDE.split("listen 81;")[1].replace("$connection_upgrade", '""')


def deploy(program: Path, lab: Lab, folder: Path, lvs: bool) -> None:
    document = json.loads(cluster_file(lab))
    spec = document["spec"]
    del spec["database"], spec["endpoints"][1]
    for host, role in zip(spec["hosts"], ["gateway", "control", "compute", "compute", "gateway", "balancer"]):
        host["roles"] = [role]
    if lvs:
        spec["endpoints"][0]["through"] = "lvs"
        # Emulated, it needs longer to start than a probe may take.
        lab.run(DIRECTOR, "rm", "/usr/sbin/nft")
    page = f'server {{ listen 8080; access_log off; return 200 "{"x" * 1000}"; }}'
    run = {"unit": "nginx", "files": {"/etc/nginx/conf.d/page.conf": page}}
    spec["services"] = [{"name": "page", "hosts": SERVERS, "publish": [{"port": 8080}], "run": run}]
    file = folder / "cluster.yaml"
    file.write_text(json.dumps(document, indent=2))
    command = [str(program), "apply", str(file), "--yes", "--accept-new-host-keys"]
    measured(command, env=environment(folder), cwd=folder, log=folder / "apply.log", limit=300).expect_success()
    text = GUIDE.replace("SERVERS", " ".join(f"server {lab.hosts[host]}:8080;" for host in SERVERS)) + TUNED
    done = lab.run("node2", "sh", "-c", 'printf %s "$1" > /etc/nginx/conf.d/guide.conf && systemctl start nginx', "-", text)
    if done.returncode != 0:
        raise Failed(f"nginx did not start: {done.stderr}")


def load(address: str, seconds: int) -> tuple[float, float]:
    """Requests a second, and the 99th percentile in milliseconds."""
    command = ["wrk", "--threads", "1", "--connections", "32", "--duration", str(seconds), "--latency", f"http://{address}/"]
    said = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    rate, p99 = re.search(r"Requests/sec:\s+(\S+)", said), re.search(r"99%\s+([\d.]+)(\w+)", said)
    if not rate or not p99 or "Non-2xx" in said or "Socket errors" in said:
        raise Failed(f"requests failed at {address}: {said}")
    return float(rate[1]), float(p99[1]) * {"us": 0.001, "ms": 1, "s": 1000}[p99[2]]


def after_a_kill(lab: Lab, whole_host: bool) -> float:
    """Seconds from the loss of a server until the last request that failed was sent. POSTs, which no gateway repeats."""
    failed: list[float] = []

    def post() -> None:
        sent = time.monotonic()
        try:
            build_opener(ProxyHandler({})).open(f"http://{lab.address(PLATFORM_VIP)}/", data=b"x", timeout=3).close()
        except OSError:
            failed.append(sent)

    def kill() -> float:
        if whole_host:
            lab.kill(SERVERS[0])
        else:
            lab.run(SERVERS[0], "systemctl", "kill", "--signal=KILL", "nginx")
        return time.monotonic()

    with ThreadPoolExecutor(400) as clients:
        for n in range(1200):
            if n == 200:
                killed = clients.submit(kill)
            clients.submit(post)
            time.sleep(0.005)
    return max(0.0, max(failed, default=0.0) - killed.result())


def without_a_gateway(lab: Lab, whole_host: bool) -> float:
    """The longest time without an answer when the gateway with the virtual IP is lost."""
    answered: list[float] = []
    opener, url = build_opener(ProxyHandler({})), f"http://{lab.address(PLATFORM_VIP)}/"
    holder = opener.open(url + ".quorate/healthz").read().decode().split()[1]

    def post() -> None:
        with suppress(OSError), opener.open(url, data=b"x", timeout=3):
            answered.append(time.monotonic())

    with ThreadPoolExecutor(400) as clients:
        for n in range(1000):
            if n == 200 and whole_host:
                clients.submit(lab.kill, holder)
            elif n == 200:
                clients.submit(lab.run, holder, "systemctl", "kill", "--signal=KILL", "quorate-gateway")
            clients.submit(post)
            time.sleep(0.005)
        ended = time.monotonic()
    times = sorted([*(at for at in answered if at < ended), ended])
    return max(later - earlier for earlier, later in zip(times, times[1:]))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=4)
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    parser.add_argument("--lvs", action="store_true")
    chosen = parser.parse_args()
    ceilings = Ceilings()
    program = chosen.quorate.absolute()
    hosts = Lab(program, "bench-gateway", 6, "--vm", DIRECTOR) if chosen.lvs else Lab(program, "bench-gateway", 5)
    with tempfile.TemporaryDirectory() as made, hosts as lab:
        deploy(program, lab, Path(made), chosen.lvs)
        nginx = lab.hosts["node2"]
        places = {"Quorate": lab.address(PLATFORM_VIP), "the guide's nginx": f"{nginx}:81", "nginx tuned": f"{nginx}:82"}
        if chosen.lvs:
            places = {"Quorate": places["Quorate"], "without LVS": lab.hosts["node1"]}
        rounds = [{name: load(address, chosen.seconds) for name, address in places.items()} for _ in range(chosen.rounds)]
        if not chosen.lvs:
            for what, outage, ceiling in (("server", after_a_kill, 1.0), ("gateway", without_a_gateway, 0.8)):
                worst, with_host = max(outage(lab, False) for _ in range(chosen.rounds)), outage(lab, True)
                print(f"requests failed for {worst:.2f} s after a killed {what}, {with_host:.2f} s after its host (aim {ceiling})")
                ceilings.check(f"{what} failover", max(worst, with_host), ceiling, "s")
    middle = {name: [median(one[name][n] for one in rounds) for n in (0, 1)] for name in places}
    for name, (rate, p99) in middle.items():
        aim = " (aim 0.98)" if name == "the guide's nginx" else ""
        print(f"{name:<18} {rate:8.0f} requests/s  p99 {p99:5.1f} ms  Quorate: {middle['Quorate'][0] / rate:.2f} x{aim}")
    keep("gateway-lvs" if chosen.lvs else "gateway", rounds)
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
