"""What a collection costs after many generations of overwrites and deletions, against a few."""

import time
import zlib
from statistics import mean, median
from typing import Any

import numpy as np
from qdrant_client import grpc as api

from node import free_port

from .catalog import select
from .corpus import words
from .data import HITS, Dataset, normalized
from .peers import assemble, await_formed, layout
from .phases import cpu_seconds
from .rest import Json, Request
from .scenario import Options, Steps
from .server import MB, Server, wait_until
from .traffic import repeating
from .workload import (
    BATCH,
    NAME,
    PATH,
    REQUEST_TIMEOUT_SECONDS,
    await_index,
    connect,
    count,
    create,
    index_field,
    message,
    nearest,
    send_batches,
    upsert_points,
)

LAYOUTS = ("alone", "listener")
POINTS = 1_500
GENERATIONS = 30
YOUNG = 3
WINDOW = 3  # Generations over which writes are averaged, because merges come in steps.
REPLACED_SHARE = 0.25
HEAP = "-Xmx192m"
INDEXES = {"tag": "keyword", "at": "integer", "text": "text"}
TAGS = 20
SEARCH_PERIOD_SECONDS = 0.1
SEARCHES_PER_GENERATION = 24  # At most, so that a slow machine gets no more work.
QUERIES = 200
UNMAP_SECONDS = 12
ROUNDS = 2
SEARCH_THREADS = "sampo-reads"
RETENTION_SECONDS = 640  # A little longer than a peer keeps a tombstone.
TOMBSTONES_METRIC = b"sampo_collection_tombstones{"
# Both are in proportion to the few points: they get a graph, and outgrow the retained WAL.
INDEXING_THRESHOLD_KB = 1_000
WAL_MB = 2


class Population:
    """The live points. Each generation replaces the oldest ids, and overwrites all others."""

    def __init__(self, data: Dataset, points: int) -> None:
        random = np.random.default_rng(8)
        rows = random.permutation(len(data.vectors))[:points]
        self.data = Dataset(normalized(data.vectors[rows]), data.queries[:QUERIES])
        self._texts = [data.wordnet_payloads()[row]["gloss"] for row in rows]
        self._random = random
        self._step = max(1, round(REPLACED_SHARE * len(rows)))
        self._generation = 0
        self._id_of = np.arange(len(rows))

    def advance(self) -> list[int]:
        """Deals the same contents to the ids anew, and returns the ids that have ended."""
        self._generation += 1
        first = self._generation * self._step
        self._id_of = first + self._random.permutation(len(self._id_of))
        return list(range(first - self._step, first))

    def any_id(self) -> int:
        return int(self._id_of[0])

    def rows(self, ids: list[int]) -> list[int]:
        row_of = dict(zip(self._id_of.tolist(), range(len(self._id_of)), strict=True))
        return [row_of[each] for each in ids if each in row_of]

    def upserts(self) -> list[Any]:
        firsts = range(0, len(self._id_of), BATCH)
        return [upsert_points(self.data, slice(n, n + BATCH), fill=self._fill) for n in firsts]

    def _fill(self, point: Any, row: int) -> None:
        point.id.num = int(self._id_of[row])
        point.payload["tag"].string_value = f"tag {row % TAGS}"
        point.payload["at"].integer_value = self._generation * len(self._id_of) + row
        point.payload["text"].string_value = f"{self._texts[row]} {self._unique(row)}"
        point.vectors.vectors.vectors["words"].sparse.CopyFrom(self._sparse(row, unique=True))

    def _unique(self, row: int) -> str:
        """A word that never returns, so that the vocabulary of the history keeps growing."""
        return f"w{self._generation:03}x{row}"

    def _sparse(self, row: int, unique: bool) -> Any:
        tokens = words(self._texts[row]) + [self._unique(row)] * unique
        indices = sorted({zlib.crc32(token.encode()) >> 1 for token in tokens})
        return api.SparseVector(indices=indices, values=[1] * len(indices))

    def searches(self) -> dict[str, list[Json]]:
        def by_words(row: int) -> Json:
            vector = api.VectorInput(sparse=self._sparse(row % len(self._texts), unique=False))
            return {"query": api.Query(nearest=vector), "using": "words"}

        def by_tag(number: int) -> Json:
            tag = {"key": "tag", "match": {"keyword": f"tag {number % TAGS}"}}
            return dense[number] | {"filter": api.Filter(must=[{"field": tag}])}

        dense = [{"query": nearest(query)} for query in self.data.queries]
        numbers = range(len(dense))
        return {
            "dense": dense,
            "sparse": list(map(by_words, numbers)),
            "filtered": list(map(by_tag, numbers)),
        }


def aging(server: Server, data: Dataset, options: Options) -> Steps:
    """The layouts run one after the other, each on servers of its own."""
    for name in select(options.only, LAYOUTS):
        peers = start(server.add_peer(), has_listener=name == "listener")
        yield from age(name, peers, Population(data, options.points or POINTS), options)
        for peer in peers:
            peer.abort()


def start(first: Server, has_listener: bool) -> list[Server]:
    peers = assemble(first, [free_port(), free_port()]) if has_listener else [first]
    for peer in peers:
        peer.environment |= {
            "SAMPO_JAVA_OPTS": HEAP,
            "QDRANT__STORAGE__WARM_UP": "false",
            "QDRANT__STORAGE__SCRUB_MB_PER_SEC": "0",
            "QDRANT__STORAGE__WAL__HISTORY_MB": str(WAL_MB),
            "QDRANT__STORAGE__NODE_TYPE": "Normal" if peer is first else "Listener",
        }
        peer.start()
    if has_listener:
        await_formed(peers)
        wait_until(lambda: sum(map(is_listener, overview(first)["peers"])) == 1, 0.25, 120)
    return peers


def overview(server: Server) -> Any:
    return server.call("GET", "/cluster/overview")


def is_listener(peer: Json) -> bool:
    return bool(peer["listener"])


def await_listener(peers: list[Server]) -> None:
    """Waits until the listener, if there is one, has its replica and lacks no write."""

    def has_caught_up() -> bool:
        states = [shard["state"] for shard in layout(peers[0])["remote_shards"]]
        lags = [p.get("lag_operations") for p in filter(is_listener, overview(peers[0])["peers"])]
        return states == ["Listener"] and lags == [0]

    if len(peers) > 1:
        wait_until(has_caught_up, 0.5, 120)


def age(label: str, peers: list[Server], points: Population, options: Options) -> Steps:
    server, last = peers[0], max(YOUNG + 1, options.repeats(GENERATIONS))
    optimizers = {"indexing_threshold": INDEXING_THRESHOLD_KB, "flush_interval_sec": 1}
    settings = {"sparse_vectors": {"words": {"modifier": "idf"}}, "optimizers_config": optimizers}
    create(server, points.data, shard_number=1, **settings | options.settings)
    for field, schema in INDEXES.items():
        index_field(server, field, schema)
    await_listener(peers)
    live_through(peers, points, [], options)
    amplifications, ages = [], {}
    for generation in range(1, last + 1):
        amplifications.append(live_through(peers, points, points.advance(), options))
        if generation in (YOUNG, last):
            ages[generation] = {"bytes written per byte": mean(amplifications[-WINDOW:])}
            ages[generation] |= measure(peers, points, options)
            for figure, value in ages[generation].items():
                yield f"{label}, generation {generation}: {figure}", value
    yield from compare(label, ages[YOUNG], ages[last])
    if len(peers) > 1 and options.includes("rest"):
        trickle(server, points, options.scaled(RETENTION_SECONDS))
        for figure, value in tombstones(peers).items():
            yield f"{label}, after their retention: {figure}", value


def trickle(server: Server, points: Population, seconds: float) -> None:
    change = {"payload": {"seen": True}, "points": [points.any_id()]}
    end = time.monotonic() + seconds
    while (left := end - time.monotonic()) > 0:
        server.call("POST", f"{PATH}/points/payload?wait=true", change)
        time.sleep(min(left, 10))


def tombstones(peers: list[Server]) -> dict[str, float]:
    """Returns no figure for a server without this metric."""
    lines = [line for p in peers for line in p.send(Request("GET", "/metrics")).splitlines()]
    counts = [float(line.split()[-1]) for line in lines if line.startswith(TOMBSTONES_METRIC)]
    return {"tombstones": sum(counts)} if counts else {}


def live_through(
    peers: list[Server], points: Population, ended: list[int], options: Options
) -> float:
    """Writes a generation beside searches, and returns each server's bytes written per byte."""
    upserts, written = points.upserts(), sum(peer.written_mb() for peer in peers)
    kinds = zip(*points.searches().values(), strict=True)
    searches = [message(query) for each in kinds for query in each]
    with connect(peers[0]) as channel:
        stub = api.PointsStub(channel)

        def search(number: int) -> None:
            if number < SEARCHES_PER_GENERATION:
                stub.Query(searches[number % len(searches)], timeout=REQUEST_TIMEOUT_SECONDS)

        with repeating(search, period=SEARCH_PERIOD_SECONDS) as repeats:
            if ended:
                peers[0].call("POST", f"{PATH}/points/delete?wait=true", {"points": ended})
            for upsert in upserts:
                stub.Upsert(upsert, timeout=REQUEST_TIMEOUT_SECONDS)
            await_listener(peers)
            await_index(peers[0], NAME, green_seconds=options.scaled(1))
    if repeats.errors:
        raise repeats.errors[0]
    sent = len(peers) * sum(upsert.ByteSize() for upsert in upserts) / MB
    return (sum(peer.written_mb() for peer in peers) - written) / sent


def measure(peers: list[Server], points: Population, options: Options) -> dict[str, float]:
    """Searches follow a restart, so that both ages have had the same time to compile them."""
    server = peers[0]
    if count(server) != len(points.data.vectors):
        raise ValueError(f"the collection has {count(server)} points")
    with connect(server) as channel:
        results = send_batches(server, channel, points.searches()["dense"]).results
    time.sleep(options.scaled(3))  # For the last flush.
    # The disk comes first, because the collection that measures the heap also unmaps files.
    deleted = await_unmapped(peers)
    wal = sum(peer.disk_mb("journal") for peer in peers)
    figures = {
        "recall": points.data.recall(list(map(points.rows, results))),
        "disk MB": sum(peer.disk_mb() for peer in peers) - wal + deleted,
        "deleted but mapped MB": deleted,
        "WAL MB": wal,
        "heap MB": sum(peer.live_heap_mb() for peer in peers),
        **tombstones(peers),
    }
    return figures | restart(peers) | search_costs(server, points, options)


def await_unmapped(peers: list[Server]) -> float:
    """Returns what stays mapped. The wait ends before an idle node's collection can help."""
    end = time.monotonic() + UNMAP_SECONDS
    while (mb := sum(peer.deleted_mapped_mb() for peer in peers)) and time.monotonic() < end:
        time.sleep(0.2)
    return mb


def restart(peers: list[Server]) -> dict[str, float]:
    """The time ends with a first search, because a replica that was idle opens only for that."""
    for peer in peers:
        peer.stop()
    began = time.monotonic()
    for peer in peers:
        peer.launch()
    for peer in peers:
        peer.await_ready()
    peers[0].call("POST", f"{PATH}/points/query", {"limit": HITS})
    figures = {"restart: s": time.monotonic() - began, "restart: CPU s": cpu_seconds(peers)}
    await_listener(peers)
    return figures


def search_costs(server: Server, points: Population, options: Options) -> dict[str, float]:
    """Counts the threads of searches alone, since the compilers would outweigh so few of them."""

    def cpu_ms(queries: list[Json]) -> float:
        cpu = server.thread_cpu_seconds(SEARCH_THREADS)
        send_batches(server, channel, queries)
        return 1000 * (server.thread_cpu_seconds(SEARCH_THREADS) - cpu) / len(queries)

    with connect(server) as channel:
        kinds = points.searches()
        rounds = [list(map(cpu_ms, kinds.values())) for _ in range(1 + options.repeats(ROUNDS))]
    medians = map(median, zip(*rounds[1:], strict=True))
    return {f"{kind} search: CPU ms": ms for kind, ms in zip(kinds, medians, strict=True)}


def compare(label: str, young: dict[str, float], old: dict[str, float]) -> Steps:
    for figure in young:
        if figure == "recall":
            yield f"{label}, loss of recall", young[figure] - old[figure]
        elif figure not in ("deleted but mapped MB", "WAL MB", "tombstones"):
            yield f"{label}, growth: {figure}", old[figure] / young[figure]
