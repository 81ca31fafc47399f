"""An S3 store and a webhook with a self-signed certificate, and an HTTP proxy that leads to them, on loopback.

The store handles ranges as Alibaba's OSS does. It is unavailable for five seconds in the middle of the first upload.
"""

import re
import ssl
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
TLS.load_cert_chain("server.crt", "server.key")
OBJECTS: dict[str, bytes] = {}
PARTS: dict[str, dict[int, bytes]] = {}
OUTAGE: dict[str, float] = {}


class Handler(BaseHTTPRequestHandler):
    def reply(self, status: int, body: bytes = b"", content_range: str = "") -> None:
        self.send_response(status)
        self.send_header("content-length", str(len(body)))
        self.send_header("connection", "close")
        self.send_header("etag", "part")
        if content_range:
            self.send_header("content-range", content_range)
        self.end_headers()
        self.wfile.write(body)

    def do_CONNECT(self) -> None:
        self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        with TLS.wrap_socket(self.connection, server_side=True) as tunnel:
            Handler(tunnel, self.client_address, self.server)

    def parse(self) -> tuple[str, dict[str, str], bytes]:
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        return url.path.removeprefix("/backups/"), dict(parse_qsl(url.query, keep_blank_values=True)), body

    def do_GET(self) -> None:
        key, query, _ = self.parse()
        if not key:
            names = [name for name in sorted(OBJECTS) if name.startswith(query.get("prefix", ""))]
            contents = "".join(f"<Contents><Key>{name}</Key><Size>1</Size></Contents>" for name in names)
            return self.reply(200, f"<ListBucketResult>{contents}</ListBucketResult>".encode())
        if key not in OBJECTS:
            return self.reply(404)
        data = OBJECTS[key]
        first, last = map(int, re.findall(r"\d+", self.headers["range"]))
        if last >= len(data):
            return self.reply(200, data)
        return self.reply(206, data[first : last + 1], f"bytes {first}-{last}/{len(data)}")

    def do_PUT(self) -> None:
        key, query, body = self.parse()
        number = int(query.get("partNumber", 0))
        if number == 2 and time.monotonic() < OUTAGE.setdefault("end", time.monotonic() + 5):
            return self.reply(503)
        if number:
            PARTS[key][number] = body
        else:
            OBJECTS[key] = body
        return self.reply(200)

    def do_POST(self) -> None:
        key, query, body = self.parse()
        if key == "/hook":
            Path("notified").write_bytes(body)
            return self.reply(200)
        if "uploads" in query:
            PARTS[key] = {}
            return self.reply(200, b"<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>")
        OBJECTS[key] = b"".join(PARTS.pop(key).values())
        return self.reply(200, b"<CompleteMultipartUploadResult/>")

    def do_DELETE(self) -> None:
        OBJECTS.pop(self.parse()[0], None)
        self.reply(204)


ThreadingHTTPServer(("127.0.0.1", 3128), Handler).serve_forever()
