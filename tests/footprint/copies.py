"""What forks and archives cost, on random points."""

import time
from datetime import UTC, datetime
from statistics import median
from typing import Any

from qdrant_client import grpc as api

from .data import Dataset
from .peers import form
from .phases import spread
from .scenario import Options, Problem, Steps
from .server import MB, Server, wait_until
from .traffic import repeating
from .workload import (
    NAME,
    PATH,
    REQUEST_TIMEOUT_SECONDS,
    await_index,
    connect,
    count,
    create,
    is_green,
    upload,
    upsert_points,
)

COPY = "/collections/copy"
POINTS_PER_WRITE = 15
ARCHIVE_BATCH = 200


def fork(server: Server, _: Dataset, options: Options) -> Steps:
    """Compares a fork with a snapshot and its restore, while new points are written."""
    data = Dataset.random(options.points or 1_000_000, 128)
    peers = form(server, options.peers or 1, SAMPO_JAVA_OPTS="-Xmx512m")
    create(server, data, vectors={"distance": "Dot"}, shard_number=1, replication_factor=len(peers))
    upload(server, data)
    for peer in peers:
        await_index(peer)
    stored = len(data.vectors)

    def append(_number: int) -> None:
        nonlocal stored
        first = stored % len(data.vectors)
        request = upsert_points(data, slice(first, first + POINTS_PER_WRITE))
        for number, point in enumerate(request.points, stored):
            point.id.num = number
        api.PointsStub(channel).Upsert(request, timeout=REQUEST_TIMEOUT_SECONDS)
        stored += len(request.points)

    forks, restores, sizes = [], [], []
    with connect(server) as channel, repeating(append, pause=0.1) as writes:
        for _round in range(options.repeats(3)):
            acknowledged, began = stored, time.monotonic()
            server.call("PUT", COPY, {"metadata": {"sampo_fork_of": NAME}})
            server.call("GET", f"{COPY}/points/{acknowledged - 1}")
            forks.append(time.monotonic() - began)
            sizes.append(own_and_shared_mb(server))
            first, *others = (peer.call("GET", f"{COPY}/digest") for peer in peers)
            if count(server, "copy") < acknowledged or any(each != first for each in others):
                yield Problem("the fork lacks points, or its replicas differ")
            server.call("DELETE", COPY)
            restores.append(snapshot_and_restore(server))
    yield from spread("fork: s until the first read", forks)
    yield from spread("snapshot and restore: s", restores)
    yield "fork: own files MB", median(own for own, _shared in sizes)
    yield "fork: shared files MB", median(shared for _own, shared in sizes)
    yield "failed writes", len(writes.errors)


def own_and_shared_mb(server: Server) -> tuple[float, float]:
    paths = (server.folder / "storage/collections/copy").rglob("*")
    files = [path.stat() for path in paths if path.is_file()]
    shared = sum(file.st_size for file in files if file.st_nlink > 1)
    return (sum(file.st_size for file in files) - shared) / MB, shared / MB


def snapshot_and_restore(server: Server) -> float:
    began = time.monotonic()
    name = server.call("POST", f"{PATH}/snapshots")["name"]
    location = (server.folder / "snapshots" / NAME / name).as_uri()
    server.call("PUT", f"{COPY}/snapshots/recover", {"location": location})
    seconds = time.monotonic() - began
    server.call("DELETE", COPY)
    server.call("DELETE", f"{PATH}/snapshots/{name}")
    return seconds


def archive(server: Server, _: Dataset, options: Options) -> Steps:
    """Writes the same points with and without `sampo_changes`, in turns."""
    data = Dataset.random(options.points or 10_000, 384)
    rows = range(len(data.vectors))
    data.payloads = [{"title": f"document {row}", "group": row % 100} for row in rows]
    batches = [upsert_points(data, slice(n, n + ARCHIVE_BATCH)) for n in rows[::ARCHIVE_BATCH]]
    form(
        server,
        1,
        # A compiler thread that ends would take its CPU time with it.
        SAMPO_JAVA_OPTS="-Xmx512m -XX:-UseDynamicNumberOfCompilerThreads",
        QDRANT__STORAGE__SNAPSHOTS_CONFIG__ARCHIVE_INTERVAL_SEC="1",
    )

    def is_archived_until(moment: datetime) -> bool:
        ranges = (each for found in server.call("GET", "/archives") for each in found["ranges"])
        return any(moment < datetime.fromisoformat(each["to"]) for each in ranges)

    def prepare(archived: bool) -> None:
        metadata = {"sampo_changes": {"retain_sec": 86_400}} if archived else {}
        create(server, data, **{"metadata": metadata} | options.settings)
        wait_until(lambda: not archived or is_archived_until(datetime.fromtimestamp(0, UTC)), 0.05)

    def cpu_without_compilers() -> float:
        return server.cpu_seconds() - server.compiler_cpu_seconds()

    def write(points: Any, archived: bool) -> float:
        """Returns the CPU time until the points are stored, indexed and archived."""
        prepare(archived)
        cpu = cpu_without_compilers()
        for batch in batches:
            points.Upsert(batch, timeout=REQUEST_TIMEOUT_SECONDS)
        written = datetime.now(UTC)
        time.sleep(1.2)  # Both wait for a chunk, so that they include the same flushes.
        wait_until(lambda: is_green(server) and (not archived or is_archived_until(written)), 0.05)
        cpu = cpu_without_compilers() - cpu
        server.call("DELETE", PATH)
        if archived:
            server.call("DELETE", f"/archives/{NAME}")
        return cpu

    ratios, ages = [], []
    with connect(server) as channel:
        points = api.PointsStub(channel)
        for number in range(-options.repeats(2), options.repeats(5)):
            order = (False, True) if number % 2 else (True, False)
            cpu = {archived: write(points, archived) for archived in order}
            if number >= 0:
                ratios.append(cpu[True] / cpu[False])
        yield from spread("CPU with archiving / without", ratios)
        prepare(True)
        for _sample in range(options.repeats(200)):
            points.Upsert(upsert_points(data, slice(0, 1)), timeout=REQUEST_TIMEOUT_SECONDS)
            ages.append(server.call("GET", "/archives/status")[0].get("age_sec") or 0)
            time.sleep(0.02)
    yield "steady writes: s that the archive is behind, most", max(ages)
