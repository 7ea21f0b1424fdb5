package io.sampo.cluster.control.membership;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A replica whose files are on a peer's disk.
 *
 * @param folder the name of its collection's folder
 * @param collection the collection's id; null if an old release has left the folder without one
 * @param incarnation the shard incarnation in which the files were created
 */
public record StoredReplica(
    String folder, @Nullable UUID collection, int shard, long incarnation) {}
