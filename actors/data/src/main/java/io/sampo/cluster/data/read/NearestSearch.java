package io.sampo.cluster.data.read;

import io.sampo.cluster.data.query.ShardQuery;
import io.sampo.cluster.data.query.ShardResultMerger;
import io.sampo.cluster.data.read.ScatterGather.Source;
import io.sampo.cluster.data.routing.ShardReadTarget;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardShare;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * One nearest-neighbor search of some shards, which asks each for little more than its share of the
 * hits. Never blocks.
 *
 * <ol>
 *   <li>Each shard is asked for its {@linkplain ShardShare#shardLimit shard limit}, and the
 *       responses are merged.
 *   <li>A shard is <em>exhausted</em> if it has that many hits in the merged result, because it may
 *       have more that belong there. It is asked again with the full limit. The second response
 *       replaces the first.
 *   <li>The responses are merged again, until no shard is exhausted.
 * </ol>
 *
 * <p>A shard is asked at most twice. If the shards search exactly, the result is the same as if all
 * had been asked with the full limit.
 */
final class NearestSearch {
  /**
   * Shards return payloads and vectors with their hits, unless they would load more than this many
   * for each hit that is kept. A further round trip then costs less.
   */
  private static final int MAX_LOADED_PER_KEPT_HIT = 5;

  private static final AtomicLong MERGES = new AtomicLong(ShardShare.ALONE);

  private final ShardQuery.Nearest query;
  private final int limit;
  private final List<Source> sources;
  private final Function<Source, Filter> filters;
  private final Deadline deadline;

  /** Changed only between rounds. */
  private final IdentityHashMap<Source, Part> parts = new IdentityHashMap<>();

  /** What one shard was last asked, and its response. */
  private static final class Part {
    @Nullable ShardShare share;
    int limit;
    List<ScoredPoint> hits = List.of();
  }

  /**
   * Prepares the search.
   *
   * @param fractions the part of the candidates that a shard is expected to have; 1 if unknown
   */
  NearestSearch(
      ShardQuery.Nearest query,
      int limit,
      List<Source> sources,
      Function<Source, Filter> filters,
      ToDoubleFunction<ShardReadTarget> fractions,
      Deadline deadline) {
    this.query = query;
    this.limit = limit;
    this.sources = sources;
    this.filters = filters;
    this.deadline = deadline;
    long merge = sources.size() == 1 ? ShardShare.ALONE : MERGES.incrementAndGet();
    for (var source : sources) {
      var part = new Part();
      part.limit = limit;
      if (sources.size() > 1) {
        part.share = new ShardShare(fractions.applyAsDouble(source.shard()), limit, merge);
        part.limit = part.share.shardLimit();
      }
      parts.put(source, part);
    }
  }

  /**
   * Returns the best hits. Some have the selected content, if that saves a round trip.
   *
   * @param skipped the number of best hits that the caller will drop
   */
  CompletionStage<List<ScoredPoint>> run(PayloadAndVectorSelector selection, int skipped) {
    long loaded = 0;
    for (var source : sources) {
      loaded += mayLoad(source) ? part(source).limit : 0;
    }
    boolean isEager = loaded <= (long) MAX_LOADED_PER_KEPT_HIT * (limit - skipped);
    return ask(sources, selection, isEager);
  }

  /** Several local shards load nothing, because the merged hits need no round trip to them. */
  private boolean mayLoad(Source source) {
    return source.view().isRemote() || sources.size() == 1;
  }

  private Part part(Source source) {
    return Objects.requireNonNull(parts.get(source));
  }

  private CompletionStage<List<ScoredPoint>> ask(
      List<Source> asked, PayloadAndVectorSelector selection, boolean isEager) {
    return new ScatterGather(asked)
        .ask(source -> request(source, selection, isEager), ShardReadTarget::keyedHits, deadline)
        .thenCompose(responses -> {
          for (int i = 0; i < asked.size(); i++) {
            part(asked.get(i)).hits = responses.get(i);
          }
          var all = new ArrayList<List<ScoredPoint>>(sources.size());
          sources.forEach(source -> all.add(part(source).hits));
          var merged = ShardResultMerger.best(all, query.largerIsBetter(), limit);
          var exhausted = findExhausted(merged);
          for (var source : exhausted) {
            // The shard has more than its share of the hits, so it also gets the full beam.
            part(source).share = new ShardShare(1, limit, ShardShare.ALONE);
            part(source).limit = limit;
          }
          return exhausted.isEmpty()
              ? CompletableFuture.completedFuture(merged)
              : ask(exhausted, selection, false);
        });
  }

  private ShardReadRequest.Search request(
      Source source, PayloadAndVectorSelector selection, boolean isEager) {
    var part = part(source);
    var content = isEager && mayLoad(source) ? selection : PayloadAndVectorSelector.NONE;
    return new ShardReadRequest.Search(
        query.forShard(filters.apply(source), part.limit, part.share),
        content.payload(),
        content.vectors());
  }

  /** Counts hits instead of looking at the last one, because reconciled replicas keep no order. */
  private List<Source> findExhausted(List<ScoredPoint> merged) {
    if (sources.size() == 1) {
      return List.of();
    }
    Set<ScoredPoint> kept = Collections.newSetFromMap(new IdentityHashMap<>(merged.size()));
    kept.addAll(merged);
    var exhausted = new ArrayList<Source>();
    for (var source : sources) {
      var part = part(source);
      int count = 0;
      for (var hit : part.hits) {
        count += kept.contains(hit) ? 1 : 0;
      }
      if (part.limit < limit && count >= part.limit) {
        exhausted.add(source);
      }
    }
    return exhausted;
  }
}
