package io.sampo.storage.qdrant;

import io.sampo.storage.model.Reservation;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * What the readers of one source share.
 *
 * @param scratchFiles gives an unused name for a temporary file
 */
record ReadContext(QdrantJson json, Reservation memory, Supplier<Path> scratchFiles) {}
