"""Writes the Parquet files that ReaderFuzzTest damages, into the working folder. Needs pyarrow."""

import datetime
import decimal

import pyarrow as pa
import pyarrow.parquet as pq

ROWS = range(60)
TABLE = pa.table(
    {
        "id": ROWS,
        "text": [None if i % 7 == 0 else f"Köln {i}" for i in ROWS],
        "flag": [i % 3 == 0 for i in ROWS],
        "day": [datetime.date(2020, 1, 1 + i % 28) for i in ROWS],
        "price": [decimal.Decimal(i) / 4 for i in ROWS],
        "vector": pa.array([[i, 0.5, -i] for i in ROWS], pa.list_(pa.float32())),
        "at": [{"x": i / 2, "tags": ["a"] * (i % 3)} for i in ROWS],
        "map": pa.array([[("k", i)] for i in ROWS], pa.map_(pa.string(), pa.int32())),
    }
)
DELTAS = {"id": "DELTA_BINARY_PACKED", "text": "DELTA_BYTE_ARRAY", "at.x": "BYTE_STREAM_SPLIT"}


def write(name: str, table: pa.Table = TABLE, **options: object) -> None:
    defaults = {"row_group_size": 40, "store_schema": False, "data_page_version": "1.0"}
    pq.write_table(table, f"{name}.parquet", **(defaults | options))


write("plain", compression="none", data_page_size=100, write_batch_size=16)
write("checksums", compression="snappy", write_page_checksum=True, write_page_index=True)
write("deltas", compression="none", use_dictionary=False, column_encoding=DELTAS)
write("nested", TABLE.select(["vector", "map"]), compression="zstd", data_page_version="2.0")
write("bytes", pa.table({"name": [b"K\xc3\xb6ln", b"\xff\x00"]}), compression="none")
