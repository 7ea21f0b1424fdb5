"""The reference's own engine in this process, `qdrant-edge-py`, asked in the words of its client.

What the reference does above its engine is done here: ids become vectors, and are left out of the
answer; averages are taken; a batch is written as points.
"""

import qdrant_edge as edge
from qdrant_client import models

from node import scratch

PLAIN = (str, int, float, bool, type(None))


class Unable(Exception):
    """The engine has no such operation."""


class Engine:
    def __init__(self, case):
        self.folder = scratch()
        self.fields = {field.name: field for field in case.fields}
        dense = {field.name: vectors(field) for field in case.fields if field.kind != "sparse"}
        sparse = {field.name: sparse_vectors(field) for field in case.fields if field.kind == "sparse"}
        config = edge.EdgeConfig(
            vectors=dense,
            sparse_vectors=sparse,
            wal_enabled=False,
            max_search_threads=1,
            optimizers=edge.EdgeOptimizersConfig(
                deleted_threshold=1e-6, vacuum_min_vector_number=1, default_segment_number=1
            ),
        )
        self.shard = edge.EdgeShard.create(self.folder.name + "/shard", config)

    def close(self):
        self.shard.close()
        self.folder.cleanup()

    # ---- Writes

    def index(self, field, schema):
        if isinstance(schema, models.TextIndexParams):
            schema = edge.TextIndexParams(phrase_matching=schema.phrase_matching, scoring=schema.scoring)
        else:
            schema = getattr(edge.PayloadSchemaType, schema.title())
        self.shard.update(edge.UpdateOperation.create_field_index(field, schema))

    def write(self, operation):
        takes_away = isinstance(operation, models.SetPayloadOperation) and (
            None in operation.set_payload.payload.values()
        )
        if takes_away:  # a point without any payload would keep the null
            everywhere = edge.Filter()
            self.shard.update(edge.UpdateOperation.set_payload_by_filter(everywhere, {"some": 1}))
        self.shard.update(self._operation(operation))
        if takes_away:
            self.shard.update(edge.UpdateOperation.delete_payload_by_filter(everywhere, ["some"]))
        if any(field.kind == "sparse" for field in self.fields.values()):
            self.shard.optimize()  # else deleted points are counted, and replaced vectors found

    def _operation(self, operation):
        make = edge.UpdateOperation
        match operation:
            case models.UpsertOperation(upsert=what):
                points = [edge.Point(point.id, named(point.vector), point.payload) for point in rows(what)]
                mode = what.update_mode and getattr(edge.UpdateMode, camel(what.update_mode.value))
                return make.upsert_points(points, condition=words(what.update_filter), update_mode=mode)
            case models.DeleteOperation(delete=whom):
                return aimed(whom, make.delete_points, make.delete_points_by_filter)
            case models.SetPayloadOperation(set_payload=what):
                return aimed(what, make.set_payload, make.set_payload_by_filter, what.payload, what.key)
            case models.OverwritePayloadOperation(overwrite_payload=what):
                return aimed(what, make.overwrite_payload, make.overwrite_payload_by_filter, what.payload)
            case models.DeletePayloadOperation(delete_payload=what):
                return aimed(what, make.delete_payload, make.delete_payload_by_filter, what.keys)
            case models.ClearPayloadOperation(clear_payload=whom):
                return aimed(whom, make.clear_payload, make.clear_payload_by_filter)
            case models.UpdateVectorsOperation(update_vectors=what):
                points = [edge.PointVectors(point.id, named(point.vector)) for point in what.points]
                return make.update_vectors(points, condition=words(what.update_filter))
            case models.DeleteVectorsOperation(delete_vectors=what):
                return aimed(what, make.delete_vectors, make.delete_vectors_by_filter, what.vector)
        raise Unable(type(operation))

    # ---- Reads

    def points(self, condition=None, order_by=None):
        request = edge.ScrollRequest(
            limit=1000, filter=words(condition), order_by=words(order_by), with_payload=True, with_vector=True
        )
        return [self._hit(record) for record in self.shard.scroll(request)[0]]

    def count(self, condition):
        return self.shard.count(edge.CountRequest(exact=True, filter=words(condition)))

    def facet(self, key, condition):
        hits = self.shard.facet(edge.FacetRequest(key, limit=100, exact=True, filter=words(condition)))
        return {hit.value: hit.count for hit in hits if hit.count}

    def outcomes(self, requests):
        raise Unable("batches")

    def groups(self, asked, grouping):
        raise Unable("groups")

    def matrix(self, condition, using):
        raise Unable("distances of all pairs")

    def query(self, asked):
        if asked.lookup_from:
            raise Unable("lookups")
        if isinstance(asked.query, models.DiscoverQuery) and asked.score_threshold is not None:
            if self.fields[asked.using or ""].distance in (models.Distance.EUCLID, models.Distance.MANHATTAN):
                raise Unable("takes the threshold for a distance, as Qdrant did before 1.21")
        query, used = self._query(asked.query, asked.using or "", asked.limit)
        prefetches = [self._prefetch(stage, used) for stage in stages(asked.prefetch)]
        hits = self.shard.query(
            edge.QueryRequest(
                limit=asked.limit,
                offset=asked.offset,
                query=query,
                prefetches=prefetches,
                filter=without(words(asked.filter), used),
                with_payload=selector(asked.with_payload),
                with_vector=asked.with_vector,
                score_threshold=asked.score_threshold,
                params=search_params(asked.params),
            )
        )
        return [self._hit(hit, asked.with_vector) for hit in hits]

    def _prefetch(self, stage, excluded):
        query, used = self._query(stage.query, stage.using or "", stage.limit)
        excluded.update(used)
        return edge.Prefetch(
            limit=stage.limit,
            query=query,
            prefetches=[self._prefetch(inner, excluded) for inner in stages(stage.prefetch)],
            filter=words(stage.filter),
        )

    def _query(self, query, using, limit):
        """The engine's query, and the ids that it was made of."""
        used = set()

        def vector(given):
            if isinstance(given, (int, str)):
                used.add(given)
                (found,) = self.shard.retrieve([given], False, [using])
                return found.vector[using] if isinstance(found.vector, dict) else found.vector
            return sparse(given) if isinstance(given, models.SparseVector) else given

        def pairs(context):
            return [edge.ContextPair(vector(pair.positive), vector(pair.negative)) for pair in context]

        match query:
            case None:
                made = None
            case models.NearestQuery(mmr=models.Mmr()) if not self._is_unit(using):
                raise Unable("takes the longest for the nearest")
            case models.NearestQuery(nearest=given, mmr=mmr) if mmr:
                spread = 0.5 if mmr.diversity is None else mmr.diversity
                made = edge.Mmr(vector(given), 1 - spread, mmr.candidates_limit or limit, using)
            case models.RecommendQuery(recommend=examples):
                positive, negative = map(vector, examples.positive), map(vector, examples.negative)
                examples_of = edge.RecommendQuery(list(positive), list(negative))
                match examples.strategy:
                    case models.RecommendStrategy.BEST_SCORE:
                        made = edge.Query.RecommendBestScore(examples_of, using)
                    case models.RecommendStrategy.SUM_SCORES:
                        made = edge.Query.RecommendSumScores(examples_of, using)
                    case _:
                        raise Unable("averages")
            case models.DiscoverQuery(discover=what):
                made = edge.Query.Discover(
                    edge.DiscoverQuery(vector(what.target), pairs(what.context)), using
                )
            case models.ContextQuery(context=context):
                made = edge.Query.Context(edge.ContextQuery(pairs(context)), using)
            case models.RelevanceFeedbackQuery(relevance_feedback=what):
                naive = what.strategy.naive
                feedback = [edge.FeedbackItem(vector(item.example), item.score) for item in what.feedback]
                strategy = edge.NaiveFeedbackStrategy(naive.a, naive.b, naive.c)
                made = edge.Query.FeedbackNaive(
                    edge.FeedbackNaiveQuery(vector(what.target), feedback, strategy), using
                )
            case models.TextQuery(text=str(text)):
                made = edge.TextQuery(using, text)
            case models.TextQuery(text=text):
                bm25 = text.scoring.bm25
                made = edge.TextQuery(using, text.query, edge.Bm25Params(k=bm25.k, b=bm25.b))
            case models.FusionQuery(fusion=models.Fusion.RRF):
                made = edge.Fusion.Rrf(k=2)
            case models.DbsfQuery(dbsf=dbsf) if dbsf.weights:
                raise Unable("weighted DBSF")
            case models.FusionQuery() | models.DbsfQuery():
                made = edge.Fusion.Dbsf()
            case models.RrfQuery(rrf=rrf):
                made = edge.Fusion.Rrf(k=rrf.k, weights=rrf.weights)
            case models.SampleQuery():
                made = edge.Sample.Random
            case models.OrderByQuery(order_by=order):
                made = words(order)
            case models.FormulaQuery(formula=formula, defaults=defaults):
                made = edge.Formula(expression(formula), defaults)
            case _:
                made = edge.Query.Nearest(vector(query), using)
        return made, used

    def _is_unit(self, name):
        """Whether cosines are products: bytes are not normalised."""
        field = self.fields[name]
        return field.datatype != models.Datatype.UINT8 or field.distance != models.Distance.COSINE

    def _hit(self, found, with_vector=True):
        vector = found.vector if with_vector else None  # with MMR it comes in any case
        if isinstance(vector, dict):
            vector = {
                name: models.SparseVector(indices=value.indices, values=value.values)
                if isinstance(value, edge.SparseVector)
                else value
                for name, value in vector.items()
            }
            if "" in self.fields:
                vector = vector.get("", {})
        return models.ScoredPoint(
            id=found.id if isinstance(found.id, int) else str(found.id),
            version=0,
            score=getattr(found, "score", 1.0),
            payload=found.payload,
            vector=vector,
            order_value=found.order_value,
        )


# ---- From the client's words to the engine's


def camel(name):
    return "".join(part.title() for part in name.split("_"))


def vectors(field):
    rows = edge.MultiVectorConfig(edge.MultiVectorComparator.MaxSim) if field.kind == "multi" else None
    distance = getattr(edge.Distance, field.distance.value)
    datatype = getattr(edge.VectorStorageDatatype, field.datatype.value.title())
    return edge.EdgeVectorParams(field.size, distance, multivector_config=rows, datatype=datatype)


def sparse_vectors(field):
    return edge.EdgeSparseVectorParams(modifier=edge.Modifier.Idf if field.idf else None)


def sparse(vector):
    return edge.SparseVector(vector.indices, vector.values)


def named(vector):
    if not isinstance(vector, dict):
        return vector
    return {name: sparse(v) if isinstance(v, models.SparseVector) else v for name, v in vector.items()}


def rows(upsert):
    """The points of an upsert of either form."""
    if isinstance(upsert, models.PointsList):
        return upsert.points
    batch = upsert.batch
    columns = batch.vectors if isinstance(batch.vectors, dict) else {"": batch.vectors}
    return [
        models.PointStruct(
            id=id, vector={name: column[i] for name, column in columns.items()}, payload=payload
        )
        for i, (id, payload) in enumerate(zip(batch.ids, batch.payloads))
    ]


def aimed(whom, by_ids, by_filter, *what):
    points = getattr(whom, "points", None)
    return by_ids(points, *what) if points is not None else by_filter(words(whom.filter), *what)


def stages(prefetch):
    return prefetch if isinstance(prefetch, list) else [prefetch] if prefetch else []


def selector(payload):
    match payload:
        case models.PayloadSelectorInclude(include=keys):
            return edge.PayloadSelector.Include(keys)
        case models.PayloadSelectorExclude(exclude=keys):
            return edge.PayloadSelector.Exclude(keys)
    return payload


def search_params(params):
    if params is None:
        return None
    corpus = params.idf and words(params.idf.corpus)
    return edge.SearchParams(
        hnsw_ef=params.hnsw_ef, exact=bool(params.exact), idf=corpus and edge.IdfParams(corpus)
    )


def without(condition, used):
    if not used:
        return condition
    rest = [edge.Filter(must_not=[edge.HasIdCondition(used)])]
    return edge.Filter(must=rest + ([condition] if condition else []))


def match_value(match):
    if isinstance(match.value, bool):
        raise Unable("the package takes true for 1")
    return edge.MatchValue(match.value)


RENAMED = {"Range": "RangeFloat", "DatetimeRange": "RangeDateTime"}
UNWRAPPED = {
    models.IsEmptyCondition: lambda c: edge.IsEmptyCondition(c.is_empty.key),
    models.IsNullCondition: lambda c: edge.IsNullCondition(c.is_null.key),
    models.HasIdCondition: lambda c: edge.HasIdCondition(set(c.has_id)),
    models.HasVectorCondition: lambda c: edge.HasVectorCondition(c.has_vector),
    models.SliceCondition: lambda c: edge.SliceCondition(c.slice.total, c.slice.index),
    models.NestedCondition: lambda c: edge.NestedCondition(c.nested.key, words(c.nested.filter)),
    models.MatchValue: match_value,
    models.MatchExcept: lambda match: edge.MatchExcept(match.except_),
    models.GeoLineString: lambda line: words(line.points),
    models.OrderBy: lambda o: edge.OrderBy(o.key, getattr(edge.Direction, o.direction.value.title())),
    models.DatetimeRange: lambda r: edge.RangeDateTime(
        **{bound: at.isoformat() for bound, at in r if at is not None}
    ),
}


def words(value):
    """Filters and all they consist of have the same names in both, with a few exceptions."""
    if isinstance(value, PLAIN):
        return value
    if isinstance(value, list):
        return [words(one) for one in value]
    if type(value) in UNWRAPPED:
        return UNWRAPPED[type(value)](value)
    members = {name: words(member) for name, member in value if member is not None}
    kind = type(value).__name__
    return getattr(edge, RENAMED.get(kind, kind))(**members)


def expression(value):
    """A formula's expression: its one member names the kind."""
    make = edge.Expression
    if isinstance(value, (int, float)):
        return make.Constant(value)
    if isinstance(value, str):
        return make.Variable(value)
    if not type(value).__name__.endswith("Expression") and not isinstance(value, models.GeoDistance):
        return make.Condition(words(value))
    ((name, what),) = value
    match what:
        case list():
            return getattr(make, camel(name))([expression(one) for one in what])
        case models.GeoDistanceParams(to="stops"):
            raise Unable("distances to several points")
        case models.GeoDistanceParams():
            return make.GeoDistance(words(what.origin), what.to)
        case models.DivParams():
            return make.Div(expression(what.left), expression(what.right), what.by_zero_default)
        case models.PowParams():
            return make.Pow(expression(what.base), expression(what.exponent))
        case models.DecayParamsExpression():
            kind = getattr(edge.DecayKind, name.removesuffix("_decay").title())
            return make.Decay(
                kind, expression(what.x), what.target and expression(what.target), what.midpoint, what.scale
            )
        case str() if name.startswith("datetime"):
            return getattr(make, camel(name))(what)
    return getattr(make, camel(name))(expression(what))
