"""Random collections, points and filters. All of a case follows from its seed."""

import random
import uuid
from dataclasses import dataclass, replace

from qdrant_client import models

WORDS = ["red", "green", "blue", "black", "white"]
TERMS = 12  # dimensions of sparse vectors

DATATYPES = [models.Datatype.FLOAT32] * 4 + [models.Datatype.FLOAT16, models.Datatype.UINT8]

QUANTIZATIONS = [
    None,
    {"scalar": {"type": "int8"}},
    {"product": {"compression": "x16"}},
    {"turbo": {"bits": "bits2"}},
    *({"binary": {"encoding": bits}} for bits in ("one_bit", "one_and_half_bits", "two_bits")),
]

TEXT = models.TextIndexParams(type="text", phrase_matching=True, scoring=True)
INDEXES = {
    "n": "integer",
    "rare": "integer",
    "price": "float",
    "word": "keyword",
    "tags": "keyword",
    "flag": "bool",
    "at": "datetime",
    "place": "geo",
    "title": TEXT,
    "offers[].kind": "keyword",
}


def plain(value):
    """JSON of what the client's models hold."""
    if isinstance(value, dict):
        return {key: plain(member) for key, member in value.items() if member is not None}
    if isinstance(value, list):
        return [plain(one) for one in value]
    if hasattr(value, "model_fields"):
        return value.model_dump(mode="json", by_alias=True, exclude_none=True)
    return getattr(value, "value", value)


@dataclass(frozen=True)
class Field:
    """A vector that points may have; the one without a name is called ""."""

    name: str
    kind: str  # dense, multi or sparse
    size: int = 0
    distance: models.Distance = models.Distance.DOT
    idf: bool = False
    datatype: models.Datatype = models.Datatype.FLOAT32

    def config(self):
        if self.kind == "sparse":
            return models.SparseVectorParams(modifier=models.Modifier.IDF if self.idf else None)
        rows = models.MultiVectorConfig(comparator="max_sim") if self.kind == "multi" else None
        return models.VectorParams(
            size=self.size, distance=self.distance, multivector_config=rows, datatype=self.datatype
        )


# Every request is checked against these and keeps them. Neither judge has a strict mode: refusals
# are compared with the recorded answers.
WIDE_LIMITS = models.StrictModeConfig(
    enabled=True,
    max_query_limit=10**9,
    search_max_hnsw_ef=10_000,
    search_max_oversampling=50,
    upsert_max_batchsize=100,
    max_points_count=1_000,
    max_collection_vector_size_bytes=10**7,
    max_collection_payload_size_bytes=10**7,
    filter_max_conditions=1_000,
    condition_max_size=1_000,
    require_tenant_filter=True,
)


class Case:
    def __init__(self, seed, can_round=True):
        r = self.random = random.Random(seed)
        self.seed = seed
        self.fields = self._fields()
        if not can_round:
            self.fields = [replace(field, datatype=models.Datatype.FLOAT32) for field in self.fields]
        counts_words = any(field.idf for field in self.fields)  # which each shard does for itself
        self.shards = 1 if counts_words else r.choice([1, 1, 3])
        self.dense = self.fields[0]
        self.first_indexes = [field for field in INDEXES if r.random() < 0.5]
        self.later_indexes = [f for f in INDEXES if f not in self.first_indexes and r.random() < 0.7]
        self.indexed = set()
        self.holders = {}  # ids that have a vector, by its name
        self.ids = []
        self.points = [self.point(i) for i in range(1, r.randint(2, 60))]
        self.has_graphs = r.random() < 0.5
        self.quantization = r.choice(QUANTIZATIONS) if self.has_graphs else None

    def _fields(self):
        r = self.random
        kind = lambda: dict(distance=r.choice(list(models.Distance)), datatype=r.choice(DATATYPES))
        name = r.choice(["", "dense", "dense"])
        dense = Field(name, "dense", r.randint(2, 12), **kind())
        rows = Field("rows", "multi", r.randint(2, 6), **kind())
        terms = Field("terms", "sparse", idf=r.random() < 0.5)
        return [dense, rows, terms] if name else [dense]

    def layout(self):
        """How Sampo stores the points, which must not change an answer."""
        return dict(
            shard_number=self.shards,
            optimizers_config={"indexing_threshold": 1} if self.has_graphs else None,
            quantization_config=self.quantization,
            strict_mode_config=WIDE_LIMITS if self.seed % 3 == 0 else None,
            rescoring_strategy=self.random.choice([None, *models.RescoringStrategy]),
            hnsw_config=models.HnswConfigDiff(
                indexing_algorithm=self.random.choice([None, *models.IndexingAlgorithm]),
                indexing_effort=self.random.choice([None, *models.IndexingEffort]),
            ),
        )

    def rescored(self, asked):
        """The query, of which each stage compares all points as they are after their codes."""
        if self.quantization:
            asked.params = asked.params or models.SearchParams()
            asked.params.quantization = models.QuantizationSearchParams(rescore=True, oversampling=50)
            for stage in asked.prefetch or []:
                self.rescored(stage)
        return asked

    def rounds(self):
        """Whether vectors are kept in fewer bits than they come in."""
        return any(field.datatype != models.Datatype.FLOAT32 for field in self.fields)

    def learn(self, points):
        """Which points there are now, and which vectors they have."""
        self.ids = [point.id for point in points]
        self.holders = {
            field.name: [p.id for p in points if (field.name in p.vector if field.name else p.vector)]
            for field in self.fields
        }

    # ---- Points

    def id(self, number):
        return str(uuid.uuid5(uuid.NAMESPACE_OID, str(number))) if number % 7 == 0 else number

    def numbers(self, size, datatype=None):
        if datatype == models.Datatype.UINT8:
            return [float(self.random.randint(0, 255)) for _ in range(size)]
        return [round(self.random.gauss(0, 1), 6) for _ in range(size)]

    def vector(self, field):
        r = self.random
        if field.kind == "multi":
            return [self.numbers(field.size, field.datatype) for _ in range(r.randint(1, 4))]
        if field.kind == "sparse":
            indices = r.sample(range(TERMS), r.randint(1, 6))
            return models.SparseVector(indices=indices, values=self.numbers(len(indices)))
        return self.numbers(field.size, field.datatype)

    def vectors(self, least=0):
        """What a point comes with: a plain vector, or some of those with names."""
        if not self.dense.name:
            return self.vector(self.dense)
        some = [field for field in self.fields if self.random.random() < 0.9]
        return {field.name: self.vector(field) for field in some or self.fields[:least]}

    def text(self, most=6):
        r = self.random
        return " ".join(r.choice([str.lower, str.title])(r.choice(WORDS)) for _ in range(r.randint(0, most)))

    def payload(self, number):
        r = self.random
        payload = {
            "n": number,
            "word": r.choice(WORDS),
            "price": round(r.uniform(0.5, 99), 2),
            "tags": r.sample(WORDS, r.randint(0, 3)),
            "flag": r.random() < 0.5,
            "at": f"20{r.randint(10, 29)}-0{r.randint(1, 9)}-1{r.randint(0, 9)}T08:{number % 60:02}:30Z",
            "place": {"lon": round(r.uniform(-170, 170), 4), "lat": round(r.uniform(-80, 80), 4)},
            "title": self.text(),
            "offers": [{"kind": r.choice(WORDS), "cost": r.randint(1, 9)} for _ in range(r.randint(0, 3))],
            "rare": r.randint(-3, 3),
            "stops": [{"lon": r.randint(-170, 170), "lat": r.randint(-80, 80)} for _ in range(r.randint(1, 3))],
        }
        return {key: value for key, value in payload.items() if r.random() > (0.7 if key == "rare" else 0.03)}

    def point(self, number):
        return models.PointStruct(id=self.id(number), vector=self.vectors(), payload=self.payload(number))

    # ---- Filters

    def condition(self, depth=1):
        r = self.random
        word, field = r.choice(WORDS), lambda key, **what: models.FieldCondition(key=key, **what)
        lon, lat = r.uniform(-90, 90), r.uniform(-50, 50)
        corner = lambda x, y: models.GeoPoint(lon=lon + x, lat=lat + y)
        plain = [
            lambda: field("n", range=models.Range(gt=r.randint(0, 30), lte=r.choice([None, 40]))),
            lambda: field("price", range=models.Range(gte=r.uniform(0, 50), lt=r.choice([None, 70.5]))),
            lambda: field(
                "at",
                range=models.DatetimeRange(
                    gte="2015-01-01T00:00:00Z", lt=r.choice([None, "2024-05-05T00:00:00Z"])
                ),
            ),
            lambda: field("word", match=models.MatchValue(value=word)),
            lambda: field("word", match=models.MatchExcept(**{"except": r.sample(WORDS, 2)})),
            lambda: field("word", match=models.MatchPrefix(prefix=word[: r.randint(1, 2)])),
            lambda: field("word", match=models.MatchSubstring(substring=word[1:3])),
            lambda: field("tags", match=models.MatchAny(any=r.sample(WORDS, 2))),
            lambda: field("n", match=models.MatchAny(any=r.sample(range(40), 5))),
            lambda: field("title", match=models.MatchText(text=self.text(2))),
            lambda: field("title", match=models.MatchTextAny(text_any=self.text(3))),
            lambda: field("title", match=models.MatchPhrase(phrase=self.text(2))),
            lambda: field("offers[].kind", match=models.MatchValue(value=word)),
            lambda: field("tags", values_count=models.ValuesCount(gte=r.randint(0, 3))),
            lambda: field(
                "place", geo_radius=models.GeoRadius(center=corner(0, 0), radius=r.uniform(1e5, 5e6))
            ),
            lambda: field(
                "place",
                geo_bounding_box=models.GeoBoundingBox(
                    top_left=corner(-60, 30), bottom_right=corner(60, -30)
                ),
            ),
            lambda: field(
                "place",
                geo_polygon=models.GeoPolygon(
                    exterior=models.GeoLineString(
                        points=[corner(-60, -30), corner(60, -30), corner(0, 30), corner(-60, -30)]
                    )
                ),
            ),
            lambda: models.IsEmptyCondition(
                is_empty=models.PayloadField(key=r.choice(["rare", "tags", "nothing"]))
            ),
            lambda: models.IsNullCondition(is_null=models.PayloadField(key=r.choice(["rare", "tags"]))),
            lambda: models.HasIdCondition(has_id=[self.id(i) for i in r.sample(range(1, 60), 20)]),
            lambda: models.HasVectorCondition(has_vector=r.choice(self.fields).name),
            lambda: models.SliceCondition(slice=models.Slice(total=3, index=r.randint(0, 2))),
            lambda: models.NestedCondition(
                nested=models.Nested(
                    key="offers",
                    filter=models.Filter(
                        must=[
                            models.FieldCondition(key="kind", match=models.MatchValue(value=word)),
                            models.FieldCondition(key="cost", range=models.Range(gte=r.randint(1, 6))),
                        ]
                    ),
                )
            ),
        ]
        if depth and r.random() < 0.15:
            return self.filter(depth - 1, always=True)
        return r.choice(plain)()

    def conditions(self, depth=1):
        return [self.condition(depth) for _ in range(self.random.randint(1, 2))]

    def filter(self, depth=1, always=False):
        r = self.random
        if not always and r.random() < 0.4:
            return None
        clauses = {
            "must": lambda: self.conditions(depth),
            "should": lambda: self.conditions(depth),
            "must_not": lambda: self.conditions(depth),
            "min_should": lambda: models.MinShould(
                conditions=self.conditions(depth) + self.conditions(depth), min_count=2
            ),
        }
        return models.Filter(
            **{name: clauses[name]() for name in r.sample(list(clauses), r.choice([1, 1, 2]))}
        )

    def narrowing(self):
        """A filter of a stage below others. The reference merges `should` of both, instead of taking both."""
        return models.Filter(must=self.conditions()) if self.random.random() < 0.4 else None
