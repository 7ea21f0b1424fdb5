"""Times `sampo load` of one Parquet row group, beside the Python client's `upload_collection`.

pip install -r tests/requirements.txt

Needs Linux. All write the same ids and vectors to a collection of one node that builds no index.
Then a load is killed halfway and run again, and an export is compared with the file.
"""

import argparse
import json
import os
import resource
import subprocess
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq
from qdrant_client import QdrantClient, models

import node

HEAP = "-Xmx256m"
WARM_UP_ROWS = 20_000


class Result(NamedTuple):
    rows: int
    seconds: float
    client_cpu: float
    server_cpu: float


def write(path: Path, vectors: np.ndarray) -> None:
    lists = pa.FixedSizeListArray.from_arrays(vectors.ravel(), vectors.shape[1])
    table = pa.table({"id": np.arange(len(vectors)), "vector": lists})
    pq.write_table(table, path, row_group_size=len(vectors))
    assert pq.ParquetFile(path).num_row_groups == 1


class Bench:
    """Fills the collection `c` of one node in several ways."""

    def __init__(self, pid: int, http: int, grpc: int, dimensions: int) -> None:
        self.pid = pid
        self.url = f"http://127.0.0.1:{http}"
        self.clients = {
            name: QdrantClient(self.url, grpc_port=grpc, prefer_grpc=name == "gRPC", timeout=300)
            for name in ("REST", "gRPC")
        }
        self.dimensions = dimensions

    def recreate(self) -> None:
        self.clients["REST"].delete_collection("c")
        self.clients["REST"].create_collection(
            "c",
            models.VectorParams(size=self.dimensions, distance=models.Distance.DOT),
            optimizers_config=models.OptimizersConfigDiff(indexing_threshold=0),
        )

    def start(self, *arguments: object) -> subprocess.Popen:
        return subprocess.Popen(
            [node.HOME / "bin/sampo", *map(str, arguments), "--json", "--url", self.url],
            env=dict(os.environ, SAMPO_CLI_OPTS=HEAP),
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )

    def command(self, *arguments: object) -> dict:
        process = self.start(*arguments)
        output, errors = process.communicate()
        assert process.returncode == 0, errors
        return json.loads(output)

    def measure(self, fill: Callable[[], object], rows: int) -> Result:
        """Measures until all points are visible."""
        self.recreate()
        before = self.clocks()
        fill()
        deadline = time.monotonic() + 300
        while self.clients["REST"].count("c").count < rows:
            assert time.monotonic() < deadline, "points are missing"
            time.sleep(0.05)
        return Result(rows, *np.subtract(self.clocks(), before))

    def clocks(self) -> tuple[float, float, float]:
        usages = map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
        client = sum(usage.ru_utime + usage.ru_stime for usage in usages)
        ticks = Path(f"/proc/{self.pid}/stat").read_text().rpartition(")")[2].split()[11:13]
        return time.monotonic(), client, sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")

    def upload(self, protocol: str, vectors: np.ndarray) -> Result:
        client, rows = self.clients[protocol], len(vectors)
        return self.measure(lambda: client.upload_collection("c", vectors, ids=range(rows)), rows)

    def load(self, path: Path, rows: int) -> Result:
        return self.measure(lambda: self.command("load", path, "--collection", "c"), rows)

    def kill_and_resume(self, path: Path) -> int:
        self.recreate()
        with self.start("load", path, "--collection", "c") as process:
            halfway = any("Loaded 50%" in line for line in process.stderr)
            process.kill()
        assert halfway, "the load ended before it could be killed"
        return self.command("load", path, "--collection", "c")["resumed_at"]

    def assert_equal(self, path: Path, vectors: np.ndarray) -> None:
        assert self.command("export", "c", path)["points"] == len(vectors)
        first = 0
        for batch in pq.ParquetFile(path).iter_batches():
            end = first + len(batch)
            assert np.array_equal(batch["id"].to_numpy(), np.arange(first, end))
            assert np.array_equal(batch["vector"].flatten().to_numpy(), vectors[first:end].ravel())
            first = end


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench load", description=__doc__)
    parser.add_argument("--rows", type=int, default=1_000_000)
    parser.add_argument("--dimensions", type=int, default=256)
    parser.add_argument("--rest-rows", type=int, help="fewer rows for the slow upload over REST")
    options = parser.parse_args()
    rows = options.rows
    vectors = np.random.default_rng(1).standard_normal((rows, options.dimensions), dtype=np.float32)
    vectors /= np.linalg.norm(vectors, axis=1, keepdims=True)

    with tempfile.TemporaryDirectory() as folder, node.started(folder) as (server, http, grpc):
        path = Path(folder, "points.parquet")
        bench = Bench(server.pid, http, grpc, options.dimensions)
        few = vectors[:WARM_UP_ROWS]
        write(path, few)
        bench.upload("gRPC", few)
        bench.load(path, len(few))

        write(path, vectors)
        runs = {
            "upload_collection, REST": lambda: bench.upload("REST", vectors[: options.rest_rows]),
            "upload_collection, gRPC": lambda: bench.upload("gRPC", vectors),
            f"sampo load, {HEAP}": lambda: bench.load(path, rows),
        }
        print(f"{'':24}   points  seconds  points/s  client CPU-s  server CPU-s  load average")
        for name, run in runs.items():
            count, seconds, client_cpu, server_cpu = run()
            print(
                f"{name:24}{count:9,}{seconds:9.1f}{count / seconds:10,.0f}"
                f"{client_cpu:14.1f}{server_cpu:14.1f}{os.getloadavg()[0]:14.1f}",
                flush=True,
            )

        resumed_at = bench.kill_and_resume(path)
        bench.assert_equal(Path(folder, "export.parquet"), vectors)
        print(f"killed at 50%, resumed after row {resumed_at:,}, and equal to the file")


if __name__ == "__main__":
    main()
