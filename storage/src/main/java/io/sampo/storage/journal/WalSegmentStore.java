package io.sampo.storage.journal;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * All access to the WAL's segment files, so that tests can inject disk faults. Only {@link #map}
 * and {@link #read} are thread-safe.
 */
interface WalSegmentStore extends AutoCloseable {
  /** Returns the existing segment numbers in ascending order. */
  List<Integer> segments() throws IOException;

  /** Creates an empty segment, which must not exist yet. */
  WalSegmentFile create(int segment) throws IOException;

  /** Opens an existing segment for writing. */
  WalSegmentFile open(int segment) throws IOException;

  /**
   * Maps a segment's current bytes, read-only and little-endian. The mapping is valid until the
   * arena closes, and delays freeing the space of a deleted segment.
   *
   * @throws java.nio.file.NoSuchFileException if the segment does not exist
   */
  ByteBuffer map(int segment, Arena arena) throws IOException;

  /**
   * Reads a range of a segment into a new little-endian buffer.
   *
   * @throws java.nio.file.NoSuchFileException if the segment does not exist
   * @throws java.io.EOFException if the segment is too short
   */
  ByteBuffer read(int segment, int offset, int length) throws IOException;

  /** Returns the size of a segment in bytes. */
  long size(int segment) throws IOException;

  /** Returns the time of the last write to a segment, in epoch milliseconds; 0 if it is missing. */
  long modifiedMillis(int segment) throws IOException;

  void delete(int segment) throws IOException;

  /** Makes creations and deletions durable. */
  void forceFolder() throws IOException;

  /** Returns the bytes that the disk budget leaves to the WAL, which may be negative. */
  long usableBytes() throws IOException;

  /** Returns true if other writers need the space of the events that are kept as history. */
  default boolean isShortOfSpace() {
    return false;
  }

  Path path(int segment);

  @Override
  void close() throws IOException;
}
