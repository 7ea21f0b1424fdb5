package io.sampo.storage.index.graph;

import io.sampo.storage.memory.CachedFiles;
import io.sampo.storage.quantization.QuantizedRows;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tells which parts of a graph are in the page cache, and searches it by codes alone. Thread-safe.
 */
public final class ColdGraph {
  /** How long a sample of the page cache is used. One takes about a hundred system calls. */
  private static final long SAMPLE_NANOS = Duration.ofSeconds(1).toNanos();

  /** The codes by which a search ranks the rows that it visits. */
  public enum Guide {
    FOUR_BITS,
    /** Those of the collection's quantization. */
    QUANTIZED,
    /** The table that scans use. */
    ONE_BIT
  }

  /**
   * What the page cache holds.
   *
   * @param guide the best codes for a graph search, or {@code null} if it would read from disk
   * @param hasQuantized true if it holds the links and the collection's quantized vectors
   * @param hasAll true if it holds all that an ordinary search reads, including the vectors
   */
  public record Cached(
      @Nullable Guide guide,
      boolean hasTable,
      boolean hasFourBits,
      boolean hasQuantized,
      boolean hasAll,
      boolean hasInlineCopy) {}

  /** Receives rows with their estimated scores. */
  public interface Estimates {
    void take(int row, float estimate, float standardError);
  }

  private record Sample(Cached cached, int version, long nanos) {}

  private final GraphFile.Content content;
  private final InlineCopy inlineCopy;
  private final Map<Guide, PooledGraphSearcher> searchers = new EnumMap<>(Guide.class);
  private volatile @Nullable Sample sample;

  ColdGraph(GraphFile.Content content, InlineCopy inlineCopy) {
    this.inlineCopy = inlineCopy;
    this.content = content;
    var graph = content.graph();
    for (var guide : Guide.values()) {
      searchers.put(
          guide,
          PooledGraphSearcher.asFound(
              graph, () -> new StandardGraphSearch(graph.space(), scorer(guide), null)));
    }
  }

  private GraphQueryScorer scorer(Guide guide) {
    var codes = codes(guide);
    return codes == null ? new BinaryTableScorer(content.table()) : new QuantizedQueryScorer(codes);
  }

  private @Nullable QuantizedRows codes(Guide guide) {
    return switch (guide) {
      case FOUR_BITS -> Objects.requireNonNull(content.graph().codes());
      case QUANTIZED -> Objects.requireNonNull(content.compact());
      case ONE_BIT -> null;
    };
  }

  /** Returns what the page cache held at most a second ago. */
  public Cached cached(CachedFiles files) {
    var known = sample;
    int version = files.version();
    long nanos = System.nanoTime();
    if (known == null || known.version != version || nanos - known.nanos > SAMPLE_NANOS) {
      known = new Sample(sample(files), version, nanos);
      sample = known;
    }
    return known.cached;
  }

  private Cached sample(CachedFiles files) {
    var graph = content.graph();
    var fourBits = graph.codes();
    var compact = content.compact();
    boolean hasLinks = files.holds(graph.links().memory());
    boolean hasTable = files.holds(content.table().memory());
    boolean hasFourBits = fourBits != null && files.holds(fourBits.memory());
    boolean hasQuantized = hasLinks && compact != null && files.holds(compact.memory());
    boolean hasGraph =
        compact == null ? hasLinks && (hasFourBits || fourBits == null) : hasQuantized;
    Guide guide = null;
    if (hasLinks && hasFourBits) {
      guide = Guide.FOUR_BITS;
    } else if (hasQuantized) {
      guide = Guide.QUANTIZED;
    } else if (hasLinks && hasTable) {
      guide = Guide.ONE_BIT;
    }
    boolean hasAll = hasGraph && files.holds(graph.rows().memory());
    var inline = inlineCopy.memory();
    boolean hasInlineCopy = inline.byteSize() > 0 && files.holds(inline);
    return new Cached(guide, hasTable, hasFourBits, hasQuantized, hasAll, hasInlineCopy);
  }

  /** Returns the codes of which a search from disk reads the fewest pages. */
  public Guide diskGuide() {
    return content.graph().codes() != null
        ? Guide.FOUR_BITS
        : content.compact() != null ? Guide.QUANTIZED : Guide.ONE_BIT;
  }

  /** Returns true if these codes leave many rows that only their vectors can rank. */
  public boolean isCoarse(Guide guide) {
    var codes = codes(guide);
    return codes == null || codes.bits() < QuantizedScanPrefilter.BITS;
  }

  /**
   * Passes the best rows by their codes to {@code estimates}, and reads no vector.
   *
   * @param ef number of accepted rows in the candidate list
   * @param limit the number of hits that the caller selects from them
   * @return false, without any rows, if the filter rejected too many rows near the query
   */
  public boolean search(
      Guide guide, float[] query, int ef, GraphSearchFilter scope, int limit, Estimates estimates) {
    var distance = content.graph().rows().distance();
    var reach =
        scope.accepted() == null && !isCoarse(guide)
            ? GraphSearchStopCriteria.of(content.settings(), ef, Math.min(limit, ef), distance)
            : GraphSearchStopCriteria.of(ef);
    return Objects.requireNonNull(searchers.get(guide)).estimate(query, reach, scope, estimates);
  }
}
