"""Compares a restored collection with what Qdrant's engine reported."""

import math
from collections.abc import Iterator
from typing import Any

from snapshots.edge import Json, Written, by_name

# Allowed distance, relative to a vector's length. Sampo normalizes cosine vectors again, and has
# its own encoding of the turbo datatypes.
TOLERANCES = {
    "float32": 1e-6,
    "float16": 1e-3,
    "uint8": 0.0,
    "turbo16": 1e-3,
    "turbo8": 0.02,
    "turbo4": 0.3,
}


def differences(written: Written, info: Json, points: list[Json]) -> Iterator[str]:
    """Describes what differs, given the collection's info and all its points in scroll order."""
    params = info["config"]["params"]
    dense = params.get("vectors") or {}
    dense = {"": dense} if "size" in dense else dense
    if dense.keys() != written.vectors.keys() or any(
        not wanted.items() <= dense[name].items() for name, wanted in written.vectors.items()
    ):
        yield f"vectors {dense}, expected {written.vectors}"
    if (params.get("sparse_vectors") or {}).keys() != written.sparse_vectors.keys():
        yield f"sparse vectors {params.get('sparse_vectors')}"
    indexes = {field: index["data_type"] for field, index in info["payload_schema"].items()}
    if indexes != written.indexes:
        yield f"indexes {indexes}, expected {written.indexes}"
    ids, expected_ids = ([point["id"] for point in each] for each in (points, written.points))
    if ids != expected_ids:
        yield f"ids on one side only: {set(ids) ^ set(expected_ids)}"
        return
    for point, expected in zip(points, written.points, strict=True):
        if not _same(point["payload"], expected["payload"], 1e-15):
            yield f"payload of {point['id']}: {point['payload']}, expected {expected['payload']}"
        vectors = by_name(point.get("vector"))
        for name in sorted(vectors.keys() | expected["vector"].keys()):
            actual, wanted = vectors.get(name), expected["vector"].get(name)
            if not _close(actual, wanted, written.vectors.get(name, {})):
                yield f"vector {name!r} of {point['id']}: {actual}, expected {wanted}"


def _same(a: Any, b: Any, tolerance: float) -> bool:
    """Compares types too. Qdrant's JSON parser can change the last digit of a float."""
    if type(a) is not type(b):
        return False
    if isinstance(a, dict):
        return a.keys() == b.keys() and all(_same(a[key], b[key], tolerance) for key in a)
    if isinstance(a, list):
        return len(a) == len(b) and all(_same(x, y, tolerance) for x, y in zip(a, b, strict=True))
    return math.isclose(a, b, rel_tol=tolerance) if isinstance(a, float) else bool(a == b)


def _close(actual: Any, wanted: Any, params: Json) -> bool:
    if not (isinstance(actual, list) and isinstance(wanted, list) and len(actual) == len(wanted)):
        return _same(actual, wanted, TOLERANCES["float32"])
    if isinstance(wanted[0], list):
        return all(_close(a, b, params) for a, b in zip(actual, wanted, strict=True))
    return math.dist(actual, wanted) <= TOLERANCES[params["datatype"]] * math.hypot(*wanted)
