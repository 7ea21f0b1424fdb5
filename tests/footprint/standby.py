"""Measures a standby's lag, switchovers under writes, and the repair after a long cut.

It fails if a write is lost, a deleted point returns, or the cut needs a full copy or none. Times
are only printed.
"""

import argparse
import itertools
import json
import os
import queue
import random
import shutil
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from bench.sites import Link, Site, certify, until

PARTS = ("lag", "switchovers", "cut")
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
    until(lambda: copy(standby).get("state") == "following", "follower")
    path = "/collections/c/standby/digests"
    until(lambda: (standby.attempt("GET", path) or {}).get("equal"), "equal digests")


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
            sys.exit(f"the standby is more than {MAX_LAG_SECONDS} s behind")
        time.sleep(0.02)
    return [lag for at, lag in sorted(lags.items()) if at >= start]


def measure_lag(primary: Site, standby: Site, seconds: int) -> None:
    """The lag of a batch runs from its acknowledgement until the standby shows its probes."""
    acknowledged = queue.SimpleQueue()
    with writing([primary], acknowledged.put):
        watch(standby, acknowledged, 0, time.monotonic() + WARM_UP_SECONDS)
        start, idle = time.monotonic(), idle_seconds()
        lags = watch(standby, acknowledged, start, start + seconds)
        idle = (idle_seconds() - idle) / (time.monotonic() - start)
    if len(lags) < 3:
        sys.exit("the primary has acknowledged almost none of the batches")
    p99 = statistics.quantiles(lags, n=100, method="inclusive")[98]
    third = len(lags) // 3
    print(
        f"lag at {len(lags) * BATCH / seconds:,.0f} points/s: median "
        f"{1e3 * statistics.median(lags):.0f} ms, p99 {1e3 * p99:.0f} ms "
        f"({p99 / ROUND_TRIP:.1f} round trips); median of the first third "
        f"{1e3 * statistics.median(lags[:third]):.0f} ms, of the last "
        f"{1e3 * statistics.median(lags[-third:]):.0f} ms; processors {idle:.0%} idle",
        flush=True,
    )
    await_equal(standby)


def switch_over(primary: Site, standby: Site, rounds: int) -> tuple[Site, Site]:
    acknowledged, times = [], []
    with writing([primary, standby], acknowledged.append):
        for _ in range(rounds):
            written = len(acknowledged)
            until(lambda least=written + 10: len(acknowledged) > least, "writes")
            until(lambda site=standby: copy(site).get("state") == "following", "follower")
            start = time.monotonic()
            standby.call("POST", "/standby/switchover")
            times.append(time.monotonic() - start)
            primary, standby = standby, primary
    primary.call("PUT", f"{POINTS}?wait=true", batch(next(_firsts)))
    await_equal(standby)
    ids = [n for first, _ in acknowledged for n in range(first, first + BATCH)]
    lost = len(ids) - count(primary, ids)
    print(
        f"{rounds} switchovers: median {statistics.median(times):.1f} s, longest "
        f"{max(times):.1f} s; {lost} of {len(ids):,} acknowledged points lost"
    )
    if lost:
        sys.exit("acknowledged writes were lost")
    return primary, standby


def survive_cut(primary: Site, standby: Site, link: Link, seconds: int) -> None:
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
    until(lambda: copy(standby).get("lag_sec", seconds) < seconds / 2, "follower")
    took, sent = time.monotonic() - start, link.bytes.value - sent
    await_equal(standby)
    copied = copy(standby)["copied_points"] - copied
    total = primary.call("POST", f"{POINTS}/count", {})["count"]
    returned = count(standby, deleted) + count(primary, deleted)
    print(
        f"cut of {seconds} s: equal digests {took:.1f} s later, with {copied:,} of {total:,} "
        f"points copied and {sent / 1e6:.1f} MB sent; {returned} deleted points returned"
    )
    if returned or not 0 < copied < total / 10:
        sys.exit("deleted points returned, or the cut needed a full copy or none")


def run(options: argparse.Namespace, folder: Path) -> None:
    certify(folder)
    settings = {"STORAGE__WAL__HISTORY_MB": 1, "STORAGE__WAL__CHANGES_MB": 32}
    with (
        closing(Site("east", folder, options.peers, settings)) as primary,
        closing(Site("west", folder, options.peers, settings)) as standby,
        closing(Link(primary, standby, ROUND_TRIP)) as link,
    ):
        primary.launch()
        primary.await_ready()
        standby.launch()
        standby.await_ready()
        collection = {
            "vectors": {"size": DIMENSIONS, "distance": "Cosine"},
            "shard_number": 2,
            "replication_factor": min(2, options.peers),
            "optimizers_config": {"indexing_threshold": 0},
            "metadata": {"sampo_changes": {"retain_sec": 10}},
        }
        primary.call("PUT", "/collections/c", collection)
        standby.call("PUT", "/standby", {"remote": "east"})
        await_equal(standby)
        sites = primary, standby
        if "lag" in options.parts:
            measure_lag(*sites, options.seconds)
        if "switchovers" in options.parts:
            sites = switch_over(*sites, options.switchovers)
        if "cut" in options.parts:
            default = 40 if options.peers == 1 else TOMBSTONE_SECONDS + 60
            survive_cut(*sites, link, options.cut or default)


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench standby", description=__doc__)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"of {PARTS}; default: all")
    parser.add_argument("--peers", type=int, default=2, help="in each cluster")
    parser.add_argument("--seconds", type=int, default=60, help="of measuring the lag")
    parser.add_argument("--switchovers", type=int, default=10)
    parser.add_argument(
        "--cut", type=int, help="seconds; default: longer than such a cluster keeps tombstones"
    )
    options = parser.parse_args()
    options.parts = options.parts or PARTS
    if not set(options.parts) <= set(PARTS):
        parser.error(f"the parts are {', '.join(PARTS)}")
    folder = Path(tempfile.mkdtemp(prefix="sampo-standby"))
    print(f"Logs are in {folder} until the run has succeeded.", flush=True)
    run(options, folder)
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()
