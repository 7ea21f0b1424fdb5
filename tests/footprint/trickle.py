"""The cost of indexing under inserts that are too slow to count as a bulk upload."""

import math
import time

from qdrant_client import grpc as api

from .data import Dataset
from .phases import await_quiet
from .scenario import Options, Steps, Turn
from .server import Server
from .workload import (
    PATH,
    REQUEST_TIMEOUT_SECONDS,
    await_index,
    connect,
    create,
    message,
    nearest,
    upload,
    upsert_points,
)

SECONDS = 200
STEPS_PER_SECOND = 10
VECTOR_BYTES_PER_STEP = 90_000
WARM_UP_POINTS = 20_000
INDEXING_THREADS = "sampo-backgroun"
SEARCH_THREADS = "sampo-reads"


def trickle(server: Server, data: Dataset, options: Options) -> Steps:
    """Fills an empty collection in steps, each of which is an insert and a search.

    The servers take turns at each step. The figures by thread exist only for Sampo.
    """
    data = data.head(len(data.vectors))
    searches = [message({"query": nearest(query)}) for query in data.queries]
    batch = math.ceil(VECTOR_BYTES_PER_STEP / (4 * data.vectors.shape[1]))
    steps = min(options.repeats(SECONDS * STEPS_PER_SECOND), len(data.vectors) // batch)
    server.start()
    with connect(server) as channel:
        points = api.PointsStub(channel)
        create(server, data, **options.settings)
        upload(server, data.head(WARM_UP_POINTS))
        for search in searches:
            points.Query(search, timeout=REQUEST_TIMEOUT_SECONDS)
        await_index(server)
        server.call("DELETE", PATH)
        create(server, data, **options.settings)
        await_quiet(server, options)
        yield Turn()
        cpu, written = server.cpu_seconds() - server.compiler_cpu_seconds(), server.written_mb()
        indexing = server.thread_cpu_seconds(INDEXING_THREADS)
        searching = server.thread_cpu_seconds(SEARCH_THREADS)
        began = time.monotonic()
        for step in range(steps):
            yield Turn(max(0, began + step / STEPS_PER_SECOND - time.monotonic()))
            rows = slice(step * batch, (step + 1) * batch)
            points.Upsert(upsert_points(data, rows), timeout=REQUEST_TIMEOUT_SECONDS)
            points.Query(searches[step % len(searches)], timeout=REQUEST_TIMEOUT_SECONDS)
    searching = server.thread_cpu_seconds(SEARCH_THREADS) - searching
    await_index(server)
    yield "points", steps * batch
    yield "indexing: CPU s", server.thread_cpu_seconds(INDEXING_THREADS) - indexing
    yield "a search: CPU ms", 1000 * searching / steps
    yield "all but compilation: CPU s", server.cpu_seconds() - server.compiler_cpu_seconds() - cpu
    yield "MB written", server.written_mb() - written
