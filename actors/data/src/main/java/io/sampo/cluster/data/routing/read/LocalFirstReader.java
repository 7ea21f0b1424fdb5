package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.runtime.Futures;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.ViewLostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the local replica of a shard that has others, and {@code fallback} if it is damaged. */
public record LocalFirstReader(ShardReader local, ShardReader fallback) implements ShardReader {

  /** Returns the reader for a read of several steps, which must start again on other peers. */
  public static LocalFirstReader pinned(ShardReader local, ReplicaPin pin, PeerId self) {
    return new LocalFirstReader(
        local,
        new ShardReader() {
          @Override
          public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
            pin.avoid(self);
            return CompletableFuture.failedStage(new ViewLostException());
          }
        });
  }

  /** Returns true for the errors of a replica that finds damage, or is set aside. */
  public static boolean mayBeDamage(Throwable cause) {
    return cause instanceof StorageException
        || cause instanceof InternalError
        || (cause instanceof RejectedException rejected
            && (rejected.rejection() instanceof Rejection.Internal
                || rejected.rejection() instanceof Rejection.Unavailable));
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    var response = local.read(request, deadline);
    return response.exceptionallyCompose(failure -> {
      var cause = Futures.cause(failure);
      // A closed replica that cannot open stops serving first.
      return mayBeDamage(cause) || ReplicaNotServingException.matches(cause)
          ? fallback.read(request, deadline)
          : response;
    });
  }
}
