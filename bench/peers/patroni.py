"""Debian's Patroni, PostgreSQL and etcd in synchronous mode. bench/README.md explains the settings."""

import json
import secrets
import time
import urllib.request
from contextlib import suppress
from pathlib import Path
from typing import Any

from measure.lab import Lab
from measure.process import Failed
from replication import Writer

from . import CREATE_TABLE, debian, package_versions, run_checked
from .postgres_client import PostgresWriter

TIMINGS = {
    "default": {"ttl": 30, "loop_wait": 10, "retry_timeout": 10, "primary_start_timeout": 300},
    # The minimums that later releases enforce, in `Config._validate_and_adjust_timeouts`.
    "shortest": {"ttl": 20, "loop_wait": 1, "retry_timeout": 3, "primary_start_timeout": 0},
}
SETTINGS = {
    "synchronous_mode": True,
    "synchronous_mode_strict": False,
    "synchronous_node_count": 1,
    "failsafe_mode": True,
    "postgresql": {
        "use_pg_rewind": True,
        "parameters": {"synchronous_commit": "on", "max_connections": 500, "shared_buffers": "256MB"},
    },
}
DATA = "/var/lib/postgresql/bench"
RECOVERY_SECONDS = 180
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class PatroniCluster:
    def __init__(self, lab: Lab, folder: Path, timing: str) -> None:
        self.lab, self.timing, self.password = lab, TIMINGS[timing], secrets.token_hex(16)
        for host in lab.hosts:
            self.write(host, "/etc/postgresql-common/createcluster.d/bench.conf", "create_main_cluster = false")
        debian.install(lab, folder, "patroni", "python3-etcd", "postgresql")
        binaries = run_checked(lab, "node1", "sh", "-c", "echo /usr/lib/postgresql/*/bin").strip()
        for host in lab.hosts:
            self.write(host, "/etc/default/etcd", self.etcd_environment(host))
            self.write(host, "/etc/patroni/config.yml", json.dumps(self.configuration(host, binaries)))
            run_checked(lab, host, "systemctl", "enable", "--now", "--no-block", "etcd", "patroni")
        account = f"CREATE USER platform PASSWORD '{self.password}'; GRANT INSERT ON bench TO platform"
        # SCRAM would add milliseconds to each connection attempt, which MariaDB's authentication does not.
        self.query(self.wait_until_healthy(), f"{CREATE_TABLE}; SET password_encryption = md5; {account}")
        self.writer: Writer = PostgresWriter(list(lab.hosts.values()), self.password)
        self.versions = package_versions(lab, "patroni", "postgresql", "etcd-server")

    def etcd_environment(self, host: str) -> str:
        address = self.lab.hosts[host]
        members = ",".join(f"{name}=http://{peer}:2380" for name, peer in self.lab.hosts.items())
        return "\n".join([
            f"ETCD_NAME={host}",
            f"ETCD_INITIAL_CLUSTER={members}",
            f"ETCD_LISTEN_PEER_URLS=http://{address}:2380",
            f"ETCD_INITIAL_ADVERTISE_PEER_URLS=http://{address}:2380",
            f"ETCD_LISTEN_CLIENT_URLS=http://{address}:2379,http://127.0.0.1:2379",
            f"ETCD_ADVERTISE_CLIENT_URLS=http://{address}:2379",
        ])

    def configuration(self, host: str, binaries: str) -> dict[str, object]:
        address, subnet = self.lab.hosts[host], self.lab.subnet
        return {
            "scope": "bench",
            "name": host,
            "restapi": {"listen": f"{address}:8008", "connect_address": f"{address}:8008"},
            "etcd3": {"hosts": [f"{member}:2379" for member in self.lab.hosts.values()]},
            "bootstrap": {"dcs": SETTINGS | self.timing, "initdb": [{"encoding": "UTF8"}, "data-checksums"]},
            "postgresql": {
                "listen": f"{address}:5432",
                "connect_address": f"{address}:5432",
                "data_dir": DATA,
                "bin_dir": binaries,
                "use_unix_socket": True,
                "parameters": {"unix_socket_directories": "/var/run/postgresql"},
                "pg_hba": ["local all,replication all trust", f"host all,replication all {subnet} md5"],
                "authentication": {
                    "superuser": {"username": "postgres", "password": self.password},
                    "replication": {"username": "replicator", "password": self.password},
                },
            },
        }

    def wait_until_healthy(self) -> str:
        started = time.time()
        while time.time() < started + RECOVERY_SECONDS:
            with suppress(OSError, Failed):
                if primary := self.healthy_primary(started):
                    return primary
            time.sleep(0.5)
        raise Failed("Patroni did not become healthy")

    def healthy_primary(self, since: float) -> str | None:
        for host in self.lab.hosts:
            status = self.status(host)
            # A primary that has not read etcd since the fault might still demote itself.
            if status.get("role") not in ("master", "primary") or status.get("dcs_last_seen", 0) < int(since):
                continue
            replicas = {r["application_name"]: r["sync_state"] for r in status.get("replication", []) if r["state"] == "streaming"}
            # Only the replica that is named in etcd can be promoted.
            record = json.loads(self.etcdctl(host, "get", "--print-value-only", "/service/bench/sync") or "{}")
            if len(replicas) == 2 and record.get("leader") == host and replicas.get(record.get("sync_standby")) == "sync":
                self.etcdctl(host, "endpoint", "health", "--cluster")
                return str(host)
        return None

    def prepare_fault(self, primary: str, phase: float) -> None:
        # Quorate's agents do this themselves. An election would restart the leader key's TTL.
        if ", true, " in self.etcdctl(primary, "endpoint", "status"):
            other = next(host for host in self.lab.hosts if host != primary)
            self.etcdctl(primary, "move-leader", self.etcdctl(other, "endpoint", "status").split(", ")[1])
        # PostgreSQL accepts more of the client's writes, and must not pay for them with a longer crash recovery.
        self.query(primary, "CHECKPOINT")
        # The cycle starts with the next run of Patroni's loop. Its renewal also undoes the TTL's restart by a new etcd leader.
        last_run, deadline = self.status(primary)["dcs_last_seen"], time.monotonic() + RECOVERY_SECONDS
        while self.status(primary)["dcs_last_seen"] == last_run:
            if time.monotonic() > deadline:
                raise Failed(f"Patroni on {primary} does not read etcd")
            time.sleep(0.1)
        time.sleep(phase * self.timing["loop_wait"])

    def kill_server(self, host: str) -> None:
        run_checked(self.lab, host, "sh", "-c", f'kill -KILL "$(head -1 {DATA}/postmaster.pid)"')

    def query(self, host: str, statement: str) -> str:
        return run_checked(self.lab, host, "psql", "--username=postgres", "-Atc", statement)

    def status(self, host: str) -> Any:
        with HTTP.open(f"http://{self.lab.hosts[host]}:8008/patroni", timeout=2) as response:
            return json.load(response)

    def etcdctl(self, host: str, *arguments: str) -> str:
        return run_checked(self.lab, host, "etcdctl", *arguments).strip()

    def write(self, host: str, path: str, text: str) -> None:
        run_checked(self.lab, host, "sh", "-c", 'mkdir -p "${1%/*}" && printf "%s\\n" "$2" > "$1"', "sh", path, text)
