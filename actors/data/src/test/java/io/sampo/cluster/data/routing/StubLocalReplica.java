package io.sampo.cluster.data.routing;

import io.sampo.shard.handle.ReplicaFiles;
import io.sampo.shard.handle.ReplicaFreshness;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaLog;
import io.sampo.shard.handle.ReplicaReads;
import io.sampo.shard.handle.ReplicaWrites;
import io.sampo.shard.handle.ReplicatedWriteFutures;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.storage.shard.LocalShardReader;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A stub of the local replica of a shard. Also creates stub views to compare by identity. */
final class StubLocalReplica {
  private final ReplicaHandle handle;

  /** True if the replica considers itself the write leader. */
  boolean leads;

  /** True if the replica is caught up. It serves reads only then. */
  volatile boolean caughtUp = true;

  /** Completes when a newly created replica starts serving. */
  CompletableFuture<Void> arrival = CompletableFuture.completedFuture(null);

  /** Number of further calls for which the replica returns no view. */
  int emptyViews;

  /** Writes stay queued until this completes. */
  CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

  /** Number of operations that have started. None is replicated. */
  long operations;

  /**
   * Creates a serving replica.
   *
   * @param data the view that it returns to readers
   */
  StubLocalReplica(LocalShardReader data) {
    handle =
        (ReplicaHandle)
            Proxy.newProxyInstance(
                ReplicaHandle.class.getClassLoader(),
                new Class<?>[] {
                  ReplicaHandle.class,
                  ReplicaReads.class,
                  ReplicaWrites.class,
                  ReplicaFiles.class,
                  ReplicaFreshness.class,
                  ReplicaLog.class
                },
                (self, method, arguments) ->
                    switch (method.getName()) {
                      case "reads", "writes", "files", "log", "freshness" -> self;
                      case "markNeeded" -> null;
                      case "view" ->
                          Optional.of(data)
                              .filter(_ -> caughtUp && arrival.isDone() && --emptyViews < 0);
                      case "arrival" -> arrival;
                      case "state" -> ReplicaState.ACTIVE;
                      case "damage" -> Optional.empty();
                      case "isDamaged" -> false;
                      case "leads" -> leads;
                      case "demotions" -> 1;
                      case "submit" -> submit((WriteTerms) arguments[2]);
                      case "whileOpen" -> ((Supplier<?>) arguments[0]).get();
                      default -> throw new UnsupportedOperationException(method.getName());
                    });
  }

  private ReplicatedWriteFutures submit(WriteTerms terms) {
    var done = disk.thenApply(_ -> terms.mayBegin().getAsBoolean() ? ++operations : operations);
    return new ReplicatedWriteFutures(
        new WriteCompletionFutures(done, done),
        CompletableFuture.completedFuture(List.of()),
        CompletableFuture.completedFuture(WriteEffect.NONE));
  }

  Optional<ReplicaHandle> handle() {
    return Optional.of(handle);
  }

  /** Returns a stub view on which every read fails. */
  static LocalShardReader unread(String name) {
    return (LocalShardReader)
        Proxy.newProxyInstance(
            LocalShardReader.class.getClassLoader(),
            new Class<?>[] {LocalShardReader.class},
            (_, method, _) -> {
              if (method.getName().equals("toString")) {
                return name;
              }
              throw new UnsupportedOperationException(method.getName());
            });
  }
}
