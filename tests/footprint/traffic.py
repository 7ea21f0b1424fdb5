"""Requests in the background: at fixed rates, or from clients that wait for each response."""

import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from http.client import HTTPException
from typing import NamedTuple

import grpc
import numpy as np

from .data import HITS, Dataset, Matrix, normalized, rounded
from .phases import cpu_seconds, percentiles
from .rest import Connection, Json, Request, RequestError
from .scenario import Steps
from .server import Server
from .workload import PATH

SEARCHES_PER_SECOND = 100
UPSERTS_PER_SECOND = 20
POINTS_PER_UPSERT = 20
DEADLINE_SECONDS = 30  # After its planned time. This bounds the backlog of an overloaded server.


def upsert(data: Dataset, rows: list[int], vectors: Matrix) -> Request:
    points: list[Json] = [
        {
            "id": row,
            "vector": rounded(vector),
            "payload": data.payloads[row] if data.payloads else {},
        }
        for row, vector in zip(rows, vectors, strict=True)
    ]
    return Request.of("PUT", f"{PATH}/points?wait=true", {"points": points})


@dataclass
class Repeats:
    latencies_ms: list[float] = field(default_factory=list)
    errors: list[Exception] = field(default_factory=list)


@contextmanager
def repeating(
    send: Callable[[int], object], pause: float = 0, period: float = 0
) -> Iterator[Repeats]:
    """Calls `send` with 0, 1, 2 and so on, at most once per period and with a pause after each."""
    repeats, stopped = Repeats(), threading.Event()

    def repeat() -> None:
        while not stopped.is_set():
            began = time.perf_counter()
            try:
                send(len(repeats.latencies_ms))
            except (OSError, HTTPException, RequestError, grpc.RpcError) as error:
                repeats.errors.append(error)
            took = time.perf_counter() - began
            repeats.latencies_ms.append(1000 * took)
            stopped.wait(max(pause, period - took))

    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(repeat)
        try:
            yield repeats
        finally:
            stopped.set()
        running.result()


class Planned(NamedTuple):
    at_seconds: float
    kind: str
    request: Request


class Clients:
    """Sends requests from any thread. A latency counts from the time for which it was planned."""

    def __init__(self) -> None:
        self.latencies_ms: dict[str, list[float]] = {"search": [], "write": []}
        self.errors: list[Exception] = []
        self._connections: dict[tuple[int, int], Connection] = {}

    def send(self, port: int, due: float, planned: Planned) -> None:
        connection = self._connections.setdefault((threading.get_ident(), port), Connection(port))
        try:
            if (timeout := due + DEADLINE_SECONDS - time.perf_counter()) <= 0:
                raise TimeoutError
            connection.send(planned.request, timeout)
        except TimeoutError as error:
            self.errors.append(error)  # Its latency counts too, or overload would lower the p99.
        except (OSError, HTTPException, RequestError) as error:
            self.errors.append(error)
            return
        self.latencies_ms[planned.kind].append(1000 * (time.perf_counter() - due))

    def close(self) -> None:
        for connection in self._connections.values():
            connection.close()


class Traffic:
    """The traffic to the first points of the data. `stored` follows the vectors that it writes."""

    def __init__(self, data: Dataset, points: int) -> None:
        self.stored = normalized(data.vectors[:points])
        self._data = data
        self._random = np.random.default_rng(4)
        bodies = ({"query": rounded(q), "limit": HITS, "with_payload": True} for q in data.queries)
        self._searches = [Request.of("POST", f"{PATH}/points/query", body) for body in bodies]

    def run(
        self,
        label: str,
        servers: list[Server],
        seconds: float,
        writes: bool = True,
        meanwhile: Callable[[], float] | None = None,
    ) -> Steps:
        """Spreads the requests over the servers. `meanwhile` returns the seconds of a recovery."""
        plan = self._plan(seconds, writes)
        cpu, began = cpu_seconds(servers), time.perf_counter()
        with (
            closing(Clients()) as clients,
            ThreadPoolExecutor(32) as searchers,
            ThreadPoolExecutor(8) as writers,
            ThreadPoolExecutor(1) as operator,
        ):
            recovery = operator.submit(meanwhile) if meanwhile else None
            for number, planned in enumerate(plan):
                due = began + planned.at_seconds
                time.sleep(max(0, due - time.perf_counter()))
                pool = searchers if planned.kind == "search" else writers
                pool.submit(clients.send, servers[number % len(servers)].rest_port, due, planned)
        cores = (cpu_seconds(servers) - cpu) / (time.perf_counter() - began)
        yield f"{label}: % of a core", 100 * cores
        yield f"{label}: failed requests", len(clients.errors)
        for kind, latencies_ms in clients.latencies_ms.items():
            yield from percentiles(f"{label}: {kind}", latencies_ms)
        if recovery:
            yield f"{label}: s until all replicas are active", recovery.result()

    def _plan(self, seconds: float, writes: bool) -> list[Planned]:
        plan = [
            Planned(n / SEARCHES_PER_SECOND, "search", self._searches[n % len(self._searches)])
            for n in range(round(SEARCHES_PER_SECOND * seconds))
        ]
        for n in range(round(UPSERTS_PER_SECOND * seconds) if writes else 0):
            plan.append(Planned(n / UPSERTS_PER_SECOND + 0.003, "write", self._overwrite()))
        return sorted(plan)

    def _overwrite(self) -> Request:
        rows = self._random.choice(len(self.stored), POINTS_PER_UPSERT, replace=False)
        noise = self._random.normal(0, 0.01, self.stored[rows].shape)
        self.stored[rows] = normalized(self.stored[rows] + noise)
        return upsert(self._data, rows.tolist(), self.stored[rows])
