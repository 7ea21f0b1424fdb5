package io.sampo.storage.qdrant;

import io.sampo.storage.model.Reservation;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The resources shared by all readers of one Qdrant snapshot or storage folder.
 *
 * @param scratchFiles gives an unused name for a temporary file
 */
record QdrantReaderDependencies(QdrantJson json, Reservation memory, Supplier<Path> scratchFiles) {}
