package io.sampo.cluster.collection.routing;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.Submission;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.Progress;
import io.sampo.storage.shard.LocalView;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** This peer's replica of a shard, and views that can only be told from each other. */
final class OneReplica {
  private final ReplicaHandle handle;

  /** Whether the replica itself thinks that it leads. */
  boolean leads;

  /** Whether it knows that it has all; it answers only then. */
  volatile boolean caughtUp = true;

  /** Completes when it answers, where it is new. */
  CompletableFuture<Void> arrival = CompletableFuture.completedFuture(null);

  /** How often it still says that it does not answer. */
  int emptyViews;

  /** Operations that it took; each is applied at once, at this replica alone. */
  long operations;

  /**
   * A replica that serves.
   *
   * @param data what it lets others read
   */
  OneReplica(LocalView data) {
    handle =
        (ReplicaHandle)
            Proxy.newProxyInstance(
                ReplicaHandle.class.getClassLoader(),
                new Class<?>[] {ReplicaHandle.class},
                (_, method, _) ->
                    switch (method.getName()) {
                      case "view" ->
                          Optional.of(data)
                              .filter(_ -> caughtUp && arrival.isDone() && --emptyViews < 0);
                      case "arrival" -> arrival;
                      case "state" -> ReplicaState.ACTIVE;
                      case "damage" -> Optional.empty();
                      case "leads" -> leads;
                      case "leadershipEpoch" -> 1;
                      case "submit" -> submit();
                      default -> throw new UnsupportedOperationException(method.getName());
                    });
  }

  private Submission submit() {
    operations++;
    var done = CompletableFuture.completedFuture(operations);
    return new Submission(new Progress(done, done), CompletableFuture.completedFuture(List.of()));
  }

  Optional<ReplicaHandle> handle() {
    return Optional.of(handle);
  }

  /** A view of which nothing can be asked. */
  static LocalView unread(String name) {
    return (LocalView)
        Proxy.newProxyInstance(
            LocalView.class.getClassLoader(),
            new Class<?>[] {LocalView.class},
            (_, method, _) -> {
              if (method.getName().equals("toString")) {
                return name;
              }
              throw new UnsupportedOperationException(method.getName());
            });
  }
}
