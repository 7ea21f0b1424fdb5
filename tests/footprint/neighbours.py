"""What one client's small requests suffer beside another tenant's floods and heavy writes."""

import time
from concurrent.futures import ThreadPoolExecutor
from typing import NamedTuple

from .catalog import select
from .data import HITS, Dataset, rounded
from .heavy_work import FLOOD_CLIENTS, PAIRS, SMALL_POINTS, heavy_work
from .peers import form, layout
from .phases import await_quiet, percentiles
from .rest import Request
from .scenario import Options, Problem, Steps, Turn
from .server import Server
from .traffic import repeating
from .workload import PATH, REQUEST_TIMEOUT_SECONDS, await_index, create, upload
from .wrk import Wrk

PAUSE_SECONDS = 0.02
WATCH_SECONDS = 10
LEAD_SECONDS = 2  # The flood runs for that long before the small searches.


class Case(NamedTuple):
    collection: str  # Of the small searches. The flood searches the other key of `c`.
    is_remote: bool  # Whether all clients connect to the peer that has no shard.


CASES = {
    "between collections": Case("other", is_remote=False),
    "between keys": Case("c", is_remote=False),
    "through a peer": Case("other", is_remote=True),
}


def neighbours(server: Server, data: Dataset, options: Options) -> Steps:
    floods, pairs = select(options.only, CASES), select(options.only, PAIRS)
    if floods:
        yield from flood_cases(server, data, options, floods)
    else:
        server.start()
    if pairs:
        yield from heavy_work(server, data, options, pairs)


def flood_cases(server: Server, data: Dataset, options: Options, names: list[str]) -> Steps:
    """Of two peers, the first has all shards."""
    _, gateway = form(server, 2)
    load(server, data, options)
    await_quiet(server, options)
    searches = [{"query": rounded(query), "limit": HITS} for query in data.queries[:200]]
    small = [search | {"shard_key": "small"} for search in searches]
    exact = [search | {"shard_key": "large", "params": {"exact": True}} for search in searches]
    for name in names:
        peer = gateway if CASES[name].is_remote else server
        path = f"/collections/{CASES[name].collection}/points/query"
        flood = Wrk(peer, f"{PATH}/points/query", exact, FLOOD_CLIENTS, allow_429=True)
        Wrk(peer, path, small, clients=4).run(options.scaled(8))
        flood.run(options.scaled(4))
        yield Turn(options.scaled(2))
        requests = [Request.of("POST", path, search) for search in small]
        yield from watch(f"{name}, alone", peer, requests, options.scaled(WATCH_SECONDS / 3))
        with ThreadPoolExecutor(1) as pool:
            flooding = pool.submit(flood.run, options.scaled(LEAD_SECONDS + WATCH_SECONDS + 1))
            time.sleep(options.scaled(LEAD_SECONDS))
            yield from watch(f"{name}, flooded", peer, requests, options.scaled(WATCH_SECONDS))
        yield f"{name}, the flood: searches per second", flooding.result().per_second
        yield f"{name}, the flood: responses with 429", flooding.result().rejected
        yield Turn(options.scaled(2))


def load(server: Server, data: Dataset, options: Options) -> None:
    """Exact searches need no graph, so none is built."""
    settings = {"sharding_method": "custom", "shard_number": 1, "hnsw_config": {"m": 0}}
    large, small = data.head(len(data.vectors)), data.head(SMALL_POINTS)
    for name, keys in {"c": {"large": large, "small": small}, "other": {"small": small}}.items():
        create(server, data, name, **settings | options.settings)
        for key, points in keys.items():
            placed = {"shard_key": key, "placement": [layout(server)["peer_id"]]}
            server.call("PUT", f"/collections/{name}/shards", placed)
            upload(server, points, name, shard_key=key)
        await_index(server, name)


def watch(label: str, peer: Server, requests: list[Request], seconds: float) -> Steps:
    with peer.connection() as connection:

        def send(number: int) -> None:
            connection.send(requests[number % len(requests)], REQUEST_TIMEOUT_SECONDS)

        with repeating(send, PAUSE_SECONDS) as repeats:
            time.sleep(seconds)
    yield from percentiles(f"{label}:", repeats.latencies_ms)
    if repeats.errors:
        yield Problem(f"{label}: {len(repeats.errors)} searches failed: {repeats.errors[0]}")
