"""WordNet with a sparse vector and six payload indexes: the points that `kinds` reads."""

import re
import zlib
from functools import cache
from typing import Any

from qdrant_client import grpc as api

from .data import Dataset, Payload, normalized, rounded
from .phases import cost
from .rest import Json
from .scenario import Options, Steps
from .server import Server
from .workload import create, index_field, upload

EPOCH = 1_700_000_000
POINTS_PER_DOCUMENT = 20
TENANTS = 500

INDEXES: dict[str, str | Json] = {
    "user": {"type": "keyword", "is_tenant": True},
    "lexname": "keyword",
    "doc": "integer",
    "at": "integer",
    "gloss": "text",
    "where": "geo",
}


def words(text: str) -> list[str]:
    return re.findall("[a-z]+", text.lower())


def sparse(text: str) -> Json:
    """Hashes the words, and weighs them as BM25 does a word that occurs once."""
    indices = sorted({zlib.crc32(word.encode()) >> 1 for word in words(text)})
    weight = round(2.2 / (1.3 + 0.08 * len(indices)), 3)
    return {"indices": indices, "values": [weight] * len(indices)}


@cache
def encode_originals(data: Dataset) -> list[bytes]:
    """Serializes what a point shares with its copies. Concatenated messages parse as one."""
    encoded = []
    for payload, prefix in zip(data.wordnet_payloads(), data.encoded_payloads, strict=True):
        point = api.PointStruct()
        vector = api.SparseVector(**sparse(payload["gloss"]))
        point.vectors.vectors.vectors["words"].sparse.CopyFrom(vector)
        encoded.append(prefix + point.SerializeToString())
    return encoded


class Corpus:
    """`factor` times the points of the data. Copies keep their text and get derived fields anew."""

    def __init__(self, data: Dataset, factor: int) -> None:
        self.name = f"times{factor}"
        self.size = factor * len(data.vectors)
        self.queries = [rounded(query) for query in data.queries]
        self._payloads = data.wordnet_payloads()
        self._texts = data.query_texts or [payload["gloss"] for payload in self._payloads]
        self._encoded = encode_originals(data)
        self._vectors = Dataset(data.multiplied(factor).vectors, data.queries)

    def query_text(self, number: int) -> str:
        return self._texts[number % len(self._texts)]

    def original_payload(self, row: int) -> Payload:
        return self._payloads[row % len(self._payloads)]

    def derived_fields(self, row: int) -> Payload:
        return {
            "doc": row // POINTS_PER_DOCUMENT,
            "user": f"u{row * 7919 % TENANTS}",
            "at": EPOCH + row * 7919 % self.size * 60,
            "where": {"lat": 50 + row * 31 % 1000 / 100, "lon": 10 + row * 17 % 997 / 100},
        }

    def point(self, row: int) -> Json:
        """The vectors and payload of a row, for REST."""
        original = self.original_payload(row)
        dense = rounded(normalized(self._vectors.vectors[row]))
        return {
            "vector": {"": dense, "words": sparse(original["gloss"])},
            "payload": original | self.derived_fields(row),
        }

    def load(self, server: Server, options: Options, label: str) -> Steps:
        settings = {"sparse_vectors": {"words": {"modifier": "idf"}}} | options.settings
        create(server, self._vectors, self.name, **settings)
        for field, schema in INDEXES.items():
            index_field(server, field, schema, self.name)
        yield from cost(
            server, label, lambda: upload(server, self._vectors, self.name, self._fill), self.name
        )

    def _fill(self, point: Any, row: int) -> None:
        point.MergeFromString(self._encoded[row % len(self._encoded)])
        fields, payload = self.derived_fields(row), point.payload
        payload["doc"].integer_value = fields["doc"]
        payload["user"].string_value = fields["user"]
        payload["at"].integer_value = fields["at"]
        for axis, degrees in fields["where"].items():
            payload["where"].struct_value.fields[axis].double_value = degrees
