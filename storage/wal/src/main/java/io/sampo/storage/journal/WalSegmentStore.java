package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * All access to the WAL's segment files, so that tests can inject disk faults. Only the methods
 * that read are thread-safe.
 */
interface WalSegmentStore extends AutoCloseable {
  String MISSING = "the file is missing";
  String ENDS_EARLY = "the file ends early";

  /**
   * Describes the damage that made a read fail. Returns empty for an error that says nothing about
   * the file's content, such as an interrupt, a missing permission or too many open files.
   */
  static Optional<String> damageOf(IOException error) {
    return switch (error) {
      case NoSuchFileException _ -> Optional.of(MISSING);
      case EOFException _ -> Optional.of(ENDS_EARLY);
      case IOException _ when StorageException.isLoss(error) ->
          Optional.of("it cannot be read: " + error.getMessage());
      case IOException _ -> Optional.empty();
    };
  }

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

  /**
   * Like {@link #read}, but bypasses the page cache.
   *
   * @throws StorageException {@code Corrupt} if the range cannot be read
   */
  ByteBuffer readUncached(int segment, int offset, int length);

  /** Returns the size of a segment in bytes; 0 if it is missing. */
  long size(int segment) throws IOException;

  /** Returns the time of the last write to a segment, in epoch milliseconds; 0 if it is missing. */
  long modifiedMillis(int segment) throws IOException;

  void delete(int segment) throws IOException;

  /** Creates the <em>draft</em>, an empty file that may replace a segment. There is at most one. */
  WalSegmentFile createDraft() throws IOException;

  /** Atomically replaces a segment with the draft, and keeps the time of its last write. */
  void replaceWithDraft(int segment) throws IOException;

  /** Deletes the draft, if there is one. */
  void deleteDraft() throws IOException;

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
