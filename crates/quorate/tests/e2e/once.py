"""A server that must exist once: it appends its host's name to a shared file, whatever errors it gets, and says who it is."""

import http.server
import os
import socket
import sys
import threading
import time

PATH, VERSION = sys.argv[1:3]
HOST = socket.gethostname()


def write() -> None:
    while True:
        try:
            with open(PATH, "a") as file:
                file.write(f"{HOST}\n")
                file.flush()
                os.fsync(file.fileno())
        except OSError as error:
            print("refused:", error, flush=True)
        time.sleep(0.1)


class Page(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(f"{HOST} {VERSION}".encode())

    def log_message(self, format: str, *args: object) -> None:
        pass


if VERSION == "broken":
    sys.exit("this version cannot read its files")
threading.Thread(target=write, daemon=True).start()
http.server.ThreadingHTTPServer(("", 8080), Page).serve_forever()
