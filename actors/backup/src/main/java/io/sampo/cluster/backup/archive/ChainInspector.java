package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.incremental.BaseDamage;
import io.sampo.cluster.backup.incremental.VerifiedContent;
import io.sampo.storage.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the missing and damaged files of chains, and records them in the descriptors. Methods
 * block.
 */
record ChainInspector(ArchiveContext context) {
  /** The bytes of chunks that a verification holds in memory at once. */
  private static final long BATCH_BYTES = 8L << 20;

  /**
   * Returns the bases with their present damage and holes. It lists files without reading them, so
   * it finds damaged content only after a reader has marked that file.
   *
   * @param last the last chunk that is known to have been stored
   */
  List<Chain.Base> examine(Chain chain, Optional<ChunkName> last) {
    var bases = chain.bases().stream().map(base -> base.with(damageOf(base), null)).toList();
    var holes = context.chunks().holes(chain.retaining(chain.firstChunk(), bases), last);
    return bases.stream()
        .map(base -> base.damage() == null ? base.with(null, holes.apply(base).orElse(null)) : base)
        .toList();
  }

  /**
   * Inspects a chain that this peer is not appending to. Returns true if that has changed its
   * descriptor.
   */
  boolean inspect(Chain chain) {
    var inspected = chain.inspected(examine(chain, chain.lastChunk()), context.nowMillis());
    if (!inspected.equals(chain)) {
      context.repository().update(chain, inspected);
    }
    return !inspected.equals(chain);
  }

  /** Returns true if a base has been damaged or repaired since the chain's last inspection. */
  boolean hasOutdatedBase(Chain chain) {
    return chain.bases().stream().anyMatch(base -> !Objects.equals(base.damage(), damageOf(base)));
  }

  private @Nullable BaseDamage damageOf(Chain.Base base) {
    long period = ArchivePolicy.period(context.nowMillis());
    return context.bases().damageOf(base.backup(), period).orElse(null);
  }

  /**
   * Reads and decodes the chunks between a base and the next, or throws.
   *
   * @param storedMillis a moment up to which the archiver has stored chunks, which reveals the loss
   *     of the last ones
   */
  VerifiedContent verify(Chain chain, Chain.Base base, long storedMillis) {
    long until = chain.supersededMillis(base);
    var line = context.chunks().line(chain, base.chunk(), until);
    var batch = new ArrayList<StoredChunk>();
    long bytes = 0;
    for (var chunk : line.chunks()) {
      batch.add(chunk);
      bytes += chunk.sizeBytes();
      if (batch.size() == ArchiveRepository.MAX_CONCURRENT_READS
          || batch.stream().mapToLong(StoredChunk::sizeBytes).sum() >= BATCH_BYTES
          || chunk.equals(line.chunks().getLast())) {
        try (var reserved = context.repository().memory().open(MemoryBudget.Use.REQUEST)) {
          context.chunks().read(batch, reserved);
        }
        batch.clear();
      }
    }
    long expected = storedMillis > base.capturedMillis() ? Math.min(until, storedMillis) : 0;
    if (line.holeBefore(until, chain.lastChunk()).isPresent() || line.completeMillis() < expected) {
      throw ReplayPlan.missingChunk(
          chain, line.end().chunk(), Math.max(line.completeMillis(), base.capturedMillis()));
    }
    return new VerifiedContent(0, line.chunks().size(), bytes);
  }
}
