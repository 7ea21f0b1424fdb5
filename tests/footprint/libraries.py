"""Libraries as rivals in `curve` and `sparse`. They search in this process, on one thread."""

import time
from collections.abc import Callable
from functools import partial
from importlib import import_module
from typing import Any, NamedTuple

from .curve import at_equal_recall
from .data import Dataset, Matrix, normalized
from .scenario import Options, Scenario, Steps, Turn
from .server import Server
from .sparse import edge_sparse
from .workload import Searches

# Takes queries, a limit and a beam. Returns a row of ids for each query, padded with -1.
Index = Callable[[Matrix, int, int], Matrix]


def build_symphony(rabitqlib: Any, vectors: Matrix) -> Index:
    index = rabitqlib.SymqgIndex(vectors.shape[1], metric="ip", seed=1)
    index.add(vectors)
    return lambda queries, limit, beam: index.search(queries, limit, beam, num_threads=1)[0]


def build_hnsw(faiss: Any, vectors: Matrix) -> Index:
    """`m` and `ef_construct` are a server's defaults."""
    index = faiss.IndexHNSWFlat(vectors.shape[1], 16, faiss.METRIC_INNER_PRODUCT)
    index.hnsw.efConstruction = 100
    index.add(vectors)

    def search(queries: Matrix, limit: int, beam: int) -> Any:
        faiss.omp_set_num_threads(1)
        index.hnsw.efSearch = beam
        return index.search(queries, limit)[1]

    return search


def library_curve(
    build: Callable[[Any, Matrix], Index], column: Server, data: Dataset, _options: Options
) -> Steps:
    """The server only names the library and carries its identity. It never starts."""
    library = LIBRARIES[column.name]
    module = import_module(library.module)
    column.identity = {"title": library.package, "version": module.__version__}
    vectors = normalized(data.vectors)
    cpu = time.process_time()
    index = build(module, vectors)
    yield "load and index: CPU s", time.process_time() - cpu
    yield Turn()

    def search(limit: int, beam: int) -> Searches:
        cpu = time.thread_time()  # Idle threads of NumPy and OpenMP spin.
        rows = index(data.queries, limit, beam)
        cpu = time.thread_time() - cpu
        return Searches([ids[ids >= 0].tolist() for ids in rows], [], 1000 * cpu / len(rows))

    yield from at_equal_recall(search, data)


class Library(NamedTuple):
    module: str
    package: str
    scenario: str
    run: Scenario


LIBRARIES = {
    "SymphonyQG": Library(
        "rabitqlib", "rabitqlib", "curve", partial(library_curve, build_symphony)
    ),
    "faiss": Library("faiss", "faiss-cpu", "curve", partial(library_curve, build_hnsw)),
    "qdrant-edge": Library("qdrant_edge", "qdrant-edge-py", "sparse", edge_sparse),
}


def libraries_of(scenario: str) -> list[str]:
    return [name for name, library in LIBRARIES.items() if library.scenario == scenario]
