"""Random queries of every kind, as requests that all engines take."""

from qdrant_client import models

from differential.cases import WORDS

LOOKUP = "shelf"  # a second collection, for lookups; its vectors are named by their size
ORDERS = ["n", "price", "at", "rare"]


def pruned(request: models.QueryRequest) -> models.QueryRequest:
    """Applies `max_sparse_dims` to the query's vector, because the judges ignore the parameter."""
    if not (request.params and request.params.max_sparse_dims):
        return request
    heaviest = sorted(zip(request.query.indices, request.query.values), key=lambda term: -abs(term[1]))
    indices, values = zip(*heaviest[: request.params.max_sparse_dims])
    return request.model_copy(update={"query": models.SparseVector(indices=indices, values=values)})


class Queries:
    def __init__(self, case):
        self.case = case
        self.random = case.random
        self.field = case.dense
        self.by_id = True
        self.staged = False

    # ---- What queries are made of

    def input(self):
        """A vector, or the id of a point that has one."""
        holders = self.case.holders.get(self.field.name)
        if self.by_id and holders and self.random.random() < 0.4:
            return self.random.choice(holders)
        return self.case.vector(self.field)

    def inputs(self, least=0):
        return [self.input() for _ in range(self.random.randint(least, 3))]

    def pair(self):
        return models.ContextPair(positive=self.input(), negative=self.input())

    def recommend(self):
        strategy = self.random.choice(list(models.RecommendStrategy))
        average = strategy == models.RecommendStrategy.AVERAGE_VECTOR
        return models.RecommendQuery(
            recommend=models.RecommendInput(
                positive=self.inputs(1), negative=self.inputs(0 if average else 1), strategy=strategy
            )
        )

    def discover(self):
        return models.DiscoverQuery(
            discover=models.DiscoverInput(target=self.input(), context=[self.pair(), self.pair()])
        )

    def context(self):
        return models.ContextQuery(context=[self.pair(), self.pair()])

    def feedback(self):
        r = self.random
        naive = models.NaiveFeedbackStrategyParams(a=r.uniform(0, 2), b=r.uniform(0, 2), c=r.uniform(0, 2))
        return models.RelevanceFeedbackQuery(
            relevance_feedback=models.RelevanceFeedbackInput(
                target=self.input(),
                feedback=[models.FeedbackItem(example=self.input(), score=s) for s in r.sample(range(9), 3)],
                strategy=models.NaiveFeedbackStrategy(naive=naive),
            )
        )

    def by_vectors(self):
        # Of equal scores any may reach the next stage. Contexts give one to many points, and so does
        # whatever compares sparse vectors that have nothing in common.
        # Scores beyond thousands, as of bytes, are all the same to recommendations and the like.
        if self.staged and self.field.kind == "sparse" or self.field.datatype == models.Datatype.UINT8:
            return self.input()
        kinds = [self.input, self.input, self.recommend, self.discover, self.feedback]
        if not self.staged:
            kinds.append(self.context)
        return self.random.choice(kinds)()

    def text(self):
        bm25 = models.Bm25Params(k=self.random.choice([None, 0.5]), b=self.random.choice([None, 0.2]))
        scored = models.TextQueryInput(query=self.case.text(3), scoring=models.TextQueryScoring(bm25=bm25))
        return models.TextQuery(text=self.random.choice([self.case.text(3), scored]))

    def can_rank_text(self):
        return "title" in self.case.indexed and self.case.shards == 1  # each shard counts its own words

    def expression(self, depth=3):
        r = self.random
        leaves = [
            lambda: round(r.uniform(-3, 3), 2),
            lambda: "$score",
            lambda: "price",
            lambda: "rare",
            lambda: models.FieldCondition(key="word", match=models.MatchValue(value=r.choice(WORDS))),
            lambda: models.GeoDistance(
                geo_distance=models.GeoDistanceParams(
                    origin=models.GeoPoint(lon=10, lat=50), to=r.choice(["place", "stops"])
                )
            ),
            lambda: models.DatetimeKeyExpression(datetime_key="at"),
        ]
        if depth == 0:
            return r.choice(leaves)()
        inner = lambda: self.expression(depth - 1)
        size = lambda: models.AbsExpression(abs=inner())
        decay = lambda: models.DecayParamsExpression(
            x=inner(), target=inner(), scale=r.uniform(0.5, 1e6), midpoint=r.uniform(0.1, 0.9)
        )
        branches = [
            lambda: models.SumExpression(sum=[inner(), inner()]),
            lambda: models.MultExpression(mult=[inner(), inner()]),
            lambda: models.MaxExpression(max=[inner(), inner()]),
            lambda: models.MinExpression(min=[inner(), inner()]),
            lambda: models.NegExpression(neg=inner()),
            size,
            lambda: models.SqrtExpression(sqrt=size()),
            lambda: models.Log10Expression(log10=models.SumExpression(sum=[1.5, size()])),
            lambda: models.LnExpression(ln=models.SumExpression(sum=[1.5, size()])),
            lambda: models.AcoshExpression(acosh=models.SumExpression(sum=[1.5, size()])),
            lambda: models.PowExpression(pow=models.PowParams(base=size(), exponent=0.5)),
            lambda: models.DivExpression(
                div=models.DivParams(left=inner(), right=inner(), by_zero_default=1.5)
            ),
            lambda: models.LinDecayExpression(lin_decay=decay()),
            lambda: models.ExpDecayExpression(exp_decay=decay()),
            lambda: models.GaussDecayExpression(gauss_decay=decay()),
        ]
        return r.choice(leaves + branches * 2)()

    def formula(self):
        defaults = {"rare": 2, "price": 1.5, "place": {"lon": 1, "lat": 2}, "at": "2020-02-02T00:00:00Z"}
        defaults["stops"] = defaults["place"]
        return models.FormulaQuery(formula=models.SumExpression(sum=[self.expression()]), defaults=defaults)

    def fusion(self, sources):
        r = self.random
        weights = [round(r.uniform(0.1, 3), 1) for _ in range(sources)]
        return r.choice(
            [
                models.FusionQuery(fusion=models.Fusion.RRF),
                models.RrfQuery(rrf=models.Rrf(k=r.randint(1, 60), weights=weights)),
                models.FusionQuery(fusion=models.Fusion.DBSF),
                models.DbsfQuery(dbsf=models.Dbsf(weights=r.choice([None, weights, [0, *weights[1:]]]))),
            ]
        )

    # ---- Whole requests

    def using(self):
        """Picks the vector of the next stage."""
        self.field = self.random.choice(self.case.fields)
        return self.field.name or None

    def prefetch(self, depth=1, by_text=False):
        r, narrowing = self.random, self.case.narrowing()
        if by_text and self.can_rank_text() and r.random() < 0.3:  # all, since many have the same score
            return models.Prefetch(query=self.text(), using="title", filter=narrowing, limit=100)
        inner = [self.prefetch(depth - 1)] if depth and r.random() < 0.3 else None
        using = self.using()
        return models.Prefetch(
            prefetch=inner, query=self.by_vectors(), using=using, filter=narrowing, limit=r.randint(1, 30)
        )

    def selection(self):
        r = self.random
        payload = [
            True,
            ["n", "offers[].kind"],
            models.PayloadSelectorExclude(exclude=["place", "offers[].cost"]),
            models.PayloadSelectorInclude(include=["tags", "offers"]),
        ]
        named = self.case.dense.name
        return dict(
            with_payload=r.choice(payload),
            with_vector=r.choice([False, True, [named]] if named else [False, True]),
        )

    def next(self):
        r = self.random
        kinds = ["vectors"] * 3 + ["fusion", "formula", "mmr", "rescore", "scroll", "sample", "lookup"]
        kinds += ["order"] if self.case.indexed.intersection(ORDERS) else []
        kinds += ["text"] if self.can_rank_text() else []
        request = getattr(self, "ask_" + r.choice(kinds))(
            dict(filter=self.case.filter(), limit=r.randint(1, 30), **self.selection())
        )
        request.with_prefetch_scores = r.choice([None, False, True, True])
        return request

    def faulty_batch(self) -> list[models.QueryRequest]:
        """Returns valid queries among ones that fail by themselves."""
        using = self.case.dense.name or None
        missing = self.case.id(self.random.randint(1000, 1007))
        fusion = models.DbsfQuery(dbsf=models.Dbsf())
        requests = [
            models.QueryRequest(limit=3),
            models.QueryRequest(filter=self.case.filter()),
            models.QueryRequest(query=missing, using=using),
            models.QueryRequest(prefetch=[models.Prefetch(query=missing, using=using)], query=fusion),
            models.QueryRequest(prefetch=[models.Prefetch()], query=fusion, using="dense"),
            models.QueryRequest(prefetch=[models.Prefetch()]),
            models.QueryRequest(score_threshold=0.5),
        ]
        without_vector = [id for id in self.case.ids if id not in self.case.holders[self.case.dense.name]]
        requests += [models.QueryRequest(query=id, using=using) for id in without_vector[:1]]
        return self.random.sample(requests, 4)

    def params(self, counts_words):
        """None of them changes what is found, but where words are counted."""
        r = self.random
        if counts_words and r.random() < 0.4:
            return models.SearchParams(idf=models.IdfCorpusParams(corpus=self.case.filter(always=True)))
        return r.choice([None, models.SearchParams(exact=True), models.SearchParams(hnsw_ef=20)])

    def ask_vectors(self, asked):
        self.by_id, self.staged = True, False
        using, query = self.using(), self.by_vectors()
        params = self.params(self.field.idf)
        if isinstance(query, models.SparseVector) and not self.field.idf and self.random.random() < 0.6:
            params = models.SearchParams(max_sparse_dims=self.random.randint(1, 4))
        return models.QueryRequest(
            query=query,
            using=using,
            offset=self.random.choice([None, 3]),
            params=params,
            score_threshold=self.threshold(query),
            **asked,
        )

    def threshold(self, query):
        """For a search by one vector, or one by discovery, where more is better with any distance."""
        if isinstance(query, models.DiscoverQuery):
            return self.random.choice([None, self.random.gauss(0, 1)])
        is_vector = isinstance(query, (list, models.SparseVector))
        if not is_vector or self.field.datatype == models.Datatype.UINT8 or self.random.random() < 0.7:
            return None
        nearer_is_less = self.field.distance in (models.Distance.EUCLID, models.Distance.MANHATTAN)
        return self.random.uniform(0, 2 * self.field.size) if nearer_is_less else self.random.gauss(0, 0.5)

    def ask_text(self, asked):
        offset, params = self.random.choice([None, 3]), self.params(counts_words=True)
        return models.QueryRequest(query=self.text(), using="title", offset=offset, params=params, **asked)

    def prefetches(self, most, by_text=False):
        self.by_id, self.staged = self.random.random() < 0.3, True
        return [self.prefetch(by_text=by_text) for _ in range(self.random.randint(1, most))]

    def ask_fusion(self, asked):
        prefetch = self.prefetches(3)
        return models.QueryRequest(prefetch=prefetch, query=self.fusion(len(prefetch)), **asked)

    def ask_formula(self, asked):
        return models.QueryRequest(prefetch=self.prefetches(2, by_text=True), query=self.formula(), **asked)

    def ask_rescore(self, asked):
        prefetch = self.prefetches(2, by_text=True)
        if self.random.random() < 0.3:
            unscored = self.random.choice([None, models.SampleQuery(sample="random")])
            prefetch.append(models.Prefetch(query=unscored, filter=self.case.narrowing(), limit=100))
        using = self.using()
        return models.QueryRequest(prefetch=prefetch, query=self.by_vectors(), using=using, **asked)

    def ask_mmr(self, asked):
        self.by_id, self.field = True, self.case.dense
        if self.field.distance == models.Distance.MANHATTAN:  # makes many ties
            return self.ask_vectors(asked)
        r = self.random
        mmr = models.Mmr(diversity=r.choice([None, 0.2, 0.7]), candidates_limit=r.choice([None, 20]))
        query = models.NearestQuery(nearest=self.input(), mmr=mmr)
        return models.QueryRequest(query=query, using=self.field.name or None, **asked)

    def ask_scroll(self, asked):
        return models.QueryRequest(offset=self.random.choice([None, 3]), **asked)

    def ask_sample(self, asked):
        """Of all points that match: which ones a smaller sample has is left to chance."""
        return models.QueryRequest(query=models.SampleQuery(sample="random"), **{**asked, "limit": 100})

    def ask_order(self, asked):
        order = models.OrderByQuery(order_by=self.order())
        return models.QueryRequest(query=order, **asked)

    def order(self):
        key = self.random.choice([key for key in ORDERS if key in self.case.indexed])
        return models.OrderBy(key=key, direction=self.random.choice(list(models.Direction)))

    def ask_lookup(self, asked):
        """By points of the second collection."""
        r, dense = self.random, self.case.dense
        where = models.LookupLocation(collection=LOOKUP, vector=f"v{dense.size}")
        examples = models.RecommendInput(positive=[r.randint(1, 20)], negative=[r.randint(1, 20)])
        query = r.choice([r.randint(1, 20), models.RecommendQuery(recommend=examples)])
        return models.QueryRequest(query=query, using=dense.name or None, lookup_from=where, **asked)

    def groups(self):
        """A query and how to group its hits, with an order of groups that leaves nothing to chance."""
        r = self.random
        self.by_id, self.staged, self.field = True, True, self.case.dense
        asked = models.QueryRequest(
            query=self.by_vectors(),
            using=self.field.name or None,
            filter=self.case.filter(),
            limit=r.randint(1, 6),
            **self.selection(),
        )
        return asked, dict(
            group_by=r.choice(["word", "tags", "rare", "n", "offers[].kind"]),
            group_size=r.randint(1, 5),
            with_lookup=r.choice([None, LOOKUP]),
        )
