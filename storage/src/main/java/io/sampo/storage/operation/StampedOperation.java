package io.sampo.storage.operation;

import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;

/** An operation with the stamp that its leader gave it, apart from any replica's WAL. */
public record StampedOperation(Stamp stamp, UpdateOperation operation) {}
