"""What quantized vectors and multivectors cost a server that is asked over gRPC.

pip install numpy qdrant-client qdrant-edge-py

Prints recall@10 and CPU milliseconds of a query for each `hnsw_ef`, beside those of the reference's
engine in this process, which pays for no network. The part `million` prints resident memory.
"""

import argparse
import os
import pathlib
import tempfile
import time

import numpy as np
from qdrant_client import QdrantClient, grpc, models

import node
from bench.rivals import LIMIT, reference_engine

WIDTHS = (16, 32, 64, 96, 112, 128, 256, 512)
ROUNDS = 3
BATCH = 250
WARM_UP = 40_000  # searches; the JVM compiles for so long
REST_SECONDS = 130  # an idle JVM gives memory back once a minute
INT8 = models.ScalarQuantization(scalar=models.ScalarQuantizationConfig(type="int8", always_ram=True))
BINARY = models.BinaryQuantization(binary=models.BinaryQuantizationConfig(always_ram=True))


def unit(vectors):
    return vectors / np.linalg.norm(vectors, axis=-1, keepdims=True)


def nearest(vectors, query):
    if query.ndim == 1:
        scores = vectors @ query
    else:
        pairs = vectors.reshape(-1, query.shape[1]) @ query.T
        scores = pairs.reshape(len(vectors), -1, len(query)).max(axis=1).sum(axis=1)
    return set(np.argpartition(-scores, LIMIT)[:LIMIT].tolist())


def on_wire(vector):
    if vector.ndim == 1:
        return {"dense": {"data": vector.tolist()}}
    return {"multi_dense": {"vectors": [{"data": row} for row in vector.tolist()]}}


class Server:
    """A node with one collection at a time."""

    def __init__(self, process, http, port):
        self.proc = pathlib.Path(f"/proc/{process.pid}")
        self.client = QdrantClient("127.0.0.1", port=http, grpc_port=port, prefer_grpc=True, timeout=60)

    def cpu_seconds(self):
        fields = (self.proc / "stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def megabytes(self, kind):
        lines = (self.proc / "status").read_text().splitlines()
        return next(int(line.split()[1]) for line in lines if line.startswith(kind)) * 1024 / 1e6

    def load(self, vectors, quantization):
        """Returns when all are indexed."""
        self.client.delete_collection("c")
        params = models.VectorParams(
            size=vectors.shape[-1],
            distance="Cosine",
            on_disk=quantization is not None,
            multivector_config={"comparator": "max_sim"} if vectors.ndim == 3 else None,
        )
        self.client.create_collection("c", params, quantization_config=quantization)
        for first in range(0, len(vectors), BATCH):
            rows = enumerate(vectors[first : first + BATCH], first)
            points = [{"id": {"num": i}, "vectors": {"vector": on_wire(row)}} for i, row in rows]
            self.client.grpc_points.Upsert(grpc.UpsertPoints(collection_name="c", wait=True, points=points))
        while self.client.get_collection("c").status == "yellow":
            time.sleep(1)

    def search(self, query, ef, oversampling=1):
        params = {"hnsw_ef": ef, "quantization": {"rescore": True, "oversampling": oversampling}}
        request = grpc.QueryPoints(
            collection_name="c", query={"nearest": on_wire(query)}, limit=LIMIT, params=params
        )
        return [point.id.num for point in self.client.grpc_points.Query(request).result]


def measure(search, clock, queries, truth):
    """Recall, and milliseconds of the best round."""
    best = float("inf")
    for _ in range(ROUNDS):
        start = clock()
        found = [search(query) for query in queries]
        best = min(best, clock() - start)
    hits = sum(len(known.intersection(ids)) for ids, known in zip(found, truth))
    return hits / LIMIT / len(queries), best * 1000 / len(queries)


def compare(server, folder, vectors, queries, kind=None):
    quantization, oversampling = {None: (None, 1), "int8": (INT8, 1), "binary": (BINARY, 4)}[kind]
    truth = [nearest(vectors, query) for query in queries]
    server.load(vectors, quantization)
    for i in range(WARM_UP):
        server.search(queries[i % len(queries)], WIDTHS[0], oversampling)
    _, rival = reference_engine(vectors, folder, kind)
    print(f"{kind or 'MaxSim'}, {' x '.join(map(str, vectors.shape))}")
    for ef in WIDTHS:
        own = measure(lambda query: server.search(query, ef, oversampling), server.cpu_seconds, queries, truth)
        other = measure(lambda query: rival(query, ef), time.process_time, queries.tolist(), truth)
        print(
            f"  ef {ef:3}: server {own[0]:.3f} {own[1]:.2f} ms,"
            f" the reference's engine {other[0]:.3f} {other[1]:.2f} ms ({own[1] / other[1]:.2f})",
            flush=True,
        )


def million(server, vectors, queries):
    """Of points that lie around those of the data set."""
    random = np.random.default_rng(1)
    many = vectors[random.integers(len(vectors), size=1_000_000)]
    many += 0.02 * random.standard_normal(many.shape, dtype=np.float32)
    server.load(many, INT8)
    for query in queries:
        server.search(query, 128)
    for when, pause in (("indexed and searched", 0), ("at rest", REST_SECONDS)):
        time.sleep(pause)
        own, locked = server.megabytes("RssAnon"), server.megabytes("VmLck")
        print(f"a million, {when}: {own:.0f} MB that are no file, {locked:.0f} MB of codes locked", flush=True)


def main():
    parser = argparse.ArgumentParser("dev bench encodings", description=__doc__)
    parser.add_argument("--data", type=pathlib.Path, required=True)
    parser.add_argument("parts", nargs="*", default=["int8", "binary", "maxsim"], help="these, or million")
    given = parser.parse_args()
    vectors, queries = (
        unit(np.load(given.data / f"{name}.f16.npy").astype(np.float32)) for name in ("vectors", "queries")
    )

    def in_four(rows):
        return unit(rows.reshape(len(rows), 4, -1))

    parts = {
        "int8": lambda server, folder: compare(server, folder, vectors[:60_000], queries, "int8"),
        "binary": lambda server, folder: compare(server, folder, vectors[:60_000], queries, "binary"),
        "maxsim": lambda server, folder: compare(server, folder, in_four(vectors[:20_000]), in_four(queries)),
        "million": lambda server, _: million(server, vectors, queries),
    }
    if not set(given.parts) <= set(parts):
        parser.error(f"parts are {', '.join(parts)}")
    with tempfile.TemporaryDirectory() as folder, node.started(folder, SAMPO_JAVA_OPTS="-Xmx384m") as started:
        server = Server(*started)
        for part in given.parts:
            parts[part](server, pathlib.Path(folder))


if __name__ == "__main__":
    main()
