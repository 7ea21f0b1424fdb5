/**
 * The binary format of operations, shared by the WAL, shard manifests and peer messages, and the
 * splitting of oversized ones. Must not depend on where the bytes are stored. Start with {@link
 * OperationCodec}.
 */
@NullMarked
package io.sampo.storage.operation;

import org.jspecify.annotations.NullMarked;
