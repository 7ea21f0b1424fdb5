"""The life of one node: it is loaded, searched, left alone and restarted."""

import time
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from statistics import median

import numpy as np
from qdrant_client import grpc as api

from .data import HITS, Dataset, rounded
from .phases import load, memory, percentiles, rest
from .scenario import Options, Steps, Turn
from .server import Server, wait_until
from .workload import PATH, Searches, is_green, search
from .wrk import Wrk

EF_VALUES = (16, 32, 64, 128, 256)
ROUNDS = 5
WARM_UP_CLIENTS = 4


def life(server: Server, data: Dataset, options: Options) -> Steps:
    _ = data.thresholds, data.encoded_payloads  # Computing them later would give one server a rest.
    yield "empty: s until ready", server.start()
    time.sleep(options.scaled(3))
    yield "empty: anonymous memory MB", server.anonymous_mb()
    yield from load(server, data, options)
    yield "loaded: segments", server.call("GET", PATH)["segments_count"]
    yield from memory(server, "loaded")
    first = search(server, data.queries)
    yield from summary("first 1,000 searches", first)
    yield "first 1,000 searches: recall", data.recall(first.results)
    yield from wait_for_others(server)
    if options.includes("warm"):
        yield from warm_searches(server, data)
    if options.includes("throughput"):
        yield from throughput(server, data, options)
    yield "recall", data.recall(search(server, data.queries).results)
    if options.includes("curve"):
        yield from curve(server, data)
    yield from memory(server, "after searches")
    yield from rest(server, options)
    if options.includes("restart"):
        yield from restarts(server, data)


def wide(server: Server, data: Dataset, options: Options) -> Steps:
    return life(server, widen(data), options)


@cache
def widen(data: Dataset) -> Dataset:
    return data.head(60_000).widened(1_536)


def summary(label: str, searches: Searches) -> Steps:
    yield f"{label}: CPU ms", searches.cpu_ms_each
    yield f"{label}: first ms", searches.latencies_ms[0]
    yield from percentiles(f"{label}:", searches.latencies_ms)


def wait_for_others(server: Server) -> Steps:
    """Reports what the server does while the others load, since its searches may profit from it."""
    cpu, began = server.cpu_seconds(), time.monotonic()
    yield Turn()
    wait_until(lambda: is_green(server), 0.5)
    yield "while the others load: s", time.monotonic() - began
    yield "while the others load: CPU s", server.cpu_seconds() - cpu
    yield "after that: segments", server.call("GET", PATH)["segments_count"]


def warm_up(server: Server, data: Dataset, passes: int, **options: object) -> None:
    """Sends all queries that often, from several clients to save time."""

    def send(_: int) -> None:
        search(server, data.queries, passes // WARM_UP_CLIENTS, **options)

    with ThreadPoolExecutor(WARM_UP_CLIENTS) as pool:
        list(pool.map(send, range(WARM_UP_CLIENTS)))


def warm_searches(server: Server, data: Dataset) -> Steps:
    warm_up(server, data, 4)
    yield from summary("after 5,000", search(server, data.queries))
    warm_up(server, data, 24)
    rounds = []
    for queries in np.array_split(np.tile(data.queries, (3, 1)), ROUNDS):
        yield Turn()
        rounds.append(search(server, queries))
    yield "after 30,000: CPU ms", median(searches.cpu_ms_each for searches in rounds)
    yield from percentiles("after 30,000:", [ms for each in rounds for ms in each.latencies_ms])
    yield Turn()


def throughput(
    server: Server, data: Dataset, options: Options, payloads: bool = True, lead_seconds: int = 15
) -> Steps:
    bodies = (
        {"query": rounded(q), "limit": HITS, "with_payload": payloads} for q in data.queries[:500]
    )
    clients = Wrk(server, f"{PATH}/points/query", bodies, clients=16)
    clients.run(options.scaled(lead_seconds))
    rounds = []
    for _ in range(ROUNDS):
        yield Turn()
        rounds.append(clients.run(options.scaled(2)))
    yield "16 REST clients: searches per second", median(each.per_second for each in rounds)
    yield "16 REST clients: p99 ms", median(each.p99_ms for each in rounds)
    yield Turn()


def curve(server: Server, data: Dataset) -> Steps:
    """Cost and recall by beam width. Each round has a share of the queries."""
    warm_up(server, data, 4, params=api.SearchParams(hnsw_ef=EF_VALUES[0]))
    rounds: dict[int, list[Searches]] = {ef: [] for ef in EF_VALUES}
    for queries in np.array_split(data.queries, ROUNDS):
        yield Turn()
        for ef in EF_VALUES:
            rounds[ef].append(search(server, queries, params=api.SearchParams(hnsw_ef=ef)))
    for ef, searches in rounds.items():
        yield f"hnsw_ef {ef}: CPU ms", median(each.cpu_ms_each for each in searches)
        yield f"hnsw_ef {ef}: recall", data.recall([r for each in searches for r in each.results])


def restarts(server: Server, data: Dataset) -> Steps:
    """Ends the scenario, so that the warm-up after a restart cannot slow another server."""
    yield Turn()
    yield "restart: s until ready", server.restart()
    first = search(server, data.queries[:100])
    yield "restart: s for the first 100 searches", sum(first.latencies_ms) / 1000
    yield from summary("restart, first 100", first)
    yield from summary("restart, next 1,000", search(server, data.queries))
    yield "cold cache: s until ready", server.restart(cold_cache=True)
    yield "cold cache: MB read until ready", server.read_mb()
