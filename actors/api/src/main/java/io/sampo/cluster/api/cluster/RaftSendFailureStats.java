package io.sampo.cluster.api.cluster;

import java.time.Instant;

/** The consecutive failed Raft messages to one peer. */
public record RaftSendFailureStats(long count, String latestError, Instant latest) {}
