package io.sampo.cluster.snapshot;

import java.time.LocalDateTime;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that lies on this peer.
 *
 * @param created in the time zone of the server, to the second
 * @param checksum SHA-256 of the file in hexadecimal digits; {@code null} where it was put there
 *     without one, or lies unpacked
 */
public record SnapshotEntry(
    String name, LocalDateTime created, long sizeBytes, @Nullable String checksum) {}
