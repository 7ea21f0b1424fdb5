package io.sampo.storage.schema;

import org.jspecify.annotations.Nullable;

/** The settings of one sparse vector of a collection. Returned to clients as given. */
public record SparseVectorParams(@Nullable Index index, @Nullable Modifier modifier) {

  /** Settings of the sparse vector's inverted index. */
  public record Index(
      @Nullable Long fullScanThreshold,
      @Nullable Boolean onDisk,
      @Nullable Memory memory,
      @Nullable Datatype datatype) {}
}
