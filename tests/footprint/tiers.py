"""A node in a container of each size that the sizing page names, which loads and then searches.

It yields no `Turn`, so no other server is alive to compete for the memory.
"""

import shutil
import time
from functools import cache
from itertools import chain
from statistics import mean

from .catalog import select
from .data import Dataset
from .jobs import work_seconds
from .life import throughput
from .limits import Cgroup
from .phases import await_quiet, percentiles
from .preloaded import SEALED_SECONDS, await_sealed
from .scenario import Options, Steps
from .server import MB, Server
from .workload import PATH, create, nearest, trace_reads, upload

TENTH = "a tenth of the points"
# The bytes of page cache per point in each tier: a constant, and the bytes per dimension.
TIERS = {
    TENTH: (256, 4.625),
    "vectors": (256, 4.625),
    "graph": (256, 0.625),
    "links and codes": (152, 0.125),
    "codes": (12, 0.125),
}
CACHE_SHARE = 0.7  # Of a container, after the heap's quarter and the JVM's tables for it.
PROCESS_MB = 500  # What the JVM needs whatever its heap.
MAX_HALF_SECONDS = 30
WARM_UP_SECONDS = 40  # Of the 16 clients, for the JIT compilers.


@cache
def tenth(data: Dataset) -> Dataset:
    return Dataset(data.vectors[::10], data.queries)


def container_mb(tier: str, data: Dataset) -> float:
    (points, dimensions), (fixed, per_dimension) = data.vectors.shape, TIERS[tier]
    return float(points * (fixed + per_dimension * dimensions) / MB / CACHE_SHARE + PROCESS_MB)


def tiers(server: Server, data: Dataset, options: Options) -> Steps:
    # The scrub's reads and CPU time would be counted as those of the searches.
    server.environment["QDRANT__STORAGE__SCRUB_MB_PER_SEC"] = "0"
    for tier in select(options.only, TIERS):
        points = tenth(data) if tier == TENTH else data
        megabytes = container_mb(tier, points)
        yield f"{tier}: memory MB", megabytes
        with Cgroup().container(server, megabytes):
            server.start()
            for step in chain(load(server, points, options), search(server, points, options)):
                if isinstance(step, tuple):
                    yield f"{tier}: {step[0]}", step[1]
        shutil.rmtree(server.storage)


def load(server: Server, data: Dataset, options: Options) -> Steps:
    """The CPU time leaves out the JIT compilers, whose cost does not depend on the points."""
    create(server, data, **options.settings)
    cpu, written, began = work_seconds(server), server.written_mb(), time.monotonic()
    upload(server, data)
    yield "s until acknowledged", time.monotonic() - began
    await_sealed(server, options)
    yield "s until green", time.monotonic() - began - options.scaled(SEALED_SECONDS)
    yield "CPU µs per point", 1e6 * (work_seconds(server) - cpu) / len(data.vectors)
    yield "bytes written per point", MB * (server.written_mb() - written) / len(data.vectors)
    yield "segments", server.call("GET", PATH)["segments_count"]
    yield "files MB", server.disk_mb()


def search(server: Server, data: Dataset, options: Options) -> Steps:
    """One client's queries are new to the server, and only their second half is counted."""
    await_quiet(server, options)
    queries = [{"query": nearest(query)} for query in data.queries]
    half, seconds = len(queries) // 2, options.scaled(MAX_HALF_SECONDS)
    trace_reads(server, queries[half:], seconds)
    counted, kilobytes = trace_reads(server, queries[:half], seconds)
    yield "KB read", mean(kilobytes)
    yield "recall", data.recall(counted.results)
    yield from percentiles("one client:", counted.latencies_ms)
    yield from throughput(server, data, options, payloads=False, lead_seconds=WARM_UP_SECONDS)
