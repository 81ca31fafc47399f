"""A platform's server for the tests: pages, and WebSockets that echo. It needs its database in order to start."""

import base64
import hashlib
import json
import os
import subprocess
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

WEBSOCKET = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        if self.headers["Upgrade"] == "websocket":
            self.echo()
            return
        if self.path == "/slow" or (self.path == "/ping" and os.path.exists("busy")):
            time.sleep(2)
        told = {name: os.environ.get(name) for name in ("HOST", "VERSION", "ODD", "TZ")}
        told.update((name.lower(), value) for name, value in self.headers.items())
        body = json.dumps({**told, "argv": sys.argv[2:]}).encode()
        self.send_response(404 if self.path == "/missing" else 200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def echo(self) -> None:
        proof = hashlib.sha1((self.headers["Sec-WebSocket-Key"] + WEBSOCKET).encode()).digest()
        self.send_response(101)
        self.send_header("Upgrade", "websocket")
        self.send_header("Connection", "Upgrade")
        self.send_header("Sec-WebSocket-Accept", base64.b64encode(proof).decode())
        self.send_header("Host", os.environ["HOST"])
        self.end_headers()
        while data := self.connection.recv(4096):
            self.connection.sendall(data)
        self.close_connection = True

    def log_message(self, *_: object) -> None:
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 1024

    def handle_error(self, request: Any, client_address: Any) -> None:
        # The gateways' checks end with a reset.
        if not isinstance(sys.exception(), ConnectionResetError):
            super().handle_error(request, client_address)


if os.environ["VERSION"] == "broken":
    sys.exit(f"cannot make sense of {os.environ['URL']}")
if os.path.exists("/etc/web/client.cnf"):
    started = "CREATE TABLE IF NOT EXISTS starts (id SERIAL); INSERT INTO starts VALUES ()"
    subprocess.run([*"mariadb --defaults-file=/etc/web/client.cnf platform -e".split(), started], check=True)
Server(("", int(sys.argv[1])), Handler).serve_forever()
