"""Answers the keystone and API gateway requests of the Cloudpods definition. Arguments: the address and the port.

Passwords are checked, but tokens are not secret: only a lab can reach this server.
"""

import base64
import json
import os
import ssl
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pymysql  # type: ignore[import]

MYSQL = json.loads(os.environ["MYSQL"])
# The status, the body and the headers.
Response = tuple[int, dict[str, object], dict[str, str]]
OK: Response = (200, {}, {})
DENIED: Response = (401, {}, {})
MISSING: Response = (404, {}, {})


def sql(statement: str, *values: str) -> list[Any]:
    """Uses a new connection, so it follows a failover."""
    login = {"host": MYSQL["host"], "port": int(MYSQL["port"]), "user": MYSQL["user"], "password": MYSQL["password"]}
    with pymysql.connect(**login, autocommit=True, connect_timeout=2, read_timeout=10) as connection, connection.cursor() as cursor:
        cursor.execute(statement, values or None)
        return [row[0] for row in cursor.fetchall()]


def migrate() -> None:
    """Each version adds a table, and refuses to start on the schema of a later one."""
    own = "schema_" + os.environ["VERSION"].replace(".", "_")
    sql("CREATE DATABASE IF NOT EXISTS keystone")
    if newer := [table for table in sql("SHOW TABLES FROM keystone LIKE 'schema%'") if table > own]:
        sys.exit(f"a later version has migrated the database: {newer}")
    sql("CREATE TABLE IF NOT EXISTS keystone.users (name CHAR(64) PRIMARY KEY, password TEXT)")
    sql("CREATE TABLE IF NOT EXISTS keystone.parameters (user CHAR(64), name CHAR(64), value TEXT, PRIMARY KEY (user, name))")
    sql(f"CREATE TABLE IF NOT EXISTS keystone.{own} (id INT PRIMARY KEY)")


def passwords(user: str) -> list[Any]:
    return sql("SELECT password FROM keystone.users WHERE name = %s", user)


def respond(method: str, path: str, body: Any, token: str, user: str) -> Response:
    match method, *path.split("/")[1:]:
        case "POST", "v3", "auth", "tokens":
            is_valid = body["auth"]["identity"]["password"]["user"]["password"] == os.environ["BOOTSTRAP_PASSWORD"]
            return (200, {}, {"X-Subject-Token": "sysadmin"}) if is_valid else DENIED
        case _, "v3", *_ if token != "sysadmin":
            return DENIED
        case ("GET", "v3", "users", name) | ("POST", "v3", "users", name, "join"):
            return OK if passwords(name) else MISSING
        case "POST", "v3", "users":
            sql("INSERT INTO keystone.users VALUES (%s, %s)", body["user"]["name"], body["user"]["password"])
            return OK
        case "PATCH", "v3", "users", name:
            sql("UPDATE keystone.users SET password = %s WHERE name = %s", body["user"]["password"], name)
            return OK
        case "POST", "api", "v1", "auth", "login":
            is_valid = base64.b64decode(body["password"]).decode() in passwords(body["username"])
            return (200, {}, {"Set-Cookie": f"yunionauth={body['username']}; Path=/"}) if is_valid else DENIED
        case "GET", "api", "v1", "auth", "regions":
            return OK
        case _, "api", *_ if not passwords(user):
            return DENIED
        case ("GET", "api", "v1", "auth", "user") | ("POST", "api", "v1", "auth", "logout"):
            return OK
        case "GET", "api", "v1", "parameters", name:
            found = sql("SELECT value FROM keystone.parameters WHERE user = %s AND name = %s", user, name)
            return (200, {"value": found[0]}, {}) if found else MISSING
        case "PUT", "api", "v1", "parameters", name:
            sql("REPLACE INTO keystone.parameters VALUES (%s, %s, %s)", user, name, body["value"])
            return OK
    return MISSING


class Handler(BaseHTTPRequestHandler):
    def answer(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
        user = self.headers.get("Cookie", "").removeprefix("yunionauth=")
        try:
            status, value, headers = respond(self.command, self.path, body, self.headers.get("X-Auth-Token", ""), user)
        except pymysql.Error as error:
            status, value, headers = 500, {"error": str(error)}, {}
        content = json.dumps(value).encode()
        self.send_response(status)
        for name, text in {**headers, "Content-Length": str(len(content))}.items():
            self.send_header(name, text)
        self.end_headers()
        self.wfile.write(content)

    do_GET = do_POST = do_PUT = do_PATCH = answer


migrate()
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("tls.pem")
server = ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Handler)
# The handshake runs in the request's thread, so a client on a lost host blocks no other.
server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
server.serve_forever()
