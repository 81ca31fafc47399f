"""A user of the shared storage on a lab host: `write DIRECTORY` until it is ended, or `check DIRECTORY` what a writer has logged.

A writer makes and flushes one file after another, and reads the other writers' files. Each keeps a lock of its own, and
the first one to come a common one; the others go on asking for them.
"""

import contextlib
import fcntl
import hashlib
import os
import random
import socket
import sys
import time
from pathlib import Path


def content(name: str) -> bytes:
    digest = hashlib.sha256(name.encode()).digest()
    return digest * (1 + digest[0] * 8)


def flushed(path: Path, data: bytes) -> None:
    with open(path, "wb") as file:
        file.write(data)
        file.flush()
        os.fsync(file.fileno())


def ask_for_lock(path: Path) -> None:
    with contextlib.suppress(BlockingIOError, FileNotFoundError), open(path, "r+") as theirs:
        fcntl.lockf(theirs, fcntl.LOCK_EX | fcntl.LOCK_NB)
        if not Path("/srv/ending").exists():
            print("took the lock of", path.stem, flush=True)


def write(directory: Path) -> None:
    me = socket.gethostname()
    lock = open(directory / "lock", "a")
    own = open(directory / f".{me}.lock", "a")
    fcntl.lockf(own, fcntl.LOCK_EX)
    os.rename(own.name, directory / f"{me}.lock")
    others = [directory / f"node{n}.lock" for n in range(1, 5) if f"node{n}" != me]
    held, number, last = False, 0, time.monotonic()
    while True:
        number += 1
        name = f"{me}-{number}"
        try:
            flushed(directory / f".{name}", content(name))
            os.rename(directory / f".{name}", directory / name)
            print("wrote", name, round(time.monotonic() - last, 1), flush=True)
            last = time.monotonic()
            other = directory / f"node{random.randint(1, 4)}-{random.randint(1, number)}"
            if other.exists() and other.read_bytes() != content(other.name):
                print("wrong", other.name, flush=True)
            ask_for_lock(others[number % len(others)])
            if not held:
                fcntl.lockf(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
                held = True
                print("locked", flush=True)
        except BlockingIOError:
            pass
        except OSError as error:
            print("failed", error, flush=True)
        time.sleep(0.3)


def check(directory: Path) -> None:
    for line in sys.stdin:
        if line.startswith("wrote "):
            name = line.split()[1]
            assert (directory / name).read_bytes() == content(name), name


{"write": write, "check": check}[sys.argv[1]](Path(sys.argv[2]))
