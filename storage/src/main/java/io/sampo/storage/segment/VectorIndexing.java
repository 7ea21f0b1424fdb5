package io.sampo.storage.segment;

import io.sampo.storage.index.field.FieldIndexes;
import io.sampo.storage.index.graph.GraphSettings;
import io.sampo.storage.quantization.SignCodes;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.QuantizationConfig;
import org.jspecify.annotations.Nullable;

/**
 * How a collection wants its vectors to be indexed.
 *
 * @param mostCodedBytes what a graph with codes may take: it is built in memory
 * @param payloads indexes of the segment that it is about, if it is about one
 */
record VectorIndexing(CollectionConfig config, long mostCodedBytes, FieldIndexes payloads) {
  private static final long KILO = 1024;

  /**
   * Dimensions from which on codes beside links pay: below, the few bits of a code say too little,
   * and a vector is hardly longer than its code.
   */
  private static final int CODED_SIZE = 64;

  VectorIndexing(CollectionConfig config, long mostCodedBytes) {
    this(config, mostCodedBytes, FieldIndexes.empty());
  }

  /** The same of a segment. */
  VectorIndexing of(Segment segment) {
    return new VectorIndexing(config, mostCodedBytes, segment.indexes());
  }

  /** The settings of a vector, its own over those of the collection. */
  HnswConfig hnsw(VectorField field) {
    var params = config.params().vectors().byName().get(field.name());
    var own = params == null ? null : params.hnswConfig();
    var all = config.hnsw().over(HnswConfig.DEFAULTS);
    return own == null ? all : own.over(all);
  }

  /** The graph that so many bytes of a vector should have, {@code null} if none. */
  @Nullable GraphSettings graphFor(VectorField field, long vectorBytes) {
    return vectorBytes == 0 || indexingBytes() == 0 || vectorBytes < indexingBytes()
        ? null
        : graph(field, vectorBytes);
  }

  /** How a graph of a vector is to be built, {@code null} if there is to be none. */
  @Nullable GraphSettings graph(VectorField field, long vectorBytes) {
    var hnsw = hnsw(field);
    return orZero(hnsw.m()) > 0
        ? graph(field, vectorBytes, orZero(hnsw.m()), 0)
        : groups(field, vectorBytes);
  }

  /** The same of links within groups beside a graph of all rows. */
  @Nullable GraphSettings groupsBeside(VectorField field, long vectorBytes) {
    return orZero(hnsw(field).m()) > 0 ? groups(field, vectorBytes) : null;
  }

  private @Nullable GraphSettings groups(VectorField field, long vectorBytes) {
    int key = Groups.key(payloads.schemas());
    return key == 0 ? null : graph(field, vectorBytes, orZero(hnsw(field).payloadM()), key);
  }

  private @Nullable GraphSettings graph(VectorField field, long vectorBytes, long m, int group) {
    if (m == 0 || !(field.definition() instanceof NewVector.Dense)) {
      return null;
    }
    var hnsw = hnsw(field);
    var isCoded =
        isCoded(field, hnsw) && GraphSettings.codedBytes(vectorBytes, m) <= mostCodedBytes;
    return new GraphSettings(
        (int) Math.min(m, Integer.MAX_VALUE / 2),
        Math.clamp(orZero(hnsw.efConstruct()), 1, 1 << 20),
        isCoded,
        isCoded ? 0 : CompactVectors.bits(field, quantization(field)), // codes serve for both
        group);
  }

  /** Of a vector, its own over that of the collection. */
  @Nullable QuantizationConfig quantization(VectorField field) {
    var params = config.params().vectors().byName().get(field.name());
    return params == null || params.quantizationConfig() == null
        ? config.quantization()
        : params.quantizationConfig();
  }

  /**
   * Where nobody has said, codes lie beside the links unless the graph is to stay on the disk or
   * vectors are to take little memory: they make it as large as the vectors, and searches several
   * times faster as long as it is in memory. As in Qdrant, {@code inline_storage: true} is ignored
   * without quantization.
   */
  private boolean isCoded(VectorField field, HnswConfig hnsw) {
    if (!field.isPlain() || !SignCodes.supports(field.distance())) {
      return false;
    }
    if (hnsw.inlineStorage() != null && (!hnsw.inlineStorage() || quantization(field) != null)) {
      return hnsw.inlineStorage();
    }
    var isCold =
        hnsw.memory() == null ? Boolean.TRUE.equals(hnsw.onDisk()) : hnsw.memory() == Memory.COLD;
    return !isCold && quantization(field) == null && field.size() >= CODED_SIZE;
  }

  private static long orZero(@Nullable Long value) {
    return value == null ? 0 : value;
  }

  /** Vectors of fewer bytes are scanned, even where there is a graph. */
  long fullScanBytes(VectorField field) {
    return bytes(orZero(hnsw(field).fullScanThreshold()));
  }

  /** What may be scanned without a graph when only indexed vectors are wanted. */
  long smallScanBytes(VectorField field) {
    return Math.max(fullScanBytes(field), indexingBytes());
  }

  /** Vectors of that many bytes get a graph; 0 = none do. */
  long indexingBytes() {
    return bytes(orZero(config.optimizers().over(OptimizersConfig.DEFAULTS).indexingThreshold()));
  }

  private static long bytes(long kilobytes) {
    return kilobytes > Long.MAX_VALUE / KILO ? Long.MAX_VALUE : kilobytes * KILO;
  }
}
