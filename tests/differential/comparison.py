"""When two answers are the same."""

from qdrant_client import models

TOLERANCE = 2e-4


def near(one, other):
    if isinstance(one, (int, float)) and isinstance(other, (int, float)):
        return abs(one - other) <= TOLERANCE * max(1, abs(one), abs(other))
    if isinstance(one, list) and isinstance(other, list):
        return len(one) == len(other) and all(map(near, one, other))
    if isinstance(one, dict) and isinstance(other, dict):
        return one.keys() == other.keys() and all(near(one[name], other[name]) for name in one)
    if isinstance(one, models.SparseVector) and isinstance(other, models.SparseVector):
        return one.indices == other.indices and near(one.values, other.values)
    if isinstance(one, models.PrefetchResult) and isinstance(other, models.PrefetchResult):
        return near(one.score, other.score) and near(one.prefetch, other.prefetch)
    return one == other


def order_of(hit):
    """What hits are sorted by; of equal ones any may be first."""
    return hit.score if hit.order_value is None else hit.order_value


def runs(hits):
    """Hits that may be in any order, together."""
    together = []
    for hit in hits:
        if together and near(order_of(together[-1][-1]), order_of(hit)):
            together[-1].append(hit)
        else:
            together.append([hit])
    return together


def difference(expected, found, limit=None, offset=None):
    """What is wrong with the hits that were found, or None.

    Of the last run others may have been cut off by the limit, and of the first one others skipped.
    """
    if len(expected) != len(found):
        return f"{len(found)} hits, not {len(expected)}"
    for i, (one, other) in enumerate(zip(expected, found)):
        if not near(order_of(one), order_of(other)):
            return f"hit {i} is {other.id} by {order_of(other)}, not {one.id} by {order_of(one)}"
    at, all_runs = 0, runs(expected)
    for number, run in enumerate(all_runs):
        cut = number == len(all_runs) - 1 and len(expected) == limit
        if not cut and not (offset and number == 0):
            ids = {hit.id for hit in found[at : at + len(run)]}
            if ids != {hit.id for hit in run}:
                return f"ids from {at} on are {ids}, not {[hit.id for hit in run]}"
        at += len(run)
    return content(expected, found)


def listing(expected, found):
    """As difference, for points by their ids."""
    if [hit.id for hit in expected] != [hit.id for hit in found]:
        return f"ids are {[hit.id for hit in found]}, not {[hit.id for hit in expected]}"
    return content(expected, found)


def content(expected, found):
    """What differs in payloads and vectors of the points that both have."""
    known = {hit.id: hit for hit in expected}
    for hit in found:
        one = known.get(hit.id)
        if one and (hit.payload or {}) != (one.payload or {}):
            return f"payload of {hit.id} is {hit.payload}, not {one.payload}"
        if one and not near(one.vector, hit.vector):
            return f"vector of {hit.id} is {hit.vector}, not {one.vector}"
        if one and one.prefetch and not near(one.prefetch, hit.prefetch):
            return f"prefetch scores of {hit.id} are {hit.prefetch}, not {one.prefetch}"
    return None


def groups(expected, found):
    """As difference, for groups with their hits; of equally good ones any may be first."""
    best = lambda group: order_of(group.hits[0])
    if len(expected) != len(found) or any(
        one.id != other.id and not near(best(one), best(other)) for one, other in zip(expected, found)
    ):
        return f"groups are {[group.id for group in found]}, not {[group.id for group in expected]}"
    known = {group.id: group for group in found}
    for one, other in ((one, known[one.id]) for one in expected if one.id in known):
        if one.lookup != other.lookup:
            return f"lookup of {one.id} is {other.lookup}, not {one.lookup}"
        if what := difference(one.hits, other.hits, len(one.hits)):
            return f"in group {one.id}: {what}"
    return None
