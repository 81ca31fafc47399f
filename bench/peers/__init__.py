"""The systems that `patroni.py` compares, behind one interface."""

from typing import Protocol

from measure.lab import Lab
from measure.process import Failed
from replication import Writer

CREATE_TABLE = "CREATE TABLE bench (v BIGINT PRIMARY KEY)"


class Cluster(Protocol):
    """A deployed database on the three hosts of a lab."""

    lab: Lab
    writer: Writer
    versions: str

    def wait_until_healthy(self) -> str:
        """Waits for a primary, a synchronous replica, a second replica and all etcd members. Returns the primary."""

    def prepare_fault(self, primary: str, phase: float) -> None:
        """Waits until etcd's leader is on another host, and then for this fraction of the lease renewal cycle."""

    def kill_server(self, host: str) -> None:
        """Sends SIGKILL to the database's main process."""

    def query(self, host: str, statement: str) -> str:
        """Runs a statement on the host's own server."""


def run_checked(lab: Lab, host: str, *command: str, limit: float = 60) -> str:
    done = lab.run(host, *command, limit=limit)
    if done.returncode != 0:
        raise Failed(f"{host}: {' '.join(command)}: {done.stdout[-1000:]}{done.stderr[-1000:]}")
    return str(done.stdout)


def package_versions(lab: Lab, *packages: str) -> str:
    return run_checked(lab, "node1", "dpkg-query", "-Wf", "${Package} ${Version}, ", *packages).removesuffix(", ")
