package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphIndex;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Vectors that get graphs of near rows once their segment is sealed. */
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

  /** Links within groups beside that graph, {@code null} if there are none. */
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
