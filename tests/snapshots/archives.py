"""Packs a shard's folder into the snapshots that a Qdrant server makes. Needs GNU tar."""

import json
import shutil
import subprocess
from pathlib import Path

from snapshots.edge import Written


def of_folder(folder: Path, *options: str) -> bytes:
    command = ["tar", "--create", "--format=gnu", "--sparse", *options, "--"]
    names = sorted(path.name for path in folder.iterdir())
    return subprocess.check_output([*command, *names], cwd=folder)


def of_shard(folder: Path) -> bytes:
    """Returns a shard snapshot. Changes the folder."""
    _nest_segments(folder)
    return of_folder(folder)


def of_collection(folder: Path, written: Written) -> bytes:
    """Returns the snapshot of a collection with this one shard. Moves the folder."""
    _nest_segments(folder)
    root = folder.with_name("collection")
    root.mkdir()
    folder.rename(root / "0")
    params = {"vectors": written.vectors, "sparse_vectors": written.sparse_vectors}
    (root / "config.json").write_text(json.dumps({"params": params}))
    (root / "payload_index.json").write_text(json.dumps({"schema": written.indexes}))
    return of_folder(root)


def _nest_segments(folder: Path) -> None:
    (folder / "edge_config.json").unlink()
    for segment in list((folder / "segments").iterdir()):
        archive = of_folder(segment, "--transform=s,^,snapshot/files/,")
        segment.with_suffix(".tar").write_bytes(archive)
        shutil.rmtree(segment)
