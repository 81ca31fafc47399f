#!/usr/bin/env python3
"""Bundles beside sha256sum, a push to the pair beside skopeo to each host in turn, and the first pull after a host's loss."""

import argparse
import gzip
import hashlib
import json
import os
import shutil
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

PAIR = ["node1", "node2"]
CLIENTS = ["node3", "node4", "node5", "node6", "node7"]
LAYERS = 100
LOSSES = 5
NAME = "bootstrap.example.com"
# The same registry with the same certificate, as it is run by hand.
BY_HAND = """
mkdir -p /srv/registry
echo '{ version: 0.1, log: { level: error, accesslog: { disabled: true } }, storage: { filesystem: { rootdirectory: /srv/registry } },
  http: { addr: ":5000", tls: { certificate: /etc/quorate/bootstrap/tls/server.crt, key: /etc/quorate/bootstrap/tls/server.key } } }' > /srv/registry.yml
systemd-run --quiet docker-registry serve /srv/registry.yml
"""
# A pull that was led to the lost host waits for long, and many at once would measure this machine. So a client knocks until the
# name answers again, and pulls then. It notes when that has ended.
PULL = f"""
import pathlib, socket, subprocess, time
def answers():
    try:
        with socket.create_connection(("{NAME}", 443), 0.1) as connection:
            return connection.getpeername()
    except OSError:
        return None
while not (first := answers()):
    time.sleep(0.02)
pathlib.Path("/run/knocking").touch()
# DNS may have switched before a lookup has given up on the lost resolver.
while answers() == first:
    time.sleep(0.02)
pull = "skopeo --command-timeout 10s copy -q docker://{NAME}/example.com/small:1 dir:/tmp/small".split()
while not answers() or subprocess.run(pull).returncode:
    time.sleep(0.02)
pathlib.Path("/run/pulled").write_text(str(time.time()))
"""


def sh(lab: Lab, host: str, script: str, *arguments: str) -> str:
    done = lab.run(host, "sh", "-ec", script, "-", *arguments, limit=60)
    if done.returncode != 0:
        raise Failed(f"{host}: {script}: {done.stderr}")
    return done.stdout


def blob(layout: Path, kind: str, content: bytes) -> dict[str, object]:
    digest = hashlib.sha256(content).hexdigest()
    (layout / "blobs/sha256").mkdir(parents=True, exist_ok=True)
    (layout / "blobs/sha256" / digest).write_bytes(content)
    return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": f"sha256:{digest}", "size": len(content)}


def layer(layout: Path, size: int) -> dict[str, object]:
    return blob(layout, "layer.v1.tar+gzip", gzip.compress(os.urandom(size), compresslevel=0))


def image(layout: Path, layers: list[dict[str, object]]) -> None:
    config = blob(layout, "config.v1+json", b'{"os":"linux","architecture":"amd64"}')
    manifest = blob(layout, "manifest.v1+json", json.dumps({"schemaVersion": 2, "config": config, "layers": layers}).encode())
    (layout / "index.json").write_text(json.dumps({"schemaVersion": 2, "manifests": [manifest]}))
    (layout / "oci-layout").write_text('{"imageLayoutVersion":"1.0.0"}')


class Bench:
    def __init__(self, program: Path, folder: Path):
        self.program, self.folder = str(program), folder

    def timed(self, *command: str) -> float:
        # What the command before has left to be written is not this one's.
        os.sync()
        begun = time.monotonic()
        measured(list(command), env=environment(self.folder), cwd=self.folder, log=self.folder / "last.log", limit=900).expect_success()
        return time.monotonic() - begun

    def create(self) -> float:
        (self.folder / "bundle.tar").unlink(missing_ok=True)
        return self.timed(self.program, "bundle", "create")

    def deploy(self, lab: Lab, by_dns: bool) -> None:
        self.create()
        document = json.loads(cluster_file(lab))
        spec = document["spec"]
        del spec["database"]
        for host in spec["hosts"]:
            host["roles"] = ["bootstrap"] if host["name"] in PAIR else ["control"] if host["name"] == CLIENTS[0] else ["compute"]
        front = {"dns": {"name": NAME}} if by_dns else {"vip": lab.address(102), "names": [NAME]}
        spec["endpoints"] = [{"name": "bootstrap", **front}]
        spec["bootstrap"] = {"signer": (self.folder / "last.log").read_text().split()[-1], **({"dns": {}} if by_dns else {})}
        (self.folder / "cluster.yaml").write_text(json.dumps(document, indent=2))
        resolvers = "".join(f"nameserver {lab.hosts[host]}\n" for host in PAIR) + "options timeout:1"
        for host in lab.hosts if by_dns else []:
            sh(lab, host, 'echo "$1" > /etc/resolv.conf', resolvers)
        shutil.rmtree(Path(environment(self.folder)["XDG_STATE_HOME"]) / "quorate/bench", ignore_errors=True)
        self.timed(self.program, "apply", "--yes", "--accept-new-host-keys", "--from", "bundle.tar")

    def bring_back(self, lab: Lab) -> None:
        lab.start(PAIR[0])
        again = 'for try in $(seq 30); do "$0" bootstrap failback && exit; sleep 1; done; exit 1'
        self.timed("sh", "-c", again, self.program)
        # Until every cache has let go of the standby.
        time.sleep(5)

    def losses(self, lab: Lab) -> list[float]:
        seconds = [first_pulls(lab)]
        while len(seconds) < LOSSES:
            self.bring_back(lab)
            seconds.append(first_pulls(lab))
        return seconds

    def carry(self, lab: Lab) -> tuple[float, float]:
        """Seconds of Quorate, and of skopeo."""
        # skopeo first: after a push the hosts read it all back from their disks.
        copy = ["skopeo", "copy", "-q", "--dest-tls-verify=false", "oci:large"]
        theirs = sum(self.timed(*copy, f"docker://{lab.hosts[host]}:5000/large:1") for host in PAIR)
        return self.timed(self.program, "bootstrap", "push", "bundle.tar"), theirs

    def one_round(self, lab: Lab, mib: int) -> dict[str, tuple[float, float]]:
        large, size = self.folder / "large", (mib << 20) // LAYERS
        shutil.rmtree(large, ignore_errors=True)
        layers = [layer(large, size) for _ in range(LAYERS)]
        image(large, layers)
        hashed = self.timed("sha256sum", *map(str, (large / "blobs/sha256").iterdir()))
        found = {"create": (self.create(), hashed), "verify": (self.timed(self.program, "bundle", "verify"), hashed)}
        found["push"] = self.carry(lab)
        image(large, [*layers[1:], layer(large, size)])
        self.create()
        found["again"] = self.carry(lab)
        found["1 % changed"] = (found["again"][0], found["push"][1])
        return found


def first_pulls(lab: Lab) -> float:
    """Seconds from the loss of the host that has the name until each client has pulled."""
    wait = 'until [ -e "$1" ]; do sleep 0.5; done; sleep 0.1; cat "$1"'
    # All hosts share this machine's disk, and what a push has left to be written is not this loss's.
    os.sync()
    for host in CLIENTS:
        sh(lab, host, 'rm -f /run/knocking /run/pulled; systemd-run --quiet python3 -c "$1"', PULL)
        sh(lab, host, wait, "/run/knocking")
    begun = time.time()
    lab.kill(PAIR[0])
    return max(float(sh(lab, host, wait, "/run/pulled")) for host in CLIENTS) - begun


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--mib", type=int, default=2048)
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    chosen = parser.parse_args()
    ceilings = Ceilings()
    program, rounds, lost = chosen.quorate.absolute(), [], {}
    for front in ("virtual IP", "DNS"):
        with tempfile.TemporaryDirectory() as made, Lab(program, "bench-bootstrap", len(PAIR + CLIENTS)) as lab:
            bench, recipe = Bench(program, Path(made)), "name: bench\narchives:\n- { from: small, as: example.com/small:1 }\n"
            image(bench.folder / "small", [layer(bench.folder / "small", 1 << 20)])
            (bench.folder / "bundle.yaml").write_text(recipe)
            bench.deploy(lab, front == "DNS")
            if not rounds:
                (bench.folder / "bundle.yaml").write_text(recipe + "- { from: large, as: example.com/large:1 }\n")
                for host in PAIR:
                    sh(lab, host, BY_HAND)
                rounds = [bench.one_round(lab, chosen.mib) for _ in range(chosen.rounds)]
            lost[front] = bench.losses(lab)
            print(f"by {front}:", ", ".join(f"{seconds:.2f} s" for seconds in lost[front]), flush=True)
    for what, aim in {"create": 1.25, "verify": 1.25, "push": 0.6, "1 % changed": 0.05, "again": None}.items():
        ours, theirs = (median(one[what][side] for one in rounds) for side in (0, 1))
        print(f"{what:<12}{ours:6.2f} s  beside {theirs:6.2f} s  {ours / theirs:.2f} x ({f'aim {aim}' if aim else 'skopeo sends only the change too'})")
        if aim:
            ceilings.check(what, ours / theirs, aim, "x")
    for (front, seconds), aim in zip(lost.items(), (1.5, 7)):
        print(f"five hosts have pulled after the loss, by {front}: {median(seconds):.2f} s, at worst {max(seconds):.2f} s (aim {aim})")
        ceilings.check(f"failover by {front}", median(seconds), aim, "s")
    keep("bootstrap", {"rounds": rounds, "lost": lost})
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
