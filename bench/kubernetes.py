#!/usr/bin/env python3
"""Deployment of three control plane nodes and two workers, API failover and pod failover, compared with kubeadm."""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import cycle, islice
from pathlib import Path
from statistics import median

from measure.ceilings import Ceilings
from measure.api import Writer
from measure.cluster import PLATFORM_VIP, cluster_file
from measure.lab import Lab
from measure.pods import pod_failover
from measure.process import PROGRAM, Failed, environment, measured
from measure.report import keep

ROOT = Path(__file__).resolve().parent.parent
VERSION = os.environ.get("KUBERNETES", "1.34.3")
MINOR = int(VERSION.split(".")[1])
API = "v1beta2" if MINOR < 22 else "v1beta3" if MINOR < 31 else "v1beta4"
# Debian 12's etcd is too old from 1.31 on.
RELEASE = "bookworm" if MINOR < 31 else "trixie"
MASTERS, WORKERS = ["node1", "node2", "node3"], ["node4", "node5"]
AIM, AIM_OF_LOSS, AIM_OF_PODS, POD_CEILING = 1.15, 2, 0.15, 60
# Seconds of writes after each loss.
OBSERVED = 8
MEASUREMENTS = DEPLOYMENT, API_FAILOVER, POD_FAILOVER, KUBEADM_POD_FAILOVER = [
    "deployment", "api-failover", "pod-failover", "kubeadm-pod-failover",
]
# What kubeadm finds there: etcd, containerd, the programs, and the rest of the foundation.
BEFORE = "foundation"
# Exit codes. On two cores the last look of a run may find a master slow.
DEGRADED, DOWN = 3, 4
APPLY = ["apply", "--yes", "--accept-new-host-keys"]
BIN = f"/srv/kubernetes/v{VERSION}/bin/linux/amd64"
# `destroy` leaves packages and images; the programs and the kubelet's settings for a lab host are kept by this.
KEEP = f"""
mkdir -p {BIN}; cd {BIN}; cp /usr/local/lib/quorate-kubernetes/current/kube* /etc/quorate/kubernetes/kubelet.yaml .
sed -i '/^nodeLeaseDurationSeconds:/d; /^serverTLSBootstrap:/d' kubelet.yaml
for name in kubeadm kubelet kubectl; do sha256sum $name > $name.sha256; done
echo 'nameserver 192.0.2.1' > /srv/resolv.conf
"""
# What kubeadm's packages would have done, on a node that Quorate has given containerd and the bridge.
AS_PACKAGED = f"""
rm -rf /etc/kubernetes /var/lib/kubelet/pki; cp {BIN}/kubeadm {BIN}/kubelet {BIN}/kubectl /usr/local/bin
cat > /etc/systemd/system/kubelet.service <<'END'
[Unit]
StartLimitIntervalSec=0
[Service]
Environment=AWS_EC2_METADATA_DISABLED=true
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=/usr/local/bin/kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf \\
  --kubeconfig=/etc/kubernetes/kubelet.conf --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
Restart=always
RestartSec=10
END
systemctl daemon-reload
"""
TOKEN, KEY = "abcdef.0123456789abcdef", "0" * 64
# It has no crictl for its preflight, which Quorate does not run either.
KUBEADM = "--skip-phases=preflight"
INIT = f"""
cp -r /etc/quorate/kube-etcd /root/etcd
# The only form of such a key that older releases hand on to further masters.
openssl ec -in /etc/quorate/kube-etcd/member.key -out /root/etcd/member.key
cat - {BIN}/kubelet.yaml <<END | sed 's|^resolvConf: .*|resolvConf: /srv/resolv.conf|; s|client-ca|ca|; /^serverTLSBootstrap:/d' > /root/kubeadm.yaml
apiVersion: kubeadm.k8s.io/{API}
kind: InitConfiguration
bootstrapTokens: [{{ token: {TOKEN} }}]
certificateKey: "{KEY}"
localAPIEndpoint: {{ advertiseAddress: $1 }}
---
apiVersion: kubeadm.k8s.io/{API}
kind: ClusterConfiguration
kubernetesVersion: v{VERSION}
imageRepository: registry.k8s.io
controlPlaneEndpoint: $1:6443
networking: {{ serviceSubnet: 10.96.0.0/16 }}
etcd:
  external:
    endpoints: ["https://127.0.0.1:2479"]
    caFile: /root/etcd/ca.crt
    certFile: /root/etcd/member.crt
    keyFile: /root/etcd/member.key
---
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clusterCIDR: 10.244.0.0/16
conntrack: {{ maxPerCore: 0, min: 0 }}
---
END
kubeadm init {KUBEADM} --config /root/kubeadm.yaml --upload-certs
"""
JOIN = f"kubeadm join $1:6443 {KUBEADM} --token {TOKEN} --discovery-token-unsafe-skip-ca-verification"
JOIN_MASTER = f"{JOIN} --control-plane --certificate-key {KEY} --apiserver-advertise-address $2"
SLICES = """PATH=$PATH:/usr/local/lib/quorate-kubernetes/current
until kubectl create clusterrole slices --verb=list,watch --resource=endpointslices.discovery.k8s.io; do sleep 3; done
until kubectl create clusterrolebinding slices --clusterrole=slices --serviceaccount=kube-system:coredns; do sleep 3; done
"""
# What `apply` waits for too.
READY = """
export KUBECONFIG=/etc/kubernetes/admin.conf
kubectl wait --for=condition=Ready nodes --all --timeout=200s
for master in "$@"; do until kubectl --server https://$master:6443 get --raw /readyz; do sleep 0.5; done; done
kubectl -n kube-system wait --for=condition=Available deployment/coredns --timeout=200s
"""


def sh(lab: Lab, host: str, script: str, *arguments: str) -> float:
    begun, done = time.monotonic(), lab.run(host, "sh", "-ec", script, "-", *arguments, limit=400)
    if done.returncode != 0:
        raise Failed(f"{host}: {script}: {done.stdout}{done.stderr}")
    return time.monotonic() - begun


def quorate(lab: Lab, folder: Path, *words: str, ends: tuple[int, ...] = (0, DEGRADED)) -> float:
    begun = time.monotonic()
    ended = measured([str(lab.program), *words], env=environment(folder), cwd=folder, log=folder / "last.log", limit=900)
    if ended.code not in ends:
        ended.expect_success()
    return time.monotonic() - begun


def write_file(lab: Lab, folder: Path, signer: str | None) -> None:
    document = json.loads(cluster_file(lab))
    spec = document["spec"]
    del spec["database"]
    for host in spec["hosts"]:
        host["roles"] = ["control" if host["name"] in MASTERS else "compute"]
    spec["endpoints"] = [{"name": "control", "vip": lab.address(PLATFORM_VIP)}]
    spec["platform"] = {"kind": "kubernetes", "version": VERSION}
    if signer:
        spec["hosts"][-1]["roles"].append("bootstrap")
        spec["endpoints"].append({"name": "bootstrap", "host": WORKERS[-1], "names": ["bootstrap.example.com"]})
        spec["bootstrap"] = {"signer": signer}
    else:
        spec["platform"]["programs"] = "/srv/kubernetes"
    (folder / "cluster.yaml").write_text(json.dumps(document, indent=2))


def allow_newer_coredns(lab: Lab) -> None:
    """That of these images reads a kind of object for which 1.20 gives it no right."""
    if MINOR < 21:
        lab.run(MASTERS[0], "systemd-run", "-E", "KUBECONFIG=/etc/kubernetes/admin.conf", "sh", "-c", SLICES)


def holder_is_lost(lab: Lab, folder: Path, times: int) -> list[float]:
    """For each loss, the longest time without a write through the virtual IP."""
    address = lab.address(PLATFORM_VIP)
    quorate(lab, folder, "kubeconfig")
    client, gaps = Writer((folder / "last.log").read_text(), address, folder), []
    for fault, undo in islice(cycle([(lab.kill, lab.start), (lab.cut, lab.heal), (lab.pause, lab.resume)]), times):
        holder = next(host for host in MASTERS if f" {address}/" in lab.run(host, "ip", "-4", "-o", "address").stdout)
        gaps.append(client.longest_gap(partial(fault, holder), OBSERVED))
        undo(holder)
        until_healthy(lab, folder)
    return gaps


def until_healthy(lab: Lab, folder: Path) -> None:
    for _ in range(90):
        time.sleep(2)
        if subprocess.run([lab.program, "status"], env=environment(folder), cwd=folder, capture_output=True, check=False).returncode == 0:
            return
    raise Failed("the cluster has not become healthy again")


def with_kubeadm(lab: Lab) -> dict[str, float]:
    """Its endpoint is the first master."""
    for host in lab.hosts:
        sh(lab, host, AS_PACKAGED)
    first = lab.hosts[MASTERS[0]]
    allow_newer_coredns(lab)
    took = {"init": sh(lab, MASTERS[0], INIT, first)}
    took |= {host: sh(lab, host, JOIN_MASTER, first, lab.hosts[host]) for host in MASTERS[1:]}
    with ThreadPoolExecutor(len(WORKERS)) as pool:
        took["workers"] = max(pool.map(lambda host: sh(lab, host, JOIN, first), WORKERS))
    return took | {"until ready": sh(lab, MASTERS[0], READY, *(lab.hosts[host] for host in MASTERS))}


def failovers(lab: Lab, folder: Path, selected: set[str], losses: int, ceilings: Ceilings) -> dict[str, float]:
    if API_FAILOVER in selected and losses:
        until_healthy(lab, folder)
        gaps = holder_is_lost(lab, folder, losses)
        print(f"no write for {' '.join(f'{gap:.1f}' for gap in gaps)} s; at worst {max(gaps):.1f} s (aim {AIM_OF_LOSS})", flush=True)
        ceilings.check("API failover", max(gaps), AIM_OF_LOSS, "s")
        keep(f"kubernetes-{VERSION}-failover", gaps)
    if POD_FAILOVER not in selected:
        return {}
    until_healthy(lab, folder)
    took = pod_failover(lab, MASTERS[0], WORKERS[0])
    print(f"{POD_FAILOVER} {took:.1f} s", flush=True)
    until_healthy(lab, folder)
    return {POD_FAILOVER: took}


def one_round(program: Path, folder: Path, signer: str, selected: set[str], losses: int, ceilings: Ceilings) -> dict[str, float]:
    with Lab(program, "bench-kubernetes", len(MASTERS + WORKERS), "--nested", "--release", RELEASE) as lab:
        shutil.rmtree(Path(environment(folder)["XDG_STATE_HOME"]) / "quorate/bench", ignore_errors=True)
        write_file(lab, folder, signer)
        allow_newer_coredns(lab)
        took = {"from a bundle": quorate(lab, folder, *APPLY, "--from", "bundle.tar")}
        for host in lab.hosts:
            sh(lab, host, KEEP)
        if DEPLOYMENT in selected:
            quorate(lab, folder, "destroy", "--delete-data", "--yes", "bench")
            write_file(lab, folder, None)
            allow_newer_coredns(lab)
            took["quorate"] = quorate(lab, folder, *APPLY)
            print(*(line for line in (folder / "last.log").read_text().splitlines() if "/run " in line and " ms" in line), sep="\n")
        took |= failovers(lab, folder, selected, losses, ceilings)
        if selected & {DEPLOYMENT, KUBEADM_POD_FAILOVER}:
            quorate(lab, folder, "destroy", "--delete-data", "--yes", "bench")
            write_file(lab, folder, None)
            left_out = [word for it in ("kubernetes", "kubelet", "kube-addons") for word in ("--except", it)]
            took[BEFORE] = quorate(lab, folder, *APPLY, *left_out, ends=(0, DEGRADED, DOWN))
            steps = with_kubeadm(lab)
            took |= steps | {"kubeadm": sum(steps.values())}
        print(", ".join(f"{what} {seconds:.1f} s" for what, seconds in took.items()), flush=True)
        if KUBEADM_POD_FAILOVER in selected:
            took[KUBEADM_POD_FAILOVER] = pod_failover(lab, MASTERS[0], WORKERS[0])
        return took


def report_deployment(rounds: list[dict[str, float]], ceilings: Ceilings) -> None:
    medians = {what: median(one[what] for one in rounds) for what in rounds[0] if what not in MEASUREMENTS}
    for what, seconds in medians.items():
        print(f"{what:<14}{seconds:6.1f} s")
    commands = median(one["kubeadm"] - one["until ready"] for one in rounds)
    print(f"{medians['quorate'] / medians['kubeadm']:.2f} x (aim {AIM}); {medians['quorate'] / commands:.2f} x its commands alone")
    ceilings.check("deployment relative to kubeadm", medians["quorate"] / medians["kubeadm"], AIM, "x")
    keep(f"kubernetes-{VERSION}", rounds)


def report_pods(took: dict[str, float], ceilings: Ceilings) -> None:
    for what in (POD_FAILOVER, KUBEADM_POD_FAILOVER):
        if what in took:
            print(f"{what:<22}{took[what]:6.1f} s")
            keep(f"kubernetes-{VERSION}-{what}", took[what])
    if POD_FAILOVER in took:
        ceilings.check("pod failover", took[POD_FAILOVER], POD_CEILING, "s")
        if KUBEADM_POD_FAILOVER in took:
            ratio = took[POD_FAILOVER] / took[KUBEADM_POD_FAILOVER]
            print(f"{ratio:.2f} x (aim {AIM_OF_PODS})")
            ceilings.check("pod failover relative to kubeadm", ratio, AIM_OF_PODS, "x")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--only", nargs="+", choices=MEASUREMENTS, default=MEASUREMENTS, help="the measurements to run")
    parser.add_argument("--rounds", type=int, default=3, help="of the deployment; failovers are measured in the last one")
    parser.add_argument("--losses", type=int, default=10, help="of the virtual IP's holder")
    parser.add_argument("--quorate", type=Path, default=PROGRAM, metavar="PATH")
    chosen = parser.parse_args()
    ceilings, selected = Ceilings(), set(chosen.only)
    program = chosen.quorate.absolute()
    cache = subprocess.run([ROOT / "scripts/kubernetes", VERSION], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()
    recipe = json.loads(Path(cache, f"recipe-{VERSION}.json").read_text()) | {"name": "bench", "packages": {"release": RELEASE}}
    with tempfile.TemporaryDirectory() as made:
        folder = Path(made)
        (folder / "bundle.yaml").write_text(json.dumps(recipe))
        create = [str(program), "bundle", "create"]
        measured(create, env=environment(folder), cwd=folder, log=folder / "last.log", limit=900).expect_success()
        signer = (folder / "last.log").read_text().split()[-1]
        earlier = [{DEPLOYMENT}] * (chosen.rounds - 1) if DEPLOYMENT in selected else []
        rounds = [one_round(program, folder, signer, these, chosen.losses, ceilings) for these in [*earlier, selected]]
    if DEPLOYMENT in selected:
        report_deployment(rounds, ceilings)
    report_pods(rounds[-1], ceilings)
    return ceilings.report()


if __name__ == "__main__":
    sys.exit(main())
