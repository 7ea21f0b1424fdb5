"""Brings one case after the other before the judges and Sampo, and says what differs."""

import random
from collections import Counter

import httpx
from qdrant_client import QdrantClient, models
from qdrant_client.local import distances

from differential import comparison, older
from differential.cases import INDEXES, Case, plain
from differential.client import Client
from differential.queries import LOOKUP, ORDERS, Queries, pruned
from differential.writes import Writes

try:
    from differential.engine import Engine, Unable
except ImportError:  # qdrant-edge-py is not installed
    Engine, Unable = None, NotImplementedError

COLLECTION = "differential"
FACETS = {"word", "tags", "n", "flag", "offers[].kind"}


class Refused(str):
    """That there is no answer, and why."""


def answer(ask, *what):
    try:
        return ask(*what)
    except (Unable, NotImplementedError):
        return None
    except Exception as refused:  # each engine has errors of its own kind
        return Refused(f"{type(refused).__name__}: {str(refused)[:300]}")


def make_local_cosine_repeatable() -> None:
    """Stops the client's local mode from normalizing its stored vectors in place at each comparison.

    That changes their last bits, so a discovery pair of two equal vectors would not always tie.
    """
    cosine = distances.cosine_similarity
    distances.cosine_similarity = lambda query, vectors: cosine(query, vectors.copy())


class Bench:
    """The engines that live for longer than one case."""

    def __init__(self, http, grpc, queries, with_engine):
        self.with_engine = with_engine and Engine is not None
        self.queries = queries
        self.asked = Counter()
        make_local_cosine_repeatable()
        self.memory = QdrantClient(":memory:")
        self.sampo = {
            name: QdrantClient(
                host="127.0.0.1",
                port=http,
                grpc_port=grpc,
                prefer_grpc=name == "gRPC",
                timeout=60,
                limits=httpx.Limits(),  # by default the client reconnects to localhost for each request
            )
            for name in ("REST", "gRPC")
        }
        for client in (self.memory, self.sampo["REST"]):
            fill_shelf(client)

    def close(self):
        for name in (LOOKUP, COLLECTION):
            self.sampo["REST"].delete_collection(name)

    def summary(self):
        return ", ".join(f"{count} {what}" for what, count in sorted(self.asked.items()))

    def differences(self, seed):
        trial = Trial(self, Case(seed, can_round=self.with_engine))
        try:
            yield from trial.run()
        finally:
            trial.close()


def fill_shelf(client):
    """The second collection, which is always the same: vectors of each size, numbers as ids."""
    numbers = random.Random(0)
    client.delete_collection(LOOKUP)
    sizes = range(2, 13)
    client.create_collection(LOOKUP, {f"v{n}": models.VectorParams(size=n, distance="Dot") for n in sizes})
    vectors = lambda: {f"v{n}": [round(numbers.gauss(0, 1), 6) for _ in range(n)] for n in sizes}
    points = [models.PointStruct(id=id, vector=vectors(), payload={"shelf": id}) for id in range(21)]
    client.upsert(LOOKUP, points, wait=True)


class Trial:
    def __init__(self, bench, case):
        self.case = case
        self.queries = bench.queries
        self.asked = bench.asked
        self.sampo = {name: Client(client, COLLECTION) for name, client in bench.sampo.items()}
        self.judges = [Client(bench.memory, COLLECTION)]
        for one, more in ((self.judges[0], {}), (self.sampo["REST"], case.layout())):
            one.drop()
            one.create(case, **more)
        self.engine = Engine(case) if bench.with_engine else None
        if self.engine:
            self.judges.append(self.engine)
        self.heard = [self.engine] if case.rounds() else self.judges  # the client's mode knows float32 alone

    def close(self):
        if self.engine:
            self.engine.close()

    def run(self):
        case = self.case
        self.index(case.first_indexes)
        first = models.UpsertOperation(upsert=models.PointsList(points=case.points))
        if not (yield from self.write([first])):
            return
        yield from self.read()
        self.index(case.later_indexes)
        changes = Writes(case)
        for _ in range(4):
            if not (yield from self.write(changes.several())):
                return
        yield from self.read()

    # ---- Writes, over either protocol

    def either(self):
        return self.case.random.choice(list(self.sampo.items()))

    def index(self, fields):
        for field in fields:
            for one in (*self.judges, self.either()[1]):
                one.index(field, INDEXES[field])
            self.case.indexed.add(field)

    def write(self, operations):
        """Whether all have the same points afterwards; else there is nothing more to compare."""
        self.asked["writes"] += len(operations)
        name, sampo = self.either()
        for judge in self.judges:
            for operation in operations:
                judge.write(operation)
        if self.case.random.random() < 0.5:
            sampo.write_all(operations)
        else:
            for operation in operations:
                sampo.write(operation)
        points = self.judges[0].points()
        self.case.learn(points)
        what = ("after", operations, "over", name)
        unlike = list(self.compare(what, lambda one: one.points(), comparison.listing))
        yield from unlike
        return not unlike

    # ---- Reads, over both

    def read(self):
        self.asked["rounds with an index"] += self.sampo["REST"].optimized().indexed_vectors_count > 0
        asking = Queries(self.case)
        yield from self.query([self.case.rescored(asking.next()) for _ in range(self.queries // 2)])
        yield from self.gather(asking)
        batch = asking.faulty_batch()
        yield from self.compare(("batch", batch), lambda one: one.outcomes(batch), unequal)

    def query(self, requests):
        self.asked["queries"] += len(requests)
        judged = [[answer(judge.query, pruned(asked)) for judge in self.heard] for asked in requests]
        for name, client in self.sampo.items():
            for asked, expected, found in zip(requests, judged, together(client, requests, judged)):
                unlike = list(self.verdict((name, asked), expected, found, hits_of(asked)))
                if unlike and self.is_open(asked):
                    self.asked["differences by ranks that ties leave open"] += 1
                else:
                    yield from unlike
            for endpoint in ("search", "recommend", "discover"):
                yield from self.query_older(endpoint, name, client, requests, judged)

    def is_open(self, asked):
        """Whether ranks that the answer depends on may be either way: of equals, or by rounded vectors."""
        if isinstance(asked.query, models.NearestQuery) and asked.query.mmr and self.case.rounds():
            return True
        for inner in asked.prefetch or []:
            if inner.query is None or isinstance(inner.query, models.SampleQuery):
                continue
            alone = models.QueryRequest(**{name: part for name, part in inner if part is not None})
            for hits in (answer(judge.query, alone) for judge in self.heard):
                scores = [] if hits is None or isinstance(hits, Refused) else [hit.score for hit in hits]
                if any(comparison.near(one, next) for one, next in zip(scores, scores[1:])):
                    return True
            if self.is_open(alone):
                return True
        return False

    def query_older(self, endpoint, name, client, requests, judged):
        fields = {field.name: field for field in self.case.fields}
        fit = [
            (asked, expected)
            for asked, expected in zip(requests, judged)
            if older.endpoint(asked, fields) == endpoint and not refusals(expected)
        ]
        if not fit:
            return
        self.asked["older queries"] += len(fit)
        found = answer(client.query_older, endpoint, [asked for asked, _ in fit])
        for number, (asked, expected) in enumerate(fit):
            one = found if isinstance(found, Refused) else found[number]
            yield from self.verdict((name, endpoint, asked), expected, one, hits_of(asked))

    def gather(self, asking):
        """Counts, orders, groups and distances."""
        case, condition = self.case, self.case.filter()
        yield from self.compare(("count", condition), lambda one: one.count(condition), unequal)
        flag = models.FieldCondition(key="flag", match=models.MatchValue(value=True))
        flagged = models.Filter(must=[flag])
        yield from self.compare(("count", flagged), lambda one: one.count(flagged), unequal)
        for key in sorted(case.indexed & FACETS):
            yield from self.compare(("facet", key, condition), lambda one: one.facet(key, condition), unequal)
        if case.indexed.intersection(ORDERS):
            order = asking.order()
            yield from self.compare(
                ("scroll", order, condition), lambda one: one.points(condition, order), comparison.difference
            )
        for _ in range(2):
            asked, grouping = asking.groups()
            asked = case.rescored(asked)
            what = ("groups", asked, grouping)
            yield from self.compare(what, lambda one: one.groups(asked, grouping), comparison.groups)
            endpoint = older.endpoint(asked, {case.dense.name: case.dense})
            if endpoint in ("search", "recommend"):
                expected = [answer(judge.groups, asked, grouping) for judge in self.heard]
                for name, client in self.sampo.items():
                    found = answer(client.groups_older, endpoint, asked, grouping)
                    yield from self.verdict((name, endpoint, *what), expected, found, comparison.groups)
        if case.quantization:  # a matrix cannot ask for rescoring
            return
        using = case.dense.name or None
        yield from self.compare(("pairs", condition), lambda one: one.matrix(condition, using), unequal)

    # ---- Verdicts

    def compare(self, what, ask, difference):
        self.asked["other reads"] += 1
        judged = [answer(ask, judge) for judge in self.heard]
        for name, client in self.sampo.items():
            yield from self.verdict((name, *what), judged, answer(ask, client), difference)

    def verdict(self, what, judged, found, difference):
        """How Sampo's answer differs from those of the judges. One that is unable has no say."""
        if all(one is None for one in judged):
            return
        answers = [one for one in judged if one is not None and not isinstance(one, Refused)]
        if isinstance(found, Refused) or not answers:
            wrong = [] if isinstance(found, Refused) and not answers else ["one refuses"]
        else:
            wrong = [unlike for one in answers if (unlike := difference(one, found))]
        if wrong:
            vectors = ", ".join(f"{field.kind} {field.distance.value}" for field in self.case.fields)
            disputed = "judges disagree, " if len(wrong) < len(answers) else ""
            asked = " ".join(str(plain(part)) for part in what)
            told = [*wrong, *(f"judge: {show(one)}" for one in judged), f"Sampo: {show(found)}"]
            yield "\n  ".join([f"{disputed}{self.case.shards} shards, {vectors}, {asked}", *told])


def together(client, requests, judged):
    """Answers to a batch. Those that judges refuse are asked alone, and so is the first."""
    alone = [number == 0 or refusals(answers) > 0 for number, answers in enumerate(judged)]
    batch = answer(client.query_all, [asked for asked, single in zip(requests, alone) if not single])
    if isinstance(batch, Refused):
        return [answer(client.query, asked) for asked in requests]
    rest = iter(batch)
    return [answer(client.query, asked) if single else next(rest) for asked, single in zip(requests, alone)]


def refusals(answers):
    return sum(isinstance(one, Refused) for one in answers)


def hits_of(asked):
    if asked.query is None:
        return comparison.listing
    return lambda one, other: comparison.difference(one, other, asked.limit, asked.offset)


def unequal(one, other):
    return None if comparison.near(one, other) else "not the same"


def show(answer):
    if isinstance(answer, list) and answer and isinstance(answer[0], models.ScoredPoint):
        return ", ".join(f"{str(hit.id)[:5]} {comparison.order_of(hit):.6g}" for hit in answer)
    return answer
