"""The endpoints from before there was one for all queries: search, recommend and discover."""

from qdrant_client import grpc, models
from qdrant_client.conversions.conversion import GrpcToRest, RestToGrpc

from differential.cases import plain


def endpoint(asked, fields):
    """Which one takes this query; None if none does."""
    field = fields.get(asked.using or "")
    if asked.prefetch or field is None or field.kind == "multi":
        return None
    match asked.query:
        case list() | models.SparseVector():
            return "search"
        case models.RecommendQuery():
            return "recommend"
        case models.DiscoverQuery() | models.ContextQuery() if asked.score_threshold is None:
            return "discover"
    return None


# ---- REST


def body(name, asked):
    """The request in the older form."""
    form = dict(limit=asked.limit, with_payload=asked.with_payload, with_vector=asked.with_vector)
    for member in ("filter", "params", "offset", "lookup_from", "score_threshold"):
        form[member] = getattr(asked, member)
    query, using = asked.query, asked.using
    match name:
        case "search":
            form["vector"] = {"name": using, "vector": query} if using else query
        case "recommend":
            form.update(dict(query.recommend), using=using)
        case "discover" if isinstance(query, models.DiscoverQuery):
            form.update(dict(query.discover), using=using)
        case "discover":
            form.update(context=query.context, using=using)
    return plain(form)


def over_rest(client, collection, name, requests):
    found = post(client, collection, f"{name}/batch", searches=[body(name, asked) for asked in requests])
    return [[models.ScoredPoint(**hit) for hit in hits] for hits in found]


def groups_over_rest(client, collection, name, asked, grouping):
    found = post(client, collection, f"{name}/groups", **body(name, asked), **plain(grouping))
    return [models.PointGroup(**group) for group in found["groups"]]


def post(client, collection, path, **content):
    url = f"/collections/{collection}/points/{path}"
    return client.http.client.request(type_=dict, method="POST", url=url, json=content)["result"]


# ---- gRPC


def example(given):
    if isinstance(given, (int, str)):
        return grpc.VectorExample(id=RestToGrpc.convert_extended_point_id(given))
    return grpc.VectorExample(vector=vector(given))


def vector(given):
    if isinstance(given, models.SparseVector):
        return grpc.Vector(data=given.values, indices=grpc.SparseIndices(data=given.indices))
    return grpc.Vector(data=given)


def members(collection, name, asked):
    """What a message of this kind is made of."""
    query, using = asked.query, asked.using
    form = dict(
        collection_name=collection,
        filter=asked.filter and RestToGrpc.convert_filter(asked.filter),
        limit=asked.limit,
        with_payload=RestToGrpc.convert_with_payload_interface(asked.with_payload),
        with_vectors=RestToGrpc.convert_with_vectors(asked.with_vector),
    )
    if asked.offset:
        form["offset"] = asked.offset
    if asked.params:
        form["params"] = RestToGrpc.convert_search_params(asked.params)
    if asked.score_threshold is not None:
        form["score_threshold"] = asked.score_threshold
    if name == "search":
        form["vector_name"] = using
        if isinstance(query, models.SparseVector):
            form.update(vector=query.values, sparse_indices=grpc.SparseIndices(data=query.indices))
        else:
            form["vector"] = query
        return form
    form["using"] = using
    if asked.lookup_from:
        form["lookup_from"] = RestToGrpc.convert_lookup_location(asked.lookup_from)
    if name == "recommend":
        examples = query.recommend
        for side in ("positive", "negative"):
            given = getattr(examples, side) or []
            form[side] = [RestToGrpc.convert_extended_point_id(e) for e in given if isinstance(e, (int, str))]
            form[side + "_vectors"] = [vector(e) for e in given if not isinstance(e, (int, str))]
        form["strategy"] = examples.strategy and RestToGrpc.convert_recommend_strategy(examples.strategy)
        return form
    context = query.context if isinstance(query, models.ContextQuery) else query.discover.context
    if isinstance(query, models.DiscoverQuery):
        form["target"] = grpc.TargetVector(single=example(query.discover.target))
    form["context"] = [
        grpc.ContextExamplePair(positive=example(pair.positive), negative=example(pair.negative))
        for pair in context
    ]
    return form


def over_grpc(client, collection, name, requests):
    asked = [members(collection, name, one) for one in requests]
    points = client.grpc_points
    match name:
        case "search":
            batch = [grpc.SearchPoints(**one) for one in asked]
            answer = points.SearchBatch(
                grpc.SearchBatchPoints(collection_name=collection, search_points=batch)
            )
        case "recommend":
            batch = [grpc.RecommendPoints(**one) for one in asked]
            batch = grpc.RecommendBatchPoints(collection_name=collection, recommend_points=batch)
            answer = points.RecommendBatch(batch)
        case _:
            batch = [grpc.DiscoverPoints(**one) for one in asked]
            batch = grpc.DiscoverBatchPoints(collection_name=collection, discover_points=batch)
            answer = points.DiscoverBatch(batch)
    return [[GrpcToRest.convert_scored_point(hit) for hit in found.result] for found in answer.result]


def groups_over_grpc(client, collection, name, asked, grouping):
    form = members(collection, name, asked) | grouping
    if form["with_lookup"]:
        form["with_lookup"] = RestToGrpc.convert_with_lookup(
            models.WithLookup(collection=form["with_lookup"])
        )
    if name == "search":
        answer = client.grpc_points.SearchGroups(grpc.SearchPointGroups(**form))
    else:
        answer = client.grpc_points.RecommendGroups(grpc.RecommendPointGroups(**form))
    return [GrpcToRest.convert_point_group(group) for group in answer.result.groups]
