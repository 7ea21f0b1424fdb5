"""A REST client that costs little, for requests that are serialized beforehand."""

import json
from http.client import HTTPConnection
from typing import Any, NamedTuple

Json = dict[str, Any]

HOST = "127.0.0.1"
TIMEOUT_SECONDS = 3_600


class RequestError(Exception):
    """The server responded with an error."""


class Request(NamedTuple):
    method: str
    path: str
    body: bytes = b""

    @classmethod
    def of(cls, method: str, path: str, body: object = None) -> Request:
        return cls(method, path, b"" if body is None else json.dumps(body).encode())


class Connection:
    """One connection, for one thread. It reconnects if the server has closed it."""

    def __init__(self, port: int) -> None:
        self._http = HTTPConnection(HOST, port)
        self.headers = {"Content-Type": "application/json"}

    def send(self, request: Request, timeout: float) -> bytes:
        reused = self._http.sock is not None
        try:
            return self._exchange(request, timeout)
        except ConnectionError:
            if not reused:
                raise
        return self._exchange(request, timeout)

    def call(self, method: str, path: str, body: object = None) -> Any:
        return json.loads(self.send(Request.of(method, path, body), TIMEOUT_SECONDS))["result"]

    def close(self) -> None:
        self._http.close()

    def _exchange(self, request: Request, timeout: float) -> bytes:
        self._http.timeout = timeout
        try:
            if self._http.sock is not None:
                self._http.sock.settimeout(timeout)
            self._http.request(*request, headers=self.headers)
            response = self._http.getresponse()
            body = response.read()
        except BaseException:
            self.close()
            raise
        if response.status != 200:
            text = body[:300].decode(errors="replace")
            raise RequestError(f"{request.method} {request.path}: {response.status} {text}")
        return body
