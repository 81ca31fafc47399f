"""A MySQL 8.0 server on this machine, with generated rows."""

import secrets
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .process import Failed

VERSION = "8.0.33"
PORT = 13306
PASSWORD = secrets.token_hex(16)
SCHEMA = "bench"
TABLES = {"events": 4, "tasks": 2, "records": 1, "sessions": 1}
"""Each table's share of the rows."""
ROW_BYTES = 400
BATCH_ROWS = 50_000


class Source:
    def __init__(self, prefix: Path, folder: Path, address: str) -> None:
        self.prefix, self.address = prefix, address
        self.socket, self.options = folder / "mysql.sock", folder / "client.cnf"
        self.options.write_text(f"[client]\npassword={PASSWORD}\n")

    def client(self, program: str, user: str = "root", host: str = "", port: int = PORT) -> list[str]:
        """A client program that connects over TCP, by default to this server."""
        login = [f"--user={user}", f"--host={host or self.address}", f"--port={port}"]
        return [str(self.prefix / "bin" / program), f"--defaults-file={self.options}", *login]

    def sql(self, statements: str) -> str:
        command = [str(self.prefix / "bin/mysql"), "--no-defaults", "--user=root", f"--socket={self.socket}", "-NB"]
        done = subprocess.run(command, input=statements, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise Failed(f"MySQL: {done.stderr}")
        return done.stdout

    def fill(self, mib: int) -> None:
        """Replaces the schema. Its collation is one that MariaDB knows, because the baseline converts nothing."""
        statements = [
            f"SET sql_log_bin = 0, cte_max_recursion_depth = {BATCH_ROWS}",
            f"DROP DATABASE IF EXISTS {SCHEMA}",
            f"CREATE DATABASE {SCHEMA} COLLATE utf8mb4_general_ci",
            f"USE {SCHEMA}",
            "CREATE TABLE written (v BIGINT PRIMARY KEY)",
        ]
        for name, share in TABLES.items():
            statements.append(
                f"CREATE TABLE {name} (id BIGINT PRIMARY KEY, owner INT NOT NULL, created DATETIME NOT NULL, "
                "title VARCHAR(64) NOT NULL, body TEXT NOT NULL, KEY (owner))"
            )
            rows = (mib << 20) // ROW_BYTES * share // sum(TABLES.values())
            statements += [
                f"INSERT INTO {name} WITH RECURSIVE ids (n) AS "
                f"(SELECT {first} UNION ALL SELECT n + 1 FROM ids WHERE n + 1 < {min(first + BATCH_ROWS, rows)}) "
                "SELECT n, CRC32(n) % 100000, '2024-01-01' + INTERVAL n SECOND, CONCAT(_utf8mb4'记录 ', MD5(n)), "
                "REPEAT(SHA2(n, 256), 5) FROM ids"
                for first in range(0, rows, BATCH_ROWS)
            ]
        self.sql(";\n".join([*statements, f"ANALYZE TABLE {', '.join(TABLES)}"]))


@contextmanager
def running_source(folder: Path, address: str) -> Iterator[Source]:
    installer = Path(__file__).resolve().parents[2] / "scripts/mysql"
    prefix = Path(subprocess.run([installer, VERSION], stdout=subprocess.PIPE, text=True, check=True).stdout.strip())
    source = Source(prefix, folder, address)
    mysqld = [str(prefix / "bin/mysqld"), "--no-defaults", "--user=root", f"--datadir={folder}/data", "--log-error-verbosity=1"]
    subprocess.run([*mysqld, "--initialize-insecure"], capture_output=True, check=True)
    options = [f"--bind-address={address}", f"--port={PORT}", f"--socket={source.socket}", "--mysqlx=OFF", "--skip-name-resolve"]
    with subprocess.Popen([*mysqld, *options], stderr=subprocess.DEVNULL) as server:
        try:
            while not source.socket.exists():
                if server.poll() is not None:
                    raise Failed(f"MySQL did not start on {address}:{PORT}")
                time.sleep(0.2)
            source.sql(
                f"CREATE USER root IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON *.* TO root WITH GRANT OPTION; "
                f"CREATE USER app IDENTIFIED WITH mysql_native_password BY '{PASSWORD}'; GRANT ALL ON {SCHEMA}.* TO app"
            )
            yield source
        finally:
            server.kill()
