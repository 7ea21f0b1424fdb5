"""Clients that write and search through the Service while its pods change."""

import itertools
import threading
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import Any

from k8s.rest import COLLECTION, Client, RequestError, request

SHARDS = 6
REPLICAS = 2  # the chart's default
INITIAL_POINTS = 300
PAUSE_SECONDS = 0.4
MAX_CONNECTION_ATTEMPTS = 100


def point(number: int) -> dict[str, Any]:
    return {"id": number, "vector": [number, 1], "payload": {"number": number}}


class Workload:
    """Creates a collection, and records every acknowledged write and failed request."""

    def __init__(self, service: str) -> None:
        self.service = service
        self._numbers = itertools.count(INITIAL_POINTS)
        self.acknowledged = set(range(INITIAL_POINTS))
        self.latencies: list[float] = []
        self.failures: list[str] = []
        settings = {"vectors": {"size": 2, "distance": "Euclid"}, "shard_number": SHARDS}
        request(service, "PUT", COLLECTION, settings)
        points = [point(number) for number in self.acknowledged]
        request(service, "PUT", f"{COLLECTION}/points?wait=true", {"points": points})

    @contextmanager
    def running(self, peers: int) -> Iterator[None]:
        """Runs one client that starts at each peer, and one more that never uses keep-alive."""
        stop = threading.Event()
        clients = [(client, True) for client in self._connect_to_each(peers)]
        clients.append((Client(self.service), False))
        threads = [threading.Thread(target=self._run, args=(*each, stop)) for each in clients]
        for thread in threads:
            thread.start()
        try:
            yield
            assert all(thread.is_alive() for thread in threads), "a client has crashed"
        finally:
            stop.set()
            for thread in threads:
                thread.join()

    def verify(self) -> None:
        """Checks that no request failed, and that all replicas have every acknowledged write."""
        assert not self.failures, "\n".join(
            [f"{len(self.failures)} requests failed:", *self.failures[:20]]
        )
        body = {"ids": list(self.acknowledged), "with_vector": True, "with_payload": True}
        found = request(self.service, "POST", f"{COLLECTION}/points?consistency=all", body)
        lost = self.acknowledged - {each["id"] for each in found if each == point(each["id"])}
        assert not lost, f"lost writes: {sorted(lost)}"

    def _connect_to_each(self, peers: int) -> list[Client]:
        clients: dict[int, Client] = {}
        for _ in range(MAX_CONNECTION_ATTEMPTS):  # the Service picks a pod at random
            client = Client(self.service)
            peer = client.request("GET", "/cluster")["peer_id"]
            if clients.setdefault(peer, client) is not client:
                client.close()
            if len(clients) == peers:
                return list(clients.values())
            time.sleep(0.05)
        raise AssertionError(f"the Service reaches {len(clients)} of {peers} peers")

    def _run(self, client: Client, keep_alive: bool, stop: threading.Event) -> None:
        operations = itertools.cycle([self._write, self._search])
        with closing(client):
            while not stop.wait(PAUSE_SECONDS):
                started = time.monotonic()
                try:
                    next(operations)(client)
                except (RequestError, AssertionError) as error:
                    self.failures.append(f"{time.strftime('%X')} {error}")
                self.latencies.append(time.monotonic() - started)
                if not keep_alive:
                    client.close()

    def _write(self, client: Client) -> None:
        number = next(self._numbers)
        client.request("PUT", f"{COLLECTION}/points?wait=true", {"points": [point(number)]})
        self.acknowledged.add(number)

    def _search(self, client: Client) -> None:
        limit = 40  # enough to have hits in every shard
        body = {"query": [0, 1], "limit": limit}
        result = client.request("POST", f"{COLLECTION}/points/query", body)
        hits = [hit["id"] for hit in result["points"]]
        assert hits == list(range(limit)), f"wrong search result: {hits}"
