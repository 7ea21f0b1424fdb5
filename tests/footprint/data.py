"""Data sets, and the recall of search results on them."""

import gzip
import json
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray
from qdrant_client import grpc as api
from qdrant_client.conversions.conversion import payload_to_grpc

Matrix = NDArray[Any]
Payload = dict[str, Any]

HITS = 10
MAX_HITS = 100
TIE = 1e-5  # Closer scores count as equal.
QUERIES = 1_000
BLOCK_ROWS = 50_000
COPY_NOISE = 0.03  # In 384 dimensions, a copy has a cosine of 0.86 with its original.


def normalized(rows: Matrix) -> Matrix:
    floats = np.asarray(rows, np.float32)
    lengths = np.linalg.norm(floats, axis=-1, keepdims=True)
    return np.asarray(floats / np.maximum(lengths, 1e-9))


def rounded(vector: Matrix) -> list[float]:
    """Returns a vector as REST requests carry it."""
    return list(np.round(vector.astype(float), 5).tolist())


@dataclass(eq=False)
class Dataset:
    vectors: Matrix
    queries: Matrix
    payloads: list[Payload] | None = None
    query_texts: list[str] | None = None
    sources: Matrix | None = None  # The number of the document that each row is from.

    @classmethod
    def read(cls, folder: Path) -> Dataset:
        payloads = texts = sources = None
        if (file := folder / "payloads.jsonl.gz").exists():
            with gzip.open(file, "rt") as lines:
                payloads = [json.loads(line) for line in lines]
        if (file := folder / "queries.jsonl").exists():
            texts = [json.loads(line)["text"] for line in file.read_text().splitlines()]
        if (file := folder / "sources.npy").exists():
            sources = np.load(file)
        return cls(
            np.load(folder / "vectors.f16.npy", mmap_mode="r"),
            normalized(np.load(folder / "queries.f16.npy")[:QUERIES]),
            payloads,
            texts,
            sources,
        )

    @classmethod
    def random(cls, points: int, dimensions: int) -> Dataset:
        random = np.random.default_rng(1)
        vectors = random.standard_normal((points, dimensions), np.float32)
        return cls(vectors, normalized(random.standard_normal((QUERIES, dimensions))))

    def head(self, points: int) -> Dataset:
        return Dataset(self.vectors[:points], self.queries)

    def wordnet_payloads(self) -> list[Payload]:
        if not self.payloads:
            raise ValueError("this scenario needs the WordNet data")
        return self.payloads

    def multiplied(self, factor: int) -> Dataset:
        """Appends copies of the vectors, each with noise of its own."""
        if factor == 1:
            return self
        random = np.random.default_rng(5)
        originals = normalized(self.vectors)
        vectors = np.empty((factor, *originals.shape), np.float16)
        vectors[0] = self.vectors
        for copy in vectors[1:]:
            copy[:] = originals + COPY_NOISE * random.standard_normal(copy.shape, np.float32)
        return Dataset(vectors.reshape(-1, originals.shape[1]), self.queries)

    def widened(self, dimensions: int) -> Dataset:
        """Rotates the vectors into more dimensions, and adds a little noise."""
        random = np.random.default_rng(1)
        basis = np.linalg.qr(random.normal(size=(dimensions, self.vectors.shape[1])))[0].T

        def rotate(rows: Matrix) -> Matrix:
            noise = random.normal(0, 0.008, (len(rows), dimensions))
            return normalized(normalized(rows) @ basis.astype(np.float32) + noise)

        return Dataset(rotate(self.vectors), rotate(self.queries))

    @cached_property
    def encoded_payloads(self) -> list[bytes]:
        """Each payload as a serialized gRPC point that has nothing else."""
        points = (api.PointStruct(payload=payload_to_grpc(p)) for p in self.payloads or [])
        return [point.SerializeToString() for point in points]

    def scan(self, queries: Matrix) -> Iterator[tuple[int, Matrix]]:
        """Yields the first row of each block of vectors, and each query's scores in that block."""
        for first in range(0, len(self.vectors), BLOCK_ROWS):
            yield first, queries @ normalized(self.vectors[first : first + BLOCK_ROWS]).T

    @cached_property
    def thresholds(self) -> Matrix:
        """The scores of each query's nearest vectors, by brute force, in ascending order."""
        best = np.full((len(self.queries), MAX_HITS), -np.inf, np.float32)
        for _, scores in self.scan(self.queries):
            best = np.partition(np.hstack([best, scores]), -MAX_HITS)[:, -MAX_HITS:]
        return np.sort(best)

    def count_found(self, ids: list[int] | Matrix, query: Matrix, threshold: float) -> int:
        """Counts the points that reach the score of the last exact hit, so a tie is found."""
        return int((normalized(self.vectors[ids]) @ query >= threshold - TIE).sum())

    def recall(self, results: list[list[int]], limit: int = HITS) -> float:
        """The recall of results for the first queries."""
        found = sum(
            map(self.count_found, results, self.queries, self.thresholds[:, -limit], strict=False)
        )
        return found / (limit * len(results))
