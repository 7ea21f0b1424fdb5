package io.sampo.storage.segment;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.index.sparse.WeightEncoding;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Modifier;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.schema.RescoringStrategy;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.scoring.QuantizationPolicy;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Derives vector index settings from a collection's configuration.
 *
 * @param payloads the segment's payload indexes, if any
 */
public record VectorIndexPolicy(CollectionConfig config, SegmentPayloadIndexes payloads) {
  private static final long KILO = 1024;

  /** Minimum dimension at which a scan of binary-quantized vectors may replace a graph search. */
  private static final int MIN_SCAN_DIMENSION = 64;

  public VectorIndexPolicy(CollectionConfig config) {
    this(config, SegmentPayloadIndexes.empty());
  }

  /** Returns a copy of this policy that uses the segment's payload indexes. */
  public VectorIndexPolicy of(Segment segment) {
    return new VectorIndexPolicy(config, segment.indexes());
  }

  /** Returns a field's HNSW settings: its own, then the collection's, then the defaults. */
  public HnswConfig hnsw(VectorField field) {
    var params = config.params().vectors().byName().get(field.name());
    var own = params == null ? null : params.hnswConfig();
    var all = config.hnsw().over(HnswConfig.DEFAULTS);
    return own == null ? all : own.over(all);
  }

  /** Returns the graph settings for a field of this size, or {@code null} if it needs no graph. */
  @Nullable GraphSettings graphFor(VectorField field, long vectorBytes) {
    return vectorBytes == 0 || indexingBytes() == 0 || vectorBytes < indexingBytes()
        ? null
        : graph(field);
  }

  /** Returns the graph settings regardless of the indexing threshold, or null if disabled. */
  public @Nullable GraphSettings graph(VectorField field) {
    var hnsw = hnsw(field);
    return orZero(hnsw.m()) > 0 ? graph(field, orZero(hnsw.m()), 0) : groups(field);
  }

  /** Returns the settings of the additional {@code payload_m} graph, or {@code null} if none. */
  @Nullable GraphSettings additionalGroupGraph(VectorField field) {
    return orZero(hnsw(field).m()) > 0 ? groups(field) : null;
  }

  private @Nullable GraphSettings groups(VectorField field) {
    int key = RowsByPayloadValueGrouper.key(payloads.schemas());
    return key == 0 ? null : graph(field, orZero(hnsw(field).payloadM()), key);
  }

  private @Nullable GraphSettings graph(VectorField field, long m, int group) {
    if (m == 0 || !(field.shape() instanceof VectorShape.Dense)) {
      return null;
    }
    var hnsw = hnsw(field);
    var usesInlineStorage = usesInlineStorage(field, hnsw);
    return new GraphSettings(
        (int) Math.min(m, Integer.MAX_VALUE / 2),
        Math.clamp(orZero(hnsw.efConstruct()), 1, 1 << 20),
        usesInlineStorage,
        // A graph with inline quantized vectors needs no separate quantized copy.
        usesInlineStorage ? 0 : QuantizationPolicy.bits(field, quantization(field)),
        group,
        hnsw.indexingAlgorithm() == HnswConfig.Algorithm.HNSW);
  }

  /**
   * Returns the rescoring strategy of a field. Fields without quantization use the automatic one.
   */
  public RescoringStrategy rescoring(VectorField field) {
    return config.rescoring() == null || quantization(field) == null
        ? RescoringStrategy.AUTO
        : config.rescoring();
  }

  /** Returns true for a sparse field with the IDF modifier. */
  public boolean hasIdf(VectorField field) {
    var params = config.params().sparseVectors().get(field.name());
    return params != null && params.modifier() == Modifier.IDF;
  }

  /** Returns how the inverted index of a sparse field stores its weights. */
  WeightEncoding sparseWeights(VectorField field) {
    return WeightEncoding.of(
        Optional.ofNullable(config.params().sparseVectors().get(field.name()))
            .map(SparseVectorParams::index)
            .map(SparseVectorParams.Index::datatype)
            .orElse(null));
  }

  /** Returns the field's quantization settings, which default to the collection's. */
  public @Nullable QuantizationConfig quantization(VectorField field) {
    var params = config.params().vectors().byName().get(field.name());
    return params == null || params.quantizationConfig() == null
        ? config.quantization()
        : params.quantizationConfig();
  }

  /**
   * Returns true if the graph stores 1-bit quantized vectors inline with its links. Such a graph is
   * larger than the original vectors, so users must opt in with {@code inline_storage: true}.
   */
  private boolean usesInlineStorage(VectorField field, HnswConfig hnsw) {
    if (!field.isPlain() || !QuantizedRows.supports(field.distance())) {
      return false;
    }
    return Boolean.TRUE.equals(hnsw.inlineStorage())
        && (quantization(field) != null || field.size() >= HnswConfig.MIN_INLINE_DIMENSION);
  }

  /** Returns true if searches can replace the uncached parts of this graph by its 1-bit codes. */
  public static boolean hasColdSearch(VectorField field, GraphSettings graph) {
    return !graph.coded() && isScannable(field);
  }

  private static boolean isScannable(VectorField field) {
    return field.isPlain()
        && QuantizedRows.supports(field.distance())
        && field.size() >= MIN_SCAN_DIMENSION;
  }

  /**
   * Returns true if graph builds may be postponed. This requires that unindexed points are visible
   * to clients, and that every field supports a fast scan of 1-bit quantized vectors.
   */
  public boolean mayDelayIndexing(List<VectorField> fields) {
    return !config.optimizers().hidesUnindexed()
        && fields.stream().allMatch(VectorIndexPolicy::isScannable);
  }

  private static long orZero(@Nullable Long value) {
    return value == null ? 0 : value;
  }

  /**
   * Returns the full-scan threshold in bytes. If the vectors that match a filter total less, they
   * are scanned even if a graph exists.
   */
  public long fullScanBytes(VectorField field) {
    return bytes(orZero(hnsw(field).fullScanThreshold()));
  }

  /** Returns the maximum size of unindexed vectors that an {@code indexed_only} search scans. */
  long smallScanBytes(VectorField field) {
    return Math.max(fullScanBytes(field), indexingBytes());
  }

  /** Returns the vector bytes at which a segment gets a graph; 0 disables indexing. */
  public long indexingBytes() {
    return bytes(orZero(config.optimizers().over(OptimizersConfig.DEFAULTS).indexingThreshold()));
  }

  private static long bytes(long kilobytes) {
    return kilobytes > Long.MAX_VALUE / KILO ? Long.MAX_VALUE : kilobytes * KILO;
  }
}
