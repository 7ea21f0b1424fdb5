package io.sampo.storage.operation;

import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;

/**
 * A shard operation with its write timestamp and WAL position.
 *
 * @param number the operation number, ascending within one replica
 */
public record LoggedOperation(long number, Stamp stamp, UpdateOperation operation) {}
