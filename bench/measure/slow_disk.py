"""Simulates a slow disk by adding latency to every flush of the database servers.

Lab hosts share this machine's filesystem, so there is no block device to delay. A preloaded library waits in `fsync` and
`fdatasync` instead. Concurrent flushes wait in parallel, as on network storage."""

import base64
import subprocess
from pathlib import Path

from .lab import Lab
from .process import Failed

LIBRARY = "/usr/lib/slow-flush.so"
SOURCE = """
#include <sys/syscall.h>
#include <unistd.h>
int fsync(int fd) { usleep(DELAY_US); return syscall(SYS_fsync, fd); }
int fdatasync(int fd) { usleep(DELAY_US); return syscall(SYS_fdatasync, fd); }
"""


def install(lab: Lab, folder: Path, milliseconds: float) -> None:
    """Takes effect for the servers that start afterwards."""
    built = folder / "slow-flush.so"
    delay = f"-DDELAY_US={round(milliseconds * 1000)}"
    subprocess.run(["cc", "-shared", "-fPIC", "-s", delay, "-o", str(built), "-x", "c", "-"], input=SOURCE, text=True, check=True)
    script = f"""
        echo {base64.b64encode(built.read_bytes()).decode()} | base64 -d > {LIBRARY}
        chmod 644 {LIBRARY}
        mkdir -p /etc/systemd/system/mariadb.service.d
        printf '[Service]\\nEnvironment=LD_PRELOAD={LIBRARY}\\n' > /etc/systemd/system/mariadb.service.d/slow-flush.conf
        systemctl daemon-reload"""
    for host in lab.hosts:
        done = lab.run(host, "sh", "-ec", script)
        if done.returncode != 0:
            raise Failed(f"cannot install {LIBRARY} on {host}: {done.stderr}")


def verify(lab: Lab) -> None:
    """The dynamic loader only warns if it cannot preload a library."""
    for host in lab.hosts:
        if lab.run(host, "sh", "-c", f"grep -q {LIBRARY} /proc/$(pidof -s mariadbd)/maps").returncode != 0:
            raise Failed(f"the database server on {host} has not loaded {LIBRARY}")
