"""Measures a standby's lag, switchovers under writes, and the repair after a long cut.

It fails if a write is lost, a deleted point returns, or the cut needs a full copy or none.
"""

import itertools
import json
import os
import queue
import random
import statistics
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from .data import Dataset
from .phases import spread
from .scenario import Options, Problem, Steps
from .server import MB, Server
from .sites import Link, Site, certify, until

ROUND_TRIP = 0.08
DIMENSIONS = 128
BATCH = 50
POINTS_PER_SECOND = 1_000
PROBES = range(0, BATCH, 5)  # enough of a batch to include both shards
POINTS = "/collections/c/points"
WRITERS = 8  # keeps the rate while a response takes up to 0.4 s
MAX_PROBED_BATCHES = 20  # the oldest, so that a long lag does not add load
WARM_UP_SECONDS = 20
MAX_LAG_SECONDS = 120
TOMBSTONE_SECONDS = 600

_random = random.Random(1)
VECTORS = [json.dumps([round(_random.random(), 3) for _ in range(DIMENSIONS)]) for _ in range(997)]
_firsts = itertools.count(0, BATCH)


def batch(first: int) -> str:
    points = (
        f'{{"id": {n}, "vector": {VECTORS[n % len(VECTORS)]}, "payload": {{"n": {n}}}}}'
        for n in range(first, first + BATCH)
    )
    return f'{{"points": [{", ".join(points)}]}}'


def count(site: Site, ids: Iterable[int]) -> int:
    condition = {"filter": {"must": [{"has_id": list(ids)}]}}
    return site.call("POST", f"{POINTS}/count", condition)["count"]


def copy(site: Site) -> dict[str, Any]:
    status = site.attempt("GET", "/standby") or {}
    return status["collections"][0] if status.get("collections") and "error" not in status else {}


def await_equal(standby: Site) -> None:
    until(lambda: copy(standby).get("state") == "following")
    path = "/collections/c/standby/digests"
    until(lambda: (standby.attempt("GET", path) or {}).get("equal"))


@contextmanager
def writing(sites: list[Site], acknowledge: Callable[[tuple[int, float]], None]) -> Iterator[None]:
    """Sends batches at a fixed rate, each to the first site that accepts it."""
    stopped = threading.Event()

    def write(first: int) -> None:
        body = batch(first)
        for site in itertools.cycle(sites):
            if site.send("PUT", POINTS, body, first // BATCH % site.peers)[0] == 200:
                acknowledge((first, time.monotonic()))
                return
            if stopped.wait(0.02):
                return

    def pace() -> None:
        with ThreadPoolExecutor(WRITERS) as writers:
            due = time.monotonic()
            while not stopped.wait(max(0, due - time.monotonic())):
                writers.submit(write, next(_firsts))
                due += BATCH / POINTS_PER_SECOND
            writers.shutdown(cancel_futures=True)

    pacer = threading.Thread(target=pace)
    pacer.start()
    try:
        yield
    finally:
        stopped.set()
        pacer.join()


def idle_seconds() -> float:
    """Returns how long an average processor of this machine has been idle."""
    return float(Path("/proc/uptime").read_text().split()[1]) / (os.cpu_count() or 1)


def shown(standby: Site, firsts: list[int]) -> set[int]:
    """Returns the batches whose probes the standby has."""
    request = {"ids": [first + n for first in firsts for n in PROBES], "with_payload": False}
    found = {point["id"] for point in standby.attempt("POST", POINTS, request) or ()}
    return {first for first in firsts if all(first + n in found for n in PROBES)}


def watch(standby: Site, acknowledged: queue.SimpleQueue, start: float, end: float) -> list[float]:
    """Returns the lag of every batch that is acknowledged between two times, however long it is."""
    waiting, lags = {}, {}
    while time.monotonic() < end or waiting:
        while not acknowledged.empty():
            first, at = acknowledged.get()
            if at < end:
                waiting[first] = at
        if waiting:
            for first in shown(standby, list(itertools.islice(waiting, MAX_PROBED_BATCHES))):
                at = waiting.pop(first)
                lags[at] = time.monotonic() - at
        if time.monotonic() > end + MAX_LAG_SECONDS:
            raise TimeoutError(f"the standby is more than {MAX_LAG_SECONDS} s behind")
        time.sleep(0.02)
    return [lag for at, lag in sorted(lags.items()) if at >= start]


def measure_lag(primary: Site, standby: Site, options: Options) -> Steps:
    """The lag of a batch runs from its acknowledgement until the standby shows its probes."""
    acknowledged, seconds = queue.SimpleQueue(), options.scaled(60)
    with writing([primary], acknowledged.put):
        watch(standby, acknowledged, 0, time.monotonic() + options.scaled(WARM_UP_SECONDS))
        start, idle = time.monotonic(), idle_seconds()
        lags = watch(standby, acknowledged, start, start + seconds)
        idle = (idle_seconds() - idle) / (time.monotonic() - start)
    if len(lags) < 3:
        raise RuntimeError("the primary has acknowledged almost none of the batches")
    p99 = statistics.quantiles(lags, n=100, method="inclusive")[98]
    third = len(lags) // 3
    yield "lag: points per second", len(lags) * BATCH / seconds
    yield "lag: p50 ms", 1000 * statistics.median(lags)
    yield "lag: p99 ms", 1000 * p99
    yield "lag: p99 in round trips", p99 / ROUND_TRIP
    yield "lag: p50 ms of the first third", 1000 * statistics.median(lags[:third])
    yield "lag: p50 ms of the last third", 1000 * statistics.median(lags[-third:])
    yield "lag: % of the processors idle", 100 * idle
    await_equal(standby)


def switch_over(primary: Site, standby: Site, rounds: int) -> Steps:
    acknowledged, times = [], []
    with writing([primary, standby], acknowledged.append):
        for _ in range(rounds):
            written = len(acknowledged)
            until(lambda least=written + 10: len(acknowledged) > least)
            until(lambda site=standby: copy(site).get("state") == "following")
            start = time.monotonic()
            standby.call("POST", "/standby/switchover")
            times.append(time.monotonic() - start)
            primary, standby = standby, primary
    primary.call("PUT", f"{POINTS}?wait=true", batch(next(_firsts)))
    await_equal(standby)
    ids = [n for first, _ in acknowledged for n in range(first, first + BATCH)]
    lost = len(ids) - count(primary, ids)
    yield from spread("switchovers: s", times)
    yield "switchovers: acknowledged points", len(ids)
    if lost:
        yield Problem(f"{lost} acknowledged points were lost")


def survive_cut(primary: Site, standby: Site, link: Link, seconds: float) -> Steps:
    firsts = [next(_firsts) for _ in range(100)]
    for first in firsts:
        primary.call("PUT", f"{POINTS}?wait=true", batch(first))
    await_equal(standby)
    copied = copy(standby)["copied_points"]
    link.cut.value = True
    deleted, edited = firsts, [first + 1 for first in firsts]
    primary.call("POST", f"{POINTS}/delete?wait=true", {"points": deleted})
    primary.call("POST", f"{POINTS}/payload?wait=true", {"points": edited, "payload": {"n": -1}})
    # Only later writes make replicas purge their tombstones and the WAL drop its oldest files.
    end = time.monotonic() + seconds
    filler = {"points": [firsts[0] + n for n in range(2, 12)]}
    for turn in itertools.takewhile(lambda _: time.monotonic() < end, itertools.count()):
        payload = {"filler": "x" * 200_000 if turn % 2 else "", "turn": turn}
        primary.call("POST", f"{POINTS}/payload?wait=true", {**filler, "payload": payload})
        time.sleep(seconds / 400)
    primary.call("POST", f"{POINTS}/payload/delete?wait=true", {**filler, "keys": ["filler"]})
    link.cut.value, sent, start = False, link.bytes.value, time.monotonic()
    until(lambda: copy(standby).get("lag_sec", seconds) < seconds / 2)
    took, sent = time.monotonic() - start, link.bytes.value - sent
    await_equal(standby)
    copied = copy(standby)["copied_points"] - copied
    total = primary.call("POST", f"{POINTS}/count", {})["count"]
    returned = count(standby, deleted) + count(primary, deleted)
    yield "cut: s until equal digests", took
    yield "cut: points", total
    yield "cut: points copied", copied
    yield "cut: MB sent", sent / MB
    if returned:
        yield Problem(f"{returned} deleted points returned")
    if not 0 < copied < total / 10:
        yield Problem("the cut needed a full copy or none")


def standby(server: Server, _data: Dataset, options: Options) -> Steps:
    peers = options.peers or 2
    servers = [server, *(server.add_peer() for _ in range(2 * peers - 1))]
    certify(server.folder)
    with (
        closing(Site("east", server.folder, servers[:peers])) as east,
        closing(Site("west", server.folder, servers[peers:])) as west,
        closing(Link(east, west, ROUND_TRIP)) as link,
    ):
        sites = [east, west]
        for site in sites:
            site.start({"STORAGE__WAL__HISTORY_MB": 1, "STORAGE__WAL__CHANGES_MB": 32})
        server.identity = json.loads(east.send("GET", "/")[1])
        collection = {
            "vectors": {"size": DIMENSIONS, "distance": "Cosine"},
            "shard_number": 2,
            "replication_factor": min(2, peers),
            "optimizers_config": {"indexing_threshold": 0},
            "metadata": {"sampo_changes": {"retain_sec": 10}},
        }
        east.call("PUT", "/collections/c", collection)
        west.call("PUT", "/standby", {"remote": "east"})
        await_equal(west)
        if options.includes("lag"):
            yield from measure_lag(east, west, options)
        if options.includes("switchovers"):
            rounds = options.repeats(10)
            yield from switch_over(east, west, rounds)
            if rounds % 2:
                sites.reverse()
        if options.includes("cut"):
            # It must outlast the tombstones, so it is not scaled.
            seconds = 40 if peers == 1 else TOMBSTONE_SECONDS + 60
            yield from survive_cut(sites[0], sites[1], link, seconds)
