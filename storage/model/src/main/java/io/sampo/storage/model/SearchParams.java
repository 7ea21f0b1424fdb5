package io.sampo.storage.model;

import org.jspecify.annotations.Nullable;

/** The tuning parameters of a vector search; {@code null} means the default. */
public record SearchParams(
    @Nullable Long hnswEf,
    boolean exact,
    boolean indexedOnly,
    @Nullable Quantization quantization,
    @Nullable Acorn acorn,
    @Nullable Filter idfCorpus,
    @Nullable Long maxSparseDims) {

  public static final SearchParams DEFAULT = new SearchParams(null, false, false, null, null, null);

  public SearchParams(
      @Nullable Long hnswEf,
      boolean exact,
      boolean indexedOnly,
      @Nullable Quantization quantization,
      @Nullable Acorn acorn,
      @Nullable Filter idfCorpus) {
    this(hnswEf, exact, indexedOnly, quantization, acorn, idfCorpus, null);
  }

  public SearchParams withHnswEf(long ef) {
    return new SearchParams(ef, exact, indexedOnly, quantization, acorn, idfCorpus, maxSparseDims);
  }

  public SearchParams asExact() {
    return new SearchParams(hnswEf, true, indexedOnly, quantization, acorn, idfCorpus, null);
  }

  /** Controls how a search uses quantized vectors. */
  public record Quantization(
      boolean ignore, @Nullable Boolean rescore, @Nullable Double oversampling) {}

  /** ACORN settings: a filtered graph search that also visits neighbors of filtered-out rows. */
  public record Acorn(boolean enable, @Nullable Double maxSelectivity) {}
}
