"""Imports random collections that qdrant-edge-py wrote, and compares them with their source.

The collections are laid out as storage folders of Qdrant, and each folder takes one `sampo import`.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from pathlib import Path

import httpx

from node import HOME, running
from snapshots import comparison, edge

COLLECTIONS_PER_FOLDER = 50


def write(seed: int, storage: Path) -> edge.Written:
    folder = storage / "collections" / str(seed)
    folder.mkdir(parents=True)
    written = edge.write(seed, folder / "0")
    params = {"vectors": written.vectors, "sparse_vectors": written.sparse_vectors}
    (folder / "config.json").write_text(json.dumps({"params": params}))
    (folder / "payload_index.json").write_text(json.dumps({"schema": written.indexes}))
    return written


def recovered(seed: int) -> edge.Written:
    with tempfile.TemporaryDirectory() as parent:
        folder = Path(parent) / "shard"
        return edge.recover(folder, edge.write(seed, folder))


def count_equal(seeds: range, server: httpx.Client) -> int:
    with tempfile.TemporaryDirectory() as storage:
        collections = {str(seed): write(seed, Path(storage)) for seed in seeds}
        command = [str(HOME / "bin/sampo"), "import", storage, "--json", f"--url={server.base_url}"]
        run = subprocess.run(command, capture_output=True, text=True, check=False)
    if not run.stdout:
        sys.exit(run.stderr)
    equal = 0
    for result in json.loads(run.stdout)["collections"]:
        written, path = collections[result["name"]], f"/collections/{result['name']}"
        request = {"limit": len(written.points) + 1, "with_vector": True}
        points = server.post(f"{path}/points/scroll", json=request).json()["result"]["points"]
        info = server.get(path).json()["result"]
        if any(comparison.differences(written, info, points)):
            print(f"seed {result['name']}: comparing with the engine's own replay of the WAL")
            written = recovered(int(result["name"]))
        differences = [*result["differences"], *comparison.differences(written, info, points)]
        if differences:
            print(f"seed {result['name']}: {differences[0][:600]}", flush=True)
        else:
            equal += 1
        server.delete(path).raise_for_status()
    return equal


def main() -> None:
    options = argparse.ArgumentParser(prog="./dev compat imports", description=__doc__)
    options.add_argument("--seeds", type=int, default=200, help="the number of collections")
    options.add_argument("--first", type=int, default=1, help="the first seed")
    given = options.parse_args()
    seeds = range(given.first, given.first + given.seeds)
    with (
        running() as (port, _),
        httpx.Client(base_url=f"http://127.0.0.1:{port}", timeout=300, trust_env=False) as server,
    ):
        equal = sum(
            count_equal(seeds[start : start + COLLECTIONS_PER_FOLDER], server)
            for start in range(0, len(seeds), COLLECTIONS_PER_FOLDER)
        )
    print(f"{equal} of {len(seeds)} imported collections equal their source")
    sys.exit(0 if equal == len(seeds) else 1)


if __name__ == "__main__":
    main()
