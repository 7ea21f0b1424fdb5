"""Measures what `sampo_expiry` costs on a running standalone node. Needs Linux.

usage: expiry.py search PORT PID
       expiry.py disk PORT STORAGE_DIRECTORY
"""

import contextlib
import http.client
import json
import pathlib
import random
import sys
import time
from datetime import UTC, datetime
from typing import Any

DIMENSION = 128
POINTS = 50_000
LIFETIME_SEC = 3600
BATCH = 500
SEARCHES_PER_TURN = 100
SEARCHES_PER_WRITE = 20
WARM_UP_TURNS = 50
TURNS = 100

connection = http.client.HTTPConnection("127.0.0.1", int(sys.argv[2]), timeout=120)
numbers = random.Random(1)


def call(method: str, path: str, body: Any = None) -> Any:
    headers = {"content-type": "application/json"}
    connection.request(method, "/collections/" + path, json.dumps(body).encode(), headers)
    response = connection.getresponse()
    text = response.read()
    if response.status != 200:
        sys.exit(f"{method} {path}: {text!r}")
    return json.loads(text)["result"]


def create(name: str, after_sec: int | None) -> None:
    expiry = {"sampo_expiry": {"field": "seen_at", "after_sec": after_sec}}
    vectors = {"size": DIMENSION, "distance": "Cosine"}
    call("PUT", name, {"vectors": vectors, "metadata": {} if after_sec is None else expiry})


def vector() -> list[int]:
    return [byte - 128 for byte in numbers.randbytes(DIMENSION)]


def point(number: int, seen: float) -> dict[str, Any]:
    payload = {"seen_at": datetime.fromtimestamp(seen, UTC).isoformat()}
    return {"id": number, "vector": vector(), "payload": payload}


def upsert(names: list[str], points: list[dict[str, Any]]) -> None:
    for name in names:
        call("PUT", name + "/points?wait=true", {"points": points})


def read_threads(pid: str) -> list[pathlib.Path]:
    threads = []
    for one in pathlib.Path("/proc", pid, "task").iterdir():
        with contextlib.suppress(OSError):  # Other threads come and go.
            if (one / "comm").read_text().startswith("sampo-reads"):
                threads.append(one)
    return threads


def cpu_nanos(threads: list[pathlib.Path]) -> int:
    return sum(int((one / "schedstat").read_text().split()[0]) for one in threads)


def search(pid: str) -> None:
    """Searches two equal collections in turns, while points arrive and expire at the same rate."""
    names = ["plain", "expiring"]
    create("plain", None)
    create("expiring", LIFETIME_SEC)
    oldest = time.time() - LIFETIME_SEC
    for first in range(0, POINTS, BATCH):
        ids = range(first, first + BATCH)
        upsert(names, [point(n, oldest + n * LIFETIME_SEC / POINTS) for n in ids])
    while any(call("GET", name)["status"] != "green" for name in names):
        time.sleep(1)
    written = POINTS
    nanos = dict.fromkeys(names, 0)
    for turn in range(-WARM_UP_TURNS, TURNS):
        queries = [vector() for _ in range(SEARCHES_PER_TURN)]
        names.reverse()
        for name in names:
            threads = read_threads(pid)
            before = cpu_nanos(threads)
            for number, query in enumerate(queries):
                due = int((time.time() - oldest) * POINTS / LIFETIME_SEC)
                if number % SEARCHES_PER_WRITE == 0 and due > written:
                    upsert(names, [point(n, time.time()) for n in range(written, due)])
                    written = due
                call("POST", name + "/points/query", {"query": query, "limit": 10})
            if turn >= 0:
                nanos[name] += cpu_nanos(threads) - before
    for name in sorted(names):
        micros = nanos[name] / 1000 / (TURNS * SEARCHES_PER_TURN)
        visible = call("POST", name + "/points/count", {"exact": True})["count"]
        stored = call("GET", name)["points_count"]
        print(f"{name}: {micros:.0f} us per search, {visible} points visible, {stored} stored")
    print(f"ratio: {nanos['expiring'] / nanos['plain']:.3f}")


def disk(storage: pathlib.Path) -> None:
    """Writes 500 points per second that live for ten seconds, and prints the space in use."""
    create("stream", 10)
    start = time.time()
    for second in range(300):
        ids = range(second * BATCH, (second + 1) * BATCH)
        upsert(["stream"], [point(n, time.time()) for n in ids])
        if second % 15 == 14:
            stored = call("GET", "stream")["points_count"]
            print(f"{second + 1} s: {stored} points stored, {used_bytes(storage) / 1e6:.0f} MB")
        time.sleep(max(0.0, start + second + 1 - time.time()))


def used_bytes(directory: pathlib.Path) -> int:
    try:
        return sum(file.stat().st_blocks * 512 for file in directory.rglob("*"))
    except FileNotFoundError:  # A merge has just deleted a segment.
        return used_bytes(directory)


if sys.argv[1] == "search":
    search(sys.argv[3])
else:
    disk(pathlib.Path(sys.argv[3]))
