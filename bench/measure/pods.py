"""The time from a worker's loss until the replacement of its pod is ready. It works with any Kubernetes."""

import json
import time

from .lab import Lab
from .process import Failed

LIMIT = 600
KUBECTL = "export KUBECONFIG=/etc/kubernetes/admin.conf\n"
CREATE = KUBECTL + 'printf %s "$1" | kubectl apply -f -'
AWAIT = KUBECTL + """
until kubectl get pods -l app=bench --field-selector "$1" -o 'jsonpath={.items[*].status.containerStatuses[*].ready}' | grep -q true
do sleep 0.5; done
"""


def deployment(node: str) -> str:
    """One web server that prefers this node, with the cluster's default tolerations."""
    preference = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}
    container = {
        "name": "web",
        "image": "registry.k8s.io/pause:3.9",
        "command": ["httpd", "-f", "-h", "/tmp"],
        "readinessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 1},
    }
    affinity = {"nodeAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "preference": preference}]}}
    template = {"metadata": {"labels": {"app": "bench"}}, "spec": {"containers": [container], "affinity": affinity}}
    spec = {"selector": {"matchLabels": {"app": "bench"}}, "template": template}
    return json.dumps({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "bench"}, "spec": spec})


def pod_failover(lab: Lab, master: str, worker: str) -> float:
    """Powers the worker off, and on again afterwards."""

    def sh(script: str, argument: str) -> None:
        done = lab.run(master, "sh", "-ec", script, "-", argument, limit=LIMIT)
        if done.returncode != 0:
            raise Failed(f"{master}: {script}: {done.stdout}{done.stderr}")

    # A node that has just joined is still tainted, and the pod would start on another one.
    sh(KUBECTL + "while kubectl get node $1 -o 'jsonpath={.spec.taints}' | grep -q key; do sleep 1; done", worker)
    sh(CREATE, deployment(worker))
    sh(AWAIT, f"spec.nodeName={worker}")
    lost = time.monotonic()
    lab.kill(worker)
    sh(AWAIT, f"spec.nodeName!={worker}")
    took = time.monotonic() - lost
    lab.start(worker)
    return took
