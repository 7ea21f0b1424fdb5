"""Writes and searches with Qdrant's Python client."""

import urllib.request
from contextlib import closing

from container import TIMEOUT_SECONDS, Container
from qdrant_client import QdrantClient, models

API_KEY = "package-check"


def connect(server: Container, grpc: bool = False) -> closing[QdrantClient]:
    client = QdrantClient(
        f"http://{server.address}:6333", api_key=API_KEY, prefer_grpc=grpc, timeout=TIMEOUT_SECONDS
    )
    return closing(client)


def await_ready(server: Container) -> None:
    url = f"http://{server.address}:6333/readyz"
    server.wait_until(lambda: urllib.request.urlopen(url, timeout=10).close())


def fill(server: Container, replicas: int = 1) -> None:
    """Also takes a snapshot and indexes text, which need more directories and libraries."""
    await_ready(server)
    vectors = models.VectorParams(size=2, distance=models.Distance.EUCLID)
    text = models.TextIndexParams(
        type=models.TextIndexType.TEXT, tokenizer=models.TokenizerType.MULTILINGUAL
    )
    points = [
        models.PointStruct(id=i, vector=[i, 0.0], payload={"city": "東京"}) for i in range(20)
    ]
    with connect(server) as client:
        client.create_collection(
            "points",
            vectors,
            replication_factor=replicas,
            write_consistency_factor=replicas,
            timeout=TIMEOUT_SECONDS,
        )
        client.create_payload_index("points", "city", text, timeout=TIMEOUT_SECONDS)
        client.upsert("points", points, timeout=TIMEOUT_SECONDS)
        assert client.create_snapshot("points")


def assert_searches(server: Container) -> None:
    await_ready(server)
    city = models.Filter(
        must=models.FieldCondition(key="city", match=models.MatchText(text="東京"))
    )
    for grpc in (False, True):
        with connect(server, grpc) as client:
            hits = client.query_points("points", [7.2, 0.0], query_filter=city, limit=3).points
            assert [hit.id for hit in hits] == [7, 8, 6], hits
