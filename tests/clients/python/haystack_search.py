"""Haystack: a document store and its retrievers in a pipeline, over REST and gRPC."""

import no_telemetry  # noqa: F401

from haystack import Document, Pipeline
from haystack.dataclasses import SparseEmbedding
from haystack.document_stores.types import DuplicatePolicy
from haystack_integrations.components.retrievers.qdrant import (
    QdrantEmbeddingRetriever,
    QdrantHybridRetriever,
)
from haystack_integrations.document_stores.qdrant import QdrantDocumentStore
from qdrant_client import QdrantClient
from shelf import BOOKS, GRPC_PORT, SIZE, TEXTS, URL, dense, expect, sparse

WHALES = "white whale in the oceans"


def sparse_embedding(text):
    indices, values = sparse(text)
    return SparseEmbedding(indices=indices, values=values)


def search(prefer_grpc):
    store = QdrantDocumentStore(
        url=URL,
        grpc_port=GRPC_PORT,
        prefer_grpc=prefer_grpc,
        index="haystack",
        embedding_dim=SIZE,
        use_sparse_embeddings=True,
        sparse_idf=True,
        recreate_index=True,
        progress_bar=False,
        payload_fields_to_index=[{"field_name": "meta.kind", "field_schema": "keyword"}],
    )
    documents = [
        Document(content=text, meta=meta, embedding=dense(text), sparse_embedding=sparse_embedding(text))
        for text, meta in BOOKS
    ]
    expect("written", store.write_documents(documents, policy=DuplicatePolicy.OVERWRITE), len(BOOKS))
    pipeline = Pipeline()
    pipeline.add_component("hybrid", QdrantHybridRetriever(document_store=store, top_k=3))

    def ask(text, filters=None):
        question = dict(
            query_embedding=dense(text), query_sparse_embedding=sparse_embedding(text), filters=filters
        )
        return [hit.content for hit in pipeline.run({"hybrid": question})["hybrid"]["documents"]]

    expect("the best", ask(WHALES)[0], TEXTS[0])
    science = {"field": "meta.kind", "operator": "==", "value": "science"}
    old = {"field": "meta.year", "operator": "<", "value": 1900}
    both = {"operator": "AND", "conditions": [science, old]}
    expect("with a filter", ask(WHALES, both), [TEXTS[4]])
    expect("filtered", {found.content for found in store.filter_documents(science)}, {TEXTS[2], TEXTS[4]})
    near = QdrantEmbeddingRetriever(document_store=store, top_k=1).run(query_embedding=dense(TEXTS[3]))
    expect("nearest", near["documents"][0].content, TEXTS[3])
    store.delete_documents([documents[0].id])
    expect("after a deletion", TEXTS[0] in ask(WHALES), False)
    expect("what is left", store.count_documents(), len(BOOKS) - 1)
    QdrantClient(url=URL).delete_collection("haystack")


search(prefer_grpc=False)
search(prefer_grpc=True)
print("hybrid search in a pipeline, filters, deletion over REST and gRPC")
