"""Benchmarks of freshly started servers with default settings, as a user meets them."""
