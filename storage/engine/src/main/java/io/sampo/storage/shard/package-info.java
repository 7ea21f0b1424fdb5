/**
 * The API of a shard's storage engine: operations, read requests and views. Must not depend on how
 * data is stored or searched. Start with {@link ShardEngine} and {@link ShardReadRequest}.
 */
@NullMarked
package io.sampo.storage.shard;

import org.jspecify.annotations.NullMarked;
