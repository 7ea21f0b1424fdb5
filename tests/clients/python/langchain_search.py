"""LangChain: a vector store with hybrid search, over REST and gRPC."""

import no_telemetry  # noqa: F401

from langchain_core.embeddings import Embeddings
from langchain_qdrant import QdrantVectorStore, RetrievalMode, SparseEmbeddings, SparseVector
from qdrant_client import models
from shelf import BOOKS, GRPC_PORT, TEXTS, URL, dense, expect, sparse

WHALES = "white whale in the oceans"


class Dense(Embeddings):
    def embed_documents(self, texts):
        return [dense(text) for text in texts]

    def embed_query(self, text):
        return dense(text)


class Sparse(SparseEmbeddings):
    def embed_documents(self, texts):
        return [self.embed_query(text) for text in texts]

    def embed_query(self, text):
        indices, values = sparse(text)
        return SparseVector(indices=indices, values=values)


def search(prefer_grpc):
    store = QdrantVectorStore.from_texts(
        TEXTS,
        metadatas=[metadata for _, metadata in BOOKS],
        ids=list(range(1, len(BOOKS) + 1)),
        embedding=Dense(),
        sparse_embedding=Sparse(),
        retrieval_mode=RetrievalMode.HYBRID,
        collection_name="langchain",
        url=URL,
        grpc_port=GRPC_PORT,
        prefer_grpc=prefer_grpc,
        force_recreate=True,
    )
    kind = models.FieldCondition(key="metadata.kind", match=models.MatchValue(value="science"))
    science = models.Filter(must=[kind])
    best = store.similarity_search(WHALES, k=3)
    expect("the best", best[0].page_content, TEXTS[0])
    expect("how many", len(best), 3)
    found = store.similarity_search(WHALES, k=5, filter=science)
    expect("with a filter", {hit.page_content for hit in found}, {TEXTS[2], TEXTS[4]})
    (hit, score), *_ = store.similarity_search_with_score(WHALES, k=1)
    expect("a fused score", score > 0 and hit.metadata["year"], 1851)
    diverse = store.max_marginal_relevance_search(WHALES, k=2, fetch_k=6)
    expect("diverse", diverse[0].page_content, TEXTS[0])
    expect("by id", store.get_by_ids([2])[0].page_content, TEXTS[1])
    store.delete([1])
    expect(
        "after a deletion",
        TEXTS[0] in {hit.page_content for hit in store.similarity_search(WHALES, k=6)},
        False,
    )
    retriever = store.as_retriever(search_kwargs={"k": 1, "filter": science})
    expect("a retriever", retriever.invoke("songs of whales")[0].page_content, TEXTS[2])
    store.client.delete_collection("langchain")


search(prefer_grpc=False)
search(prefer_grpc=True)
print("hybrid search, filter, MMR, retriever, deletion over REST and gRPC")
