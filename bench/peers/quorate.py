"""Quorate's replicated database, with its defaults except for `timing`."""

import time
from pathlib import Path

from measure.cluster import DATABASE_VIP, cluster_file
from measure.lab import Lab
from replication import Database, Writer

from . import CREATE_TABLE, package_versions, run_checked

RENEWAL_SECONDS = {"safe": 1.0, "fast": 0.4}


class QuorateCluster:
    def __init__(self, lab: Lab, folder: Path, timing: str) -> None:
        self.lab, self.timing = lab, timing
        file = folder / "cluster.yaml"
        file.write_text(cluster_file(lab, {"replication": {"timing": timing}}))
        self.database = Database(str(lab.program), file, folder, lab)
        self.database.call("apply", "--yes", "--accept-new-host-keys")
        self.query(self.wait_until_healthy(), CREATE_TABLE)
        self.writer = Writer(lab.address(DATABASE_VIP), self.database.call("secret", "show", "platform").strip())
        self.versions = package_versions(lab, "mariadb-server", "etcd-server")

    def wait_until_healthy(self) -> str:
        return self.database.whole()[0]

    def prepare_fault(self, primary: str, phase: float) -> None:
        self.database.etcd_elsewhere(primary)
        # Health checks do not follow the renewals, so the cycle starts at an arbitrary point.
        time.sleep(phase * RENEWAL_SECONDS[self.timing])

    def kill_server(self, host: str) -> None:
        run_checked(self.lab, host, "systemctl", "kill", "--signal=KILL", "--kill-whom=main", "mariadb")

    def query(self, host: str, statement: str) -> str:
        return run_checked(self.lab, host, "mariadb", "platform", "-NBe", statement)
