"""Doubles and halves the shards of a collection on three peers, under two readers and a writer."""

import time
from collections.abc import Callable
from functools import partial
from typing import Any

from qdrant_client import grpc as api

from .data import Dataset
from .peers import change_shard_number, form
from .phases import cpu_seconds, percentiles
from .scenario import Options, Problem, Steps
from .server import Server, wait_until
from .traffic import repeating
from .workload import (
    NAME,
    REQUEST_TIMEOUT_SECONDS,
    connect,
    count,
    create,
    is_green,
    nearest,
    upload,
    upsert_points,
)

SHARDS = 4
POINTS_PER_WRITE = 15


def reshard(server: Server, data: Dataset, options: Options) -> Steps:
    """Counts until everything is indexed again."""
    peers = form(server)

    def await_green() -> None:
        wait_until(lambda: all(map(is_green, peers)), 0.1)

    def change(shards: int) -> None:
        change_shard_number(server, shards)
        await_green()

    create(server, data, **{"shard_number": SHARDS, "replication_factor": 1} | options.settings)
    upload(server, data)
    await_green()
    pause = partial(time.sleep, options.scaled(10))
    yield from under_load("warming up", peers, data, pause)
    for shards in (2 * SHARDS, SHARDS):
        yield from under_load(f"before {shards} shards", peers, data, pause)
        yield from under_load(f"to {shards} shards", peers, data, partial(change, shards))
        if (points := count(server)) != len(data.vectors):
            yield Problem(f"{len(data.vectors)} points became {points}")


def under_load(label: str, peers: list[Server], data: Dataset, work: Callable[[], None]) -> Steps:
    def read(points: Any, number: int) -> None:
        query = nearest(data.queries[number % len(data.queries)])
        request = api.QueryPoints(collection_name=NAME, query=query)
        points.Query(request, timeout=REQUEST_TIMEOUT_SECONDS)

    def write(points: Any, number: int) -> None:
        first = number * POINTS_PER_WRITE % (len(data.vectors) - POINTS_PER_WRITE)
        request = upsert_points(data, slice(first, first + POINTS_PER_WRITE))
        points.Upsert(request, timeout=REQUEST_TIMEOUT_SECONDS)

    with (
        connect(peers[0]) as one,
        connect(peers[1]) as other,
        repeating(partial(read, api.PointsStub(one)), pause=0.02) as reads,
        repeating(partial(read, api.PointsStub(other)), pause=0.02) as more_reads,
        repeating(partial(write, api.PointsStub(one)), period=0.1) as writes,
    ):
        cpu, began = cpu_seconds(peers), time.monotonic()
        work()
        seconds, cpu = time.monotonic() - began, cpu_seconds(peers) - cpu
    yield f"{label}: s", seconds
    yield f"{label}: CPU s", cpu
    yield f"{label}: failed requests", len(reads.errors + more_reads.errors + writes.errors)
    yield from percentiles(f"{label}: read", reads.latencies_ms + more_reads.latencies_ms)
    yield from percentiles(f"{label}: write", writes.latencies_ms)
