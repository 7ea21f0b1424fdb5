"""`sampo load` and `sampo import`, beside plain uploads. The server's executable runs them."""

import os
import random
import re
import resource
import signal
import subprocess
import time
from collections.abc import Callable
from contextlib import closing
from functools import partial
from pathlib import Path

import numpy as np
from qdrant_client import QdrantClient

from .data import Dataset, Matrix, normalized, rounded
from .rest import Json
from .scenario import Options, Problem, Steps
from .server import Server, wait_until
from .traffic import repeating, upsert
from .workload import BATCH, NAME, PATH, REQUEST_TIMEOUT_SECONDS, await_index, count, create

WARM_UP_ROWS = 20_000
EXIT_DIFFERENT = 9
HALFWAY = r"([5-9]\d|100)%"  # The progress of a small run skips steps.
FLUSH_SECONDS = 8  # Longer than the flush interval.


def run(server: Server, *arguments: object, status: int = 0, kill_at: str | None = None) -> str:
    """Runs a command with a small heap, and returns its output. `kill_at` is a pattern."""
    lines = []
    with subprocess.Popen(
        [server.executable, *map(str, arguments), "--url", server.url],
        env=os.environ | {"SAMPO_CLI_OPTS": "-Xmx256m"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        for line in process.stdout or ():
            lines.append(line)
            if kill_at and re.search(kill_at, line):
                process.kill()
    if process.returncode != (-signal.SIGKILL if kill_at else status):
        raise RuntimeError(f"{arguments[0]} exited with {process.returncode}: {lines[-5:]}")
    return "".join(lines)


def commands_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def load_command(server: Server, _: Dataset, options: Options) -> Steps:
    """Loads one Parquet row group without indexing, and compares with `upload_collection`."""
    data = Dataset.random(options.points or 1_000_000, 256)
    vectors, file = normalized(data.vectors), server.folder / "points.parquet"
    load = partial(run, server, "load", file, "--collection", NAME, "--json")

    def recreate() -> None:
        server.call("DELETE", PATH)
        unindexed = {"indexing_threshold": 0}
        create(server, data, vectors={"distance": "Dot"}, optimizers_config=unindexed)

    def upload(rows: int, prefer_grpc: bool) -> None:
        client = QdrantClient(
            server.url, grpc_port=server.grpc_port, prefer_grpc=prefer_grpc, timeout=300
        )
        with closing(client):
            client.upload_collection(NAME, vectors[:rows], ids=range(rows))

    def clocks() -> list[float]:
        client = time.process_time() + commands_cpu_seconds()
        return [time.monotonic(), client, server.cpu_seconds()]

    def measure(label: str, rows: int, fill: Callable[[int], object]) -> Steps:
        recreate()
        before = clocks()
        fill(rows)
        wait_until(lambda: count(server) == rows, 0.05, 300)
        seconds, client_cpu, server_cpu = np.subtract(clocks(), before).tolist()
        yield f"{label}: points per second", rows / seconds
        yield f"{label}: client CPU µs per point", 1e6 * client_cpu / rows
        yield f"{label}: server CPU µs per point", 1e6 * server_cpu / rows

    server.start()
    few = min(WARM_UP_ROWS, len(vectors))
    write_parquet(file, vectors[:few])
    yield from measure("warming up, gRPC", few, partial(upload, prefer_grpc=True))
    yield from measure("warming up, sampo load", few, lambda _rows: load())
    write_parquet(file, vectors)
    tenth = max(1, len(vectors) // 10)
    yield from measure("upload_collection, REST", tenth, partial(upload, prefer_grpc=False))
    yield from measure("upload_collection, gRPC", len(vectors), partial(upload, prefer_grpc=True))
    yield from measure("sampo load", len(vectors), lambda _rows: load())

    recreate()
    load(kill_at=f"Loaded {HALFWAY}")
    yield "killed halfway: rows kept", int(re.findall(r'"unchanged"\D+(\d+)', load())[0])
    run(server, "export", NAME, export := server.folder / "export.parquet")
    if not holds(export, vectors):
        yield Problem("the export differs from the loaded file")


def write_parquet(file: Path, vectors: Matrix) -> None:
    import pyarrow as pa  # Only this scenario needs it.
    import pyarrow.parquet as pq

    lists = pa.FixedSizeListArray.from_arrays(vectors.ravel(), vectors.shape[1])
    table = pa.table({"id": np.arange(len(vectors)), "vector": lists})
    pq.write_table(table, file, row_group_size=len(vectors))


def holds(file: Path, vectors: Matrix) -> bool:
    import pyarrow.parquet as pq

    table = pq.read_table(file)
    numbers = table["vector"].combine_chunks().flatten().to_numpy()
    has_ids = np.array_equal(table["id"].to_numpy(), np.arange(len(vectors)))
    return has_ids and np.array_equal(numbers, vectors.ravel())


def import_command(source: Server, data: Dataset, options: Options) -> Steps:
    """Imports from a server under writes, and compares the target's CPU with a plain upload."""
    target, rows, numbers = source.add_peer(), range(len(data.vectors)), random.Random(1)
    for server in (source, target):
        # The warm-up would add the same to both figures, and so hide their difference.
        server.environment |= {"SAMPO_JAVA_OPTS": "-Xmx512m", "QDRANT__STORAGE__WARM_UP": "false"}

    def cpu_until_indexed(server: Server, since: float) -> float:
        await_index(server, green_seconds=options.scaled(FLUSH_SECONDS))
        return server.cpu_seconds() - since

    def write(number: int) -> None:
        """Deletes, inserts and overwrites random points in turn."""
        row = numbers.choice(rows)
        if number % 3 == 0:
            source.call("POST", f"{PATH}/points/delete?wait=true", {"points": [row]})
            return
        point = {
            "id": len(rows) + number if number % 3 == 1 else numbers.choice(rows),
            "vector": rounded(data.vectors[row]),
            "payload": data.payloads[row] if data.payloads else {},
        }
        source.call("PUT", f"{PATH}/points?wait=true", {"points": [point]})

    def measure(label: str, command: Callable[[], object]) -> Steps:
        began, cpu, source_cpu = time.monotonic(), commands_cpu_seconds(), source.cpu_seconds()
        command()
        yield f"{label}: s", time.monotonic() - began
        yield f"{label}: CPU s of the command", commands_cpu_seconds() - cpu
        yield f"{label}: CPU s of the source", source.cpu_seconds() - source_cpu

    batches = (list(rows[first : first + BATCH]) for first in rows[::BATCH])
    requests = [upsert(data, batch, data.vectors[batch]) for batch in batches]
    source.start()
    cpu, began = source.cpu_seconds(), time.monotonic()
    create(source, data)
    with source.connection() as connection:
        for request in requests:
            connection.send(request, REQUEST_TIMEOUT_SECONDS)
    yield "plain upload: s", time.monotonic() - began
    yield "plain upload: CPU s", (upload_cpu := cpu_until_indexed(source, cpu))

    target.start()
    cpu, copy = target.cpu_seconds(), partial(run, target, "import", source.url)
    with repeating(write, pause=0.05) as writes:
        yield from measure("killed halfway", lambda: copy(kill_at=f"Pass 1: {HALFWAY}"))
        yield from measure("resumed under writes", lambda: copy(status=EXIT_DIFFERENT))
    yield "failed writes to the source", len(writes.errors)
    yield from measure("after the writes", lambda: copy("--yes"))
    yield "all three runs: CPU s of the target", (import_cpu := cpu_until_indexed(target, cpu))
    yield "import / plain upload", import_cpu / upload_cpu
    if not have_equal_points(source, target):
        yield Problem("the target differs from the source")


def have_equal_points(source: Server, target: Server) -> bool:
    scroll: Json = {"limit": BATCH, "with_vector": True, "offset": 0}
    while scroll["offset"] is not None:
        page = source.call("POST", f"{PATH}/points/scroll", scroll)
        if page != target.call("POST", f"{PATH}/points/scroll", scroll):
            return False
        scroll["offset"] = page["next_page_offset"]
    return True
