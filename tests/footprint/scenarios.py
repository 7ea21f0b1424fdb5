"""The short scenarios of one node, and the names of all."""

import time
import uuid
from typing import Any

import numpy as np
from qdrant_client import grpc as api

from .aging import aging
from .chores import chores
from .cluster import cluster, edits, election, failover, keys, restart
from .cold import first_searches, quiet, writes
from .commands import import_command, load_command
from .copies import archive, fork
from .curve import curve
from .data import Dataset
from .expiry import expiry, expiry_disk
from .filters import filters
from .jobs import chunks, datatypes, learned_sparse, tiny, tokens
from .kinds import growth, kinds
from .layouts import replicas, second_replica, shards
from .life import life, throughput, wide
from .live import overwrites, rush, stream
from .loads import warm_load
from .multivectors import multivectors
from .narrow import narrow
from .neighbours import neighbours
from .phases import REST_SECONDS, SETTLE_SECONDS, cost, idle, load, memory, rest
from .preloaded import start_loaded
from .quantized import quantized
from .recall import recall
from .reshard import reshard
from .scarce import scarce
from .scenario import Options, Scenario, Steps, Turn
from .server import Server
from .sparse import sparse
from .standby import standby
from .tenants import reopen, tenant_collections, tenant_keys
from .tiers import tiers
from .traffic import Traffic
from .trickle import trickle
from .workload import (
    NAME,
    PATH,
    await_index,
    connect,
    create,
    index_field,
    nearest,
    search,
    send_queries,
    trace_reads,
    upload,
)

PAGE_KB = 4.096
FIELDS_POINTS = 500_000


def mixed(server: Server, data: Dataset, options: Options) -> Steps:
    """Searches at a fixed rate, first alone and then while points are overwritten."""
    server.start()
    yield from load(server, data, options)
    yield Turn(options.scaled(SETTLE_SECONDS))
    traffic = Traffic(data, len(data.vectors))
    yield from traffic.run("no writes", [server], options.scaled(20), writes=False)
    written = server.written_mb()
    yield from traffic.run("writes", [server], options.scaled(120))
    yield "writes: MB written", server.written_mb() - written
    results = search(server, data.queries).results
    yield from memory(server, "afterwards")
    yield "afterwards: recall", Dataset(traffic.stored, data.queries).recall(results)


def build(server: Server, data: Dataset, options: Options) -> Steps:
    """Loads and indexes without the warm-up, whose cost does not depend on the data."""
    server.environment["QDRANT__STORAGE__WARM_UP"] = "false"
    server.start()
    yield from load(server, data, options)


def ingest(server: Server, data: Dataset, _options: Options) -> Steps:
    """Uploads without indexing, three times to warm up and twice to measure."""
    server.start()
    clock = []
    for _ in range(5):
        create(server, data, optimizers_config={"indexing_threshold": 0})
        upload(server, data.head(100_000))
        server.call("DELETE", PATH)
        clock.append(server.cpu_seconds())
    yield "warm upload of 100,000 vectors: CPU s", (clock[-1] - clock[-3]) / 2


def inline(server: Server, data: Dataset, options: Options) -> Steps:
    server.start()
    yield from load(server, data, options, hnsw_config={"inline_storage": True})
    yield Turn()
    yield from throughput(server, data, options)
    yield "recall", data.recall(search(server, data.queries).results)


def saturate(server: Server, data: Dataset, options: Options) -> Steps:
    yield from start_loaded(server, data, options)
    yield Turn()
    # With both cores busy, the JIT compiler needs about 40 s for the request path.
    yield from throughput(server, data, options, payloads=False, lead_seconds=60)
    yield "recall", data.recall(search(server, data.queries).results)


def cold_searches(
    server: Server, data: Dataset, options: Options, params: Any, **settings: Any
) -> Steps:
    on_disk = {"on_disk": True}
    server.start()
    yield from load(server, data, options, vectors=on_disk, hnsw_config=on_disk, **settings)
    yield from rest(server, options)
    # The reads of the scrub would be counted as those of the searches.
    server.environment["QDRANT__STORAGE__SCRUB_MB_PER_SEC"] = "0"
    yield "cold cache: s until ready", server.restart(cold_cache=True)
    yield "cold cache: MB read until ready", server.read_mb()
    time.sleep(options.scaled(30))
    yield "cold cache: MB read 30 s later", server.read_mb()
    queries = [{"query": nearest(query), "params": params} for query in data.queries[:100]]
    cold, kilobytes = trace_reads(server, queries)
    yield "cold search: p50 ms", float(np.median(cold.latencies_ms))
    yield "cold search: KB read, mean", float(np.mean(kilobytes))
    yield "cold search: pages read, mean", float(np.mean(kilobytes)) / PAGE_KB
    yield "cold search: pages read, most", max(kilobytes) / PAGE_KB
    yield "cold search: recall", Dataset(data.vectors, data.queries[:100]).recall(cold.results)
    search(server, data.queries, 2, params=params)
    yield "after 2,000: CPU ms", search(server, data.queries, params=params).cpu_ms_each
    yield from memory(server, "after searches")


def ondisk(server: Server, data: Dataset, options: Options) -> Steps:
    rescoring = api.QuantizationSearchParams(rescore=True, oversampling=4)
    binary = {"binary": {"always_ram": True}}
    params = api.SearchParams(quantization=rescoring)
    return cold_searches(server, data, options, params, quantization_config=binary)


def small_heap(server: Server, data: Dataset, options: Options) -> Steps:
    server.environment["SAMPO_JAVA_OPTS"] = "-Xmx512m"
    return cold_searches(server, data, options, api.SearchParams(hnsw_ef=64))


def many(server: Server, data: Dataset, options: Options) -> Steps:
    server.start()
    payloads = [{"n": row} for row in range(100)]
    began = time.monotonic()
    for number in range(options.tenants or 500):
        rows = np.arange(100 * number, 100 * number + 100) % len(data.vectors)
        create(server, data, f"tenant{number}")
        upload(server, Dataset(data.vectors[rows], data.queries, payloads), f"tenant{number}")
    yield "create and fill: s", time.monotonic() - began
    yield "start, create and fill: CPU s", server.cpu_seconds()
    yield from rest(server, options)
    yield from idle([server], options.scaled(30))
    yield "restart: s until ready", server.restart()


def fields(server: Server, data: Dataset, options: Options) -> Steps:
    texts = [payload["gloss"] for payload in data.wordnet_payloads()]
    payloads = [
        {
            "url": f"https://example.org/docs/{row * 7919 % 100_003}/page-{row}",
            "doc": str(uuid.UUID(int=row * 2654435761 << 40)),
            "at": 1_700_000_000 + 13 * row,
            "text": f"{texts[row % len(texts)]} {texts[31 * row % len(texts)]}",
        }
        for row in range(FIELDS_POINTS)
    ]
    vectors = np.random.default_rng(2).normal(size=(FIELDS_POINTS, 4))
    small = Dataset(vectors, data.queries, payloads)
    server.start()
    create(server, small, hnsw_config={"m": 0}, optimizers_config={"indexing_threshold": 100})
    for field, kind in {"url": "keyword", "doc": "uuid", "at": "integer", "text": "text"}.items():
        index_field(server, field, {"type": kind, "on_disk": True})
    yield from cost(server, "load and index", lambda: upload(server, small))
    yield Turn(options.scaled(REST_SECONDS))
    yield "restart: s until ready", server.restart()
    yield "restart: CPU s", server.cpu_seconds()
    animals = {"must": [{"key": "text", "match": {"text": "animal"}}]}
    yield "matches", server.call("POST", f"{PATH}/points/count", {"filter": animals})["count"]
    yield from rest(server, options)


def bm25(server: Server, data: Dataset, _options: Options) -> Steps:
    """Warm searches that are fused with BM25, for which the server embeds the texts."""
    documents = [
        api.Document(text=p["gloss"], model="qdrant/bm25") for p in data.wordnet_payloads()
    ]
    server.start()
    create(server, data, sparse_vectors={"bm25": {"modifier": "idf"}})
    with connect(server) as channel:
        for first in range(0, len(documents), 256):
            request = api.UpsertPoints(collection_name=NAME, wait=True)
            for row, document in enumerate(documents[first : first + 256], first):
                point = request.points.add(id=api.PointId(num=row))
                point.vectors.vectors.vectors[""].dense.data.extend(data.vectors[row].tolist())
                point.vectors.vectors.vectors["bm25"].document.CopyFrom(document)
            api.PointsStub(channel).Upsert(request, timeout=120)
    await_index(server)

    def hybrid(row: int) -> dict[str, Any]:
        words = api.Query(nearest=api.VectorInput(document=documents[row * 97 % len(documents)]))
        dense = api.PrefetchQuery(query=nearest(data.queries[row]), limit=20)
        lexical = api.PrefetchQuery(query=words, using="bm25", limit=20)
        return {"prefetch": [dense, lexical], "query": api.Query(fusion=api.Fusion.RRF)}

    queries = [hybrid(row) for row in range(len(data.queries))]
    rounds = [send_queries(server, queries, 1).cpu_ms_each for _ in range(12)]
    yield "hybrid: CPU ms", float(np.median(rounds[-5:]))


def churn(server: Server, data: Dataset, options: Options) -> Steps:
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

    server.start()
    yield from load(server, first, options)
    yield from cost(server, "overwrite five times", overwrite)
    yield "recall", versions[-1].recall(search(server, data.queries).results)
    yield from rest(server, options)
    yield from cost(server, "set all payloads three times", set_payloads)


SCENARIOS: dict[str, Scenario] = {
    scenario.__name__: scenario
    for scenario in (
        *(life, kinds, growth, mixed, build, ingest, inline, wide, ondisk, small_heap),
        *(curve, saturate, filters, scarce, tiers, quantized),
        *(many, fields, bm25, narrow, churn, multivectors),
        *(chunks, tokens, learned_sparse, datatypes, tiny, chores),
        *(tenant_collections, tenant_keys, reopen, recall, expiry, expiry_disk, fork, archive),
        *(warm_load, load_command, import_command),
        *(shards, replicas, second_replica, neighbours, trickle, sparse),
        *(stream, rush, overwrites, writes, quiet, first_searches, aging),
        *(cluster, failover, election, restart, edits, keys, reshard, standby),
    )
}
