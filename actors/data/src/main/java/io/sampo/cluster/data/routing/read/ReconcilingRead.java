package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.data.routing.read.ReadConsistencyResolver.StampedResponse;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads a list of points from several replicas and returns the newest version of each.
 *
 * <ol>
 *   <li>All replicas run the read. If their responses are equal, that is the result.
 *   <li>They run it again for the points on which they differ. This settles most differences: those
 *       of approximate searches, and of writes that have reached all replicas meanwhile.
 *   <li>For the remaining points, each replica returns its write timestamps and then the points.
 *   <li>If too few points remain to fill the limit, the read continues with twice the limit, until
 *       its deadline. A caller can therefore take a short page for the last one.
 * </ol>
 *
 * <p>A scroll's items are in order. A search can return more hits than its limit, in any order:
 * only the caller knows whether larger scores are better.
 */
record ReconcilingRead(QuorumShardReader quorum, VersionChoice choice, Deadline deadline) {
  /** The most points in one request for timestamps. */
  private static final int STAMP_BATCH = 256;

  /**
   * The newest versions of some points.
   *
   * @param horizons for a scroll, items after which a replica may have points that it did not send
   */
  private record Settled(List<ScoredPoint> items, List<ScoredPoint> horizons) {
    Settled and(Settled other) {
      return new Settled(concat(items, other.items), concat(horizons, other.horizons));
    }
  }

  CompletionStage<List<ScoredPoint>> run(PointListRead read) {
    choice.begin(read.request());
    return fill(read, read.limit());
  }

  /** Returns at least {@code wanted} items, unless the replicas have fewer. */
  private CompletionStage<List<ScoredPoint>> fill(PointListRead read, int wanted) {
    return ask(read)
        .thenCompose(responses ->
            settle(read, responses, ids -> askAgain(read.restrictedTo(ids)))
                .thenCompose(settled ->
                    finish(read, wanted, settled, responses.stream().anyMatch(read::isFull))));
  }

  private CompletionStage<List<ScoredPoint>> finish(
      PointListRead read, int wanted, Settled settled, boolean hasMore) {
    var horizon = settled.horizons().stream().min(read::compare);
    var found = upTo(horizon, read, settled.items()).stream().sorted(read::compare).toList();
    if (found.size() >= wanted || !(hasMore || horizon.isPresent())) {
      return CompletableFuture.completedStage(
          read.order() != null && found.size() > wanted ? found.subList(0, wanted) : found);
    }
    deadline.check();
    var wider = read.widened();
    var rest = horizon.flatMap(last -> wider.continuedAt(last.id()));
    if (rest.isEmpty()) {
      return fill(wider, wanted);
    }
    // The next page starts at the horizon, and so returns that point again.
    var before = found.stream().filter(item -> read.compare(item, horizon.get()) < 0).toList();
    return fill(rest.get(), wanted - before.size()).thenApply(after -> concat(before, after));
  }

  /** Takes the points on which the responses agree, and passes the others to {@code dispute}. */
  private static CompletionStage<Settled> settle(
      PointListRead read,
      List<List<ScoredPoint>> responses,
      Function<Set<PointId>, CompletionStage<Settled>> dispute) {
    var horizon = read.horizon(responses);
    var comparison =
        ReadConsistencyResolver.compare(
            responses.stream().map(response -> upTo(horizon, read, response)).toList());
    var agreed = new Settled(comparison.agreed(), horizon.stream().toList());
    return comparison.disputed().isEmpty()
        ? CompletableFuture.completedStage(agreed)
        : dispute.apply(comparison.disputed()).thenApply(agreed::and);
  }

  private CompletionStage<List<List<ScoredPoint>>> ask(PointListRead read) {
    return quorum.ask(replica -> read.run(replica, deadline), deadline);
  }

  private CompletionStage<Settled> askAgain(PointListRead read) {
    return ask(read)
        .thenCompose(responses -> settle(read, responses, ids -> askWithStamps(read, ids)));
  }

  private CompletionStage<Settled> askWithStamps(PointListRead wider, Set<PointId> ids) {
    var read = wider.restrictedTo(ids);
    return quorum
        .ask(replica -> readStamped(replica, read, List.copyOf(ids)), deadline)
        .thenApply(responses ->
            new Settled(
                ReadConsistencyResolver.newest(responses, choice),
                read.horizon(responses.stream().map(StampedResponse::items).toList()).stream()
                    .toList()));
  }

  private CompletionStage<StampedResponse> readStamped(
      ShardReader replica, PointListRead read, List<PointId> ids) {
    var stamps = new HashMap<PointId, PointWriteTimestamps>();
    CompletionStage<Void> done = CompletableFuture.completedStage(null);
    for (int from = 0; from < ids.size(); from += STAMP_BATCH) {
      var batch = ids.subList(from, Math.min(ids.size(), from + STAMP_BATCH));
      done =
          done.thenCompose(_ ->
                  replica.read(
                      ShardReadRequest.ReadPointStates.of(batch), deadline.loadingAtMost(0)))
              .thenAccept(
                  states -> states.forEach(state -> stamps.put(state.id(), state.stamps())));
    }
    return done.thenCompose(_ -> read.run(replica, deadline))
        .thenApply(items -> new StampedResponse(stamps, items));
  }

  private static List<ScoredPoint> upTo(
      Optional<ScoredPoint> horizon, PointListRead read, List<ScoredPoint> items) {
    return horizon
        .map(last -> items.stream().filter(item -> read.compare(item, last) <= 0).toList())
        .orElse(items);
  }

  private static List<ScoredPoint> concat(List<ScoredPoint> first, List<ScoredPoint> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
