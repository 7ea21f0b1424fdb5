package io.sampo.cluster.data.remote.client;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.ViewLostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reads a replica on a peer of 0.5.0, which keeps no view between the steps of a read. It remembers
 * the version of each point that it has returned, and fails with {@link ViewLostException} if a
 * later step meets another one. A <em>version</em> is the replica's number of the operation that
 * last changed the point. Thread-safe.
 *
 * <ol>
 *   <li>The hits of searches and formulas carry their versions.
 *   <li>For other responses, a <em>probe</em> fetches the versions afterwards. They are those of
 *       the response if the replica had applied them before the read, and are unknown otherwise.
 *   <li>A point that a step names but does not return is probed too, so that a deletion cannot
 *       shorten a page.
 * </ol>
 */
final class VersionCheckingReader implements ShardReader {
  /** The version of a point that has changed during a step. It equals no other, nor itself. */
  private static final long UNKNOWN = -1;

  /** Content that arrives with its hits needs no check, so a response may hold more of it. */
  private static final int CONTENT_FACTOR = 8;

  private static final long VERSION_BYTES = 64;

  private final ShardReader replica;
  private final Supplier<CompletionStage<Long>> lastApplied;
  private final Map<PointId, Long> versions = new ConcurrentHashMap<>();

  /**
   * Creates the reader.
   *
   * @param lastApplied fetches the number of the replica's last operation, or a lower one
   */
  VersionCheckingReader(ShardReader replica, Supplier<CompletionStage<Long>> lastApplied) {
    this.replica = replica;
    this.lastApplied = lastApplied;
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    return switch (request) {
      case ShardReadRequest.Search(var search, _, _) ->
          readVersioned(request, named(search.filter()), search.limit(), deadline);
      case ShardReadRequest.ByExamples(var search) ->
          readVersioned(request, named(search.filter()), search.limit(), deadline);
      case ShardReadRequest.SearchText(var search) ->
          readVersioned(request, named(search.filter()), search.limit(), deadline);
      case ShardReadRequest.EvaluateFormula(_, _, var candidates, _, var limit) ->
          readVersioned(
              request,
              candidates.stream().map(ShardReadRequest.Candidate::id).toList(),
              limit,
              deadline);
      case ShardReadRequest.Scroll scroll ->
          readUnversioned(request, named(scroll.filter()), deadline);
      case ShardReadRequest.OrderedScrollRead scroll ->
          readUnversioned(request, named(scroll.filter()), deadline);
      case ShardReadRequest.Sample sample ->
          readUnversioned(request, named(sample.filter()), deadline);
      case ShardReadRequest.Retrieve retrieve -> readUnversioned(request, retrieve.ids(), deadline);
      case ShardReadRequest.LoadContent(var hits, _, _) -> {
        var known = known(hits.stream().map(ScoredPoint::id).toList());
        yield replica
            .read(request, deadline)
            .thenCompose(loaded -> probe(known, Long.MAX_VALUE, deadline).thenApply(_ -> loaded));
      }
      case ShardReadRequest.Count _,
          ShardReadRequest.Facet _,
          ShardReadRequest.MatchingIds _,
          ShardReadRequest.ReadPointStates _,
          ShardReadRequest.ComputeDigest _ ->
          replica.read(request, deadline);
    };
  }

  private <A> CompletionStage<A> readVersioned(
      ShardReadRequest<A> request, Collection<PointId> named, int limit, Deadline deadline) {
    var missing = known(named);
    return replica
        .read(request, withMoreContent(deadline))
        .thenCompose(response -> {
          var hits = (List<?>) response;
          deadline.memory().grow(hits.size() * VERSION_BYTES);
          for (var item : hits) {
            var hit = (ScoredPoint) item;
            record(hit.id(), hit.version());
            missing.remove(hit.id());
          }
          return probe(hits.size() < limit ? missing : Set.of(), Long.MAX_VALUE, deadline)
              .thenApply(_ -> response);
        });
  }

  private <A> CompletionStage<A> readUnversioned(
      ShardReadRequest<A> request, Collection<PointId> named, Deadline deadline) {
    var ids = known(named);
    return lastApplied
        .get()
        .thenCompose(before ->
            replica
                .read(request, withMoreContent(deadline))
                .thenCompose(response -> {
                  for (var item : (List<?>) response) {
                    ids.add(
                        item instanceof PointRecord point ? point.id() : ((ScoredPoint) item).id());
                  }
                  return probe(ids, before, deadline).thenApply(_ -> response);
                }));
  }

  /** Records the current versions of points. Those that are gone, or too new, are unknown. */
  private CompletionStage<Void> probe(Set<PointId> ids, long newest, Deadline deadline) {
    if (ids.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    // A formula is the one read of 0.5.0 that returns versions for given ids.
    var candidates =
        ids.stream().map(id -> new ShardReadRequest.Candidate(id, new float[0])).toList();
    var read =
        new ShardReadRequest.EvaluateFormula(
            new Expression.Constant(0), Payload.EMPTY, candidates, null, ids.size());
    return replica
        .read(read, deadline)
        .thenAccept(hits -> {
          deadline.memory().grow(ids.size() * VERSION_BYTES);
          var found = HashMap.<PointId, Long>newHashMap(hits.size());
          hits.forEach(
              hit -> found.put(hit.id(), hit.version() <= newest ? hit.version() : UNKNOWN));
          ids.forEach(id -> record(id, found.getOrDefault(id, UNKNOWN)));
        });
  }

  private void record(PointId id, long version) {
    var earlier = versions.putIfAbsent(id, version);
    if (earlier != null && (earlier != version || version == UNKNOWN)) {
      throw new ViewLostException();
    }
  }

  private Set<PointId> known(Collection<PointId> ids) {
    return ids.stream()
        .filter(versions::containsKey)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the ids to which a filter restricts a later stage. */
  private static List<PointId> named(Filter filter) {
    var ids = new ArrayList<PointId>();
    for (var condition : Objects.requireNonNullElse(filter.must(), List.<Condition>of())) {
      if (condition instanceof Condition.HasId(var some)) {
        ids.addAll(some);
      } else if (condition instanceof Condition.Sub(var inner)) {
        ids.addAll(named(inner));
      }
    }
    return ids;
  }

  private static Deadline withMoreContent(Deadline deadline) {
    long bytes = deadline.maxContentBytes();
    return bytes == Deadline.ALL_CONTENT
        ? deadline
        : deadline.loadingAtMost(CONTENT_FACTOR * bytes);
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
