"""VectorDBBench: a whole run of one of its Qdrant clients, on a data set that is generated here."""

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq

POINTS, QUERIES, DIMENSION, K = 5000, 100, 64, 100
MIN_RECALL = 0.9


def write_data_set(folder: Path) -> None:
    """Writes vectors, queries and their true neighbours in the layout of a custom data set."""
    random = np.random.default_rng(1)
    # Like embeddings, the vectors vary in fewer directions than they have dimensions.
    vectors = random.normal(size=(POINTS + QUERIES, 12)) @ random.normal(size=(12, DIMENSION))
    vectors = (vectors / np.linalg.norm(vectors, axis=1, keepdims=True)).astype(np.float32)
    points, queries = vectors[:POINTS], vectors[POINTS:]
    neighbours = np.argsort(-queries @ points.T)[:, :K]
    for name, column, rows in (
        ("train", "emb", points),
        ("test", "emb", queries),
        ("neighbors", "neighbors_id", neighbours),
    ):
        table = pa.table({"id": range(len(rows)), column: list(rows)})
        pq.write_table(table, folder / f"{name}.parquet")


def run(client: str, folder: Path) -> str:
    """Loads, indexes and searches, serially and then concurrently. Returns the log."""
    options = {
        "url": os.environ["SAMPO_URL"],
        "case-type": "PerformanceCustomDataset",
        "custom-case-name": "generated",
        "custom-dataset-name": "generated",
        "custom-dataset-dir": folder,
        "custom-dataset-size": POINTS,
        "custom-dataset-dim": DIMENSION,
        "custom-dataset-file-count": 1,
        "k": K,
        "num-concurrency": 2,
        "concurrency-duration": 2,
    }
    environment = os.environ | {
        "RESULTS_LOCAL_DIR": str(folder / "results"),
        "IR_DATASETS_HOME": str(folder),
        # It downloads nothing for a custom data set. Its libraries must not report usage either.
        "HF_HUB_OFFLINE": "1",
        "HF_HUB_DISABLE_TELEMETRY": "1",
        "STREAMLIT_BROWSER_GATHER_USAGE_STATS": "false",
    }
    program = Path(sys.executable).with_name("vectordbbench")
    return subprocess.run(
        [program, client, *(f"--{name}={value}" for name, value in options.items())],
        cwd=folder,
        env=environment,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    ).stdout


def main() -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        write_data_set(folder)
        log = run(sys.argv[1], folder)
        # VectorDBBench exits with 0 even if a case fails, and only logs what it retries.
        reports = [json.loads(file.read_text()) for file in folder.glob("results/*/*.json")]
    results = [result for report in reports for result in report["results"]]
    if [result["label"] for result in results] != [":)"]:
        sys.exit(log)
    if problems := [line for line in log.splitlines() if "WARNING" in line or "ERROR" in line]:
        sys.exit("\n".join(problems))
    metrics = results[0]["metrics"]
    if metrics["recall"] < MIN_RECALL or metrics["qps"] <= 0:
        sys.exit(f"recall {metrics['recall']} at {metrics['qps']} queries per second")
    print(f"load, serial and concurrent search, recall {metrics['recall']:.3f}")


if __name__ == "__main__":
    main()
