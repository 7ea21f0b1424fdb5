"""Collections, and uploads and searches over gRPC."""

import math
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

import grpc
from qdrant_client import grpc as api

from .data import HITS, Dataset, Matrix, normalized
from .rest import HOST, TIMEOUT_SECONDS, Json
from .server import Server, wait_until

NAME = "c"
PATH = f"/collections/{NAME}"
BATCH = 256
SEARCHES_PER_BATCH = 50
GREEN_SECONDS = 3
REQUEST_TIMEOUT_SECONDS = 120


def connect(server: Server) -> Any:
    options = [("grpc.use_local_subchannel_pool", 1)]
    return grpc.insecure_channel(f"{HOST}:{server.grpc_port}", options)


def create(server: Server, data: Dataset, name: str = NAME, **settings: Any) -> None:
    vectors = {"size": data.vectors.shape[1], "distance": "Cosine"} | settings.pop("vectors", {})
    server.call("PUT", f"/collections/{name}", {"vectors": vectors} | settings)


def index_field(server: Server, field: str, schema: str | Json, name: str = NAME) -> None:
    index = {"field_name": field, "field_schema": schema}
    server.call("PUT", f"/collections/{name}/index?wait=true", index)


def upsert_points(
    data: Dataset, rows: slice, name: str = NAME, fill: Callable[[Any, int], None] | None = None
) -> Any:
    """Returns a request that waits until it is applied.

    `fill` adds to the gRPC point of a row, and may add named vectors.
    """
    # A serialized vector ends with its little-endian floats. Parsing that is much cheaper than
    # setting the numbers one by one.
    dimensions = data.vectors.shape[1]
    header = api.DenseVector(data=[0] * dimensions).SerializeToString()[: -4 * dimensions]
    request = api.UpsertPoints(collection_name=name, wait=True)
    for row, vector in enumerate(normalized(data.vectors[rows]).astype("<f4"), rows.start):
        point = request.points.add()
        point.id.num = row
        if data.encoded_payloads:
            point.MergeFromString(data.encoded_payloads[row])
        if fill:
            fill(point, row)
        named = point.HasField("vectors")
        default = point.vectors.vectors.vectors[""] if named else point.vectors.vector
        default.dense.MergeFromString(header + vector.tobytes())
    return request


def upload(
    server: Server,
    data: Dataset,
    name: str = NAME,
    fill: Callable[[Any, int], None] | None = None,
    shard_key: str | None = None,
) -> None:
    """Upserts all points in two streams."""

    def send(first: int) -> None:
        request = upsert_points(data, slice(first, first + BATCH), name, fill)
        if shard_key:
            request.shard_key_selector.shard_keys.add(keyword=shard_key)
        points.Upsert(request, timeout=TIMEOUT_SECONDS)

    with connect(server) as channel, ThreadPoolExecutor(2) as pool:
        points = api.PointsStub(channel)
        list(pool.map(send, range(0, len(data.vectors), BATCH)))


def is_green(server: Server, name: str = NAME) -> bool:
    info = server.call("GET", f"/collections/{name}")
    if info["status"] == "red":
        raise RuntimeError(f"the collection is red: {info['optimizer_status']}")
    return bool(info["status"] == "green")


def await_index(server: Server, name: str = NAME, green_seconds: float = GREEN_SECONDS) -> None:
    """Waits until the collection has been green for that long."""
    busy_at = time.monotonic()

    def is_settled() -> bool:
        nonlocal busy_at
        if not is_green(server, name):
            busy_at = time.monotonic()
        return time.monotonic() - busy_at > green_seconds

    wait_until(is_settled, 0.5)


def count(server: Server, name: str = NAME) -> int:
    return int(server.call("POST", f"/collections/{name}/points/count", {"exact": True})["count"])


@dataclass
class Searches:
    results: list[list[int]]
    latencies_ms: list[float]
    cpu_ms_each: float


def nearest(vector: Matrix) -> Any:
    return api.Query(nearest=api.VectorInput(dense=api.DenseVector(data=vector.tolist())))


def search(server: Server, queries: Matrix, rounds: int = 1, **options: Any) -> Searches:
    return send_queries(server, [{"query": nearest(query)} | options for query in queries], rounds)


def send_queries(server: Server, queries: list[Json], rounds: int) -> Searches:
    """Sends the queries one after the other over gRPC."""
    return send_singly(server, [message(query).SerializeToString() for query in queries] * rounds)


def trace_reads(
    server: Server, queries: list[Json], seconds: float = math.inf
) -> tuple[Searches, list[float]]:
    """Sends queries until the time is up, and also returns the KB read from disk during each."""
    requests = [message(query).SerializeToString() for query in queries]
    kilobytes: list[float] = []

    def traced() -> Iterator[bytes]:
        end = time.monotonic() + seconds
        for request in requests:
            before = server.read_mb()
            yield request
            kilobytes.append(1000 * (server.read_mb() - before))
            if time.monotonic() > end:
                return

    return send_singly(server, traced()), kilobytes


def send_singly(server: Server, requests: Iterable[bytes]) -> Searches:
    with connect(server) as channel:
        return exchange(
            server, channel, "Query", requests, lambda body: [api.QueryResponse.FromString(body)]
        )


def send_batches(server: Server, channel: Any, queries: list[Json]) -> Searches:
    """Batches on an open channel leave little of the CPU time to the transport."""
    messages = list(map(message, queries))
    batches = [
        api.QueryBatchPoints(
            collection_name=NAME, query_points=messages[first : first + SEARCHES_PER_BATCH]
        ).SerializeToString()
        for first in range(0, len(messages), SEARCHES_PER_BATCH)
    ]
    return exchange(
        server,
        channel,
        "QueryBatch",
        batches,
        lambda body: api.QueryBatchResponse.FromString(body).result,
    )


def message(query: Json) -> Any:
    return api.QueryPoints(**{"collection_name": NAME, "limit": HITS} | query)


def exchange(
    server: Server,
    channel: Any,
    method: str,
    requests: Iterable[bytes],
    parse: Callable[[bytes], Iterable[Any]],
) -> Searches:
    """`parse` returns a message for each search of a response."""
    send = channel.unary_unary(f"/qdrant.Points/{method}")
    responses, latencies_ms = [], []
    cpu = server.cpu_seconds()
    for request in requests:
        began = time.perf_counter()
        responses.append(send(request, timeout=REQUEST_TIMEOUT_SECONDS))
        latencies_ms.append(1000 * (time.perf_counter() - began))
    cpu = server.cpu_seconds() - cpu
    results = [[hit.id.num for hit in each.result] for body in responses for each in parse(body)]
    return Searches(results, latencies_ms, 1000 * cpu / len(results))
