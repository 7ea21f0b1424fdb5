"""The scenarios of three peers. They fill the machine, so one server's ends before the next."""

import random
import signal
import time
from collections import defaultdict
from contextlib import suppress
from functools import cache
from statistics import median

import numpy as np

from .data import Dataset, normalized, rounded
from .peers import RECOVERY_TIMEOUT_SECONDS, await_active, crash, form, is_leader, move_shard
from .phases import cpu_seconds, idle, spread
from .rest import Request, RequestError
from .scenario import Options, Steps, Turn
from .server import Server, wait_until
from .traffic import Traffic, upsert
from .workload import (
    GREEN_SECONDS,
    PATH,
    REQUEST_TIMEOUT_SECONDS,
    await_index,
    create,
    is_green,
    search,
    upload,
)
from .wrk import Wrk

POINTS = 60_000
BATCH = 500
IDLE_AFTER_SECONDS = 60
REJOIN_SECONDS = 5  # A restarted peer is ready before it is in the control cluster.
POINTS_PER_KEY = 20
EDITED_POINTS = 10_000
METADATA_WRITE = Request.of("PUT", "/cluster/metadata/keys/k?wait=true", 1)


@cache
def batches(data: Dataset) -> list[Request]:
    vectors = normalized(data.vectors[:POINTS])
    rows = np.split(np.arange(len(vectors)), range(BATCH, len(vectors), BATCH))
    return [upsert(data, each.tolist(), vectors[each]) for each in rows]


def cluster(server: Server, data: Dataset, options: Options) -> Steps:
    """Loads over REST, idles, and serves traffic while a shard moves and a peer crashes."""
    requests, traffic = batches(data), Traffic(data, POINTS)
    began = time.monotonic()
    first, second, last = peers = form(server)
    yield "formation: s", time.monotonic() - began
    cpu, began = cpu_seconds(peers), time.monotonic()
    create(first, data, **{"shard_number": 3, "replication_factor": 2} | options.settings)
    with first.connection() as connection:
        for request in requests:
            connection.send(request, REQUEST_TIMEOUT_SECONDS)
    time.sleep(GREEN_SECONDS)
    wait_until(lambda: all(map(is_green, peers)), 0.25)
    yield "load and index: CPU s", cpu_seconds(peers) - cpu
    yield "load and index: s until green", time.monotonic() - began
    if options.includes("idle"):
        time.sleep(options.scaled(IDLE_AFTER_SECONDS))
        yield from idle(peers, options.scaled(15))
    seconds = options.scaled(20)
    yield from traffic.run("no writes", peers, seconds, writes=False)
    yield from traffic.run("writes", peers, seconds)
    yield from traffic.run("move", peers, seconds, meanwhile=lambda: move_shard(first, second))
    seconds = options.scaled(30)
    yield from traffic.run(
        "crash", [first, second], seconds, meanwhile=lambda: crash(last, first, seconds / 3)
    )


def failover(server: Server, data: Dataset, options: Options) -> Steps:
    """Searches a new cluster through a follower, and then kills the leader."""
    follower, _, leader = sorted(form(server), key=is_leader)
    create(follower, data, shard_number=3, replication_factor=2)
    upload(follower, data.head(6_000))
    await_index(follower)

    def search_ms() -> float:
        return search(follower, data.queries[:1]).latencies_ms[0]

    yield "first search: ms", search_ms()
    search(follower, data.queries[:20])
    leader.stop(signal.SIGKILL)
    end, slowest = time.monotonic() + options.scaled(10), 0.0
    while time.monotonic() < end:
        slowest = max(slowest, search_ms())
    yield "leader killed: slowest search ms", slowest


def await_success(peer: Server, request: Request) -> float:
    """Repeats a request until it succeeds, and returns the seconds that this took."""

    def succeeds() -> bool:
        peer.check_alive()
        with suppress(OSError, RequestError):
            peer.send(request, timeout=10)
            return True
        return False

    return wait_until(succeeds, 0.05, RECOVERY_TIMEOUT_SECONDS)


def election(server: Server, _: Dataset, options: Options) -> Steps:
    """Kills the Raft leader again and again, and waits for the next write of metadata."""
    peers = form(server)
    seconds = []
    for _round in range(options.repeats(20)):
        time.sleep(options.scaled(REJOIN_SECONDS))
        for peer in peers:
            await_success(peer, METADATA_WRITE)
        follower, *_others, leader = sorted(peers, key=is_leader)
        leader.stop(signal.SIGKILL)
        seconds.append(await_success(follower, METADATA_WRITE))
        leader.start()
    yield from spread("leader killed: s until the next write", seconds)


def restart(server: Server, data: Dataset, options: Options) -> Steps:
    """Stops a follower and kills the leader in turn, and times the failover and each restart."""
    peers = form(server)
    create(server, data, shard_number=3, replication_factor=2)
    upload(server, data.head(6_000))
    await_index(server)
    point = upsert(data, [0], normalized(data.vectors[:1]))
    seconds: defaultdict[str, list[float]] = defaultdict(list)
    for _round in range(options.repeats(10)):
        for how, label in ((signal.SIGTERM, "follower stopped"), (signal.SIGKILL, "leader killed")):
            time.sleep(options.scaled(REJOIN_SECONDS))
            yield Turn()
            for peer in peers:
                await_success(peer, METADATA_WRITE)
            observer, follower, leader = sorted(peers, key=is_leader)
            victim = leader if how == signal.SIGKILL else follower
            victim.stop(how)
            if victim is leader:
                began = time.monotonic()
                for request in (METADATA_WRITE, point):
                    await_success(observer, request)
                seconds[f"{label}: s until metadata and points are written"].append(
                    time.monotonic() - began
                )
            seconds[f"{label}: s from its start until ready"].append(victim.start())
            await_active(observer)
    for label, values in seconds.items():
        yield from spread(label, values)


def edits(server: Server, _: Dataset, options: Options) -> Steps:
    """32 clients each set a field of one point and wait, in one shard with three replicas."""
    peers = form(server, QDRANT__STORAGE__WARM_UP="false")
    shard = {"vectors": {"size": 4, "distance": "Dot"}, "shard_number": 1, "replication_factor": 3}
    server.call("PUT", PATH, shard | options.settings)
    points = [{"id": row, "vector": [1, 2, 3, row]} for row in range(EDITED_POINTS)]
    server.call("PUT", f"{PATH}/points?wait=true", {"points": points})
    values = random.Random(1)
    bodies = (
        {"points": [values.randrange(EDITED_POINTS)], "payload": {"n": values.randrange(1_000)}}
        for _ in range(10 * EDITED_POINTS)
    )
    clients = Wrk(server, f"{PATH}/points/payload?wait=true", bodies, clients=32)
    clients.run(options.scaled(25))
    cpu = cpu_seconds(peers)
    measured = clients.run(options.scaled(10))
    yield "32 clients: CPU ms", 1000 * (cpu_seconds(peers) - cpu) / measured.requests
    yield "32 clients: edits per second", measured.per_second
    yield "32 clients: p99 ms", measured.p99_ms


def keys(server: Server, data: Dataset, options: Options) -> Steps:
    """Creates and fills shard keys with two replicas, one by one."""
    peers = form(server)
    custom = {"sharding_method": "custom", "shard_number": 1, "replication_factor": 2}
    create(server, data, **custom | options.settings)
    latencies_ms = []
    with server.connection() as connection:
        for number in range(options.tenants or 1_000):
            requests = create_and_fill_key(data, number)
            began = time.perf_counter()
            for request in requests:
                connection.send(request, REQUEST_TIMEOUT_SECONDS)
            latencies_ms.append(1000 * (time.perf_counter() - began))
    tenth = len(latencies_ms) // 10
    yield "start, create and fill: CPU s", cpu_seconds(peers)
    yield "a key of the second tenth: p50 ms", median(latencies_ms[tenth : 2 * tenth])
    yield "a key of the last tenth: p50 ms", median(latencies_ms[-tenth:])
    if options.includes("idle"):
        time.sleep(options.scaled(IDLE_AFTER_SECONDS))
        yield from idle(peers, options.scaled(30))
    if options.includes("restart"):
        yield "restart: s until ready", peers[-1].restart()


def create_and_fill_key(data: Dataset, number: int) -> list[Request]:
    key = {"shard_key": f"t{number}"}
    points = [
        {"id": row, "vector": rounded(normalized(data.vectors[row % len(data.vectors)]))}
        for row in range(POINTS_PER_KEY * number, POINTS_PER_KEY * (number + 1))
    ]
    return [
        Request.of("PUT", f"{PATH}/shards", key),
        Request.of("PUT", f"{PATH}/points?wait=true", key | {"points": points}),
    ]
