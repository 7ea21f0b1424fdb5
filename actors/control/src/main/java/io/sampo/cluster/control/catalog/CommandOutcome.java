package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.Rejection;
import org.jspecify.annotations.Nullable;

/** A catalog command's outcome: the API's boolean result, or the error in {@code refusal}. */
public record CommandOutcome(boolean result, @Nullable Rejection refusal) {}
