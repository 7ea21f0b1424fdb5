/**
 * Qdrant's write-ahead log, and the effect of its operations on one point. Must not depend on which
 * points the segments hold. Start with {@link WalDecoder}.
 */
@NullMarked
package io.sampo.storage.qdrant.wal;

import org.jspecify.annotations.NullMarked;
