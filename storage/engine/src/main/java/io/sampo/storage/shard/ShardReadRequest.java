package io.sampo.storage.shard;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetPage;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorSelector;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A read request to one shard. {@link MatchingIds}, {@link ReadPointStates} and {@link
 * ComputeDigest} see all stored data; the others skip points that are hidden until indexed.
 *
 * @param <A> the response type
 */
public sealed interface ShardReadRequest<A> {

  /** A shard read that is not parallelized, and whose response has type {@code A}. */
  sealed interface SingleThreaded<A> extends ShardReadRequest<A> {
    /** Returns the filter of a client's read that selects its points from all segments. */
    default Optional<Filter> scanned() {
      return switch (this) {
        case Scroll read -> Optional.of(read.filter());
        case OrderedScrollRead read -> Optional.of(read.filter());
        case Sample read -> Optional.of(read.filter());
        case Count read -> Optional.of(read.filter());
        case Facet read -> Optional.of(read.filter());
        case SearchText read -> Optional.of(read.search().filter());
        case Retrieve _,
            MatchingIds _,
            ReadPointStates _,
            ComputeDigest _,
            LoadContent _,
            EvaluateFormula _ ->
            Optional.empty();
      };
    }
  }

  /** Fetches points by id, omitting missing ones. */
  record Retrieve(List<PointId> ids, PayloadSelector payload, VectorSelector vectors)
      implements SingleThreaded<List<PointRecord>> {}

  /** Fetches up to {@code limit} matching points in id order, starting at {@code from}. */
  record Scroll(
      @Nullable PointId from,
      int limit,
      Filter filter,
      PayloadSelector payload,
      VectorSelector vectors)
      implements SingleThreaded<List<PointRecord>> {}

  /**
   * Fetches up to {@code limit} matching points ordered by a payload field. A point appears once
   * for each of its values, and ties are broken by id. Requires a range index on {@code
   * order.key()}.
   */
  record OrderedScrollRead(
      OrderBy order, int limit, Filter filter, PayloadSelector payload, VectorSelector vectors)
      implements SingleThreaded<List<PointRecord>> {}

  /**
   * Fetches a random sample of up to {@code limit} matching points.
   *
   * @param mayDraw false if all replicas must return the same points for the same seed, which takes
   *     a pass over all of them. If true, a hit may carry its {@linkplain RandomSampleOrder#key
   *     key} as its score.
   */
  record Sample(long seed, Filter filter, int limit, boolean mayDraw)
      implements SingleThreaded<List<ScoredPoint>> {}

  /** Counts matching points. Unless {@code exact}, it is an estimate capped at the point count. */
  record Count(Filter filter, boolean exact) implements SingleThreaded<Long> {}

  /** Lists the ids of all matching points in ascending order. */
  record MatchingIds(Filter filter) implements SingleThreaded<List<PointId>> {}

  /**
   * Fetches the content and write timestamps of up to {@code limit} points in id order, including
   * tombstones. The page starts after the id {@code after}. Another replica can catch up by merging
   * all pages.
   *
   * @param among a filter on ids only
   */
  record ReadPointStates(@Nullable PointId after, int limit, Filter among)
      implements SingleThreaded<List<ReplicatedPoint>> {
    public ReadPointStates(@Nullable PointId after, int limit) {
      this(after, limit, Filter.ALL);
    }

    /**
     * Returns a read for the write timestamps of these points. Their content is omitted by a remote
     * replica, and if the deadline's {@code maxContentBytes} is 0.
     */
    public static ReadPointStates of(Collection<PointId> ids) {
      return new ReadPointStates(
          null, ids.size(), Filter.must(new Condition.HasId(Set.copyOf(ids))));
    }
  }

  /** Computes the content digest of the shard by reading all points. */
  record ComputeDigest() implements SingleThreaded<Digest> {}

  /** Adds the selected payload and vectors to existing hits. */
  record LoadContent(List<ScoredPoint> hits, PayloadSelector payload, VectorSelector vectors)
      implements SingleThreaded<List<ScoredPoint>> {}

  /** Runs a nearest-neighbor search and returns hits with the selected payload and vectors. */
  record Search(ShardVectorSearchRequest search, PayloadSelector payload, VectorSelector vectors)
      implements ShardReadRequest<List<ScoredPoint>> {

    /** Returns a search that loads neither payload nor vectors. */
    public static Search bare(ShardVectorSearchRequest search) {
      return new Search(search, PayloadSelector.NONE, VectorSelector.NONE);
    }

    /** Returns true if neither payload nor vectors are selected. */
    public boolean isBare() {
      return payload instanceof PayloadSelector.None && vectors instanceof VectorSelector.None;
    }
  }

  /** Runs a search by example vectors. Hits come best first, without payload or vectors. */
  record ByExamples(ShardRecommendRequest search) implements ShardReadRequest<List<ScoredPoint>> {}

  /** Runs a BM25 text search. Hits come best first, without payload or vectors. */
  record SearchText(ShardTextSearchRequest search) implements SingleThreaded<List<ScoredPoint>> {}

  /**
   * Rescores candidates with a formula and returns them best first, without payload or vectors.
   * Deleted candidates are omitted.
   *
   * @param defaults default values by variable name
   * @param scoreThreshold the minimum score
   */
  record EvaluateFormula(
      Expression formula,
      Payload defaults,
      List<Candidate> candidates,
      @Nullable Float scoreThreshold,
      int limit)
      implements SingleThreaded<List<ScoredPoint>> {}

  /** A point with its score from each prefetch, or NaN where the prefetch did not return it. */
  record Candidate(PointId id, float[] scores) {}

  /**
   * Counts matching points per value of a field, most frequent first and ties by value. Requires an
   * index that supports facets.
   *
   * @param page if set, selects the values instead of {@code limit}
   */
  record Facet(JsonPath key, Filter filter, int limit, @Nullable FacetPage page)
      implements SingleThreaded<List<FacetHit>> {
    public Facet(JsonPath key, Filter filter, int limit) {
      this(key, filter, limit, null);
    }
  }

  /** Returns the name of this kind of read in a profile. */
  default String label() {
    return switch (this) {
      case Retrieve _ -> "retrieve";
      case Scroll _ -> "scroll";
      case OrderedScrollRead _ -> "order_by";
      case Sample _ -> "sample";
      case Count _ -> "count";
      case MatchingIds _ -> "matching_ids";
      case ReadPointStates _ -> "versions";
      case ComputeDigest _ -> "digest";
      case LoadContent _ -> "load";
      case Search _ -> "nearest";
      case ByExamples _ -> "examples";
      case SearchText _ -> "text";
      case EvaluateFormula _ -> "formula";
      case Facet _ -> "facet";
    };
  }

  /** Casts a result to this request's response type. */
  @SuppressWarnings("unchecked") // the caller has matched on the request type, which determines A
  default A respond(Object found) {
    return (A) found;
  }
}
