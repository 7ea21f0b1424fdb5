package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphIndex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A vector slot that gets graph indexes once its segment is sealed. */
abstract sealed class GraphSlot extends VectorSlot permits DenseSlot, MultiSlot {
  final SlotGraphs graphs;

  GraphSlot(VectorField field) {
    super(field);
    graphs = new SlotGraphs(field);
  }

  @Override
  final @Nullable GraphIndex graph() {
    return graphs.main();
  }

  /** Returns the additional graph that links rows within payload groups, or {@code null}. */
  final @Nullable GraphIndex groups() {
    return graphs.groups();
  }

  @Override
  final List<GraphIndex> graphs() {
    return graphs.all();
  }

  @Override
  final long unindexedBytes(VectorIndexing indexing) {
    return graph() == null && indexing.graph(field(), bytes()) != null ? bytes() : 0;
  }

  @Override
  final boolean isOutdated(VectorIndexing indexing) {
    return graphs.areOutdated(indexing, bytes());
  }
}
