"""Searches that saturate a node or a cluster, first at rest and then beside a stream of writes."""

import time
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from typing import Any, NamedTuple

import numpy as np
from qdrant_client import grpc as api

from .data import HITS, TIE, Dataset, Matrix, normalized, rounded
from .phases import cpu_seconds, percentiles
from .preloaded import await_started, launch_plain, plain_layout
from .rest import Json
from .scenario import Options, Steps
from .server import MB, Server
from .workload import (
    NAME,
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
from .wrk import Saturation, Wrk, run_together

CLIENTS = 8
LEAD_SECONDS = 40
SECONDS = 60
SHARE_AT_REST = 0.25  # Of the time beside writes.
QUERIES_PER_PROBE = 2
PROBES_PER_SCAN = 50
SCRATCH = "scratch"
SCRATCH_BYTES_PER_SHARD = 12_000_000  # A little more than the default `indexing_threshold`.


class Write(NamedTuple):
    """Gives each id the vector of a row of the data."""

    ids: Matrix
    rows: Matrix


class Probe(NamedTuple):
    """What a search returned right after a write was acknowledged."""

    found_written: bool
    hits_by_query: dict[int, list[int]]


def stream(server: Server, data: Dataset, options: Options) -> Steps:
    return inserts(server, shuffled(data), options, points_per_second=500)


def rush(server: Server, data: Dataset, options: Options) -> Steps:
    return inserts(server, shuffled(data), options, points_per_second=1_000)


def inserts(server: Server, data: Dataset, options: Options, points_per_second: int) -> Steps:
    loaded, batch = len(data.vectors) // 2, 100
    rows = np.arange(loaded, len(data.vectors))[: points_per_second * whole_seconds(options)]
    writes = [Write(each, each) for each in split(rows, batch)]
    return beside(server, data, options, loaded, writes, batch / points_per_second)


def overwrites(server: Server, data: Dataset, options: Options) -> Steps:
    """The overwritten points exchange their vectors, so the distribution stays the same."""
    data, random = shuffled(data), np.random.default_rng(7)
    points_per_second, batch = 100, 10
    ids = random.permutation(len(data.vectors))[: points_per_second * whole_seconds(options)]
    writes = list(map(Write, split(ids, batch), split(random.permutation(ids), batch), strict=True))
    return beside(server, data, options, len(data.vectors), writes, batch / points_per_second)


def whole_seconds(options: Options) -> int:
    return max(1, round(options.measured(SECONDS)))  # `wrk` takes no fractions.


def split(rows: Matrix, batch: int) -> list[Matrix]:
    return np.split(rows, range(batch, len(rows), batch))


@cache
def shuffled(data: Dataset) -> Dataset:
    """A data set may be sorted by topic, which would keep new points away from the old ones."""
    rows = np.random.default_rng(6).permutation(len(data.vectors))
    return Dataset(data.vectors[rows], data.queries, list(map(payload, range(len(rows)))))


def payload(row: int) -> Json:
    return {"n": row, "tag": f"tag {row % 100}"}


def part(data: Dataset, points: int) -> Dataset:
    return Dataset(data.vectors[:points], data.queries, (data.payloads or [])[:points])


def search_bodies(data: Dataset) -> list[Json]:
    return [{"query": rounded(q), "limit": HITS, "with_payload": True} for q in data.queries[:500]]


def beside(
    server: Server, data: Dataset, options: Options, loaded: int, writes: list[Write], period: float
) -> Steps:
    requests = [exchange_of(data, number, write) for number, write in enumerate(writes)]
    peers = launch_plain(server, part(data, loaded), options)
    await_started(peers, options)
    rehearse(peers, data, options)
    each = -(-CLIENTS // len(peers))
    clients = [Wrk(peer, f"{PATH}/points/query", search_bodies(data), each) for peer in peers]
    run_together(clients, options.lead(LEAD_SECONDS))
    seconds = period * len(writes)
    meter = Meter(peers)
    at_rest = run_together(clients, SHARE_AT_REST * seconds)
    yield from meter.figures("at rest", at_rest)
    written = sum(peer.written_mb() for peer in peers)
    with connect(server) as channel, ThreadPoolExecutor(1) as pool:
        meter = Meter(peers)
        writer = pool.submit(write_paced, channel, requests, period)
        busy = run_together(clients, seconds)
        yield from meter.figures("beside writes", busy)
        latencies_ms, probes = writer.result()
    yield "beside writes: share of the rate at rest", busy.per_second / at_rest.per_second
    yield from percentiles("writes:", latencies_ms)
    sent = 4 * data.vectors.shape[1] * sum(len(write.ids) for write in writes) / MB
    yield "bytes written per byte", (sum(peer.written_mb() for peer in peers) - written) / sent
    yield "anonymous memory MB", sum(peer.anonymous_mb() for peer in peers)
    yield "acknowledged points not found", sum(not probe.found_written for probe in probes)
    yield "beside writes: recall, %", 100 * probed_recall(data, loaded, writes, probes)


def rehearse(peers: list[Server], data: Dataset, options: Options) -> None:
    """A server that starts from a copy has compiled neither its writes nor its indexing."""
    points = len(peers) * SCRATCH_BYTES_PER_SHARD // (4 * data.vectors.shape[1])
    create(peers[0], data, SCRATCH, **plain_layout(len(peers)) | options.settings)
    upload(peers[0], part(data, min(points, options.repeats(points))), SCRATCH)
    for peer in peers:
        await_index(peer, SCRATCH, green_seconds=options.scaled(3))
    peers[0].call("DELETE", f"/collections/{SCRATCH}")


class Meter:
    """The CPU time of servers since its creation."""

    def __init__(self, servers: list[Server]) -> None:
        self._servers = servers
        self._cpu, self._compiling = self._read()

    def _read(self) -> tuple[float, float]:
        return cpu_seconds(self._servers), sum(s.compiler_cpu_seconds() for s in self._servers)

    def figures(self, label: str, served: Saturation) -> Steps:
        cpu, compiling = self._read()
        cpu, compiling = cpu - self._cpu, compiling - self._compiling
        yield f"{label}: requests per second", served.per_second
        yield f"{label}: CPU ms", 1000 * cpu / served.requests
        yield f"{label}: % of it for compilation", 100 * compiling / cpu
        yield f"{label}: p50 ms", served.p50_ms
        yield f"{label}: p99 ms", served.p99_ms


class Exchange(NamedTuple):
    """A serialized upsert, and the batch of searches that follows its acknowledgement."""

    upsert: bytes
    searches: bytes
    last_id: int
    queries: list[int]


def exchange_of(data: Dataset, number: int, write: Write) -> Exchange:
    ids = write.ids.tolist()
    points = Dataset(data.vectors[write.rows], data.queries, list(map(payload, ids)))
    upsert = upsert_points(points, slice(0, len(ids)))
    for point, point_id in zip(upsert.points, ids, strict=True):
        point.id.num = point_id
    first = QUERIES_PER_PROBE * number
    queries = [query % len(data.queries) for query in range(first, first + QUERIES_PER_PROBE)]
    vectors = [normalized(points.vectors[-1]), *data.queries[queries]]
    searches = api.QueryBatchPoints(
        collection_name=NAME, query_points=[message({"query": nearest(v)}) for v in vectors]
    )
    return Exchange(upsert.SerializeToString(), searches.SerializeToString(), ids[-1], queries)


def write_paced(
    channel: Any, exchanges: list[Exchange], period: float
) -> tuple[list[float], list[Probe]]:
    """A latency counts from the time for which the write was planned."""
    upsert = channel.unary_unary("/qdrant.Points/Upsert")
    search = channel.unary_unary("/qdrant.Points/QueryBatch")
    latencies_ms, probes, began = [], [], time.perf_counter()
    for number, each in enumerate(exchanges):
        due = began + number * period
        time.sleep(max(0, due - time.perf_counter()))
        upsert(each.upsert, timeout=REQUEST_TIMEOUT_SECONDS)
        latencies_ms.append(1000 * (time.perf_counter() - due))
        body = search(each.searches, timeout=REQUEST_TIMEOUT_SECONDS)
        own, *others = (batch.result for batch in api.QueryBatchResponse.FromString(body).result)
        found = any(hit.id.num == each.last_id and hit.score > 0.99 for hit in own)
        hits = ([hit.id.num for hit in result] for result in others)
        probes.append(Probe(found, dict(zip(each.queries, hits, strict=True))))
    return latencies_ms, probes


def probed_recall(data: Dataset, loaded: int, writes: list[Write], probes: list[Probe]) -> float:
    """Compares each probe with brute force on the points that had been acknowledged by then."""
    vectors, shares = normalized(data.vectors), []
    row_of = np.arange(len(vectors))
    exists = row_of < loaded
    for first in range(0, len(probes), PROBES_PER_SCAN):
        block = slice(first, first + PROBES_PER_SCAN)
        queries = [query for probe in probes[block] for query in probe.hits_by_query]
        scores_by_query = dict(zip(queries, data.queries[queries] @ vectors.T, strict=True))
        for write, probe in zip(writes[block], probes[block], strict=True):
            row_of[write.ids], exists[write.ids] = write.rows, True
            for query, ids in probe.hits_by_query.items():
                scores = np.where(exists, scores_by_query[query][row_of], -np.inf)
                threshold = np.partition(scores, -HITS)[-HITS]
                shares.append((scores[ids] >= threshold - TIE).sum() / HITS)
    return float(np.mean(shares))
