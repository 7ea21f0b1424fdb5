"""The official Python client: the scenario over REST and gRPC."""

import no_telemetry  # noqa: F401

import json
import os
from pathlib import Path

from qdrant_client import QdrantClient, models
from shelf import GRPC_PORT, URL, expect

SCENARIO = json.loads(Path(os.environ["SAMPO_SCENARIO"]).read_text())
NAME = "python"


def sparse(of):
    return models.SparseVector(indices=of["indices"], values=of["values"])


def run(client):
    client.delete_collection(NAME)
    client.create_collection(
        NAME,
        vectors_config={"dense": models.VectorParams(size=4, distance=models.Distance.COSINE)},
        sparse_vectors_config={"words": models.SparseVectorParams()},
    )
    client.create_payload_index(NAME, "kind", field_schema=models.PayloadSchemaType.KEYWORD)
    client.upload_points(
        NAME,
        [
            models.PointStruct(
                id=point["id"],
                vector={"dense": point["vector"], "words": sparse(point)},
                payload={"kind": point["kind"], "year": point["year"]},
            )
            for point in SCENARIO["points"]
        ],
        wait=True,
    )
    kind = models.FieldCondition(key="kind", match=models.MatchValue(value="science"))
    science = models.Filter(must=[kind])

    def ask(condition=None):
        question = SCENARIO["question"]
        hits = client.query_points(
            NAME,
            prefetch=[
                models.Prefetch(query=question["vector"], using="dense", limit=4),
                models.Prefetch(query=sparse(question), using="words", limit=3),
            ],
            query=models.FusionQuery(fusion=models.Fusion.RRF),
            query_filter=condition,
            limit=3,
        )
        return [hit.id for hit in hits.points]

    expect("hybrid", ask(), SCENARIO["hybrid"])
    expect("with a filter", ask(science), SCENARIO["science"])
    client.delete(NAME, science, wait=True)
    expect("what is left", client.count(NAME).count, SCENARIO["left"])
    client.delete_collection(NAME)


run(QdrantClient(url=URL))
run(QdrantClient(url=URL, grpc_port=GRPC_PORT, prefer_grpc=True))
print("hybrid search, filter, deletion over REST and gRPC")
