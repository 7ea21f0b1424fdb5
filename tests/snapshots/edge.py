"""Writes a random shard with qdrant-edge-py. Its content follows from the seed."""

import random
import subprocess
import uuid
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import qdrant_edge

# Untyped, because the library's stubs lack some datatypes and cannot express the mixed values here.
q: Any = qdrant_edge
Update = q.UpdateOperation
Json = dict[str, Any]

DATATYPES = ["float32", "float32", "float16", "uint8", "turbo4", "turbo8", "turbo16"]
DISTANCES = ["Cosine", "Dot", "Euclid", "Manhattan"]
NAMES = ["a", "größe 1", "long" * 30]
WORDS = ["red", "green", "fox", "café", "東京", "🙂", 'say "\\"\n']
INDEXES = {"n": "integer", "word": "keyword", "text": "text", "deep.x": "float", "at": "geo"}


@dataclass
class Written:
    """What the engine reports about a shard, in the shapes of the REST API."""

    vectors: Json
    sparse_vectors: Json
    indexes: dict[str, str]
    points: list[Json]


def write(seed: int, folder: Path) -> Written:
    """Creates the shard in a new folder. With an odd seed, its last writes are only in the WAL."""
    live = folder.with_name(folder.name + "-live")
    live.mkdir(parents=True)
    writer = Writer(random.Random(seed), live)
    for _ in range(writer.random.randrange(4)):
        writer.update()
        writer.shard.optimize()
        writer.shard.flush()
    writer.update()
    if seed % 2 == 0:
        writer.shard.flush()
    # A copy of the open shard is what a killed process would leave.
    subprocess.run(["cp", "-R", live, folder], check=True)
    written = writer.content()
    writer.shard.close()
    return written


def recover(folder: Path, written: Written) -> Written:
    """Returns what the engine itself loads from a shard. Changes the folder.

    Its replay of a conditional upsert can bring back a point that a filter deleted afterwards.
    """
    shard = q.EdgeShard.load(str(folder))
    records, _ = shard.scroll(q.ScrollRequest(limit=10_000, with_payload=True, with_vector=True))
    shard.close()
    return replace(written, points=[as_json(record) for record in records])


class Writer:
    """Applies random operations of every kind to a shard with random settings."""

    def __init__(self, source: random.Random, folder: Path) -> None:
        self.random = r = source
        self.ids = [0, 2**64 - 1, *(self.new_id() for _ in range(r.choice([10, 60, 200])))]
        self.dense = self.first_vectors()
        self.sparse: Json = {"words": {}} if not self.dense or r.random() < 0.5 else {}
        memory = [None, q.Memory.Cold, q.Memory.Cached]
        config = q.EdgeConfig(
            vectors={name: self.dense_params(params) for name, params in self.dense.items()},
            sparse_vectors={name: self.sparse_params() for name in self.sparse},
            optimizers=q.EdgeOptimizersConfig(indexing_threshold=1),
            payload_memory=r.choice(memory),
            id_tracker_memory=r.choice([*memory, q.Memory.Pinned]),
        )
        self.shard = q.EdgeShard.create(str(folder), config)

    def first_vectors(self) -> Json:
        names = self.random.choice([[""], [""], NAMES[:1], NAMES, ["", "a"], []])
        return {name: self.new_dense() for name in names}

    def new_id(self) -> int | str:
        bits = self.random.choice([8, 64, 128])
        value = self.random.getrandbits(bits)
        return str(uuid.UUID(int=value)) if bits == 128 else value

    def new_dense(self) -> Json:
        r = self.random
        return {
            "size": r.choice([1, 4, 7, 16, 37]),
            "distance": r.choice(DISTANCES),
            "datatype": r.choice(DATATYPES),
            **({"multivector_config": {"comparator": "max_sim"}} if r.random() < 0.3 else {}),
        }

    def dense_params(self, params: Json) -> Any:
        r = self.random
        scalar = q.ScalarQuantizationConfig(q.ScalarType.Int8)
        return q.EdgeVectorParams(
            **_definition(params),
            on_disk=r.choice([None, True, False]),
            quantization_config=r.choice([None, scalar, q.BinaryQuantizationConfig()]),
            hnsw_config=q.HnswIndexConfig(4, 4, 10, 1, inline_storage=r.random() < 0.5),
        )

    def sparse_params(self) -> Any:
        datatypes = [None, q.VectorStorageDatatype.Float16, q.VectorStorageDatatype.Uint8]
        return q.EdgeSparseVectorParams(
            on_disk=self.random.random() < 0.5, datatype=self.random.choice(datatypes)
        )

    def vector(self, name: str) -> Any:
        r = self.random
        if name in self.sparse:
            indices = r.sample(range(2 ** r.choice([6, 20, 32])), r.choice([0, 1, 3, 20]))
            return q.SparseVector(indices, [r.randint(1, 99) / 10 for _ in indices])
        params = self.dense[name]
        low, high = (1, 255) if params["datatype"] == "uint8" else (-2, 2)
        rows = [
            [round(r.uniform(low, high), 2) or 1.0 for _ in range(params["size"])]
            for _ in range(r.randint(1, 3))
        ]
        return rows if "multivector_config" in params else rows[0]

    def name(self) -> str:
        return self.random.choice([*self.dense, *self.sparse])

    def vectors(self) -> Json:
        names = [name for name in [*self.dense, *self.sparse] if self.random.random() < 0.7]
        return {name: self.vector(name) for name in names or [self.name()]}

    def payload(self) -> Json:
        r = self.random
        members = {
            "n": r.randrange(20),
            "word": r.choice(WORDS),
            "text": " ".join(r.choices(WORDS, k=3000 if r.random() < 0.01 else 3)),
            "at": {"lat": r.randrange(80) + 0.5, "lon": 10.25},
            "deep": {"x": r.random(), "list": [{"k": r.randrange(3)}, None, []]},
            r.choice(WORDS): r.choice([None, True, -(2**63), 2**64 - 1, 1e300, 2.0, "", {}]),
        }
        return {key: value for key, value in members.items() if r.random() < 0.6}

    def filter(self) -> Any:
        r = self.random
        inner = q.Filter(must=[q.FieldCondition("k", match=q.MatchValue(1))])
        conditions = [
            q.FieldCondition("n", range=q.RangeFloat(lt=r.randrange(10))),
            q.FieldCondition("word", match=q.MatchAny(r.sample(WORDS, 2))),
            q.FieldCondition("text", match=q.MatchText("fox")),
            q.FieldCondition("at", geo_radius=q.GeoRadius(q.GeoPoint(10, 20), 1e6)),
            q.HasIdCondition(set(r.sample(self.ids, 5))),
            q.IsEmptyCondition("deep"),
            q.NestedCondition("deep.list", inner),
        ]
        return q.Filter(should=r.sample(conditions, 2), must_not=r.sample(conditions, 1))

    def points(self, count: int) -> list[Any]:
        ids = self.random.choices(self.ids, k=count)
        return [q.Point(each, self.vectors(), self.payload() or None) for each in ids]

    def records(self, whole: bool) -> list[Any]:
        request = q.ScrollRequest(limit=len(self.ids), with_payload=whole, with_vector=whole)
        return list(self.shard.scroll(request)[0])

    def existing(self) -> list[Any]:
        ids = [record.id for record in self.records(whole=False)]
        return self.random.sample(ids, min(len(ids), 4))

    def update(self) -> None:
        self.shard.update(Update.upsert_points(self.points(len(self.ids) // 2)))
        operations = self.operations()
        for operation in self.random.sample(operations, self.random.randint(3, len(operations))):
            self.shard.update(operation())

    def operations(self) -> list[Callable[[], Any]]:
        r = self.random
        modes = [None, q.UpdateMode.InsertOnly, q.UpdateMode.UpdateOnly]
        keys = ["n", "deep.x", "deep.list[].k", "text"]
        places = [None, "deep", "new.inner"]
        field, kind = r.choice(list(INDEXES.items()))
        return [
            lambda: Update.upsert_points(self.points(8)),
            lambda: Update.upsert_points(self.points(8), self.filter(), r.choice(modes)),
            lambda: Update.delete_points(r.sample(self.ids, 4)),
            lambda: Update.delete_points_by_filter(self.filter()),
            lambda: Update.update_vectors(
                [q.PointVectors(each, self.vectors()) for each in self.existing()],
                r.choice([None, self.filter()]),
            ),
            lambda: Update.delete_vectors(self.existing(), [self.name()]),
            lambda: Update.delete_vectors_by_filter(self.filter(), [self.name()]),
            lambda: Update.set_payload(self.existing(), self.payload(), r.choice(places)),
            lambda: Update.set_payload_by_filter(self.filter(), self.payload(), r.choice(places)),
            lambda: Update.overwrite_payload(self.existing(), self.payload()),
            lambda: Update.overwrite_payload_by_filter(self.filter(), self.payload()),
            lambda: Update.delete_payload(self.existing(), r.sample(keys, 2)),
            lambda: Update.delete_payload_by_filter(self.filter(), r.sample(keys, 2)),
            lambda: Update.clear_payload(self.existing()),
            lambda: Update.clear_payload_by_filter(self.filter()),
            lambda: Update.create_field_index(field, getattr(q.PayloadSchemaType, kind.title())),
            lambda: Update.delete_field_index(r.choice(list(INDEXES))),
            self.toggle_vector,
            self.toggle_vector,
        ]

    def toggle_vector(self) -> Any:
        """Creates or deletes one name, so that it returns with other settings."""
        name = "late"
        for vectors in (self.dense, self.sparse):
            if vectors.pop(name, None) is not None:
                return Update.delete_vector_name(name)
        if self.random.random() < 0.3:
            self.sparse[name] = {}
            return Update.create_sparse_vector(name)
        self.dense[name] = self.new_dense()
        return Update.create_dense_vector(name, **_definition(self.dense[name]))

    def content(self) -> Written:
        indexes = {field: INDEXES[field] for field in self.shard.info().payload_schema}
        points = [as_json(record) for record in self.records(whole=True)]
        return Written(self.dense, self.sparse, indexes, points)


def by_name(vectors: Any) -> Json:
    """Gives an unnamed vector the name ""."""
    return {"": vectors} if isinstance(vectors, list) else vectors or {}


def as_json(record: Any) -> Json:
    return {
        "id": record.id if isinstance(record.id, int) else str(record.id),
        "payload": record.payload or {},
        "vector": {
            name: v if isinstance(v, list) else {"indices": v.indices, "values": v.values}
            for name, v in by_name(record.vector).items()
        },
    }


def _definition(params: Json) -> Json:
    multi = q.MultiVectorConfig(q.MultiVectorComparator.MaxSim)
    return {
        "size": params["size"],
        "distance": getattr(q.Distance, params["distance"]),
        "datatype": getattr(q.VectorStorageDatatype, params["datatype"].title()),
        "multivector_config": multi if "multivector_config" in params else None,
    }
