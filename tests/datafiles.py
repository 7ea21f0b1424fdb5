"""Exchanges files with pyarrow, Polars, DuckDB and NumPy, through the launcher and a real node.

pip install -r tests/requirements.txt
"""

import argparse
import datetime
import decimal
import gzip
import json
import os
import subprocess
import uuid
from pathlib import Path

import duckdb
import numpy as np
import polars as pl
import pyarrow as pa
import pyarrow.json
import pyarrow.parquet as pq
from qdrant_client import QdrantClient

import node

ROWS = 300
DIMENSIONS = 24


class Sampo:
    """The commands and the official client of one node."""

    def __init__(self, port: int) -> None:
        self.url = f"http://127.0.0.1:{port}"
        self.client = QdrantClient(self.url, check_compatibility=False)

    def run(self, *arguments: object, stdin: bytes = b"", heap: str = "256m") -> bytes:
        options = f"-Xmx{heap} -XX:TieredStopAtLevel=1"
        result = subprocess.run(
            [node.HOME / "bin/sampo", *map(str, arguments), "--url", self.url],
            input=stdin,
            capture_output=True,
            env=dict(os.environ, SAMPO_CLI_OPTS=options),
        )
        errors = result.stderr.decode()
        assert result.returncode == 0 and "WARNING" not in errors and "INFO" not in errors, errors
        return result.stdout

    def load(self, name: str, *arguments: object, stdin: bytes = b"") -> list:
        self.run("load", *arguments, "--collection", name, "--distance", "dot", stdin=stdin)
        return self.client.scroll(name, limit=100 * ROWS, with_vectors=True)[0]


def embeddings(rows: int, dimensions: int = DIMENSIONS) -> np.ndarray:
    return np.random.default_rng(1).standard_normal((rows, dimensions), dtype=np.float32)


def fixed_lists(vectors: np.ndarray) -> pa.Array:
    return pa.FixedSizeListArray.from_arrays(vectors.ravel(), vectors.shape[1])


def write_with_duckdb(table: pa.Table, path: Path, codec: str, version: str = "v1") -> None:
    options = f"format parquet, compression '{codec}', parquet_version {version}"
    database().register("source", table).sql(f"copy source to '{path}' ({options})")


def database() -> duckdb.DuckDBPyConnection:
    return duckdb.connect(config={"autoinstall_known_extensions": False})


def codecs(sampo: Sampo, folder: Path) -> None:
    """Each program with each of its codecs, and the other page formats and encodings."""
    split = {"use_dictionary": False, "write_page_index": True}
    split["use_byte_stream_split"] = ["id", "features.list.item"]
    writers = [
        *[
            lambda table, path, codec=codec: pq.write_table(table, path, compression=codec)
            for codec in ("none", "snappy", "gzip", "brotli", "lz4", "zstd")
        ],
        lambda table, path: pq.write_table(table, path, data_page_version="2.0", row_group_size=70),
        lambda table, path: pq.write_table(table, path, use_compliant_nested_type=False, **split),
        *[
            lambda table, path, codec=codec: pl.from_arrow(table).write_parquet(
                path, compression=codec
            )
            for codec in ("uncompressed", "snappy", "gzip", "brotli", "lz4", "zstd")
        ],
        *[
            lambda table, path, codec=codec: write_with_duckdb(table, path, codec)
            for codec in ("uncompressed", "snappy", "gzip", "brotli", "lz4", "lz4_raw", "zstd")
        ],
        lambda table, path: write_with_duckdb(table, path, "zstd", "v2"),
    ]
    vectors = embeddings(ROWS * len(writers))
    payloads = [
        {"title": f"Köln {i}", "kind": "ab"[i % 2], "tags": ["x"] * (i % 3), "at": {"x": i / 4}}
        for i in range(len(vectors))
    ]
    whole = pa.Table.from_pylist(payloads).append_column("id", pa.array(range(len(vectors))))
    whole = whole.append_column("features", fixed_lists(vectors))
    paths = [folder / f"{i}.parquet" for i in range(len(writers))]
    for i, write in enumerate(writers):
        write(whole.slice(i * ROWS, ROWS), paths[i])

    points = sampo.load("codecs", *paths)
    assert [point.payload for point in points] == payloads
    assert np.array_equal(np.float32([point.vector for point in points]), vectors)


def types(sampo: Sampo, folder: Path) -> None:
    """Each type with a null beside it, from each program."""
    moment = datetime.datetime(1969, 12, 31, 23, 59, 58, 250000)
    key = uuid.UUID(int=2**127 + 5)
    nested = [{"n": 1, "words": ["a", None]}, None, {"n": None, "words": []}]
    columns = {  # the type, the value, and that value in the payload
        "flag": (pa.bool_(), True, True),
        "small": (pa.int8(), -3, -3),
        "u32": (pa.uint32(), 2**32 - 1, 2**32 - 1),
        "u64": (pa.uint64(), 2**64 - 1, 2**64 - 1),
        "single": (pa.float32(), 0.1, 0.1),
        "price": (pa.decimal128(9, 2), decimal.Decimal("-12.34"), -12.34),
        "wide": (pa.decimal128(30, 0), decimal.Decimal(7), 7),
        "day": (pa.date32(), moment.date(), "1969-12-31"),
        "clock": (pa.time64("us"), moment.time(), "23:59:58.25"),
        "local": (pa.timestamp("ms"), moment, "1969-12-31T23:59:58.25"),
        "utc": (pa.timestamp("us", "UTC"), moment, "1969-12-31T23:59:58.250Z"),
        "blob": (pa.binary(), b"\xff\x00", "/wA="),
        "label": (pa.dictionary(pa.int32(), pa.string()), "x", "x"),
        "a.b": (pa.list_(pa.list_(pa.int64())), [[1], [], None], [[1], [], None]),
        "nested": (pa.infer_type([nested]), nested, nested),
    }
    arrow_only = {
        "uuid": (pa.uuid(), key.bytes, str(key)),
        "json": (pa.json_(), '{"k": [1]}', {"k": [1]}),
        "map": (pa.map_(pa.int32(), pa.string()), [(1, "x"), (2, None)], {"1": "x", "2": None}),
    }
    vectors = {
        "vec_double": (pa.large_list(pa.float64()), [0.5, 2.0], [0.5, 2.0]),
        "vec_multi": (pa.list_(pa.list_(pa.float32())), [[1, 2], [3, 4]], [[1, 2], [3, 4]]),
    }
    half = {"vec_half": (pa.list_(pa.float16()), np.float16([0.5, -2]), [0.5, -2])}

    def table(chosen: dict) -> pa.Table:
        return pa.table({k: pa.array([v, None], kind) for k, (kind, v, _) in chosen.items()})

    paths = [folder / name for name in ("arrow", "polars", "duckdb")]
    pq.write_table(table(columns | arrow_only | vectors | half), paths[0])
    pl.from_arrow(table(columns | vectors)).write_parquet(paths[1])
    write_with_duckdb(table(columns | arrow_only | vectors), paths[2], "snappy")

    points = sampo.load("types", *paths)
    written = [(columns | arrow_only, vectors | half), (columns, vectors)]
    written.append((columns | arrow_only, vectors))
    for i, parts in enumerate(written):
        expected = [{name: column[2] for name, column in part.items()} for part in parts]
        assert [points[2 * i].payload, points[2 * i].vector] == expected, points[2 * i]
        assert not points[2 * i + 1].payload and not points[2 * i + 1].vector


def memory(sampo: Sampo, folder: Path) -> None:
    """One row group of texts that is larger than the heap."""
    texts = pa.array(f"{i} " + "word " * 4000 for i in range(8000))
    pq.write_table(pa.table({"text": texts}), folder / "t", write_batch_size=16)
    output = sampo.run("load", folder / "t", "--collection", "none", "--dry-run", heap="128m")
    assert b"8,000 rows" in output


def arrays(sampo: Sampo, folder: Path) -> None:
    """NumPy's files beside compressed rows from standard input."""
    vectors = embeddings(3 * ROWS).astype(np.float16)
    np.save(folder / "a.npy", vectors[:ROWS])
    np.save(folder / "b.npy", np.asfortranarray(vectors[ROWS : 2 * ROWS].astype(">f8")))
    np.savez_compressed(folder / "c.npz", vectors[2 * ROWS :].astype(np.float32))
    rows = gzip.compress("".join(f'{{"n": {i}}}\n' for i in range(len(vectors))).encode())

    points = sampo.load("arrays", "-", *sorted(folder.iterdir()), stdin=rows)
    assert [point.payload["n"] for point in points] == list(range(len(vectors)))
    assert np.array_equal(np.float32([point.vector for point in points]), vectors)


def exports(sampo: Sampo, folder: Path) -> None:
    """Both formats of an export, as pyarrow, DuckDB and Polars read them."""
    points = [
        {
            "id": i,
            "vector": {
                "dense": [i, 0.5],
                "multi": [[1.0, 2.0], [3.0, i]],
                "sparse": {"indices": [i, 2**32 - 1], "values": [0.25, 1.0]},
            },
            "payload": {"city": "Köln", "n": i},
        }
        for i in range(ROWS)
    ]
    sampo.load("exports", "-", stdin=json.dumps(points).encode())
    parquet, lines = folder / "e.parquet", folder / "e.jsonl"
    parquet.write_bytes(sampo.run("export", "exports", "-", "--format", "parquet"))
    sampo.run("export", "exports", lines)

    def query(path: Path) -> list:
        result = database().sql(f"from '{path}'")
        return [dict(zip(result.columns, row, strict=True)) for row in result.fetchall()]

    polars = pl.read_parquet(parquet).to_dicts()
    for rows in pq.read_table(parquet).to_pylist(), query(parquet), polars:
        assert points == [
            {
                "id": row["id"],
                "vector": {name: row[f"vector_{name}"] for name in points[0]["vector"]},
                "payload": json.loads(row["payload"]),
            }
            for row in rows
        ]
    for rows in pyarrow.json.read_json(lines).to_pylist(), query(lines):
        assert points == [{key: row[key] for key in points[0]} for row in rows]


def main() -> None:
    checks = {check.__name__: check for check in (codecs, types, memory, arrays, exports)}
    parser = argparse.ArgumentParser(prog="./dev compat files", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=", ".join(checks))
    parser.add_argument("--ports", nargs=2, type=int, help="REST and gRPC of a running node")
    arguments = parser.parse_args()
    with node.running(arguments.ports) as (port, _):
        for name in arguments.names or checks:
            with node.scratch() as folder:
                checks[name](Sampo(port), Path(folder))
            print(f"{name}: ok", flush=True)


if __name__ == "__main__":
    main()
