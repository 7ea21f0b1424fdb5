package io.sampo.storage.segment;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.shard.Deadline;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Verifies the files of one vector field of a segment for its searches. What is in memory is
 * verified once, so that warm searches only test a flag. Until then, and beyond memory, a search
 * verifies the vectors that it scores. Thread-safe.
 */
public final class SearchVerifier {
  private static final int BLOCK = FileLengthAndChecksums.BLOCK;

  private final VectorFieldStorage vectors;

  /** Lets one search at a time verify vectors ahead, while the others go on. */
  private final AtomicBoolean isBusy = new AtomicBoolean();

  private volatile boolean coversVectors;
  private volatile boolean coversIndex;

  SearchVerifier(VectorFieldStorage vectors) {
    this.vectors = vectors;
  }

  /**
   * Begins a search. Verifies the index as far as it is cached, and one more block of the vectors,
   * so that no search waits for all of them.
   *
   * @param scannedRows the vectors that the search reads anyway, which it verifies in addition
   */
  public void verifyCached(Segment segment, long scannedRows, Deadline deadline) {
    if (coversIndex && coversVectors && segment.isSealed()) {
      return;
    }
    var cache = segment.cache();
    boolean loadsAll = !cache.hasColdParts() && vectors.bytes() <= BLOCK;
    Predicate<MemorySegment> isCached = block -> loadsAll || cache.holds(block);
    verifyIndex(isCached, deadline);
    if (isBusy.compareAndSet(false, true)) {
      try {
        long blocks = 1 + scannedRows * vectors.averageBytes() / BLOCK;
        coversVectors = verify(vectors.rowFiles().values(), blocks, isCached, deadline);
      } finally {
        isBusy.set(false);
      }
    }
  }

  /** Verifies the whole index, even from disk, for a search whose scores come from it. */
  public void verifyIndex(Deadline deadline) {
    verifyIndex(_ -> true, deadline);
  }

  private void verifyIndex(Predicate<MemorySegment> isWanted, Deadline deadline) {
    if (!coversIndex && verify(vectors.searchedFiles(), Long.MAX_VALUE, isWanted, deadline)) {
      coversIndex = true;
    }
  }

  /** Verifies up to this many blocks of each file, and returns true if none is left. */
  private static boolean verify(
      Iterable<AppendFile> files,
      long blocks,
      Predicate<MemorySegment> isWanted,
      Deadline deadline) {
    boolean isComplete = true;
    for (var file : files) {
      for (long left = blocks; left > 0 && file.verifyNextBlock(isWanted); left--) {
        deadline.check();
      }
      isComplete &= file.isVerified();
    }
    return isComplete;
  }

  /** Verifies a vector that a score or a code is computed from, unless all are verified. */
  public void verify(int row) {
    if (!coversVectors) {
      vectors.verify(row);
    }
  }

  public boolean coversVectors() {
    return coversVectors;
  }

  public boolean coversIndex() {
    return coversIndex;
  }

  void forget() {
    coversVectors = false;
    coversIndex = false;
  }
}
