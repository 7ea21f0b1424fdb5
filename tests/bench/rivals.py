"""Times other engines on the vectors of `./dev bench index`: CPU milliseconds a query on one thread.

pip install numpy hnswlib qdrant-edge-py

usage: rivals.py ENGINE FOLDER, with ENGINE one of hnswlib, reference, reference-int8 and
reference-binary. FOLDER holds little-endian
float32 rows in `vectors` and `queries`, int32 ids of the ten nearest in `truth`, and the number of
dimensions in `dimensions`. Prints `build SECONDS`, then lines of `EF RECALL MILLISECONDS`.
"""

import pathlib
import sys
import time

import numpy as np

LIMIT = 10
WIDTHS = (16, 24, 32, 48, 64, 96, 128, 192, 256, 384, 512)
ROUNDS = 4
BATCH = 1000


def hnswlib_engine(vectors, _folder):
    import hnswlib

    index = hnswlib.Index("ip", vectors.shape[1])
    index.init_index(len(vectors), ef_construction=100, M=16)
    start = time.process_time()
    index.add_items(vectors, num_threads=1)
    build = time.process_time() - start

    def search(query, ef):
        index.set_ef(ef)
        return index.knn_query(query, LIMIT, num_threads=1)[0][0]

    return build, search


def reference_engine(vectors, folder, quantization=None):
    import qdrant_edge as edge

    quantized = {
        None: (None, None),
        "int8": (
            edge.ScalarQuantizationConfig(edge.ScalarType.Int8, always_ram=True),
            edge.QuantizationSearchParams(rescore=True),
        ),
        "binary": (
            edge.BinaryQuantizationConfig(always_ram=True),
            edge.QuantizationSearchParams(rescore=True, oversampling=4.0),
        ),
    }
    config, params = quantized[quantization]

    size = vectors.nbytes // 1024
    max_sim = edge.MultiVectorConfig(edge.MultiVectorComparator.MaxSim)
    shard_config = edge.EdgeConfig(
        quantization_config=config,
        vectors=edge.EdgeVectorParams(
            size=vectors.shape[-1],
            distance=edge.Distance.Cosine,
            multivector_config=max_sim if vectors.ndim == 3 else None,
        ),
        hnsw_config=edge.HnswIndexConfig(16, 100, 10, max_indexing_threads=1),
        optimizers=edge.EdgeOptimizersConfig(
            default_segment_number=1, max_segment_size=4 * size, indexing_threshold=100
        ),
        max_search_threads=1,
    )
    shard = edge.EdgeShard.create(str(folder / f"reference-{quantization}"), shard_config)
    for first in range(0, len(vectors), BATCH):
        rows = range(first, min(first + BATCH, len(vectors)))
        shard.update(
            edge.UpdateOperation.upsert_points([edge.Point(i, vectors[i].tolist()) for i in rows])
        )
    start = time.process_time()
    shard.optimize()
    build = time.process_time() - start

    def search(query, ef):
        how = edge.SearchParams(hnsw_ef=ef, quantization=params)
        request = edge.SearchRequest(edge.Query.Nearest(query), LIMIT, params=how)
        return [point.id for point in shard.search(request)]

    return build, search


def main():
    engine = {
        "hnswlib": hnswlib_engine,
        "reference": reference_engine,
        "reference-int8": lambda vectors, folder: reference_engine(vectors, folder, "int8"),
        "reference-binary": lambda vectors, folder: reference_engine(vectors, folder, "binary"),
    }[sys.argv[1]]
    folder = pathlib.Path(sys.argv[2])
    dimensions = int((folder / "dimensions").read_text())
    vectors = np.fromfile(folder / "vectors", dtype="<f4").reshape(-1, dimensions)
    queries = np.fromfile(folder / "queries", dtype="<f4").reshape(-1, dimensions)
    truth = np.fromfile(folder / "truth", dtype="<i4").reshape(-1, LIMIT)
    build, search = engine(vectors, folder)
    print(f"build {build:.2f}", flush=True)
    questions = list(queries) if sys.argv[1] == "hnswlib" else [q.tolist() for q in queries]
    for ef in WIDTHS:
        best = float("inf")
        for _ in range(ROUNDS):
            start = time.process_time()
            found = [search(question, ef) for question in questions]
            best = min(best, time.process_time() - start)
        hits = sum(len({int(i) for i in a} & set(b.tolist())) for a, b in zip(found, truth))
        print(f"{ef} {hits / truth.size:.4f} {best * 1000 / len(queries):.4f}", flush=True)


if __name__ == "__main__":
    main()
