"""Many small tenants on one node with a small heap, whose idle shards close."""

import random
import time
from itertools import cycle
from statistics import median

from .data import HITS, Dataset, rounded
from .peers import form
from .phases import idle, percentiles
from .rest import TIMEOUT_SECONDS, Connection, Json, Request
from .scenario import Options, Problem, Steps
from .server import Server, wait_until
from .workload import PATH, create, upload

POINTS = 100
VECTORS = {"size": 16, "distance": "Dot"}
INDEX = {"field_name": "text", "field_schema": "text"}
SETTLE_SECONDS = 150  # Until the compiler has finished, and periodic collections have paused.


def small_node(idle_seconds: int) -> dict[str, str]:
    return {
        "SAMPO_JAVA_OPTS": "-Xmx512m",
        "QDRANT__STORAGE__RESIDENCY__IDLE_SEC": str(idle_seconds),
    }


def tenant_collections(server: Server, _: Dataset, options: Options) -> Steps:
    server.environment |= small_node(5)
    server.start()
    yield from fill(server, options, as_keys=False)


def tenant_keys(server: Server, _: Dataset, options: Options) -> Steps:
    form(server, 1, **small_node(5))
    yield from fill(server, options, as_keys=True)


def fill(server: Server, options: Options, as_keys: bool) -> Steps:
    tenants = options.tenants or 50_000
    group = min(1_000, tenants // 5)
    numbers = random.Random(1)

    def address(name: str) -> tuple[str, Json]:
        return (PATH, {"shard_key": name}) if as_keys else (f"/collections/{name}", {})

    def add(connection: Connection, name: str) -> None:
        path, key = address(name)
        if as_keys:
            connection.call("PUT", f"{path}/shards", key)
        else:
            connection.call("PUT", path, {"vectors": VECTORS})
            connection.call("PUT", f"{path}/index?wait=true", INDEX)
        points = [
            {
                "id": row,
                "vector": numbers.choices(range(-99, 100), k=16),
                "payload": {"text": f"{name} word{numbers.randrange(200)}"},
            }
            for row in range(POINTS)
        ]
        connection.call("PUT", f"{path}/points?wait=true", key | {"points": points})

    def is_served(connection: Connection, name: str) -> bool:
        path, key = address(name)
        own = {"filter": {"must": [{"key": "text", "match": {"text": name}}]}}
        return bool(connection.call("POST", f"{path}/points/count", key | own)["count"] == POINTS)

    empty_mb = closed_heap_mb(server)
    yield from at_rest(server, options, "empty")
    if as_keys:
        server.call("PUT", PATH, {"vectors": VECTORS, "sharding_method": "custom"})
        server.call("PUT", f"{PATH}/index?wait=true", INDEX)
    names = [f"t{number}" for number in range(tenants)]
    clock_ms = [1000 * server.cpu_seconds()]
    with server.connection() as connection:
        for name in names:
            add(connection, name)
            clock_ms.append(1000 * server.cpu_seconds())
    yield f"one of the second {group:,}: CPU ms", (clock_ms[2 * group] - clock_ms[group]) / group
    yield f"one of the last {group:,}: CPU ms", (clock_ms[-1] - clock_ms[-1 - group]) / group
    yield "closed shard: kB of heap", 1000 * (closed_heap_mb(server) - empty_mb) / tenants
    yield from at_rest(server, options, "full")
    with server.connection() as connection:
        if lost := [name for name in names if not is_served(connection, name)]:
            yield Problem(f"{len(lost)} tenants lack points after the restart, such as {lost[0]}")


def await_closed(server: Server) -> None:
    wait_until(lambda: not server.has_open_shards(), 0.2)
    time.sleep(0.2)


def closed_heap_mb(server: Server) -> float:
    await_closed(server)
    return server.live_heap_mb()


def at_rest(server: Server, options: Options, label: str) -> Steps:
    if options.includes("idle"):
        time.sleep(options.scaled(SETTLE_SECONDS))
        yield from idle([server], options.scaled(50), f"{label}, idle")
    if options.includes("restart"):
        yield f"{label}, restart: s until ready", server.restart()
        yield f"{label}, restart: CPU s", server.cpu_seconds()


def reopen(server: Server, _: Dataset, options: Options) -> Steps:
    """Compares the search that opens a closed shard with those that follow."""
    data = Dataset.random(options.points or 10_000, 384)
    data.payloads = [{"text": f"some word{row % 200}"} for row in range(len(data.vectors))]
    bodies = ({"query": rounded(query), "limit": HITS} for query in data.queries)
    requests = cycle([Request.of("POST", f"{PATH}/points/query", body) for body in bodies])
    server.environment |= small_node(1)
    server.start()
    create(server, data, vectors={"distance": "Dot"})
    upload(server, data)
    closed_ms, open_ms = [], []
    with server.connection() as connection:

        def search_ms() -> float:
            began = time.perf_counter()
            connection.send(next(requests), TIMEOUT_SECONDS)
            return 1000 * (time.perf_counter() - began)

        for _search in range(options.repeats(5_000)):
            search_ms()
        for _round in range(options.repeats(30)):
            await_closed(server)
            closed_ms.append(search_ms())
            open_ms += [search_ms() for _search in range(20)]
    yield from percentiles("closed shard: search", closed_ms)
    yield from percentiles("open shard: search", open_ms)
    yield "closed / open", median(closed_ms) / median(open_ms)
