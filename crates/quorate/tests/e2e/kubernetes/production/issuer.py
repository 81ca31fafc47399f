"""A minimal OIDC issuer. Writes its certificate and a signed ID token to the current directory, then serves its keys."""

import base64
import http.server
import json
import ssl
import subprocess
import sys
import time
from pathlib import Path

ADDRESS, PORT = sys.argv[1], int(sys.argv[2])
ISSUER = f"https://{ADDRESS}:{PORT}"


def openssl(words: str, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *words.split()], input=data, capture_output=True, check=True).stdout


def encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


openssl(f"req -x509 -newkey rsa:2048 -nodes -keyout key -out ca -subj /CN=issuer -addext subjectAltName=IP:{ADDRESS}")
modulus = bytes.fromhex(openssl("rsa -in key -noout -modulus").decode().split("=")[1].strip())
PAGES = {
    "/.well-known/openid-configuration": {"issuer": ISSUER, "jwks_uri": f"{ISSUER}/keys"},
    "/keys": {"keys": [{"kty": "RSA", "alg": "RS256", "use": "sig", "n": encode(modulus), "e": "AQAB"}]},
}


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(PAGES[self.path]).encode())


server = http.server.ThreadingHTTPServer((ADDRESS, PORT), Handler)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("ca", "key")
server.socket = context.wrap_socket(server.socket, server_side=True)
claims = {"iss": ISSUER, "aud": "kubernetes", "sub": "alice", "groups": ["ops"], "exp": int(time.time()) + 3600}
signed = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
Path("token").write_text(f"{signed}.{encode(openssl('dgst -sha256 -sign key', signed.encode()))}")
server.serve_forever()
