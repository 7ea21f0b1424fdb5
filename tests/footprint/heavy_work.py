"""What a small tenant's requests suffer beside a large one's work, and what they cost that work."""

import itertools
import statistics
import time
from collections import defaultdict, deque
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

from .data import HITS, Dataset, rounded
from .layouts import IDLE_COMPILER_SHARE, MAX_WINDOWS
from .phases import await_quiet, percentiles
from .rest import Json, Request
from .scenario import Options, Problem, Steps, Turn
from .server import Server
from .traffic import Repeats, repeating
from .workload import REQUEST_TIMEOUT_SECONDS, await_index, create, index_field, upload
from .wrk import Wrk

SMALL_POINTS = 2_000
FLOOD_CLIENTS = 64
PERIOD_SECONDS = 0.05  # Of each kind of small request.
ROUNDS = 3
ROUND_SECONDS = 3

SHARED = "shared"
# The collection of the small tenant. The large one is always in the shared one.
LAYOUTS = {"tenant by collection": "own", "tenant by field": SHARED}
ALONE = "alone"
WORKS = ("index build", "update by filter", "flood")
PAIRS = {f"{layout}, {work}": (layout, work) for work in WORKS for layout in LAYOUTS}

# Works for about that many seconds, and returns the seconds that one unit of the work took.
Work = Callable[[float], float]


def heavy_work(server: Server, data: Dataset, options: Options, names: list[str]) -> Steps:
    load(server, data, options)
    await_quiet(server, options)
    works = large_works(server, data)
    for work in WORKS:
        layouts = [layout for layout, own in map(PAIRS.__getitem__, names) if own == work]
        if layouts:
            small = {layout: small_requests(data, LAYOUTS[layout]) for layout in layouts}
            yield from compare(server, work, works[work], small, options)


def load(server: Server, data: Dataset, options: Options) -> None:
    """Two shards, so that the large tenant's writes can occupy two threads. No graph is built."""
    small = min(SMALL_POINTS, len(data.vectors) // 10)

    def fill(point: Any, row: int) -> None:
        point.payload["tenant"].string_value = "small" if row < small else "large"
        point.payload["text"].string_value = str(data.payloads[row] if data.payloads else row)

    settings = {"shard_number": 2, "hnsw_config": {"m": 0}} | options.settings
    for name, points in {SHARED: len(data.vectors), "own": small}.items():
        create(server, data, name, **settings)
        index_field(server, "tenant", {"type": "keyword", "is_tenant": True}, name)
        upload(server, data.head(points), name, fill)
    await_index(server, SHARED)


def of_tenant(name: str, *conditions: Json) -> Json:
    return {"must": [{"key": "tenant", "match": {"value": name}}, *conditions]}


def searches(data: Dataset, tenant: str) -> list[Json]:
    search = {"limit": HITS, "filter": of_tenant(tenant), "params": {"exact": True}}
    return [search | {"query": rounded(query)} for query in data.queries[:200]]


def small_requests(data: Dataset, collection: str) -> dict[str, list[Request]]:
    """An upsert of one point and an update by filter are applied by different threads."""
    path = f"/collections/{collection}/points"
    point = {"id": 0, "vector": rounded(data.vectors[0]), "payload": {"tenant": "small"}}
    update = {"payload": {"seen": True}, "filter": of_tenant("small", {"has_id": [1]})}
    return {
        "search": [Request.of("POST", f"{path}/query", body) for body in searches(data, "small")],
        "upsert": [Request.of("PUT", f"{path}?wait=true", {"points": [point]})],
        "update": [Request.of("POST", f"{path}/payload?wait=true", update)],
    }


def large_works(server: Server, data: Dataset) -> dict[str, Work]:
    path = f"/collections/{SHARED}"
    versions = itertools.count()
    heavy = searches(data, "large")
    clients = Wrk(server, f"{path}/points/query", heavy, FLOOD_CLIENTS, allow_429=True)

    def build() -> None:
        index_field(server, "text", "text", SHARED)
        server.call("DELETE", f"{path}/index/text?wait=true")

    def update() -> None:
        body = {"payload": {"version": next(versions)}, "filter": of_tenant("large")}
        server.call("POST", f"{path}/points/payload?wait=true", body)

    def flood(seconds: float) -> float:
        per_second = clients.run(seconds).per_second
        server.call("POST", f"{path}/points/query", heavy[0])  # Waits for the abandoned searches.
        return 1 / per_second

    return {
        "index build": lambda seconds: mean_seconds(build, seconds),
        "update by filter": lambda seconds: mean_seconds(update, seconds),
        "flood": flood,
    }


def mean_seconds(action: Callable[[], None], seconds: float) -> float:
    began, runs = time.perf_counter(), 0
    while not runs or time.perf_counter() - began < seconds:
        action()
        runs += 1
    return (time.perf_counter() - began) / runs


def compare(
    server: Server,
    name: str,
    work: Work,
    small: dict[str, dict[str, list[Request]]],
    options: Options,
) -> Steps:
    """Each round runs the requests alone, and then the work alone and beside each layout's."""
    seconds = options.scaled(ROUND_SECONDS)
    durations: dict[str, list[float]] = defaultdict(list)
    alone: dict[str, dict[str, list[Repeats]]] = {layout: defaultdict(list) for layout in small}
    beside: dict[str, dict[str, list[Repeats]]] = {layout: defaultdict(list) for layout in small}
    warm_up(server, work, small, options)
    for number in range(options.repeats(ROUNDS)):
        await_quiet(server, options)
        for layout, requests in small.items():
            with sending(server, requests, alone[layout]):
                time.sleep(seconds / 3)
        # The order rotates, because the merges that one run leaves behind slow the next.
        order = deque([ALONE, *small])
        order.rotate(number)
        for layout in order:
            with sending(server, small.get(layout, {}), beside.get(layout, {})):
                durations[layout].append(work(seconds))
        yield Turn(options.scaled(1))
    for layout in small:
        label = f"{layout}, {name}"
        for kind in small[layout]:
            yield from slowdown(f"{label}, {kind}", alone[layout][kind], beside[layout][kind])
        usual, shared = statistics.median(durations[ALONE]), statistics.median(durations[layout])
        yield f"{label}, the work: ms alone", 1000 * usual
        yield f"{label}, the work: times as long", shared / usual


def warm_up(
    server: Server, work: Work, small: dict[str, dict[str, list[Request]]], options: Options
) -> None:
    """Runs until the compilers idle, whose time would otherwise count as the small tenant's."""
    seconds = options.scaled(ROUND_SECONDS)
    with ExitStack() as clients:
        for requests in small.values():
            clients.enter_context(sending(server, requests, defaultdict(list), period=0))
        for _ in range(options.repeats(MAX_WINDOWS)):
            cpu, compilers = server.cpu_seconds(), server.compiler_cpu_seconds()
            time.sleep(seconds / 2)
            work(seconds / 2)
            compiling = server.compiler_cpu_seconds() - compilers
            if compiling < IDLE_COMPILER_SHARE * (server.cpu_seconds() - cpu):
                break


@contextmanager
def sending(
    server: Server,
    requests: dict[str, list[Request]],
    results: dict[str, list[Repeats]],
    period: float = PERIOD_SECONDS,
) -> Iterator[None]:
    """Each kind has its own client, so that a waiting write delays no search."""
    with ExitStack() as clients:
        for kind, own in requests.items():
            connection = clients.enter_context(server.connection())

            def send(number: int, to: Any = connection, own: list[Request] = own) -> None:
                to.send(own[number % len(own)], REQUEST_TIMEOUT_SECONDS)

            results[kind].append(clients.enter_context(repeating(send, period=period)))
        yield


def with_skipped(latencies_ms: list[float], period_ms: float) -> list[float]:
    """Adds the requests that were due while one was stalled, or a stall would count only once."""
    return [
        latency - skipped * period_ms
        for latency in latencies_ms
        for skipped in range(max(1, int(latency / period_ms)))
    ]


def slowdown(label: str, alone: list[Repeats], beside: list[Repeats]) -> Steps:
    usual, slowed = (
        with_skipped([ms for run in runs for ms in run.latencies_ms], 1000 * PERIOD_SECONDS)
        for runs in (alone, beside)
    )
    if usual and slowed:
        yield f"{label}: p50 ms alone", statistics.median(usual)
        yield from percentiles(f"{label}:", slowed)
        yield f"{label}: times its p50 alone", statistics.median(slowed) / statistics.median(usual)
    if errors := [error for run in alone + beside for error in run.errors]:
        yield Problem(f"{label}: {len(errors)} requests failed: {errors[0]}")
