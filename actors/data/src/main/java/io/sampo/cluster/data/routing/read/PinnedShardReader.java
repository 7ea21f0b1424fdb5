package io.sampo.cluster.data.routing.read;

import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.ViewLostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Reads a shard through its replicas, so that all steps of one read see the same version of each
 * point. Thread-safe.
 *
 * <ol>
 *   <li>The first step chooses replicas as any read does, and the {@link ReplicaPin} keeps them.
 *   <li>Later steps use only those, and each replica serves them from the view of the first.
 *   <li>If that fails, the step throws {@link ViewLostException}, and the read starts again. It
 *       then prefers other peers, and fails if the same one fails again.
 *   <li>A read that has sent a page cannot start again. It calls {@link #prepareFailover} first,
 *       and then loads its remaining hits from another view, as long as that has the same versions.
 * </ol>
 *
 * <p>See "Reads of several steps" in {@code docs/contributing/protocols.md}.
 */
public final class PinnedShardReader implements ShardReader {
  private static final int STAMP_BATCH = 1024;
  private static final long STAMP_BYTES = 56;

  private final Function<ReplicaPin, ShardReader> open;
  private final ReadScope scope;
  private volatile View view;

  /** The hashes of the write timestamps of the hits that may be loaded from another view. */
  private volatile Map<PointId, Integer> stamps = Map.of();

  /**
   * The shard as one pin sees it.
   *
   * @param isSubstitute true if another view has found the hits that are loaded from this one
   */
  private record View(ReplicaPin pin, ShardReader reader, boolean isSubstitute) {}

  /** Opens the reader, which is the local view itself if the shard has no other replica. */
  public static ShardReader open(Function<ReplicaPin, ShardReader> open, ReadScope scope) {
    var pin = new ReplicaPin(scope);
    var reader = open.apply(pin);
    return reader instanceof LocalShardReader
        ? reader
        : new PinnedShardReader(open, scope, new View(pin, reader, false));
  }

  /** Returns the pinned reader within a shard's reader, or empty if that is the only replica. */
  public static Optional<PinnedShardReader> within(ShardReader reader) {
    var inner = reader instanceof BestEffortShardReader partial ? partial.view() : reader;
    return inner instanceof PinnedShardReader pinned ? Optional.of(pinned) : Optional.empty();
  }

  private PinnedShardReader(Function<ReplicaPin, ShardReader> open, ReadScope scope, View view) {
    this.open = open;
    this.scope = scope;
    this.view = view;
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    var used = view;
    if (!used.reader().isRemote()
        && !used.isSubstitute()
        && request instanceof ShardReadRequest.LoadContent local) {
      return loadLocally(used, local, deadline).thenApply(request::respond);
    }
    if (stamps.isEmpty() || !(request instanceof ShardReadRequest.LoadContent load)) {
      return used.reader().read(request, deadline);
    }
    return load(used, load, stamps, deadline)
        .exceptionallyCompose(failure ->
            ViewLostException.matches(failure)
                ? load(replace(used, true), load, stamps, deadline)
                : CompletableFuture.failedStage(failure))
        .thenApply(request::respond);
  }

  /** A local view with damaged content still has the timestamps, so it needs no preparation. */
  private CompletionStage<List<ScoredPoint>> loadLocally(
      View local, ShardReadRequest.LoadContent load, Deadline deadline) {
    return local
        .reader()
        .read(load, deadline)
        .exceptionallyCompose(failure -> {
          if (!ViewLostException.matches(failure)) {
            return CompletableFuture.failedStage(failure);
          }
          var pin = new ReplicaPin(scope);
          return readStamps(local, load.hits().stream().map(ScoredPoint::id).toList(), deadline)
              .thenCompose(
                  expected -> load(new View(pin, open.apply(pin), true), load, expected, deadline))
              .whenComplete((_, _) -> pin.release());
        });
  }

  /** Loads from a substitute only if it has the expected version of each hit. */
  private CompletionStage<List<ScoredPoint>> load(
      View from,
      ShardReadRequest.LoadContent load,
      Map<PointId, Integer> expected,
      Deadline deadline) {
    if (!from.isSubstitute()) {
      return from.reader().read(load, deadline);
    }
    var ids = load.hits().stream().map(ScoredPoint::id).toList();
    return readStamps(from, ids, deadline)
        .thenCompose(found -> {
          for (var id : ids) {
            if (!found.containsKey(id) || !Objects.equals(found.get(id), expected.get(id))) {
              throw new ViewLostException();
            }
          }
          return from.reader().read(load, deadline);
        });
  }

  /**
   * Fetches the write timestamps of hits that later pages will load, which are the same on every
   * replica that has their versions. Does nothing if memory is short, or if replicas are compared.
   */
  public CompletionStage<Void> prepareFailover(List<PointId> ids, Deadline deadline) {
    var used = view;
    if (used.pin().pinned().size() != 1 || !deadline.memory().tryGrow(ids.size() * STAMP_BYTES)) {
      return CompletableFuture.completedFuture(null);
    }
    return readStamps(used, ids, deadline).thenAccept(found -> stamps = found);
  }

  private static CompletionStage<Map<PointId, Integer>> readStamps(
      View from, List<PointId> ids, Deadline deadline) {
    var hashes = HashMap.<PointId, Integer>newHashMap(ids.size());
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (int first = 0; first < ids.size(); first += STAMP_BATCH) {
      var batch = ids.subList(first, Math.min(ids.size(), first + STAMP_BATCH));
      done =
          done.thenCompose(_ -> {
            var scratch = ChildMemoryReservation.within(deadline.memory());
            return from.reader()
                .read(
                    ShardReadRequest.ReadPointStates.of(Set.copyOf(batch)),
                    deadline.reserving(scratch).loadingAtMost(0))
                .thenAccept(states ->
                    states.forEach(state -> hashes.put(state.id(), state.stamps().hashCode())))
                .whenComplete((_, _) -> scratch.close());
          });
    }
    return done.thenApply(_ -> hashes);
  }

  /** Lets the next step choose replicas again. No earlier hit may be read after this. */
  public void unpin() {
    stamps = Map.of();
    try {
      replace(view, false);
    } catch (RejectedException _) {
      // Too few replicas are left. The next step reports that, unless the read is partial.
    }
  }

  /** Concurrent steps that have lost the same view get the same new one. */
  private synchronized View replace(View lost, boolean isSubstitute) {
    if (view.pin().equals(lost.pin())) {
      var pin = new ReplicaPin(scope);
      view = new View(pin, open.apply(pin), isSubstitute);
      lost.pin().release();
    }
    return view;
  }

  @Override
  public boolean isRemote() {
    return view.reader().isRemote();
  }
}
