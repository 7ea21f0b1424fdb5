"""Data sets, and the recall of search results on them."""

import gzip
import json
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

    @classmethod
    def read(cls, folder: Path) -> "Dataset":
        payloads = texts = None
        if (file := folder / "payloads.jsonl.gz").exists():
            with gzip.open(file, "rt") as lines:
                payloads = [json.loads(line) for line in lines]
        if (file := folder / "queries.jsonl").exists():
            texts = [json.loads(line)["text"] for line in file.read_text().splitlines()]
        return cls(
            np.load(folder / "vectors.f16.npy", mmap_mode="r"),
            normalized(np.load(folder / "queries.f16.npy")[:QUERIES]),
            payloads,
            texts,
        )

    @classmethod
    def random(cls, points: int, dimensions: int) -> "Dataset":
        random = np.random.default_rng(1)
        vectors = random.standard_normal((points, dimensions), np.float32)
        return cls(vectors, normalized(random.standard_normal((QUERIES, dimensions))))

    def head(self, points: int) -> "Dataset":
        return Dataset(self.vectors[:points], self.queries)

    def wordnet_payloads(self) -> list[Payload]:
        if not self.payloads:
            raise ValueError("this scenario needs the WordNet data")
        return self.payloads

    def multiplied(self, factor: int) -> "Dataset":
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

    def widened(self, dimensions: int) -> "Dataset":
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

    @cached_property
    def thresholds(self) -> Matrix:
        """The score of each query's tenth nearest vector, by brute force."""
        best = np.empty((len(self.queries), 0), np.float32)
        for start in range(0, len(self.vectors), BLOCK_ROWS):
            scores = self.queries @ normalized(self.vectors[start : start + BLOCK_ROWS]).T
            best = np.partition(np.hstack([best, scores]), -HITS)[:, -HITS:]
        return np.asarray(best.min(axis=1))

    def recall(self, results: list[list[int]]) -> float:
        """Recall@10 of results for the first queries. A tie with the tenth hit counts as found."""
        found = sum(
            int((normalized(self.vectors[ids]) @ query >= threshold - 1e-5).sum())
            for ids, query, threshold in zip(results, self.queries, self.thresholds, strict=False)
        )
        return found / (HITS * len(results))
