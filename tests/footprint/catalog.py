"""The 40 kinds of REST request. Each has numbered variants, which are the same for all servers."""

import random
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

from .corpus import EPOCH, POINTS_PER_DOCUMENT, TENANTS, Corpus, sparse, words
from .data import HITS
from .rest import Json

VARIANTS = 1_000
# A repeated edit or deletion would change nothing, so these need more than a server can apply.
EDIT_VARIANTS = 40_000


def match(key: str, **clause: Any) -> Json:
    return {"must": [{"key": key, "match": clause}]}


class Variant:
    """The ingredients of one request."""

    def __init__(self, corpus: Corpus, number: int) -> None:
        self.corpus = corpus
        self.number = number
        self.vector = corpus.queries[number % len(corpus.queries)]
        self.text = corpus.query_text(number)

    def row(self, which: int = 0) -> int:
        return (self.number % VARIANTS * 104_729 + which * 7_907) % self.corpus.size

    def document(self, which: int = 0) -> int:
        return self.row(which) // POINTS_PER_DOCUMENT

    def search(self, **fields: Any) -> Json:
        return {"query": self.vector, "limit": HITS, "with_payload": True} | fields

    def where(self, key: str, **condition: Any) -> Json:
        return self.search(filter={"must": [{"key": key} | condition]})

    def tenant(self) -> Json:
        return match("user", value=f"u{self.number % TENANTS}")

    def topic(self) -> Json:
        return match("lexname", value=self.corpus.original_payload(self.row())["lexname"])

    def lemma(self) -> Json:
        return match("lemmas", value=self.corpus.original_payload(self.row())["lemmas"][0])

    def circle(self) -> Json:
        return {"center": {"lat": 52 + self.number % 60 / 10, "lon": 15}, "radius": 1e5}

    def recommend(self, **strategy: str) -> Json:
        examples = {"positive": [self.row(), self.row() // 2], "negative": [self.row(2)]}
        return self.search(query={"recommend": examples | strategy})

    def pairs(self) -> list[Json]:
        return [{"positive": self.row(k), "negative": self.row(k + 9)} for k in (1, 2)]

    def prefetches(self) -> list[Json]:
        by_words = {"query": sparse(self.text), "using": "words", "limit": 50}
        return [{"query": self.vector, "limit": 50}, by_words]

    def batch(self) -> list[Json]:
        return [Variant(self.corpus, 16 * self.number + k).search() for k in range(16)]


@dataclass(frozen=True)
class Kind:
    body: Callable[[Variant], Json | None]
    path: str = "/points/query"
    method: str = "POST"
    variants: int = VARIANTS
    recall_variants: int = VARIANTS  # Fewer where a request reads every payload.


RECENCY = {"sum": ["$score", {"exp_decay": {"x": "at", "target": 1_707_000_000, "scale": 1e6}}]}
SCROLL = "/points/scroll"
COUNT = "/points/count"

# The reads whose recall is measured: all that may be approximate and are not random.
SEARCHES = {
    "top 10": Kind(lambda v: v.search()),
    "top 100": Kind(lambda v: v.search(limit=100)),
    "top 1,000, no payload": Kind(lambda v: v.search(limit=1_000, with_payload=False)),
    "top 10 with vectors": Kind(lambda v: v.search(with_vector=True)),
    "filter: 1 of 500 tenants": Kind(lambda v: v.search(filter=v.tenant())),
    "filter: a topic": Kind(lambda v: v.search(filter=v.topic())),
    "filter: any of 500 documents": Kind(
        lambda v: v.where("doc", match={"any": [v.document(k) for k in range(500)]})
    ),
    "filter: time range": Kind(lambda v: v.where("at", range={"gte": EPOCH + 60 * v.row()})),
    "filter: must_not": Kind(lambda v: v.search(filter={"must_not": v.topic()["must"]})),
    "filter: a word": Kind(lambda v: v.where("gloss", match={"text": max(words(v.text), key=len)})),
    "filter: geo radius": Kind(lambda v: v.where("where", geo_radius=v.circle())),
    "filter: unindexed, 12 %": Kind(lambda v: v.where("pos", match={"value": "verb"})),
    "filter: unindexed, rare": Kind(lambda v: v.search(filter=v.lemma()), recall_variants=50),
    "recommend: average": Kind(lambda v: v.recommend()),
    "recommend: best_score": Kind(lambda v: v.recommend(strategy="best_score")),
    "discover": Kind(
        lambda v: v.search(query={"discover": {"target": v.vector, "context": v.pairs()}})
    ),
    "context": Kind(lambda v: v.search(query={"context": v.pairs()})),
    "sparse": Kind(lambda v: v.search(query=sparse(v.text), using="words")),
    "hybrid": Kind(lambda v: v.search(prefetch=v.prefetches(), query={"fusion": "rrf"})),
    "mmr": Kind(lambda v: v.search(query={"nearest": v.vector, "mmr": {"candidates_limit": 100}})),
    "formula": Kind(lambda v: v.search(prefetch=v.prefetches()[:1], query={"formula": RECENCY})),
    "groups": Kind(lambda v: v.search(group_by="doc", group_size=3), "/points/query/groups"),
    "batch of 16": Kind(lambda v: {"searches": v.batch()}, "/points/query/batch", variants=125),
}

READS = SEARCHES | {
    "exact": Kind(lambda v: v.search(params={"exact": True})),
    "random sample": Kind(lambda v: v.search(query={"sample": "random"})),
    "matrix of 100": Kind(lambda _: {"sample": 100, "limit": 5}, "/points/search/matrix/offsets"),
    "retrieve 1": Kind(lambda v: {"ids": [v.row()]}, "/points"),
    "retrieve 100": Kind(lambda v: {"ids": [v.row(k) for k in range(100)]}, "/points"),
    "scroll 100 with vectors": Kind(
        lambda v: {"offset": v.row(), "limit": 100, "with_vector": True}, SCROLL
    ),
    "scroll a document": Kind(
        lambda v: {"filter": match("doc", value=v.document()), "limit": 100}, SCROLL
    ),
    "scroll a topic": Kind(lambda v: {"filter": v.topic(), "limit": 10}, SCROLL),
    "newest of a tenant": Kind(
        lambda v: {"filter": v.tenant(), "order_by": {"key": "at", "direction": "desc"}}, SCROLL
    ),
    "count a topic": Kind(lambda v: {"filter": v.topic()}, COUNT),
    "count, unindexed": Kind(lambda v: {"filter": match("tag_count", value=v.number)}, COUNT),
    "facet": Kind(lambda _: {"key": "lexname"}, "/facet"),
    "facet, filtered": Kind(lambda v: {"key": "user", "filter": v.topic()}, "/facet"),
    "collection info": Kind(lambda _: None, "", "GET"),
}

# Edits go to even ids and deletions to odd ones, so that no edit misses its point.
WRITES = {
    "upsert 1": Kind(
        lambda v: {"points": [{"id": v.corpus.size + v.number} | v.corpus.point(v.row())]},
        "/points?wait=true",
        "PUT",
    ),
    "set payload of 1": Kind(
        lambda v: {"points": [v.row(3) & ~1], "payload": {"seen": EPOCH + v.number / 1000}},
        "/points/payload?wait=true",
        variants=EDIT_VARIANTS,
    ),
    "delete 1": Kind(
        lambda v: {"points": [random.Random(v.number).randrange(v.corpus.size) | 1]},
        "/points/delete?wait=true",
        variants=EDIT_VARIANTS,
    ),
}

KINDS = READS | WRITES


def select(only: tuple[str, ...], names: Iterable[str] = KINDS) -> list[str]:
    """Returns the names that contain one of the words, or all if there are no words."""
    return [name for name in names if not only or any(word in name for word in only)]
