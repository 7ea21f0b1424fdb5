package io.sampo.cluster.api.backup;

import java.time.LocalDateTime;
import org.jspecify.annotations.Nullable;

/**
 * The description of a stored snapshot.
 *
 * @param created creation time in the server's time zone, to the second
 * @param checksum SHA-256 of the file in hex; {@code null} if the snapshot is unpacked or was
 *     copied in without one
 */
public record SnapshotEntry(
    String name, LocalDateTime created, long sizeBytes, @Nullable String checksum) {}
