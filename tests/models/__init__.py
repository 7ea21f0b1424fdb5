"""Checks embedding and reranking with real models: `./dev compat models`."""
