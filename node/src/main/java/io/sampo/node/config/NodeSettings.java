package io.sampo.node.config;

/** All validated settings of a node. */
public record NodeSettings(
    LogSettings log, StorageSettings storage, ServiceSettings service, ClusterSettings cluster) {}
