package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * The result of a catalog command.
 *
 * @param result the value returned to the caller unless the command was rejected
 */
public record CommandOutcome(boolean result, @Nullable Rejection refusal) {}
