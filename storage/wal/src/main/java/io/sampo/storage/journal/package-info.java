/**
 * The WAL of a node: a Pekko Persistence journal on append-only files with a LevelDB index. It
 * treats events as opaque bytes and must not depend on shards. Start with {@link ReplicaJournal}.
 */
@NullMarked
package io.sampo.storage.journal;

import org.jspecify.annotations.NullMarked;
