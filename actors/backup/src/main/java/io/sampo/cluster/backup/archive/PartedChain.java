package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.CollectionEntry;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * A chain that this cluster has ended because a copy of it wrote there too. The next chain restores
 * nothing before its first base, so this one's end moves along until then, and the parting leaves
 * no gap. Readers ignore the copy's chunks, which do not lead to that end.
 */
final class PartedChain {
  private final ArchiveContext context;
  private final UUID collection;
  private final DefinitionLog definitions;
  private final ChainWriter writer;

  /**
   * Takes the writer over. It gets a copy of the definitions, which the next chain consumes too.
   */
  PartedChain(ArchiveContext context, OpenChain left, DefinitionLog pending) {
    this.context = context;
    collection = left.stored().collection();
    definitions = pending.copy();
    writer = left.writer();
    writer.follow(definitions);
  }

  /** Returns the log that must get each change of the collection. Thread-safe. */
  DefinitionLog definitions() {
    return definitions;
  }

  /** Returns true if the next chain has a base from which it restores all later moments. */
  boolean reaches(Chain next) {
    return next.baseAt(writer.completeMillis()).isPresent();
  }

  /** Runs a round and moves the end. Returns false if the chain cannot go on. Blocks. */
  boolean extend(CollectionEntry entry, BooleanSupplier confirm) {
    var stored = context.repository().find(collection, writer.id()).orElse(null);
    if (stored == null
        || stored.end() == null
        || context.isForeign(stored)
        || Math.abs(context.nowMillis() - writer.nowMillis()) > Timeline.MAX_STEP_MILLIS
        || writer.append(entry, confirm).isPresent()) {
      return false;
    }
    writer.seal();
    var end =
        new Chain.End(writer.completeMillis(), stored.end().reason(), writer.lastChunk().file());
    context.repository().update(stored, stored.with(end));
    return true;
  }
}
