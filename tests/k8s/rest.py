"""A REST client that keeps its connection open and never retries."""

import http.client
import json
import select
from contextlib import closing
from typing import Any

API_KEY = "key-of-the-test"
COLLECTION = "/collections/test"
TIMEOUT_SECONDS = 30


class RequestError(Exception):
    """A request got no response, or a status other than 200."""

    def __init__(self, message: str, status: int | None = None) -> None:
        super().__init__(message)
        self.status = status


class Client:
    """One connection, reopened after the server has closed it. Not thread-safe."""

    def __init__(self, host: str, key: str = API_KEY) -> None:
        self._connection = http.client.HTTPConnection(host, 6333, timeout=TIMEOUT_SECONDS)
        self._headers = {"api-key": key, "content-type": "application/json"}

    def request(self, method: str, path: str, body: object = None) -> Any:
        """Returns the `result` of the response."""
        connection = self._connection
        if connection.sock and select.select([connection.sock], [], [], 0)[0]:
            self.close()  # closed while idle; connection pools make the same check
        try:
            content = None if body is None else json.dumps(body).encode()
            connection.request(method, path, content, self._headers)
            response = connection.getresponse()
            text = response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise RequestError(f"{method} {path}: {error!r}") from error
        if response.status != http.HTTPStatus.OK:
            raise RequestError(f"{method} {path}: {response.status} {text}", response.status)
        return json.loads(text)["result"]

    def close(self) -> None:
        self._connection.close()


def request(host: str, method: str, path: str, body: object = None, key: str = API_KEY) -> Any:
    """Sends one request on a new connection."""
    with closing(Client(host, key)) as client:
        return client.request(method, path, body)
