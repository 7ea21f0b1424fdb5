"""Searches with page cache for only a part of the files.

It yields no `Turn`, so no other server is alive to compete for the memory.
"""

import time
from functools import cache
from random import Random
from statistics import mean
from typing import Any

import grpc
from qdrant_client import grpc as api

from .conditions import PLAIN_VALUES, Range, Search, Truth
from .data import Dataset
from .filters import draw_range
from .limits import LIMITS
from .phases import await_quiet, memory, percentiles
from .preloaded import await_sealed, start_loaded
from .scenario import Options, Problem, Steps
from .server import Server
from .workload import PATH, trace_reads

UNFILTERED = "no filter"
NOTICE_SECONDS = 10  # For the server to notice the limit.
MAX_HALF_SECONDS = 45
ON_DISK = {
    "vectors": {"": {"on_disk": True}},
    "hnsw_config": {"on_disk": True},
    "quantization_config": {"binary": {"always_ram": True}},
}
RESCORING = api.SearchParams(
    quantization=api.QuantizationSearchParams(rescore=True, oversampling=8)
)


@cache  # All servers share them.
def prepare(data: Dataset) -> tuple[dict[str, list[Search]], Truth]:
    """The filters vary, or the matches of one would stay in the cache."""
    points, random = len(data.vectors), Random(1)
    draws = {
        UNFILTERED: lambda _: None,
        "indexed 1 %": lambda _: draw_range(points, 0.01, random),
        "indexed 10 %": lambda _: draw_range(points, 0.1, random),
        "unindexed 1 %": lambda n: Range("plain", n % PLAIN_VALUES, n % PLAIN_VALUES + 1),
    }
    queries = range(len(data.queries))
    cases = {name: [Search(n, draw(n)) for n in queries] for name, draw in draws.items()}
    return cases, Truth(data, (each for searches in cases.values() for each in searches))


def scarce(server: Server, data: Dataset, options: Options) -> Steps:
    limit = LIMITS[options.limit_by]()
    cases, truth = prepare(data)
    yield from start_loaded(server, data, options)
    yield "files: MB", (files_mb := server.disk_mb())
    yield "page cache: MB", (cache_mb := options.cache_share * files_mb)

    def restart() -> None:
        server.restart(cold_cache=True)
        await_quiet(server, options)

    def measure(label: str, searches: list[Search], params: Any) -> Steps:
        """The first half of the queries fills the cache, and only the second is counted."""
        half, seconds = len(searches) // 2, options.scaled(MAX_HALF_SECONDS)
        requests = [search.request(data) | {"params": params} for search in searches]
        try:
            trace_reads(server, requests[:half], seconds)
            counted, kilobytes = trace_reads(server, requests[half:], seconds)
        except grpc.RpcError as error:
            server.check_alive()
            yield Problem(f"{label}: {error.code().name} {error.details()}")
            return
        yield f"{label}: searches", len(kilobytes)
        yield f"{label}: KB read, mean", mean(kilobytes)
        yield f"{label}: KB read, most", max(kilobytes)
        yield f"{label}: CPU ms", counted.cpu_ms_each
        yield from percentiles(f"{label}:", counted.latencies_ms)
        yield f"{label}: recall", truth.recall(searches[half:], counted.results)

    def under_limit(label: str, names: list[str], params: Any = None) -> Steps:
        with limit.applied(server, cache_mb, restart):
            time.sleep(options.scaled(NOTICE_SECONDS))
            await_quiet(server, options)
            for name in names:
                yield from measure(f"{label}, {name}", cases[name], params)
            yield from memory(server, label)

    yield from under_limit(
        "defaults", list(cases) if options.includes("filtered") else [UNFILTERED]
    )
    if options.includes("on_disk"):
        server.restart()
        server.call("PATCH", PATH, ON_DISK)
        await_sealed(server, options)
        yield from under_limit("on disk", [UNFILTERED], RESCORING)
