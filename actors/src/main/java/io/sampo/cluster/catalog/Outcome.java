package io.sampo.cluster.catalog;

import io.sampo.storage.model.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * The result of a catalog command.
 *
 * @param result the value returned to the caller unless the command was rejected
 */
public record Outcome(boolean result, @Nullable Refusal refusal) {}
