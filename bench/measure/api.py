"""A client that writes to Kubernetes' API while a master is lost."""

import base64
import http.client
import json
import re
import ssl
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from itertools import pairwise
from pathlib import Path

from .process import Failed

PATH = "/api/v1/namespaces/default/configmaps/bench?fieldManager=bench&force=true"
INTERVAL, PATIENCE = 0.2, 2


class Writer:
    """Each write has a connection of its own, and begins whatever became of the last one."""

    def __init__(self, kubeconfig: str, address: str, folder: Path):
        data = {key: base64.b64decode(value) for key, value in re.findall(r'([a-z-]+)-data: "?([^"\s]+)', kubeconfig)}
        identity = folder / "client.pem"
        identity.write_bytes(data["client-certificate"] + data["client-key"])
        self.address = address
        self.context = ssl.create_default_context(cadata=data["certificate-authority"].decode())
        self.context.load_cert_chain(identity)

    def _write(self) -> float | None:
        """When it was acknowledged."""
        body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "bench"}, "data": {"at": str(time.time())}}
        connection = http.client.HTTPSConnection(self.address, 6443, context=self.context, timeout=PATIENCE)
        try:
            connection.request("PATCH", PATH, json.dumps(body), {"Content-Type": "application/apply-patch+yaml"})
            return time.monotonic() if connection.getresponse().status in (200, 201) else None
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()

    def longest_gap(self, fault: Callable[[], None], seconds: float) -> float:
        """The longest time without an acknowledged write, from a second before a fault until so long after it."""
        sent: list[Future[float | None]] = []
        with ThreadPoolExecutor(32) as pool:

            def write_while(goes_on: Callable[[], bool]) -> None:
                while goes_on():
                    sent.append(pool.submit(self._write))
                    time.sleep(INTERVAL)

            begun = time.monotonic()
            write_while(lambda: time.monotonic() < begun + 1)
            blow = pool.submit(fault)
            write_while(lambda: not blow.done())
            blow.result()
            struck = time.monotonic()
            write_while(lambda: time.monotonic() < struck + seconds)
        if sent[-1].result() is None:
            raise Failed(f"writes still fail {seconds} s after the fault")
        served = sorted([begun, *(at for write in sent if (at := write.result()) is not None)])
        return max(later - earlier for earlier, later in pairwise(served))
