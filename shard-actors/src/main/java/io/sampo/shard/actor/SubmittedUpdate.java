package io.sampo.shard.actor;

import io.sampo.shard.port.RemoteWriteProgress;
import io.sampo.shard.port.WriteProgress;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The progress of a submitted update.
 *
 * @param here its progress at this replica
 * @param copies its progress at the other replicas, once it was sent to them; empty if it never was
 */
public record SubmittedUpdate(
    WriteProgress here, CompletionStage<List<RemoteWriteProgress>> copies) {}
