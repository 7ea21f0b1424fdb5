"""What shards and replicas add to the cost of a request, once the JIT compilers are idle."""

import math
from statistics import median
from typing import Any, NamedTuple

from .catalog import select
from .data import HITS, MAX_HITS, Dataset, rounded
from .peers import form, layout
from .phases import REST_SECONDS, cpu_seconds, idle
from .rest import Json
from .scenario import Options, Steps, Turn
from .server import Server
from .workload import PATH, await_index, create, search, upload
from .wrk import Saturation, Wrk, run_together

# By their names, which are shards x replicas.
NODE_LAYOUTS = {"1x1": (1, 1), "12x1": (12, 1)}
CLUSTER_LAYOUTS = {"3x2": (3, 2), "12x2": (12, 2), "3x3": (3, 3)}
WRITTEN_LAYOUT = "3x3"

CLIENTS = 16
QUERIES = 500
RECALL_QUERIES = 300
LONG_WINDOW_SECONDS = 15
WINDOW_SECONDS = 4
MAX_WINDOWS = 16
IDLE_COMPILER_SHARE = 0.05  # Of the servers' CPU time in a window.
ROUNDS = 3
ROUND_SECONDS = 3
WRITE_ROUNDS = 9  # Flushes and merges fall into some of them.
WARM_UP_POINTS = 40_000
IDLE_SECONDS = 25  # The period of an idle JVM's collections.


class Window(NamedTuple):
    """A period of saturation. CPU times are sums over the peers."""

    served: Saturation
    cpu_seconds: float
    compiler_seconds: float

    @property
    def cpu_ms_each(self) -> float:
        return 1000 * (self.cpu_seconds - self.compiler_seconds) / self.served.requests

    @property
    def compiler_share(self) -> float:
        return self.compiler_seconds / self.cpu_seconds


class Load:
    """Clients that are spread over the peers, each of which gets other bodies."""

    def __init__(self, peers: list[Server], method: str, path: str, bodies: list[Json]) -> None:
        self._peers = peers
        each = math.ceil(CLIENTS / len(peers))
        self._clients = [
            Wrk(peer, path, bodies[number :: len(peers)], each, method)
            for number, peer in enumerate(peers)
        ]

    def run(self, seconds: float) -> Window:
        cpu, compilers = cpu_seconds(self._peers), self._compiler_seconds()
        served = run_together(self._clients, seconds)
        return Window(served, cpu_seconds(self._peers) - cpu, self._compiler_seconds() - compilers)

    def warm_up(self, window_seconds: float, options: Options, requests: int = 0) -> list[Window]:
        """Sends at least that many requests, and goes on until the compilers idle for a window."""
        windows: list[Window] = []
        for _ in range(options.repeats(MAX_WINDOWS)):
            windows.append(self.run(options.scaled(window_seconds)))
            requests -= windows[-1].served.requests
            if requests <= 0 and windows[-1].compiler_share < IDLE_COMPILER_SHARE:
                break
        return windows

    def _compiler_seconds(self) -> float:
        return sum(peer.compiler_cpu_seconds() for peer in self._peers)


def shards(server: Server, data: Dataset, options: Options) -> Steps:
    server.start()
    names = select(options.only, NODE_LAYOUTS)
    for name in names:
        yield from load([server], data, options, name)
    yield from searches([server], data, options, names)


def replicas(server: Server, data: Dataset, options: Options) -> Steps:
    peers = form(server)
    if options.includes("searches"):
        names = select(options.only, CLUSTER_LAYOUTS)
        for name in names:
            yield from load(peers, data, options, name)
        yield from searches(peers, data, options, names)
    if options.includes("writes"):
        yield from writes(peers, data, options)
    if options.includes("idle"):
        yield Turn(options.scaled(REST_SECONDS))
        yield from idle(peers, options.scaled(IDLE_SECONDS))
        yield Turn()  # All clusters are measured beside the same others.
        # A JVM's memory shrinks while it rests, so that of all clusters is read at the same time.
        yield "at rest: anonymous memory MB", sum(peer.anonymous_mb() for peer in peers)
        yield Turn()


def second_replica(server: Server, data: Dataset, options: Options) -> Steps:
    """Loads one shard with one replica and with two in turn, after both peers have warmed up."""
    peers = form(server, 2, QDRANT__STORAGE__WARM_UP="false")

    def spent() -> float:
        return cpu_seconds(peers) - sum(peer.compiler_cpu_seconds() for peer in peers)

    def load_once(points: Dataset, shard_number: int, factor: int) -> float:
        settings = {"shard_number": shard_number, "replication_factor": factor} | options.settings
        server.call("DELETE", PATH)
        create(server, points, **settings)
        holder = next(peer for peer in peers if layout(peer)["local_shards"])
        before = spent()
        upload(holder, points)
        for peer in peers:
            await_index(peer, green_seconds=1)
        return spent() - before

    load_once(data.head(WARM_UP_POINTS), 2, 2)
    firsts, seconds = [], []
    for _ in range(options.repeats(ROUNDS)):
        yield Turn()
        firsts.append(load_once(data, 1, 1))
        seconds.append(load_once(data, 1, 2) - firsts[-1])
    yield "first replica: CPU s", median(firsts)
    yield "second replica: CPU s", median(seconds)
    yield "second replica, as a share of the first", median(seconds) / median(firsts)
    recalls = [data.recall(search(peer, data.queries).results) for peer in peers]
    yield "recall of the worse replica", min(recalls)
    yield "recall of the better replica", max(recalls)


def create_layout(server: Server, data: Dataset, options: Options, name: str, shape: str) -> None:
    shard_number, factor = (NODE_LAYOUTS | CLUSTER_LAYOUTS)[shape]
    settings = {"shard_number": shard_number, "replication_factor": factor} | options.settings
    create(server, data, name, **settings)


def load(peers: list[Server], data: Dataset, options: Options, name: str) -> Steps:
    def fill(point: Any, row: int) -> None:
        point.payload["n"].integer_value = row
        point.payload["tag"].string_value = f"tag {row % 100}"

    cpu = cpu_seconds(peers)
    create_layout(peers[0], data, options, name, name)
    upload(peers[0], data.head(len(data.vectors)), name, fill)
    await_index(peers[0], name)
    for peer in peers[1:]:
        await_index(peer, name, green_seconds=0)
    yield f"{name}, load and index: CPU s", cpu_seconds(peers) - cpu


def searches(peers: list[Server], data: Dataset, options: Options, names: list[str]) -> Steps:
    """The first row follows the load at once, so its warm-up shows whether new peers stall."""
    queries = [rounded(query) for query in data.queries[:QUERIES]]
    loads: dict[str, Load] = {}
    for name in names:
        # Servers adapt a shard to its searches, so each replica first gets one per point.
        shard_number, factor = (NODE_LAYOUTS | CLUSTER_LAYOUTS)[name]
        first_requests = len(data.vectors) * factor // shard_number
        for limit in (HITS, MAX_HITS):
            requests = first_requests if limit == HITS else 0
            label, path = f"{name}, top {limit}", f"/collections/{name}/points/query"
            bodies = [{"query": query, "limit": limit, "with_payload": True} for query in queries]
            loads[label] = Load(peers, "POST", path, bodies)
            if len(loads) == 1:
                yield from after_load(loads[label].warm_up(LONG_WINDOW_SECONDS, options, requests))
            else:
                loads[label].warm_up(WINDOW_SECONDS, options, requests)
            await_index(peers[0], name, green_seconds=0)
            found = (peers[0].call("POST", path, body) for body in bodies[:RECALL_QUERIES])
            ids = [[point["id"] for point in result["points"]] for result in found]
            yield f"{label}: recall", data.recall(ids, limit)
    yield from measure(loads, options)


def after_load(windows: list[Window]) -> Steps:
    p99s = [window.served.p99_ms for window in windows]
    yield "after the load: windows until the compilers are idle", len(windows)
    yield "after the load: p99 ms of the worst window", max(p99s)
    yield "after the load: p99 ms of the last window", p99s[-1]


def writes(peers: list[Server], data: Dataset, options: Options) -> Steps:
    """Overwrites single points in a collection of their own."""
    create_layout(peers[0], data, options, "written", WRITTEN_LAYOUT)
    bodies = [
        {"points": [{"id": row, "vector": rounded(vector), "payload": {"n": row}}]}
        for row, vector in enumerate(data.queries)
    ]
    upserts = Load(peers, "PUT", "/collections/written/points?wait=true", bodies)
    upserts.warm_up(LONG_WINDOW_SECONDS, options)
    # While the others warm up, these JVMs shrink their heaps and discard compiled code.
    yield Turn()
    upserts.warm_up(WINDOW_SECONDS, options)
    yield from measure({f"{WRITTEN_LAYOUT}, upsert 1": upserts}, options, WRITE_ROUNDS)


def measure(loads: dict[str, Load], options: Options, repeats: int = ROUNDS) -> Steps:
    rounds: dict[str, list[Window]] = {label: [] for label in loads}
    for _ in range(options.repeats(repeats)):
        for label, each in loads.items():
            yield Turn()
            rounds[label].append(each.run(options.scaled(ROUND_SECONDS)))
    for label, windows in rounds.items():
        yield f"{label}: CPU ms", median(window.cpu_ms_each for window in windows)
        yield f"{label}: per second", median(window.served.per_second for window in windows)
        yield f"{label}: p99 ms", median(window.served.p99_ms for window in windows)
        yield f"{label}: % compiling", 100 * median(window.compiler_share for window in windows)
    yield Turn()
