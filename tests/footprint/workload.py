"""Uploads and searches, over gRPC and REST."""

import json
import re
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

import grpc
from qdrant_client import grpc as api
from qdrant_client.conversions.conversion import payload_to_grpc

from .data import HITS, Dataset, Matrix, normalized
from .server import TIMEOUT_SECONDS, Server, wait_until

NAME = "bench"
PATH = f"/collections/{NAME}"
BATCH = 256
SETTLE_SECONDS = 3


def connect(server: Server) -> Any:
    options = [("grpc.use_local_subchannel_pool", 1)]
    return grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}", options)


def create(server: Server, data: Dataset, name: str = NAME, **settings: Any) -> None:
    vectors = {"size": data.vectors.shape[1], "distance": "Cosine"} | settings.pop("vectors", {})
    server.call("PUT", f"/collections/{name}", {"vectors": vectors} | settings)


def upload(server: Server, data: Dataset, name: str = NAME) -> None:
    """Upserts all points in two streams, and waits for each batch to be applied."""

    def send(first: int) -> None:
        request = api.UpsertPoints(collection_name=name, wait=True)
        for row, vector in enumerate(normalized(data.vectors[first : first + BATCH]), first):
            payload = payload_to_grpc(data.payloads[row]) if data.payloads else None
            point = request.points.add(payload=payload)
            point.id.num = row
            point.vectors.vector.dense.data.extend(vector.tolist())
        points.Upsert(request, timeout=TIMEOUT_SECONDS)

    with connect(server) as channel, ThreadPoolExecutor(2) as pool:
        points = api.PointsStub(channel)
        list(pool.map(send, range(0, len(data.vectors), BATCH)))


def await_index(server: Server) -> None:
    """Waits until the collection has been green for three seconds."""
    busy_at = time.monotonic()

    def is_settled() -> bool:
        nonlocal busy_at
        if server.call("GET", PATH)["status"] != "green":
            busy_at = time.monotonic()
        return time.monotonic() - busy_at > SETTLE_SECONDS

    wait_until(is_settled, 0.5)


@dataclass
class Searches:
    results: list[list[int]]
    seconds: float
    cpu_ms_each: float


def nearest(vector: Matrix) -> Any:
    return api.Query(nearest=api.VectorInput(dense=api.DenseVector(data=vector.tolist())))


def search(server: Server, queries: Matrix, rounds: int = 1, **options: Any) -> Searches:
    return send_queries(server, [{"query": nearest(query)} | options for query in queries], rounds)


def send_queries(server: Server, queries: list[dict[str, Any]], rounds: int) -> Searches:
    """Sends the queries one after the other over gRPC."""
    messages = [api.QueryPoints(collection_name=NAME, limit=HITS, **query) for query in queries]
    with connect(server) as channel:
        points = api.PointsStub(channel)
        cpu, began = server.cpu_seconds(), time.monotonic()
        results = [
            [hit.id.num for hit in points.Query(message, timeout=120).result]
            for message in messages * rounds
        ]
    seconds = time.monotonic() - began
    return Searches(results, seconds, 1000 * (server.cpu_seconds() - cpu) / len(results))


def throughput(server: Server, queries: Matrix) -> float:
    """Returns the searches per second of 16 REST clients, in the second of two runs of wrk."""
    with open(server.folder / "bodies", "w") as bodies:
        for query in queries[:500]:
            vector = [round(value, 5) for value in query.tolist()]
            print(json.dumps({"query": vector, "limit": HITS, "with_payload": True}), file=bodies)
    (server.folder / "search.lua").write_text(
        """
        local all, sent = {}, 0
        local headers = {["Content-Type"] = "application/json"}
        function init()
          for body in io.lines("bodies") do
            table.insert(all, wrk.format("POST", nil, headers, body))
          end
        end
        function request() sent = sent + 1; return all[1 + sent % #all] end
        """
    )
    command = ["wrk", "-t1", "-c16", "-s", "search.lua", f"{server.url}{PATH}/points/query"]
    for duration in ("-d20s", "-d10s"):
        report = subprocess.check_output([*command, duration], cwd=server.folder, text=True)
    if "Non-2xx" in report:
        raise RuntimeError(report)
    return float(re.findall(r"Requests/sec:\s*(\S+)", report)[0])
