package io.sampo.shard.actor;

import io.sampo.shard.port.Copy;
import io.sampo.shard.port.Progress;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The progress of a submitted update.
 *
 * @param here its progress at this replica
 * @param copies its progress at the other replicas, once it was sent to them; empty if it never was
 */
public record Submission(Progress here, CompletionStage<List<Copy>> copies) {}
