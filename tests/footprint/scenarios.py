"""Each scenario drives one server that has not started yet, and yields named figures."""

import signal
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from typing import Any

import numpy as np
from qdrant_client import grpc as api

from node import free_port

from .data import Dataset
from .narrow import narrow
from .server import Server, wait_until
from .workload import (
    NAME,
    PATH,
    await_index,
    connect,
    create,
    nearest,
    search,
    send_queries,
    throughput,
    upload,
)

Figures = Iterator[tuple[str, float]]

REST_SECONDS = 70
EF_VALUES = (16, 32, 64, 128, 256)
PAGE_KB = 4.096


def cost(server: Server, name: str, work: Callable[[], None]) -> Figures:
    """Measures the work together with the indexing that it causes."""
    cpu, written = server.cpu_seconds(), server.written_mb()
    work()
    await_index(server)
    yield f"{name}: CPU s", server.cpu_seconds() - cpu
    yield f"{name}: MB written", server.written_mb() - written


def load(server: Server, data: Dataset, **settings: Any) -> Figures:
    server.start()
    create(server, data, **settings)
    yield from cost(server, "load and index", lambda: upload(server, data))


def rest(server: Server) -> Figures:
    time.sleep(REST_SECONDS)
    yield "at rest: anonymous memory MB", server.anonymous_mb()
    yield "at rest: disk MB", server.disk_mb()


def life(server: Server, data: Dataset) -> Figures:
    yield from load(server, data)
    first = search(server, data.queries)
    yield "first 1,000 searches: CPU ms", first.cpu_ms_each
    search(server, data.queries, 4)
    yield "after 5,000: CPU ms", search(server, data.queries).cpu_ms_each
    search(server, data.queries, 24)
    yield "after 30,000: CPU ms", search(server, data.queries, 3).cpu_ms_each
    yield "16 REST clients: searches per second", throughput(server, data.queries)
    search(server, data.queries, 5, params=api.SearchParams(hnsw_ef=EF_VALUES[0]))
    for ef in EF_VALUES:
        tuned = search(server, data.queries, 2, params=api.SearchParams(hnsw_ef=ef))
        yield f"hnsw_ef {ef}: CPU ms", tuned.cpu_ms_each
        yield f"hnsw_ef {ef}: recall", data.recall(tuned.results[: len(data.queries)])
    yield "recall", data.recall(first.results)
    yield from rest(server)
    yield "restart: s until ready", server.restart()
    yield "restart: s for the first 100 searches", search(server, data.queries[:100]).seconds


def build(server: Server, data: Dataset) -> Figures:
    """Loads and indexes without the warm-up, whose cost does not depend on the data."""
    server.environment["QDRANT__STORAGE__WARM_UP"] = "false"
    yield from load(server, data)


def ingest(server: Server, data: Dataset) -> Figures:
    """Uploads without indexing, three times to warm up and twice to measure."""
    server.start()
    clock = []
    for _ in range(5):
        create(server, data, optimizers_config={"indexing_threshold": 0})
        upload(server, data.head(100_000))
        server.call("DELETE", PATH)
        clock.append(server.cpu_seconds())
    yield "warm upload of 100,000 vectors: CPU s", (clock[-1] - clock[-3]) / 2


def inline(server: Server, data: Dataset) -> Figures:
    yield from load(server, data, hnsw_config={"inline_storage": True})
    yield "16 REST clients: searches per second", throughput(server, data.queries)
    yield "recall", data.recall(search(server, data.queries).results)


def wide(server: Server, data: Dataset) -> Figures:
    widened = data.head(60_000).widened(1_536)
    yield from load(server, widened)
    yield "recall", widened.recall(search(server, widened.queries).results)
    yield from rest(server)


def cold_searches(server: Server, data: Dataset, params: Any, **settings: Any) -> Figures:
    on_disk = {"on_disk": True}
    yield from load(server, data, vectors=on_disk, hnsw_config=on_disk, **settings)
    yield from rest(server)
    # The reads of the scrub would be counted as those of the searches.
    server.environment["QDRANT__STORAGE__SCRUB_MB_PER_SEC"] = "0"
    server.restart(cold_cache=True)
    yield "cold cache: MB read until ready", server.read_mb()
    time.sleep(30)
    yield "cold cache: MB read 30 s later", server.read_mb()
    kilobytes, results = [], []
    for row in range(100):
        before = server.read_mb()
        results += search(server, data.queries[row : row + 1], params=params).results
        kilobytes.append(1000 * (server.read_mb() - before))
    yield "cold search: KB read, mean", float(np.mean(kilobytes))
    yield "cold search: pages read, mean", float(np.mean(kilobytes)) / PAGE_KB
    yield "cold search: pages read, most", max(kilobytes) / PAGE_KB
    yield "cold search: recall", Dataset(data.vectors, data.queries[:100]).recall(results)
    search(server, data.queries, 2, params=params)
    yield "after 2,000: CPU ms", search(server, data.queries, params=params).cpu_ms_each


def ondisk(server: Server, data: Dataset) -> Figures:
    rescoring = api.QuantizationSearchParams(rescore=True, oversampling=4)
    binary = {"binary": {"always_ram": True}}
    params = api.SearchParams(quantization=rescoring)
    return cold_searches(server, data, params, quantization_config=binary)


def small_heap(server: Server, data: Dataset) -> Figures:
    server.environment["SAMPO_JAVA_OPTS"] = "-Xmx512m"
    return cold_searches(server, data, api.SearchParams(hnsw_ef=64))


def many(server: Server, data: Dataset) -> Figures:
    server.start()
    for number in range(500):
        create(server, data, f"tenant{number}")
        upload(server, data.head(100), f"tenant{number}")
    yield "start, create and fill: CPU s", server.cpu_seconds()
    yield from rest(server)
    cpu = server.cpu_seconds()
    time.sleep(30)
    yield "idle: % of a core", 100 * (server.cpu_seconds() - cpu) / 30
    yield "restart: s until ready", server.restart()


def glosses(data: Dataset) -> list[str]:
    if not data.payloads:
        raise SystemExit("this scenario needs the WordNet data")
    return [payload["gloss"] for payload in data.payloads]


def index_field(server: Server, field: str, **schema: object) -> None:
    server.call("PUT", f"{PATH}/index?wait=true", {"field_name": field, "field_schema": schema})


def fields(server: Server, data: Dataset) -> Figures:
    texts = glosses(data)
    payloads = [
        {
            "url": f"https://example.org/docs/{row * 7919 % 100_003}/page-{row}",
            "doc": str(uuid.UUID(int=row * 2654435761 << 40)),
            "at": 1_700_000_000 + 13 * row,
            "text": f"{texts[row % len(texts)]} {texts[31 * row % len(texts)]}",
        }
        for row in range(500_000)
    ]
    small = Dataset(np.random.default_rng(2).normal(size=(500_000, 4)), data.queries, payloads)
    server.start()
    create(server, small, hnsw_config={"m": 0}, optimizers_config={"indexing_threshold": 100})
    for field, kind in {"url": "keyword", "doc": "uuid", "at": "integer", "text": "text"}.items():
        index_field(server, field, type=kind, on_disk=True)
    yield from cost(server, "load and index", lambda: upload(server, small))
    time.sleep(REST_SECONDS)
    server.restart()
    yield "restart: CPU s", server.cpu_seconds()
    animals = {"must": [{"key": "text", "match": {"text": "animal"}}]}
    yield "matches", server.call("POST", f"{PATH}/points/count", {"filter": animals})["count"]
    yield from rest(server)


def filters(server: Server, data: Dataset) -> Figures:
    """Warm searches with filters of several selectivities, and fused with BM25."""
    documents = [api.Document(text=text, model="qdrant/bm25") for text in glosses(data)]
    server.start()
    create(server, data, sparse_vectors={"bm25": {"modifier": "idf"}})
    index_field(server, "percent", type="integer")
    index_field(server, "tenth", type="keyword")
    with connect(server) as channel:
        for first in range(0, len(documents), 256):
            request = api.UpsertPoints(collection_name=NAME, wait=True)
            for row, document in enumerate(documents[first : first + 256], first):
                point = request.points.add(id=api.PointId(num=row))
                point.payload["percent"].integer_value = row % 100
                point.payload["tenth"].string_value = str(row % 10)
                point.vectors.vectors.vectors[""].dense.data.extend(data.vectors[row].tolist())
                point.vectors.vectors.vectors["bm25"].document.CopyFrom(document)
            api.PointsStub(channel).Upsert(request, timeout=120)
    await_index(server)

    def where(**condition: Any) -> list[dict[str, Any]]:
        matching = api.Filter(must=[api.Condition(field=api.FieldCondition(**condition))])
        return [{"query": nearest(query), "filter": matching} for query in data.queries]

    def hybrid(row: int) -> dict[str, Any]:
        words = api.Query(nearest=api.VectorInput(document=documents[row * 97 % len(documents)]))
        dense = api.PrefetchQuery(query=nearest(data.queries[row]), limit=20)
        sparse = api.PrefetchQuery(query=words, using="bm25", limit=20)
        return {"prefetch": [dense, sparse], "query": api.Query(fusion=api.Fusion.RRF)}

    kinds = {
        "range, 50 % match": where(key="percent", range=api.Range(lt=50)),
        "keyword, 10 % match": where(key="tenth", match=api.Match(keyword="3")),
        "integer, 1 % match": where(key="percent", match=api.Match(integer=7)),
        "hybrid": [hybrid(row) for row in range(len(data.queries))],
    }
    rounds = [
        {name: send_queries(server, queries, 1).cpu_ms_each for name, queries in kinds.items()}
        for _ in range(12)
    ]
    for name in kinds:
        yield f"{name}: CPU ms", float(np.median([costs[name] for costs in rounds[-5:]]))


def churn(server: Server, data: Dataset) -> Figures:
    random = np.random.default_rng(3)
    first, *versions = (
        Dataset(data.vectors[random.permutation(len(data.vectors))[:40_000]], data.queries)
        for _ in range(6)
    )

    def overwrite() -> None:
        for version in versions:
            upload(server, version)
            await_index(server)

    def set_payloads() -> None:
        for number in range(3):
            change = {"payload": {"round": number}, "filter": {}}
            server.call("POST", f"{PATH}/points/payload?wait=true", change)
            await_index(server)

    yield from load(server, first)
    yield from cost(server, "overwrite five times", overwrite)
    yield "recall", versions[-1].recall(search(server, data.queries).results)
    yield from rest(server)
    yield from cost(server, "set all payloads three times", set_payloads)


def failover(server: Server, data: Dataset) -> Figures:
    """Searches a new cluster of three peers through a follower, and then kills the leader."""
    peers = [Server(server.launcher, server.folder / str(number)) for number in range(3)]
    with ExitStack() as running:
        bootstrap: list[str] = []
        for peer in peers:
            port = str(free_port())
            peer.environment["QDRANT__CLUSTER__ENABLED"] = "true"
            peer.environment["QDRANT__CLUSTER__P2P__PORT"] = port
            running.callback(peer.stop, signal.SIGKILL)
            peer.start("--uri", f"http://127.0.0.1:{port}", *bootstrap)
            bootstrap = bootstrap or ["--bootstrap", f"http://127.0.0.1:{port}"]

        def raft(peer: Server) -> Any:
            return peer.call("GET", "/cluster")["raft_info"]

        wait_until(lambda: all(raft(peer)["is_voter"] for peer in peers), 0.2)
        follower, _, leader = sorted(peers, key=lambda peer: raft(peer)["role"] == "Leader")
        create(follower, data, shard_number=3, replication_factor=2)
        upload(follower, data.head(6_000))
        await_index(follower)

        def search_ms() -> float:
            return 1000 * search(follower, data.queries[:1]).seconds

        yield "first search: ms", search_ms()
        search(follower, data.queries[:20])
        leader.stop(signal.SIGKILL)
        end, slowest = time.monotonic() + 10, 0.0
        while time.monotonic() < end:
            slowest = max(slowest, search_ms())
        yield "leader killed: slowest search ms", slowest


SCENARIOS: dict[str, Callable[[Server, Dataset], Figures]] = {
    scenario.__name__: scenario
    for scenario in (
        *(life, build, ingest, inline, wide, ondisk, small_heap),
        *(many, fields, filters, narrow, churn, failover),
    )
}
