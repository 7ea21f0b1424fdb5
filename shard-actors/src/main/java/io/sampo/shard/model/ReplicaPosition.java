package io.sampo.shard.model;

/**
 * How far a replica has got.
 *
 * @param versionVector the replicated operations that it has logged
 * @param latestHlt the largest hybrid logical timestamp among them
 */
public record ReplicaPosition(VersionVector versionVector, long latestHlt) {}
