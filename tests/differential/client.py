"""An engine that is asked through qdrant-client: in this process, or over the network."""

import time

from qdrant_client import models

from differential import older, writes

NAMES = dict(filter="query_filter", with_vector="with_vectors", params="search_params")


class Client:
    def __init__(self, client, collection):
        self.client = client
        self.collection = collection

    # ---- Writes

    def create(self, case, **more):
        dense = {field.name: field.config() for field in case.fields if field.kind != "sparse"}
        sparse = {field.name: field.config() for field in case.fields if field.kind == "sparse"}
        self.client.create_collection(self.collection, dense.get("", dense), sparse or None, **more)

    def drop(self):
        self.client.delete_collection(self.collection)

    def index(self, field, schema):
        self.client.create_payload_index(self.collection, field, field_schema=schema, wait=True)

    def write(self, operation):
        writes.send(self.client, self.collection, operation)

    def write_all(self, operations):
        self.client.batch_update_points(self.collection, operations, wait=True)

    # ---- Reads

    def optimized(self):
        """What the collection says of itself once its optimizer rests."""
        for _ in range(3000):
            info = self.client.get_collection(self.collection)
            if info.status == models.CollectionStatus.GREEN:
                return info
            time.sleep(0.02)
        raise TimeoutError(f"the collection stays {info.status}")

    def points(self, condition=None, order_by=None):
        records, _ = self.client.scroll(
            self.collection, scroll_filter=condition, order_by=order_by, limit=1000, with_vectors=True
        )
        return [
            models.ScoredPoint(
                id=record.id,
                version=0,
                score=1.0,
                payload=record.payload,
                vector=record.vector,
                order_value=record.order_value,
            )
            for record in records
        ]

    def count(self, condition):
        return self.client.count(self.collection, count_filter=condition, exact=True).count

    def facet(self, key, condition):
        hits = self.client.facet(self.collection, key, facet_filter=condition, limit=100, exact=True).hits
        return {hit.value: hit.count for hit in hits}

    def query(self, asked):
        named = {NAMES.get(name, name): value for name, value in asked if value is not None}
        return self.client.query_points(self.collection, **named).points

    def query_all(self, requests):
        return [answer.points for answer in self.client.query_batch_points(self.collection, requests)]

    def outcomes(self, requests: list[models.QueryRequest]) -> list[tuple]:
        """Returns the ids and the error of each query in a batch that continues after errors."""
        results = self.client.query_batch_points(self.collection, requests, on_error=models.BatchErrorMode.QUERY)
        return [
            ([hit.id for hit in one.points], one.error and (one.error.code, one.error.point_id))
            for one in results
        ]

    def query_older(self, endpoint, requests):
        over = older.over_grpc if self.speaks_grpc() else older.over_rest
        return over(self.client, self.collection, endpoint, requests)

    def groups_older(self, endpoint, asked, grouping):
        over = older.groups_over_grpc if self.speaks_grpc() else older.groups_over_rest
        return over(self.client, self.collection, endpoint, asked, grouping)

    def speaks_grpc(self):
        return self.client.init_options.get("prefer_grpc")

    def groups(self, asked, grouping):
        named = {NAMES.get(name, name): value for name, value in asked if value is not None}
        return self.client.query_points_groups(self.collection, **named, **grouping).groups

    def matrix(self, condition, using):
        """Scores of all pairs of points."""
        asked = dict(query_filter=condition, using=using, sample=99, limit=99)
        pairs = self.client.search_matrix_pairs(self.collection, **asked).pairs
        return {(pair.a, pair.b): pair.score for pair in pairs}
