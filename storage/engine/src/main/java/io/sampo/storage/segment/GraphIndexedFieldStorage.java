package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.segment.field.VectorField;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A segment's storage for a dense or multivector field, which gets a graph once sealed. */
public abstract sealed class GraphIndexedFieldStorage extends VectorFieldStorage
    permits DenseFieldStorage, MultivectorFieldStorage {
  public final VectorFieldGraphIndexes graphs;

  GraphIndexedFieldStorage(VectorField field) {
    super(field);
    graphs = new VectorFieldGraphIndexes(field);
  }

  @Override
  public final @Nullable GraphIndex graph() {
    return graphs.main();
  }

  /** Returns the per-payload-value graph (Qdrant's {@code payload_m}), or {@code null}. */
  public final @Nullable GraphIndex groups() {
    return graphs.groups();
  }

  @Override
  public final List<GraphIndex> graphs() {
    return graphs.all();
  }

  @Override
  public final long unindexedBytes(VectorIndexPolicy indexing) {
    return graph() == null && indexing.graph(field()) != null ? bytes() : 0;
  }

  @Override
  public boolean isOutdated(VectorIndexPolicy indexing) {
    return graphs.areOutdated(indexing, bytes());
  }
}
