"""Measurements that several scenarios share."""

import time
from collections.abc import Callable
from typing import Any

import numpy as np

from .data import Dataset
from .scenario import Options, Steps, Turn
from .server import Server
from .workload import GREEN_SECONDS, NAME, await_index, create, upload

REST_SECONDS = 70
SETTLE_SECONDS = 45  # Between loading and measuring.
QUIET_SECONDS = 3
QUIET_CORES = 0.05
QUIET_READ_MB = 1
MAX_BUSY_SECONDS = 180


def cpu_seconds(servers: list[Server]) -> float:
    return sum(server.cpu_seconds() for server in servers)


def cost(server: Server, label: str, work: Callable[[], None], name: str = NAME) -> Steps:
    """Measures the work together with the indexing that it causes."""
    cpu, written, began = server.cpu_seconds(), server.written_mb(), time.monotonic()
    work()
    sent = time.monotonic()
    await_index(server, name)
    yield f"{label}: CPU s", server.cpu_seconds() - cpu
    yield f"{label}: s until acknowledged", sent - began
    yield f"{label}: s until green", time.monotonic() - GREEN_SECONDS - began
    yield f"{label}: MB written", server.written_mb() - written


def load(server: Server, data: Dataset, options: Options, **settings: Any) -> Steps:
    _ = data.encoded_payloads  # Not on the clock of the first server.
    create(server, data, **settings | options.settings)
    yield from cost(server, "load and index", lambda: upload(server, data))


def await_quiet(server: Server, options: Options) -> None:
    """Waits for the end of a warm-up or preload, but not for a server that never rests."""
    end = time.monotonic() + options.scaled(MAX_BUSY_SECONDS)
    while (left := end - time.monotonic()) > 0:
        cpu, read = server.cpu_seconds(), server.read_mb()
        time.sleep(min(left, QUIET_SECONDS))
        cores = (server.cpu_seconds() - cpu) / QUIET_SECONDS
        if cores < QUIET_CORES and server.read_mb() - read < QUIET_READ_MB:
            return


def memory(server: Server, label: str) -> Steps:
    yield f"{label}: anonymous memory MB", server.anonymous_mb()
    yield f"{label}: mapped files MB", server.mapped_mb()


def rest(server: Server, options: Options) -> Steps:
    if options.includes("rest"):
        yield Turn(options.scaled(REST_SECONDS))
        yield from memory(server, "at rest")
        yield "at rest: disk MB", server.disk_mb()


def idle(servers: list[Server], seconds: float, label: str = "idle") -> Steps:
    cpu = cpu_seconds(servers)
    time.sleep(seconds)
    yield f"{label}: % of a core", 100 * (cpu_seconds(servers) - cpu) / seconds
    yield f"{label}: anonymous memory MB", sum(server.anonymous_mb() for server in servers)
    yield f"{label}: threads", sum(server.threads() for server in servers)
    yield f"{label}: open files", sum(server.open_files() for server in servers)
    yield f"{label}: mappings", sum(server.mappings() for server in servers)


def spread(label: str, values: list[float]) -> Steps:
    yield f"{label}, median", float(np.median(values))
    yield f"{label}, least", min(values)
    yield f"{label}, most", max(values)


def percentiles(label: str, latencies_ms: list[float]) -> Steps:
    if latencies_ms:
        for name, percent in (("p50", 50), ("p99", 99), ("max", 100)):
            yield f"{label} {name} ms", float(np.percentile(latencies_ms, percent))
