"""LlamaIndex: an index over a vector store with hybrid search, over REST and gRPC."""

import no_telemetry  # noqa: F401

from llama_index.core import Document, StorageContext, VectorStoreIndex
from llama_index.core.embeddings import BaseEmbedding
from llama_index.core.vector_stores import FilterOperator, MetadataFilter, MetadataFilters
from llama_index.core.vector_stores.types import VectorStoreQueryMode
from llama_index.vector_stores.qdrant import QdrantVectorStore
from qdrant_client import AsyncQdrantClient, QdrantClient
from shelf import BOOKS, GRPC_PORT, TEXTS, URL, dense, expect, sparse

WHALES = "white whale in the oceans"


class Dense(BaseEmbedding):
    def _get_text_embedding(self, text):
        return dense(text)

    def _get_query_embedding(self, query):
        return dense(query)

    async def _aget_query_embedding(self, query):
        return dense(query)


def sparse_columns(texts):
    indices, values = zip(*map(sparse, texts))
    return list(indices), list(values)


def search(prefer_grpc):
    where = dict(url=URL, grpc_port=GRPC_PORT, prefer_grpc=prefer_grpc)
    client = QdrantClient(**where)
    client.delete_collection("llama_index")
    store = QdrantVectorStore(
        "llama_index",
        client=client,
        aclient=AsyncQdrantClient(**where),
        enable_hybrid=True,
        sparse_doc_fn=sparse_columns,
        sparse_query_fn=sparse_columns,
    )
    documents = [
        Document(text=text, metadata=metadata, id_=str(i)) for i, (text, metadata) in enumerate(BOOKS)
    ]
    for document in documents:  # the embedding is to see the text alone
        document.excluded_embed_metadata_keys = ["kind", "year"]
    index = VectorStoreIndex.from_documents(
        documents,
        storage_context=StorageContext.from_defaults(vector_store=store),
        embed_model=Dense(embed_batch_size=10),
    )

    def ask(text, filters=None):
        retriever = index.as_retriever(
            vector_store_query_mode=VectorStoreQueryMode.HYBRID,
            similarity_top_k=3,
            sparse_top_k=4,
            hybrid_top_k=4,
            filters=filters,
        )
        return [hit.text for hit in retriever.retrieve(text)]

    expect("the best", ask(WHALES)[0], TEXTS[0])
    later = MetadataFilter(key="year", value=1900, operator=FilterOperator.GT)
    expect("with a filter", set(ask(WHALES, MetadataFilters(filters=[later]))), {TEXTS[2], TEXTS[5]})
    index.delete_ref_doc("0")
    expect("after a deletion", TEXTS[0] in ask(WHALES), False)
    expect("what is left", client.count("llama_index").count, len(BOOKS) - 1)
    client.delete_collection("llama_index")


search(prefer_grpc=False)
search(prefer_grpc=True)
print("hybrid search, filter, deletion over REST and gRPC")
