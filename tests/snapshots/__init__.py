"""Restores random collections that Qdrant's engine wrote, and compares them with their source."""
