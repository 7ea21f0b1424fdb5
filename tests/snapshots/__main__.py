"""Restores random collections that qdrant-edge-py wrote, and compares them with their source.

The seeds take turns as an Edge folder, a shard snapshot and a collection snapshot. Each is then
uploaded again, truncated, which must fail and change nothing.
"""

import argparse
import dataclasses
import gzip
import json
import random
import sys
import tempfile
from collections.abc import Iterator
from itertools import islice
from pathlib import Path

import httpx

from node import running
from snapshots import archives, comparison, edge


def check(seed: int, server: httpx.Client, folder: Path, keep: Path | None) -> Iterator[str]:
    written = edge.write(seed, folder)
    collection = f"/collections/restored-{seed}"
    upload = f"{collection}/snapshots/upload"
    if seed % 3 == 0:
        archive = archives.of_folder(folder)
    elif seed % 3 == 1:
        archive = archives.of_collection(folder, written)
    else:
        archive = archives.of_shard(folder)
        vectors = {"vectors": written.vectors, "sparse_vectors": written.sparse_vectors}
        server.put(collection, json={**vectors, "shard_number": 1}).raise_for_status()
        upload = f"{collection}/shards/0/snapshots/upload"
    if keep:
        expected = json.dumps(dataclasses.asdict(written)).encode()
        (keep / f"edge-{seed}.snapshot.gz").write_bytes(gzip.compress(archive))
        (keep / f"edge-{seed}.json.gz").write_bytes(gzip.compress(expected))
    try:
        response = server.post(upload, files={"snapshot": archive})
        if not response.is_success:
            yield response.text
            return
        length = random.Random(seed).randrange(1, len(archive.rstrip(b"\0")))
        response = server.post(upload, files={"snapshot": archive[:length]})
        if response.status_code != httpx.codes.BAD_REQUEST:
            yield f"truncated to {length} bytes: {response.text}"
        request = {"limit": len(written.points) + 1, "with_vector": True}
        page = server.post(f"{collection}/points/scroll", json=request).json()["result"]
        info = server.get(collection).json()["result"]
        if seed % 2 == 1 and any(comparison.differences(written, info, page["points"])):
            print(f"seed {seed}: comparing with the engine's own replay of the WAL", flush=True)
            again = folder.with_name("again")
            written = edge.recover(again, edge.write(seed, again))
        yield from islice(comparison.differences(written, info, page["points"]), 2)
    finally:
        server.delete(collection)


def main() -> None:
    options = argparse.ArgumentParser(prog="./dev compat snapshots", description=__doc__)
    options.add_argument("--seeds", type=int, default=200, help="the number of collections")
    options.add_argument("--first", type=int, default=1, help="the first seed")
    options.add_argument("--ports", type=int, nargs=2, help="REST and gRPC of a running server")
    options.add_argument("--keep", type=Path, help="a folder for the snapshots and their contents")
    given = options.parse_args()
    seeds = range(given.first, given.first + given.seeds)
    failed = set()
    with (
        running(given.ports) as (port, _),
        httpx.Client(base_url=f"http://127.0.0.1:{port}", timeout=300, trust_env=False) as server,
    ):
        for seed in seeds:
            with tempfile.TemporaryDirectory() as folder:
                for difference in check(seed, server, Path(folder) / "shard", given.keep):
                    failed.add(seed)
                    print(f"seed {seed}: {difference[:600]}", flush=True)
    print(f"{len(seeds) - len(failed)} of {len(seeds)} collections equal their source")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
