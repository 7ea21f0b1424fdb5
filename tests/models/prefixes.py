"""Checks that a model which needs prefixes gets them, from a client and from the commands."""

import csv
import json
import urllib.request
from pathlib import Path

import numpy as np
from qdrant_client import QdrantClient, models

from models.checks import MIN_COSINE, require, sampo

NAME = "e5-small-v2"
MODEL = f"e5/{NAME}"
QUERY_PREFIX = "query: "
DOCUMENT_PREFIX = "passage: "
MAX_SCORE_ERROR = 0.002


def settings(url: str) -> dict[str, str]:
    return {
        "E5__URL": url,
        "E5__QUERY_PREFIX": QUERY_PREFIX,
        "E5__DOCUMENT_PREFIX": DOCUMENT_PREFIX,
    }


def embed(url: str, texts: list[str]) -> np.ndarray:
    """Asks the model server directly."""
    body = json.dumps({"input": texts}).encode()
    headers = {"Content-Type": "application/json"}
    request = urllib.request.Request(url + "/embeddings", body, headers)
    with urllib.request.urlopen(request, timeout=300) as response:
        return np.array([result["embedding"] for result in json.load(response)["data"]])


def check(
    client: QdrantClient, port: int, url: str, file: Path, glosses: list[str], question: str
) -> None:
    """The first gloss must answer the question."""
    with file.open("w", newline="", encoding="utf-8") as out:
        csv.writer(out).writerows([["gloss"], *([gloss] for gloss in glosses)])
    sampo(port, "load", file, "--collection", "e5", "--text", "gloss", "--model", MODEL)
    hits = client.query_points(
        "e5",
        models.Document(text=question, model=MODEL),
        using="dense",
        limit=len(glosses),
        with_vectors=True,
    ).points
    texts = [hit.payload["gloss"] for hit in hits]
    stored = np.array([hit.vector["dense"] for hit in hits])
    scores = np.array([hit.score for hit in hits])
    require(sorted(texts) == sorted(glosses), "e5: payloads have no prefix")
    prefixes = ["", QUERY_PREFIX, DOCUMENT_PREFIX]
    plain, as_query, as_document = (
        (stored * embed(url, [prefix + text for text in texts])).sum(axis=1).min()
        for prefix in prefixes
    )
    require(
        as_document >= MIN_COSINE > max(plain, as_query),
        f"e5: points are passages, cosine {as_document:.6f} ({plain:.6f} without a prefix)",
    )
    queries = embed(url, [prefix + question for prefix in prefixes])
    plain, as_query, as_document = np.abs(queries @ stored.T - scores).max(axis=1)
    require(
        as_query <= MAX_SCORE_ERROR < min(plain, as_document),
        f"e5: the question is a query, score error {as_query:.6f} ({plain:.6f} without a prefix)",
    )
    found = sampo(port, "search", "e5", question, "--limit", "3")
    require(glosses[0] in found, "e5: the search command finds the gloss by its meaning")
