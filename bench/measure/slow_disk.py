"""Simulates a slow disk by adding latency to every flush of the database servers.

Lab hosts share this machine's filesystem, so there is no block device to delay. A preloaded library waits in `fsync` and
`fdatasync` instead. Concurrent flushes wait in parallel, as on network storage.

Quorate's relay forwarder is a static binary, which preloads nothing. A seccomp filter delays its flushes by as much."""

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
LAUNCHER = "/usr/lib/slow-flush"
LAUNCHER_SOURCE = """
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(int, char **argv) {
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    };
    struct sock_fprog filter = {sizeof code / sizeof *code, code};
    int calls = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
    if (calls < 0) return 1;
    if (fork() != 0) return execv(argv[1], argv + 1);
    for (;;) {
        struct seccomp_notif call = {};
        if (ioctl(calls, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) continue;
        usleep(DELAY_US);
        struct seccomp_notif_resp answer = {.id = call.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
        ioctl(calls, SECCOMP_IOCTL_NOTIF_SEND, &answer);
    }
}
"""
FORWARDER = "quorate-relay-forwarder.service"
FORWARDER_COMMAND = "/usr/local/lib/quorate/quorate relay-forwarder"


def install(lab: Lab, folder: Path, milliseconds: float) -> None:
    """Takes effect for the servers that start afterwards."""
    built = folder / "slow-flush.so"
    delay = f"-DDELAY_US={round(milliseconds * 1000)}"
    subprocess.run(["cc", "-shared", "-fPIC", "-s", delay, "-o", str(built), "-x", "c", "-"], input=SOURCE, text=True, check=True)
    launcher = folder / "slow-flush"
    subprocess.run(["cc", "-s", delay, "-o", str(launcher), "-x", "c", "-"], input=LAUNCHER_SOURCE, text=True, check=True)
    script = f"""
        echo {base64.b64encode(launcher.read_bytes()).decode()} | base64 -d > {LAUNCHER}
        chmod 755 {LAUNCHER}
        mkdir -p /etc/systemd/system/{FORWARDER}.d
        printf '[Service]\\nExecStart=\\nExecStart={LAUNCHER} {FORWARDER_COMMAND}\\n' > /etc/systemd/system/{FORWARDER}.d/slow-flush.conf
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
        if lab.run(host, "sh", "-c", f"! systemctl is-active {FORWARDER} || pidof slow-flush").returncode != 0:
            raise Failed(f"the relay forwarder on {host} does not run under {LAUNCHER}")
