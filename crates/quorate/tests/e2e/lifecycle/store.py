"""A singleton that acknowledges `POST /VALUE` when the value is flushed to the shared storage."""

import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def do_POST(self) -> None:
        with open("/shared/values", "a") as file:
            file.write(f"\n{self.path[1:]}\n")
            file.flush()
            os.fsync(file.fileno())
        self.do_GET()

    def log_message(self, format: str, *args: object) -> None:
        pass


ThreadingHTTPServer(("", 8081), Handler).serve_forever()
