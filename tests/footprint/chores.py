"""What `kinds` leaves out, called through the official client over REST and gRPC, at two sizes.

Figures are the server's CPU time without its JIT compilers.
"""

from collections.abc import Callable
from contextlib import closing
from functools import cache, partial

from qdrant_client import QdrantClient
from qdrant_client import models as m

from .catalog import Variant, select
from .corpus import EPOCH, Corpus
from .data import Dataset
from .jobs import in_rounds, once
from .kinds import GROWTH_FACTOR, LARGE
from .phases import await_quiet
from .rest import TIMEOUT_SECONDS, Json, Request
from .scenario import Options, Steps
from .server import Server

POINTS = 6_000
VARIANTS = 200
SNAPSHOT_PATH = "/collections/{}/snapshots/{}"


class Call(Variant):
    """The ingredients of one call of the client."""

    def __init__(self, client: QdrantClient, corpus: Corpus, number: int) -> None:
        super().__init__(corpus, number)
        self.client = client
        self.name = corpus.name

    def rows(self, count: int) -> list[int]:
        return sorted({self.row(which) for which in range(count)})

    def near(self, *must: Json) -> object:
        condition = m.Filter.model_validate({"must": must})
        return self.client.query_points(self.name, self.vector, query_filter=condition)

    def points(self, count: int) -> list[m.PointStruct]:
        return [m.PointStruct(id=row, **self.corpus.point(row)) for row in self.rows(count)]

    def polygon(self) -> Json:
        lat = 52 + self.number % 60 / 10
        corners = [(lat, 14), (lat + 1, 15), (lat, 16), (lat - 1, 15), (lat, 14)]
        return {"exterior": {"points": [{"lat": a, "lon": b} for a, b in corners]}}

    def edits(self) -> list[m.UpdateOperation]:
        changes = (m.SetPayload(payload={"n": self.number}, points=[row]) for row in self.rows(50))
        return [m.SetPayloadOperation(set_payload=change) for change in changes]

    def switch_alias(self) -> object:
        alias = m.CreateAlias(collection_name=self.name, alias_name="current")
        return self.client.update_collection_aliases([m.CreateAliasOperation(create_alias=alias)])


CALLS: dict[str, Callable[[Call], object]] = {
    "filter: 1,000 ids": lambda c: c.near({"has_id": c.rows(1_000)}),
    "filter: any word": lambda c: c.near({"key": "gloss", "match": {"text_any": c.text}}),
    "filter: polygon": lambda c: c.near({"key": "where", "geo_polygon": c.polygon()}),
    "filter: except": lambda c: c.near({"key": "lexname", "match": {"except": ["noun.act"]}}),
    "filter: empty": lambda c: c.near({"is_empty": {"key": "user"}}),
    "filter: count of values": lambda c: c.near({"key": "lexname", "values_count": {"gt": 1}}),
    "offset 500": lambda c: c.client.query_points(c.name, c.vector, offset=500),
    "two payload fields": lambda c: c.client.query_points(
        c.name, c.vector, limit=100, with_payload=["doc", "where.lat"]
    ),
    "groups with lookup": lambda c: c.client.query_points_groups(
        c.name, "doc", c.vector, with_lookup=c.name
    ),
    "newest 100": lambda c: c.client.scroll(
        c.name, limit=100, order_by=m.OrderBy(key="at", start_from=EPOCH + 60 * c.row())
    ),
    "scroll 1,000 payloads": lambda c: c.client.scroll(c.name, limit=1_000, offset=c.row()),
    "count a range": lambda c: c.client.count(
        c.name, m.Filter(must=m.FieldCondition(key="at", range=m.Range(gte=EPOCH + 60 * c.row())))
    ),
    "exact facet": lambda c: c.client.facet(c.name, "user", exact=True),
    "filtered facet": lambda c: c.client.facet(c.name, "user", m.Filter(**c.topic())),
    "collection info": lambda c: c.client.get_collection(c.name),
    "collection exists": lambda c: c.client.collection_exists(c.name),
    "list collections": lambda c: c.client.get_collections(),
    "switch an alias": Call.switch_alias,
    "upsert 1": lambda c: c.client.upsert(c.name, c.points(1)),
    "upsert 32": lambda c: c.client.upsert(c.name, c.points(32)),
    "update 32 vectors": lambda c: c.client.update_vectors(
        c.name, [m.PointVectors(id=row, vector={"": c.vector}) for row in c.rows(32)]
    ),
    "set 100 payloads": lambda c: c.client.set_payload(c.name, {"n": c.number}, c.rows(100)),
    "batch of 50 edits": lambda c: c.client.batch_update_points(c.name, c.edits()),
    "edit a tenant": lambda c: c.client.set_payload(
        c.name, {"n": c.number}, m.Filter(**c.tenant())
    ),
}
PAGES = ("/metrics", "/telemetry?details_level=3", "/cluster")


def copy_by_snapshot(server: Server, name: str) -> None:
    snapshot = server.call("POST", f"/collections/{name}/snapshots?wait=true")["name"]
    source = {"location": server.url + SNAPSHOT_PATH.format(name, snapshot)}
    server.call("PUT", f"/collections/{name}-copy/snapshots/recover?wait=true", source)


def change(method: str, path: str, body: Json | None) -> Callable[[Server, str], None]:
    return lambda server, name: server.call(method, f"/collections/{name}{path}", body)


TOPICS = {"must": [{"key": "lexname", "match": {"any": ["noun.artifact", "noun.animal"]}}]}
JOBS: dict[str, Callable[[Server, str], None]] = {
    "snapshot and recover": copy_by_snapshot,
    "set all payloads": change(
        "POST", "/points/payload?wait=true", {"payload": {"m": 1}, "filter": {}}
    ),
    "delete a key of all": change(
        "POST", "/points/payload/delete?wait=true", {"keys": ["pos"], "filter": {}}
    ),
    "add quantization": change("PATCH", "", {"quantization_config": {"scalar": {"type": "int8"}}}),
    "delete two topics": change("POST", "/points/delete?wait=true", {"filter": TOPICS}),
    "delete all sparse vectors": change(
        "POST", "/points/vectors/delete?wait=true", {"vector": ["words"], "filter": {}}
    ),
    "delete all points": change("POST", "/points/delete?wait=true", {"filter": {}}),
}
CHORES = [*CALLS, *PAGES, *JOBS]


@cache  # All servers share them.
def make_corpus(data: Dataset, points: int, factor: int) -> Corpus:
    step = max(1, len(data.vectors) // points)
    some = Dataset(data.vectors[::step], data.queries, data.wordnet_payloads()[::step])
    return Corpus(some, factor)


def connect(server: Server, prefer_grpc: bool) -> closing[QdrantClient]:
    return closing(
        QdrantClient(
            server.url,
            grpc_port=server.grpc_port,
            prefer_grpc=prefer_grpc,
            timeout=TIMEOUT_SECONDS,
            check_compatibility=False,
        )
    )


def chores(server: Server, data: Dataset, options: Options) -> Steps:
    sizes = {"": 1, LARGE: GROWTH_FACTOR}
    corpora = {key: make_corpus(data, options.points or POINTS, n) for key, n in sizes.items()}
    server.start()
    for suffix, corpus in corpora.items():
        yield from corpus.load(server, options, f"load and index{suffix}")
    await_quiet(server, options)
    with connect(server, False) as rest, connect(server, True) as grpc:
        for name in select(options.only, CALLS):
            for interface, client in {"REST": rest, "gRPC": grpc}.items():
                for suffix, corpus in corpora.items():
                    calls = (Call(client, corpus, number) for number in range(VARIANTS))
                    bound = [partial(CALLS[name], call) for call in calls]
                    yield from in_rounds(server, options, f"{name}, {interface}{suffix}", bound)
    for path in select(options.only, PAGES):
        yield from in_rounds(server, options, path, [partial(server.send, Request("GET", path))])
    for name in select(options.only, JOBS):
        for suffix, corpus in corpora.items():
            job = partial(JOBS[name], server, corpus.name)
            yield from once(server, options, name + suffix, job, corpus.name)
