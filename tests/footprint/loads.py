"""What a load costs a node whose code is already compiled."""

from functools import cache

from .data import Dataset
from .jobs import work_seconds
from .phases import load
from .scenario import Options, Steps, Turn
from .server import Server
from .workload import PATH, await_index, create, search, upload

WIDE_POINTS = 30_000
WIDE_DIMENSIONS = 1_536


@cache
def widened(data: Dataset) -> Dataset:
    return data.head(WIDE_POINTS).widened(WIDE_DIMENSIONS)


def warm_load(server: Server, data: Dataset, options: Options) -> Steps:
    """Loads into a new node, and then measures further loads without the compilers."""
    # A compiler thread that ends would take its CPU time with it.
    server.environment["SAMPO_JAVA_OPTS"] = "-XX:-UseDynamicNumberOfCompilerThreads"
    # The warm-up of searches would run on into the measured loads.
    server.environment["QDRANT__STORAGE__WARM_UP"] = "false"
    server.start()
    yield from load(server, data, options)
    for points in (data, widened(data)):
        server.call("DELETE", PATH)
        yield Turn()
        label = f"warm load of {points.vectors.shape[1]:,} dimensions"
        create(server, points, **options.settings)
        cpu, written = work_seconds(server), server.written_mb()
        upload(server, points)
        await_index(server)
        yield f"{label}: CPU s", work_seconds(server) - cpu
        yield f"{label}: MB written", server.written_mb() - written
        yield f"{label}: recall", points.recall(search(server, points.queries).results)
