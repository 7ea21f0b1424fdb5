"""Embeds and reranks WordNet's glosses through a node, and compares with sentence-transformers.

llama.cpp serves the embedding model. Its scores for the reranker differ from the model's own,
because it gives the query and the text the same token type. So sentence-transformers serves the
reranker, and llama.cpp's `/rerank` is only checked for its protocol.
"""

import argparse
import csv
import gzip
import json
import urllib.request
from contextlib import ExitStack
from pathlib import Path

import numpy as np
import torch
from huggingface_hub import snapshot_download
from qdrant_client import QdrantClient, models
from sentence_transformers import CrossEncoder, SentenceTransformer

from models import prefixes, servers
from models.checks import MIN_COSINE, require, sampo
from models.convert import convert
from node import scratch, started

EMBEDDER = "all-MiniLM-L6-v2"
RERANKER = "ms-marco-MiniLM-L6-v2"
CLIENT_ROWS = 200
CANDIDATES = 20

# The gloss shares no word with the question, so BM25 cannot find it.
QUESTION = "doctor for infants"
ANSWER = "a specialist in the care of babies"
KEYWORDS = "specialist for babies"


def download(name: str) -> Path:
    files = ["*.json", "vocab.txt", "model.safetensors"]
    return Path(snapshot_download(name, allow_patterns=files))


def read_glosses(data: Path, rows: int) -> list[str]:
    """Returns evenly spaced glosses, after the answer to the question."""
    with gzip.open(data / "payloads.jsonl.gz", "rt", encoding="utf-8") as lines:
        glosses = [json.loads(line)["gloss"] for line in lines]
    return [ANSWER, *glosses[:: max(1, len(glosses) // rows)]][:rows]


def check_vectors(
    client: QdrantClient, collection: str, rows: int, embedder: SentenceTransformer
) -> None:
    points, _ = client.scroll(collection, limit=rows + 1, with_vectors=True)
    stored = np.array([point.vector["dense"] for point in points])
    expected = embedder.encode([point.payload["gloss"] for point in points])
    cosine = (stored * expected).sum(axis=1).min()
    require(
        len(points) == rows and cosine >= MIN_COSINE,
        f"{collection}: {len(points)} stored vectors, lowest cosine {cosine:.6f}",
    )


def rerank(client: QdrantClient, collection: str, provider: str) -> tuple[list[str], list[float]]:
    hits = client.query_points(
        collection,
        prefetch=models.Prefetch(
            query=models.Document(text=QUESTION, model=EMBEDDER), using="dense", limit=CANDIDATES
        ),
        query=models.Document(
            text=QUESTION, model=f"{provider}/{RERANKER}", options={"field": "gloss"}
        ),
        limit=CANDIDATES,
    ).points
    return [hit.payload["gloss"] for hit in hits], [hit.score for hit in hits]


def check_client(
    client: QdrantClient,
    name: str,
    glosses: list[str],
    embedder: SentenceTransformer,
    reranker: CrossEncoder,
) -> None:
    client.create_collection(
        name, {"dense": models.VectorParams(size=384, distance=models.Distance.COSINE)}
    )
    points = [
        models.PointStruct(
            id=row,
            vector={"dense": models.Document(text=gloss, model=f"llama/{EMBEDDER}")},
            payload={"gloss": gloss},
        )
        for row, gloss in enumerate(glosses)
    ]
    client.upsert(name, points)
    check_vectors(client, name, len(glosses), embedder)
    texts, scores = rerank(client, name, "torch")
    expected = reranker.predict([(QUESTION, text) for text in texts])
    require(
        len(texts) == CANDIDATES
        and texts[0] == ANSWER
        and scores == sorted(scores, reverse=True)
        and np.allclose(scores, expected, atol=1e-3),
        f"{name}: reranking returns the cross-encoder's scores",
    )


def check_llama_reranker(client: QdrantClient, collection: str, url: str) -> None:
    texts, scores = rerank(client, collection, "llama_rerank")
    body = json.dumps({"query": QUESTION, "documents": texts}).encode()
    request = urllib.request.Request(url + "/rerank", body, {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=300) as response:
        results = sorted(json.load(response)["results"], key=lambda result: result["index"])
    expected = [result["relevance_score"] for result in results]
    require(
        len(scores) == CANDIDATES and np.allclose(scores, expected, atol=0.05),
        f"{collection}: reranking returns llama.cpp's scores",
    )


def check_commands(port: int, file: Path, glosses: list[str]) -> None:
    with file.open("w", newline="", encoding="utf-8") as out:
        csv.writer(out).writerows([["gloss"], *([gloss] for gloss in glosses)])

    def best(collection: str, text: str, *options: str) -> str:
        return sampo(port, "search", collection, text, "--limit", "3", *options)

    sampo(port, "load", file, "--collection", "words", "--text", "gloss", "--model", "none")
    require(ANSWER in best("words", KEYWORDS), "BM25 finds the gloss by its words")
    require(ANSWER not in best("words", QUESTION), "BM25 misses it by its meaning")
    sampo(port, "load", file, "--collection", "glosses", "--text", "gloss")
    require(ANSWER in best("glosses", QUESTION), "hybrid search finds it by its meaning")
    reranked = best("glosses", QUESTION, "--rerank", f"torch/{RERANKER}")
    require(ANSWER in reranked.splitlines()[1], "reranking puts it first, below the header")


def main() -> None:
    parser = argparse.ArgumentParser("./dev compat models", description=__doc__)
    parser.add_argument("--data", type=Path, required=True, help="holds payloads.jsonl.gz")
    parser.add_argument("--rows", type=int, default=2000, help="glosses in the CSV file")
    arguments = parser.parse_args()
    glosses = read_glosses(arguments.data, arguments.rows)
    torch.set_num_threads(1)
    sources = download(f"sentence-transformers/{EMBEDDER}"), download(f"cross-encoder/{RERANKER}")
    embedder, reranker = SentenceTransformer(str(sources[0])), CrossEncoder(str(sources[1]))
    with ExitStack() as stack:
        folder = Path(stack.enter_context(scratch()))
        convert(sources[0], folder / "embedder.gguf")
        convert(sources[1], folder / "reranker.gguf")
        convert(download(f"intfloat/{prefixes.NAME}"), folder / "e5.gguf")
        e5 = stack.enter_context(servers.llama_cpp(folder / "e5.gguf", "--embeddings"))
        embeds = stack.enter_context(servers.llama_cpp(folder / "embedder.gguf", "--embeddings"))
        reranks = stack.enter_context(servers.llama_cpp(folder / "reranker.gguf", "--reranking"))
        providers = {
            "LLAMA__URL": embeds,
            "LLAMA__EMBEDDING_MODELS": EMBEDDER,
            "LLAMA_RERANK__URL": reranks,
            "LLAMA_RERANK__RERANK_MODELS": RERANKER,
            "TORCH__URL": stack.enter_context(servers.cross_encoder(reranker)),
            "TORCH__RERANK_MODELS": RERANKER,
            **prefixes.settings(e5),
        }
        variables = {f"SAMPO__INFERENCE__PROVIDERS__{key}": providers[key] for key in providers}
        _, http, grpc = stack.enter_context(started(folder, **variables))
        for name in "rest", "grpc":
            client = QdrantClient(
                "127.0.0.1",
                port=http,
                grpc_port=grpc,
                prefer_grpc=name == "grpc",
                cloud_inference=True,
                timeout=300,
            )
            stack.callback(client.close)
            check_client(client, name, glosses[:CLIENT_ROWS], embedder, reranker)
            check_llama_reranker(client, name, reranks)
        check_commands(http, folder / "glosses.csv", glosses)
        check_vectors(client, "glosses", len(glosses), embedder)
        prefixes.check(client, http, e5, folder / "e5.csv", glosses[:CLIENT_ROWS], QUESTION)


if __name__ == "__main__":
    main()
