"""The client of `replication.py` for PostgreSQL: the same loop and timeouts, with libpq as the driver.

libpq has no response timeout, and a connect timeout of whole seconds. Its non-blocking interface allows both.
"""

import select
from contextlib import AbstractContextManager, nullcontext, suppress
from typing import Self

from replication import ANSWER, CONNECT, Writer


class Connection:
    """The part of PyMySQL's interface that `Writer` uses. Every failure is an `OSError`."""

    def __init__(self, address: str, password: str) -> None:
        import psycopg  # type: ignore

        self.pq, self.error = psycopg.pq, psycopg.Error
        options = f"host={address} user=platform password={password} dbname=postgres target_session_attrs=primary"
        self.connection = self.pq.PGconn.connect_start(f"{options} sslmode=disable gssencmode=disable".encode())
        try:
            # As in PyMySQL, the connect timeout covers TCP's handshake, and the response timeout each later step.
            self.wait(CONNECT, writing=True)
            while (status := self.connection.connect_poll()) != self.pq.PollingStatus.OK:
                if status == self.pq.PollingStatus.FAILED:
                    raise ConnectionError(self.connection.get_error_message())
                self.wait(ANSWER, writing=status == self.pq.PollingStatus.WRITING)
        except (OSError, self.error) as error:
            self.close()
            raise ConnectionError(address) from error

    def wait(self, seconds: float, writing: bool = False) -> None:
        sockets = [self.connection.socket]
        if not any(select.select([] if writing else sockets, sockets if writing else [], [], seconds)):
            raise TimeoutError

    def cursor(self) -> AbstractContextManager[Self]:
        return nullcontext(self)

    def execute(self, statement: str, values: tuple[int]) -> None:
        try:
            self.connection.send_query((statement % values).encode())
            while True:
                while self.connection.is_busy():
                    self.wait(ANSWER)
                    self.connection.consume_input()
                if (result := self.connection.get_result()) is None:
                    return
                if result.status != self.pq.ExecStatus.COMMAND_OK:
                    raise ConnectionError(result.get_error_message())
        except self.error as error:
            raise ConnectionError from error

    def close(self) -> None:
        self.connection.finish()


class PostgresWriter(Writer):
    """Tries the hosts in turn, like a multi-host connection string, but starts with the last primary."""

    def __init__(self, addresses: list[str], password: str) -> None:
        super().__init__(addresses[0], password)
        self.addresses = addresses

    def connect(self) -> Connection:
        for address in sorted(self.addresses, key=lambda address: address != self.address):
            with suppress(OSError):
                connection = Connection(address, self.password)
                self.address = address
                return connection
        raise ConnectionError("no host is the primary")
