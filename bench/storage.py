#!/usr/bin/env python3
"""Throughput, small files and the pause after a host's loss through Quorate's mount, beside a volume that glusterd serves from
the same hosts with its defaults, and one with TLS as GlusterFS's guide sets it up."""

import argparse
import json
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

from measure.ceilings import Ceilings
from measure.cluster import cluster_file
from measure.lab import Lab
from measure.process import PROGRAM, Failed, environment, measured
from measure.report import keep

BRICKS = ["node1", "node2", "node3"]
OURS, PLAIN, WITH_TLS = "/shared", "/by-hand", "/by-hand-tls"
CERTIFICATE = """cd /usr/lib/ssl
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$(hostname) -keyout glusterfs.key -out glusterfs.pem
cat glusterfs.pem"""
# Many short rounds: the machine's speed drifts within seconds.
MIB = 64
FILES = 200
WRITER = """
import os, sys, time
file, longest = os.open(sys.argv[1] + "/pause", os.O_WRONLY | os.O_CREAT), 0.0
while longest < 2:
    begun = time.monotonic()
    os.write(file, b"x")
    os.fsync(file)
    longest = time.monotonic() - begun
    time.sleep(0.05)
open("/run/pause-" + sys.argv[1][1:], "w").write(str(longest))
"""


def sh(lab: Lab, host: str, script: str, *arguments: str) -> str:
    done = lab.run(host, "sh", "-ec", script, "-", *arguments, limit=300)
    if done.returncode != 0:
        raise Failed(f"{host}: {script}: {done.stderr}")
    return done.stdout


def deploy(program: Path, lab: Lab, folder: Path, tls: bool) -> None:
    document = json.loads(cluster_file(lab))
    spec = document["spec"]
    del spec["database"], spec["endpoints"]
    for host, role in zip(spec["hosts"], ["storage", "storage", "control", "compute"]):
        host["roles"] = [role]
    spec["storage"] = {"glusterfs": {"systemDisk": True, "tls": tls}, "mounts": [{"path": OURS}]}
    file = folder / "cluster.yaml"
    file.write_text(json.dumps(document, indent=2))
    command = [str(program), "apply", str(file), "--yes", "--accept-new-host-keys"]
    measured(command, env=environment(folder), cwd=folder, log=folder / "apply.log", limit=300).expect_success()

    trusted = "".join(sh(lab, host, CERTIFICATE) for host in lab.hosts)
    for host in lab.hosts:
        sh(lab, host, 'printf %s "$1" > /usr/lib/ssl/glusterfs.ca', trusted)
    for host in BRICKS:
        sh(lab, host, "systemctl start glusterd")
    sh(lab, "node1", "; ".join(f"gluster peer probe {lab.hosts[host]}" for host in BRICKS[1:]) + "; sleep 2")
    by_hand(lab, PLAIN, [])
    if tls:
        by_hand(lab, WITH_TLS, ["client.ssl on", "server.ssl on", f"auth.ssl-allow {','.join(lab.hosts)}"])


def by_hand(lab: Lab, mount: str, options: list[str]) -> None:
    name, addresses = mount[1:], [lab.hosts[host] for host in BRICKS]
    bricks = " ".join(f"{address}:/srv/{name}" for address in addresses)
    commands = [f"create {name} replica 3 arbiter 1 {bricks} force", *(f"set {name} {it}" for it in options), f"start {name}"]
    sh(lab, "node1", "; ".join(f"gluster volume {command}" for command in commands))
    for host in ["node3", "node4"]:
        sh(lab, host, f"mkdir {mount}; mount -t glusterfs -o backup-volfile-servers={addresses[2]} {addresses[1]}:/{name} {mount}")


def one_round(lab: Lab, mount: str) -> dict[str, float]:
    """Each per second. Another host reads than has written."""
    def rate(amount: int, host: str, script: str) -> float:
        begun, ended = map(float, sh(lab, host, f"cd {mount}; date +%s.%N; {script}; date +%s.%N").split())
        return amount / (ended - begun)

    rates = {
        "MiB written": rate(MIB, "node4", f"dd if=/dev/zero of=large bs=1M count={MIB} conv=fsync"),
        "MiB read": rate(MIB, "node3", "dd if=large of=/dev/null bs=1M"),
        "files made": rate(FILES, "node4", f"mkdir small; for n in $(seq {FILES}); do printf %4096s > small/$n; done"),
        "files read": rate(FILES, "node3", "cat small/* > /dev/null"),
    }
    sh(lab, "node4", f"rm -r {mount}/large {mount}/small")
    return rates


def compared(rounds: list[dict[str, dict[str, float]]], what: str, mounts: list[str]) -> str:
    """Medians. A ratio is of one round's rates, for the machine's speed drifts by more than the aim allows."""
    def beside(mount: str) -> str:
        ratio = median(one[OURS][what] / one[mount][what] for one in rounds)
        return f"{mount[1:]} {median(one[mount][what] for one in rounds):.0f}/s  {ratio:.2f} x"

    like, *others = map(beside, mounts[1:])
    return "  ".join([f"{median(one[OURS][what] for one in rounds):5.0f}/s", like, "(aim 0.95)", *others])


def pauses(lab: Lab) -> dict[str, float]:
    """Seconds for which one flushed write waits when a host with a copy is switched off."""
    for mount in (OURS, PLAIN):
        sh(lab, "node4", 'systemd-run --quiet python3 -c "$1" "$2"', WRITER, mount)
    time.sleep(3)
    lab.kill("node1")
    wait = 'until [ -s "$1" ]; do sleep 1; done; cat "$1"'
    return {mount: float(sh(lab, "node4", wait, f"/run/pause-{mount[1:]}")) for mount in (OURS, PLAIN)}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=18)
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    chosen = parser.parse_args()
    ceilings = Ceilings()
    program, results = chosen.quorate.absolute(), {}
    for tls in (False, True):
        with tempfile.TemporaryDirectory() as made, Lab(program, "bench-storage", 4) as lab:
            deploy(program, lab, Path(made), tls)
            mounts = [OURS, WITH_TLS, PLAIN] if tls else [OURS, PLAIN]
            # Each begins in turn: the one before has left files to be removed.
            turns = [mounts[n % len(mounts):] + mounts[:n % len(mounts)] for n in range(chosen.rounds)]
            rounds = [{mount: one_round(lab, mount) for mount in turn} for turn in turns]
            results["tls" if tls else "plain"] = rounds
            for what in rounds[0][OURS]:
                print(f"tls: {tls!s:<6}{what:<12}{compared(rounds, what, mounts)}", flush=True)
            if tls:
                waited = pauses(lab)
                ours, theirs = waited.values()
                print(f"pause after a host's loss {ours:.1f} s  by hand {theirs:.1f} s  {ours / theirs:.2f} x (aim 0.25)")
                ceilings.check("pause after a host's loss", ours, 0.25 * theirs, "s")
    keep("storage", {**results, "pause": waited})
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
