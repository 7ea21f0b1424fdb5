"""Writes the two Edge shards that the Java tests read: python -m snapshots.fixtures FOLDER."""

import gzip
import json
import random
import sys
import tempfile
from itertools import product
from pathlib import Path

from snapshots import archives
from snapshots.edge import DISTANCES, Json, Writer

MULTI = {"multivector_config": {"comparator": "max_sim"}}


class AllFormats(Writer):
    """Every turbo datatype with every distance; the seed adds inline storage and ids on disk."""

    def first_vectors(self) -> Json:
        kinds = [*product(["turbo4", "turbo8", "turbo16"], DISTANCES), ("float32", "Dot")]
        vectors = {f"{t}-{d}": {"size": 13, "datatype": t, "distance": d} for t, d in kinds}
        return {**vectors, "multi": {**vectors["turbo8-Dot"], **MULTI}}


class Unrounded(Writer):
    """Vectors that are stored exactly as they are logged."""

    def new_dense(self) -> Json:
        return {**super().new_dense(), "size": 4, "datatype": "float32", "distance": "Dot"}

    def first_vectors(self) -> Json:
        return {"": self.new_dense(), "multi": {**self.new_dense(), **MULTI}}


def save(kind: type[Writer], seed: int, target: Path, flush: bool) -> None:
    with tempfile.TemporaryDirectory() as folder:
        writer = kind(random.Random(seed), Path(folder))
        writer.update()
        writer.shard.optimize()
        writer.shard.flush()
        for operation in writer.operations() + writer.operations():
            writer.shard.update(operation())
        if flush:
            writer.shard.flush()
        points = json.dumps(writer.content().points).encode()
        target.with_suffix(".json.gz").write_bytes(gzip.compress(points))
        target.with_suffix(".snapshot.gz").write_bytes(archives.of_folder(Path(folder), "--gzip"))
        writer.shard.close()


if __name__ == "__main__":
    save(AllFormats, 13, Path(sys.argv[1], "edge-formats"), flush=True)
    save(Unrounded, 6, Path(sys.argv[1], "edge-wal"), flush=False)
