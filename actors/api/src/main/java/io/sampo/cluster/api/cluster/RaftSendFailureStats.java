package io.sampo.cluster.api.cluster;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;

/** The consecutive failed Raft messages to one peer. */
public record RaftSendFailureStats(
    long count, String latestError, @JsonProperty("latest_error_timestamp") Instant latest) {}
