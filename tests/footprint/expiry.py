"""What `sampo_expiry` costs, on random points."""

import random
import time
from datetime import UTC, datetime

from .data import HITS, Dataset
from .rest import Connection, Json
from .scenario import Options, Steps
from .server import Server
from .workload import await_index, count

DIMENSIONS = 128
LIFETIME_SECONDS = 3_600
BATCH = 500
SEARCHES_PER_TURN = 100
SEARCHES_PER_WRITE = 20


class Client:
    """Writes the same points to all collections that it has created."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._numbers = random.Random(1)
        self._paths: list[str] = []

    def create(self, name: str, after_sec: int | None) -> None:
        metadata = {"sampo_expiry": {"field": "seen_at", "after_sec": after_sec}}
        vectors = {"size": DIMENSIONS, "distance": "Cosine"}
        self._paths.append(f"/collections/{name}")
        self._connection.call(
            "PUT", self._paths[-1], {"vectors": vectors, "metadata": metadata if after_sec else {}}
        )

    def vector(self) -> list[int]:
        return [byte - 128 for byte in self._numbers.randbytes(DIMENSIONS)]

    def upsert(self, seen_by_id: dict[int, float]) -> None:
        points = [self._point(number, seen) for number, seen in seen_by_id.items()]
        for path in self._paths:
            self._connection.call("PUT", f"{path}/points?wait=true", {"points": points})

    def _point(self, number: int, seen: float) -> Json:
        payload = {"seen_at": datetime.fromtimestamp(seen, UTC).isoformat()}
        return {"id": number, "vector": self.vector(), "payload": payload}


def expiry(server: Server, _: Dataset, options: Options) -> Steps:
    """Searches two equal collections in turns, while points arrive and expire at the same rate."""
    written = points = options.points or 50_000
    interval, turns = LIFETIME_SECONDS / points, options.repeats(100)
    cpu = {"plain": 0.0, "expiring": 0.0}
    server.start()
    with server.connection() as connection:
        client = Client(connection)
        client.create("plain", None)
        client.create("expiring", LIFETIME_SECONDS)
        oldest = time.time() - LIFETIME_SECONDS
        for first in range(0, points, BATCH):
            client.upsert({n: oldest + n * interval for n in range(points)[first : first + BATCH]})
        for name in cpu:
            await_index(server, name)
        for turn in range(-options.repeats(50), turns):
            queries = [{"query": client.vector(), "limit": HITS} for _n in range(SEARCHES_PER_TURN)]
            for name in sorted(cpu, reverse=turn % 2 == 1):
                before = server.thread_cpu_seconds("sampo-reads")
                for number, query in enumerate(queries):
                    due = int((time.time() - oldest) / interval)
                    if number % SEARCHES_PER_WRITE == 0 and due > written:
                        client.upsert(dict.fromkeys(range(written, due), time.time()))
                        written = due
                    connection.call("POST", f"/collections/{name}/points/query", query)
                if turn >= 0:
                    cpu[name] += server.thread_cpu_seconds("sampo-reads") - before
    for name, seconds in cpu.items():
        yield f"{name}: CPU µs of the read threads", 1e6 * seconds / (turns * SEARCHES_PER_TURN)
        yield f"{name}: visible points", count(server, name)
    yield "expiring / plain", cpu["expiring"] / cpu["plain"]


def expiry_disk(server: Server, _: Dataset, options: Options) -> Steps:
    """Writes 500 points per second that live for ten seconds."""
    server.start()
    with server.connection() as connection:
        client = Client(connection)
        client.create("stream", 10)
        began, seconds = time.monotonic(), options.repeats(300)
        for second in range(1, seconds + 1):
            client.upsert(dict.fromkeys(range((second - 1) * BATCH, second * BATCH), time.time()))
            if second % 15 == 0 or second == seconds:
                stored = connection.call("GET", "/collections/stream")["points_count"]
                yield f"after {second} s: stored points", stored
                yield f"after {second} s: disk MB", server.disk_mb()
            time.sleep(max(0, began + second - time.monotonic()))
