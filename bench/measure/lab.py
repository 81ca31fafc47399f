"""A lab of fresh hosts, made and removed with `quorate lab`."""

import json
import subprocess
from pathlib import Path

from .process import Failed

INTERFACE = "host0"
"""What `quorate lab` calls the network interface in every host."""


class Lab:
    """Fresh hosts for the length of a `with` block."""

    def __init__(self, program: Path, name: str, count: int, *options: str):
        self.program = program
        self.name = name
        self.count = count
        self.options = options

    def __enter__(self) -> "Lab":
        try:
            made = self._call("up", str(self.count), "--json", *self.options)
            described = json.loads(made)
            self.hosts = {h["name"]: h["address"] for h in described["hosts"]}
            self.key = Path(described["keyFile"])
            self.subnet = described["subnet"]
            for host in self.hosts:
                self._wait_for_boot(host)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        subprocess.run([self.program, "lab", "down", "--name", self.name], capture_output=True, check=False)

    def address(self, last: int) -> str:
        """An address in the lab's network that no host has."""
        return ".".join([*self.subnet.split("/")[0].split(".")[:3], str(last)])

    def run(self, host: str, *command: str, limit: float = 30) -> subprocess.CompletedProcess:
        """Runs a command as root in a host, from outside: no SSH, none of the tools under test."""
        return subprocess.run(
            [self.program, "lab", "exec", "--name", self.name, host, "--", *command],
            stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, timeout=limit,
        )

    def transferred_bytes(self) -> int:
        """The traffic so far between this machine and the hosts, in both directions."""
        address = next(iter(self.hosts.values()))
        route = subprocess.run(["ip", "-json", "route", "get", address], capture_output=True, check=True)
        counters = Path("/sys/class/net", json.loads(route.stdout)[0]["dev"], "statistics")
        return sum(int((counters / name).read_text()) for name in ("rx_bytes", "tx_bytes"))

    def kill(self, host: str) -> None:
        """Switches a host off."""
        self._call("kill", host)

    def start(self, host: str) -> None:
        """Switches a host on again."""
        self._call("start", host)
        self._wait_for_boot(host)

    def cut(self, host: str) -> None:
        """Isolates a host from everybody."""
        self._call("cut", host)

    def heal(self, host: str) -> None:
        self._call("heal", host)

    def drop_packets(self, host: str, percent: int, seconds: int) -> None:
        """Starts dropping packets that other hosts send to this one. The lab ends the fault."""
        self._call("inject", "--seconds", str(seconds), host, "loss", str(percent))

    def pause(self, host: str) -> None:
        """Freezes a host."""
        self._call("pause", host)

    def resume(self, host: str) -> None:
        self._call("resume", host)

    def _wait_for_boot(self, host: str):
        # sshd answers before the last unit is up; no tool should pay for the rest of the boot.
        state = self.run(host, "systemctl", "is-system-running", "--wait").stdout.strip()
        if state not in ("running", "degraded"):
            raise Failed(f"{host} did not boot: {state}")

    def _call(self, *arguments: str) -> str:
        command = [str(self.program), "lab", *arguments, "--name", self.name]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Failed(f"{' '.join(command)}: {done.stderr.strip()}")
        return done.stdout
