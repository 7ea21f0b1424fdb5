package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.Rejection;
import org.jspecify.annotations.Nullable;

/** A catalog command's outcome: the result for the caller, or a rejection. */
public record CommandOutcome(boolean result, @Nullable Rejection refusal) {}
