package io.sampo.storage.memory;

import io.sampo.runtime.ChainedExecutor;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Decides when the in-memory indexes of a node move to files. The largest move first. Thread-safe.
///
/// The watermarks are fractions of the room for such indexes: the budget's index share, less what
/// cannot be spilled.
///
/// | use of the room | effect |
/// |---|---|
/// | above 1/2 | the {@link MemoryBudget} spills in the background, down to 3/8 |
/// | above 3/4 | writers of large indexes spill too, which slows them to the disk's speed |
public final class IndexSpiller {
  private static final double LOW_WATERMARK = 0.375;
  private static final double HIGH_WATERMARK = 0.5;
  private static final double THROTTLE_WATERMARK = 0.75;

  /** A writer is not throttled while another owner holds this many times its bytes. */
  private static final int LITTLE_DIVISOR = 8;

  private final Set<Spillable> owners = ConcurrentHashMap.newKeySet();
  private final long shareBytes;
  private final LongSupplier usedBytes;

  /** Indexes may always hold this much. An overloaded node would otherwise spill every write. */
  private final long retainedBytes;

  /** The used bytes that could not be spilled, as last measured. */
  private volatile long fixedBytes;

  private record Candidate(Spillable owner, long bytes) {}

  IndexSpiller(long shareBytes, LongSupplier usedBytes) {
    this.shareBytes = shareBytes;
    this.usedBytes = usedBytes;
    retainedBytes = shareBytes / 50;
  }

  public void register(Spillable owner) {
    owners.add(owner);
  }

  public void unregister(Spillable owner) {
    owners.remove(owner);
  }

  /** Estimates the bytes of the budget that spilling would free. */
  public long spillableBytes() {
    return owners.stream().mapToLong(Spillable::spillableBytes).sum();
  }

  /**
   * Spills on this thread if the background falls behind, unless the writer holds little beside the
   * others: it has not caused the shortage. The caller must hold no lock.
   */
  public void throttle(Spillable writer) {
    if (exceeds(THROTTLE_WATERMARK) && !holdsLittle(writer)) {
      ChainedExecutor.vacate();
      spillWhile(() -> exceeds(THROTTLE_WATERMARK));
    }
  }

  private boolean holdsLittle(Spillable writer) {
    long bytes = writer.spillableBytes();
    return bytes == 0
        || owners.stream().anyMatch(other -> other.spillableBytes() / LITTLE_DIVISOR > bytes);
  }

  /** Spills everything on this thread. The caller must hold no lock. */
  public void spillAll() {
    spillWhile(() -> true);
  }

  boolean hasOwners() {
    return !owners.isEmpty();
  }

  boolean exceedsHighWatermark() {
    return exceeds(HIGH_WATERMARK);
  }

  /** Returns true if the in-memory indexes are close to being spilled. */
  public boolean exceedsLowWatermark() {
    return exceeds(LOW_WATERMARK);
  }

  private boolean exceeds(double watermark) {
    long used = usedBytes.getAsLong();
    long fixed = fixedBytes;
    if (used < fixed) {
      fixedBytes = used;
    }
    return used - fixed > Math.max(retainedBytes, (long) ((shareBytes - fixed) * watermark));
  }

  /** Asks each owner at most once to spill. Returns false if there was nothing to spill. */
  boolean spillWhile(BooleanSupplier isNeeded) {
    var candidates = listLargestFirst();
    long totalBytes = candidates.stream().mapToLong(Candidate::bytes).sum();
    fixedBytes = Math.max(0, usedBytes.getAsLong() - totalBytes);
    long remainingBytes = totalBytes;
    for (var candidate : candidates) {
      if (remainingBytes <= retainedBytes || !isNeeded.getAsBoolean()) {
        break;
      }
      candidate.owner.spill();
      remainingBytes -= candidate.bytes;
    }
    return totalBytes > retainedBytes;
  }

  private List<Candidate> listLargestFirst() {
    return owners.stream()
        .map(owner -> new Candidate(owner, owner.spillableBytes()))
        .filter(candidate -> candidate.bytes > 0)
        .sorted(Comparator.comparingLong(Candidate::bytes).reversed())
        .toList();
  }
}
