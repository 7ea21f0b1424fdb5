"""What requests cost while a process is new, and their tail once it is warm."""

import time

from .data import Dataset, normalized, rounded
from .life import summary
from .live import Meter, part, payload, search_bodies, shuffled
from .phases import percentiles
from .preloaded import launch_plain
from .rest import Request
from .scenario import Options, Steps
from .server import Server
from .traffic import upsert
from .workload import PATH, REQUEST_TIMEOUT_SECONDS, create, search
from .wrk import Wrk

IDLE_SECONDS = 60
QUIET_POINTS = 30_000
SEARCHES_PER_UPSERT = 5  # There is one upsert a second.


def writes(server: Server, data: Dataset, options: Options) -> Steps:
    """Upserts of single points that wait, without indexing, as the process ages."""
    bodies = [
        {"points": [{"id": row, "vector": rounded(query), "payload": payload(row)}]}
        for row, query in enumerate(data.queries)
    ]
    one, many = (Wrk(server, f"{PATH}/points?wait=true", bodies, n, "PUT") for n in (1, 16))

    def measure(label: str, clients: Wrk, seconds: float) -> Steps:
        meter = Meter([server])
        yield from meter.figures(label, clients.run(seconds))

    yield "s until ready", server.start()
    time.sleep(options.scaled(IDLE_SECONDS))
    yield "start and idle: CPU s", server.cpu_seconds()
    yield "idle: anonymous memory MB", server.anonymous_mb()
    create(server, data, **{"optimizers_config": {"indexing_threshold": 0}} | options.settings)
    yield from measure("one client, first 3 s", one, options.scaled(3))
    one.run(options.scaled(20))
    yield from measure("one client, after 23 s", one, options.scaled(5))
    if options.includes("warm"):
        many.run(options.lead(30))
        yield from measure("16 clients, warm", many, options.measured(10))
        yield from measure("one client, warm", one, options.measured(10))


def restarted(server: Server, data: Dataset, options: Options) -> Steps:
    if (options.peers or 1) > 1:
        raise ValueError("this scenario measures one node")
    launch_plain(server, data, options)
    yield "restart: s until ready", server.await_ready()
    yield "restart: CPU s until ready", server.cpu_seconds()


def first_searches(server: Server, data: Dataset, options: Options) -> Steps:
    """The restart of `life`, without its load and its other phases."""
    yield from restarted(server, shuffled(data), options)
    first = search(server, data.queries[:100])
    yield "restart: s for the first 100 searches", sum(first.latencies_ms) / 1000
    yield from summary("restart, first 100", first)
    yield from summary("restart, next 1,000", search(server, data.queries))


def quiet(server: Server, data: Dataset, options: Options) -> Steps:
    """A restarted node with so little traffic that only its own warm-up can make it fast."""
    data, seconds = shuffled(data), max(1, round(options.measured(60)))
    loaded = min(QUIET_POINTS, len(data.vectors) // 2)
    searches = [Request.of("POST", f"{PATH}/points/query", body) for body in search_bodies(data)]
    rows = [loaded + second % loaded for second in range(2 * seconds)]
    upserts = [upsert(data, [row], normalized(data.vectors[[row]])) for row in rows]
    yield from restarted(server, part(data, loaded), options)
    steps, began = SEARCHES_PER_UPSERT * seconds, time.monotonic()
    with server.connection() as connection:

        def send(request: Request) -> float:
            sent = time.perf_counter()
            connection.send(request, REQUEST_TIMEOUT_SECONDS)
            return 1000 * (time.perf_counter() - sent)

        for label, first in (("first period", 0), ("second period", steps)):
            cpu, search_ms, upsert_ms = server.cpu_seconds(), [], []
            for step in range(first, first + steps):
                time.sleep(max(0, began + step / SEARCHES_PER_UPSERT - time.monotonic()))
                search_ms.append(send(searches[step % len(searches)]))
                if (step + 1) % SEARCHES_PER_UPSERT == 0:
                    upsert_ms.append(send(upserts[step // SEARCHES_PER_UPSERT]))
            yield f"{label}: CPU s", server.cpu_seconds() - cpu
            yield f"{label}: first search ms", search_ms[0]
            yield from percentiles(f"{label}: search", search_ms)
            yield from percentiles(f"{label}: upsert", upsert_ms)
    yield "anonymous memory MB", server.anonymous_mb()
