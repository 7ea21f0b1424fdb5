/**
 * Reads Qdrant's snapshots and storage folders as settings and points. Must not depend on where the
 * points go, and never writes to its source. Start with {@link QdrantStorageReader}.
 */
@NullMarked
package io.sampo.storage.qdrant;

import org.jspecify.annotations.NullMarked;
